package baton.controller.rules.limit;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.Partition;
import baton.controller.model.flag.LiftedLimit;
import baton.controller.rules.AccountingSettings;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.fit.Constraints;
import baton.controller.rules.fit.Feasibility;
import baton.controller.rules.fit.ImplicitNodes;
import baton.controller.rules.node.NodeCapacity;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Behaviour;
import java.util.function.ToLongFunction;

/**
 * A job with a range of nodes, or without --nodes, gets no more than its limits allow. A selection
 * of more would leave it waiting, although fewer nodes have room. The limit narrows the partition
 * and not the request, whose highest number also decides how tasks and devices are counted.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/acct_policy.c, node_scheduler.c.
 */
public final class NodeRanges {
  private NodeRanges() {}

  /**
   * The partition with the job's tightest limit on nodes as its MaxNodes. It is unchanged if so few
   * nodes can never hold the job, as after a limit was lowered. The job then waits for the limit,
   * and blocks no other.
   */
  public static Partition within(ClusterState state, Job job, Partition partition) {
    Partition capped = capped(state, job, partition, NodeCeiling::atStart);
    return capped.maxNodes() < partition.maxNodes()
            && new Feasibility(state).fitsMaxNodes(job.request(), capped)
        ? capped
        : partition;
  }

  /**
   * The partition in which a job's nodes are selected. A limit of one node also counts for a job
   * that could take no more anyway, because it makes the selection first fit.
   */
  public static Partition forSelection(ClusterState state, Job job, Partition partition) {
    Partition allowed = within(state, job, partition);
    JobRequest request = job.request();
    boolean isSingle =
        AccountingSettings.enforcesLimits(state.config())
            && Behaviour.SINGLE_NODES_ARE_FIRST_FIT.in(EmulatedRelease.of(state.config()))
            && allowed.maxNodes() > 1
            && request.maxNodes() == 0
            && Math.max(request.minNodes(), partition.minNodes()) <= 1
            && spread(state, request, partition) <= 1
            && new NodeCeiling(state, job, partition).atSubmission() == 1;
    return isSingle ? allowed.toBuilder().maxNodes(1).build() : allowed;
  }

  /**
   * Why a new job is refused although its partition could hold it: its tasks, devices or features
   * need more nodes than a limit or MaxNodes allows. Null if they do not, or if even its lowest
   * number of nodes exceeds MaxNodes.
   */
  public static Feasibility.Infeasible misfit(ClusterState state, Job job, Partition partition) {
    JobRequest request = job.request();
    Partition capped = capped(state, job, partition);
    long asked = Math.max(request.maxNodes(), NodeCapacity.nodesForTasks(request));
    boolean isCut = capped.maxNodes() < Math.max(partition.maxNodes(), asked);
    return isCut
            && request.minNodes() <= capped.maxNodes()
            && !new Feasibility(state).fitsMaxNodes(request, capped)
        ? new Feasibility.Infeasible(
            SlurmError.ESLURM_REQUESTED_NODE_CONFIG_UNAVAILABLE, null, false)
        : null;
  }

  /**
   * The partition as slurmctld narrows it for a new job, even if that leaves too few nodes. It
   * overlooks some limits here, and a job that exceeds only those waits.
   */
  public static Partition capped(ClusterState state, Job job, Partition partition) {
    return capped(state, job, partition, NodeCeiling::atSubmission);
  }

  private static Partition capped(
      ClusterState state, Job job, Partition partition, ToLongFunction<NodeCeiling> ceiling) {
    JobRequest request = job.request();
    if (!AccountingSettings.enforcesLimits(state.config())) {
      return partition;
    }
    long widest = request.maxNodes() != 0 ? request.maxNodes() : spread(state, request, partition);
    if (widest <= request.minNodes()) {
      return partition;
    }
    // a limit below the least is for the limits to name
    long least = Math.max(request.minNodes(), partition.minNodes());
    long most = Math.max(least, ceiling.applyAsLong(new NodeCeiling(state, job, partition)));
    return most < Math.min(widest, partition.maxNodes())
        ? partition.toBuilder().maxNodes(most).build()
        : partition;
  }

  /**
   * The most nodes that a job without a highest number may take for its CPUs, devices or features.
   */
  private static long spread(ClusterState state, JobRequest request, Partition partition) {
    long nodes = partition.members().size();
    if (!Constraints.of(request.features()).counts().isEmpty()) {
      return nodes;
    }
    if (ImplicitNodes.apply(request, EmulatedRelease.of(state.config()))) {
      return Math.min(nodes, ImplicitNodes.limit(request));
    }
    return request.tresPerJob() != null ? nodes : Math.min(nodes, NodeCapacity.cpusAsked(request));
  }

  /** Whether an operator has set the job's node count, which makes it prefer the fewest nodes. */
  public static boolean takesFewest(Job job) {
    return (job.liftedLimits() & LiftedLimit.NODES) != 0;
  }
}
