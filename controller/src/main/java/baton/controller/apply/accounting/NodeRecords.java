package baton.controller.apply.accounting;

import baton.controller.apply.change.AccountingRule;
import baton.controller.apply.change.Change;
import baton.controller.lifecycle.accounting.ClusterRecords;
import baton.controller.lifecycle.tres.NodeBilling;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.protocol.message.MessageType;
import java.util.Objects;

/** Tells slurmdbd of nodes that are lost, and of those that come back. */
final class NodeRecords {
  private final Change change;

  NodeRecords(Change change) {
    this.change = change;
  }

  void changed(NodeName name) {
    Node before = change.before().nodes().get(name).orElse(null);
    Node node = change.node(name);
    if (node == null) {
      return;
    }
    boolean wasOut = before != null && ClusterRecords.isOut(change.before(), before);
    boolean isOut = ClusterRecords.isOut(change.state(), node);
    boolean otherwise =
        wasOut
            && (before.baseState() != node.baseState()
                || !Objects.equals(before.reason(), node.reason()));
    if (isOut && (!wasOut || otherwise)) {
      tellLost(node);
    } else if (wasOut && !isOut) {
      DbdQueue.tell(change, MessageType.DBD_NODE_STATE, ClusterRecords.up(node, change.now()));
    }
  }

  void tellAnew(Node node) {
    if (ClusterRecords.isOut(change.state(), node)) {
      tellLost(node);
    }
  }

  private void tellLost(Node node) {
    NodeBilling billing =
        change.follows(AccountingRule.LOST_NODES_ARE_BILLED_BY_WEIGHTS)
            ? NodeBilling.in(change.state())
            : NodeBilling.byCpus(change.state());
    DbdQueue.tell(
        change,
        MessageType.DBD_NODE_STATE,
        ClusterRecords.down(change.state(), node, billing, change.now()));
  }
}
