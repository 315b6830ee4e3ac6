package baton.controller.web.jobs;

import baton.controller.http.HttpAnswer;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobArrays;
import baton.controller.web.ApiError;
import baton.controller.web.events.JobSelector;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the records that an id names. A heterogeneous job's own id names its first component. */
final class NamedJobs {
  private NamedJobs() {}

  static JobSelector parse(String id) {
    return JobSelector.parse(id)
        .orElseThrow(
            () -> new ApiError(HttpAnswer.BAD_REQUEST, "A job id looks like 7, 7_3 or 7+1."));
  }

  /** Visible or not. */
  static List<Job> records(ClusterState state, JobSelector id) {
    Optional<Job> own = state.jobs().get(id.job());
    if (id.task() != null) {
      return state
          .arrays()
          .task(id.job(), id.task())
          .map(state.jobs()::require)
          .or(() -> own.flatMap(array -> pendingTask(array, id.task().intValue())))
          .stream()
          .toList();
    }
    if (id.offset() != null) {
      return own.filter(HetGroups::isLeader).stream()
          .flatMap(leader -> HetGroups.of(state, leader).stream())
          .filter(component -> component.hetOffset() == id.offset())
          .toList();
    }
    Stream<Job> otherTasks =
        state.arrays().tasksOf(id.job()).stream()
            .filter(task -> !task.equals(id.job()))
            .map(state.jobs()::require);
    return Stream.concat(own.stream(), otherTasks).toList();
  }

  /** A task that has no record of its own yet is shown as it will look with one. */
  private static Optional<Job> pendingTask(Job array, int task) {
    return JobArrays.isUnsplit(array)
            && task < array.arrayPendingTasks().size()
            && array.arrayPendingTasks().get(task)
        ? Optional.of(array.toBuilder().arrayPendingTasks(null).arrayTaskId(task).build())
        : Optional.empty();
  }
}
