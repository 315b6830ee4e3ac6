package baton.controller.rpc.handler;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import baton.controller.apply.Fixture;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class BulkReadsTest {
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
}
