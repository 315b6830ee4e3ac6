package baton.controller.apply.change;

import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobState;
import baton.controller.rules.job.JobLifecycle;

/**
 * A job that came to another state, or waits for another reason now. {@link Change} notes each, so
 * that what follows from it (mail, for one) cannot be forgotten by the rule that did it.
 *
 * @param from as it was; null for a new job; the array's record for a task that had none of its own
 * @param to as it became: later ones of the same command may have changed it again
 * @param outcome how a run ended that was this job's, or else its new state; they differ when a run
 *     fails and the job is queued again
 */
public record JobTransition(Job from, Job to, JobState outcome) {
  static boolean isOne(Job from, Job to) {
    return from == null || from.state() != to.state() || from.reason() != to.reason();
  }

  public boolean starts() {
    return JobLifecycle.isRunning(to) && (from == null || JobLifecycle.isPending(from));
  }

  public boolean ends() {
    return JobLifecycle.isFinished(to) && (from == null || !JobLifecycle.isFinished(from));
  }

  /** True for a job that goes back into the queue. */
  public boolean requeues() {
    return JobLifecycle.isPending(to) && from != null && !JobLifecycle.isPending(from);
  }

  /** True for a job whose dependencies will never be fulfilled, as is known from now on. */
  public boolean losesHope() {
    return isHopeless(to) && (from == null || !isHopeless(from));
  }

  private static boolean isHopeless(Job job) {
    return job.reason() == JobReason.DEPENDENCY_NEVER_SATISFIED;
  }
}
