package baton.importer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import baton.controller.command.ImportState;
import baton.controller.model.Format;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.Reservation;
import baton.controller.model.ReservationName;
import baton.protocol.type.Longs;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** No part grows beyond an entry of the log, however large partitions and reservations are. */
class ImportPartsTest {
  private static final Longs MANY = Longs.owning(LongStream.range(0, 600_000).toArray());

  private final List<ImportState> sent = new ArrayList<>();
  private final ImportParts parts = new ImportParts(sent::add, ImportAhead.none(1), false);

  private <T> List<T> ofParts(Function<ImportState, T> field) {
    return sent.stream().map(field).toList();
  }

  private static List<Reservation> reservations(String... names) {
    return Stream.of(names)
        .map(name -> Reservation.builder().name(ReservationName.of(name)).memberIds(MANY).build())
        .toList();
  }

  @Test
  void partitionsWithLargeGroupsGoInSeveralParts() throws IOException {
    List<Partition> partitions =
        Stream.of("a", "b", "c")
            .map(name -> Partition.builder().name(PartitionName.of(name)).allowUids(MANY).build())
            .toList();
    parts.begin(List.of(), partitions, List.of());
    assertEquals(List.of(2, 1), ofParts(part -> part.partitions().size()));
  }

  @Test
  void soDoReservations() throws IOException {
    parts.end(ImportState.builder(), reservations("a", "b", "c", "d", "e"), Format.V5);
    assertEquals(List.of(2, 2, 1), ofParts(part -> part.reservations().size()));
    assertEquals(List.of(1L, 2L, 3L), ofParts(ImportState::reservationBatch));
    assertEquals(List.of(false, false, true), ofParts(ImportState::last));
  }

  @Test
  void olderControllersGetAllReservationsWithTheLastPart() throws IOException {
    parts.end(ImportState.builder(), reservations("a", "b", "c"), Format.V4);
    assertEquals(List.of(3), ofParts(part -> part.reservations().size()));
    assertEquals(List.of(0L), ofParts(ImportState::reservationBatch));
  }

  @Test
  void whatOlderControllersCannotTakeIsRefusedBeforehand() throws IOException {
    List<Reservation> large = reservations("a", "b", "c", "d", "e", "f", "g");
    ImportParts.checkRoom(large, Format.V5);
    assertThrows(IOException.class, () -> ImportParts.checkRoom(large, Format.V4));
  }
}
