package baton.controller.rules.job;

import baton.controller.model.ClusterConfig;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.rules.setting.SchedulerParameters;
import java.time.Instant;
import java.util.EnumSet;
import java.util.Set;

/** Whether a plan's reason gives a pending job its eligible time, and what that time allows. */
public final class EligibleTime {
  /** A job that waits for one of these was never considered, so its waiting time does not count. */
  private static final Set<JobReason> DEFERRING =
      EnumSet.of(
          JobReason.HELD_BY_ADMIN,
          JobReason.HELD_BY_USER,
          JobReason.BEGIN_TIME,
          JobReason.DEPENDENCY,
          JobReason.DEPENDENCY_NEVER_SATISFIED);

  private EligibleTime() {}

  public static boolean isDeferredBy(JobReason reason) {
    return DEFERRING.contains(reason);
  }

  /** Applies bf_min_age_reserve. The age counts from eligibility, not from submission. */
  public static boolean isOldEnoughForSlot(ClusterConfig config, Job job, Instant now) {
    long seconds = SchedulerParameters.BF_MIN_AGE_RESERVE_SECONDS.in(config);
    return seconds == 0
        || (job.eligibleTime() != null && !job.eligibleTime().plusSeconds(seconds).isAfter(now));
  }

  public static boolean isRevokedBy(JobReason reason) {
    return reason == JobReason.INVALID_QOS || reason == JobReason.INVALID_ACCOUNT;
  }
}
