package baton.controller.apply.node;

import baton.controller.apply.change.Change;
import baton.controller.apply.job.FailedLaunch;
import baton.controller.apply.job.RestoredJobs;
import baton.controller.model.Job;
import baton.controller.model.NodeName;
import baton.controller.model.NodeRegistration;
import baton.controller.model.job.LaunchState;
import baton.controller.rules.job.JobLifecycle;

/** What a registration proves about a job of which it lists a step. */
final class ListedJobs {
  private ListedJobs() {}

  /** Its extern step may be there, and its script never have been sent, or have ended. */
  static boolean needsScript(Job job, NodeName node) {
    return (job.unseen() || job.completionDoubtTime() != null) && node.equals(job.batchHost());
  }

  /**
   * The node lists a step of the job. An extern step says nothing about a launch that has failed.
   *
   * @return whether the node is to be asked again, so that the note ends
   */
  static boolean shown(Change change, Job job, NodeRegistration said, boolean listsScript) {
    if (!listsScript && FailedLaunch.isConfirmedBesideSteps(change, job, said)) {
      FailedLaunch.confirmed(change, job, said);
      return false;
    }
    boolean isBatchHost = said.node().equals(job.batchHost());
    boolean staysNoted = FailedLaunch.staysNoted(change, job, listsScript);
    endDoubts(change, job, job.unseen() && isBatchHost, staysNoted);
    return staysNoted && isBatchHost && job.launchState() == LaunchState.ACCEPTED;
  }

  private static void endDoubts(Change change, Job job, boolean isToShow, boolean staysNoted) {
    if (job.launchGivenUpTime() != null || job.missedTime() != null || isToShow || job.restored()) {
      change.put(
          job.toBuilder()
              .launchGivenUpTime(staysNoted ? job.launchGivenUpTime() : null)
              .missedTime(null)
              .restored(false)
              .restartInDoubt(job.restartInDoubt() && !(isToShow && JobLifecycle.isActive(job)))
              .unseen(job.unseen() && !isToShow)
              .mayBeUnsent(job.mayBeUnsent() && !isToShow));
    }
    RestoredJobs.confirmComponents(change, job);
  }
}
