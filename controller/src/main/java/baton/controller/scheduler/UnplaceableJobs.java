package baton.controller.scheduler;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.Node;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.rules.SelectPlugin;
import baton.controller.rules.fit.Feasibility;
import baton.controller.rules.fit.FeatureRequest;
import baton.controller.rules.gres.GresInventory;
import baton.controller.rules.gres.GresRequest;
import baton.controller.rules.node.ChangeableFeatures;
import baton.controller.rules.node.NodeCapacity;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.scheduler.queue.JobQueue;
import baton.controller.scheduler.queue.RequestShape;
import baton.controller.scheduler.select.NodePool;
import java.time.Instant;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Jobs that pass the check of {@link Feasibility}, although the selection finds them nothing on the
 * idle partition. It takes the nodes of counted features first, for example, and never revises that
 * choice. No job's end helps them, so they must not block others. They are not held either: the
 * selection may choose better while some nodes are busy. Lives within one planning.
 */
public final class UnplaceableJobs {
  private final ClusterState snapshot;
  private final Instant now;
  private final NodePool pool;
  private final IdleClusterFit idle;
  private final PartitionFilter partitionFilter;
  private final Map<PartitionName, Boolean> unheard = new HashMap<>();
  private final Map<PartitionName, Boolean> unableToReboot = new HashMap<>();

  UnplaceableJobs(
      ClusterState snapshot,
      Instant now,
      NodePool pool,
      IdleClusterFit idle,
      PartitionFilter partitionFilter) {
    this.snapshot = snapshot;
    this.now = now;
    this.pool = pool;
    this.idle = idle;
    this.partitionFilter = partitionFilter;
  }

  /** For use outside a plan. */
  public static UnplaceableJobs in(ClusterState snapshot, Instant now, NodePool pool) {
    IdleClusterFit idle = new IdleClusterFit(pool);
    return new UnplaceableJobs(snapshot, now, pool, idle, new PartitionFilter(snapshot, now, idle));
  }

  /**
   * True if the job fits some of its partitions, and is unplaceable in all of those. Under
   * select/linear, slurmctld also accepts jobs that lack memory for good, and shows Resources.
   */
  boolean showsBadConstraints(Job job) {
    if (SelectPlugin.isLinear(snapshot.config())) {
      return false;
    }
    List<Partition> fitting =
        JobQueue.byTier(snapshot, job).stream()
            .filter(partition -> !partitionFilter.neverFits(job, partition))
            .toList();
    return !fitting.isEmpty() && fitting.stream().allMatch(partition -> has(job, partition));
  }

  /** True if the job fails the check or is unplaceable in each of these partitions. */
  boolean fitsNone(Job job, List<Partition> partitions) {
    return partitions.stream()
        .allMatch(partition -> partitionFilter.neverFits(job, partition) || has(job, partition));
  }

  /** Searches once for each kind of job, and not for a job that the last plan had a place for. */
  boolean has(JobQueue.Entry entry) {
    Job job = entry.asked();
    boolean hadPlaceHere =
        job.expectedStart() != null && !entry.prefers() && !PendingJob.hasSeveralPartitions(job);
    return !hadPlaceHere && has(job, entry.partition());
  }

  public boolean has(Job job, Partition partition) {
    return !partitionFilter.neverFits(job, partition)
        && idle.of(job, partition).isEmpty()
        && !mayGainNodes(job, partition)
        && !isPlacedByReservations(job, partition);
  }

  /** Present or lasting reservations may keep the job from the nodes that mislead the selection. */
  private boolean isPlacedByReservations(Job job, Partition partition) {
    if (snapshot.reservations().isEmpty()) {
      return false;
    }
    NodePool fromNow = pool.during(now, now.plus(RequestShape.time(job, partition)));
    return idle.atBest(job, partition).isPresent()
        || idle.without(new BitSet(), fromNow, job, partition).isPresent();
  }

  /** Nodes return to service, become able to reboot, and report their devices. */
  private boolean mayGainNodes(Job job, Partition partition) {
    JobRequest request = job.request();
    boolean getsDevices =
        NodeCapacity.areWholeNodes(snapshot.config(), request, partition)
            || !GresRequest.of(request).isNone();
    return partitionFilter.needsUnavailableNodes(job, partition)
        || (FeatureRequest.of(snapshot.config(), request).mayReboot()
            && hasNodeWithout(ChangeableFeatures::canReboot, partition, unableToReboot))
        || (getsDevices && hasNodeWithout(GresInventory::isTold, partition, unheard));
  }

  /** True if an available node lacks the property. {@code known} keeps the answers. */
  private boolean hasNodeWithout(
      Predicate<Node> property, Partition partition, Map<PartitionName, Boolean> known) {
    return known.computeIfAbsent(
        partition.name(),
        any ->
            partition.members().stream()
                .flatMap(name -> snapshot.nodes().get(name).stream())
                .anyMatch(
                    node -> NodeLifecycle.isAvailable(snapshot, node) && !property.test(node)));
  }
}
