package baton.controller.forecast;

import baton.controller.model.ClusterState;
import baton.controller.model.Node;
import baton.controller.model.NodeState;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.node.PlannedOutage;
import baton.controller.rules.node.UnknownWork;
import baton.protocol.type.NoVal;
import java.time.Instant;
import java.util.List;

/**
 * A {@link PlannedOutage} is over as soon as the node is free. The records are changed directly, as
 * in {@link InstantPower}.
 */
final class InstantReturns {
  private static final long OF_AN_OUTAGE =
      NodeFlag.REBOOT_REQUESTED.bit()
          | NodeFlag.REBOOT_ISSUED.bit()
          | NodeFlag.POWER_DOWN.bit()
          | NodeFlag.DRAIN.bit()
          | NodeFlag.NO_RESPOND.bit();

  private InstantReturns() {}

  static List<Node> due(ClusterState state) {
    return state.nodes().values().stream()
        .filter(PlannedOutage::endsByItself)
        .filter(node -> state.holdingsOn(node.name()).isEmpty())
        .filter(node -> !UnknownWork.mayRunOn(state.facts(), node))
        .toList();
  }

  static Node returned(Node node, Instant now) {
    long off = NodeLifecycle.has(node, NodeFlag.POWER_DOWN) ? NodeFlag.POWERED_DOWN.bit() : 0;
    return node.toBuilder()
        .baseState(NodeState.IDLE)
        .flags((node.flags() & ~OF_AN_OUTAGE) | off)
        .nextState(NoVal.NO_VAL)
        .powerTime(null)
        .lastBusy(now)
        .build();
  }
}
