package baton.shadow.follow;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How often slurmctld is asked. */
class SlurmctldPollerTest {
  @ParameterizedTest(name = "after {0} ms: {1} s")
  @CsvSource({"2, 10", "60, 30", "500, 60", "3000, 150", "60000, 300"})
  void accountsAreAskedForAsOftenAsSlurmctldDoesNotNotice(long millis, long seconds) {
    assertEquals(
        Duration.ofSeconds(seconds).toNanos(),
        SlurmctldPoller.restAfterAccounts(Duration.ofMillis(millis).toNanos()));
  }
}
