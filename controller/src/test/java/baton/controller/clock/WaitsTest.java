package baton.controller.clock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

final class WaitsTest {
  private final CompletableFuture<String> work = new CompletableFuture<>();

  @Test
  void theWorkKeepsOnlyThoseWhoStillWait() {
    CompletableFuture<String> patient = Waits.on(work);
    for (int i = 0; i < 10; i++) {
      Waits.on(work).complete("older answer");
      Waits.on(work).completeExceptionally(new TimeoutException());
    }
    assertEquals(1, work.getNumberOfDependents());
    assertFalse(patient.isDone());

    work.complete("answer");
    assertEquals("answer", patient.getNow(null));
    assertEquals("answer", Waits.on(work).getNow(null));
  }

  @Test
  void aFailureReachesThoseWhoWait() {
    CompletableFuture<String> wait = Waits.on(work);
    RuntimeException planted = new IllegalStateException("planted");
    work.completeExceptionally(planted);
    assertSame(planted, assertThrows(CompletionException.class, () -> wait.getNow("")).getCause());
  }
}
