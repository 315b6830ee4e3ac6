package baton.controller.scheduler.queue;

import baton.controller.model.ClusterConfig;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.rules.job.Dependencies;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.setting.Settings;
import java.time.Instant;

/** Whether a waiting job may be considered at all. */
public final class Eligibility {
  private Eligibility() {}

  /** True for a job that waits for its start and whose last run, if any, is cleaned up. */
  public static boolean isWaiting(Job job) {
    return JobLifecycle.isPending(job) && !JobLifecycle.isCompleting(job);
  }

  /** Why a job may not be considered yet; null if it may. */
  public static JobReason reason(ClusterConfig config, Job job, Instant now) {
    if (job.priority() == 0) {
      boolean says =
          job.reason() == JobReason.HELD_BY_USER
              || job.reason() == JobReason.BAD_CONSTRAINTS
              || job.reason() == JobReason.RESERVATION_DELETED
              || job.reason() == JobReason.MAX_REQUEUE;
      return says ? job.reason() : JobReason.HELD_BY_ADMIN;
    }
    Dependencies.Status standing = Dependencies.standing(job);
    if (standing == Dependencies.Status.NEVER) {
      return JobReason.DEPENDENCY_NEVER_SATISFIED;
    }
    if (standing == Dependencies.Status.WAITING) {
      return JobReason.DEPENDENCY;
    }
    return isEarly(job, now) ? JobReason.BEGIN_TIME : burstBuffer(config, job.request());
  }

  /** True if the job's begin time has not come. */
  public static boolean isEarly(Job job, Instant now) {
    Instant begin = job.request().beginTime();
    return job.cronDue() || (begin != null && begin.isAfter(now));
  }

  /**
   * Baton stages no data, so a job that needs a burst buffer waits for a handback. Without a
   * plugin, slurmctld ignores the request.
   */
  public static JobReason burstBuffer(ClusterConfig config, JobRequest request) {
    return request.burstBuffer() == null || !Settings.HAS_BURST_BUFFER.in(config)
        ? null
        : JobReason.BURST_BUFFER_RESOURCES;
  }
}
