package baton.controller.clock;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class BackgroundTest {
  @Test
  void slowStagesDoNotHoldUpAnother() throws Exception {
    Background.widenCommonPool();
    int slow = Background.LEAST_COMMON_THREADS - 1;
    // The pool would add a thread for one that waits in join(), but not for one that computes.
    Semaphore done = new Semaphore(0);
    try {
      for (int i = 0; i < slow; i++) {
        var _ = CompletableFuture.runAsync(done::acquireUninterruptibly);
      }
      assertEquals("ran", CompletableFuture.supplyAsync(() -> "ran").get(2, TimeUnit.MINUTES));
    } finally {
      done.release(slow);
    }
  }
}
