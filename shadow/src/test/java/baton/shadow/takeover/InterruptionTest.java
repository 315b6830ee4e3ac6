package baton.shadow.takeover;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.shadow.takeover.Interruption.Reply;
import baton.shadow.takeover.Interruption.Runner;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class InterruptionTest {
  @Test
  void aMoveIsUndoneOnceAndThenLeftWhereItIs() {
    Interruption interruption = new Interruption();
    assertDoesNotThrow(interruption::check);
    interruption.leaves("slurmctld");
    assertDoesNotThrow(interruption::check);
    Reply first = interruption.signal();
    assertFalse(first.ends());
    assertTrue(first.text().contains("the cluster goes back to slurmctld"), first.text());
    assertThrows(IOException.class, interruption::check);
    assertDoesNotThrow(interruption::check, "the way back is not interrupted");
    Reply second = interruption.signal();
    assertTrue(second.ends());
    assertTrue(second.text().startsWith("No controller is running this cluster"), second.text());
  }

  /** The boot units must follow the cluster, or nobody runs it after a reboot. */
  @Test
  void whatFollowsAMoveIsDoneOnceBeforeASignalEndsTheCommand() {
    AtomicInteger switched = new AtomicInteger();
    Interruption interruption = new Interruption();
    interruption.owes(Runner.SLURMCTLD, switched::incrementAndGet);
    interruption.leaves("the controllers");
    interruption.arrives(Runner.CONTROLLERS);
    interruption.settle();
    assertEquals(0, switched.get(), "the move was undone");
    interruption.arrives(Runner.SLURMCTLD);
    assertTrue(interruption.signal().ends());
    assertEquals(1, switched.get());
    interruption.settle();
    assertEquals(1, switched.get());
  }
}
