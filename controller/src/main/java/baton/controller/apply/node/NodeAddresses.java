package baton.controller.apply.node;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.NodeRule;
import baton.controller.command.NodeRegistered;
import baton.controller.model.Node;
import baton.controller.model.NodeDefinition;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.node.Loopback;
import baton.controller.rules.node.NodeAliases;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.setting.SlurmctldParameters;
import baton.protocol.type.Behaviour;

/**
 * Where cloud and dynamic nodes are: a registration tells it, and it is forgotten when the machine
 * is given up, as another may get that address.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/node_mgr.c, power_save.c.
 */
final class NodeAddresses {
  private NodeAddresses() {}

  /**
   * The node's definition after a registration.
   *
   * @param valid whether the node has what it is defined to have
   */
  static NodeDefinition registered(
      Change change, Node node, NodeRegistered command, boolean valid) {
    if (!isTold(change, node) || !(valid || isAlwaysTold(change))) {
      return node.definition();
    }
    NodeDefinition.Builder next = node.definition().toBuilder();
    String hostName = command.registration().hostName();
    if (isGiven(hostName)) {
      next.hostName(hostName);
    }
    if (isGiven(command.address()) && isBetter(command.address(), node)) {
      next.address(command.address());
    }
    return next.build();
  }

  /** The node when it has been powered down. */
  static Node poweredDown(Change change, Node node) {
    boolean forgets = NodeLifecycle.has(node, NodeFlag.CLOUD) && isTold(change, node);
    return withoutInstance(change, forgets ? atItsName(node) : node);
  }

  /** The node when it is FUTURE again: the slurmd that took its name may be another next time. */
  static Node released(Change change, Node node) {
    return change.follows(NodeRule.NODES_ARE_WHERE_THEY_REGISTER)
            && NodeLifecycle.has(node, NodeFlag.DYNAMIC_FUTURE)
        ? withoutInstance(change, atItsName(node))
        : node;
  }

  /** The node when its machine is gone, or never came. */
  static Node withoutInstance(Change change, Node node) {
    return change.follows(NodeRule.NODES_ARE_WHERE_THEY_REGISTER)
        ? TopologyUpdates.poweredDown(change, node).toBuilder()
            .instanceId(null)
            .instanceType(null)
            .build()
        : node;
  }

  private static Node atItsName(Node node) {
    String name = node.name().value();
    return node.toBuilder()
        .definition(node.definition().toBuilder().address(name).hostName(name).build())
        .build();
  }

  /** Whether its registrations say where it is. */
  private static boolean isTold(Change change, Node node) {
    if (!change.follows(NodeRule.NODES_ARE_WHERE_THEY_REGISTER)) {
      return false;
    }
    if (isAlwaysTold(change)) {
      return NodeAliases.isNotInFiles(node);
    }
    boolean dynamic =
        NodeLifecycle.has(node, NodeFlag.DYNAMIC_NORM)
            && Behaviour.DYNAMIC_NODES_TELL_ADDRESSES.in(EmulatedRelease.of(change.config()));
    return (dynamic || NodeLifecycle.has(node, NodeFlag.CLOUD))
        && SlurmctldParameters.CLOUD_REG_ADDRS.in(change.config());
  }

  private static boolean isAlwaysTold(Change change) {
    return Behaviour.REGISTRATIONS_ALWAYS_TELL_ADDRESSES.in(EmulatedRelease.of(change.config()));
  }

  /**
   * A loopback address replaces none but the node's bare name: there a leader on another host would
   * reach the slurmd of its own.
   */
  private static boolean isBetter(String address, Node node) {
    return !Loopback.is(address) || node.name().value().equals(node.definition().address());
  }

  private static boolean isGiven(String text) {
    return text != null && !text.isEmpty();
  }
}
