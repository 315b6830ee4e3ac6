package baton.controller.rules.node;

import baton.controller.model.ClusterConfig;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.NodeSet;
import baton.controller.model.collection.LargeSets;
import baton.protocol.type.HostList;
import baton.protocol.type.HostListException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The NodeSet lines of slurm.conf, whose names may stand among the nodes of a partition. */
public final class NodeSets {
  private NodeSets() {}

  /** The nodes of the set that has this name; empty if there is no such set. */
  public static Optional<List<NodeName>> members(ClusterConfig config, String name) {
    return config.nodeSets().stream()
        .filter(set -> name.equals(set.name()))
        .findFirst()
        .map(set -> members(config, set));
  }

  private static List<NodeName> members(ClusterConfig config, NodeSet set) {
    boolean all = "ALL".equalsIgnoreCase(set.nodes());
    Set<String> named = hosts(set.nodes());
    return config.nodes().stream()
        .filter(node -> all || named.contains(node.name().value()) || has(node, set.feature()))
        .map(NodeDefinition::name)
        .toList();
  }

  private static boolean has(NodeDefinition node, String feature) {
    return feature != null
        && node.features() != null
        && Arrays.asList(node.features().split(",", -1)).contains(feature);
  }

  private static Set<String> hosts(String names) {
    try {
      return names == null ? Set.of() : LargeSets.copyOf(HostList.parse(names).hosts());
    } catch (HostListException notHosts) {
      return Set.of();
    }
  }
}
