package baton.controller.scheduler;

import baton.controller.command.JobStart;
import baton.controller.command.Preemption;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.Partition;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.attempt.FirstAttempt;
import baton.controller.rules.fit.Constraints;
import baton.controller.rules.job.EligibleTime;
import baton.controller.rules.job.PartitionList;
import baton.controller.rules.preemption.PreemptionPolicy;
import baton.controller.rules.reservation.MagneticReservations;
import baton.controller.rules.reservation.Reservations;
import baton.controller.rules.setting.SchedulerParameters;
import baton.controller.scheduler.queue.ArrayRun;
import baton.controller.scheduler.queue.CompleteWait;
import baton.controller.scheduler.queue.Eligibility;
import baton.controller.scheduler.queue.JobQueue;
import baton.controller.scheduler.queue.Precedence;
import baton.controller.scheduler.queue.RequestShape;
import baton.controller.scheduler.select.NodePool;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Uid;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * Whether one job, submitted just now, can start at once: an allocation is answered with its nodes
 * where slurmctld would give them without a look at the whole queue. Pure; any thread.
 *
 * <p>A job starts at once if nothing makes it wait, no waiting job ahead in the queue competes for
 * its partition's nodes, and the nodes are free. In any other case it waits for a plan.
 */
public final class ImmediateStart {
  private static final Set<JobReason> KEPT_BACK =
      Set.of(
          JobReason.INVALID_ACCOUNT,
          JobReason.INVALID_QOS,
          JobReason.QOS_USAGE_THRESHOLD,
          JobReason.PARTITION_DOWN,
          JobReason.PARTITION_INACTIVE,
          JobReason.PARTITION_NODE_LIMIT,
          JobReason.PARTITION_TIME_LIMIT,
          JobReason.NODE_NOT_AVAILABLE);

  /** The errors of a selection that could never find nodes. */
  private static final Set<SlurmError> MISFITS =
      Set.of(
          SlurmError.ESLURM_REQUESTED_NODE_CONFIG_UNAVAILABLE,
          SlurmError.ESLURM_REQUESTED_TOPO_CONFIG_UNAVAILABLE,
          SlurmError.ESLURM_NOT_SUPPORTED);

  /** Kinds of waiting jobs for which one allocation reads all nodes. Any further one is ahead. */
  private static final int MOST_SEARCHES = 5;

  private ImmediateStart() {}

  /**
   * What came of it.
   *
   * @param start what it gets; null if it cannot start at once
   * @param hindrance why it cannot; null if it can, and SLURM_SUCCESS if only a trial was made
   * @param preemptions what it preempts although it fails, so that another attempt finds room
   */
  public record Decision(JobStart start, SlurmError hindrance, List<Preemption> preemptions) {}

  /** Looks for a place for a job with --immediate. */
  public static Decision of(ClusterState snapshot, Job job, Instant now) {
    return decide(snapshot, job, now, false);
  }

  /**
   * Looks for a place for a new job.
   *
   * @param mayWait false with --immediate. Otherwise the client is told of missing nodes even
   *     behind other jobs
   */
  public static Decision decide(ClusterState snapshot, Job job, Instant now, boolean mayWait) {
    SlurmError notNext = whyNotNext(snapshot, job, now, mayWait);
    if (notNext != null && !mayWait) {
      return hindered(notNext);
    }
    ImmediateSelection selection = new ImmediateSelection(snapshot, now);
    FirstAttempt.Result result =
        new FirstAttempt(snapshot, selection).of(job, notNext == null && !needsPlan(snapshot, job));
    if (result.error() == SlurmError.ESLURM_NODES_BUSY && !mayWait) {
      return new Decision(null, result.error(), selection.preemptions(job));
    }
    if (result.error() != SlurmError.SLURM_SUCCESS) {
      return hindered(result.error());
    }
    if (selection.start() != null) {
      return new Decision(selection.start(), null, List.of());
    }
    if (mayWait) {
      return hindered(SlurmError.SLURM_SUCCESS);
    }
    // only a trial has succeeded, for which slurmctld grants an allocation without nodes
    return hindered(
        result.isBarred()
            ? SlurmError.ESLURM_REQUESTED_PART_CONFIG_UNAVAILABLE
            : SlurmError.ESLURM_NODES_BUSY);
  }

