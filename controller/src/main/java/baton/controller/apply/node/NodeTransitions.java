package baton.controller.apply.node;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.NodeRule;
import baton.controller.lifecycle.node.NodeConsequence;
import baton.controller.lifecycle.node.NodeLifecycle;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.flag.NodeFlag;

/** Nodes that come to another state, and what follows. */
public final class NodeTransitions {
  private NodeTransitions() {}

  /**
   * Brings a node to another state, with all that follows from it.
   *
   * @param next the node, with whatever else is to change already changed
   * @throws IllegalStateException if it cannot come there from where it is
   */
  static void bring(Change change, Node.Builder next, NodeState to) {
    Node node = next.build();
    NodeConsequence consequence = NodeLifecycle.consequence(node, to);
    next.baseState(to);
    switch (consequence) {
      case IS_IDLE_ANEW -> change.put(next.lastBusy(change.now()).build());
      case IS_LEFT_ALONE -> {
        long kept = change.follows(NodeRule.FUTURE_NODES_STAY_DYNAMIC) ? NodeFlag.DYNAMIC_NORM : 0;
        change.put(next.flags(node.flags() & kept).build());
      }
      case LOSES_JOBS -> {
        change.put(next.build());
        NodeFailure.failed(change, node.name());
      }
    }
  }

  /** Takes a node down and ends or requeues what ran there. */
  public static void down(Change change, NodeName name, String reason) {
    Node node = change.node(name);
    Node.Builder next = node.toBuilder();
    if (node.reason() == null) {
      next.reason(reason).reasonTime(change.now()).reasonUid(change.config().slurmUserUid());
    }
    bring(change, next, NodeState.DOWN);
  }
}
