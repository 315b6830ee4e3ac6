package baton.controller.rules.topology;

import baton.controller.model.Allocation;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Partition;
import baton.controller.model.topology.BlockLayout;
import baton.controller.model.topology.Topology;
import baton.controller.model.topology.Torus;
import baton.controller.model.topology.TorusLayout;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.setting.SchedulerParameters;
import baton.protocol.type.Behaviour;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * SchedulerParameters=bf_topopt_enable: measures how much of a topology an allocation spoils for
 * other jobs. Only blocks and toruses have such a measure.
 *
 * <p>Source of the behaviour: 24.11-26.05 src/plugins/sched/backfill, src/plugins/topology.
 */
public record Fragmentation(ClusterState state) {
  /** How many successive starts of a job backfill compares; 1 if it takes the earliest. */
  public long startsToCompare(Partition partition) {
    ClusterConfig config = state.config();
    if (!SchedulerParameters.BF_TOPOPT_ENABLE.in(config)
        || !Behaviour.KNOWS_BF_TOPOPT.in(EmulatedRelease.of(config))) {
      return 1;
    }
    Topology topology = Topologies.of(state, partition);
    return topology instanceof BlockLayout || topology instanceof TorusLayout
        ? SchedulerParameters.BF_TOPOPT_ITERATIONS.in(config)
        : 1;
  }

  /** The sizes, in nodes, of all blocks or boxes that the allocation breaks in an idle cluster. */
  public long of(Allocation allocation, Partition partition) {
    List<Integer> nodes =
        allocation.nodes().stream().map(share -> state.order().indexOf(share.node())).toList();
    Topology topology = Topologies.of(state, partition);
    if (topology instanceof BlockLayout blocks) {
      return inBlocks(blocks, nodes);
    }
    return topology instanceof TorusLayout toruses ? inToruses(toruses, nodes) : 0;
  }

  /**
   * A base block with spare nodes stays whole until they are gone. Each node also counts itself.
   */
  private static long inBlocks(BlockLayout layout, List<Integer> nodes) {
    Map<Integer, Integer> taken = new HashMap<>();
    for (int node : nodes) {
      for (int base : layout.index().unitsOf(node)) {
        taken.merge(base, 1, Integer::sum);
      }
    }
    long size = taken.values().stream().mapToLong(Integer::longValue).sum();
    List<Integer> broken =
        taken.keySet().stream().filter(base -> taken.get(base) > spareNodes(layout, base)).toList();
    for (int span : layout.spans()) {
      long blocks =
          broken.stream()
              .map(base -> base / span * span)
              .distinct()
              .filter(first -> isComplete(layout, first, span))
              .count();
      size += blocks * span * layout.baseSize();
    }
    return size;
  }

  private static boolean isComplete(BlockLayout layout, int first, int span) {
    return first + span <= layout.blocks().size()
        && IntStream.range(first, first + span).allMatch(base -> spareNodes(layout, base) >= 0);
  }

  private static int spareNodes(BlockLayout layout, int base) {
    return layout.index().nodesOf(base).cardinality() - layout.baseSize();
  }

  private static long inToruses(TorusLayout layout, List<Integer> nodes) {
    return layout.index().unitsOf(nodes).stream()
        .boxed()
        .flatMap(torus -> layout.toruses().get(torus).shapes().stream())
        .mapToLong(shape -> shape.size() * boxesWith(shape.boxes(), nodes))
        .sum();
  }

  private static long boxesWith(Torus.Boxes boxes, List<Integer> nodes) {
    return nodes.stream()
        .flatMap(node -> boxes.byNode().getOrDefault(node, List.of()).stream())
        .distinct()
        .count();
  }
}
