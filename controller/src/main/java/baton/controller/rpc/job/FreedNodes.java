package baton.controller.rpc.job;

import baton.controller.model.ClusterState;
import baton.controller.model.Effect;
import baton.controller.model.EffectId;
import baton.controller.model.EffectKind;
import baton.controller.model.Job;
import baton.controller.rpc.handler.Snapshots;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Waits until the nodes that a job has given up take new jobs. slurmctld frees them before it
 * answers the update, so a script may ask for them in its next command. Here they must first
 * confirm that the job is gone. Thread-safe.
 */
final class FreedNodes {
  private static final long LOOK_MILLIS = 50;

  /** A node that is well needs about a second. */
  private static final long LONGEST_MILLIS = 3000;

  private final Snapshots snapshots;
  private final Executor later;

  FreedNodes(Snapshots snapshots) {
    this(snapshots, CompletableFuture.delayedExecutor(LOOK_MILLIS, TimeUnit.MILLISECONDS));
  }

  FreedNodes(Snapshots snapshots, Executor later) {
    this.snapshots = snapshots;
    this.later = later;
  }

  /**
   * Completes when the nodes have confirmed, or well before the client would give up.
   *
   * @param before the state before the update; a fence of that time is not waited for
   */
  CompletionStage<Void> confirmed(ClusterState before, List<Job> updated) {
    ClusterState state = snapshots.current();
    List<EffectId> fences =
        updated.stream()
            .flatMap(job -> state.effectsOf(job.id()).stream())
            .filter(effect -> effect.kind() == EffectKind.ABORT_JOB)
            .map(Effect::id)
            .filter(id -> before.effects().get(id).isEmpty())
            .toList();
    long timeoutMillis = TimeUnit.SECONDS.toMillis(state.config().messageTimeoutSeconds());
    return lifted(fences, Math.min(LONGEST_MILLIS, timeoutMillis / 3) / LOOK_MILLIS);
  }

  private CompletionStage<Void> lifted(List<EffectId> fences, long looksLeft) {
    ClusterState state = snapshots.current();
    if (looksLeft == 0 || fences.stream().allMatch(id -> state.effects().get(id).isEmpty())) {
      return CompletableFuture.completedStage(null);
    }
    return CompletableFuture.supplyAsync(() -> lifted(fences, looksLeft - 1), later)
        .thenCompose(rest -> rest);
  }
}
