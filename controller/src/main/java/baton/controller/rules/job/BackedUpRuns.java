package baton.controller.rules.job;

import baton.controller.model.ClusterFacts;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.rules.node.UnknownWork;

/** Jobs of a restored backup of which the nodes and slurmdbd may know more than the state. */
public final class BackedUpRuns {
  /** What is said of a job that waited when the backup was made. */
  public static final String IN_DOUBT = "restored from a backup: it may have run since";

  private BackedUpRuns() {}

  /** Whether it may have been requeued since the backup, and run on this node now. */
  public static boolean mayHaveMovedTo(ClusterFacts facts, Job job, NodeName node) {
    return beganBefore(facts, job)
        && !JobLifecycle.isPending(job)
        && job.allocation().stream()
            .flatMap(allocation -> allocation.nodes().stream())
            .noneMatch(share -> share.node().equals(node));
  }

  /** Whether slurmdbd's record of it may be truer than any that the state could give. */
  public static boolean isKnownBetter(ClusterFacts facts, Job job) {
    boolean isGuessed =
        job.state() == JobState.TIMEOUT
            || job.state() == JobState.CANCELLED
            || (job.state() == JobState.NODE_FAIL && job.failedNode() == null);
    return (job.restored() && isGuessed) || isInDoubt(facts, job);
  }

  /** Whether a job that has ended here may have ended otherwise since the backup. */
  static boolean isOutcomeUnknown(ClusterFacts facts, Job job) {
    boolean isReported =
        job.state() == JobState.COMPLETE
            || job.state() == JobState.FAILED
            || job.state() == JobState.OUT_OF_MEMORY;
    return !isReported && (job.restored() || isInDoubt(facts, job));
  }

  /** Whether it waited when the backup was made, and nobody has released it since. */
  public static boolean isInDoubt(ClusterFacts facts, Job job) {
    return facts.restoredAt() != null && IN_DOUBT.equals(job.stateDescription());
  }

  /**
   * Whether a scrontab job may have a run from before the restore on this node. Such a job has no
   * hold to show that.
   */
  public static boolean isCronInDoubt(ClusterFacts facts, Job job, Node node) {
    return facts.restoredAt() != null
        && Cron.isOf(job)
        && (UnknownWork.mayRunOn(facts, node)
            || (JobLifecycle.isPending(job) && !job.submitTime().isAfter(facts.restoredAt())));
  }

  private static boolean beganBefore(ClusterFacts facts, Job job) {
    return facts.restoredAt() != null
        && job.startTime() != null
        && job.startTime().isBefore(facts.restoredAt());
  }
}
