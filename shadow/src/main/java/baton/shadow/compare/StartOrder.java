package baton.shadow.compare;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Compares the order of starts, for pairs of jobs that arrived near each other. Pairs must not be
 * chosen by when they started: two jobs whose later starts are near each other are mostly two that
 * the schedulers have swapped. For one thread.
 */
final class StartOrder {
  /** A job is paired with so many that arrived before it, and as many after it. */
  private static final int NEIGHBOURS = 50;

  private static final int MOST_KEPT = 20_000;

  /** By the number of their arrival; the one that started first comes first. */
  private final Map<Long, Decisions.Decision> started = new LinkedHashMap<>();

  private long arrivals;

  /** How many pairs both schedulers started in the same order, and in the opposite one. */
  record Pairs(long same, long swapped) {}

  /** The number for a job that arrives. */
  long nextArrival() {
    return arrivals++;
  }

  /** Takes a job that both have started, and returns the pairs that it completes. */
  Pairs add(long arrival, Decisions.Decision job) {
    long same = 0;
    long swapped = 0;
    for (long near = arrival - NEIGHBOURS; near <= arrival + NEIGHBOURS; near++) {
      Decisions.Decision other = started.get(near);
      if (other != null && job.competedWith(other)) {
        int agreement =
            Integer.signum(job.start().compareTo(other.start()))
                * Integer.signum(job.wouldStart().compareTo(other.wouldStart()));
        same += agreement > 0 ? 1 : 0;
        swapped += agreement < 0 ? 1 : 0;
      }
    }
    started.put(arrival, job);
    if (started.size() > MOST_KEPT) {
      started.remove(started.keySet().iterator().next());
    }
    return new Pairs(same, swapped);
  }
}
