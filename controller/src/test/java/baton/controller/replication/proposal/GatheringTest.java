package baton.controller.replication.proposal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.replication.leadership.Leadership;
import java.time.Duration;
import org.apache.ratis.protocol.RaftPeerId;
import org.junit.jupiter.api.Test;

final class GatheringTest {
  private static final Leadership OWN = new Leadership(RaftPeerId.valueOf("a"), 1, true);

  private long nanos;
  private final PendingCommands<String> pending =
      new PendingCommands<>(1, 100, 1000, () -> nanos, Runnable::run);

  /** The entry that goes after so many more commands; null if none does. */
  private PendingEntry<String> after(int commands) {
    for (int i = 0; i < commands; i++) {
      pending.tryAdd(
          LogFrame.Kind.COMMAND,
          new byte[1],
          PendingCommand.Reach.OWN_TERM,
          Long.MAX_VALUE,
          Runnable::run);
    }
    return pending.tryBegin(OWN);
  }

  @Test
  void aLoneClientWaitsForNobody() {
    PendingEntry<String> first = after(1);
    assertNull(after(1));
    assertTrue(pending.arrived(first).isEmpty());
    assertEquals(1, after(0).commands().size());
  }

  @Test
  void anEntryGoesAsSoonAsTheCrowdIsBack() {
    assertTrue(pending.arrived(after(8)).isPresent());
    assertNull(after(7));
    assertEquals(8, after(1).commands().size());
  }

  @Test
  void aCrowdThatDoesNotComeBackIsNotWaitedForLong() {
    Duration gathering = pending.arrived(after(8)).orElseThrow();
    assertNull(after(1));
    nanos += gathering.toNanos();
    assertTrue(pending.arrived(after(0)).isEmpty());
  }
}
