package baton.controller.explain;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.rules.job.ArrayLead;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.job.JobSelector;
import java.util.Comparator;
import java.util.Optional;
import java.util.regex.Pattern;

/** Finds the record by which an id is explained. */
public final class JobFinder {
  /** squeue prints an array's pending tasks as 7_[4-9], and cuts a long list short. */
  private static final Pattern TASK_LIST = Pattern.compile("(?<=^\\d{1,10})_\\[[^\\]]*\\]?$");

  private JobFinder() {}

  /** Empty if the text is no job id. A list of tasks stands for its array. */
  public static Optional<JobSelector> parse(String text) {
    return JobSelector.parse(TASK_LIST.matcher(text).replaceFirst(""));
  }

  /** The question is why a job waits, so an array's id stands first for tasks that do. */
  public static Optional<Job> find(ClusterState state, JobSelector id) {
    return id.records(state).stream()
        .min(
            Comparator.comparing((Job job) -> !JobLifecycle.isPending(job))
                .thenComparing(ArrayLead.ORDER));
  }
}
