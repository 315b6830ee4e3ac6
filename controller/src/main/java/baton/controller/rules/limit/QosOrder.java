package baton.controller.rules.limit;

import baton.controller.model.Accounting;
import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.Qos;
import baton.controller.model.accounting.QosId;
import baton.controller.model.flag.QosFlag;
import baton.protocol.type.NoVal;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** The QOS that limit a job, the one whose limits come first before the other. */
public final class QosOrder {
  private QosOrder() {}

  public static List<Qos> of(ClusterState state, PartitionName partition, QosId qos) {
    Accounting accounting = state.accounting();
    Qos own = accounting.qos().get(qos).orElse(null);
    Qos partitions =
        state
            .partitions()
            .get(partition)
            .map(Partition::qos)
            .flatMap(accounting::qos)
            .filter(one -> !one.id().equals(qos))
            .orElse(null);
    boolean ownFirst = own != null && QosFlag.OVER_PARTITION_QOS.isIn(own.flags());
    Stream<Qos> order = ownFirst ? Stream.of(own, partitions) : Stream.of(partitions, own);
    return order.filter(Objects::nonNull).toList();
  }

  /** The UsageFactor of a job's own QOS; 1 if it has none. A partition's QOS does not count. */
  public static double usageFactor(Accounting accounting, QosId qos) {
    Qos own = accounting.qos().get(qos).orElse(null);
    return own != null && own.usageFactor() >= 0 ? own.usageFactor() : 1;
  }

  /** True for a limit that is one. */
  public static boolean isSet(long limit) {
    return limit != NoVal.INFINITE && limit != NoVal.NO_VAL;
  }

  /** True if a partition's QOS= names this one. */
  public static boolean isOf(ClusterState state, Partition partition, Qos qos) {
    return state.facts().format().atLeast(Format.V5)
        ? qos.name().equalsIgnoreCase(partition.qos())
        : qos.name().equals(partition.qos());
  }
}
