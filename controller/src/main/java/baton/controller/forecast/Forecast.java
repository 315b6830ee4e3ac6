package baton.controller.forecast;

import baton.protocol.type.JobId;
import java.time.Instant;

/**
 * When a job is expected to start; of several tasks of an array, the first.
 *
 * @param start null if the certainty has no time
 * @param unlimitedJob with {@link Certainty#DEPENDS_ON_UNLIMITED_JOB} that job, or its array; null
 *     otherwise, and if it may be any of several. The viewer may have no right to see it.
 * @param computedUntil null unless the bound on work was hit; then the job does not start before
 */
public record Forecast(
    Certainty certainty, Instant start, JobId unlimitedJob, Instant computedUntil) {
  static final Forecast UNKNOWN = new Forecast(Certainty.UNKNOWN, null, null, null);

  static Forecast at(Certainty certainty, Instant start) {
    return new Forecast(certainty, start, null, null);
  }

  /** True if the bound on work ended the computation. */
  public boolean hitBound() {
    return computedUntil != null;
  }
}
