package baton.controller.scheduler;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.setting.SchedulerParameters;
import java.time.Instant;

/**
 * CompleteWait: no job starts while one that has just ended is still completing. Its nodes then
 * become free together, which keeps allocations compact.
 *
 * <p>Source of the behaviour: src/slurmctld/job_scheduler.c, job_is_completing().
 */
public final class CompleteWait {
  private CompleteWait() {}

  /** Whether a job ended within CompleteWait, and is still completing. */
  static boolean isRunning(ClusterState state, Instant now) {
    int seconds = state.config().completeWaitSeconds();
    if (seconds == 0) {
      return false;
    }
    long since = now.getEpochSecond() - seconds;
    // each completing job has a pending kill or epilog, and those are far fewer than jobs
    return state.effects().values().stream()
        .filter(effect -> effect.jobId() != null)
        .flatMap(effect -> state.jobs().get(effect.jobId()).stream())
        .filter(JobLifecycle::isCompleting)
        .map(Job::endTime)
        .anyMatch(end -> end != null && end.getEpochSecond() >= since);
  }

  /** With reduce_completing_frag, slurmctld holds only some partitions; Baton then holds none. */
  public static boolean holdsScheduler(ClusterState state, Instant now) {
    return !SchedulerParameters.REDUCE_COMPLETING_FRAG.in(state.config()) && isRunning(state, now);
  }
}
