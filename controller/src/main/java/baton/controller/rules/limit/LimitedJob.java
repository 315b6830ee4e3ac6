package baton.controller.rules.limit;

import baton.controller.model.Association;
import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.Job;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.Qos;
import baton.controller.model.flag.QosFlag;
import baton.controller.rules.SelectPlugin;
import baton.controller.rules.fit.LinearFit;
import baton.protocol.type.NoVal;
import java.util.List;

/**
 * A job as limits see it in one partition.
 *
 * @param association whom it counts for; null if that is gone
 * @param qos those that limit it, the one whose limits come first before the other
 * @param minutes how long it may run, as far as limits count that
 * @param usageFactor what its QOS makes of each minute
 * @param sharesWholeNodes whether select/linear lets other jobs use the devices that it leaves
 */
record LimitedJob(
    Job job,
    Association association,
    List<Qos> qos,
    long minutes,
    double usageFactor,
    boolean sharesWholeNodes) {

  static LimitedJob of(LimitLedger books, Job job, PartitionName partition) {
    Partition there = books.state().partitions().get(partition).orElse(null);
    return of(books, job, partition, minutes(job, there));
  }

  /** The same if it may run for so many minutes. */
  static LimitedJob of(LimitLedger books, Job job, PartitionName partition, long limitMinutes) {
    ClusterState state = books.state();
    Qos own = state.accounting().qos().get(job.qosId()).orElse(null);
    double factor = QosOrder.usageFactor(state.accounting(), job.qosId());
    long minutes = limitMinutes;
    boolean counts = own != null && QosFlag.USAGE_FACTOR_SAFE.isIn(own.flags());
    if (counts && (minutes != NoVal.INFINITE || factor < 1)) {
      minutes = (long) (minutes * factor);
    }
    return new LimitedJob(
        job,
        state.accounting().associations().get(job.associationId()).orElse(null),
        books.qos(partition, job.qosId()),
        minutes,
        factor,
        sharesWholeNodes(state, job, partition));
  }

  private static boolean sharesWholeNodes(ClusterState state, Job job, PartitionName partition) {
    // FitRule.LINEAR_HAS_ITS_OWN_FIT
    return SelectPlugin.isLinear(state.config())
        && state.facts().format().atLeast(Format.V5)
        && state
            .partitions()
            .get(partition)
            .filter(there -> LinearFit.jobsPerNode(job.request(), there) > 1)
            .isPresent();
  }

  /** The same with no more minutes than it may really run. */
  LimitedJob withoutFactor(Partition partition) {
    return new LimitedJob(
        job,
        association,
        qos,
        Math.min(minutes, minutes(job, partition)),
        usageFactor,
        sharesWholeNodes);
  }

  /** As long as the job may run: its limit, or the partition's. */
  static long minutes(Job job, Partition partition) {
    if (job.timeLimitMinutes() != NoVal.NO_VAL || partition == null) {
      return job.timeLimitMinutes();
    }
    boolean hasDefault = partition.defaultTimeMinutes() != NoVal.NO_VAL;
    return hasDefault ? partition.defaultTimeMinutes() : partition.maxTimeMinutes();
  }

  /** True for its own association, and not for those above. */
  boolean isOwn(Association one) {
    return one.id().equals(job.associationId());
  }

  String account() {
    return association == null ? null : association.account();
  }

  /** A QOS whose usage counts nothing lets jobs start whatever was used. */
  boolean isFree() {
    return usageFactor == 0;
  }

  /** What the first QOS that says so makes of limits of associations; 0 for nothing. */
  double limitFactor() {
    return limitFactor(qos);
  }

  static double limitFactor(List<Qos> qos) {
    for (Qos one : qos) {
      if (one.limitFactor() > 0 && one.limitFactor() < NoVal.NO_VAL) {
        return one.limitFactor();
      }
    }
    return 0;
  }
}
