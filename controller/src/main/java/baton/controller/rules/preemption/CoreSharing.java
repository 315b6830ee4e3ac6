package baton.controller.rules.preemption;

import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.JobRequest;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.flag.OverSubscribeFlag;
import baton.controller.model.flag.ShareMode;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.PreemptType;
import baton.controller.rules.SelectPlugin;
import baton.controller.rules.gang.Gang;
import baton.protocol.type.Behaviour;

/**
 * Decides which partitions' cores an oversubscribing job may get under select/cons_tres without
 * gang scheduling (ADR 0085). The scheduler and the guard of invariant I3 both ask here.
 *
 * <p>Source of the behaviour: 22.05 src/plugins/select/cons_common/job_test.c, 24.11-26.05
 * src/plugins/select/cons_tres/job_test.c.
 */
public final class CoreSharing {
  private CoreSharing() {}

  /** True if a job that starts in this partition shares cores with jobs of others. */
  public static boolean crossesPartitions(
      ClusterState state, JobRequest request, Partition partition) {
    return oversubscribes(request.shareMode(), partition) && applies(state);
  }

  /** FORCE:1 lets other partitions in, but overrides no job's wish to be alone. */
  private static boolean oversubscribes(int shareMode, Partition partition) {
    boolean hasRows = OverSubscribeFlag.jobCount(partition.maxShare()) > 1;
    return OverSubscribeFlag.FORCE.isIn(partition.maxShare())
        ? hasRows || (shareMode != ShareMode.ALONE && shareMode != ShareMode.APART)
        : hasRows && shareMode == ShareMode.SHARED;
  }

  /** FitRule.PARTITIONS_SHARE_CORES. */
  private static boolean applies(ClusterState state) {
    return state.facts().format().atLeast(Format.V5)
        && !Gang.isOn(state)
        && !SelectPlugin.isLinear(state.config());
  }

  /** True if such a job may get the cores of the oversubscribing jobs of the holder. */
  public static boolean lends(ClusterState state, PartitionName holder, Partition taker) {
    Partition other = state.partitions().get(holder).orElse(null);
    if (other == null || holder.equals(taker.name())) {
      return false;
    }
    return PreemptType.of(state) != PreemptType.PARTITION_PRIO
        || (other.priorityTier() <= taker.priorityTier() && !isUnpreemptable(other));
  }

  /** How many of a partition's oversubscribing jobs may hold one core. */
  public static int rows(ClusterState state, Partition partition) {
    boolean isProtected =
        isUnpreemptable(partition)
            && applies(state)
            && PreemptType.of(state) == PreemptType.PARTITION_PRIO
            && !Behaviour.UNPREEMPTABLE_PARTITIONS_OVERSUBSCRIBE.in(
                EmulatedRelease.of(state.config()));
    return isProtected ? 1 : OverSubscribeFlag.jobCount(partition.maxShare());
  }

  private static boolean isUnpreemptable(Partition partition) {
    return partition.preemptMode() == PreemptMode.OFF.bit();
  }
}
