package baton.controller.rules.share;

import baton.controller.model.ClusterFacts;
import baton.controller.model.Format;
import baton.controller.model.Job;
import baton.controller.rules.Instants;
import java.time.Duration;
import java.time.Instant;

/**
 * The part of a run that past usage lacks. Under {@code safe}, limits book what is charged later.
 */
public final class UncountedUsage {
  private UncountedUsage() {}

  /** The time since the job's start, its last resize or the last count, whichever is latest. */
  public static long seconds(ClusterFacts facts, Job job, Instant now) {
    Instant since = Instants.later(job.startTime(), facts.prioritiesAt());
    // Older formats count nothing at a resize (AccountingRule.USAGE_IS_OF_WHAT_JOBS_HAD).
    if (facts.format().atLeast(Format.V5)) {
      since = Instants.later(since, job.resizeTime());
    }
    return Math.max(0, Duration.between(since, now).toSeconds());
  }
}
