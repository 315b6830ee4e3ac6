package baton.controller.rules.limit;

import baton.controller.model.ClusterState;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.Qos;
import baton.controller.model.accounting.TresAmounts;
import baton.controller.model.resource.Tres;
import baton.controller.rules.tres.ConfiguredTres;
import baton.controller.rules.tres.OtherTres;
import baton.protocol.type.NoVal;

/**
 * Limits of a QOS that is Relative, in numbers: so many hundredths of what the cluster has, or the
 * partition where it is the partition's QOS.
 *
 * <p>Source of the behaviour: 23.11-26.05 src/common/assoc_mgr.c.
 */
final class RelativeLimits {
  private static final long WHOLE = 100;

  private final Amounts all;

  private RelativeLimits(Tres all, OtherTres others) {
    this.all = Amounts.of(all, others, all.cpus());
  }

  static Qos of(ClusterState state, PartitionName name, Qos qos) {
    Partition partition = state.partitions().get(name).orElse(null);
    boolean ofPartition = partition != null && QosOrder.isOf(state, partition, qos);
    Tres all =
        ofPartition ? ConfiguredTres.ofPartition(state, name) : ConfiguredTres.ofCluster(state);
    return new RelativeLimits(all, OtherTres.all(state)).inNumbers(qos);
  }

  private Qos inNumbers(Qos qos) {
    return qos.toBuilder()
        .groupTres(inNumbers(qos.groupTres()))
        .groupTresMinutes(inNumbers(qos.groupTresMinutes()))
        .groupTresRunMinutes(inNumbers(qos.groupTresRunMinutes()))
        .maxTresPerJob(inNumbers(qos.maxTresPerJob()))
        .maxTresPerNode(inNumbers(qos.maxTresPerNode()))
        .maxTresPerAccount(inNumbers(qos.maxTresPerAccount()))
        .maxTresPerUser(inNumbers(qos.maxTresPerUser()))
        .maxTresMinutesPerJob(inNumbers(qos.maxTresMinutesPerJob()))
        .maxTresRunMinutesPerAccount(inNumbers(qos.maxTresRunMinutesPerAccount()))
        .maxTresRunMinutesPerUser(inNumbers(qos.maxTresRunMinutesPerUser()))
        .minTresPerJob(inNumbers(qos.minTresPerJob()))
        .build();
  }

  private TresAmounts inNumbers(TresAmounts hundredths) {
    return hundredths == null
        ? null
        : hundredths.withEach((id, part) ->
            part == NoVal.INFINITE64
                ? part
                : (Long.compareUnsigned(part, WHOLE) > 0 ? WHOLE : part) * all.of(id) / WHOLE);
  }
}
