package baton.controller.apply.gang;

import baton.controller.apply.change.Change;
import baton.controller.apply.job.Suspension;
import baton.controller.model.GangRole;
import baton.controller.model.Job;
import baton.controller.rules.job.JobLifecycle;
import java.time.Duration;
import java.time.Instant;

/**
 * Begins and ends a job's turns, and repeats the last order to its nodes.
 *
 * <p>slurmd acknowledges an order before it acts, and may act on two in either order. A former
 * leader's order may also arrive late. Without repeats, a RUNNING job could stay stopped.
 */
public final class Turns {
  /** Longer than slurmd works on an order: up to 10 s for a launch, and 3 s for the signals. */
  static final Duration FIRST_REPEAT = Duration.ofSeconds(15);

  /** munge's default lifetime of a credential. No older order is accepted. */
  private static final Duration LATEST_ARRIVAL = Duration.ofMinutes(5);

  private static final int BACKOFF = 4;

  private Turns() {}

  static void run(Change change, Job job, GangRole role) {
    if (GangRole.isWaiting(job)) {
      Suspension.resumeProcesses(change, job, switched(change, job, role));
    } else if (job.gangRole() != role) {
      change.put(job.toBuilder().gangRole(role));
    }
  }

  /** A CONFIGURING job has no processes yet. It joins again with its launch. */
  static void suspend(Change change, Job job) {
    if (!JobLifecycle.isConfiguring(job)) {
      Suspension.stopProcesses(change, job, switched(change, job, GangRole.WAITING));
    } else if (job.gangRole() != GangRole.NONE) {
      change.put(job.toBuilder().gangRole(GangRole.NONE));
    }
  }

  private static Job.Builder switched(Change change, Job job, GangRole role) {
    return job.toBuilder().gangRole(role).gangRepeatTime(change.now().plus(FIRST_REPEAT));
  }

  public static boolean isRepeatDue(Job job, Instant now) {
    return job.gangRepeatTime() != null && !job.gangRepeatTime().isAfter(now) && hasProcesses(job);
  }

  /** Also repeats an operator's order, which could cross one of gang scheduling. */
  static void repeatIfSwitched(Change change, Job old, Job job) {
    if (hasProcesses(old) && hasProcesses(job) && old.state() != job.state()) {
      change.put(switched(change, job, job.gangRole()));
    }
  }

  private static boolean hasProcesses(Job job) {
    return job != null && (JobLifecycle.isRunning(job) || JobLifecycle.isSuspended(job));
  }

  public static void repeatIfDue(Change change, Job job) {
    Instant now = change.now();
    if (!isRepeatDue(job, now)) {
      return;
    }
    Duration age =
        job.suspendTime() == null ? LATEST_ARRIVAL : Duration.between(job.suspendTime(), now);
    boolean isLast = age.compareTo(LATEST_ARRIVAL) >= 0;
    change.put(job.toBuilder().gangRepeatTime(isLast ? null : now.plus(age.multipliedBy(BACKOFF))));
    Suspension.repeatOrder(change, job);
  }
}
