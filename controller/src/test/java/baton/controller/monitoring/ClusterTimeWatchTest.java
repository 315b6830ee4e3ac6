package baton.controller.monitoring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class ClusterTimeWatchTest {
  private Duration ahead = Duration.ZERO;
  private final ClusterTimeWatch watch = new ClusterTimeWatch(() -> ahead);

  @Test
  void itWarnsFromAMinuteOnUntilTheClockHasCaughtUp() {
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    watch.bindTo(registry);
    assertEquals("", standingAt(59));
    String warning = standingAt(3600);
    assertTrue(warning.startsWith("time: the cluster's time is 3600 s ahead"), warning);
    assertEquals(3600, registry.get("baton.time.ahead").gauge().value());
    assertTrue(standingAt(20).contains(" 20 s ahead"));
    assertEquals("", standingAt(0));
    assertEquals(0, registry.get("baton.time.ahead").gauge().value());
  }

  private String standingAt(long seconds) {
    ahead = Duration.ofSeconds(seconds);
    watch.doWork();
    return watch.standing();
  }
}
