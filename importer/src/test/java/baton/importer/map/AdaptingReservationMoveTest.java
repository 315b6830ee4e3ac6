package baton.importer.map;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeName;
import baton.controller.model.Reservation;
import baton.controller.model.ReservationName;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.rules.reservation.MagneticReservations;
import baton.importer.Fixture;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Reservations that replace nodes and draw jobs in go on doing so on the other side. */
class AdaptingReservationMoveTest {
  @TempDir Path directory;

  @ParameterizedTest
  @FieldSource(Fixture.EACH_RELEASE)
  void theyAndWhoIsInThemGoThereAndBack(String release) throws IOException {
    ImportedFixture fixture = ImportedFixture.of(release);
    ClusterState state = fixture.state();
    Reservation magnetic =
        Reservation.builder()
            .name(ReservationName.of("drawn"))
            .id(99)
            .start(state.facts().now())
            .end(state.facts().now().plusSeconds(3600))
            .flags(ReservationFlag.MAGNETIC.bit() | ReservationFlag.REPLACE.bit())
            .users("alice")
            .nodes(List.of(NodeName.of("n1")))
            .build();
    Job inside = MagneticReservations.drawn(fixture.job("script"), "drawn");
    ImportedFixture back =
        ImportedFixture.of(
            ImportedFixture.saved(release, state.with(magnetic).with(inside), directory));
    assertEquals(fixture.changes(), back.changes());
    assertEquals(
        magnetic.flags(), back.state().reservations().get(magnetic.name()).orElseThrow().flags());
    JobRequest now = back.job("script").request();
    assertEquals("drawn", MagneticReservations.of(now));
    assertEquals(
        fixture.job("script").request().bitFlags(), MagneticReservations.left(now).bitFlags());
  }
}
