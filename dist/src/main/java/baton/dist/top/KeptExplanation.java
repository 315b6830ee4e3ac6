package baton.dist.top;

import baton.controller.explain.Explanation;
import baton.controller.web.jobs.JobRow;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/**
 * The last explanation that was fetched. One costs the controller trial plans, so it is not asked
 * for at each refresh.
 *
 * @param subject what it was about, from {@link #subjectOf}
 */
record KeptExplanation(List<?> subject, long fetchedNanos, Explanation explanation) {
  private static final Duration KEPT_FOR = Duration.ofSeconds(30);

  /** The parts of a row whose change outdates an explanation at once. */
  static List<?> subjectOf(JobRow job) {
    return Arrays.asList(
        job.id(),
        job.state(),
        job.reason(),
        job.partition(),
        job.qos(),
        job.nodes(),
        job.timeLimitSeconds());
  }

  boolean serves(List<?> asked, long nowNanos) {
    return subject.equals(asked) && nowNanos - fetchedNanos < KEPT_FOR.toNanos();
  }
}
