package baton.controller.web.events;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobArrays;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A job id as users write it. {@code 7} selects a job, a whole array or a whole heterogeneous job;
 * {@code 7_3} selects a task, and {@code 7+1} a component.
 *
 * @param task null unless it selects a task
 * @param offset null unless it selects a component
 */
public record JobSelector(JobId job, Long task, Long offset) {
  private static final Pattern FORM = Pattern.compile("(\\d{1,10})(?:_(\\d{1,9})|\\+(\\d{1,9}))?");

  /** Empty if the text is no job id. */
  public static Optional<JobSelector> parse(String text) {
    Matcher parts = FORM.matcher(text);
    long job = parts.matches() ? Long.parseLong(parts.group(1)) : 0;
    return job == 0 || job >= NoVal.NO_VAL
        ? Optional.empty()
        : Optional.of(
            new JobSelector(JobId.of(job), number(parts.group(2)), number(parts.group(3))));
  }

  private static Long number(String digits) {
    return digits == null ? null : Long.valueOf(digits);
  }

  /** The numbers by which a selector can name this job. */
  public static List<JobId> idsOf(JobEvent event) {
    List<JobId> ids = new ArrayList<>(2);
    Long family = event.arrayJobId() == null ? event.hetJobId() : event.arrayJobId();
    if (family != null) {
      ids.add(JobId.of(family));
    }
    if (event.jobId() != null && !event.jobId().equals(family)) {
      ids.add(JobId.of(event.jobId()));
    }
    return ids;
  }

  public boolean selects(JobEvent event) {
    Long id = job.value();
    if (task != null) {
      return id.equals(event.arrayJobId())
          && (task.equals(event.arrayTaskId()) || isAmong(event.arrayTasks()));
    }
    if (offset != null) {
      return id.equals(event.hetJobId()) && Objects.equals(offset, event.hetJobOffset());
    }
    return idsOf(event).contains(job);
  }

  /** A list that was cut short may hold any task. */
  private boolean isAmong(String tasks) {
    if (tasks == null) {
      return false;
    }
    BitSet all = JobArrays.tasks(tasks, Integer.MAX_VALUE);
    return all == null || all.get(task.intValue());
  }

  /** The records that it may select, found without a scan. */
  List<Job> candidates(ClusterState state) {
    List<Job> found = new ArrayList<>();
    state.jobs().get(job).ifPresent(own -> found.addAll(HetGroups.of(state, own)));
    List<JobId> tasks =
        task == null
            ? state.arrays().tasksOf(job)
            : state.arrays().task(job, task).stream().toList();
    tasks.forEach(id -> found.add(state.jobs().require(id)));
    return found;
  }

  @Override
  public String toString() {
    return job + (task != null ? "_" + task : offset != null ? "+" + offset : "");
  }
}
