package baton.controller.web.jobs;

import baton.controller.http.HttpAnswer;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobArrays;
import baton.controller.web.ApiError;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** An id as users write it: {@code 7}, the task {@code 7_3}, or the component {@code 7+1}. */
record JobAddress(JobId job, OptionalInt task, OptionalInt component) {
  private static final Pattern FORM = Pattern.compile("(\\d{1,10})(?:_(\\d{1,9})|\\+(\\d{1,9}))?");

  static JobAddress parse(String text) {
    Matcher parts = FORM.matcher(text);
    if (!parts.matches() || Long.parseLong(parts.group(1)) >= NoVal.NO_VAL) {
      throw new ApiError(HttpAnswer.BAD_REQUEST, "A job id looks like 7, 7_3 or 7+1.");
    }
    return new JobAddress(
        JobId.of(Long.parseLong(parts.group(1))), number(parts.group(2)), number(parts.group(3)));
  }

  private static OptionalInt number(String digits) {
    return digits == null ? OptionalInt.empty() : OptionalInt.of(Integer.parseInt(digits));
  }

  /** True if this names a whole array. */
  boolean isArray(ClusterState state) {
    return task.isEmpty()
        && component.isEmpty()
        && (state.arrays().size(job) > 0
            || state.jobs().get(job).filter(JobArrays::isHead).isPresent());
  }

  /** The records that this names, visible or not. */
  List<Job> records(ClusterState state) {
    Optional<Job> own = state.jobs().get(job);
    if (task.isPresent()) {
      return state
          .arrays()
          .task(job, task.getAsInt())
          .map(state.jobs()::require)
          .or(() -> own.flatMap(this::pendingTask))
          .stream()
          .toList();
    }
    if (component.isPresent()) {
      return own.filter(HetGroups::isLeader).stream()
          .flatMap(leader -> HetGroups.of(state, leader).stream())
          .filter(part -> part.hetOffset() == component.getAsInt())
          .toList();
    }
    return Stream.concat(
            own.stream(),
            state.arrays().tasksOf(job).stream()
                .filter(id -> !id.equals(job))
                .map(state.jobs()::require))
        .toList();
  }

  /** A task that has no record of its own yet is shown as it will look with one. */
  private Optional<Job> pendingTask(Job array) {
    int index = task.getAsInt();
    return JobArrays.isUnsplit(array)
            && index < array.arrayPendingTasks().size()
            && array.arrayPendingTasks().get(index)
        ? Optional.of(array.toBuilder().arrayPendingTasks(null).arrayTaskId(index).build())
        : Optional.empty();
  }
}
