package baton.controller.apply.node;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.LaunchRule;
import baton.controller.apply.change.RequeueOption;
import baton.controller.apply.job.UnsavedWork;
import baton.controller.model.Node;
import baton.controller.model.NodeRegistration;
import java.time.Instant;

/** Unconfirmed launches of --no-requeue scripts that may have died with their node (ADR 0002). */
final class InterruptedLaunches {
  private InterruptedLaunches() {}

  /**
   * A missing script normally proves that its launch never arrived. It does not if the script may
   * have died with its node. Other steps of the job prove nothing: a repeated prolog starts a new
   * external step.
   *
   * @param rawBoot as computed from the uptime, before {@link BootTimes} has corrected it
   */
  static void doubt(Change change, Node before, NodeRegistration said, Instant rawBoot) {
    if (!change.follows(LaunchRule.INTERRUPTED_LAUNCHES_MAY_HAVE_RUN)) {
      return;
    }
    ReportedWork.checkJobsOn(
        change,
        said.node(),
        job -> {
          if (!UnsavedWork.isUnconfirmed(change, job)
              || RequeueOption.allows(change, job)
              || !said.node().equals(job.batchHost())) {
            return;
          }
          // only slurmctld's launch has an answer time
          boolean isImported = job.launchAnswerTime() != null;
          Instant launch = isImported ? job.launchAnswerTime() : job.launchTime();
          if (hasRestarted(change, before, said, launch)
              || (isImported && ReportedWork.isAfter(rawBoot, launch))) {
            change.put(job.toBuilder().unseen(job.unseen() || isImported).mayBeUnsent(true));
          }
        });
  }

  /** Whether this slurmd may have started after the launch. */
  private static boolean hasRestarted(
      Change change, Node before, NodeRegistration said, Instant launch) {
    if (said.slurmdStartTime() == null) {
      return false;
    }
    // a clock that was stepped since can date the start before the launch
    boolean isAnother =
        before.registration().stream()
            .map(NodeRegistration::slurmdStartTime)
            .anyMatch(last -> last != null && !last.equals(said.slurmdStartTime()));
    return isAnother || !ReportedWork.isAfter(launch, SlurmdStarts.latest(change, said));
  }
}
