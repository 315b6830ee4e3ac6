package baton.controller.query;

import baton.controller.model.ClusterConfig;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.Partition;
import baton.controller.rules.AccountingSettings;
import baton.controller.rules.Instants;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.priority.Multifactor;
import baton.protocol.message.JobInfo;
import baton.protocol.type.NoVal;
import baton.protocol.type.WireTimes;
import java.time.Instant;

/** When a job came, may start, starts and ends, as its asker sees it. */
public final class JobTimes {
  private static final int SECONDS_PER_MINUTE = 60;
  private static final long MOST_SECONDS = 0xffffffffL;

  private final ClusterConfig config;
  private final Job job;
  private final Partition partition;
  private final Instant now;

  JobTimes(ClusterConfig config, Job job, Partition partition, Instant now) {
    this.config = config;
    this.job = job;
    this.partition = partition;
    this.now = now;
  }

  /** True if a second later the job may be shown with another start, though it did not change. */
  public static boolean moveOn(Job job, Instant now) {
    return JobLifecycle.isPending(job)
        && (job.expectedStart() != null || isLater(eligible(job, now), now));
  }

  /** What keeps a job from starting does not hide the time before which it asked not to start. */
  public static Instant eligible(Job job, Instant now) {
    // a begin time that passes does not make a dependent job eligible
    if (job.reason() == JobReason.DEPENDENCY
        && JobLifecycle.isPending(job)
        && !isLater(job.request().beginTime(), now)) {
      return null;
    }
    Instant begin = job.request().beginTime();
    boolean asked =
        job.priority() == 0
            || job.reason() == JobReason.DEPENDENCY_NEVER_SATISFIED
            || isLater(begin, shownAt(job, now));
    return job.eligibleTime() == null && !JobLifecycle.isActive(job) && asked
        ? begin
        : job.eligibleTime();
  }

  /** Since when it gains age. Only enforced limits hide a time that is still to come. */
  static Instant accruing(ClusterConfig config, Job job, Instant now) {
    if (Multifactor.accruesAlways(config)) {
      return job.submitTime();
    }
    Instant since = job.accrueTime();
    if (AccountingSettings.enforcesLimits(config)) {
      return isLater(since, shownAt(job, now)) ? null : since;
    }
    return since == null ? job.request().beginTime() : since;
  }

  /** A job that ends without a start keeps what it showed then. */
  private static Instant shownAt(Job job, Instant now) {
    return JobLifecycle.isFinished(job) && job.endTime() != null ? job.endTime() : now;
  }

  void fill(JobInfo.Builder info) {
    info.timeLimit(limit())
        .timeMin(job.request().timeMinMinutes())
        .deadline(WireTimes.seconds(job.request().deadline()))
        .submitTime(WireTimes.seconds(job.submitTime()))
        .eligibleTime(WireTimes.seconds(eligible(job, now)))
        .accrueTime(WireTimes.seconds(accruing(config, job, now)))
        .suspendTime(WireTimes.seconds(job.suspendTime()))
        .preemptTime(WireTimes.seconds(job.preemptTime()))
        .resizeTime(WireTimes.seconds(job.resizeTime()))
        .preSuspendTime(job.beforeSuspendSeconds())
        .lastSchedulingEvaluation(WireTimes.seconds(job.lastScheduleTime()));
    if (!JobLifecycle.isPending(job)) {
      info.startTime(WireTimes.seconds(job.startTime())).endTime(WireTimes.seconds(job.endTime()));
      return;
    }
    Instant start = expectedStart();
    if (start != null) {
      // slurmctld counts the seconds in 32 bits, so that no limit is one of 136 years
      long length = (limit() * SECONDS_PER_MINUTE) & MOST_SECONDS;
      long end = limit() == NoVal.NO_VAL ? 0 : WireTimes.seconds(start) + length;
      info.startTime(WireTimes.seconds(start)).endTime(end);
    }
  }

  /** Its own limit, or MaxTime. A DefaultTime that came after the submission shows at the start. */
  private long limit() {
    if (job.timeLimitMinutes() != NoVal.NO_VAL || partition == null) {
      return job.timeLimitMinutes();
    }
    return partition.maxTimeMinutes();
  }

  /** As the scheduler planned it, or now if that has passed; null if nothing is known. */
  private Instant expectedStart() {
    if (job.expectedStart() != null) {
      return Instants.later(now, job.expectedStart());
    }
    Instant eligible = eligible(job, now);
    return isLater(eligible, now) ? eligible : null;
  }

  private static boolean isLater(Instant time, Instant now) {
    return time != null && time.isAfter(now);
  }
}
