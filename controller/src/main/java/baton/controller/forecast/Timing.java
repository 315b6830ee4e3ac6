package baton.controller.forecast;

import baton.controller.model.Job;
import java.time.Duration;
import java.util.Comparator;

/**
 * How jobs end in a rehearsal. Real ones never end on the second, and each end is followed by a
 * cycle of its own. That can decide who gets a node, or whether a job still fits into a gap.
 */
enum Timing {
  /** At their limits; those of one second together. */
  EXACT(Duration.ZERO, Duration.ZERO),
  /**
   * A little early; those that end close together one by one, the oldest job and first node first.
   */
  EARLY(Duration.ofSeconds(-4), Duration.ZERO),
  /** A little late; those that end close together one by one, in the opposite order. */
  LATE(Duration.ofSeconds(1), Duration.ofSeconds(6));

  /** Ends within this time may come in any order. */
  static final Duration CLOSE = Duration.ofSeconds(10);

  private final Duration shift;
  private final Duration spread;

  Timing(Duration shift, Duration spread) {
    this.spread = spread;
    this.shift = shift;
  }

  Duration shift() {
    return shift;
  }

  /** How long the ends and epilogs of one moment may take, at a second each. */
  Duration spread() {
    return spread;
  }

  Comparator<Job> order() {
    Comparator<Job> byId = Comparator.comparingLong(job -> job.id().value());
    return this == LATE ? byId.reversed() : byId;
  }
}
