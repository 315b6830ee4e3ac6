package baton.controller.web.metrics;

import baton.controller.model.Job;
import baton.controller.query.tally.JobGroup;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.job.JobWords;
import baton.protocol.type.JobId;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Counts the jobs that end after the first scrape, by partition and state. It finds them in the job
 * table, so it misses those that are forgotten between two scrapes. For one thread.
 */
final class EndedJobs {
  private final Map<Labels, Long> counts = new LinkedHashMap<>();

  /** Null before the first look. */
  private Set<JobId> known;

  Map<Labels, Long> count(Census census) {
    Set<JobId> ended = new HashSet<>();
    for (Job job : census.state().jobs().values()) {
      if (!JobLifecycle.isFinished(job)) {
        continue;
      }
      ended.add(job.id());
      if (known != null && !known.contains(job.id())) {
        String state = JobWords.state(job.state()).toLowerCase(Locale.ROOT);
        counts.merge(
            Labels.of("partition", JobGroup.of(job).partition()).and("state", state),
            1L,
            Long::sum);
      }
    }
    known = ended;
    return counts;
  }
}
