package baton.shadow;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.shadow.compare.Decisions;
import baton.shadow.record.RecordedDays;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What was decided by Baton's own scheduler is decided alike when it is played again. */
final class PlaybackTest {
  @Test
  void theSameSchedulerDecidesTheSame(@TempDir Path data) throws IOException {
    long jobs = RecordedDays.write(data, Duration.ofHours(6), 100);
    List<Duration> left = new ArrayList<>();
    Decisions decisions = Playback.of(data, left::add).decisions();
    assertEquals(Duration.ZERO, left.getLast());
    assertTrue(decisions.all().started() > jobs * 9 / 10, decisions::toString);
    assertTrue(decisions.all().waitedSeconds() > decisions.all().started(), "some wait");
    assertEquals(0, decisions.earlier(), decisions::toString);
    assertEquals(0, decisions.later(), decisions::toString);
    assertEquals(decisions.all().waitedSeconds(), decisions.all().wouldHaveWaitedSeconds());
    assertEquals(decisions.utilisation(), decisions.wouldHaveUtilisation(), 0.5);
  }
}
