package baton.importer;

import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.conf.KnownMembers;
import baton.controller.model.ClusterState;
import baton.controller.model.Reservation;
import baton.controller.model.ReservationName;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Groups are looked up while slurmctld still serves, not in the pause. */
class GroupUsersTest {
  private static ClusterState reservedFor(String groups) {
    Reservation one = Reservation.builder().name(ReservationName.of("r")).groups(groups).build();
    ClusterState empty = ClusterState.empty();
    return empty.toBuilder().reservations(empty.reservations().with(one.name(), one)).build();
  }

  @Test
  void aGroupIsLookedUpAhead() {
    assertTrue(new GroupUsers(Map.of()).ahead(reservedFor("root")).get("root").contains(0L));
  }

  @Test
  void oneThatWasNotFoundAheadIsLeftToTheLeader() {
    GroupUsers groups = new GroupUsers(Map.of("root", List.of()));
    assertTrue(KnownMembers.areUnknown(groups.ofReservations(reservedFor("root")).get(0)));
  }

  @Test
  void whatWasFoundAheadIsUsed() {
    GroupUsers groups = new GroupUsers(Map.of("no-such-group", List.of(4711L)));
    Reservation taken = groups.ofReservations(reservedFor("no-such-group")).get(0);
    assertTrue(taken.memberIds().stream().anyMatch(id -> id == 4711));
  }
}
