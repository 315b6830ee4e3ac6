package baton.controller.scheduler.select;

import baton.controller.model.Allocation;
import baton.controller.model.Format;
import baton.controller.model.JobRequest;
import baton.controller.model.Node;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeResources;
import baton.controller.model.Partition;
import baton.controller.model.resource.Resources;
import baton.controller.rules.fit.Feasibility;
import baton.controller.rules.fit.LinearFit;
import baton.controller.rules.gres.GresInventory;
import baton.controller.rules.node.NodeCapacity;
import baton.controller.scheduler.select.strategy.NodeOffer;
import java.util.ArrayList;
import java.util.List;

/** Offers and allocations of select/linear: whole nodes, which OverSubscribe lets jobs share. */
final class LinearOffers {
  private LinearOffers() {}

  /**
   * The offer of a node, or null if the job cannot have it. Its capacity is the job's share.
   *
   * @param closed what is reserved for others
   */
  static NodeOffer of(
      NodePool pool, int place, JobRequest request, Partition partition, Resources closed) {
    Node node = pool.nodes().weighed.at(place);
    NodeDefinition defined = node.definition();
    if (pool.isFenced(place)
        || pool.runsEpilog(place)
        || !closed.isNothing()
        || !GresInventory.isTold(node)
        || !Feasibility.isLargeEnough(request, defined)) {
      return null;
    }
    Resources free = pool.nodes().offeredBy(place);
    // under gang scheduling, OverlapSearch decides which jobs are obstacles
    boolean gang = pool.followsGang();
    int room = gang ? 1 : LinearFit.jobsPerNode(request, partition);
    for (Occupation other : pool.obstaclesOn(place)) {
      if (!pool.concerns(other)) {
        continue;
      }
      if (!other.holding().suspended()) {
        room = sharesWith(pool, other, partition) ? room - 1 : 0;
      }
      if (room == 0 || NodeOffers.excludes(pool, other.holding(), request, partition)) {
        return null;
      }
      free = free.minus(other.taken().withoutCores());
    }
    Resources share = LinearFit.share(pool.nodes().snapshot().config(), request, defined, free);
    if (share == null) {
      return null;
    }
    NodeCapacity capacity = new NodeCapacity(defined, share, false, false, 0, Long.MAX_VALUE);
    return new NodeOffer(
        node, place, capacity, LinearFit.cpus(request, defined), null, null, share.cores());
  }

  /** Before FitRule.LINEAR_HAS_ITS_OWN_FIT, apply refuses to share a node across partitions. */
  private static boolean sharesWith(NodePool pool, Occupation other, Partition partition) {
    return other.shares()
        && (pool.nodes().snapshot().facts().format().atLeast(Format.V5)
            || other.holding().partition().equals(partition.name()));
  }

  static Allocation allocation(
      JobRequest request, Partition partition, List<NodeOffer> chosen, TaskLayout layout) {
    List<NodeAllocation> shares = new ArrayList<>();
    for (int n = 0; n < chosen.size(); n++) {
      NodeOffer offer = chosen.get(n);
      shares.add(
          NodeResources.share(offer.node().name(), offer.capacity().free())
              .taskCount(layout.taskCount(n))
              .build());
    }
    return LinearFit.withSharing(
        Allocation.builder().nodes(shares).memoryPerCpu(request.memoryPerCpu()),
        request.shareMode(),
        LinearFit.jobsPerNode(request, partition) > 1);
  }
}
