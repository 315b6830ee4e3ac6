package baton.controller.forecast;

import baton.controller.model.Job;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;

/**
 * How jobs end in a rehearsal. Real ones never end on the second, and each end is followed by a
 * cycle of its own. That can decide who gets a node, or whether a job still fits into a gap.
 *
 * @param shift from a job's limit to its end
 * @param close ends within this time come together, one by one
 * @param spread how long the ends and epilogs of one moment may take, at a second each
 */
record Timing(Duration shift, Duration close, Duration spread, Order jobs, Release nodes) {
  /** Which of the jobs that end close together is the first. */
  enum Order {
    OLDEST_FIRST,
    NEWEST_FIRST
  }

  /** How the nodes of a job that has ended become free. */
  enum Release {
    TOGETHER,
    /** A cycle comes between the first node and the others. */
    FIRST_AHEAD,
    /** So for the last node. A cycle before that sees the job gone from limits, but not nodes. */
    LAST_AHEAD
  }

  /** At their limits; those of one second together, with no cycle between them. */
  static final Timing EXACT = of(0, 0, 0, Order.OLDEST_FIRST, Release.TOGETHER);

  /** What a forecast is checked against: early and late, then with only near ends reordered. */
  static final List<Timing> OTHERS =
      List.of(
          of(-4, 10, 0, Order.OLDEST_FIRST, Release.FIRST_AHEAD),
          of(1, 10, 6, Order.NEWEST_FIRST, Release.LAST_AHEAD),
          of(-3, 2, 0, Order.NEWEST_FIRST, Release.FIRST_AHEAD),
          of(-3, 2, 0, Order.OLDEST_FIRST, Release.LAST_AHEAD));

  private static final int TWO_YEARS = 2 * 365 * 86_400;

  /** The best that others can do for a job: each ends as soon as it has started. */
  static final Timing AT_ONCE = of(-TWO_YEARS, TWO_YEARS, 0, Order.OLDEST_FIRST, Release.TOGETHER);

  private static Timing of(int shift, int close, int spread, Order jobs, Release nodes) {
    return new Timing(
        Duration.ofSeconds(shift),
        Duration.ofSeconds(close),
        Duration.ofSeconds(spread),
        jobs,
        nodes);
  }

  boolean isExact() {
    return equals(EXACT);
  }

  Comparator<Job> order() {
    Comparator<Job> byId = Comparator.comparingLong(job -> job.id().value());
    return jobs == Order.NEWEST_FIRST ? byId.reversed() : byId;
  }
}
