package baton.controller.rules.limit;

import baton.controller.model.Association;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.Partition;
import baton.controller.model.Qos;
import baton.controller.model.accounting.TresAmounts;
import baton.controller.model.flag.LiftedLimit;
import baton.controller.rules.AccountingSettings;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.fit.Constraints;
import baton.controller.rules.fit.Feasibility;
import baton.controller.rules.fit.ImplicitNodes;
import baton.controller.rules.node.NodeCapacity;
import baton.controller.rules.tres.TresId;
import baton.protocol.error.SlurmError;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A job with a range of nodes, or without --nodes, gets no more than its limits allow. A selection
 * of more would leave it waiting, although fewer nodes have room. The limit narrows the partition
 * and not the request, whose highest number also decides how tasks and devices are counted.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/acct_policy.c, node_scheduler.c.
 */
public final class NodeRanges {
  private static final long UNSET = -1;

  private NodeRanges() {}

  /**
   * The partition with the job's tightest limit on nodes as its MaxNodes. It is unchanged if so few
   * nodes can never hold the job, as after a limit was lowered. The job then waits for the limit,
   * and blocks no other.
   */
  public static Partition within(ClusterState state, Job job, Partition partition) {
    Partition capped = capped(state, job, partition, true);
    return capped.maxNodes() < partition.maxNodes() && holds(state, job.request(), capped)
        ? capped
        : partition;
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
    return isCut && request.minNodes() <= capped.maxNodes() && !holds(state, request, capped)
        ? new Feasibility.Infeasible(
            SlurmError.ESLURM_REQUESTED_NODE_CONFIG_UNAVAILABLE, null, false)
        : null;
  }

  /**
   * The partition as slurmctld narrows it for a new job, even if that leaves too few nodes. It
   * overlooks some limits here, and a job that exceeds only those waits.
   */
  public static Partition capped(ClusterState state, Job job, Partition partition) {
    return capped(state, job, partition, false);
  }

  private static Partition capped(
      ClusterState state, Job job, Partition partition, boolean byAllLimits) {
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
    List<Qos> qos = QosOrder.of(state, partition.name(), job.qosId());
    long most = Math.max(least, most(state, job, qos, byAllLimits));
    return most < Math.min(widest, partition.maxNodes())
        ? partition.toBuilder().maxNodes(most).build()
        : partition;
  }

  private static boolean holds(ClusterState state, JobRequest request, Partition capped) {
    // Feasibility trusts a range, because a QOS may lift MaxNodes for it
    JobRequest cut =
        request.toBuilder().maxNodes(Math.min(request.maxNodes(), capped.maxNodes())).build();
    return NodeCapacity.nodesForTasks(request) <= capped.maxNodes()
        && new Feasibility(state).check(cut, capped) == null;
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

  /**
   * Where a QOS sets a kind of limit, those after it do not.
   *
   * @param byAllLimits false to overlook what slurmctld does: the association's limit per job under
   *     a QOS limit per user or account, and the groups above the first that lowers the number
   */
  private static long most(ClusterState state, Job job, List<Qos> qos, boolean byAllLimits) {
    OptionalLong ofGroup = first(qos, Qos::groupTres);
    OptionalLong ofJob = first(qos, Qos::maxTresPerJob);
    OptionalLong ofOwner =
        Stream.of(ofJob, first(qos, Qos::maxTresPerUser), first(qos, Qos::maxTresPerAccount))
            .flatMapToLong(OptionalLong::stream)
            .min();
    long most = Math.min(ofGroup.orElse(Long.MAX_VALUE), ofOwner.orElse(Long.MAX_VALUE));
    double factor = LimitedJob.limitFactor(qos);
    Association own = state.accounting().associations().get(job.associationId()).orElse(null);
    boolean countsOwn = (byAllLimits ? ofJob : ofOwner).isEmpty();
    for (Association one = own; one != null; one = state.accounting().above(one)) {
      long group = ofGroup.isEmpty() ? scaled(one.groupTres(), factor) : Long.MAX_VALUE;
      boolean isLast = !byAllLimits && group < most;
      most = Math.min(most, group);
      if (countsOwn && one.id().equals(own.id())) {
        most = Math.min(most, scaled(own.maxTresPerJob(), factor));
      }
      if (isLast) {
        break;
      }
    }
    return most;
  }

  private static OptionalLong first(List<Qos> qos, Function<Qos, TresAmounts> kind) {
    return qos.stream()
        .map(kind)
        .mapToLong(NodeRanges::nodes)
        .filter(most -> most >= 0)
        .findFirst();
  }

  private static long scaled(TresAmounts limits, double factor) {
    long nodes = nodes(limits);
    return nodes < 0 ? Long.MAX_VALUE : TresLimits.scaled(nodes, factor);
  }

  private static long nodes(TresAmounts limits) {
    return limits == null ? UNSET : limits.of(TresId.NODE, UNSET);
  }
}
