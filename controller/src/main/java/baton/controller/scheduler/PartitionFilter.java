package baton.controller.scheduler;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.attempt.NodeTrial;
import baton.controller.rules.fit.Feasibility;
import baton.controller.rules.fit.ReservationFit;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.PartitionList;
import baton.controller.rules.limit.StartLimits;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.partition.JobsPartition;
import baton.controller.rules.partition.PartitionAdmission;
import baton.controller.rules.partition.PartitionLimits;
import baton.controller.rules.partition.TierOrder;
import baton.controller.rules.reservation.MagneticReservations;
import baton.controller.rules.reservation.Reservations;
import baton.controller.rules.reservation.ReservedNodes;
import baton.controller.rules.setting.SchedulerParameters;
import baton.controller.scheduler.queue.ExtraFilter;
import baton.controller.scheduler.queue.JobQueue;
import baton.controller.scheduler.queue.RequestShape;
import baton.controller.scheduler.select.ExpectedTimes;
import baton.controller.scheduler.select.NodePool;
import baton.protocol.type.Behaviour;
import baton.protocol.type.NoVal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** What keeps jobs out of partitions, whatever is free there. Lives within one planning. */
final class PartitionFilter {
  /** Reasons that a partition later in the list, which takes the job, makes slurmctld forget. */
  private static final Set<JobReason> GONE_WITH_THE_NEXT =
      EnumSet.of(
          JobReason.PARTITION_DOWN,
          JobReason.PARTITION_INACTIVE,
          JobReason.PARTITION_NODE_LIMIT,
          JobReason.PARTITION_TIME_LIMIT);

  private final ClusterState snapshot;
  private final Instant now;
  private final PartitionAdmission admission;
  private final Feasibility feasibility;
  private final ExtraFilter extra;
  private final Map<RequestShape, Optional<Feasibility.Infeasible>> verdicts = new HashMap<>();
  private final Map<Reserved, Boolean> tooSmall = new HashMap<>();
  private final Map<Listed, Optional<JobReason>> unfitReasons = new HashMap<>();
  private final Map<PartitionName, List<NodeName>> available = new HashMap<>();
  private final Map<RequestShape, Boolean> lacking = new HashMap<>();

  // made when first needed, because they read all running jobs
  private StartLimits limits;
  private IdleClusterFit idle;

  private record Listed(RequestShape shape, boolean hasList) {}

  private record Reserved(String reservation, PartitionName partition, long nodes) {}

  /**
   * A denial by a partition's access lists that leaves the job its turn there.
   *
   * @param text null for an account from 23.02, of which slurmctld's schedulers say nothing
   */
  record Exclusion(JobReason reason, String text) {
    /** Backfill checks the QOS of every job, and the other lists only to start one. */
    boolean isKnownToBackfill() {
      return reason == JobReason.QOS_NOT_ALLOWED;
    }
  }

  PartitionFilter(ClusterState snapshot, Instant now, IdleClusterFit idle) {
    this(snapshot, now);
    this.idle = idle;
  }

  PartitionFilter(ClusterState snapshot, Instant now) {
    this.snapshot = snapshot;
    this.now = now;
    this.feasibility = new Feasibility(snapshot);
    this.extra = new ExtraFilter(snapshot);
    this.admission = new PartitionAdmission(snapshot);
  }

  /** Why the partition does not take the job; null if it does. */
  JobReason of(Job job, Partition partition) {
    PartitionAdmission.Denial denial = admission.denial(candidate(job, partition), partition);
    return denial == null ? null : denial.reason();
  }

  /** What a partition's access lists say in the job's turn; null if they are not asked or agree. */
  Exclusion exclusion(Job job, Partition partition) {
    PartitionAdmission.Candidate candidate = candidate(job, partition);
    PartitionAdmission.Denial denial = admission.denial(candidate, partition);
    return denial == null || !admission.isFoundLate(denial)
        ? null
        : new Exclusion(denial.reason(), admission.text(denial, candidate, partition));
  }

  /** True if the partition admits the job, or only its access lists exclude it. */
  boolean isQueuedIn(Job job, Partition partition) {
    return admission.isQueuedIn(candidate(job, partition), partition);
  }

