package baton.controller.apply.node;

import baton.controller.apply.change.Change;
import baton.controller.command.NodeRegistered;
import baton.controller.model.ClusterConfig;
import baton.controller.model.Node;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.TopologyIndex;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.node.DynamicNodes;
import baton.controller.rules.node.NodeLifecycle;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Behaviour;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Sets a node's {@code Topology=}, and decides how long it lasts. Only properties of format 5
 * trigger these rules, so older logs replay unchanged.
 *
 * <p>Source of the behaviour: 25.05-26.05 src/slurmctld/node_mgr.c, read_config.c.
 */
public final class TopologyUpdates {
  private TopologyUpdates() {}

  /**
   * Moves all of the nodes or none. Returns the error, or null. A null location changes nothing.
   */
  static SlurmError move(Change change, List<NodeName> nodes, String location) {
    if (location == null) {
      return null;
    }
    Map<NodeName, String> locations = new HashMap<>();
    nodes.forEach(node -> locations.put(node, location));
    if (!fit(change, change.config(), locations)) {
      return SlurmError.ESLURM_REQUESTED_TOPO_CONFIG_UNAVAILABLE;
    }
    nodes.forEach(node -> set(change, change.node(node), location));
    return null;
  }

  /** Whether nodes that are about to be created have a valid {@code Topology=}, or none. */
  public static boolean fit(Change change, Collection<NodeDefinition> nodes) {
    // A location in use was checked before. Thousands of nodes may register at once.
    TopologyIndex known = change.before().groups().topologies();
    Map<NodeName, String> locations = new HashMap<>();
    nodes.stream()
        .filter(node -> node.topology() != null)
        .forEach(node -> locations.put(node.name(), node.topology()));
    return locations.values().stream()
            .distinct()
            .allMatch(at -> !known.limitsNodesPerLocation() && known.hasNodeAt(at))
        || fit(change, DynamicNodes.withCreated(change.config(), List.copyOf(nodes)), locations);
  }

  /** The locations must be valid, and must not cost another node its leaf switch. */
  private static boolean fit(Change change, ClusterConfig config, Map<NodeName, String> locations) {
    TopologyIndex before = change.before().groups().topologies();
    TopologyIndex after = before.with(config);
    for (Map.Entry<NodeName, String> one : locations.entrySet()) {
      after = after.with(one.getKey(), one.getValue());
    }
    return after.misplaced().stream()
        .allMatch(node -> !locations.containsKey(node) && before.misplaced().contains(node));
  }

  /**
   * Applies the Topology of a slurmd once for each boot, so that it does not undo a later move.
   * Returns the reason to drain the node, or null.
   */
  static String registered(Change change, Node node, NodeRegistered command) {
    String location = command.topology();
    if (location == null
        || location.equals(TopologyIndex.locationOf(node))
        || !Behaviour.REGISTRATIONS_SET_TOPOLOGY.in(EmulatedRelease.of(change.config()))) {
      return null;
    }
    boolean hasBooted = Registration.followsBoot(node, command.registration());
    return hasBooted && move(change, List.of(node.name()), location) != null
        ? "Failed to set topology '" + location + "'"
        : null;
  }

  /** The node's next machine may be elsewhere in the network. */
  static Node poweredDown(Change change, Node node) {
    return lastsUntilPowerDown(change) ? node.toBuilder().topology(null).build() : node;
  }

  /**
   * Adapts nodes and partitions to a new configuration. References to lost topologies and units are
   * dropped, because slurmctld would not start with them after a handback.
   */
  public static void reconfigured(Change change, boolean keepsManualChanges) {
    for (Node node : List.copyOf(change.nodes().values())) {
      if (node.topology() != null && !keepsManualChanges && !survivesReconfigure(change, node)) {
        set(change, node, null);
      }
    }
    TopologyIndex index = TopologyIndex.of(change.config(), change.nodes().values());
    for (NodeName name : index.misplaced()) {
      Node node = change.node(name);
      // No file corrects a dynamic node's definition, so that is overridden.
      set(change, node, DynamicNodes.isDynamic(node.definition()) ? "" : null);
    }
    boolean mayBeReordered =
        !change.config().topologies().isEmpty() || !change.before().config().topologies().isEmpty();
    for (Partition partition : List.copyOf(change.partitions().values())) {
      Partition.Builder next = partition.toBuilder();
      if (index.named(partition.topology()).isEmpty()) {
        next.topology(null);
      }
      if (mayBeReordered) {
        next.members(
            partition.members().stream()
                .sorted(Comparator.comparingInt(change.order()::indexOf))
                .toList());
      }
      if (!next.build().equals(partition)) {
        change.put(next.build());
      }
    }
  }

  private static boolean survivesReconfigure(Change change, Node node) {
    return DynamicNodes.isDynamic(node.definition())
        || (lastsUntilPowerDown(change)
            && NodeLifecycle.has(node, NodeFlag.CLOUD)
            && !NodeLifecycle.has(node, NodeFlag.POWERING_DOWN)
            && !NodeLifecycle.has(node, NodeFlag.POWERED_DOWN));
  }

  private static boolean lastsUntilPowerDown(Change change) {
    return Behaviour.NODE_TOPOLOGY_LASTS_UNTIL_POWER_DOWN.in(EmulatedRelease.of(change.config()));
  }

  private static void set(Change change, Node node, String location) {
    change.put(node.toBuilder().topology(location).build());
  }
}
