package baton.controller.apply.node;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.NodeRule;
import baton.controller.apply.health.Draining;
import baton.controller.command.UpdateNodes;
import baton.controller.model.ClusterState;
import baton.controller.model.Node;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.node.PowerActions;
import baton.controller.rules.node.PowerSaving;
import baton.controller.rules.node.PoweredNodes;
import baton.controller.rules.setting.PowerSettings;
import baton.controller.rules.setting.Setting;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Behaviour;
import baton.protocol.type.NoVal;
import baton.protocol.type.Uid;

/**
 * An administrator asks for nodes to be powered up or down. {@link NodePower} carries that out.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/node_mgr.c.
 */
final class PowerRequests {
  private PowerRequests() {}

  /** Why a power request is refused as a whole, before it ends any job; null if it is not. */
  static SlurmError refusal(ClusterState state, UpdateNodes command) {
    boolean up = command.state() != NoVal.NO_VAL && NodeFlag.POWER_UP.isIn(command.state());
    if (up && !new PoweredNodes(state).hasRoomFor(command.nodes())) {
      return SlurmError.ESLURM_MAX_POWERED_NODES;
    }
    Setting<String> key = up ? PowerSettings.RESUME_PROGRAM : PowerSettings.SUSPEND_PROGRAM;
    return command.powerAction() == null || PowerActions.canRun(state, key, command.powerAction())
        ? null
        : SlurmError.ESLURM_INVALID_POWER_ACTION;
  }

  /** scontrol update NodeName=… State=power_up, power_down, power_down_asap or power_down_force. */
  static SlurmError update(Change change, Node node, long wanted, String action) {
    if (PowerSaving.of(change.state()).isEmpty()) {
      return SlurmError.ESLURM_INVALID_NODE_STATE;
    }
    if (!NodeFlag.POWER_DOWN.isIn(wanted)) {
      boolean again = NodeLifecycle.has(node, NodeFlag.POWERING_UP);
      if (again || NodeLifecycle.has(node, NodeFlag.POWERED_DOWN)) {
        long flags = node.flags() & ~NodeFlag.POWERING_UP.bit();
        change.put(
            node.toBuilder()
                .flags(flags | NodeFlag.POWERED_DOWN.bit() | NodeFlag.POWER_UP.bit())
                .powerAction(action)
                .build());
      }
      return null;
    }
    Reboots.abandon(change, node);
    if (NodeLifecycle.has(node, NodeFlag.POWERING_DOWN)) {
      return null;
    }
    if (NodeFlag.POWERED_DOWN.isIn(wanted)) {
      if (!change.follows(NodeRule.NODES_FAIL_TOGETHER)) {
        NodeFailure.endJobsOn(change, node.name());
      }
    } else if (NodeFlag.POWER_DRAIN.isIn(wanted)) {
      Uid author =
          change.follows(NodeRule.POWER_DRAINS_NAME_NO_AUTHOR)
              ? change.node(node.name()).reasonUid()
              : change.config().slurmUserUid();
      Draining.drain(change, node.name(), "POWER_DOWN_ASAP", author);
    }
    Node now = change.node(node.name());
    boolean forced =
        NodeFlag.POWERED_DOWN.isIn(wanted) && change.follows(NodeRule.POWER_GOES_AT_ONCE);
    boolean stops = forced || NodeLifecycle.isDown(now);
    boolean staysOff =
        change.follows(NodeRule.REPEATED_POWER_DOWNS_KEEP_NODES_OFF)
            && Behaviour.REPEATED_POWER_DOWNS_KEEP_NODES_OFF.in(
                EmulatedRelease.of(change.config()));
    long gone =
        (staysOff ? 0 : NodeFlag.POWERED_DOWN.bit()) | (stops ? NodeFlag.POWERING_UP.bit() : 0);
    change.put(
        now.toBuilder()
            .flags((now.flags() & ~gone) | NodeFlag.POWER_DOWN.bit())
            .powerAction(action)
            .build());
    return null;
  }
}
