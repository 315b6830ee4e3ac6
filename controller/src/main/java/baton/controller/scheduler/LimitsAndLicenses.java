package baton.controller.scheduler;

import baton.controller.model.Allocation;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.resource.Licenses;
import baton.controller.rules.attempt.TrialCpus;
import baton.controller.rules.fit.PartitionMemory;
import baton.controller.rules.job.EligibleTime;
import baton.controller.rules.license.FreeLicenses;
import baton.controller.rules.limit.NodeLimit;
import baton.controller.rules.limit.StartLimits;
import baton.controller.rules.node.PoweredNodes;
import baton.controller.scheduler.queue.JobQueue;
import baton.controller.scheduler.queue.RequestShape;
import baton.controller.scheduler.select.NodePool;
import baton.controller.scheduler.select.NodeSelector;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * What keeps jobs from starting whatever nodes are free: limits, and licences that others hold.
 * Knows what the plan has started so far. Lives within one planning.
 */
final class LimitsAndLicenses {
  /** In slurmctld's order; the first reason wins. Unlike admission, these depend on other jobs. */
  private static final List<Check> CHECKS =
      List.of(LimitsAndLicenses::limit, LimitsAndLicenses::license);

  /** Returns a reason to wait, or null. The partition is null if it no longer exists. */
  private interface Check {
    JobReason of(LimitsAndLicenses usage, Job job, PartitionName name, Partition partition);
  }

  private final ClusterState snapshot;
  private final ClusterConfig config;
  private final Instant now;
  private final StartLimits limits;
  private final FreeLicenses licenses;
  private final NodePool pool;
  private final IdleClusterFit idle;
  private final PoweredNodes powered;
  private final Map<RequestShape, Optional<Allocation>> knownOnFreeNodes = new HashMap<>();

  // made when first needed, because it reads all nodes
  private IdleClusterFit inService;

  LimitsAndLicenses(ClusterState snapshot, NodePool pool, IdleClusterFit idle, Instant now) {
    this.snapshot = snapshot;
    this.config = snapshot.config();
    this.now = now;
    this.powered = new PoweredNodes(snapshot);
    this.pool = pool;
    this.idle = idle;
    this.limits = new StartLimits(snapshot, now, idle, this::onFreeNodes);
    this.licenses = FreeLicenses.of(snapshot, now);
  }

  /** A start may outdate the answer. That is safe, because limits also judge what a job gets. */
  private Optional<Allocation> onFreeNodes(Job job, Partition partition) {
    return knownOnFreeNodes.computeIfAbsent(
        RequestShape.of(job, partition),
        shape ->
            Optional.ofNullable(
                NodeSelector.find(pool.during(now, now.plus(shape.time())), job, partition)));
  }

  /**
   * False if only the free nodes keep the job within a limit. The next plan may hold it, and then
   * other jobs take the room for which its victims have ended.
   */
  boolean mayClaim(Job job, Partition partition) {
    return !limits.needsFreeNodes(job, partition.name());
  }

  /** Why a job may not start in a partition; null if it may. */
  JobReason refusal(JobQueue.Entry entry) {
    return refusal(entry.job(), entry.name(), entry.partition());
  }

  /** The same for a partition that exists. */
  JobReason refusal(Job job, Partition partition) {
    return refusal(job, partition.name(), partition);
  }

  /** Why it may not have just this; null if it may. */
  JobReason refusal(Job job, Partition partition, Allocation allocation) {
    return powered.admits(List.of(allocation))
        ? limits.of(job, partition, allocation)
        : JobReason.MAX_POWERED_NODES;
  }

  private JobReason refusal(Job job, PartitionName name, Partition partition) {
    for (Check check : CHECKS) {
      JobReason reason = check.of(this, job, name, partition);
      if (reason != null) {
        return reason;
      }
    }
    return null;
  }

  private JobReason limit(Job job, PartitionName name, Partition unused) {
    return limits.of(job, name);
  }

  private JobReason license(Job job, PartitionName unused, Partition partition) {
    boolean asks = job.request().licenses() != null && partition != null;
    return asks && grant(job, partition) == null ? JobReason.LICENSES : null;
  }

  private Licenses grant(Job job, Partition partition) {
    return licenses.grant(job, now.plus(RequestShape.time(job, partition)));
  }

  /**
   * The limit that will probably hold the job once nodes are free. Awaited and reserved nodes count
   * only if the others can never be enough.
   */
  Optional<JobReason> likelyLimit(JobQueue.Entry entry, NodePool fromNow, BitSet awaited) {
    Job job = entry.job();
    Partition partition = entry.partition();
    Optional<JobReason> limit = limits.ofProspect(job, partition);
    if (limit.isEmpty() || (awaited.isEmpty() && snapshot.reservations().isEmpty())) {
      return limit;
    }
    Allocation open = idle.without(awaited, fromNow, job, partition).orElse(null);
    return open == null || limits.of(job, partition, open) != null ? limit : Optional.empty();
  }

  /** For a job with a {@link #likelyLimit}: true if no other nodes of its partition would help. */
  boolean holdOnAnyNodes(JobQueue.Entry entry) {
    return limits.holdOnAnyNodes(entry.job(), entry.partition());
  }

