package baton.controller.apply;

import baton.controller.apply.change.Change;
import baton.controller.model.Node;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeState;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.node.UnknownWork;

/**
 * Applies a node's State, or its DownNodes line, when that has changed in slurm.conf. An unchanged
 * line does not undo what scontrol has done since, and removing a line resumes no node.
 *
 * <p>Source of the behaviour: 22.05 src/slurmctld/read_config.c, 24.11-26.05 node_mgr.c.
 */
final class ConfiguredStates {
  private static final long DRAIN_OR_FAIL = NodeFlag.DRAIN.bit() | NodeFlag.FAIL.bit();

  private ConfiguredStates() {}

  /**
   * @param before the node's definition until now
   * @param node with its new definition
   */
  static Node applied(Change change, NodeDefinition before, Node node) {
    long state = node.definition().state();
    if (state == before.state()) {
      return node;
    }
    Node.Builder next = node.toBuilder();
    NodeState base = NodeState.of(state & NodeFlag.BASE_STATE);
    boolean isOutOfService = base == NodeState.DOWN || (state & DRAIN_OR_FAIL) != 0;
    // A DownNodes line hides the node's own State. Without CLOUD, the node would lose its address.
    long flags =
        isOutOfService
            ? node.flags()
            : (node.flags() & ~NodeFlag.CLOUD.bit()) | (state & NodeFlag.CLOUD.bit());
    if (node.baseState() == NodeState.FUTURE && base != NodeState.FUTURE) {
      // Nobody has watched it, so its silence counts from now. It gets jobs once it answers.
      next.baseState(NodeState.IDLE).lastResponse(change.now()).registrationOwed(true);
      boolean isOff = NodeFlag.POWERED_DOWN.isIn(state);
      next.lastBusy(isOff ? null : change.now());
      flags |= (isOff ? NodeFlag.POWERED_DOWN : NodeFlag.NO_RESPOND).bit();
    }
    if (base == NodeState.DOWN && change.holdingsOn(node.name()).isEmpty()) {
      next.baseState(NodeState.DOWN);
    } else if (base == NodeState.DOWN) {
      // slurmctld ends the jobs, even if the line is a mistake that is corrected a minute later.
      flags |= NodeFlag.DRAIN.bit();
    }
    if (isOutOfService) {
      flags |= state & DRAIN_OR_FAIL;
      giveReason(change, node, next);
    }
    return next.flags(flags).build();
  }

  /** A reason that protects unknown work must stay: the handback and power saving go by it. */
  private static void giveReason(Change change, Node node, Node.Builder next) {
    String reason = node.definition().reason();
    if (reason != null && !UnknownWork.isOn(node)) {
      next.reason(reason).reasonTime(change.now()).reasonUid(change.config().slurmUserUid());
    }
  }
}
