package baton.controller.sim;

import baton.controller.command.RebootNodes;
import baton.controller.command.UpdateNodes;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.node.NodeLifecycle;
import baton.protocol.type.NoVal;
import java.time.Instant;
import java.util.List;

/** Powers nodes down and up by hand, and reboots them. */
final class PowerAdministrator {
  /** States that must end without anybody's help. */
  static final long PASSING =
      NodeFlag.POWER_DOWN.bit()
          | NodeFlag.POWERING_DOWN.bit()
          | NodeFlag.POWER_UP.bit()
          | NodeFlag.POWERING_UP.bit()
          | NodeFlag.REBOOT_REQUESTED.bit()
          | NodeFlag.REBOOT_ISSUED.bit();

  /** More than clocks differ, and than a request takes in a healthy cluster. */
  private static final int SOON_SECONDS = 15;

  private enum Order {
    POWER_DOWN(NodeFlag.POWER_DOWN.bit()),
    POWER_DOWN_ASAP(NodeFlag.POWER_DOWN.bit() | NodeFlag.POWER_DRAIN.bit()),
    POWER_DOWN_FORCE(NodeFlag.POWER_DOWN.bit() | NodeFlag.POWERED_DOWN.bit()),
    POWER_UP(NodeFlag.POWER_UP.bit());

    private final long state;

    Order(long state) {
      this.state = state;
    }
  }

  private final Cluster cluster;
  private final Chance chance;

  PowerAdministrator(Cluster cluster, Chance chance) {
    this.cluster = cluster;
    this.chance = chance;
  }

  void plan(long within) {
    for (int left = chance.pick(List.of(0, 2, 5, 12)); left > 0; left--) {
      cluster.trouble().later(chance.between(0, within), this::act);
    }
  }

  private void act() {
    String node = chance.pick(cluster.nodes()).name();
    if (chance.perMille(150)) {
      reboot(node, chance.perMille(500));
    } else {
      order(node, chance.pick(List.of(Order.values())));
    }
  }

  private void order(String node, Order order) {
    cluster.trace().say("administrator:", order.name(), node);
    if (order == Order.POWER_DOWN_FORCE) {
      cluster.auditor().power().forceAsked(node);
    }
    cluster
        .users()
        .askOnce(controller ->
            UpdateNodes.builder()
                .time(controller.now())
                .caller(Users.ROOT)
                .nodes(List.of(NodeName.of(node)))
                .state(order.state)
                .build());
  }

  private void reboot(String node, boolean soon) {
    cluster.trace().say("administrator:", soon ? "reboot ASAP" : "reboot", node);
    cluster
        .users()
        .askOnce(controller ->
            RebootNodes.builder()
                .time(controller.now())
                .caller(Users.ROOT)
                .nodes(List.of(NodeName.of(node)))
                .nextState(NoVal.NO_VAL)
                .soon(soon)
                .build());
  }

  /**
   * Looks after a node that takes no jobs. Returns whether State=RESUME is safe: on a node that
   * powers down it would claim that the machine is off, and hide a state that never ends.
   */
  boolean prepareResume(Node node) {
    if (NodeLifecycle.hasAny(node, PASSING)) {
      return false;
    }
    if (NodeLifecycle.has(node, NodeFlag.POWERED_DOWN)) {
      return true;
    }
    String name = node.name().value();
    if (cluster.switches().hasGivenUp(name)) {
      // it registered just before ResumeFailProgram reached it, which no controller can know
      order(name, Order.POWER_DOWN);
      return false;
    }
    Instant now = cluster.controllers().get(0).life().now();
    PowerShape power = cluster.shape().power();
    return node.lastBusy() == null
        || (power.keepsOneUp() && name.equals(PowerShape.KEPT_UP))
        || node.lastBusy().plusSeconds(power.idleSeconds() - SOON_SECONDS).isAfter(now);
  }
}
