package baton.controller.apply.job;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.JobRule;
import baton.controller.model.Job;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.job.LaunchLifecycle;
import java.time.Duration;
import java.time.Instant;

/**
 * Repeats the last order to suspend or resume a job, whether an operator or gang scheduling gave
 * it.
 *
 * <p>slurmd acknowledges an order before it acts, and may act on two in either order. It drops a
 * suspension during a long prolog. An older order may also arrive late. Without repeats, a RUNNING
 * job could stay stopped, and a SUSPENDED one could run on cores that another job has got.
 */
public final class SuspendRepeats {
  /** Longer than slurmd works on an order: up to 10 s for a launch, and 3 s for the signals. */
  private static final Duration FIRST = Duration.ofSeconds(15);

  private static final Duration INTERVAL = Duration.ofMinutes(1);

  /** munge's default lifetime of a credential. No older order is accepted. */
  private static final Duration LATEST_ARRIVAL = Duration.ofMinutes(5);

  private SuspendRepeats() {}

  /** Schedules the first repeat. */
  public static Job.Builder begin(Change change, Job.Builder job) {
    return change.follows(JobRule.SUSPEND_ORDERS_ARE_REPEATED)
        ? job.suspendRepeatTime(change.now().plus(FIRST))
        : job;
  }

  public static boolean isDue(Job job, Instant now) {
    return job.suspendRepeatTime() != null
        && !job.suspendRepeatTime().isAfter(now)
        && JobLifecycle.isActive(job);
  }

  public static void repeatIfDue(Change change, Job job) {
    Instant now = change.now();
    if (isDue(job, now)) {
      change.put(
          job.toBuilder().suspendRepeatTime(mayBeUndone(job, now) ? now.plus(INTERVAL) : null));
      Suspension.repeatOrder(change, job);
    }
  }

  /** True while an older order may arrive, or the script of a suspended job may still start. */
  private static boolean mayBeUndone(Job job, Instant now) {
    return isRecent(job.suspendTime(), now)
        || (JobLifecycle.isSuspended(job)
            && (LaunchLifecycle.isUnanswered(job) || isRecent(job.launchAnswerTime(), now)));
  }

  private static boolean isRecent(Instant time, Instant now) {
    return time != null && time.plus(LATEST_ARRIVAL).isAfter(now);
  }
}
