package baton.controller.replication.proposal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import org.apache.ratis.protocol.ClientId;
import org.junit.jupiter.api.Test;

final class LoggedEntriesTest {
  private final LoggedEntries logged = new LoggedEntries();
  private final ClientId proposer = ClientId.randomId();

  @Test
  void numbersInAnyOrderAreTakenOnce() {
    Random random = new Random(1);
    Set<Long> seen = new HashSet<>();
    for (int i = 0; i < 3000; i++) {
      long number = random.nextInt(1000);
      assertEquals(seen.add(number), logged.add(proposer, number), "number " + number);
    }
    assertTrue(logged.add(ClientId.randomId(), seen.iterator().next()), "another proposer's");
  }

  @Test
  void beyondItsBoundItForgetsGapsAndNoEntry() {
    for (long number = 0; number <= 2L * LoggedEntries.MOST_RANGES; number += 2) {
      logged.add(proposer, number);
    }
    assertFalse(logged.add(proposer, 0));
    assertFalse(logged.add(proposer, 1), "the oldest gap");
    assertFalse(logged.add(proposer, 2));
    assertTrue(logged.add(proposer, 3));
  }

  @Test
  void aProposerThatGoesOnOutlastsThoseThatEnded() {
    ClientId ended = ClientId.randomId();
    logged.add(proposer, 0);
    logged.add(ended, 0);
    for (int number = 1; number <= LoggedEntries.MOST_PROPOSERS; number++) {
      logged.add(ClientId.randomId(), 0);
      logged.add(proposer, number);
    }
    assertTrue(logged.contains(proposer, 0));
    assertFalse(logged.contains(ended, 0));
  }
}
