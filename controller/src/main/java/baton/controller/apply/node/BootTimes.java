package baton.controller.apply.node;

import static java.util.stream.Collectors.toSet;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.NodeRule;
import baton.controller.command.NodeRegistered;
import baton.controller.model.Holding;
import baton.controller.model.Node;
import baton.controller.model.NodeRegistration;
import baton.controller.model.RunningStep;
import baton.controller.rules.node.BootEvidence;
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
        || !isSameBoot(change, node, withUptime(said, command.time()))) {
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

  private static boolean isSameBoot(Change change, Node node, NodeRegistration said) {
    if (!node.registration().isEmpty()) {
      NodeRegistration last = node.registration().get(0);
      // An uptime that has fallen proves nothing: the registration may have been overtaken.
      return BootEvidence.isSameSlurmd(said, last) || BootEvidence.wasUpAt(last.madeAt(), said);
    }
    // After a takeover, only the last answer is known, and only by slurmctld's clock.
    Instant heard = node.lastResponse();
    return heard != null
        && (!said.bootTime().isAfter(heard.plus(NodeLifecycle.BOOT_DRIFT))
            || BootEvidence.wasUpAt(heard, said)
            || runsOlderJob(change, said));
  }

  /** A registration that was sent to the log just before format 5 was adopted has no uptime. */
  private static NodeRegistration withUptime(NodeRegistration said, Instant arrival) {
    long seconds = Duration.between(said.bootTime(), arrival).toSeconds();
    return said.uptimeSeconds() == 0 && seconds > 0
        ? said.toBuilder().uptimeSeconds(seconds).build()
        : said;
  }

  private static boolean runsOlderJob(Change change, NodeRegistration said) {
    Set<JobId> alive = said.runningSteps().stream().map(RunningStep::jobId).collect(toSet());
    return change.holdingsOn(said.node()).stream()
        .map(Holding::jobId)
        .filter(alive::contains)
        .anyMatch(id -> ReportedWork.isAfter(said.bootTime(), change.job(id).startTime()));
  }
}
