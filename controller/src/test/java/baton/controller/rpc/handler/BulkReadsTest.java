package baton.controller.rpc.handler;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import baton.controller.apply.Fixture;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class BulkReadsTest {
  private static final Duration REST = Duration.ofMillis(500);

  private final Fixture cluster = Fixture.withNodes(1);
  private final Queue<Runnable> readers = new ArrayDeque<>();
  private final BulkReads reads = new BulkReads(cluster::state, cluster::now, readers::add);

  private CompletableFuture<BulkReads.View> ask() {
    return reads.read(view -> view).toCompletableFuture();
  }

  @Test
  void requestsShareAStateOnlyIfItWasReadAfterTheyArrived() {
    CompletableFuture<BulkReads.View> first = ask();
    cluster.accepted(Fixture.batch());
    CompletableFuture<BulkReads.View> second = ask();
    readers.remove().run();
    cluster.pass(5);
    cluster.accepted(Fixture.batch());
    CompletableFuture<BulkReads.View> third = ask();
    readers.forEach(Runnable::run);

    assertSame(first.join(), second.join());
    assertEquals(1, second.join().state().jobs().size());
    assertEquals(2, third.join().state().jobs().size());
  }

  @Test
  void requestsThatRestShareAStateThatWasReadAfterwards() throws InterruptedException {
    BlockingQueue<Runnable> due = new LinkedBlockingQueue<>();
    BulkReads resting = new BulkReads(cluster::state, cluster::now, due::add);
    CompletionStage<BulkReads.View> other = resting.read(view -> view);
    due.take().run();
    CompletionStage<BulkReads.View> first = resting.readAfter(REST, view -> view);
    CompletionStage<BulkReads.View> second = resting.readAfter(REST, view -> view);
    cluster.accepted(Fixture.batch());
    due.take().run();
    cluster.accepted(Fixture.batch());
    CompletionStage<BulkReads.View> late = resting.readAfter(Duration.ofMillis(1), view -> view);
    due.take().run();
    due.take().run();

    assertSame(first.toCompletableFuture().join(), second.toCompletableFuture().join());
    assertEquals(
        List.of(0, 1, 2),
        Stream.of(other, second, late)
            .map(view -> view.toCompletableFuture().join().state().jobs().size())
            .toList());
  }

  /** Several states in one backlog would push each other's answers out of the cache. */
  @Test
  void aBacklogSharesOneStateWhetherOrNotItsRequestsHaveRested() throws InterruptedException {
    BlockingQueue<Runnable> due = new LinkedBlockingQueue<>();
    BulkReads busy = new BulkReads(cluster::state, cluster::now, due::add);
    List<CompletionStage<BulkReads.View>> views = new ArrayList<>();
    List<Runnable> backlog = new ArrayList<>();
    for (int millis : new int[] {0, 1, 0, 1, 0}) {
      views.add(busy.readAfter(Duration.ofMillis(millis), view -> view));
      backlog.add(due.take());
    }
    for (Runnable answer : backlog) {
      cluster.accepted(Fixture.batch());
      answer.run();
    }

    assertEquals(
        List.of(1, 1, 1, 1, 1),
        views.stream()
            .map(view -> view.toCompletableFuture().join().state().jobs().size())
            .toList());
  }
}
