package baton.controller.rpc.node;

import baton.controller.journal.ClusterClock;
import baton.controller.model.Node;
import baton.controller.model.NodeRegistration;
import baton.controller.rules.node.BootEvidence;
import baton.controller.rules.node.NodeLifecycle;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Converts a node's uptime to the cluster's time, which may have run at half speed (ADR 0083). */
final class BootDates {
  private BootDates() {}

  /**
   * Returns the registration with its boot time.
   *
   * @param node as it is before the registration; empty if it is unknown
   */
  static NodeRegistration dated(
      NodeRegistration said, Optional<Node> node, ClusterClock clock, Instant now) {
    return said.toBuilder().bootTime(bootTime(said, node, clock, now)).build();
  }

  private static Instant bootTime(
      NodeRegistration said, Optional<Node> node, ClusterClock clock, Instant now) {
    Duration uptime = Duration.ofSeconds(said.uptimeSeconds());
    Instant boot = clock.timeBefore(now, uptime);
    if (!clock.isUpToLastSlew(boot)) {
      return boot;
    }
    // This date may include the clock's error, so it serves only for a comparison with an order.
    return node.filter(NodeLifecycle::isBootExpected)
        .map(one -> isHiddenBoot(one, said, boot, clock, now) ? one.powerTime() : boot)
        .orElse(now.minus(uptime));
  }

  /**
   * Whether a boot only seems to precede its order. The cluster's time stands still between the
   * last command and a slew, and nobody knows for how long. The node must show a new boot, and a
   * slurmd that is too young to have taken the order: otherwise it may yet reboot under new jobs.
   */
  private static boolean isHiddenBoot(
      Node node, NodeRegistration said, Instant boot, ClusterClock clock, Instant now) {
    Instant order = node.powerTime();
    if (order == null
        || !boot.isBefore(order)
        || !clock.isUpToLastSlew(order)
        || said.slurmdStartTime() == null
        || said.madeAt() == null) {
      return false;
    }
    Duration slurmdAge = Duration.between(said.slurmdStartTime(), said.madeAt());
    return !slurmdAge.isNegative()
        && clock.timeBefore(now, slurmdAge).isAfter(order)
        && node.registration().stream().anyMatch(last -> BootEvidence.mayHaveRebooted(last, said));
  }
}
