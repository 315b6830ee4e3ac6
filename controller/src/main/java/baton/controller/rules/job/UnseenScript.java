package baton.controller.rules.job;

import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterFacts;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.NodeName;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.flag.PrologFlag;
import baton.controller.model.job.LaunchState;
import baton.controller.rules.node.NodeLifecycle;
import java.time.Duration;
import java.time.Instant;

/**
 * A script that slurmctld may not have sent, or whose end it may not have saved. A node shows no
 * script that waits for a prolog, so on a cluster with prologs its absence proves nothing at first.
 */
public final class UnseenScript {
  /** How long a time limit is deferred at most: a node may answer, and yet never register. */
  public static final Duration ASKED_FOR = Duration.ofMinutes(10);

  private static final long PROLOG_SECONDS = 60;

  private static final long SILENT =
      NodeFlag.NO_RESPOND.bit()
          | NodeFlag.POWERED_DOWN.bit()
          | NodeFlag.POWERING_DOWN.bit()
          | NodeFlag.POWERING_UP.bit()
          | NodeFlag.REBOOT_ISSUED.bit();

  private UnseenScript() {}

  /** Whether its node has still to show it. */
  public static boolean is(Job job) {
    return job.unseen() && job.batchHost() != null && JobLifecycle.isRunningOrGangSuspended(job);
  }

  /** As {@link #is}, where no prolog can hide it: if its node does not show it soon, it is lost. */
  public static boolean isMissed(ClusterConfig config, Job job) {
    return is(job) && !mayHideBehindProlog(config);
  }

  /** Whether a node may have a script and not show it, because a prolog runs first. */
  public static boolean mayHideBehindProlog(ClusterConfig config) {
    return config.hasProlog() || config.prologFlags() != 0;
  }

  /** What a script may need on its node before anybody can see it. */
  public static Duration preparation(ClusterConfig config) {
    return Duration.ofSeconds(
        config.batchStartTimeoutSeconds() + (mayHideBehindProlog(config) ? PROLOG_SECONDS : 0));
  }

  /** Whether slurmctld may have heard of its end, and died before it saved that. */
  public static boolean mayHaveEnded(ClusterFacts facts, Job job) {
    return is(job) && facts.unsavedAt() != null;
  }

  /** Whether a node has not reported the end of the job's prolog, or its report proves nothing. */
  public static boolean mayBeInProlog(Job job, NodeName node) {
    return job.prologRepeated() || job.prologNodes().contains(node);
  }

  /** Whether to wait longer is of no use: its prolog has reported its end, or its time is up. */
  public static boolean isOverdue(ClusterConfig config, Job job, Instant now) {
    boolean reports =
        PrologFlag.ALLOC.isIn(config.prologFlags())
            && !PrologFlag.NO_HOLD.isIn(config.prologFlags());
    return is(job)
        && ((reports && !mayBeInProlog(job, job.batchHost()))
            || (job.endTime() != null && !job.endTime().isAfter(now)));
  }

  /**
   * Whether its node is asked before the job times out. A registration shows the script, or two
   * miss it and the job is lost. So with a launch in doubt, which may take longer to clear than a
   * short job has time. A node that cannot be asked defers nothing.
   */
  public static boolean defersTimeLimit(ClusterState state, Job job) {
    boolean isInDoubt =
        JobLifecycle.isRunningOrGangSuspended(job) && job.launchState() == LaunchState.SENDING;
    return (isInDoubt || (is(job) && job.launchState() == LaunchState.ACCEPTED))
        && state.nodes().get(job.batchHost()).stream()
            .anyMatch(node -> !NodeLifecycle.isDown(node) && !NodeLifecycle.hasAny(node, SILENT));
  }
}
