package baton.controller.apply.node;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.NodeRule;
import baton.controller.model.ClusterConfig;
import baton.controller.model.Holding;
import baton.controller.model.Node;
import baton.controller.rules.gres.GresInventory;
import java.util.List;

/** Counts a node's generic resources between its registrations. */
public final class NodeDevices {
  private NodeDevices() {}

  /** Returns the node with the resources that follow from its definition and its power state. */
  public static Node counted(Change change, ClusterConfig config, Node node) {
    List<Holding> holdings = change.holdingsOn(node.name());
    GresInventory.Taken taken =
        change.follows(NodeRule.POWERED_DOWN_NODES_OFFER_GRES)
            ? GresInventory.expected(config, node, holdings)
            : GresInventory.of(config, node, holdings);
    return node.toBuilder().gres(taken.gres()).build();
  }

  /** Returns a node that has just been powered down, ready to be woken for its resources. */
  static Node poweredDown(Change change, Node node) {
    return change.follows(NodeRule.POWERED_DOWN_NODES_OFFER_GRES) && node.registration().isEmpty()
        ? counted(change, change.config(), node)
        : node;
  }
}
