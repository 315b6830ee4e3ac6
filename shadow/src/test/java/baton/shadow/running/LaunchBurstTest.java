package baton.shadow.running;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.protocol.message.SchedulingStatistics;
import java.time.Duration;
import java.util.Optional;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

final class LaunchBurstTest {
  private int looks;
  private int told;
  private Duration waited = Duration.ZERO;

  private boolean await(IntFunction<SchedulingStatistics.Builder> atLook)
      throws InterruptedException {
    return LaunchBurst.awaitEnd(
        () -> Optional.ofNullable(atLook.apply(looks++)).map(SchedulingStatistics.Builder::build),
        time -> waited = waited.plus(time),
        () -> told++);
  }

  @Test
  void messagesToADeadNodeAreNoBurst() throws InterruptedException {
    assertTrue(await(look -> SchedulingStatistics.builder().agentQueueSize(7).agentCount(1)));
    assertEquals(2, looks);
    assertEquals(0, told);
  }

  @Test
  void launchesOfJobsThatHaveStartedAreWaitedFor() throws InterruptedException {
    assertTrue(
        await(look ->
            SchedulingStatistics.builder()
                .jobsStarted(128)
                .agentQueueSize(Math.max(0, 100 - 20 * look))));
    assertEquals(7, looks);
    assertEquals(1, told);
  }

  @Test
  void aClusterThatNeverRestsIsNotWaitedForLong() throws InterruptedException {
    assertFalse(await(look -> SchedulingStatistics.builder().jobsStarted(look)));
    assertEquals(LaunchBurst.LONGEST_WAIT, waited);
  }

  @Test
  void aSlurmctldThatDoesNotTellIsNotWaitedFor() throws InterruptedException {
    assertTrue(await(look -> null));
    assertEquals(Duration.ZERO, waited);
  }
}
