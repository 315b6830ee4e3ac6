package baton.agent.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ClockDifferenceTest {
  @ParameterizedTest
  @CsvSource({"7000,3000", "10100,0", "19900,0", "23000,-3000"})
  void aSlowAnswerIsNoWrongClock(long leader, long ahead) {
    assertEquals(ahead, MachineHealth.clockAheadMillis(10_000, leader, 20_000));
  }
}
