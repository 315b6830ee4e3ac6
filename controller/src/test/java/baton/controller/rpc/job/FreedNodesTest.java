package baton.controller.rpc.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.command.EffectAnswered;
import baton.controller.command.JobChanges;
import baton.controller.model.ClusterState;
import baton.controller.model.Effect;
import baton.controller.model.EffectKind;
import baton.protocol.type.JobId;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The wait for the nodes that a shrinking job gives up. */
final class FreedNodesTest {
  private final Fixture cluster = Fixture.withNodes(2);
  private final Queue<Runnable> looks = new ArrayDeque<>();
  private final FreedNodes freed = new FreedNodes(cluster::state, looks::add);
  private JobId job;
  private ClusterState whole;

  @BeforeEach
  void shrink() {
    job = cluster.accepted(Fixture.batch().minNodes(2).minCpus(2));
    cluster.schedule();
    whole = cluster.state();
    cluster.update(job, JobChanges.builder().minNodes(1));
  }

  private CompletableFuture<Void> since(ClusterState before) {
    return freed.confirmed(before, List.of(cluster.job(job))).toCompletableFuture();
  }

  @Test
  void itEndsWhenTheNodeHasConfirmed() {
    CompletableFuture<Void> wait = since(whole);
    looks.remove().run();
    assertFalse(wait.isDone());
    for (Effect effect : cluster.state().effectsOf(job)) {
      if (effect.kind() == EffectKind.ABORT_JOB) {
        cluster.apply(
            EffectAnswered.builder()
                .time(cluster.now())
                .effectId(effect.id())
                .nodes(effect.nodes())
                .build());
      }
    }
    looks.remove().run();
    assertTrue(wait.isDone());
  }

  @Test
  void aSilentNodeIsNotWaitedForBeyondThreeSeconds() {
    CompletableFuture<Void> wait = since(whole);
    int count = 0;
    for (; !looks.isEmpty(); count++) {
      looks.remove().run();
    }
    assertEquals(60, count);
    assertTrue(wait.isDone());
  }

  @Test
  void anEarlierFenceDelaysNothing() {
    assertTrue(since(cluster.state()).isDone());
  }
}
