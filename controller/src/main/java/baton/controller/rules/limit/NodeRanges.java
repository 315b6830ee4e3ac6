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
import baton.controller.rules.fit.Feasibility;
import baton.controller.rules.tres.TresId;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A job that asks for a range of nodes gets no more than its limits allow. With the most that it
 * asked for it would wait for good.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/acct_policy.c, node_scheduler.c.
 */
public final class NodeRanges {
  private static final long UNSET = -1;

  private NodeRanges() {}

  /** What a job asks for in a partition, with no more nodes than its limits allow there. */
  public static JobRequest within(ClusterState state, Job job, Partition partition) {
    JobRequest request = job.request();
    if (request.maxNodes() <= request.minNodes()
        || !AccountingSettings.enforcesLimits(state.config())) {
      return request;
    }
    // a limit below the least is for the limits to name
    long least = Math.max(request.minNodes(), partition.minNodes());
    long most =
        Math.max(least, most(state, job, QosOrder.of(state, partition.name(), job.qosId())));
    if (most >= request.maxNodes()) {
      return request;
    }
    // where so few nodes cannot run it, it waits for the limit, and holds nobody up
    JobRequest fewer = request.toBuilder().maxNodes(most).build();
    return new Feasibility(state).check(fewer, partition) == null ? fewer : request;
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
