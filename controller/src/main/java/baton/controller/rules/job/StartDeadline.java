package baton.controller.rules.job;

import baton.controller.model.Job;
import baton.protocol.type.NoVal;
import java.time.Instant;
import java.util.Optional;

/** Whether a waiting job can still end before the deadline that its owner gave (--deadline). */
public final class StartDeadline {
  private static final long SECONDS_PER_MINUTE = 60;

  private StartDeadline() {}

  /**
   * True if the deadline has passed, or if the job may start now and its least time, or else its
   * time limit, would end after it. A job that is held or waits for others is given the benefit of
   * the doubt, as its limit may be changed until it starts.
   */
  public static boolean isMissed(Job job, Instant now) {
    Instant deadline = job.request().deadline();
    if (deadline == null || !JobLifecycle.isPending(job)) {
      return false;
    }
    if (!deadline.isAfter(now)) {
      return true;
    }
    return mayStart(job, now)
        && deadline.isBefore(now.plusSeconds(leastMinutes(job) * SECONDS_PER_MINUTE));
  }

  /** The scheduler may see a reservation begin before its jobs have been made eligible. */
  private static boolean mayStart(Job job, Instant now) {
    if (job.priority() == 0) {
      return false;
    }
    if (job.eligibleTime() != null) {
      return !job.eligibleTime().isAfter(now);
    }
    Instant begin = job.request().beginTime();
    return job.request().reservation() != null
        && job.dependencySatisfied()
        && (begin == null || !begin.isAfter(now));
  }

  /** The last start with which the job meets its deadline; empty if it has none. */
  public static Optional<Instant> latestStart(Job job) {
    return Optional.ofNullable(job.request().deadline())
        .map(deadline -> deadline.minusSeconds(leastMinutes(job) * SECONDS_PER_MINUTE));
  }

  private static long leastMinutes(Job job) {
    long least = job.request().timeMinMinutes();
    if (least != 0 && least != NoVal.NO_VAL) {
      return least;
    }
    long limit = job.timeLimitMinutes();
    return limit == NoVal.NO_VAL || limit == NoVal.INFINITE ? 0 : limit;
  }
}
