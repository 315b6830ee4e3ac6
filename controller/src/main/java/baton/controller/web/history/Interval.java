package baton.controller.web.history;

import java.time.Duration;

/**
 * The samples of one interval.
 *
 * @param start in epoch seconds
 * @param all the whole cluster
 * @param open only the partitions that everybody may see
 */
record Interval(long start, Sums all, Sums open) {
  Interval plus(Interval other) {
    return new Interval(start, all.plus(other.all), open.plus(other.open));
  }

  /** The same samples at the start of the enclosing interval of that length. */
  Interval alignedTo(Duration length) {
    return new Interval(start - Math.floorMod(start, length.toSeconds()), all, open);
  }
}
