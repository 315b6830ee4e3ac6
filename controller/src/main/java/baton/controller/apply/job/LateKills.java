package baton.controller.apply.job;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.JobRule;
import baton.controller.apply.change.LaunchRule;
import baton.controller.command.SignalJob;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.model.flag.KillFlag;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.type.NoVal;
import java.time.Instant;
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
    if (isPluginsVerdictOnThisRun(change, command, job)) {
      return false;
    }
    // No person sends this flag, and a failure of the current run shows in a registration.
    boolean isMarked = command.flags() == KillFlag.ARRAY_TASK.bit();
    return job.restartCount() > 0
        && (isMarked || NextRun.isFencedBlindly(change, job) || mayBeOfEarlierStart(change, job));
  }

  /**
   * A SPANK plugin refuses a job when its slurmstepd starts, and slurmd starts none for a run that
   * it was told to end. Unlike other kills of slurmd, this one is thus no effect of the requeue.
   */
  private static boolean isPluginsVerdictOnThisRun(Change change, SignalJob command, Job job) {
    return change.follows(LaunchRule.SPANK_PLUGINS_MAY_FAIL_JOBS)
        && KillFlag.FAIL_JOB.isIn(command.flags())
        && JobLifecycle.isActive(job)
        && (!FailedLaunch.isUnsent(change, job) || JobLaunch.hasPrologAtAllocation(change));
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
            || mayStillBeKilled(change, ended))
        && change.arrays().tasksOf(ended.id()).stream()
            .anyMatch(task -> !JobLifecycle.isFinished(change.job(task)));
  }

  /**
   * Whether a node that cancels a job may mean the start before its return to the queue. slurmd
   * does so when it was told to end the job while it started its script, and the job would be lost.
   * It may say so for as long as the credential of that start lives, and its prolog after that; the
   * job waits for one such time before it starts again.
   */
  static boolean mayBeOfEarlierStart(Change change, Job job) {
    if (job.restartCount() == 0) {
      return false;
    }
    long lifetime = lateKillSeconds(change);
    // requeue_delay may bring the next start forward, but not the node's message
    boolean countsFromRequeue =
        JobLifecycle.isPending(job)
            || (NextRun.configuredDelaySeconds(change, job).isPresent()
                && job.startTime().isBefore(job.submitTime().plusSeconds(lifetime)));
    Instant last =
        countsFromRequeue
            ? job.submitTime().plusSeconds(2 * lifetime)
            : job.startTime().plusSeconds(lifetime);
    return JobLifecycle.isCompleting(job) || change.now().isBefore(last);
  }

  /** The same for a job that has ended for good. */
  private static boolean mayStillBeKilled(Change change, Job ended) {
    return ended.endTime() != null
        && change.now().isBefore(ended.endTime().plusSeconds(2 * lateKillSeconds(change)));
  }

  private static long lateKillSeconds(Change change) {
    long lifetime = NextRun.lifetimeSeconds(change) + 1;
    // a node that was stopped says it when it goes on, however short cred_expire is
    return change.follows(JobRule.REQUEUED_JOBS_AWAIT_LATE_MESSAGES)
        ? Math.max(lifetime, NextRun.CREDENTIAL_LIFETIME_SECONDS + 1)
        : lifetime;
  }
}
