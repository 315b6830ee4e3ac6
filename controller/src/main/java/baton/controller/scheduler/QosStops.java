package baton.controller.scheduler;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.Partition;
import baton.controller.model.Qos;
import baton.controller.model.accounting.QosId;
import baton.controller.model.accounting.TresAmounts;
import baton.controller.rules.limit.QosOrder;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;

/**
 * With assoc_limit_stop, a job at a group limit of a QOS keeps backfill from starting later jobs of
 * that QOS. Small jobs would otherwise use the limit up for ever. Lives within one planning.
 */
final class QosStops {
  private final ClusterState snapshot;
  private final Set<QosId> stopped = new HashSet<>();

  QosStops(ClusterState snapshot) {
    this.snapshot = snapshot;
  }

  /** Notes that only this limit keeps a job from starting. */
  void add(Job job, Partition partition, JobReason limit) {
    if (limit.limit().startsWith("QOSGrp")) {
      stopped.add(
          QosOrder.of(snapshot, partition.name(), job.qosId()).stream()
              .filter(QosStops::hasGroupLimit)
              .map(Qos::id)
              .findFirst()
              .orElse(job.qosId()));
    }
  }

  boolean stops(Job job, Partition partition) {
    return !stopped.isEmpty()
        && QosOrder.of(snapshot, partition.name(), job.qosId()).stream()
            .anyMatch(qos -> stopped.contains(qos.id()));
  }

  private static boolean hasGroupLimit(Qos qos) {
    return QosOrder.isSet(qos.groupJobs())
        || QosOrder.isSet(qos.groupWallMinutes())
        || Stream.of(qos.groupTres(), qos.groupTresMinutes(), qos.groupTresRunMinutes())
            .anyMatch(amounts -> !TresAmounts.NONE.equals(amounts));
  }
}
