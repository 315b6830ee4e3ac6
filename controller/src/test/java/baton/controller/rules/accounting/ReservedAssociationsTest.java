package baton.controller.rules.accounting;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.model.Accounting;
import baton.controller.model.Association;
import baton.controller.model.ClusterState;
import baton.controller.model.Reservation;
import baton.controller.model.accounting.AssociationId;
import baton.protocol.type.Longs;
import baton.protocol.type.Uid;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Who is charged for the idle time of a reservation. */
class ReservedAssociationsTest {
  private static Association of(long id, String account, String user, long uid) {
    return Association.builder()
        .id(AssociationId.of(id))
        .account(account)
        .user(user)
        .userId(Uid.of(uid))
        .build();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "alice  | physics  |      | ,6,",
        "       | physics  |      | ,3,",
        "alice  |          |      | ,6,8,",
        "2002   |          |      | ,7,",
        "       |          | 2001 | ,6,8,",
        "       | chem     | 2001 | ,8,",
        "-bob   | physics  |      | ,3,-7,",
        "alice  | -physics |      | ,6,8,-3,",
        "nobody |          |      |"
      })
  void areThoseOfSlurmctld(String users, String accounts, Long member, String expected) {
    Accounting accounting =
        Accounting.NONE
            .with(of(2, "root", "root", 0))
            .with(of(3, "physics", null, 0))
            .with(of(4, "chem", null, 0))
            .with(of(6, "physics", "alice", 2001))
            .with(of(7, "physics", "bob", 2002))
            .with(of(8, "chem", "alice", 2001));
    ClusterState state = Fixture.withNodes(1).state().toBuilder().accounting(accounting).build();
    Reservation reservation =
        Reservation.builder()
            .users(users)
            .accounts(accounts)
            .memberIds(member == null ? Longs.of() : Longs.of(0, member))
            .build();
    assertEquals(expected, ReservedAssociations.text(state, reservation));
  }
}
