package baton.controller.rules.node;

import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.NodeSet;
import baton.controller.model.collection.LargeSets;
import baton.protocol.type.HostList;
import baton.protocol.type.HostListException;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;

/** The NodeSet lines of slurm.conf, whose names may stand in a list of nodes. */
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
    BiPredicate<NodeName, String> isMember = membership(set);
    return config.nodes().stream()
        .filter(node -> isMember.test(node.name(), node.features()))
        .map(NodeDefinition::name)
        .toList();
  }

  /** Replaces each set by its nodes, going by their current features. No name is repeated. */
  public static List<NodeName> expanded(ClusterState state, List<NodeName> names) {
    Set<NodeName> nodes = new LinkedHashSet<>(names);
    for (NodeSet set : state.config().nodeSets()) {
      NodeName name = NodeName.of(set.name());
      if (state.nodes().get(name).isEmpty() && nodes.remove(name)) {
        BiPredicate<NodeName, String> isMember = membership(set);
        state.order().names().stream()
            .filter(node -> isMember.test(node, state.nodes().require(node).featuresAvailable()))
            .forEach(nodes::add);
      }
    }
    return List.copyOf(nodes);
  }

  /** Tests a node's name and features. */
  private static BiPredicate<NodeName, String> membership(NodeSet set) {
    boolean all = "ALL".equalsIgnoreCase(set.nodes());
    Set<String> named = hosts(set.nodes());
    return (node, features) -> all || named.contains(node.value()) || has(features, set.feature());
  }

  private static boolean has(String features, String feature) {
    return feature != null
        && features != null
        && Arrays.asList(features.split(",", -1)).contains(feature);
  }

  private static Set<String> hosts(String names) {
    try {
      return names == null ? Set.of() : LargeSets.copyOf(HostList.parse(names).hosts());
    } catch (HostListException notHosts) {
      return Set.of();
    }
  }
}