  /** The limit that would hold a job if all nodes were idle and in service; null for none. */
  JobReason limitWithAllNodes(Job job, Partition partition) {
    if (inService == null) {
      inService = new IdleClusterFit(NodePool.allInService(snapshot, now));
    }
    return inService
        .of(job, partition)
        .map(nodes -> limits.of(job, partition, nodes))
        .filter(StartLimits::followsSelection)
        .orElse(null);
  }

  /**
   * True if the limit that a job shows still holds its whole cores or nodes. They are estimated,
   * because its nodes may be down. A selection confirms it: they may be smaller than the mean.
   */
  boolean stillHolds(JobQueue.Entry entry) {
    Job job = entry.job();
    Partition partition = entry.partition();
    if (!StartLimits.followsSelection(job.reason()) || partition.members().isEmpty()) {
      return false;
    }
    JobRequest asked = PartitionMemory.in(snapshot, partition, job.request());
    JobRequest tried =
        asked.toBuilder()
            .minCpus(TrialCpus.estimate(snapshot, asked, partition))
            .addedCpus(0)
            .originalSize(null)
            .build();
    return limits.ofRequest(job, partition, tried) == job.reason()
        && limitWithAllNodes(entry.asked(), partition) != null;
  }

  /** The time limit with which limits judge the job on these nodes. */
  long countedMinutes(Job job, Partition partition, Allocation allocation) {
    return limits.minutes(job, partition, allocation);
  }

  /** The limits that let it have no further node; null for none. */
  NodeLimit nodeLimit(JobQueue.Entry entry) {
    return limits.onNodes(entry.job(), entry.partition());
  }

  /** True if nodes may be kept free for a job that must wait. */
  boolean mayReserve(Job job) {
    return limits.mayReserve(job) && EligibleTime.isOldEnoughForSlot(config, job, now);
  }

  /** True if the other jobs of its partition queue behind a job that must wait. */
  boolean blocksPartition(Job job) {
    return StartLimits.reachesThreshold(snapshot, job)
        && EligibleTime.isOldEnoughForSlot(config, job, now);
  }

  /** A job starts: the next one finds less left. */
  void started(Job job, Partition partition, Allocation allocation) {
    limits.started(job, partition, allocation);
    powered.add(allocation);
    if (job.request().licenses() != null) {
      licenses.take(grant(job, partition));
    }
  }

  /** The licenses that a job lacks and may preempt for; none if any one of several would do. */
  Set<String> reclaimableLicenses(Job job, Partition partition) {
    return grant(job, partition) != null
            || Licenses.parse(job.request().licenses()).filter(Licenses::anyOne).isPresent()
        ? Set.of()
        : licenses.lacking(job, now.plus(RequestShape.time(job, partition)));
  }

  /** The licenses that a job gets once these others have ended; null if they are too few. */
  Licenses licensesAfter(List<Job> leaving, Job job, Partition partition) {
    return licenses.grantAfter(leaving, job, now.plus(RequestShape.time(job, partition)));
  }

  /** Counts a job as started that still waits for others to leave. */
  void claimed(Job job, Partition partition, Allocation allocation, Licenses granted) {
    limits.started(job, partition, allocation);
    powered.add(allocation);
    licenses.take(granted);
  }

  /** What a job would get of an idle partition. */
  Optional<Allocation> prospect(Job job, Partition partition) {
    return idle.of(job, partition);
  }

  /** The same without what reservations keep from it however long it waits. */
  Optional<Allocation> prospectAtBest(Job job, Partition partition) {
    return idle.atBest(job, partition);
  }

  /** Why jobs may not start together; null if they may. Counts none as started. */
  JobReason refusalTogether(List<StartLimits.Start> starts) {
    return grants(starts).size() < starts.size() ? JobReason.LICENSES : limits.ifTogether(starts);
  }

  /** Why jobs may not start together; null if they may, and then they have. */
  JobReason startedTogether(List<StartLimits.Start> starts) {
    return claimedTogether(starts, grants(starts));
  }

  /** As {@link #startedTogether}, with licenses that leaving jobs may still hold. */
  JobReason claimedTogether(List<StartLimits.Start> starts, List<Licenses> granted) {
    List<Allocation> allocations = starts.stream().map(StartLimits.Start::allocation).toList();
    if (!powered.admits(allocations)) {
      return JobReason.MAX_POWERED_NODES;
    }
    JobReason refusal =
        granted.size() < starts.size() ? JobReason.LICENSES : limits.ofTogether(starts);
    if (refusal == null) {
      granted.forEach(licenses::take);
      allocations.forEach(powered::add);
    }
    return refusal;
  }

  /** Runs a search while these licenses count as used. */
  <T> T whileTaken(List<Licenses> taken, Supplier<T> search) {
    taken.forEach(licenses::take);
    try {
      return search.get();
    } finally {
      taken.forEach(licenses::giveBack);
    }
  }

  /** Each job's licenses, up to the first job that finds too few. Takes none. */
  private List<Licenses> grants(List<StartLimits.Start> starts) {
    List<Licenses> taken = new ArrayList<>();
    for (StartLimits.Start one : starts) {
      Licenses granted = grant(one.job(), one.partition());
      if (granted == null) {
        break;
      }
      licenses.take(granted);
      taken.add(granted);
    }
    taken.forEach(licenses::giveBack);
    return taken;
  }
}
