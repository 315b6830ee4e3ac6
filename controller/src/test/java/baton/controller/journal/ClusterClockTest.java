package baton.controller.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.StateMachine;
import baton.controller.command.TimePassed;
import baton.controller.dispatch.TwoClocks;
import baton.controller.model.ClusterState;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

final class ClusterClockTest {
  private static final Duration HOUR = Duration.ofHours(1);

  private final TwoClocks machine = new TwoClocks();
  private final ClusterClock clock = new ClusterClock(machine);
  private ClusterState state = ClusterState.empty();

  @Test
  void afterACorrectionTheTimeRunsAtHalfSpeedUntilTheClockCatchesUp() {
    Instant wrong = commandWithClockAhead(HOUR);
    assertEquals(wrong, command(clock));
    assertEquals(HOUR, clock.ahead(state));
    machine.pass(HOUR);
    assertEquals(wrong.plus(Duration.ofMinutes(30)), command(clock));
    machine.pass(HOUR);
    assertEquals(machine.now(), command(clock));
    machine.pass(HOUR);
    assertEquals(machine.now(), command(clock));
    assertEquals(Duration.ZERO, clock.ahead(state));
  }

  @Test
  void frequentCommandsOfSeveralControllersNeitherStopNorHurryTheTime() {
    Instant wrong = commandWithClockAhead(HOUR);
    ClusterClock other = new ClusterClock(machine);
    command(clock);
    for (int i = 0; i < 2000; i++) {
      machine.pass(Duration.ofMillis(300));
      command(i % 3 == 0 ? clock : other);
    }
    assertEquals(wrong.plus(Duration.ofMinutes(5)), command(clock));
  }

  @Test
  void aRestartedControllerContinuesFromTheState() {
    Instant wrong = commandWithClockAhead(HOUR);
    ClusterClock restarted = new ClusterClock(machine);
    assertEquals(wrong, restarted.timeAfter(state));
    machine.pass(Duration.ofSeconds(10));
    assertEquals(wrong.plusSeconds(5), restarted.timeAfter(state));
  }

  @Test
  void theTimeWaitsForAClockThatIsOnlySecondsBehind() {
    Instant last = commandWithClockAhead(Duration.ofSeconds(4));
    assertEquals(last, command(clock));
    machine.pass(Duration.ofSeconds(3));
    assertEquals(last, command(clock));
    machine.pass(Duration.ofSeconds(2));
    assertEquals(machine.now(), command(clock));
  }

  /** Commits a command while the clock is wrong, and then corrects the clock. */
  private Instant commandWithClockAhead(Duration error) {
    machine.set(error);
    Instant time = command(clock);
    machine.set(error.negated());
    return time;
  }

  private Instant command(ClusterClock by) {
    Instant time = by.timeAfter(state);
    state = StateMachine.apply(state, TimePassed.builder().time(time).build()).next();
    return time;
  }
}
