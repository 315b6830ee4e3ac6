package baton.shadow.preflight;

import baton.controller.conf.SlurmConf;
import baton.controller.model.JobState;
import baton.protocol.state.SavedJob;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Counts the unfinished jobs that need unsupported features. Streams the jobs and keeps none. Not
 * thread-safe.
 */
public final class JobNeeds implements Consumer<SavedJob> {
  private static final String NAME = "jobs";

  private final Map<JobNeed, Count> needs = new LinkedHashMap<>();
  private final Map<JobState, Long> states = new EnumMap<>(JobState.class);

  private static final class Count {
    private long jobs;
    private long example;

    void add(SavedJob job) {
      example = jobs++ == 0 ? job.jobId().value() : example;
    }
  }

  /**
   * @param conf the site's slurm.conf
   */
  public JobNeeds(SlurmConf conf) {
    if (conf.values().isSet("BurstBufferType")) {
      needs.put(JobNeed.BURST_BUFFER, new Count());
    }
    JobNeed.ALL.forEach(need -> needs.put(need, new Count()));
  }

  @Override
  public void accept(SavedJob job) {
    for (JobState state : List.of(JobState.PENDING, JobState.RUNNING, JobState.SUSPENDED)) {
      if (JobNeed.isIn(job, state)) {
        states.merge(state, 1L, Long::sum);
        look(job);
      }
    }
  }

  private void look(SavedJob job) {
    needs.forEach((need, count) -> {
      if (need.isOf(job)) {
        count.add(job);
      }
    });
  }

  /** How many wait, run, and are suspended, in words. */
  String summary() {
    return "unfinished jobs: "
        + states.getOrDefault(JobState.PENDING, 0L)
        + " pending, "
        + states.getOrDefault(JobState.RUNNING, 0L)
        + " running, "
        + states.getOrDefault(JobState.SUSPENDED, 0L)
        + " suspended";
  }

  /** Those that speak against a takeover. */
  public List<Finding> obstacles() {
    return differences().stream().filter(one -> one.verdict() == Verdict.NO_GO).toList();
  }

  /** One finding for each thing that some job wants and would not get; none if all is well. */
  public List<Finding> differences() {
    List<Finding> findings = new ArrayList<>();
    needs.forEach((need, count) -> {
      if (count.jobs > 0) {
        findings.add(need.finding(NAME, count.jobs, count.example));
      }
    });
    return findings;
  }
}
