package baton.controller.apply.node;

import static java.util.stream.Collectors.toSet;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.NodeRule;
import baton.controller.command.NodeRegistered;
import baton.controller.model.Holding;
import baton.controller.model.Node;
import baton.controller.model.NodeRegistration;
import baton.controller.model.RunningStep;
import baton.controller.rules.node.NodeLifecycle;
import baton.protocol.type.JobId;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;

/**
 * Keeps a node's boot time steady until it really reboots.
 *
 * <p>slurmd reports only its uptime, which the leader subtracts from its own clock. Rounding, a
 * delay or another leader's clock therefore moves the result. That looks like a reboot if the node
 * last answered right after its boot, as it does with {@code slurmd -b}, and would end its jobs.
 */
final class BootTimes {
  /** slurmd reads its uptime first, and its clock only after it has asked each step. */
  private static final Duration LONGEST_REPORT = Duration.ofSeconds(10);

  private BootTimes() {}

  /** Takes back a later boot time if the registration shows that the node has not rebooted. */
  static NodeRegistered corrected(Change change, NodeRegistered command) {
    NodeRegistration said = command.registration();
    Node node = change.node(said.node());
    // An expected boot may set the node's clock back, or be feigned by the same slurmd.
    if (node == null
        || said.bootTime() == null
        || NodeLifecycle.isBootExpected(node)
        || !change.follows(NodeRule.ONLY_REBOOTS_ADVANCE_BOOT_TIMES)
        || !isSameBoot(change, node, command)) {
      return command;
    }
    Instant boot = earlier(said.bootTime(), node.lastResponse());
    for (NodeRegistration last : node.registration()) {
      boot = earlier(boot, last.bootTime());
    }
    return command.toBuilder().registration(said.toBuilder().bootTime(boot).build()).build();
  }

  private static Instant earlier(Instant time, Instant other) {
    return ReportedWork.isAfter(time, other) ? other : time;
  }

  private static boolean isSameBoot(Change change, Node node, NodeRegistered command) {
    NodeRegistration said = command.registration();
    if (!node.registration().isEmpty()) {
      NodeRegistration last = node.registration().get(0);
      return isSameSlurmd(said, last) || wasUpAt(last.madeAt(), said, command.time());
    }
    // After a takeover, only the last answer is known, and only by slurmctld's clock.
    Instant heard = node.lastResponse();
    return heard != null
        && (!said.bootTime().isAfter(heard.plus(NodeLifecycle.BOOT_DRIFT))
            || wasUpAt(heard, said, command.time())
            || runsOlderJob(change, said));
  }

  private static boolean runsOlderJob(Change change, NodeRegistration said) {
    Set<JobId> alive = said.runningSteps().stream().map(RunningStep::jobId).collect(toSet());
    return change.holdingsOn(said.node()).stream()
        .map(Holding::jobId)
        .filter(alive::contains)
        .anyMatch(id -> ReportedWork.isAfter(said.bootTime(), change.job(id).startTime()));
  }

  static boolean isSameSlurmd(NodeRegistration said, NodeRegistration last) {
    return said.slurmdStartTime() != null && said.slurmdStartTime().equals(last.slurmdStartTime());
  }

  /**
   * Whether the uptime reaches back to a time on the node's own clock. From 23.11, each
   * reconfiguration starts a new slurmd, so only this shows that the boot is the same.
   */
  private static boolean wasUpAt(Instant nodeTime, NodeRegistration said, Instant arrival) {
    if (nodeTime == null || said.madeAt() == null) {
      return false;
    }
    Duration uptime = Duration.between(said.bootTime(), arrival);
    return !earliestReading(said).minus(uptime).isAfter(nodeTime);
  }

  /** The first moment on the node's clock at which slurmd may have read its uptime. */
  private static Instant earliestReading(NodeRegistration said) {
    Instant earliest = said.madeAt().minus(LONGEST_REPORT);
    return ReportedWork.isAfter(said.slurmdStartTime(), earliest)
        ? said.slurmdStartTime()
        : earliest;
  }
}
