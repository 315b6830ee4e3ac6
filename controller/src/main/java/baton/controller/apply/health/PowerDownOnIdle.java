package baton.controller.apply.health;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.NodeRule;
import baton.controller.model.ClusterState;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.flag.PartitionFlag;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.node.PowerSaving;
import java.util.List;

/**
 * A partition's PowerDownOnIdle: a starting job marks its nodes POWER_DOWN. They go down once no
 * job holds them.
 *
 * <p>Source of the behaviour: 23.02-26.05 src/slurmctld/node_mgr.c.
 */
public final class PowerDownOnIdle {
  private PowerDownOnIdle() {}

  public static void jobStarted(Change change, Partition partition, List<NodeName> nodes) {
    if (!isSet(change.state(), partition) || PowerSaving.of(change.state()).isEmpty()) {
      return;
    }
    for (NodeName name : nodes) {
      Node node = change.node(name);
      if (!NodeLifecycle.has(node, NodeFlag.POWER_DOWN)) {
        change.put(
            node.toBuilder()
                .flags(node.flags() | NodeFlag.POWER_DOWN.bit())
                .powerAction(null)
                .build());
      }
    }
  }

  /** Whether a node's POWER_DOWN may come from a partition, and not from an administrator. */
  public static boolean appliesTo(ClusterState state, NodeName node) {
    return state.partitions().values().stream()
        .anyMatch(partition -> isSet(state, partition) && state.has(partition.name(), node));
  }

  /** Without power saving, a marked node would never take a job again. */
  static void unmarkAll(Change change) {
    for (Node node : List.copyOf(change.nodes().values())) {
      if (NodeLifecycle.has(node, NodeFlag.POWER_DOWN)
          && change.follows(NodeRule.PARTITIONS_POWER_DOWN_ON_IDLE)) {
        change.put(node.toBuilder().flags(node.flags() & ~NodeFlag.POWER_DOWN.bit()).build());
      }
    }
  }

  private static boolean isSet(ClusterState state, Partition partition) {
    return PartitionFlag.POWER_DOWN_ON_IDLE.isIn(partition.flags())
        && NodeRule.PARTITIONS_POWER_DOWN_ON_IDLE.holdsIn(state);
  }
}
