package baton.controller.rules.node;

import baton.controller.model.Node;
import baton.controller.model.NodeState;
import baton.controller.model.flag.NodeFlag;
import baton.protocol.type.NoVal;

/** A reboot or a power-down that was ordered. It begins when the node's jobs have ended. */
public final class PlannedOutage {
  private PlannedOutage() {}

  /** True if the node has one, and takes jobs after it without anybody's help. */
  public static boolean endsByItself(Node node) {
    if (NodeLifecycle.hasAny(node, NodeFlag.FAIL, NodeFlag.INVALID_REGISTRATION)) {
      return false;
    }
    if (NodeLifecycle.hasAny(node, NodeFlag.REBOOT_REQUESTED, NodeFlag.REBOOT_ISSUED)) {
      // Any next state ends a drain. A reboot that drains the node itself has one.
      return node.nextState() == NoVal.NO_VAL
          ? !NodeLifecycle.has(node, NodeFlag.DRAIN)
          : !staysDown(node);
    }
    // A power-down that was asked for ends a drain.
    return NodeLifecycle.has(node, NodeFlag.POWER_DOWN) && node.baseState() == NodeState.IDLE;
  }

  /** True if the node responds, and ResumeAfter will put it back into service. */
  public static boolean isResumedInTime(Node node) {
    return node.resumeAfter() != null
        && !NodeLifecycle.hasAny(node, NodeFlag.NO_RESPOND, NodeFlag.INVALID_REGISTRATION);
  }

  /** True if a node was to be down after its reboot. */
  public static boolean staysDown(Node node) {
    return node.nextState() != NoVal.NO_VAL
        && (node.nextState() & NodeFlag.BASE_STATE) == NodeState.DOWN.value();
  }
}
