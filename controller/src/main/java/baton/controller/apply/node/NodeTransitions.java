package baton.controller.apply.node;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.NodeRule;
import baton.controller.apply.health.NodeReasons;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.node.NodeConsequence;
import baton.controller.rules.node.NodeLifecycle;
import baton.protocol.type.Behaviour;
import java.util.List;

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
        long kept =
            change.follows(NodeRule.FUTURE_NODES_STAY_DYNAMIC) ? NodeFlag.DYNAMIC_NORM.bit() : 0;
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
    bring(change, withReason(change, name, reason), NodeState.DOWN);
  }

  /** The same for any number of nodes. A bug with one keeps no other up. */
  public static void allDown(Change change, List<NodeName> names, String reason) {
    change.each(
        "taking down node",
        names,
        name -> name,
        name -> beginDown(change, withReason(change, name, reason)));
    endDown(change, names);
  }

  /**
   * Sets one of several nodes down, and leaves its jobs to {@link #endDown}. A job on 10,000 nodes
   * would otherwise change, and be fenced, once for each.
   */
  static void beginDown(Change change, Node.Builder next) {
    if (change.follows(NodeRule.NODES_FAIL_TOGETHER)) {
      change.put(next.baseState(NodeState.DOWN).build());
    } else {
      bring(change, next, NodeState.DOWN);
    }
  }

  /** Ends or requeues what ran on those of the nodes that are down. */
  static void endDown(Change change, List<NodeName> names) {
    if (change.follows(NodeRule.NODES_FAIL_TOGETHER)) {
      NodeFailure.allFailed(
          change, names.stream().filter(name -> NodeLifecycle.isDown(change.node(name))).toList());
    }
  }

  private static Node.Builder withReason(Change change, NodeName name, String reason) {
    Node node = change.node(name);
    Node.Builder next = node.toBuilder();
    boolean adds =
        change.follows(NodeRule.FAILURES_ADD_THEIR_REASON)
            && Behaviour.FAILURES_ADD_THEIR_REASON.in(EmulatedRelease.of(change.config()));
    if (node.reason() != null && !adds) {
      return next;
    }
    // With "Not responding" twice in its reason, a node would not return under ReturnToService=1.
    return NodeReasons.added(
        change, reason.equals(node.reason()) ? next.reason(null) : next, reason);
  }
}
