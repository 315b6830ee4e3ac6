package baton.controller.rules.job;

import baton.controller.model.Job;
import baton.protocol.type.NoVal;
import java.time.Instant;
import java.util.Optional;

/** Whether a waiting job can still end before the deadline that its owner gave (--deadline). */
public final class StartDeadline {
  private static final long SECONDS_PER_MINUTE = 60;

  private StartDeadline() {}

  /** True if a waiting job's least time, or else its time limit, would end after its deadline. */
  public static boolean isMissed(Job job, Instant now) {
    return job.request().deadline() != null
        && JobLifecycle.isPending(job)
        && (hasPassed(job, now) || latestStart(job).orElseThrow().isBefore(now));
  }

  /** For a job that has a deadline. */
  public static boolean hasPassed(Job job, Instant now) {
    return !job.request().deadline().isAfter(now);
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
