package baton.controller.apply.reservation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import baton.controller.apply.Fixture;
import baton.controller.command.Occurrence;
import baton.controller.command.RepeatReservations;
import baton.controller.command.TimePassed;
import baton.controller.model.EffectKind;
import baton.controller.model.Format;
import baton.controller.model.flag.ReservationFlag;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** ResvProlog and ResvEpilog run once for each occurrence. */
class ReservationScriptsTest {
  private final Reserving reserving = new Reserving("24.11");
  private final Fixture cluster = reserving.cluster;

  @BeforeEach
  void dailyReservation() {
    cluster.configure(config ->
        config.parameters(Fixture.parameters("ResvProlog=/prolog", "ResvEpilog=/epilog")));
    assertNull(
        reserving.make(reserving.wish("r").users("root").flags(ReservationFlag.DAILY.bit())));
  }

  private void pass(long seconds) {
    cluster.pass(seconds);
    if (ReservationTimes.isDue(cluster.state(), cluster.now())) {
      cluster.apply(TimePassed.builder().time(cluster.now()).build());
    }
  }

  private List<String> calls() {
    return cluster.state().effects().values().stream()
        .filter(one -> one.kind() == EffectKind.RUN_RESERVATION_SCRIPT)
        .map(one -> one.text() + one.arguments())
        .toList();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void eachOccurrenceRunsBoth(boolean timerSeesTheEnd) {
    pass(1);
    pass(1);
    assertEquals(List.of("/prolog[r]"), calls());
    cluster.pass(3600);
    if (timerSeesTheEnd) {
      pass(0);
    }
    Occurrence next =
        Occurrence.builder()
            .reservationId(reserving.get("r").id())
            .start(cluster.now().plusSeconds(100))
            .end(cluster.now().plusSeconds(200))
            .build();
    cluster.apply(
        RepeatReservations.builder().time(cluster.now()).occurrences(List.of(next)).build());
    pass(100);
    assertEquals(List.of("/prolog[r]", "/epilog[r]", "/prolog[r]"), calls());
  }

  @Test
  void anUpgradeRunsNoLateProlog() {
    reserving.inFormat(Format.V4);
    pass(1);
    reserving.inFormat(Format.V5);
    pass(3600);
    assertEquals(List.of("/epilog[r]"), calls());
  }
}
