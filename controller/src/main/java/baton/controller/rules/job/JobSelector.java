package baton.controller.rules.job;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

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

  /** The records that it names. A heterogeneous job's own id names its first component. */
  public List<Job> records(ClusterState state) {
    Optional<Job> own = state.jobs().get(job);
    if (task != null) {
      return state
          .arrays()
          .task(job, task)
          .map(state.jobs()::require)
          .or(() -> own.flatMap(this::pendingTask))
          .stream()
          .toList();
    }
    if (offset != null) {
      return own.filter(HetGroups::isLeader).stream()
          .flatMap(leader -> HetGroups.of(state, leader).stream())
          .filter(component -> component.hetOffset() == offset)
          .toList();
    }
    Stream<Job> otherTasks =
        state.arrays().tasksOf(job).stream()
            .filter(id -> !id.equals(job))
            .map(state.jobs()::require);
    return Stream.concat(own.stream(), otherTasks).toList();
  }

  /** A task that has no record of its own yet is shown as it will look with one. */
  private Optional<Job> pendingTask(Job array) {
    return JobArrays.isUnsplit(array)
            && task < array.arrayPendingTasks().size()
            && array.arrayPendingTasks().get(task.intValue())
        ? Optional.of(array.toBuilder().arrayPendingTasks(null).arrayTaskId(task).build())
        : Optional.empty();
  }

  /** The records that it may select, found without a scan. */
  public List<Job> candidates(ClusterState state) {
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
