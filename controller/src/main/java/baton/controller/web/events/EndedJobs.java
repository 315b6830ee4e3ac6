package baton.controller.web.events;

import baton.controller.model.collection.SortedTable;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/**
 * The final states of jobs that the cluster has forgotten, the oldest first. Confined to the hub's
 * thread, but what {@link #all} returns is immutable.
 */
final class EndedJobs {
  private static final Duration KEPT_FOR = Duration.ofHours(24);

  private final long mostBytes;
  private final Map<String, Long> places = new HashMap<>();
  private SortedTable<Long, ShownJob> jobs = SortedTable.empty();
  private long nextPlace;
  private long bytes;

  EndedJobs(long mostBytes) {
    this.mostBytes = mostBytes;
  }

  /** Returns false if it was known already, as it is when a restart applies commands again. */
  boolean add(ShownJob job) {
    Long known = places.get(job.event().key());
    if (known != null && jobs.require(known).equals(job)) {
      return false;
    }
    if (known != null) {
      remove(known); // job ids have wrapped
    }
    places.put(job.event().key(), nextPlace);
    jobs = jobs.with(nextPlace++, job);
    bytes += job.weight();
    while (bytes > mostBytes) {
      remove(jobs.firstKey().orElseThrow());
    }
    return true;
  }

  void expire(Instant now) {
    while (!jobs.isEmpty()) {
      long first = jobs.firstKey().orElseThrow();
      Long end = jobs.require(first).event().endTime();
      if (end != null && Instant.ofEpochSecond(end).plus(KEPT_FOR).isAfter(now)) {
        return;
      }
      remove(first);
    }
  }

  private void remove(long place) {
    ShownJob job = jobs.require(place);
    jobs = jobs.without(place);
    places.remove(job.event().key());
    bytes -= job.weight();
  }

  Collection<ShownJob> all() {
    return jobs.values();
  }
}
