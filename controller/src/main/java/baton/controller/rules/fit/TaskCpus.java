package baton.controller.rules.fit;

import baton.controller.model.ClusterState;
import baton.controller.model.JobRequest;
import baton.controller.model.resource.Counts;
import baton.controller.rules.SelectPlugin;
import baton.controller.rules.gres.GresRequest;
import baton.controller.rules.gres.fit.GresRules;
import baton.controller.rules.job.TaskCount;
import baton.controller.rules.node.NodeCapacity;
import baton.protocol.type.NoVal;

/** Gives a job the CPUs that its tasks need. The scheduler and {@link Feasibility} share this. */
public final class TaskCpus {
  private TaskCpus() {}

  /**
   * The request with CPUs for all of its tasks, as far as a range of CPUs reaches. The stored
   * minimum may be lower: clients do not count the tasks that follow from devices, and an update
   * may change either number alone. The result must not be stored.
   */
  public static JobRequest served(ClusterState state, JobRequest request) {
    long cpus = Math.min(request.maxCpus(), Counts.kept(NodeCapacity.cpusAsked(request)));
    return cpus > request.minCpus() && getsCpusOfTasks(state, request)
        ? request.toBuilder().minCpus(cpus).build()
        : request;
  }

  /** Where tasks are not laid out, slurmctld starts an updated job with its stored minimum. */
  private static boolean getsCpusOfTasks(ClusterState state, JobRequest request) {
    boolean laidOut = TaskCount.isLaidOut(state, request);
    if (laidOut && request.maxCpus() != NoVal.NO_VAL) {
      return true;
    }
    if (SelectPlugin.isLinear(state.config())) {
      return false; // more CPUs would be more nodes, each with its own devices
    }
    if (laidOut) {
      return request.originalSize() == null; // EnlargedTasks has its own choices
    }
    boolean followDevices =
        NodeCapacity.isLimit(request.tasksPerGpu())
            || GresRequest.of(request).needs().stream().anyMatch(need -> need.perTask() > 0);
    return followDevices && request.tasksPerNode() == 0 && canBeOffered(state, request);
  }

  /** False if the nodes would offer too few tasks, however large they are. */
  private static boolean canBeOffered(ClusterState state, JobRequest request) {
    long each = GresRules.of(state.config(), request).evenTasks(request);
    return each == 0 || request.maxNodes() == 0 || each * request.maxNodes() >= request.taskCount();
  }
}
