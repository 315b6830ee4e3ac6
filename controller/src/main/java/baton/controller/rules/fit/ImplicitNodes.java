package baton.controller.rules.fit;

import baton.controller.model.ClusterState;
import baton.controller.model.JobRequest;
import baton.controller.model.Partition;
import baton.controller.model.flag.RequestFlag;
import baton.controller.rules.EmulatedRelease;
import baton.protocol.type.Behaviour;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;

/**
 * From 26.05 a number of tasks is also the highest number of nodes, where none was asked for. Pure;
 * any thread.
 */
public final class ImplicitNodes {
  private ImplicitNodes() {}

  /** True if the release has the rule, and the job names tasks but no highest number of nodes. */
  public static boolean apply(JobRequest request, Release release) {
    return Behaviour.TASKS_LIMIT_NODES.in(release)
        && request.maxNodes() == 0
        && request.taskCount() != 0
        && request.taskCount() != NoVal.NO_VAL;
  }

  /**
   * The highest number of nodes that follows from the tasks; only where they {@link #apply}. It is
   * at least the job's lowest number, which a --nodelist may have raised.
   */
  public static long limit(JobRequest request) {
    int each = request.tasksPerNode();
    long filled = each > 0 ? (request.taskCount() + each - 1) / each : request.taskCount();
    return Math.max(filled, request.minNodes());
  }

  /**
   * Keeps a job with --ntasks-per-node to the nodes that its tasks imply. It would otherwise gather
   * a total such as --gpus from more. If so few can never hold it, slurmctld leaves it waiting, and
   * Baton lets it have more.
   */
  public static JobRequest within(ClusterState state, JobRequest request, Partition partition) {
    if (request.tasksPerNode() == 0
        || request.tresPerJob() == null
        || !apply(request, EmulatedRelease.of(state.config()))) {
      return request;
    }
    JobRequest fewer =
        request.toBuilder()
            .maxNodes(Math.max(limit(request), partition.minNodes()))
            .bitFlags(request.bitFlags() | RequestFlag.IMPLICIT_MAX_NODES.bit())
            .build();
    return new Feasibility(state).check(fewer, partition) == null ? fewer : request;
  }
}
