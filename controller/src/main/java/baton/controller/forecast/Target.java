package baton.controller.forecast;

import baton.controller.command.JobStart;
import baton.controller.command.UpdateJob;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.util.BitSet;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The job that is asked about. Tasks of an array are followed by their numbers, since they move to
 * records of their own as the future is played.
 */
final class Target {
  /** The job, its array or its heterogeneous job. */
  private final JobId id;

  /** Empty if it is no array. */
  private final BitSet tasks = new BitSet();

  Target(Job job, OptionalLong task) {
    if (JobArrays.isUnsplit(job)) {
      task.ifPresentOrElse(
          one -> tasks.set((int) one), () -> tasks.or(job.arrayPendingTasks().toBitSet()));
    } else if (JobArrays.isPart(job)) {
      tasks.set((int) job.arrayTaskId());
    }
    JobId whole = HetGroups.isComponent(job) ? HetGroups.leaderOf(job) : job.id();
    this.id = tasks.isEmpty() ? whole : job.arrayJobId();
  }

  /** The record of the job, or of the first of its tasks that waits; empty if none waits. */
  Optional<Job> waiting(ClusterState state) {
    if (tasks.isEmpty()) {
      return state.jobs().get(id).filter(JobLifecycle::isPending);
    }
    return tasks.stream()
        .mapToObj(task -> record(state, task))
        .flatMap(Optional::stream)
        .filter(JobLifecycle::isPending)
        .findFirst();
  }

  /** True if this start of a plan for {@code before} is the job's, and has taken effect. */
  boolean isStarted(JobStart start, ClusterState before, ClusterState after) {
    Job job = before.jobs().require(start.jobId());
    if (tasks.isEmpty()) {
      return job.id().equals(id) && after.jobs().get(id).filter(JobLifecycle::isActive).isPresent();
    }
    long task = start.arrayTaskId() == NoVal.NO_VAL ? job.arrayTaskId() : start.arrayTaskId();
    return JobArrays.isPart(job)
        && job.arrayJobId().equals(id)
        && task != NoVal.NO_VAL
        && tasks.get((int) task)
        && record(after, task).filter(JobLifecycle::isActive).isPresent();
  }

  private Optional<Job> record(ClusterState state, long task) {
    return state.jobs().get(state.arrays().task(id, task).orElse(id));
  }

  /** An update of just these tasks: a lower limit for the whole array would end those that run. */
  UpdateJob.Builder update() {
    return UpdateJob.builder().jobId(id).arrayTasks(tasks.isEmpty() ? null : ranges());
  }

  /** As scontrol takes it. */
  String text() {
    if (tasks.isEmpty()) {
      return String.valueOf(id.value());
    }
    return id.value() + (tasks.cardinality() == 1 ? "_" + ranges() : "_[" + ranges() + "]");
  }

  /** Without steps and never cut short, unlike what squeue prints. */
  private String ranges() {
    return JobArrays.text(tasks, Integer.MAX_VALUE);
  }
}
