package baton.controller.apply.node;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.NodeRule;
import baton.controller.command.NodeRegistered;
import baton.controller.model.Node;
import baton.controller.model.NodeRegistration;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.node.NodeLifecycle;
import java.time.Duration;
import java.time.Instant;

/**
 * Keeps a node's boot time steady until it really reboots.
 *
 * <p>slurmd reports only its uptime, which the leader subtracts from its own clock. Rounding, a
 * delay or another leader's clock therefore moves the result. That looks like a reboot if the node
 * last answered right after its boot, as it does with {@code slurmd -b}, and would end its jobs.
 */
final class BootTimes {
  private BootTimes() {}

  /** Restores the known boot time if the node has not rebooted since its last registration. */
  static NodeRegistered corrected(Change change, NodeRegistered command) {
    NodeRegistration said = command.registration();
    Node node = change.node(said.node());
    if (node == null
        || node.registration().isEmpty()
        || isBootExpected(node)
        || !change.follows(NodeRule.ONLY_REBOOTS_ADVANCE_BOOT_TIMES)) {
      return command;
    }
    NodeRegistration last = node.registration().get(0);
    if (ReportedWork.isAfter(said.bootTime(), last.bootTime())
        && (isSameSlurmd(said, last) || wasUpAt(last.madeAt(), said, command.time()))) {
      return command.toBuilder()
          .registration(said.toBuilder().bootTime(last.bootTime()).build())
          .build();
    }
    return command;
  }

  /** That boot may set the node's clock back, and must still be noticed. */
  private static boolean isBootExpected(Node node) {
    return NodeLifecycle.isOff(node) || NodeLifecycle.has(node, NodeFlag.REBOOT_ISSUED);
  }

  private static boolean isSameSlurmd(NodeRegistration said, NodeRegistration last) {
    return said.slurmdStartTime() != null && said.slurmdStartTime().equals(last.slurmdStartTime());
  }

  /**
   * Whether the uptime reaches back to a time on the node's own clock. From 23.11, each
   * reconfiguration starts a new slurmd, so only this shows that the boot is the same.
   */
  private static boolean wasUpAt(Instant nodeTime, NodeRegistration said, Instant arrival) {
    Duration uptime = Duration.between(said.bootTime(), arrival);
    return nodeTime != null
        && said.madeAt() != null
        && !said.madeAt().minus(uptime).isAfter(nodeTime);
  }
}
