package baton.controller.apply.job;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.JobRule;
import baton.controller.apply.change.JobTransition;
import baton.controller.apply.change.Transitions;
import baton.controller.model.ClusterState;
import baton.controller.model.CronSchedule;
import baton.controller.model.Crontab;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.LineRange;
import baton.controller.model.flag.RequestFlag;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.job.Cron;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.type.Behaviour;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Jobs of scrontab, each of which is requeued for its next time whenever it ends. {@link JobEnd}
 * asks for that when nodes have cleaned up, which is the only way out of a run: {@code
 * JobLifecycle} has all that held nodes clean up, and nothing else takes their COMPLETING away. One
 * that is cancelled, or ends without a run, is over, and its line is disabled.
 */
public final class CronJobs {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private CronJobs() {}

  /** Disables the lines of jobs that a command has ended for good. Their records will soon go. */
  public static void update(Change change) {
    if (!change.follows(JobRule.ENDED_CRON_JOBS_DISABLE_THEIR_LINES)) {
      return;
    }
    change.each(
        "disabling the crontab line of job",
        change.transitions().stream()
            .filter(JobTransition::ends)
            .map(JobTransition::to)
            .filter(Cron::isOf)
            .toList(),
        Job::id,
        ended -> {
          Job job = change.job(ended.id());
          if (job != null && (job.state() == JobState.CANCELLED || JobLifecycle.isCompleted(job))) {
            disable(change, job);
          }
        });
  }

  /** The job as one that runs once, and its line as disabled. */
  static Job disable(Change change, Job job) {
    if (!Cron.isOf(job)) {
      return job;
    }
    CronSchedule schedule = job.request().cron().get(0);
    Crontab crontab = change.crontab(job.request().userId());
    if (crontab != null) {
      List<LineRange> disabled = new ArrayList<>(crontab.disabledLines());
      disabled.add(
          LineRange.builder().first(schedule.lineStart()).last(schedule.lineEnd()).build());
      change.put(crontab.toBuilder().disabledLines(disabled).build());
    }
    change.put(job.toBuilder().request(once(job.request())).cronDue(false));
    return change.job(job.id());
  }

  /** A job that has ended, and not by being cancelled, waits for its next time; false if not. */
  static boolean again(Change change, Job job, Job.Builder next) {
    if (!Cron.isOf(job) || !JobLifecycle.isFinished(job) || job.state() == JobState.CANCELLED) {
      return false;
    }
    Transitions.bring(change, next, JobState.PENDING)
        .restartCount(NextRun.nextCount(change, job))
        .warnSent(false);
    NextRun.makeNew(change, next);
    return true;
  }

  /**
   * A restore forbids a requeue of the run that it finds. That is lifted for the next run, unless
   * the release lets JobRequeue forbid it. {@code Job.restored} ends when a node shows the job, so
   * the run's start tells.
   */
  static boolean regainsRequeues(Change change, Job ended) {
    Instant restored = change.facts().restoredAt();
    return restored != null
        && Cron.isOf(ended)
        && ended.startTime() != null
        && !ended.startTime().isAfter(restored)
        && change.follows(JobRule.RESTORES_BIND_ONE_CRON_RUN)
        && Behaviour.CRON_JOBS_MAY_BE_REQUEUED.in(EmulatedRelease.of(change.config()));
  }

  /** After a run that has ended, the very next time counts. Only a requeue makes the job wait. */
  static void dropDelay(Change change, Job.Builder next) {
    Job job = next.build();
    if (Cron.isOf(job) && change.follows(JobRule.CRON_JOBS_WAIT_AFTER_REQUEUES)) {
      next.request(job.request().toBuilder().beginTime(change.now()).build());
    }
  }

  /**
   * The next time of a job that awaits one. As in slurmctld, that is after {@code now}, and not
   * before the minute in which the delay of a requeue ends. After slurmctld's death, nodes first
   * get the time to show a run that it did not save.
   */
  public static Optional<Instant> nextStart(ClusterState state, Job job, Instant now, ZoneId zone) {
    Instant begin = job.request().beginTime();
    boolean isDelayed =
        begin != null
            && begin.isAfter(now.plus(MINUTE))
            && JobRule.CRON_JOBS_WAIT_AFTER_REQUEUES.holdsIn(state);
    Instant from = isDelayed ? begin.minus(MINUTE) : now;
    return Cron.next(
        job.request().cron().get(0), UnsavedWork.afterNodesSpoke(state.facts(), job, from), zone);
  }

  public static JobRequest once(JobRequest request) {
    return request.toBuilder().bitFlags(request.bitFlags() & ~RequestFlag.CRON_JOB.bit()).build();
  }
}
