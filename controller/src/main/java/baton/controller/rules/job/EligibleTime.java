package baton.controller.rules.job;

import baton.controller.model.JobReason;
import java.util.EnumSet;
import java.util.Set;

/** Whether a pending job gets its eligible time from a plan that gives it a reason. */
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

  public static boolean isRevokedBy(JobReason reason) {
    return reason == JobReason.INVALID_QOS || reason == JobReason.INVALID_ACCOUNT;
  }
}
