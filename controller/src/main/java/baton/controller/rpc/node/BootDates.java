package baton.controller.rpc.node;

import baton.controller.journal.ClusterClock;
import baton.controller.model.Node;
import baton.controller.model.NodeRegistration;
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
    // A date before the slew may include the clock's error, so it is only compared with an order.
    boolean isExpected = node.filter(NodeLifecycle::isBootExpected).isPresent();
    return isExpected || !clock.isUpToLastSlew(boot) ? boot : now.minus(uptime);
  }
}
