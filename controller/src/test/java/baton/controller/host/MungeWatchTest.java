package baton.controller.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.dispatch.HandTime;
import baton.controller.replication.identity.Trust;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a controller does while munged is away on its host. */
final class MungeWatchTest {
  private final HandTime time = new HandTime();
  private final List<String> done = new ArrayList<>();
  private boolean runs = true;

  private final Trust munged =
      new Trust() {
        @Override
        public String seal(byte[] payload, long reader) throws IOException {
          if (!runs) {
            throw new IOException("no socket");
          }
          return "sealed";
        }

        @Override
        public Opened open(String sealed) {
          throw new UnsupportedOperationException();
        }

        @Override
        public long slurmUser() {
          return 0;
        }
      };

  private final MungeWatch watch =
      new MungeWatch(
          munged, time, away -> done.add(away ? "close" : "open"), () -> done.add("hand over"));

  private void look(int times, boolean running) {
    runs = running;
    for (int i = 0; i < times; i++) {
      watch.look();
    }
  }

  @Test
  void singleFailuresChangeNothing() {
    look(1, false);
    look(1, true);
    look(1, false);
    assertEquals(List.of(), done);
  }

  @Test
  void theOthersServeUntilItIsBack() {
    look(5, false);
    assertEquals(List.of("close", "hand over"), done);
    assertTrue(watch.isAway());
    assertEquals("waits for munged: no socket\n", watch.standing());
    time.pass(Duration.ofSeconds(30));
    look(5, false);
    look(2, true);
    assertEquals(List.of("close", "hand over", "hand over", "open"), done);
    assertFalse(watch.isAway());
    assertEquals("", watch.standing());
  }
}
