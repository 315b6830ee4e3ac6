package baton.controller.scheduler.select;

import baton.controller.model.JobRequest;
import baton.controller.model.Partition;
import baton.controller.model.topology.BlockLayout;
import baton.controller.rules.fit.Constraints;
import baton.controller.rules.fit.RequiredNodes;
import baton.controller.rules.gres.GresRequest;
import baton.controller.rules.node.NodeCapacity;
import baton.controller.rules.placement.ArbitraryLayout;
import baton.controller.rules.placement.SegmentPlacement;
import baton.controller.rules.topology.Topologies;
import baton.controller.scheduler.profile.GroupSearch;
import baton.controller.scheduler.profile.NodeDemand;
import baton.controller.scheduler.profile.ResourceProfile;
import baton.controller.scheduler.profile.Slots;
import java.time.Duration;
import java.time.Instant;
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

  /**
   * The nodes of the blocks that may hold a job at a later time. Most free nodes of a busy cluster
   * are in other blocks, and need no offer.
   *
   * @return null if other nodes may affect the selection, or the reason why the job waits now
   */
  static BitSet blocksWithRoom(
      PlannedNodes nodes,
      ResourceProfile profile,
      JobRequest request,
      Partition partition,
      Instant from,
      Instant until) {
    if (!from.isAfter(nodes.now())
        || !(Topologies.of(nodes.snapshot(), partition) instanceof BlockLayout layout)
        || request.requiredNodes() != null
        || request.overcommit()
        || !GresRequest.asksForNothing(request)) {
      return null;
    }
    NodeDemand need = NodeDemands.forStart(nodes, request, GresRequest.NONE, partition);
    GroupSearch groups =
        mayDropSmallNodes(request, need) ? null : of(nodes, profile, request, partition, need);
    if (groups == null) {
      return null;
    }
    Slots slots = profile.slots();
    BitSet found = groups.candidates(slots.at(from), slots.within(Duration.between(from, until)));
    // a job runs outside the topology only if no block offers anything
    return found.stream().anyMatch(node -> layout.index().unitsOf(node).length == 0) ? null : found;
  }

  /** For a job of several nodes, a retry without small nodes depends on the number of offers. */
  private static boolean mayDropSmallNodes(JobRequest request, NodeDemand need) {
    long count = Math.max(need.nodes(), NodeCapacity.nodesForTasks(request));
    long cpusOfEach = NodeCapacity.tasksHere(request) * NodeCapacity.cpusPerTask(request);
    return count > 1 && request.minCpus() > count * cpusOfEach;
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
