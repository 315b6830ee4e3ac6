package baton.agent.slurm;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class SlurmdReloadsTest {
  private static final long MINUTE = Duration.ofMinutes(1).toNanos();
  private final SlurmdReloads reloads = new SlurmdReloads();

  @Test
  void aSignalDuringAHandoverIsRepeatedOnce() {
    reloads.signalled(7, 0);
    reloads.signalled(7, 1);
    assertFalse(reloads.wasLost(pid -> pid == 7), "22.05 reloads in the same process");
    assertTrue(reloads.wasLost(pid -> pid == 8));
    reloads.signalled(8, 2);
    assertFalse(reloads.wasLost(pid -> pid == 9));
  }

  @Test
  void aSuccessorGetsTimeToWriteItsPidFile() {
    assertFalse(reloads.maySoonRun(0));
    reloads.signalled(7, 0);
    assertTrue(reloads.maySoonRun(1));
    assertFalse(reloads.maySoonRun(MINUTE));
  }

  @Test
  void eachReloadWaitsALimitedTimeForCompletingJobs() {
    assertTrue(reloads.keepWaiting(0));
    assertTrue(reloads.keepWaiting(4 * MINUTE));
    assertFalse(reloads.keepWaiting(5 * MINUTE));
    reloads.signalled(7, 5 * MINUTE);
    assertTrue(reloads.keepWaiting(6 * MINUTE));
  }

  @Test
  void aChangeThatWasUndoneDoesNotShortenTheNextWait() {
    assertTrue(reloads.keepWaiting(0));
    reloads.cancelWait();
    assertTrue(reloads.keepWaiting(6 * MINUTE));
  }
}