  /** What --immediate reports instead of the error of a job that could never run; or null. */
  public static SlurmError errorBefore(
      SlurmError error, ClusterState snapshot, Job job, Instant now) {
    SlurmError notNext = whyNotNext(snapshot, job, now);
    if (notNext != null || !MISFITS.contains(error)) {
      return notNext;
    }
    SlurmError found = of(snapshot, job, now).hindrance();
    return ImmediateSelection.hidesMisfit(found) ? found : null;
  }

  /** Why a new job may not start yet, whatever nodes there are; null if it may. */
  public static SlurmError whyNotNext(ClusterState snapshot, Job job, Instant now) {
    return whyNotNext(snapshot, job, now, false);
  }

  private static SlurmError whyNotNext(
      ClusterState snapshot, Job job, Instant now, boolean mayWait) {
    if (Eligibility.reason(snapshot.config(), job, now) != null
        || !Reservations.areUsable(snapshot.reservations(), job.request(), now)) {
      return SlurmError.ESLURM_DEPENDENCY;
    }
    Partition own = snapshot.partitions().get(job.partition()).orElse(null);
    if (!Behaviour.LICENSES_ARE_NO_DEPENDENCY.in(EmulatedRelease.of(snapshot.config()))
        && (own == null || !ImmediateSelection.hasLicenses(snapshot, job, own, now))) {
      return SlurmError.ESLURM_DEPENDENCY;
    }
    boolean placedByRoot =
        job.request().userId().equals(Uid.ROOT) && job.request().requiredNodes() != null;
    if (!placedByRoot && CompleteWait.isRunning(snapshot, now)) {
      return SlurmError.ESLURM_FRAGMENTATION;
    }
    if (isDeferred(snapshot)) {
      return SlurmError.ESLURM_DEFER;
    }
    return own != null && isFirst(snapshot, job, own, now, mayWait)
        ? null
        : SlurmError.ESLURM_NOT_TOP_PRIORITY;
  }

  /**
   * slurmctld leaves deadlines, unchecked constraints and MAGNETIC reservations to its scheduler.
   */
  private static boolean needsPlan(ClusterState snapshot, Job job) {
    return job.request().deadline() != null
        || (job.request().features() != null && Constraints.areUnchecked(snapshot.config()))
        || (job.request().reservation() == null && !MagneticReservations.of(snapshot).isEmpty());
  }

  /** SchedulerParameters=defer; defer_batch leaves allocations alone in releases that know it. */
  private static boolean isDeferred(ClusterState snapshot) {
    boolean batchAlone =
        SchedulerParameters.DEFER_BATCH.in(snapshot.config())
            && Behaviour.KNOWS_DEFER_BATCH.in(EmulatedRelease.of(snapshot.config()));
    return SchedulerParameters.DEFER.in(snapshot.config()) && !batchAlone;
  }

