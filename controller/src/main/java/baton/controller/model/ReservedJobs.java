package baton.controller.model;

import baton.controller.model.collection.SortedTable;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Which jobs name which reservation, and what they do there; derived from the jobs. Immutable.
 *
 * @param jobs each at its place below each reservation that it names
 */
public record ReservedJobs(SortedTable<ReservedJobs.IndexKey, JobId> jobs) {
  static final ReservedJobs NONE = new ReservedJobs(SortedTable.empty());

  /** What a job does in its reservation. */
  private enum Use {
    RUNS,
    WAITS,
    IS_OVER;

    static Use of(Job job) {
      return switch (job.state()) {
        case RUNNING, SUSPENDED -> RUNS;
        case PENDING -> WAITS;
        default -> IS_OVER;
      };
    }
  }

  /**
   * By reservation, then by what a job does there, then by its id.
   *
   * @param reservation as the job names it, whether there is such a one or not
   */
  record IndexKey(String reservation, Use use, JobId job) implements Comparable<IndexKey> {
    private static final Comparator<IndexKey> ORDER =
        Comparator.comparing(IndexKey::reservation)
            .thenComparing(IndexKey::use)
            .thenComparing(IndexKey::job);

    @Override
    public int compareTo(IndexKey other) {
      return ORDER.compare(this, other);
    }
  }

  static ReservedJobs of(Iterable<Job> jobs) {
    ReservedJobs all = NONE;
    for (Job job : jobs) {
      all = all.with(null, job);
    }
    return all;
  }

  /** The same once {@code next} has replaced {@code old}; null stands for no such job. */
  ReservedJobs with(Job old, Job next) {
    Set<IndexKey> before = places(old);
    Set<IndexKey> after = places(next);
    if (before.equals(after)) {
      return this;
    }
    SortedTable<IndexKey, JobId> table = jobs;
    for (IndexKey place : before) {
      table = table.without(place);
    }
    for (IndexKey place : after) {
      table = table.with(place, place.job());
    }
    return new ReservedJobs(table);
  }

  private static Set<IndexKey> places(Job job) {
    if (job == null || job.request().reservation() == null) {
      return Set.of();
    }
    Set<IndexKey> places = new HashSet<>();
    for (String name : namedBy(job.request())) {
      places.add(new IndexKey(name, Use.of(job), job.id()));
    }
    return Collections.unmodifiableSet(places);
  }

  /** The reservations that a job names: it takes the first that it can run in. */
  public static List<String> namedBy(JobRequest request) {
    return request.reservation() == null
        ? List.of()
        : Arrays.asList(request.reservation().split(",", -1));
  }

  /** True while a job runs in a reservation, or is suspended there. */
  public boolean isUsed(ReservationName reservation) {
    return !between(reservation, Use.RUNS, Use.WAITS).isEmpty();
  }

  /** True while a job runs in a reservation, or waits for it. */
  public boolean isWanted(ReservationName reservation) {
    return !between(reservation, Use.RUNS, Use.IS_OVER).isEmpty();
  }

  /** Those that run there, or are suspended, in the order of their ids. */
  public List<JobId> running(ReservationName reservation) {
    return List.copyOf(between(reservation, Use.RUNS, Use.WAITS).values());
  }

  /** All that name it, in the order of their ids. */
  public List<JobId> naming(ReservationName reservation) {
    String name = reservation.value();
    IndexKey first = new IndexKey(name, Use.RUNS, JobId.of(0));
    IndexKey end = new IndexKey(name, Use.IS_OVER, JobId.of(NoVal.NO_VAL));
    return jobs.range(first, end).values().stream().sorted().toList();
  }

  private SortedTable<IndexKey, JobId> between(ReservationName reservation, Use from, Use end) {
    String name = reservation.value();
    return jobs.range(new IndexKey(name, from, JobId.of(0)), new IndexKey(name, end, JobId.of(0)));
  }
}
