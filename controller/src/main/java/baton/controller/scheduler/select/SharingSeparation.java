package baton.controller.scheduler.select;

import baton.controller.model.ClusterState;
import baton.controller.model.Holding;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.flag.OverSubscribeFlag;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.type.Behaviour;
import baton.protocol.type.NoVal;
import java.util.HashSet;
import java.util.Set;

/**
 * Keeps jobs that oversubscribe and jobs that do not on separate nodes, even if cores are free.
 * Immutable.
 *
 * <p>Source of the behaviour: 22.05 src/plugins/select/cons_common/job_test.c, 24.11-26.05
 * src/plugins/select/cons_tres/job_test.c.
 */
final class SharingSeparation {
  /** Partitions that may give a core to several jobs. */
  private final Set<PartitionName> sharing = new HashSet<>();

  /** With FORCE:1 no core is shared, but the jobs count as oversubscribing. */
  private final Set<PartitionName> forcedToOne = new HashSet<>();

  /** Other partitions take all jobs of these for oversubscribing, even those from before FORCE. */
  private final Set<PartitionName> forced = new HashSet<>();

  private final boolean needsSharingJob;

  SharingSeparation(ClusterState snapshot) {
    for (Partition partition : snapshot.partitions().values()) {
      if (OverSubscribeFlag.FORCE.isIn(partition.maxShare())) {
        forced.add(partition.name());
      }
      if (OverSubscribeFlag.jobCount(partition.maxShare()) > 1) {
        sharing.add(partition.name());
      } else if (OverSubscribeFlag.FORCE.isIn(partition.maxShare())) {
        forcedToOne.add(partition.name());
      }
    }
    this.needsSharingJob =
        Behaviour.ONLY_SHARING_SEPARATES_PARTITIONS.in(EmulatedRelease.of(snapshot.config()));
  }

  /**
   * True if the jobs on a node, in the pool's span of time, keep this one off it. The rule is not
   * symmetric, so a job also stays away if it would keep off a preemptor that has claimed the node.
   */
  boolean keepsOff(NodePool pool, int place, JobRequest request, Partition partition) {
    if (sharing.isEmpty() && forcedToOne.isEmpty()) {
      return false;
    }
    boolean hasSharingJob = false;
    boolean hasPlainJob = false;
    boolean hasOtherSharingPartition = false;
    boolean hasSharingClaim = false;
    for (Occupation occupation : pool.nodes().occupationsOf(place)) {
      if (pool.concerns(occupation) && !occupation.holding().suspended()) {
        PartitionName where = occupation.holding().partition();
        boolean shares = occupation.shares() || wasForced(pool, occupation.holding());
        hasSharingJob |= shares || forced.contains(where);
        hasPlainJob |= !shares;
        hasOtherSharingPartition |=
            !where.equals(partition.name())
                && (sharing.contains(where)
                    || (occupation.isClaim() && sharing.contains(partition.name())));
        hasSharingClaim |= shares && occupation.isClaim();
      }
    }
    if (NodeOffers.sharesCores(pool, request, partition)
        || forcedToOne.contains(partition.name())) {
      return hasPlainJob;
    }
    return hasSharingClaim || (hasOtherSharingPartition && (hasSharingJob || !needsSharingJob));
  }

  /** A running job keeps the mode of its start, even if its partition has changed since. */
  private boolean wasForced(NodePool pool, Holding holding) {
    Job job = pool.nodes().snapshot().jobs().get(holding.jobId()).orElse(null);
    return (job == null || JobLifecycle.isPending(job) || job.startMaxShare() == NoVal.NO_VAL16)
        ? forcedToOne.contains(holding.partition())
        : OverSubscribeFlag.FORCE.isIn(job.startMaxShare())
            && OverSubscribeFlag.jobCount(job.startMaxShare()) == 1;
  }
}
