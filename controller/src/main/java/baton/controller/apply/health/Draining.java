package baton.controller.apply.health;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.LaunchRule;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.node.NodeLifecycle;
import baton.protocol.type.Uid;

/** Nodes that are to get no new work. */
public final class Draining {
  public static final String NOT_RESPONDING = "Not responding";

  private Draining() {}

  /** Takes a node out of service for new work; what runs there runs on. */
  public static void drain(Change change, NodeName name, String reason) {
    drain(change, name, reason, change.config().slurmUserUid());
  }

  /** The same after a failed prolog or environment. A node in the state FAIL stays as it is. */
  public static void afterFailedLaunch(Change change, NodeName name, String reason) {
    Node node = change.node(name);
    boolean isFailing = node != null && NodeLifecycle.has(node, NodeFlag.FAIL);
    if (!isFailing || !change.follows(LaunchRule.FAILED_LAUNCHES_DRAIN_NO_FAILING_NODE)) {
      drain(change, name, reason);
    }
  }

  /** Drains it in another name than SlurmUser's. */
  public static void drain(Change change, NodeName name, String reason, Uid author) {
    Node node = change.node(name);
    if (node == null
        || (NodeLifecycle.has(node, NodeFlag.DRAIN) && !NodeReasons.isTemporary(change, node))) {
      return;
    }
    Node.Builder next = node.toBuilder().flags(node.flags() | NodeFlag.DRAIN.bit());
    if (node.reason() == null
        || node.reason().startsWith(NOT_RESPONDING)
        || NodeReasons.isTemporary(change, node)) {
      next.reason(reason).reasonTime(change.now()).reasonUid(author);
    }
    change.put(next.build());
  }
}
