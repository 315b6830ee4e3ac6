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
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Lets backfill skip the times at which enough nodes are free, but not the right ones. */
final class GroupSearches {
  /** Which groups a search knows. */
  enum Scope {
    NONE,
    LOCATIONS,
    LOCATIONS_AND_FEATURES
  }

  private GroupSearches() {}

  /** The searches that must all succeed; none if the job's nodes may lie anywhere. */
  static List<GroupSearch> of(
      PlannedNodes nodes,
      ResourceProfile profile,
      JobRequest request,
      Partition partition,
      NodeDemand need,
      Scope scope) {
    List<GroupSearch> searches = new ArrayList<>();
    GroupSearch located =
        scope == Scope.NONE ? null : byLocation(nodes, profile, request, partition, need);
    if (located != null) {
      searches.add(located);
    }
    // named nodes need not have the features, and a reboot may change them
    if (scope == Scope.LOCATIONS_AND_FEATURES
        && request.features() != null
        && request.requiredNodes() == null
        && nodes.snapshot().config().featureHelpers() == null) {
      searches.addAll(byFeatures(nodes, profile, request, partition, need));
    }
    return searches;
  }

  /** One search for each counted feature, or one for all alternatives such as {@code [a|b]}. */
  private static List<GroupSearch> byFeatures(
      PlannedNodes nodes,
      ResourceProfile profile,
      JobRequest request,
      Partition partition,
      NodeDemand need) {
    Constraints wanted = Constraints.of(request.features());
    ResourceProfile.Region region = nodes.region(request, partition);
    List<GroupSearch> searches = new ArrayList<>();
    for (Constraints.Count count : wanted.counts()) {
      Supplier<List<int[]>> group = () -> List.of(having(nodes, region, count::accepts));
      String grouping = "count " + searches.size();
      searches.add(profile.inOneOf(grouping, group, region, need.withNodes(count.nodes()), 0));
    }
    if (searches.isEmpty() && wanted.alternatives() > 0) {
      Supplier<List<int[]>> groups =
          () ->
              IntStream.range(0, wanted.alternatives())
                  .mapToObj(i -> having(nodes, region, features -> wanted.isOf(i, features)))
                  .toList();
      searches.add(profile.inOneOf("alternatives", groups, region, need, cores(nodes, request)));
    }
    return searches;
  }

  private static int[] having(
      PlannedNodes nodes, ResourceProfile.Region region, Predicate<Set<String>> features) {
    return region.nodes().stream()
        .filter(place -> features.test(nodes.featuresOf(nodes.at(place))))
        .toArray();
  }

  /** The least that all of a job's nodes have together; 0 if its CPUs do not tell. */
  private static long cores(PlannedNodes nodes, JobRequest request) {
    return !request.overcommit() && GresRequest.asksForNothing(request)
        ? (request.minCpus() + nodes.cpusOfCore() - 1) / nodes.cpusOfCore()
        : 0;
  }

  /** Null if the job is bound neither to named nodes nor to blocks. */
  private static GroupSearch byLocation(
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
    long cores = size == count ? cores(nodes, request) : 0;
    ResourceProfile.Region region = nodes.region(request, partition);
    return profile.inOneOf(
        "blocks",
        () -> groups(placement, size, region.nodes()),
        region,
        need.withNodes(size),
        cores);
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
        mayDropSmallNodes(request, need)
            ? null
            : byLocation(nodes, profile, request, partition, need);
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
