package baton.controller.rules.limit;

import baton.controller.model.Association;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.Partition;
import baton.controller.model.Qos;
import baton.controller.model.accounting.TresAmounts;
import baton.controller.rules.tres.TresId;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The most nodes that limits allow one job, whatever else runs. Where a QOS sets a kind of limit,
 * later QOS and the associations do not.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/acct_policy.c.
 */
final class NodeCeiling {
  private static final long NONE = Long.MAX_VALUE;
  private static final long UNSET = -1;

  private final ClusterState state;
  private final Association own;
  private final double factor;
  private final OptionalLong qosGroup;
  private final OptionalLong qosPerJob;

  /** The tightest of the QOS limits per job, user and account. */
  private final OptionalLong qosPerOwner;

  NodeCeiling(ClusterState state, Job job, Partition partition) {
    this(
        state,
        state.accounting().associations().get(job.associationId()).orElse(null),
        QosOrder.of(state, partition.name(), job.qosId()).stream()
            .map(one -> RelativeLimits.ofNodes(state, partition.name(), one))
            .toList());
  }

  NodeCeiling(ClusterState state, Association own, List<Qos> qos) {
    this.state = state;
    this.own = own;
    this.factor = LimitedJob.limitFactor(qos);
    this.qosGroup = first(qos, Qos::groupTres);
    this.qosPerJob = first(qos, Qos::maxTresPerJob);
    this.qosPerOwner =
        Stream.of(qosPerJob, first(qos, Qos::maxTresPerUser), first(qos, Qos::maxTresPerAccount))
            .flatMapToLong(OptionalLong::stream)
            .min();
  }

  /** By every limit that a start must meet. */
  long atStart() {
    long ofJob = Math.min(ofQos(), qosPerJob.isEmpty() ? ownPerJob() : NONE);
    return groups().reduce(ofJob, Math::min);
  }

  /**
   * By the limits that slurmctld reads for a new job. It overlooks the association's limit per job
   * under a QOS limit per user or account, and the groups above the first that lowers the number.
   */
  long atSubmission() {
    long ofJob = Math.min(ofQos(), qosPerOwner.isEmpty() ? ownPerJob() : NONE);
    long ownGroup = groups().findFirst().orElse(NONE);
    return ownGroup < ofQos()
        ? Math.min(ownGroup, ofJob)
        : groups().filter(group -> group < ofJob).findFirst().orElse(ofJob);
  }

  private long ofQos() {
    return Math.min(qosGroup.orElse(NONE), qosPerOwner.orElse(NONE));
  }

  private long ownPerJob() {
    return own == null ? NONE : scaled(own.maxTresPerJob());
  }

  /** The group limits from the job's association up to the root. */
  private LongStream groups() {
    return qosGroup.isPresent()
        ? LongStream.empty()
        : Stream.iterate(own, Objects::nonNull, state.accounting()::above)
            .mapToLong(one -> scaled(one.groupTres()));
  }

  private long scaled(TresAmounts limits) {
    long nodes = nodes(limits);
    return nodes < 0 ? NONE : TresLimits.scaled(nodes, factor);
  }

  private static OptionalLong first(List<Qos> qos, Function<Qos, TresAmounts> kind) {
    return qos.stream()
        .map(kind)
        .mapToLong(NodeCeiling::nodes)
        .filter(most -> most >= 0)
        .findFirst();
  }

  private static long nodes(TresAmounts limits) {
    return limits == null ? UNSET : limits.of(TresId.NODE, UNSET);
  }
}
