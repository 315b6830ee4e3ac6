package baton.controller.rules.fit;

import baton.controller.model.ClusterState;
import baton.controller.model.JobRequest;
import baton.controller.model.Partition;
import baton.controller.model.flag.RequestFlag;
import baton.controller.rules.EmulatedRelease;
import baton.protocol.type.Behaviour;
import baton.protocol.type.NoVal;

/**
 * From 26.05 a number of tasks is also the highest number of nodes, where none was asked for. Pure;
 * any thread.
 */
public final class ImplicitNodes {
  private ImplicitNodes() {}

  /** True if no highest number of nodes was asked for, but a number of tasks. */
  public static boolean areMeant(JobRequest request) {
    return request.maxNodes() == 0
        && request.taskCount() != 0
        && request.taskCount() != NoVal.NO_VAL;
  }

  /** The highest number of nodes that follows from the tasks; only where it is meant. */
  public static long most(JobRequest request) {
    int each = request.tasksPerNode();
    return each > 0 ? (request.taskCount() + each - 1) / each : request.taskCount();
  }

  /**
   * Keeps a job with --ntasks-per-node to the nodes that its tasks imply. It would otherwise gather
   * a total such as --gpus from more. If so few can never hold it, slurmctld leaves it waiting, and
   * Baton lets it have more.
   */
  public static JobRequest within(ClusterState state, JobRequest request, Partition partition) {
    if (request.tasksPerNode() == 0
        || request.tresPerJob() == null
        || !areMeant(request)
        || !Behaviour.TASKS_LIMIT_NODES.in(EmulatedRelease.of(state.config()))) {
      return request;
    }
    JobRequest fewer =
        request.toBuilder()
            .maxNodes(Math.max(most(request), Math.max(request.minNodes(), partition.minNodes())))
            .bitFlags(request.bitFlags() | RequestFlag.IMPLICIT_MAX_NODES.bit())
            .build();
    return new Feasibility(state).check(fewer, partition) == null ? fewer : request;
  }
}
