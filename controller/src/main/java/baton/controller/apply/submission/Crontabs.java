package baton.controller.apply.submission;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.JobRule;
import baton.controller.apply.change.Reply;
import baton.controller.apply.change.Transitions;
import baton.controller.apply.job.CronJobs;
import baton.controller.apply.notice.MailOfV1;
import baton.controller.command.CronStart;
import baton.controller.command.CronStarts;
import baton.controller.command.SubmitJob;
import baton.controller.command.UpdateCrontab;
import baton.controller.model.CronSchedule;
import baton.controller.model.Crontab;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.rules.job.Cron;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.error.SlurmError;
import baton.protocol.type.JobId;
import baton.protocol.type.Uid;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * scrontab: a user's table, and the jobs of its lines, each of which is requeued for its next time
 * whenever it ends, until the table is replaced or the job is cancelled.
 */
public final class Crontabs {
  /** Wait status that slurmctld gives a job whose line is gone. */
  private static final long REPLACED_WAIT_STATUS = 1;

  private Crontabs() {}

  public static Reply update(Change change, UpdateCrontab command, Submitter submitter) {
    List<JobId> made = new ArrayList<>();
    for (SubmitJob entry : command.entries()) {
      List<CronSchedule> schedule = entry.request().cron();
      if (schedule.isEmpty() || !Cron.isValid(schedule.get(0))) {
        return new Reply.CrontabRejected(SlurmError.SLURM_ERROR, null, null);
      }
      SlurmError refusal = null;
      String text = null;
      Reply reply = submitter.submit(change, entry);
      if (reply instanceof Reply.JobAccepted accepted) {
        made.add(accepted.jobId());
        skipPassedTime(change, change.job(accepted.jobId()));
      } else if (reply instanceof Reply.JobFailed failed) {
        refusal = failed.error();
        text = failed.text();
      } else if (reply instanceof Reply.Rejected rejected) {
        refusal = rejected.error();
        text = rejected.text();
      }
      if (refusal != null) {
        return new Reply.CrontabRejected(refusal, text, entry);
      }
    }
    endOthers(change, command.userId(), new HashSet<>(made));
    if (command.text() == null) {
      change.removeCrontab(command.userId());
    } else {
      change.put(Crontab.builder().userId(command.userId()).text(command.text()).build());
    }
    return new Reply.CrontabAccepted(made);
  }

  /**
   * A line's first time is chosen when its request arrives. If the cluster has reached that time
   * since, the old table's job may have run for it.
   */
  private static void skipPassedTime(Change change, Job job) {
    Instant reached = change.before().facts().now();
    Instant begin = job.request().beginTime();
    if (change.follows(JobRule.LATE_CRONTABS_REPEAT_NO_TIME)
        && reached != null
        && begin != null
        && !begin.isAfter(reached)) {
      change.put(job.toBuilder().cronDue(true));
    }
  }

  /** Jobs of the old table run on if they run, and never again. */
  private static void endOthers(Change change, Uid userId, Set<JobId> made) {
    for (Job job : change.state().index().subsets().cron().values()) {
      if (!Cron.isOf(job) || !job.request().userId().equals(userId) || made.contains(job.id())) {
        continue;
      }
      Job.Builder next = job.toBuilder().request(CronJobs.once(job.request())).cronDue(false);
      if (JobLifecycle.isPending(job)) {
        Transitions.bring(change, next, JobState.CANCELLED).exitCode(REPLACED_WAIT_STATUS);
      }
      change.put(next);
      MailOfV1.ended(change, change.job(job.id()));
    }
  }

  public static Reply starts(Change change, CronStarts command) {
    change.each(
        "setting the next run of job",
        command.starts(),
        CronStart::jobId,
        start -> {
          Job job = change.job(start.jobId());
          if (job != null && job.cronDue() && job.restartCount() == start.restartCount()) {
            boolean accrues =
                job.accrueTime() != null && change.follows(JobRule.CRON_JOBS_WAIT_AFTER_REQUEUES);
            change.put(
                job.toBuilder()
                    .accrueTime(accrues ? start.begin() : job.accrueTime())
                    .cronDue(false)
                    .request(job.request().toBuilder().beginTime(start.begin()).build())
                    .eligibleTime(start.begin()));
          }
        });
    return change.accepted();
  }
}
