package baton.controller.dispatch.node;

import baton.controller.clock.Pause;
import baton.controller.model.ClusterState;
import baton.controller.model.EffectKind;
import baton.controller.model.Job;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.job.LaunchState;
import baton.controller.rules.node.NodeLifecycle;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Launches that are marked in the log and not answered. slurmctld would take their jobs for running
 * ones, so a handback lets the leader send them first. Any member can tell them from its state.
 */
public final class MarkedLaunches {
  /** Those that are left then are for nodes whose silence is not known yet. */
  private static final Duration WITHOUT_PROGRESS = Duration.ofSeconds(6);

  /** Users wait meanwhile, but a job that is cut off may fail. */
  private static final Duration AT_MOST = Duration.ofSeconds(15);

  private static final long LOOK_MILLIS = 20;

  private MarkedLaunches() {}

  /** Blocks until none is left, or none has been answered for a while. */
  public static void await(Supplier<ClusterState> state, LongSupplier nanoTime)
      throws InterruptedIOException {
    long began = nanoTime.getAsLong();
    long progress = began;
    long fewest = Long.MAX_VALUE;
    for (long left = count(state.get()); left > 0; left = count(state.get())) {
      long now = nanoTime.getAsLong();
      if (left < fewest) {
        fewest = left;
        progress = now;
      }
      if (now - progress > WITHOUT_PROGRESS.toNanos() || now - began > AT_MOST.toNanos()) {
        return;
      }
      Pause.ofMillis(LOOK_MILLIS);
    }
  }

  private static long count(ClusterState state) {
    return state.effects().values().stream()
        .filter(effect -> effect.kind() == EffectKind.LAUNCH_BATCH)
        .flatMap(effect -> state.jobs().get(effect.jobId()).stream())
        .filter(job -> job.launchState() == LaunchState.SENDING && !isInDoubt(state, job))
        .count();
  }

  private static boolean isInDoubt(ClusterState state, Job job) {
    return job.launchDoubtTime() != null
        || state.nodes().get(job.batchHost()).stream()
            .anyMatch(node -> NodeLifecycle.has(node, NodeFlag.NO_RESPOND));
  }
}
