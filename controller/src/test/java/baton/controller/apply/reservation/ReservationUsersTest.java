package baton.controller.apply.reservation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.model.JobRequest;
import baton.controller.model.Reservation;
import baton.controller.rules.limit.LimitedCluster;
import baton.controller.rules.reservation.ReservationAccess;
import baton.protocol.type.Uid;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Who sees a reservation under PrivateData and may delete it, where associations are enforced. */
class ReservationUsersTest {
  private final Fixture cluster = new LimitedCluster().cluster;

  /** Alice is in the account lab, below the root. Bob has no association. */
  @ParameterizedTest(name = "{0}, users {1}, accounts {2}: {3}")
  @CsvSource({
    "22.05, , lab, true",
    "24.11, , root, true",
    "26.05, , lab, true",
    "26.05, , LAB, true",
    "24.11, , -Lab, false",
    "26.05, , other, false",
    "24.11, , -lab, false",
    "24.11, -alice, lab, false",
    "24.11, alice, root, false",
    "24.11, alice, , true",
  })
  void accountsCount(String release, String users, String accounts, boolean forAlice) {
    cluster.configure(config -> config.release(release));
    Reservation reservation = Reservation.builder().users(users).accounts(accounts).build();
    assertEquals(
        List.of(forAlice, false),
        List.of(
            ReservationAccess.isFor(cluster.state(), reservation, Uid.of(2001), "alice"),
            ReservationAccess.isFor(cluster.state(), reservation, Uid.of(2002), "bob")));
  }

  @ParameterizedTest(name = "accounts {0}: {1}")
  @CsvSource({"LAB, true", "-LAB, false", "Root, true"})
  void accountsAreNamedInAnyCase(String accounts, boolean open) {
    JobRequest job = Fixture.batch().account("lab").build();
    Reservation reservation = Reservation.builder().accounts(accounts).build();
    assertEquals(open, ReservationAccess.isOpenTo(cluster.state(), reservation, job));
  }
}
