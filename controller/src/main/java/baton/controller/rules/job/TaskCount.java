package baton.controller.rules.job;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.flag.RequestFlag;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.SelectPlugin;
import baton.protocol.type.Behaviour;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;

/** How many tasks a job is said to have. */
public final class TaskCount {
  private TaskCount() {}

  /**
   * What was asked for, 0 for nothing. In slurmctld 22.05 a job that has started fills its nodes as
   * far as {@code --ntasks-per-node} lets it.
   */
  public static long of(ClusterState state, Job job) {
    JobRequest request = job.request();
    long asked =
        request.taskCount() == NoVal.NO_VAL || request.tasksImplied() ? 0 : request.taskCount();
    boolean fills =
        asked != 0
            && request.tasksPerNode() > 0
            && !job.allocation().isEmpty()
            && Behaviour.TASKS_FILL_NODES.in(EmulatedRelease.of(state.config()));
    return fills ? (long) request.tasksPerNode() * job.allocation().get(0).nodes().size() : asked;
  }

  /**
   * What its script is told, 0 for nothing. From 23.02 on a number that slurmctld has derived is
   * left out: it is that of the fewest nodes, and would bind each srun.
   */
  public static long forScript(ClusterState state, Job job) {
    boolean derived =
        !RequestFlag.TASKS_GIVEN.isIn(job.request().bitFlags())
            && Behaviour.GIVEN_TASKS_ARE_FLAGGED.in(EmulatedRelease.of(state.config()));
    return derived ? 0 : of(state, job);
  }

  /**
   * No node goes without a task: the most nodes that a job's tasks allow, and at least these.
   * select/linear fills a range without counting tasks.
   */
  public static long mostNodes(ClusterState state, JobRequest request, long least) {
    boolean byNode =
        request.tasksPerNode() > 0
            && Behaviour.TASKS_PER_NODE_LIMIT_NO_NODES.in(EmulatedRelease.of(state.config()));
    boolean byRange = request.maxNodes() != 0 && SelectPlugin.isLinear(state.config());
    return byNode || byRange ? Long.MAX_VALUE : mostNodesInOrder(request, least);
  }

  /** The same where nodes are taken in an order, as under LLN: even a derived count limits them. */
  public static long mostNodesInOrder(JobRequest request, long least) {
    boolean counted = request.taskCount() != NoVal.NO_VAL && request.taskCount() > 0;
    return counted ? Math.max(request.taskCount(), least) : Long.MAX_VALUE;
  }

  /**
   * True if a job's CPUs follow its number of tasks. One that was derived from --ntasks-per-node is
   * that of the fewest nodes, and too small for more.
   */
  public static boolean isLaidOut(ClusterState state, JobRequest request) {
    Release release = EmulatedRelease.of(state.config());
    boolean given =
        RequestFlag.TASKS_GIVEN.isIn(request.bitFlags())
            && !Behaviour.TASKS_PER_NODE_OUTRANK_TASKS.in(release);
    return Behaviour.GIVEN_TASKS_ARE_LAID_OUT.in(release) && (request.tasksPerNode() == 0 || given);
  }
}