  /**
   * Whether the job shows its partitions' reason instead of this one. slurmctld checks a partition
   * before accounting limits and licenses. Only an {@link Exclusion} comes later: after limits on
   * jobs and wall time, but before those on TRES.
   */
  boolean hides(Job job, JobReason limit) {
    if (limit.limit() == null && limit != JobReason.LICENSES) {
      return false;
    }
    for (PartitionName name : job.request().partitions()) {
      Partition partition = JobQueue.partition(snapshot, job, name);
      if (of(job, partition) == null) {
        return false;
      }
      Exclusion late = exclusion(job, partition);
      boolean first =
          late == null
              || (limit == JobReason.LICENSES
                  ? hidesLicenses(job, late)
                  : !limits().holdsBeforeSelection(job, name));
      if (!first) {
        return false;
      }
    }
    return true;
  }

  /**
   * The limit on jobs or wall time at which backfill stops before it finds that the partition
   * excludes the job; null for none.
   */
  JobReason limitBeforeExclusion(Job job, Partition partition) {
    Exclusion late = exclusion(job, partition);
    return late != null
            && !late.isKnownToBackfill()
            && limits().holdsBeforeSelection(job, partition.name())
        ? limit(job, partition.name())
        : null;
  }

  /** From 23.02, the selection finds missing licenses. A silent exclusion leaves an old reason. */
  private boolean hidesLicenses(Job job, Exclusion late) {
    return late.isKnownToBackfill()
        || (Behaviour.LICENSES_ARE_NO_DEPENDENCY.in(EmulatedRelease.of(snapshot.config()))
            && (late.text() != null || job.reason() != JobReason.LICENSES));
  }

  /** Backfill cuts a job with --time-min to MaxTime, unless another partition can run it whole. */
  private PartitionAdmission.Candidate candidate(Job job, Partition partition) {
    PartitionAdmission.Candidate whole = PartitionAdmission.Candidate.of(snapshot, job);
    if (job.timeLimitMinutes() == NoVal.NO_VAL) {
      PartitionAdmission.Candidate least = whole.withTimeLimit(job.request().timeMinMinutes());
      return getsTimeMinOnlyElsewhere(job, least, partition) ? least : whole;
    }
    long minutes = JobsPartition.timeLimitMinutes(job, partition);
    boolean staysWhole =
        minutes == job.timeLimitMinutes()
            || !SchedulerParameters.hasBackfill(snapshot.config())
            || JobQueue.byTier(snapshot, job).stream().anyMatch(other -> canRun(job, whole, other));
    return staysWhole ? whole : whole.withTimeLimit(minutes);
  }

  /** A job without a limit takes its partition's time, which may end it before its --time-min. */
  private boolean getsTimeMinOnlyElsewhere(
      Job job, PartitionAdmission.Candidate least, Partition partition) {
    return partition != null
        && least.timeLimitMinutes() > partition.maxTimeMinutes()
        && JobQueue.byTier(snapshot, job).stream()
            .filter(other -> RequestShape.time(job, other).toMinutes() >= least.timeLimitMinutes())
            .anyMatch(other -> canRun(job, least, other));
  }

  private boolean canRun(Job job, PartitionAdmission.Candidate candidate, Partition partition) {
    return candidate.timeLimitMinutes() <= partition.maxTimeMinutes()
        && admission.denial(candidate, partition) == null
        && (job.request().reservation() == null || !isReservationTooSmall(job, partition))
        && fitsWhenIdle(job, partition)
        && idle().inAnyGap(atItsLeast(job), partition).isPresent();
  }

  /**
   * The job as it must fit a partition that is worth waiting for. One without a limit needs only
   * its --time-min there, if backfill can shorten it.
   */
  private Job atItsLeast(Job job) {
    Job narrowed = extra.narrowed(job);
    boolean shrinks =
        job.timeLimitMinutes() == NoVal.NO_VAL
            && SchedulerParameters.hasBackfill(snapshot.config())
            && ExpectedTimes.mayBeShortened(snapshot, job)
            && !HetGroups.isComponent(job);
    return shrinks
        ? narrowed.toBuilder().timeLimitMinutes(job.request().timeMinMinutes()).build()
        : narrowed;
  }

