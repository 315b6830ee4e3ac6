package baton.controller.apply.reservation.nodes;

import baton.controller.apply.change.Change;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.Reservation;
import baton.controller.model.topology.SwitchTree;
import baton.controller.model.topology.Topology;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.SelectPlugin;
import baton.controller.rules.node.NodeLists;
import baton.controller.rules.placement.CountedDemand;
import baton.controller.rules.placement.CountedDemand.IdleNode;
import baton.controller.rules.placement.Placement;
import baton.controller.rules.placement.PlacementPolicy;
import baton.controller.rules.placement.Supply;
import baton.controller.rules.reservation.ReservedNodes;
import baton.controller.rules.reservation.trial.TrialNodes;
import baton.controller.rules.topology.Topologies;
import baton.protocol.type.Behaviour;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/** Chooses a reservation's nodes under a topology. */
final class NearNodes {
  private NearNodes() {}

  /**
   * Takes {@code count} of the idle nodes.
   *
   * @return null if no topology applies; empty if no switch or block holds so many
   */
  static List<NodeName> take(Change change, Reservation wanted, List<NodeName> idle, int count) {
    Partition partition = change.partition(wanted.partition());
    Topology topology = Topologies.of(change.state(), partition);
    if (topology instanceof Topology.Flat) {
      return null;
    }
    BitSet places = NodeLists.bits(change.order(), idle).toBitSet();
    if (SelectPlugin.isLinear(change.config())
        || !Behaviour.RESERVATIONS_CHOOSE_AS_JOBS.in(EmulatedRelease.of(change.config()))) {
      return topology instanceof SwitchTree tree
          ? names(change, belowLowestSwitch(tree, places, count))
          : null;
    }
    JobRequest request = TrialNodes.request(count);
    Placement placement = new PlacementPolicy(change.state()).binding(request, partition, idle);
    if (placement == null || !ReservedNodes.goByWeight(change.config(), wanted)) {
      return null;
    }
    List<IdleNode> nodes =
        places.stream()
            .mapToObj(place ->
                new IdleNode(place, 1, change.node(change.order().names().get(place)).weight()))
            .toList();
    CountedDemand demand = new CountedDemand(Set.of(), count, count, count, null);
    return placement.place(demand, Supply.of(placement.units(), nodes)) == null
        ? names(change, demand.taken().keySet())
        : List.of();
  }

  private static List<NodeName> names(Change change, Collection<Integer> places) {
    return places.stream().map(change.order().names()::get).toList();
  }

  /** The lowest and tightest switch that suffices; there the tightest leaf, or else the largest. */
  private static List<Integer> belowLowestSwitch(SwitchTree tree, BitSet free, int count) {
    int[] sizes = new int[tree.index().size()];
    free.stream()
        .flatMap(node -> Arrays.stream(tree.index().unitsOf(node)))
        .forEach(unit -> sizes[unit]++);
    List<Integer> leaves = new ArrayList<>();
    IntStream.range(0, sizes.length)
        .filter(unit -> sizes[unit] >= count)
        .boxed()
        .min(
            Comparator.<Integer>comparingInt(tree.links()::level)
                .thenComparingInt(unit -> sizes[unit]))
        .ifPresent(top -> Arrays.stream(tree.links().leavesBelow(top)).forEach(leaves::add));
    List<Integer> taken = new ArrayList<>();
    while (taken.size() < count && !leaves.isEmpty()) {
      int missing = count - taken.size();
      Integer leaf =
          Collections.min(
              leaves,
              Comparator.comparingInt(
                  unit -> sizes[unit] >= missing ? sizes[unit] : Integer.MAX_VALUE - sizes[unit]));
      leaves.remove(/* element */ leaf);
      for (int node :
          tree.index().nodesOf(leaf).stream().filter(free::get).limit(missing).toArray()) {
        taken.add(node);
        free.clear(node);
      }
    }
    return taken;
  }
}
