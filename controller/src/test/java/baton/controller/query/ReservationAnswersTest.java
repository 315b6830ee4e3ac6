package baton.controller.query;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.fault.Failures;
import baton.controller.model.Reservation;
import baton.controller.model.ReservationName;
import baton.protocol.type.Gid;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ReservationAnswersTest {
  @ParameterizedTest
  @CsvSource({"24.11, 'b,a:2'", "25.05, b:1;a:2"})
  void licensesAreShownAsTheReleaseWritesThem(String release, String shown) {
    Fixture cluster = Fixture.withNodes(1);
    cluster.configure(config -> config.release(release));
    Reservation one =
        Reservation.builder()
            .name(ReservationName.of("one"))
            .start(cluster.now())
            .end(cluster.now().plusSeconds(60))
            .licenses("b,a:2")
            .build();
    Requester root = new Requester(Uid.ROOT, Gid.of(0), true, Release.NEWEST, 0, cluster.now());
    assertEquals(
        shown,
        ReservationAnswers.all(cluster.state().with(one), root, null, new Failures())
            .reservations()
            .get(0)
            .licenses());
  }
}
