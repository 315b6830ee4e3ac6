package baton.controller.apply.node;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.NodeRule;
import baton.controller.model.ClusterConfig;
import baton.controller.model.Node;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.gres.GresInUse;
import baton.controller.rules.gres.GresInUse.Freedom;
import baton.controller.rules.gres.GresInventory;
import baton.protocol.type.Behaviour;

/** Counts a node's generic resources between its registrations. */
public final class NodeDevices {
  private NodeDevices() {}

  /** Returns the node with the resources that follow from its definition and its power state. */
  public static Node counted(Change change, ClusterConfig config, Node node) {
    return counted(change, config, node, ordinaryFreedom(config));
  }

  /** The same after scontrol has given the node another {@code Gres=}. */
  static Node updated(Change change, Node node) {
    return counted(change, change.config(), node, Freedom.WITHDRAWAL);
  }

  /** The resources of a node with the registration that it has just sent. */
  static GresInventory.Taken registered(Change change, Node node) {
    ClusterConfig config = change.config();
    GresInUse inUse = inUse(change, node, ordinaryFreedom(config));
    return change.follows(NodeRule.GRES_CORES_MATCH_REPORTED_SOCKETS)
        ? GresInventory.reported(config, node, inUse)
        : GresInventory.of(config, node, inUse);
  }

  private static Freedom ordinaryFreedom(ClusterConfig config) {
    return Behaviour.RECONFIGURATIONS_RECOUNT_GRES.in(EmulatedRelease.of(config))
        ? Freedom.COUNTS
        : Freedom.UNCOUNTED;
  }

  private static GresInUse inUse(Change change, Node node, Freedom freedom) {
    return new GresInUse(
        change.holdingsOn(node.name()),
        change.follows(NodeRule.HELD_GRES_MAY_CHANGE) ? freedom : Freedom.NONE);
  }

  private static Node counted(Change change, ClusterConfig config, Node node, Freedom freedom) {
    GresInUse inUse = inUse(change, node, freedom);
    GresInventory.Taken taken =
        change.follows(NodeRule.POWERED_DOWN_NODES_OFFER_GRES)
            ? GresInventory.expected(config, node, inUse)
            : GresInventory.of(config, node, inUse);
    return node.toBuilder().gres(taken.gres()).build();
  }

  /** Returns a node that has just been powered down, ready to be woken for its resources. */
  static Node poweredDown(Change change, Node node) {
    return change.follows(NodeRule.POWERED_DOWN_NODES_OFFER_GRES) && node.registration().isEmpty()
        ? counted(change, change.config(), node)
        : node;
  }
}
