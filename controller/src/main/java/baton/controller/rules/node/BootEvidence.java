package baton.controller.rules.node;

import baton.controller.model.NodeRegistration;
import baton.controller.rules.Instants;
import java.time.Duration;
import java.time.Instant;

/** What a node's own clock and uptime say about its boot. The controller's clock has no part. */
public final class BootEvidence {
  /** slurmd reads its uptime first, and its clock only after it has asked each step. */
  private static final Duration LONGEST_REPORT = Duration.ofSeconds(10);

  private BootEvidence() {}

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

  /** The first moment on the node's clock at which slurmd may have read its uptime. */
  private static Instant earliestReading(NodeRegistration said) {
    return Instants.later(said.madeAt().minus(LONGEST_REPORT), said.slurmdStartTime());
  }
}
