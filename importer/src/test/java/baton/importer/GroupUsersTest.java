package baton.importer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.conf.KnownMembers;
import baton.controller.model.ClusterState;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.Reservation;
import baton.controller.model.ReservationName;
import baton.protocol.type.Longs;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;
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
  void soAreMembersForWhomACommandHasNoRoom() {
    List<Long> many = LongStream.range(1000, 2_200_000).boxed().toList();
    ClusterState one = reservedFor("huge");
    Reservation second = Reservation.builder().name(ReservationName.of("s")).groups("huge").build();
    ClusterState two =
        one.toBuilder().reservations(one.reservations().with(second.name(), second)).build();
    assertEquals(
        List.of(false, true),
        new GroupUsers(Map.of("huge", many))
            .ofReservations(two).stream().map(KnownMembers::areUnknown).toList());
  }

  @Test
  void reservationsThatFitNoCommandAreRefusedWhenTheyAreRead() throws IOException {
    ImportParts.checkReservations(reservedFor("g".repeat(14 << 20)));
    ClusterState tooLarge = reservedFor("g".repeat(15 << 20));
    String message =
        assertThrows(IOException.class, () -> ImportParts.checkReservations(tooLarge)).getMessage();
    assertTrue(message.contains("take 16 MiB"), message);
  }

  @Test
  void partitionsWithLargeGroupsGoInSeveralParts() throws IOException {
    Longs many = Longs.owning(LongStream.range(0, 600_000).toArray());
    List<Partition> partitions =
        Stream.of("a", "b", "c")
            .map(name -> Partition.builder().name(PartitionName.of(name)).allowUids(many).build())
            .toList();
    List<Integer> sent = new ArrayList<>();
    new ImportParts(part -> sent.add(part.partitions().size()), ImportAhead.none(1), false)
        .begin(List.of(), partitions, List.of());
    assertEquals(List.of(2, 1), sent);
  }

  @Test
  void whatWasFoundAheadIsUsed() {
    GroupUsers groups = new GroupUsers(Map.of("no-such-group", List.of(4711L)));
    Reservation taken = groups.ofReservations(reservedFor("no-such-group")).get(0);
    assertTrue(taken.memberIds().stream().anyMatch(id -> id == 4711));
  }
}
