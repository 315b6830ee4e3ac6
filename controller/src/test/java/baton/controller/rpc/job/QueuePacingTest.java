package baton.controller.rpc.job;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class QueuePacingTest {
  private long nanos = -5;
  private final QueuePacing pacing = new QueuePacing(() -> nanos);

  @Test
  void aShortQueueMakesNobodyWait() {
    pacing.made(50_000);

    assertEquals(Duration.ZERO, pacing.rest());
  }

  @Test
  void theRestGrowsWithTheAnswerUpToALimitAndPasses() {
    pacing.made(1_000_000);
    assertEquals(Duration.ofMillis(100), pacing.rest());

    pacing.made(100_000_000);
    nanos += Duration.ofMillis(50).toNanos();
    assertEquals(Duration.ofMillis(200), pacing.rest());

    nanos += Duration.ofSeconds(1).toNanos();
    assertEquals(Duration.ZERO, pacing.rest());
  }
}