  /** Whether the idle partition has nodes for the job, and its limits allow it to take them. */
  boolean fitsWhenIdle(Job job, Partition partition) {
    return limit(job, partition.name()) == null
        && idle()
            .of(job, partition)
            .filter(nodes -> limits().of(job, partition, nodes) == null)
            .isPresent();
  }

  /** The limit that holds the job in the snapshot, before anything is planned; null for none. */
  JobReason limit(Job job, PartitionName partition) {
    return limits().of(job, partition);
  }

  private StartLimits limits() {
    if (limits == null) {
      limits = new StartLimits(snapshot, now, (job, where) -> idle().of(job, where));
    }
    return limits;
  }

  private IdleClusterFit idle() {
    if (idle == null) {
      idle = new IdleClusterFit(new NodePool(snapshot, now));
    }
    return idle;
  }

  private Optional<Feasibility.Infeasible> verdict(Job job, Partition partition) {
    return verdicts.computeIfAbsent(
        RequestShape.of(job, partition),
        shape -> Optional.ofNullable(feasibility.check(job.request(), partition)));
  }

  /** True if slurmctld finds that the job would not fit the partition even if it were idle. */
  boolean neverFits(Job job, Partition partition) {
    return verdict(job, partition).isPresent() && !awaitsNamedNode(job, partition);
  }

  /**
   * An update may exclude a node that the job names, and slurmctld notices that before it misses
   * one. Only the stored request counts: a submission's trial ignores what --extra rules out.
   */
  private boolean awaitsNamedNode(Job job, Partition partition) {
    return feasibility.awaitsNamedNode(job, partition, now)
        && !feasibility.excludesNamedNode(snapshot.jobs().get(job.id()).orElse(job).request());
  }

  /**
   * True if no nodes of the partition, idle as they may be, could run the job: their features
   * changed, or the partition, or the job. Such a job is held; not one that has another partition,
   * of which it is said where not one node is right.
   *
   * @param found why the selection found no nodes
   */
  boolean isImpossible(JobQueue.Entry entry, JobReason found) {
    boolean early = !Reservations.haveBegun(snapshot.reservations(), entry.job().request(), now);
    if (entry.prefers() || early) {
      return false;
    }
    Feasibility.Infeasible verdict = verdict(entry.job(), entry.partition()).orElse(null);
    boolean alone = !PartitionList.existsFor(entry.job());
    return verdict != null
        && (alone || verdict.nowhere())
        && !(found == JobReason.NODE_NOT_AVAILABLE
            && awaitsNamedNode(entry.job(), entry.partition()));
  }

  /**
   * True if no node suits the job, or it names one that does not. slurmctld holds it before it
   * counts TRES and licenses. Another partition or a reservation spares it.
   */
  boolean isHeldDespiteLimits(JobQueue.Entry entry) {
    Job job = entry.job();
    return !entry.prefers()
        && !PartitionList.existsFor(job)
        && job.request().reservation() == null
        && neverFits(job, entry.partition())
        && (suitsNoNode(job, entry.partition())
            || NodeTrial.namesWrongNode(snapshot, job.request(), entry.partition()));
  }

  /** True if the nodes that match its --extra could not run the job, even if they were idle. */
  boolean lacksMatchingExtra(JobQueue.Entry entry) {
    return ExtraFilter.concerns(snapshot, entry.job())
        && neverFits(entry.asked(), entry.partition());
  }

  /** True if not even one node of the partition is right for a part of the job. */
  boolean suitsNoNode(Job job, Partition partition) {
    return verdict(job, partition).filter(Feasibility.Infeasible::nowhere).isPresent();
  }

  /** True if the nodes that reservations leave would do, but for the method that places the job. */
  boolean isRefusedByTopology(JobQueue.Entry entry, NodePool pool) {
    ReservedNodes reserved = pool.reserved(entry.job(), entry.partition());
    List<NodeName> open = entry.partition().members().stream().filter(reserved::isOpen).toList();
    Feasibility.Infeasible unfit =
        feasibility.check(entry.job().request(), entry.partition(), open);
    return unfit != null && unfit.isOfTopology();
  }

