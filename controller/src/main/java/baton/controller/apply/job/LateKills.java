package baton.controller.apply.job;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.LaunchRule;
import baton.controller.command.SignalJob;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.model.flag.KillFlag;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.type.NoVal;
import java.util.EnumSet;
import java.util.Set;

/**
 * Kills that slurmd may ask for because of a run that is over. The job that the kill names decides,
 * and not each task or component that it would reach.
 */
public final class LateKills {
  /** States that only the script's own end or a refused launch leads to. */
  private static final Set<JobState> OWN_ENDS =
      EnumSet.of(JobState.COMPLETE, JobState.FAILED, JobState.OUT_OF_MEMORY);

  private LateKills() {}

  /** True if the kill must be refused. scancel then asks again, and slurmd does not. */
  public static boolean mayBeOne(Change change, SignalJob command) {
    Job job = change.job(command.jobId());
    if (job == null
        || command.stepId() != NoVal.NO_VAL
        || !change.follows(LaunchRule.LATE_KILLS_ARE_JUDGED_BY_THE_NAMED_JOB)) {
      return false;
    }
    if (KillFlag.OUT_OF_MEMORY.isIn(command.flags())) {
      // OverMemoryKill has measured processes that the requeue is ending anyway
      return JobLifecycle.isPending(job) && job.restartCount() > 0;
    }
    if (!command.ofNode()) {
      return false;
    }
    if (JobLifecycle.isFinished(job)) {
      return !command.alone() && endangersArray(change, job);
    }
    // No person sends this flag, and a failure of the current run shows in a registration.
    boolean isMarked = command.flags() == KillFlag.ARRAY_TASK.bit();
    return job.restartCount() > 0
        && (isMarked
            || NextRun.isFencedBlindly(change, job)
            || NextRun.mayBeOfEarlierStart(change, job));
  }

  /** The last task has the id of its array, so an unmarked kill of it reaches all tasks. */
  private static boolean endangersArray(Change change, Job ended) {
    boolean wasCutShort =
        !OWN_ENDS.contains(ended.state())
            && (ended.batchHost() != null || ended.restartCount() > 0);
    return JobArrays.isHead(ended)
        && wasCutShort
        && (JobLifecycle.isCompleting(ended)
            || NextRun.isFencedBlindly(change, ended)
            || NextRun.mayStillBeKilled(change, ended))
        && change.arrays().tasksOf(ended.id()).stream()
            .anyMatch(task -> !JobLifecycle.isFinished(change.job(task)));
  }
}
