package baton.controller.rules.gres.fit;

import baton.controller.model.JobRequest;
import baton.controller.rules.gres.GresCpus;
import baton.controller.rules.gres.GresRequest;
import baton.controller.rules.node.NodeCapacity;
import baton.protocol.type.NoVal;
import java.util.function.Supplier;

/**
 * Whether the CPUs that binding leaves on a node satisfy --mincpus
 * (FitRule.DEVICES_LEAVE_MIN_CPUS).
 *
 * <p>Every release compares the minimum with a node's free CPUs, before binding takes some away.
 * From 24.11, too few remaining CPUs stop a job at two later points: when slurmctld takes the node,
 * and when it lays out the tasks. A job that passes both may still get less than its minimum.
 *
 * <p>Source of the behaviour: 24.11-26.05 src/plugins/topology/common/eval_nodes.c and
 * src/plugins/select/cons_tres/dist_tasks.c.
 *
 * @param whole whether the job gets the whole node
 * @param usedOfCore the CPUs of one core that the job can use
 */
record MinCpus(JobRequest request, GresRequest gres, boolean whole, int usedOfCore) {

  /** True if the job can do with so many CPUs of the node. */
  boolean allows(int offered) {
    return allowsTaking(offered) && allowsLayout(offered);
  }

  /**
   * True if the attempt with cores near the devices has lost the node for the attempt with any
   * cores. slurmctld forgets each node that it fails to take. It tries all nodes, unless one holds
   * the whole job. The loss of only that one is ignored, because the job may run on the next.
   *
   * @param near binds the node for the first attempt
   */
  boolean losesNode(Supplier<CoreBinding.Bound> near) {
    int ofTasks = Math.max(1, request.tasksPerNode()) * NodeCapacity.cpusPerTask(request);
    // binding leaves the CPUs of these tasks anyway, so most jobs need not be bound twice
    CoreBinding.Bound first = request.minCpusPerNode() > ofTasks ? near.get() : null;
    return first != null && first.cpus() < request.minCpus() && !allowsTaking(first.cpus());
  }

  /**
   * slurmctld checks a node as it takes it only for a total of devices, such as --gpus. Just
   * before, it replaces an offer that exceeds the job's needs by a count of at least the minimum.
   * Such an offer therefore passes.
   */
  private boolean allowsTaking(int offered) {
    return offered >= request.minCpusPerNode()
        || gres.needs().stream().noneMatch(need -> need.perJob() > 0)
        || (!whole && offered > neededOfFirstNode());
  }

  /** All CPUs of the job, less a core for each other node. */
  private long neededOfFirstNode() {
    long all = Math.max(request.minCpus(), GresCpus.ofJob(gres, request, request.minNodes()));
    return all - (request.minNodes() - 1) * usedOfCore;
  }

  /**
   * A job without a number of tasks gets as many as fill its minimum, and they need those CPUs.
   * Overcommitted tasks do not, and a whole node has them in any case.
   */
  private boolean allowsLayout(int offered) {
    return offered >= request.minCpusPerNode()
        || request.taskCount() != NoVal.NO_VAL
        || request.overcommit()
        || whole;
  }
}