  /**
   * True if the job fits the partition, but not without its down and drained nodes. One that does
   * not fit counts too while a named node is unavailable.
   */
  boolean needsUnavailableNodes(Job job, Partition partition) {
    if (job.request().requiredNodes() != null && verdict(job, partition).isPresent()) {
      return awaitsNamedNode(job, partition);
    }
    return hasUnavailableNodes(partition)
        && lacking.computeIfAbsent(
            RequestShape.of(job, partition),
            shape ->
                feasibility.check(job.request(), partition, available(partition)) != null
                    && verdict(job, partition).isEmpty());
  }

  boolean hasUnavailableNodes(Partition partition) {
    return available(partition).size() < partition.members().size();
  }

  private List<NodeName> available(Partition partition) {
    return available.computeIfAbsent(partition.name(), name -> findAvailable(partition));
  }

  private List<NodeName> findAvailable(Partition partition) {
    return partition.members().stream()
        .filter(name ->
            snapshot
                .nodes()
                .get(name)
                .filter(node -> NodeLifecycle.isAvailable(snapshot, node))
                .isPresent())
        .toList();
  }

  /** True if the job wants more nodes of the partition than its reservation has there. */
  boolean isReservationTooSmall(Job job, Partition partition) {
    return tooSmall.computeIfAbsent(
        new Reserved(job.request().reservation(), partition.name(), job.request().minNodes()),
        key -> Reservations.isTooSmall(snapshot.reservations(), job.request(), partition));
  }

  /** The reason of a job that does not fit the reservation that it names; null for any other. */
  JobReason unfitForReservation(JobQueue.Entry entry) {
    JobRequest request = entry.job().request();
    if (request.reservation() == null || MagneticReservations.of(request) != null) {
      return null;
    }
    ReservationFit fit = new ReservationFit(snapshot, now);
    JobReason unfit = unfit(fit, entry.job(), entry.partition());
    if (unfit != null && entry.prefers() && unfit(fit, entry.asked(), entry.partition()) == null) {
      return null; // in this turn its preference replaces its constraint
    }
    // slurmctld checks whether the reservation admits the job before it looks at its nodes
    boolean isBarred =
        unfit != null
            && !fit.holdsUnfitJobs()
            && ReservedNodes.chosen(snapshot, entry.job(), entry.partition(), now).isEmpty();
    return isBarred ? JobReason.RESERVATION : unfit;
  }

  private JobReason unfit(ReservationFit fit, Job job, Partition partition) {
    return unfitReasons
        .computeIfAbsent(
            new Listed(RequestShape.of(job, partition), PartitionList.existsFor(job)),
            any -> Optional.ofNullable(fit.reason(job, partition)))
        .orElse(null);
  }

  /** If slurmctld has judged a job that is too large at its submission, the text of that stays. */
  private boolean staysToldOfGroups(
      Job job, Partition partition, PartitionAdmission.Denial denial) {
    return partition != null
        && denial.reason() == job.reason()
        && job.stateDescription() != null
        && !Behaviour.MISCONFIGURED_JOBS_ARE_NOT_JUDGED.in(EmulatedRelease.of(snapshot.config()))
        && job.stateDescription().equals(PartitionLimits.allowGroupsText(job.request(), partition));
  }

  /** A job that waits, with what is to be said of those of its partitions that do not take it. */
  PendingJob waiting(Job job) {
    PendingJob pending = new PendingJob(job);
    List<Partition> partitions = new ArrayList<>();
    for (PartitionName name : TierOrder.tried(job)) {
      partitions.add(JobQueue.partition(snapshot, job, name));
    }
    partitions.sort(TierOrder.PARTITIONS);
    for (Partition partition : partitions) {
      PartitionAdmission.Candidate candidate = candidate(job, partition);
      PartitionAdmission.Denial denial = admission.denial(candidate, partition);
      if (denial != null && partition != null && admission.isBarredByLists(candidate, partition)) {
        pending.denied(JobReason.PARTITION_CONFIG, null);
      } else if (denial != null && staysToldOfGroups(job, partition, denial)) {
        pending.denied(denial.reason(), job.stateDescription());
      } else if (denial != null) {
        pending.denied(denial.reason(), admission.text(denial, candidate, partition));
      } else if (pending.reason() != null && GONE_WITH_THE_NEXT.contains(pending.reason())) {
        pending.denied(null, null);
      }
    }
    return pending;
  }
}
