package baton.controller.rules.node;

import baton.controller.model.NodeRegistration;
import java.time.Duration;
import java.time.Instant;

/** What a node's own clock and uptime say about its boot. The controller's clock has no part. */
public final class BootEvidence {
  /** slurmd reads its uptime first, and its clock only after it has asked each step. */
  private static final Duration LONGEST_REPORT = Duration.ofSeconds(10);

  private BootEvidence() {}

  /** Whether the node may have booted between two registrations. */
  public static boolean mayHaveRebooted(NodeRegistration last, NodeRegistration said) {
    return !isSameSlurmd(said, last) && (!wasUpAt(last.madeAt(), said) || uptimeFell(last, said));
  }

  public static boolean isSameSlurmd(NodeRegistration said, NodeRegistration last) {
    return said.slurmdStartTime() != null && said.slurmdStartTime().equals(last.slurmdStartTime());
  }

  /**
   * Whether the uptime reaches back to a time on the node's own clock. From 23.11, each
   * reconfiguration starts a new slurmd, so only this shows that the boot is the same.
   */
  public static boolean wasUpAt(Instant nodeTime, NodeRegistration said) {
    return nodeTime != null
        && said.madeAt() != null
        && !earliestReading(said).minusSeconds(said.uptimeSeconds()).isAfter(nodeTime);
  }

  /**
   * Whether the uptime shows a reboot, even one that has set the node's clock back. It also falls
   * if a registration was overtaken, or if the clock of {@code slurmd -b} goes back. But the boot
   * then keeps its time on the node's clock.
   */
  public static boolean uptimeFell(NodeRegistration last, NodeRegistration said) {
    return hasUptime(last)
        && hasUptime(said)
        && said.uptimeSeconds() < last.uptimeSeconds()
        && Duration.between(ownBootTime(last), ownBootTime(said)).abs().compareTo(LONGEST_REPORT)
            > 0;
  }

  /** The uptime of {@code slurmd -b} wraps around if its clock goes back before its start. */
  private static boolean hasUptime(NodeRegistration said) {
    return said.madeAt() != null && ownBootTime(said).isAfter(Instant.EPOCH);
  }

  private static Instant ownBootTime(NodeRegistration said) {
    return said.madeAt().minusSeconds(said.uptimeSeconds());
  }

  /** The first moment on the node's clock at which slurmd may have read its uptime. */
  private static Instant earliestReading(NodeRegistration said) {
    Instant earliest = said.madeAt().minus(LONGEST_REPORT);
    Instant start = said.slurmdStartTime();
    return start != null && start.isAfter(earliest) ? start : earliest;
  }
}
