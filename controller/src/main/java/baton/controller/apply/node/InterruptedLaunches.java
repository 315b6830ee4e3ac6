package baton.controller.apply.node;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.ClusterRule;
import baton.controller.apply.change.LaunchRule;
import baton.controller.model.Holding;
import baton.controller.model.Job;
import baton.controller.model.Node;
import baton.controller.model.NodeRegistration;
import baton.controller.model.job.LaunchState;
import baton.controller.rules.node.NodeLifecycle;
import java.time.Instant;
import java.util.List;

/** Unanswered launches of --no-requeue scripts that may have died with their node (ADR 0002). */
final class InterruptedLaunches {
  private InterruptedLaunches() {}

  /**
   * A missing script normally proves that its launch never arrived. It does not if slurmd has
   * restarted since, because the script may have died with it.
   */
  static void doubt(Change change, Node before, NodeRegistration said) {
    if (said.slurmdStartTime() == null
        || !change.follows(LaunchRule.INTERRUPTED_LAUNCHES_MAY_HAVE_RUN)) {
      return;
    }
    Instant started = ReportedWork.latestSlurmdStart(change, said);
    // a clock that was stepped since can date the start before the launch
    boolean isAnother =
        before.registration().stream()
            .map(NodeRegistration::slurmdStartTime)
            .anyMatch(last -> last != null && !last.equals(said.slurmdStartTime()));
    change.each(
        "checking a node's report of job",
        List.copyOf(change.holdingsOn(said.node())),
        Holding::jobId,
        holding -> {
          Job job = change.job(holding.jobId());
          // slurmctld's launch has an answer time, and a takeover may restart every slurmd
          if (job.launchState() == LaunchState.SENDING
              && job.launchAnswerTime() == null
              && !job.request().requeue()
              && said.node().equals(job.batchHost())
              && (isAnother || !ReportedWork.isAfter(job.launchTime(), started))) {
            change.put(job.toBuilder().mayBeUnsent(true));
          }
        });
  }

  /**
   * Whether a launch that the import doubts must be held if its script is not found. A reboot that
   * leaves the node in service would otherwise make it look unsent.
   */
  static boolean mayHaveRunBeforeReboot(Change change, Node node, Instant rawBoot, Job job) {
    return change.follows(ClusterRule.AWAITED_SCRIPTS_MAY_HAVE_RUN)
        && job.launchState() == LaunchState.SENDING
        && !job.request().requeue()
        && node.name().equals(job.batchHost())
        && !NodeLifecycle.isBootExpected(node)
        && ReportedWork.isAfter(rawBoot, job.launchAnswerTime());
  }
}
