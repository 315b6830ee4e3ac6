package baton.controller.monitoring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.clock.TimeSource;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

final class MemoryWatchTest {
  private double used;
  private long nanos;

  private final TimeSource time =
      new TimeSource() {
        @Override
        public Instant now() {
          return Instant.EPOCH;
        }

        @Override
        public long monotonicNanos() {
          return nanos;
        }
      };

  @Test
  void itWarnsBeforeTheHeapIsFullAndUntilThereIsRoom() throws IOException {
    MemoryWatch watch = new MemoryWatch(() -> used, time);
    assertEquals("", standingAt(watch, 0.80));
    String warning = standingAt(watch, 0.90);
    assertTrue(warning.startsWith("memory: 90 % of the heap") && warning.endsWith("\n"), warning);
    ControllerPages pages = new ControllerPages(time, watch::standing);
    pages.serves(new ControllerPages.Serving(() -> true, () -> "term: 1\n", () -> ""));
    assertEquals("ready\n" + warning + "term: 1\n", readyz(pages));
    assertTrue(standingAt(watch, 0.80).startsWith("memory: 80 %"), "a little room is not enough");
    assertEquals("", standingAt(watch, 0.50));
  }

  @Test
  void theHeapOfThisProcessHasAUse() {
    double now = new MemoryWatch(time).used();
    assertTrue(now >= 0 && now < 1, now + " of it");
  }

  private static String readyz(ControllerPages pages) throws IOException {
    return new String(
        ControllerPagesTest.get(pages, "/readyz").body().toByteArray(), StandardCharsets.UTF_8);
  }

  private String standingAt(MemoryWatch watch, double part) {
    used = part;
    nanos += Duration.ofMinutes(1).toNanos();
    watch.doWork();
    return watch.standing();
  }
}
