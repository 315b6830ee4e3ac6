package baton.controller.scheduler.select;

import java.util.function.IntFunction;

/**
 * Looks for the largest of a job's listed numbers of nodes that fits. slurmctld tries one after the
 * other; a list may have thousands, and each try looks at every node.
 */
final class CountSearch {
  /** So many of the largest are tried one by one. */
  static final int ONE_BY_ONE = 32;

  private CountSearch() {}

  /**
   * Among the rest it halves: where a number does not fit, larger ones are taken not to.
   *
   * @param counts the smallest first
   * @param attempt what the job gets with that many nodes; null for nothing
   * @return null if none fits
   */
  static <T> T largest(int[] counts, IntFunction<T> attempt) {
    int high = counts.length - 1;
    for (int tried = 0; tried < ONE_BY_ONE && high >= 0; tried++) {
      T found = attempt.apply(counts[high--]);
      if (found != null) {
        return found;
      }
    }
    T best = null;
    int low = 0;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      T found = attempt.apply(counts[middle]);
      if (found == null) {
        high = middle - 1;
      } else {
        best = found;
        low = middle + 1;
      }
    }
    return best;
  }
}
