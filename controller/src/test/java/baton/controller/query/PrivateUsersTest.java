package baton.controller.query;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.command.AccountingChanged;
import baton.controller.fault.Failures;
import baton.controller.model.AccountingUser;
import baton.controller.model.flag.PrivateDataFlag;
import baton.protocol.message.AssociationManagerRequest;
import baton.protocol.type.BasicTres;
import baton.protocol.type.Gid;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Whom {@code scontrol show assoc_mgr flags=users} names, as in slurmctld. */
class PrivateUsersTest {
  private static final int USERS = 0x2;

  private final Fixture cluster = Fixture.withNodes(1).accounted();

  private List<String> seen(int privateData, long uid, boolean operator) {
    cluster.configure(config -> config.privateData(privateData));
    cluster.apply(
        AccountingChanged.builder()
            .time(cluster.now())
            .users(List.of(user("alice", 2001), user("bob", 2002)))
            .build());
    return AccountingAnswers.of(
            cluster.state(),
            new Requester(Uid.of(uid), Gid.of(100), operator, Release.V22_05, 0, cluster.now()),
            AssociationManagerRequest.builder().flags(USERS).build(),
            new Failures())
        .users()
        .stream()
        .map(user -> user.detail().name())
        .toList();
  }

  @Test
  void everyUserSeesTheBasicTresWithoutADatabase() {
    Requester alice =
        new Requester(Uid.of(2001), Gid.of(100), false, Release.V22_05, 0, cluster.now());
    AssociationManagerRequest asked = AssociationManagerRequest.builder().build();
    assertEquals(
        BasicTres.NAMES,
        AccountingAnswers.of(Fixture.withNodes(1).state(), alice, asked, new Failures())
            .tresNames());
  }

  private static AccountingUser user(String name, long uid) {
    return AccountingUser.builder().name(name).userId(Uid.of(uid)).build();
  }

  @Test
  void usersSeeThemselvesAloneWherePrivateDataSaysSo() {
    assertEquals(List.of("alice"), seen(PrivateDataFlag.USERS.bit(), 2001, false));
    assertEquals(List.of("alice", "bob"), seen(PrivateDataFlag.USERS.bit(), 2001, true));
    assertEquals(List.of("alice", "bob"), seen(PrivateDataFlag.USAGE.bit(), 2001, false));
  }
}