  /** False if a waiting job goes first. */
  private static boolean isFirst(
      ClusterState snapshot, Job job, Partition own, Instant now, boolean mayWait) {
    PartitionFilter partitionFilter = new PartitionFilter(snapshot, now);
    Precedence precedence = new Precedence(snapshot, job, own);
    ArrayRun arrays = new ArrayRun(snapshot);
    UnplaceableJobs unplaceable = null;
    Set<RequestShape> searched = new HashSet<>();
    for (Job other : snapshot.pendingJobs()) {
      if (PreemptionPolicy.awaitsRoom(other)
          && Objects.equals(other.request().reservation(), job.request().reservation())
          && JobQueue.byTier(snapshot, job).stream()
              .anyMatch(one -> clearsNodesOf(snapshot, other, one))
          && isRival(snapshot, partitionFilter, other, job, now)) {
        return false;
      }
      if (!precedence.isAhead(other)
          || !Eligibility.isWaiting(other)
          || arrays.isFull(other)
          || !isRival(snapshot, partitionFilter, other, job, now)) {
        continue;
      }
      // no plan has looked at it yet, so its reason does not show whether a limit holds it
      if (other.reason() == JobReason.NONE
          && isKeptBack(snapshot, partitionFilter.limit(other, other.partition()))) {
        continue;
      }
      if (!mayBeUnplaceable(other, mayWait)) {
        return false;
      }
      searched.add(RequestShape.of(other, JobQueue.partition(snapshot, other, other.partition())));
      if (searched.size() > MOST_SEARCHES) {
        return false;
      }
      if (unplaceable == null) {
        unplaceable = UnplaceableJobs.in(snapshot, now, new NodePool(snapshot, now));
      }
      // slurmctld refuses most such jobs, so there they are ahead of nobody
      if (!unplaceable.showsBadConstraints(other)) {
        return false;
      }
    }
    return true;
  }

  /**
   * False if a plan has found another cause, or a place. The search reads every node, so a job that
   * may wait leaves it to the next plan, unless the last one gives a hint.
   */
  private static boolean mayBeUnplaceable(Job other, boolean mayWait) {
    boolean isUntried = other.reason() == JobReason.NONE || other.reason() == JobReason.PRIORITY;
    return other.reason() == JobReason.BAD_CONSTRAINTS
        || (!mayWait && isUntried && other.expectedStart() == null);
  }

  /**
   * True if another job could start and is not kept back. As with slurmctld, a job counts even if
   * its partition refuses its account, QOS, CPUs or memory.
   */
  private static boolean isRival(
      ClusterState snapshot, PartitionFilter partitionFilter, Job other, Job job, Instant now) {
    return !other.id().equals(job.id())
        && snapshot.partitions().get(other.partition()).isPresent()
        && Reservations.areUsable(snapshot.reservations(), other.request(), now)
        && Eligibility.reason(snapshot.config(), other, now) == null
        && EligibleTime.isOldEnoughForSlot(snapshot.config(), other, now)
        && !isKeptBack(snapshot, other.reason())
        && (PartitionList.existsFor(other)
            || !isKeptOutOfItsPartition(snapshot, partitionFilter, other));
  }

  /**
   * Without a list of partitions, {@code BadConstraints} has no other cause, so no search is
   * needed.
   */
  private static boolean isKeptOutOfItsPartition(
      ClusterState snapshot, PartitionFilter partitionFilter, Job job) {
    Partition partition = JobQueue.partition(snapshot, job, job.partition());
    return job.reason() == JobReason.BAD_CONSTRAINTS
        || isKeptBack(snapshot, partitionFilter.of(job, partition));
  }

  /** Only a plan knows which free cores a preemptor has claimed. */
  private static boolean clearsNodesOf(ClusterState snapshot, Job preemptor, Partition partition) {
    return Eligibility.isWaiting(preemptor)
        && preemptor.request().partitions().stream()
            .anyMatch(
                name -> partition.members().stream().anyMatch(node -> snapshot.has(name, node)));
  }

  /** True if slurmctld knows that free nodes would not help a job that waits for this. */
  private static boolean isKeptBack(ClusterState snapshot, JobReason reason) {
    if (reason == null || reason.limit() == null) {
      return reason != null && KEPT_BACK.contains(reason);
    }
    return reason.value() <= JobReason.ASSOC_MAX_SUB_JOB.value()
        || Behaviour.ALLOCATIONS_OVERTAKE_AT_ANY_LIMIT.in(EmulatedRelease.of(snapshot.config()));
  }

  private static Decision hindered(SlurmError error) {
    return new Decision(null, error, List.of());
  }
}
