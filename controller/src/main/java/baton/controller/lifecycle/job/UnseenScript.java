package baton.controller.lifecycle.job;

import baton.controller.lifecycle.node.NodeLifecycle;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterFacts;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.LaunchState;
import baton.controller.model.flag.NodeFlag;
import java.time.Duration;
import java.time.Instant;

/**
 * A script that slurmctld may not have sent before its end, on a cluster with prologs. A node shows
 * no script that waits for a prolog, so its absence proves nothing at first.
 */
public final class UnseenScript {
  /** How long a time limit is deferred at most: a node may answer, and yet never register. */
  public static final Duration ASKED_FOR = Duration.ofMinutes(10);

  private static final int ALLOC = 0x1;
  private static final int NO_HOLD = 0x2;

  private static final long SILENT =
      NodeFlag.NO_RESPOND
          | NodeFlag.POWERED_DOWN
          | NodeFlag.POWERING_DOWN
          | NodeFlag.POWERING_UP
          | NodeFlag.REBOOT_ISSUED;

  private UnseenScript() {}

  /** Whether its node has still to show that it was sent. */
  public static boolean is(ClusterFacts facts, Job job) {
    return job.unseen()
        && (facts.unsavedAt() == null || job.mayBeUnsent())
        && job.batchHost() != null
        && JobLifecycle.isRunning(job);
  }

  /** Whether to wait longer is of no use: its prolog has reported its end, or its time is up. */
  public static boolean isOverdue(ClusterConfig config, ClusterFacts facts, Job job, Instant now) {
    boolean reports = (config.prologFlags() & (ALLOC | NO_HOLD)) == ALLOC;
    return is(facts, job)
        && ((reports && !job.prologNodes().contains(job.batchHost()))
            || (job.endTime() != null && !job.endTime().isAfter(now)));
  }

  /**
   * Whether its node is asked before the job times out. A registration shows the script, or two
   * miss it and the job is queued again or held. A node that cannot be asked defers nothing.
   */
  public static boolean defersTimeLimit(ClusterState state, Job job) {
    return is(state.facts(), job)
        && job.launchState() == LaunchState.ACCEPTED
        && state.nodes().get(job.batchHost()).stream()
            .anyMatch(node -> !NodeLifecycle.isDown(node) && !NodeLifecycle.has(node, SILENT));
  }
}
