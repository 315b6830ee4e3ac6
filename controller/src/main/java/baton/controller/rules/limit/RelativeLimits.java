package baton.controller.rules.limit;

import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.Qos;
import baton.controller.model.accounting.TresAmounts;
import baton.controller.model.resource.Tres;
import baton.controller.rules.tres.ConfiguredTres;
import baton.controller.rules.tres.JobTres;
import baton.controller.rules.tres.NodeBilling;
import baton.controller.rules.tres.OtherTres;
import baton.controller.rules.tres.QosTresLimit;
import baton.controller.rules.tres.TresId;
import baton.protocol.type.NoVal;
import java.util.function.LongPredicate;

/**
 * Limits of a QOS that is Relative, in numbers: so many hundredths of what the cluster has, or the
 * partition where it is the partition's QOS.
 *
 * <p>Source of the behaviour: 23.11-26.05 src/common/assoc_mgr.c, src/slurmctld/partition_mgr.c.
 */
public final class RelativeLimits {
  private static final long WHOLE = 100;
  private static final long UNKNOWN = -1;

  private final ClusterState state;
  private final Amounts all;

  /** That of a whole cluster prices each kind of node, so it waits until a limit needs it. */
  private long billing;

  private RelativeLimits(ClusterState state, Amounts all, long billing) {
    this.state = state;
    this.all = all;
    this.billing = billing;
  }

  /** The QOS with all its limits in numbers. */
  public static Qos of(ClusterState state, Qos qos) {
    return of(state, null, qos, _ -> true);
  }

  /** The same for a job in a partition. */
  static Qos of(ClusterState state, PartitionName name, Qos qos) {
    return of(state, name, qos, _ -> true);
  }

  /** The same, but cheaply and only for the limits on nodes. */
  static Qos ofNodes(ClusterState state, PartitionName name, Qos qos) {
    return state.facts().format().atLeast(Format.V5)
        ? of(state, name, qos, id -> id == TresId.NODE)
        : qos;
  }

  private static Qos of(ClusterState state, PartitionName name, Qos qos, LongPredicate wanted) {
    return applyTo(qos) ? base(state, name, qos).inNumbers(qos, wanted) : qos;
  }

  /** False if no limit of the QOS is a percentage. */
  static boolean applyTo(Qos qos) {
    return QosTresLimit.hasRelativeFlag(qos) || qos.laggingLimits() != 0;
  }

  private static RelativeLimits base(ClusterState state, PartitionName name, Qos qos) {
    Partition own = name == null ? null : state.partitions().get(name).orElse(null);
    boolean ofOwn = own != null && QosOrder.isOf(state, own, qos);
    if (!state.facts().format().atLeast(Format.V5)) {
      Tres tres = ofOwn ? ConfiguredTres.ofPartition(state, name) : ConfiguredTres.ofCluster(state);
      return new RelativeLimits(state, Amounts.of(tres, OtherTres.all(state), 0), tres.cpus());
    }
    Partition partition = ofOwn ? own : partitionOf(state, qos);
    if (partition == null) {
      Amounts all = Amounts.of(ConfiguredTres.ofCluster(state), OtherTres.all(state), 0);
      return new RelativeLimits(state, all, UNKNOWN);
    }
    Amounts all = Amounts.of(JobTres.ofPartition(state, partition));
    return new RelativeLimits(state, all, all.of(TresId.BILLING));
  }

  /** A job may have taken the QOS before a partition did. Null if no partition has it. */
  private static Partition partitionOf(ClusterState state, Qos qos) {
    return state.partitions().values().stream()
        .filter(one -> QosOrder.isOf(state, one, qos))
        .findFirst()
        .orElse(null);
  }

  private Qos inNumbers(Qos qos, LongPredicate wanted) {
    Qos.Builder next = qos.toBuilder();
    for (QosTresLimit limit : QosTresLimit.ALL) {
      TresAmounts hundredths = limit.of(qos);
      if (hundredths != null && limit.isPercentageIn(qos)) {
        limit.set(
            next, hundredths.withEach((id, part) -> wanted.test(id) ? inNumber(id, part) : part));
      }
    }
    return next.build();
  }

  private long inNumber(long id, long part) {
    return part == NoVal.INFINITE64
        ? part
        : (Long.compareUnsigned(part, WHOLE) > 0 ? WHOLE : part) * whole(id) / WHOLE;
  }

  private long whole(long id) {
    if (id != TresId.BILLING) {
      return all.of(id);
    }
    if (billing == UNKNOWN) {
      billing = NodeBilling.in(state).ofCluster();
    }
    return billing;
  }
}
