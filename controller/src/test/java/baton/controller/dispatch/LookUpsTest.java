package baton.controller.dispatch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import baton.controller.conf.NameServiceFailure;
import baton.controller.dispatch.names.LookUps;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A name service that hangs keeps nobody waiting for ever. */
final class LookUpsTest {
  private static final long ALICE = 1;
  private static final long BOB = 2;

  private final HandTime time = new HandTime();
  private final CountDownLatch answers = new CountDownLatch(1);
  private final ExecutorService threads = LookUps.threads();
  private volatile long hangsFor;
  private Duration patience = Duration.ofMinutes(5);
  private final LookUps<Long, String> names =
      new LookUps<>(this::find, time, () -> patience, threads);

  private String find(long user, String before) {
    if (user == hangsFor) {
      try {
        answers.await();
      } catch (InterruptedException stopped) {
        Thread.currentThread().interrupt();
      }
    }
    return "user" + user;
  }

  private String ask(long user) {
    return names.of(user).join();
  }

  @AfterEach
  void stop() {
    answers.countDown();
    threads.shutdownNow();
  }

  @Test
  void whoIsNotKnownIsToldToTryAgainAndOthersAreAnswered() {
    hangsFor = ALICE;
    patience = Duration.ofMillis(1);
    CompletionException silent = assertThrows(CompletionException.class, () -> ask(ALICE));
    assertInstanceOf(NameServiceFailure.class, silent.getCause());
    patience = Duration.ofMinutes(5);
    assertEquals("user" + BOB, ask(BOB));
    answers.countDown();
    assertEquals("user" + ALICE, ask(ALICE));
  }

  @Test
  void whoWasKnownIsTakenAsHeWas() {
    assertEquals("user" + ALICE, ask(ALICE));
    time.pass(Duration.ofHours(1));
    hangsFor = ALICE;
    patience = Duration.ofMillis(1);
    assertEquals("user" + ALICE, ask(ALICE));
  }

  @Test
  void theLastAnswerOutlivesItsExpiry() {
    assertEquals(Optional.empty(), names.last(ALICE));
    String answer = ask(ALICE);
    time.pass(Duration.ofHours(1));
    hangsFor = ALICE;
    assertEquals(Optional.of(answer), names.last(ALICE));
  }

  /** Each scrape of the metrics asks for up to 200 users, however long the outage lasts. */
  @Test
  void aLookUpThatHangsForgetsThoseWhoGaveUp() throws InterruptedException {
    hangsFor = ALICE;
    patience = Duration.ofMillis(20);
    WeakReference<Throwable> timeout =
        new WeakReference<>(
            assertThrows(CompletionException.class, () -> ask(ALICE)).getCause().getCause());
    for (int round = 0; round < 50 && timeout.get() != null; round++) {
      Thread.sleep(10);
      System.gc();
    }
    assertNull(timeout.get());
  }

  @Test
  void tooManyLookUpsAreRefused() {
    LookUps<Long, String> full =
        new LookUps<>(
            this::find,
            time,
            () -> patience,
            work -> {
              throw new RejectedExecutionException("planted");
            });
    CompletionException refused =
        assertThrows(CompletionException.class, () -> full.of(ALICE).join());
    assertInstanceOf(NameServiceFailure.class, refused.getCause());
  }
}
