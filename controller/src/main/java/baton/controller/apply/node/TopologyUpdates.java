package baton.controller.apply.node;

import baton.controller.apply.change.Change;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.topology.TopologyIndex;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.node.DynamicNodes;
import baton.controller.rules.node.NodeLifecycle;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Behaviour;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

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
    TopologyIndex before = change.before().groups().topologies();
    TopologyIndex after = before;
    for (NodeName node : nodes) {
      after = after.with(node, location);
    }
    Set<NodeName> tolerated = new HashSet<>(before.misplaced());
    nodes.forEach(tolerated::remove);
    if (!tolerated.containsAll(after.misplaced())) {
      return SlurmError.ESLURM_REQUESTED_TOPO_CONFIG_UNAVAILABLE;
    }
    nodes.forEach(node -> set(change, change.node(node), location));
    return null;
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
