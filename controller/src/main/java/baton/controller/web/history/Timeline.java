package baton.controller.web.history;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The last week, in intervals of five minutes. An interval without samples is absent. Immutable.
 */
record Timeline(List<Interval> intervals) {
  static final Duration STEP = Duration.ofMinutes(5);
  static final Duration KEPT = Duration.ofDays(7);
  static final Timeline EMPTY = new Timeline(List.of());

  Timeline {
    intervals = List.copyOf(intervals);
  }

  /**
   * Adds a sample, and forgets what is over a week away from it. What lies a little ahead is kept,
   * so that a clock that is set back erases nothing.
   */
  Timeline with(Interval sample) {
    return new Timeline(
        merged(
            Stream.concat(intervals.stream(), Stream.of(sample))
                .filter(one -> Math.abs(sample.start() - one.start()) <= KEPT.toSeconds()),
            STEP));
  }

  /** The intervals between two times, merged into longer ones. */
  List<Interval> between(long from, long until, Duration step) {
    return merged(
        intervals.stream().filter(one -> one.start() >= from && one.start() <= until), step);
  }

  private static List<Interval> merged(Stream<Interval> intervals, Duration step) {
    Map<Long, Interval> byStart = new TreeMap<>();
    intervals
        .map(one -> one.alignedTo(step))
        .forEach(one -> byStart.merge(one.start(), one, Interval::plus));
    return List.copyOf(byStart.values());
  }
}
