package baton.controller.apply.accounting;

import baton.controller.apply.change.AccountingRule;
import baton.controller.apply.change.Change;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.rules.AccountingSettings;
import baton.controller.rules.accounting.JobRecords;
import baton.controller.rules.job.BackedUpRuns;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.message.MessageType;
import baton.protocol.type.JobId;
import java.time.Instant;

/**
 * Ends the pause of a suspended job before its record ends. slurmdbd keeps the time at which a
 * pause began in the place of its length until it is told of the end, for the job and for each step
 * that has not ended. So this must come before the end of any of them.
 */
public final class SuspendRecords {
  private SuspendRecords() {}

  /** The job is about to end. Its run ended when it was suspended, so the pause has no length. */
  public static void endWithRun(Change change, Job job) {
    if (isTold(change, job)) {
      tell(change, job, JobState.CANCELLED, pauseStart(job));
    }
  }

  /**
   * Sends the end of a step outside its job's pause. A step can exit before the suspension reaches
   * it, as a short job does that starts suspended.
   */
  static void outsidePause(Change change, JobId id, Runnable sendEnd) {
    Job recorded = change.jobBefore(id);
    boolean paused =
        recorded != null && isTold(change, recorded) && JobLifecycle.isSuspended(change.job(id));
    if (paused) {
      tell(change, recorded, JobState.RUNNING, pauseStart(recorded));
    }
    sendEnd.run();
    if (paused) {
      tell(change, recorded, JobState.SUSPENDED, pauseStart(recorded));
    }
  }

  private static Instant pauseStart(Job job) {
    Instant resized = job.resizeTime();
    return resized != null && resized.isAfter(job.suspendTime()) ? resized : job.suspendTime();
  }

  /** The job has changed its size, which ends the record that it had. */
  static void endWithRecord(Change change, Job job) {
    if (isTold(change, job)) {
      tell(change, job, JobState.RUNNING, change.now());
    }
  }

  /** The job has got a new record, and is suspended still. */
  static void goOn(Change change, Job job) {
    if (isTold(change, job)) {
      tell(change, job, JobState.SUSPENDED, change.now());
    }
  }

  private static boolean isTold(Change change, Job job) {
    return JobLifecycle.isSuspended(job)
        && job.suspendTime() != null
        && change.follows(AccountingRule.PAUSES_END_WITH_THEIR_JOBS)
        && AccountingSettings.recordsJobs(change.config())
        && !BackedUpRuns.isKnownBetter(change.facts(), job);
  }

  static void tell(Change change, Job job, JobState state, Instant when) {
    Job told = job.toBuilder().state(state).suspendTime(when).build();
    DbdQueue.tell(change, MessageType.DBD_JOB_SUSPEND, JobRecords.suspend(change.state(), told));
  }
}
