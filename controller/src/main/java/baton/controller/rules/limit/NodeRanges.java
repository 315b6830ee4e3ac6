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
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A job with a range of nodes, or without --nodes, gets no more than its limits allow. A selection
 * of more would leave it waiting, although fewer nodes have room.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/acct_policy.c, node_scheduler.c.
 */
public final class NodeRanges {
  private static final long UNSET = -1;

  private NodeRanges() {}

  /** What a job asks for in a partition, with no more nodes than its limits allow there. */
  public static JobRequest within(ClusterState state, Job job, Partition partition) {
    JobRequest request = job.request();
    if (!AccountingSettings.enforcesLimits(state.config())) {
      return request;
    }
    long widest = request.maxNodes() != 0 ? request.maxNodes() : spread(state, request, partition);
    if (widest <= request.minNodes()) {
      return request;
    }
    // a limit below the least is for the limits to name
    long least = Math.max(request.minNodes(), partition.minNodes());
    long most =
        Math.max(least, most(state, job, QosOrder.of(state, partition.name(), job.qosId())));
    if (most >= widest || (request.maxNodes() == 0 && mustStayOpen(request))) {
      return request;
    }
    // where so few nodes cannot run it, it waits for the limit, and holds nobody up
    return ImplicitNodes.narrowed(state, request, partition, most);
  }

  /** The most nodes that a job without a highest number may take to gather its CPUs or devices. */
  private static long spread(ClusterState state, JobRequest request, Partition partition) {
    long nodes = partition.members().size();
    if (ImplicitNodes.apply(request, EmulatedRelease.of(state.config()))) {
      return Math.min(nodes, ImplicitNodes.limit(request));
    }
    return request.tresPerJob() != null ? nodes : Math.min(nodes, NodeCapacity.cpusAsked(request));
  }

  /**
   * A highest number would give overcommitted tasks more CPUs. With counted features it may leave
   * no place where {@link Feasibility} sees one, and so hide the limit.
   */
  private static boolean mustStayOpen(JobRequest request) {
    return request.overcommit() || !Constraints.of(request.features()).counts().isEmpty();
  }

  /** Whether an operator has set the job's node count, which makes it prefer the fewest nodes. */
  public static boolean takesFewest(Job job) {
    return (job.liftedLimits() & LiftedLimit.NODES) != 0;
  }

  /** Where a QOS sets a kind of limit, those after it do not. */
  private static long most(ClusterState state, Job job, List<Qos> qos) {
    OptionalLong ofGroup = first(qos, Qos::groupTres);
    OptionalLong ofJob = first(qos, Qos::maxTresPerJob);
    long most =
        Stream.of(
                ofGroup, ofJob, first(qos, Qos::maxTresPerUser), first(qos, Qos::maxTresPerAccount))
            .flatMapToLong(OptionalLong::stream)
            .min()
            .orElse(Long.MAX_VALUE);
    double factor = LimitedJob.limitFactor(qos);
    Association own = state.accounting().associations().get(job.associationId()).orElse(null);
    if (own != null && ofJob.isEmpty()) {
      most = Math.min(most, scaled(own.maxTresPerJob(), factor));
    }
    for (Association one = own;
        one != null && ofGroup.isEmpty();
        one = state.accounting().above(one)) {
      most = Math.min(most, scaled(one.groupTres(), factor));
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
