package baton.controller.rules.job;

import baton.controller.model.Job;
import baton.protocol.type.WireTimes;

/** How long a job has run, without the time that it was suspended. */
public final class RunTime {
  private RunTime() {}

  /** Until its end, or else until {@code now} in epoch seconds. */
  public static long seconds(Job job, long now) {
    if (JobLifecycle.isPending(job) || job.startTime() == null) {
      return 0;
    }
    if (JobLifecycle.isSuspended(job)) {
      return job.beforeSuspendSeconds();
    }
    long until = JobLifecycle.isFinished(job) ? WireTimes.seconds(job.endTime()) : now;
    return Math.max(
        0,
        job.suspendTime() == null
            ? until - WireTimes.seconds(job.startTime())
            : until - WireTimes.seconds(job.suspendTime()) + job.beforeSuspendSeconds());
  }
}
