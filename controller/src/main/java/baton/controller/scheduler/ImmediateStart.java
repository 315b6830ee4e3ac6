package baton.controller.scheduler;

import baton.controller.command.JobStart;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.accounting.JobQos;
import baton.controller.rules.fit.Constraints;
import baton.controller.rules.license.FreeLicenses;
import baton.controller.rules.limit.NodeLimit;
import baton.controller.rules.limit.StartLimits;
import baton.controller.rules.limit.WallLimits;
import baton.controller.rules.placement.Misfit;
import baton.controller.rules.preemption.PreemptionPolicy;
import baton.controller.rules.reservation.MagneticReservations;
import baton.controller.rules.reservation.Reservations;
import baton.controller.rules.reservation.ReservedNodes;
import baton.controller.rules.setting.SchedulerParameters;
import baton.controller.scheduler.queue.ArrayRun;
import baton.controller.scheduler.queue.CompleteWait;
import baton.controller.scheduler.queue.Eligibility;
import baton.controller.scheduler.queue.ExtraFilter;
import baton.controller.scheduler.queue.JobQueue;
import baton.controller.scheduler.queue.RequestShape;
import baton.controller.scheduler.select.NodePool;
import baton.controller.scheduler.select.NodeSelector;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Release;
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

  private ImmediateStart() {}

  /**
   * What came of it.
   *
   * @param start what it gets; null if it cannot start at once
   * @param hindrance why it cannot; null if it can
   */
  public record Decision(JobStart start, SlurmError hindrance) {}

  /** Looks for a place for a waiting job of the snapshot. */
  public static Decision of(ClusterState snapshot, Job job, Instant now) {
    PartitionFilter partitionFilter = new PartitionFilter(snapshot, now);
    SlurmError notNext = whyNotNext(snapshot, partitionFilter, job, now);
    if (notNext != null) {
      return hindered(notNext);
    }
    Partition own = snapshot.partitions().require(job.partition());
    if (!hasLicenses(snapshot, job, own, now)) {
      return hindered(SlurmError.ESLURM_LICENSES_UNAVAILABLE);
    }
    NodePool pool = new NodePool(snapshot, now);
    StartLimits limits = new StartLimits(snapshot, now, new IdleClusterFit(pool));
    boolean isTrial = needsPlan(snapshot, job);
    Decision first = null;
    for (Job choice : JobQos.each(snapshot, job)) {
      Job one = WallLimits.under(snapshot, job, choice.qosId(), own.name());
      List<Partition> allowed =
          JobQueue.byTier(snapshot, one).stream()
              .filter(
                  partition ->
                      isTrial
                          ? !failsTrial(limits, one, partition.name())
                          : limits.of(one, partition.name()) == null)
              .toList();
      if (!allowed.isEmpty()) {
        Decision decision = choose(snapshot, pool, allowed, partitionFilter, limits, one, now);
        if (decision.start() != null) {
          return decision;
        }
        first = first == null ? decision : first;
      }
    }
    return first == null ? hindered(errorAtLimit(snapshot, partitionFilter, limits, job)) : first;
  }

  /**
   * The error for a job that a limit holds. If its only partition denies it too, slurmctld makes at
   * most a trial selection.
   */
  private static SlurmError errorAtLimit(
      ClusterState snapshot, PartitionFilter partitionFilter, StartLimits limits, Job job) {
    JobReason denied = partitionFilter.of(job, JobQueue.partition(snapshot, job, job.partition()));
    if (denied == null || job.request().partitions().size() > 1) {
      return SlurmError.ESLURM_ACCOUNTING_POLICY;
    }
    Release release = EmulatedRelease.of(snapshot.config());
    boolean hasTrial =
        switch (denied) {
          case PARTITION_DOWN, ACCOUNT_NOT_ALLOWED, QOS_NOT_ALLOWED -> true;
          case PARTITION_NODE_LIMIT, PARTITION_CONFIG ->
              Behaviour.HELD_BACK_JOBS_ARE_JUDGED.in(release)
                  && !Behaviour.TOO_LARGE_JOBS_ARE_NOT_JUDGED.in(release);
          default -> Behaviour.HELD_BACK_JOBS_ARE_JUDGED.in(release);
        };
    return hasTrial && failsTrial(limits, job, job.partition())
        ? SlurmError.ESLURM_ACCOUNTING_POLICY
        : error(denied);
  }

  /** A selection that is to start nothing checks only limits on jobs, wall time and nodes. */
  private static boolean failsTrial(StartLimits limits, Job job, PartitionName partition) {
    JobReason limit = limits.of(job, partition);
    return limits.holdsBeforeSelection(job, partition)
        || (limit != null && NodeLimit.REASONS.contains(limit));
  }

  /** Why a new job may not start yet, whatever nodes there are; null if it may. */
  public static SlurmError whyNotNext(ClusterState snapshot, Job job, Instant now) {
    return whyNotNext(snapshot, new PartitionFilter(snapshot, now), job, now);
  }

  private static SlurmError whyNotNext(
      ClusterState snapshot, PartitionFilter partitionFilter, Job job, Instant now) {
    if (Eligibility.reason(job, now) != null
        || !Reservations.haveBegun(snapshot.reservations(), job.request(), now)) {
      return SlurmError.ESLURM_DEPENDENCY;
    }
    Partition own = snapshot.partitions().get(job.partition()).orElse(null);
    if (!Behaviour.LICENSES_ARE_NO_DEPENDENCY.in(EmulatedRelease.of(snapshot.config()))
        && (own == null || !hasLicenses(snapshot, job, own, now))) {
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
    return own != null && isFirst(snapshot, partitionFilter, job, own, now)
        ? null
        : SlurmError.ESLURM_NOT_TOP_PRIORITY;
  }

  private static boolean hasLicenses(ClusterState snapshot, Job job, Partition own, Instant now) {
    return FreeLicenses.grant(snapshot, job, now, now.plus(RequestShape.time(job, own))) != null;
  }

  private static Decision choose(
      ClusterState snapshot,
      NodePool pool,
      List<Partition> partitions,
      PartitionFilter partitionFilter,
      StartLimits limits,
      Job job,
      Instant now) {
    SlurmError hindrance = null;
    boolean prefers = job.request().prefer() != null;
    boolean isTrial = needsPlan(snapshot, job);
    Job asked = new ExtraFilter(snapshot).narrowed(prefers ? JobQueue.preferring(job) : job);
    for (Partition partition : partitions) {
      JobReason denied = partitionFilter.of(job, partition);
      Instant end = now.plus(RequestShape.time(job, partition));
      if (denied == null) {
        NodeLimit reached = isTrial ? null : limits.onNodes(job, partition);
        NodePool open = pool.during(now, end);
        NodeSelector.Selected answer =
            NodeSelector.choose(
                reached == null ? open : open.without(reached.others()), asked, partition);
        boolean limited =
            answer.allocation() == null
                ? (reached != null
                        && !NodeSelector.awaitsCountedNodes(open, asked, partition, reached))
                    || (!isTrial && limits.holdsWithoutNodes(job, partition))
                : !isTrial && limits.of(job, partition, answer.allocation()) != null;
        if (limited) {
          hindrance = told(hindrance, SlurmError.ESLURM_ACCOUNTING_POLICY);
          continue;
        }
        if (answer.allocation() != null && !isTrial) {
          pool.promise(job, partition, answer.allocation(), now, end);
          return new Decision(
              JobStart.builder()
                  .jobId(job.id())
                  .version(job.version())
                  .partition(partition.name())
                  .preferred(prefers)
                  .knownRivalStarts(snapshot.facts().started())
                  .allocation(answer.allocation())
                  .qos(JobQos.chosen(job))
                  .replacements(pool.replaceNodes(job.request()))
                  .build(),
              null);
        }
        if (ReservedNodes.MAINTENANCE.equals(answer.text())
            && job.request().reservation() == null) {
          hindrance = told(hindrance, SlurmError.ESLURM_RESERVATION_BUSY);
          continue;
        }
        if (partitions.size() > 1 && partitionFilter.neverFits(asked, partition)) {
          continue;
        }
        if (partitions.size() == 1) {
          hindrance = Misfit.errorOf(answer.text()).orElse(null);
        }
        boolean busy =
            answer.reserved() && NodeSelector.lacksOnlyReservedCores(open, asked, partition);
        denied = busy ? JobReason.RESOURCES : answer.reason();
      } else if (triesNodesDespite(snapshot, job, denied)
          && NodeSelector.choose(pool.during(now, end), asked, partition).reason()
              == JobReason.NODE_NOT_AVAILABLE) {
        denied = JobReason.NODE_NOT_AVAILABLE;
      }
      hindrance = told(hindrance, error(denied));
    }
    return hindered(hindrance == null ? SlurmError.ESLURM_NODES_BUSY : hindrance);
  }

  /** True if slurmctld reports unavailable nodes rather than this denial by the only partition. */
  private static boolean triesNodesDespite(ClusterState snapshot, Job job, JobReason denied) {
    if (snapshot.config().enforcePartLimits() != 0 || job.request().partitions().size() > 1) {
      return false;
    }
    return switch (denied) {
      case PARTITION_DOWN -> true;
      case PARTITION_TIME_LIMIT, MAX_MEMORY_PER_LIMIT ->
          Behaviour.HELD_BACK_JOBS_ARE_JUDGED.in(EmulatedRelease.of(snapshot.config()));
      default -> false;
    };
  }

  /**
   * Which of two partitions' errors the client gets. slurmctld looks further after busy nodes, and
   * stops at unavailable ones or at a limit. Source: 22.05-26.05 job_mgr.c, _select_nodes_parts.
   *
   * @param earlier null for none
   */
  private static SlurmError told(SlurmError earlier, SlurmError later) {
    boolean wasBusy =
        earlier == SlurmError.ESLURM_NODES_BUSY || earlier == SlurmError.ESLURM_RESERVATION_BUSY;
    boolean stops =
        later == SlurmError.ESLURM_NODE_NOT_AVAIL || later == SlurmError.ESLURM_ACCOUNTING_POLICY;
    return earlier == null || (wasBusy && stops) ? later : earlier;
  }

  /**
   * slurmctld leaves deadlines, unchecked constraints and MAGNETIC reservations to its scheduler.
   */
  private static boolean needsPlan(ClusterState snapshot, Job job) {
    return job.request().deadline() != null
        || (job.request().features() != null && Constraints.areUnchecked(snapshot.config()))
        || (job.request().reservation() == null && !MagneticReservations.of(snapshot).isEmpty());
  }

  private static SlurmError error(JobReason reason) {
    if (reason == JobReason.PARTITION_DOWN || reason == JobReason.PARTITION_INACTIVE) {
      return SlurmError.ESLURM_PARTITION_DOWN;
    }
    if (reason == JobReason.NODE_NOT_AVAILABLE) {
      return SlurmError.ESLURM_NODE_NOT_AVAIL;
    }
    if (reason == null || reason == JobReason.RESOURCES) {
      return SlurmError.ESLURM_NODES_BUSY;
    }
    return SlurmError.ESLURM_REQUESTED_PART_CONFIG_UNAVAILABLE;
  }

  /** SchedulerParameters=defer; defer_batch leaves allocations alone in releases that know it. */
  private static boolean isDeferred(ClusterState snapshot) {
    boolean batchAlone =
        SchedulerParameters.DEFER_BATCH.in(snapshot.config())
            && Behaviour.KNOWS_DEFER_BATCH.in(EmulatedRelease.of(snapshot.config()));
    return SchedulerParameters.DEFER.in(snapshot.config()) && !batchAlone;
  }

  /**
   * False if a waiting job goes first, in this partition or in one that has nodes in common. Before
   * 24.11, only priorities decide that, whatever the partitions.
   */
  private static boolean isFirst(
      ClusterState snapshot, PartitionFilter partitionFilter, Job job, Partition own, Instant now) {
    boolean strict =
        Behaviour.ALLOCATIONS_KEEP_QUEUE_ORDER.in(EmulatedRelease.of(snapshot.config()));
    List<Partition> wanted = strict ? JobQueue.byTier(snapshot, job) : List.of(own);
    Partition lowest = wanted.get(wanted.size() - 1);
    Set<PartitionName> higher = new HashSet<>();
    Set<PartitionName> equal = new HashSet<>(Set.of(lowest.name()));
    Set<NodeName> nodes = new HashSet<>();
    for (Partition other : snapshot.partitions().values()) {
      int tiersAbove = other.priorityTier() - lowest.priorityTier();
      if (!strict || tiersAbove < 0 || other.name().equals(lowest.name())) {
        continue;
      }
      if (nodes.isEmpty()) {
        wanted.forEach(partition -> nodes.addAll(partition.members()));
      }
      if (other.members().stream().anyMatch(nodes::contains)) {
        (tiersAbove > 0 ? higher : equal).add(other.name());
      }
    }
    ArrayRun arrays = new ArrayRun(snapshot);
    for (Job other : snapshot.pendingJobs()) {
      if (PreemptionPolicy.awaitsRoom(other)
          && clearsNodesOf(snapshot, other, own)
          && isRival(snapshot, partitionFilter, other, job, now)) {
        return false;
      }
      // there may be very many, and this is enough to pass over most of them
      boolean first =
          other.priority() > job.priority() || (strict && other.priority() == job.priority());
      if ((!first && higher.isEmpty()) || !Eligibility.isWaiting(other)) {
        continue;
      }
      boolean competes = !strict;
      for (PartitionName name : other.request().partitions()) {
        competes |= higher.contains(name) || (first && equal.contains(name));
      }
      if (!competes
          || arrays.isFull(other)
          || !isRival(snapshot, partitionFilter, other, job, now)) {
        continue;
      }
      if (other.reason() != JobReason.NONE) {
        return false;
      }
      // no plan has looked at it yet, so its reason does not show whether a limit holds it
      if (!isKeptBack(snapshot, partitionFilter.limit(other, other.partition()))) {
        return false;
      }
    }
    return true;
  }

  /**
   * True if another job wants the same nodes and is not kept back. As with slurmctld, a job counts
   * even if its partition refuses its account, QOS, CPUs or memory.
   */
  private static boolean isRival(
      ClusterState snapshot, PartitionFilter partitionFilter, Job other, Job job, Instant now) {
    return !other.id().equals(job.id())
        && snapshot.partitions().get(other.partition()).isPresent()
        && Objects.equals(other.request().reservation(), job.request().reservation())
        && Eligibility.reason(other, now) == null
        && SlotPolicy.isOldEnough(snapshot.config(), other, now)
        && !isKeptBack(snapshot, other.reason())
        && (other.request().partitions().size() > 1
            || !isKeptBack(
                snapshot,
                partitionFilter.of(other, JobQueue.partition(snapshot, other, other.partition()))));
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
    return new Decision(null, error);
  }
}
