package baton.controller.dispatch.node;

import baton.controller.clock.Pause;
import baton.controller.model.ClusterState;
import baton.controller.model.Effect;
import baton.controller.model.Job;
import baton.controller.model.NodeName;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.job.LaunchState;
import baton.controller.rules.node.NodeLifecycle;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Orders that slurmctld would not send again: marked launches, suspensions and resumes. A handback
 * lets the leader deliver them first. Any member can tell them from its state.
 */
public final class OrdersInTransit {
  /** Those that are left then are for nodes whose silence is not known yet. */
  private static final Duration WITHOUT_PROGRESS = Duration.ofSeconds(6);

  /** Users wait meanwhile, but a job that is cut off may fail. */
  private static final Duration AT_MOST = Duration.ofSeconds(15);

  private static final long LOOK_MILLIS = 20;

  private OrdersInTransit() {}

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
    return state.effects().values().stream().filter(effect -> isAwaited(state, effect)).count();
  }

  private static boolean isAwaited(ClusterState state, Effect effect) {
    return switch (effect.kind()) {
      case LAUNCH_BATCH ->
          state.jobs().get(effect.jobId()).stream()
              .anyMatch(job -> job.launchState() == LaunchState.SENDING && !isInDoubt(state, job));
      case SUSPEND_JOB, RESUME_JOB ->
          effect.nodes().stream().anyMatch(node -> !isSilent(state, node));
      default -> false;
    };
  }

  private static boolean isInDoubt(ClusterState state, Job job) {
    return job.launchDoubtTime() != null || isSilent(state, job.batchHost());
  }

  private static boolean isSilent(ClusterState state, NodeName name) {
    return state.nodes().get(name).stream()
        .anyMatch(node -> NodeLifecycle.has(node, NodeFlag.NO_RESPOND));
  }
}
