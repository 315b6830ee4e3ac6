package baton.controller.replication.group;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.DivisionProperties;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.Test;

final class ElectionTimeoutsTest {
  private record Configured(
      TimeDuration minRpcTimeout,
      TimeDuration maxRpcTimeout,
      TimeDuration rpcSleepTime,
      TimeDuration rpcSlownessTimeout)
      implements DivisionProperties {}

  private long nanos;
  private boolean isLeaderKnown;
  private final ElectionTimeouts timeouts =
      new ElectionTimeouts(
          new Configured(millis(200), millis(500), millis(25), millis(60_000)),
          () -> isLeaderKnown,
          () -> nanos);

  private static TimeDuration millis(long count) {
    return TimeDuration.valueOf(count, TimeUnit.MILLISECONDS);
  }

  private int boundAfter(int votes, long eachMillis) {
    for (int i = 0; i < votes; i++) {
      nanos += TimeUnit.MILLISECONDS.toNanos(eachMillis);
      timeouts.voteTook(Duration.ofMillis(eachMillis));
    }
    return timeouts.maxRpcTimeoutMs();
  }

  @Test
  void votesThatComeInTimeChangeNothing() {
    assertEquals(500, boundAfter(10, 200));
  }

  @Test
  void oneStallDoublesTheBoundAndNoMore() {
    assertEquals(1000, boundAfter(1, 20_000));
    for (int queued = 19; queued > 0; queued--) {
      timeouts.voteTook(Duration.ofSeconds(queued));
    }
    assertEquals(1000, timeouts.maxRpcTimeoutMs());
  }

  @Test
  void theBoundGrowsUntilFourVotesFitIntoItOrToHalfAMinute() {
    assertEquals(8000, boundAfter(10, 1500));
    assertEquals(30_000, boundAfter(10, 20_000));
    assertEquals(200, timeouts.minRpcTimeoutMs());
  }

  @Test
  void theNextFailoverBeginsWithTheConfiguredBound() {
    assertEquals(8000, boundAfter(10, 1500));
    isLeaderKnown = true;
    assertEquals(500, boundAfter(1, 1500));
    isLeaderKnown = false;
    assertEquals(500, timeouts.maxRpcTimeoutMs());
  }
}
