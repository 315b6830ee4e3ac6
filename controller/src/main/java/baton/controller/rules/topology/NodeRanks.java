package baton.controller.rules.topology;

import baton.controller.model.flag.Words;
import baton.controller.model.topology.NodeLookup;
import baton.controller.model.topology.Topology;
import baton.controller.model.topology.TopologyDefinition;
import baton.controller.model.topology.TopologyUnit;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Release;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The node order under SwitchAsNodeRank and BlockAsNodeRank. Only the default topology's file
 * counts, not a node's {@code Topology=}.
 *
 * <p>Source of the behaviour: 23.02-26.05 src/slurmctld/read_config.c, src/plugins/topology.
 */
public final class NodeRanks {
  private NodeRanks() {}

  /** Whether TopologyParam, which may be null, makes this topology order the nodes. */
  public static boolean apply(Release release, TopologyDefinition topology, String parameters) {
    return switch (topology.plugin()) {
      case Topology.TREE ->
          Behaviour.SWITCHES_RANK_NODES.in(release)
              && Words.contains(parameters, "SwitchAsNodeRank");
      case Topology.BLOCK ->
          Behaviour.BLOCKS_RANK_NODES.in(release) && Words.contains(parameters, "BlockAsNodeRank");
      default -> false;
    };
  }

  /**
   * Compares node names by the last unit that lists them; unlisted nodes come first. A stable sort
   * leaves the nodes of one unit in the order of slurm.conf. Empty if nodes have no ranks.
   */
  public static Optional<Comparator<String>> order(
      Release release,
      List<TopologyDefinition> topologies,
      String parameters,
      Supplier<NodeLookup> nodes) {
    if (topologies.isEmpty()
        || topologies.get(0).units().isEmpty()
        || !apply(release, topologies.get(0), parameters)) {
      return Optional.empty();
    }
    NodeLookup lookup = nodes.get();
    List<TopologyUnit> units = topologies.get(0).units();
    int[] ranks = new int[lookup.size()];
    for (int i = 0; i < units.size(); i++) {
      int rank = i + 1;
      lookup.bits(units.get(i).nodes()).stream().forEach(node -> ranks[node] = rank);
    }
    return Optional.of(Comparator.comparingInt(name -> ranks[lookup.indexOf(name)]));
  }
}
