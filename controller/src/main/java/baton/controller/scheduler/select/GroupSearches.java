package baton.controller.scheduler.select;

import baton.controller.model.JobRequest;
import baton.controller.model.Partition;
import baton.controller.rules.fit.Constraints;
import baton.controller.rules.fit.RequiredNodes;
import baton.controller.rules.gres.GresRequest;
import baton.controller.rules.node.NodeCapacity;
import baton.controller.rules.placement.ArbitraryLayout;
import baton.controller.rules.placement.SegmentPlacement;
import baton.controller.scheduler.profile.GroupSearch;
import baton.controller.scheduler.profile.NodeDemand;
import baton.controller.scheduler.profile.ResourceProfile;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/** Lets backfill skip the times at which enough nodes are free, but not the right ones. */
final class GroupSearches {
  private GroupSearches() {}

  /** Null if the job is bound neither to named nodes nor to one kind of group. */
  static GroupSearch of(
      PlannedNodes nodes,
      ResourceProfile profile,
      JobRequest request,
      Partition partition,
      NodeDemand need) {
    if (request.requiredNodes() != null) {
      BitSet required = nodes.placesOf(RequiredNodes.of(request).all());
      if (!required.isEmpty()) {
        return profile.onAll(required, nodes.region(request, partition), need);
      }
    }
    SegmentPlacement placement =
        nodes.rules.wholeNodes() ? null : nodes.placement.blocks(request, partition);
    if (placement == null || !hasOneSize(request)) {
      return null;
    }
    int count =
        (int)
            Math.min(
                Integer.MAX_VALUE, Math.max(need.nodes(), NodeCapacity.nodesForTasks(request)));
    int size = SegmentPlacement.segmentSize(request, count);
    boolean countsCpus =
        size == count && !request.overcommit() && GresRequest.asksForNothing(request);
    long cores = countsCpus ? (request.minCpus() + nodes.cpusOfCore() - 1) / nodes.cpusOfCore() : 0;
    ResourceProfile.Region region = nodes.region(request, partition);
    return profile.inOneOf(
        () -> groups(placement, size, region.nodes()), region, need.withNodes(size), cores);
  }

  private static boolean hasOneSize(JobRequest request) {
    return request.nodeCounts() == null
        && !ArbitraryLayout.isAskedBy(request)
        && Constraints.of(request.features()).counts().isEmpty();
  }

  /** A job may also run entirely on nodes that the topology lacks. */
  private static List<int[]> groups(SegmentPlacement placement, int size, BitSet region) {
    List<int[]> groups = new ArrayList<>(placement.groups(size));
    groups.add(
        region.stream().filter(node -> placement.units().unitsOf(node).length == 0).toArray());
    return groups;
  }
}
