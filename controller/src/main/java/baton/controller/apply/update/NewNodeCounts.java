package baton.controller.apply.update;

import baton.controller.command.JobChanges;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.placement.NodeCounts;
import baton.controller.rules.placement.UnrolledRanges;
import baton.protocol.error.SlurmError;
import java.util.Optional;

/**
 * What an update makes of a job's list of node counts, once its least and most nodes are settled.
 *
 * <p>Source of the behaviour: 23.02-26.05 src/slurmctld/job_mgr.c.
 */
final class NewNodeCounts {
  private NewNodeCounts() {}

  /** A list lasts as long as the least and the most nodes that it came with. */
  static void dropOutdated(Job job, JobRequest.Builder request) {
    JobRequest before = job.request();
    if (before.nodeCounts() == null) {
      return;
    }
    JobRequest now = request.build();
    if (now.minNodes() != before.minNodes() || now.maxNodes() != before.maxNodes()) {
      request.nodeCounts(null);
    }
  }

  private static SlurmError unroll(ClusterState state, JobRequest.Builder request) {
    JobRequest unrolled = UnrolledRanges.of(state, request.build());
    if (unrolled == null) {
      return SlurmError.ESLURM_INVALID_NODE_COUNT;
    }
    request.nodeCounts(unrolled.nodeCounts());
    return null;
  }

  /** Null if no list is wanted, or it was taken. */
  static SlurmError take(
      ClusterState state, Job job, JobChanges wanted, JobRequest.Builder request) {
    if (wanted.nodeCounts() == null) {
      return JobLifecycle.isPending(job) ? unroll(state, request) : null;
    }
    if (!JobLifecycle.isPending(job)) {
      return SlurmError.ESLURM_JOB_NOT_PENDING;
    }
    JobRequest now = request.build();
    if (now.minNodes() == 0 || now.maxNodes() == 0 || now.maxNodes() > NodeCounts.MOST) {
      return SlurmError.ESLURM_INVALID_NODE_COUNT;
    }
    Optional<NodeCounts> counts = NodeCounts.read(wanted.nodeCounts(), (int) now.maxNodes());
    counts.ifPresent(listed -> request.nodeCounts(listed.text()));
    return counts.isPresent() ? null : SlurmError.ESLURM_INVALID_NODE_COUNT;
  }
}
