package baton.controller.explain;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.rules.job.JobArrays;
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

  /**
   * An array's id stands for its waiting tasks, or else for one that runs, or else for one that did
   * not succeed.
   */
  public static Optional<Job> find(ClusterState state, JobSelector id) {
    return id.records(state).stream()
        .min(
            Comparator.comparing((Job job) -> !JobLifecycle.isPending(job))
                .thenComparing(JobLifecycle::isFinished)
                .thenComparing(job -> !JobArrays.isPart(job) || job.state() == JobState.COMPLETE));
  }
}
