package baton.controller.rules.topology;

import baton.controller.model.Allocation;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.flag.SelectTypeParameter;
import baton.controller.model.topology.SwitchTree;
import baton.controller.model.topology.Topology;
import baton.controller.model.topology.TorusLayout;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.SelectPlugin;
import baton.protocol.type.Behaviour;
import baton.protocol.type.BitString;
import baton.protocol.type.Longs;
import baton.protocol.type.NaturalOrder;
import baton.protocol.type.NoVal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/**
 * The ranks by which a job's steps order its nodes. They are fixed when the job starts. The upper
 * half of a rank numbers the leaf switch, block, ring or torus.
 *
 * <p>Source of the behaviour: 26.05 src/plugins/select/cons_tres/job_test.c, src/plugins/topology.
 */
public final class TaskRanks {
  static final int UNIT_SHIFT = 16;

  private TaskRanks() {}

  /** The allocation with ranks, if the release and the partition's topology give any. */
  public static Allocation assign(ClusterState state, Partition partition, Allocation allocation) {
    ClusterConfig config = state.config();
    if (config.topologies().isEmpty()
        || allocation.nodes().size() < 2
        || !Behaviour.TOPOLOGIES_RANK_TASKS.in(EmulatedRelease.of(config))
        || SelectPlugin.isLinear(config)
        || SelectTypeParameter.CR_NO_DIST_TOPO_BLOCK.isIn(config.selectTypeParameters())) {
      return allocation;
    }
    Topology topology = Topologies.of(state, partition);
    if (topology.definition().alphaStepRank()) {
      Map<String, Integer> ranks = new HashMap<>();
      allocation.nodes().stream()
          .map(share -> share.node().value())
          .sorted(NaturalOrder::compare)
          .forEachOrdered(name -> ranks.put(name, ranks.size()));
      return ranked(allocation, node -> ranks.get(node.value()));
    }
    List<BitString> leaves = topology.leaves();
    if (leaves.isEmpty()) {
      return allocation;
    }
    int first = topology instanceof SwitchTree || topology instanceof TorusLayout ? 1 : 0;
    Map<Integer, Integer> positions =
        UnitPositions.of(
            topology,
            allocation.nodes().stream().map(share -> state.order().indexOf(share.node())).toList());
    return ranked(
        allocation,
        node -> {
          int place = state.order().indexOf(node);
          return rank(leaves, first, place) + positions.getOrDefault(place, 0);
        });
  }

  private static long rank(List<BitString> leaves, long first, int node) {
    for (int i = 0; i < leaves.size(); i++) {
      if (leaves.get(i).get(node)) {
        return (first + i) << UNIT_SHIFT;
      }
    }
    return 0;
  }

  private static Allocation ranked(Allocation allocation, ToLongFunction<NodeName> rank) {
    return allocation.toBuilder()
        .nodes(
            allocation.nodes().stream()
                .map(share -> share.toBuilder().rank(rank.applyAsLong(share.node())).build())
                .toList())
        .build();
  }

  /** The rank of each share; empty unless all have one. */
  public static Longs of(List<NodeAllocation> shares) {
    return shares.stream().anyMatch(share -> share.rank() == NoVal.NO_VAL)
        ? Longs.EMPTY
        : Longs.owning(shares.stream().mapToLong(NodeAllocation::rank).toArray());
  }

  /** Whether two ranks belong to one leaf switch or block. */
  public static boolean shareUnit(long one, long other) {
    return one >> UNIT_SHIFT == other >> UNIT_SHIFT;
  }
}
