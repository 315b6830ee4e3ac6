package baton.controller.rpc.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.command.ReservationChanges;
import baton.controller.command.UpdateReservation;
import baton.controller.model.flag.ReservationFlag;
import baton.protocol.type.Longs;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What is worked out of a change of a reservation before it goes to the log. */
class ReservationHandlersTest {
  private final Fixture cluster = Fixture.withNodes(1);

  private UpdateReservation creation(ReservationChanges.Builder changes) {
    return Fixture.creation(cluster.now(), changes.nodes("n1").durationMinutes(60).build());
  }

  /** The second is on a Saturday in Greenwich, and on a Friday in California. */
  @ParameterizedTest
  @CsvSource({"UTC, false", "America/Los_Angeles, true"})
  void weekdaysAreThoseOfThisHost(ZoneId zone, boolean overlap) {
    cluster.configure(config -> config.release("24.11"));
    ReservationChanges.Builder hers = ReservationChanges.builder().users("alice");
    cluster.apply(
        creation(
            hers.name("r")
                .start(Instant.parse("2037-01-07T02:00:00Z"))
                .flags(ReservationFlag.WEEKDAY.bit())));
    UpdateReservation second =
        creation(hers.name("s").start(Instant.parse("2037-01-17T02:00:00Z")).flags(0));
    assertTrue(LocalDays.matter(cluster.state(), second));
    assertEquals(overlap, LocalDays.overlap(cluster.state(), second, zone));
    assertEquals(new Reply.ReservationMade("s"), cluster.apply(second).reply());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"+c | a,b,c", "-a | b", "-a,-b | ''", "c | c", "+c,d |"})
  void groupsAreAddedAndTakenOut(String asked, String after) {
    cluster.apply(
        creation(
            ReservationChanges.builder()
                .name("r")
                .groups("a,b")
                .memberIds(Longs.copyOf(List.of(7L)))));
    ReservationChanges all =
        ReservationHandlers.withAllGroups(
            cluster.state(), ReservationChanges.builder().name("r").groups(asked).build());
    assertEquals(after, all == null ? null : all.groups());
  }
}
