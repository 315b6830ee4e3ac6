package baton.controller.replication.leadership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** While a replica lags, it keeps no more than those who wait for it. */
final class AppliedIndexTest {
  private static final int MOST = 100;

  private final AppliedIndex applied = new AppliedIndex(MOST);

  @Test
  void whoHasGivenUpIsForgotten() {
    for (int i = 0; i < 10 * MOST; i++) {
      AppliedIndex.Waiter reader = applied.await(i % 3);
      assertFalse(reader.reached().isDone());
      applied.forget(reader);
    }
    assertEquals(0, applied.waiting());
  }

  @Test
  void moreThanMayWaitAreRefusedAtOnce() {
    List<CompletableFuture<Void>> readers = new ArrayList<>();
    for (int i = 0; i < 2 * MOST; i++) {
      readers.add(applied.await(7).reached());
    }
    assertEquals(MOST, applied.waiting());
    assertTrue(readers.get(MOST).isCompletedExceptionally());
    applied.reached(7);
    assertEquals(0, applied.waiting());
    assertTrue(readers.get(0).isDone() && !readers.get(0).isCompletedExceptionally());
    applied.reached(8);
    assertTrue(applied.await(8).reached().isDone(), "there is room again");
  }

  @Test
  void whoNeedNotWaitIsLetThroughHoweverManyDo() {
    applied.reached(5);
    for (int i = 0; i < MOST; i++) {
      var _ = applied.await(9);
    }
    CompletableFuture<Void> reader = applied.await(5).reached();
    assertTrue(reader.isDone() && !reader.isCompletedExceptionally());
  }
}
