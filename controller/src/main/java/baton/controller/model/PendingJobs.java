package baton.controller.model;

import baton.controller.model.collection.SortedTable;
import baton.protocol.type.JobId;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The jobs that wait; derived from the jobs. A busy cluster remembers far more that have ended, and
 * plans need not pass over those. Immutable.
 *
 * @param planned those for which backfill keeps nodes
 */
public record PendingJobs(SortedTable<JobId, Job> all, SortedTable<JobId, Job> planned) {
  static final PendingJobs NONE = new PendingJobs(SortedTable.empty(), SortedTable.empty());

  static PendingJobs of(Iterable<Job> jobs) {
    return new PendingJobs(those(jobs, PendingJobs::waits), those(jobs, PendingJobs::isPlanned));
  }

  /** The same once {@code next} has replaced {@code old}; null stands for no such job. */
  PendingJobs with(Job old, Job next) {
    return waits(old) || waits(next)
        ? new PendingJobs(
            replace(all, old, next, PendingJobs::waits),
            replace(planned, old, next, PendingJobs::isPlanned))
        : this;
  }

  private static SortedTable<JobId, Job> those(Iterable<Job> jobs, Predicate<Job> belongs) {
    Map<JobId, Job> found = new TreeMap<>();
    for (Job job : jobs) {
      if (belongs.test(job)) {
        found.put(job.id(), job);
      }
    }
    return SortedTable.copyOf(found);
  }

  private static SortedTable<JobId, Job> replace(
      SortedTable<JobId, Job> jobs, Job old, Job next, Predicate<Job> belongs) {
    if (belongs.test(next)) {
      return jobs.with(next.id(), next);
    }
    return belongs.test(old) ? jobs.without(old.id()) : jobs;
  }

  private static boolean waits(Job job) {
    return job != null && job.state() == JobState.PENDING;
  }

  private static boolean isPlanned(Job job) {
    return waits(job) && job.expectedNodes() != null;
  }
}
