package baton.controller.apply.reservation;

import static baton.controller.apply.reservation.Reserving.changeOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import baton.controller.apply.change.Reply;
import baton.controller.command.AccountingChanged;
import baton.controller.command.ReservationChanges;
import baton.controller.model.Association;
import baton.controller.model.Format;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.Parameter;
import baton.controller.model.accounting.AssociationId;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.rules.limit.LimitedCluster;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Longs;
import baton.protocol.type.Uid;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What slurmctld refuses of reservations, release by release. */
class RefusalsTest {
  private static ReservationChanges.Builder hers(Reserving site, String name) {
    return site.wish(name).users("alice");
  }

  private static SlurmError refusedIf(boolean refused, SlurmError error) {
    return refused ? error : null;
  }

  @ParameterizedTest
  @CsvSource({"22.05, false, false", "23.02, true, true", "23.11, true, false"})
  void itRepeatsInOneWay(String release, boolean another, boolean same) {
    Reserving site = new Reserving(release);
    SlurmError no = SlurmError.ESLURM_NOT_SUPPORTED;
    site.make(hers(site, "r").flags(ReservationFlag.DAILY.bit()));
    assertEquals(
        refusedIf(same, no), site.update(changeOf("r").flags(ReservationFlag.DAILY.bit())));
    assertEquals(
        refusedIf(another, no), site.update(changeOf("r").flags(ReservationFlag.WEEKLY.bit())));
    assertNull(
        site.update(
            changeOf("r").flags(ReservationFlag.DAILY.bit() << 1 | ReservationFlag.WEEKLY.bit())));
    assertEquals(
        refusedIf(another, no),
        site.make(
            hers(site, "two")
                .nodes("n2")
                .flags(ReservationFlag.DAILY.bit() | ReservationFlag.WEEKLY.bit())));
    site.make(hers(site, "floats").nodes("n3").flags(ReservationFlag.FLOATING.bit()));
    assertEquals(
        refusedIf(another, no), site.update(changeOf("floats").flags(ReservationFlag.DAILY.bit())));
  }

  /** Flags: 1 is MAINT, 4 ReservationFlag.DAILY, 16 ReservationFlag.WEEKLY. */
  @ParameterizedTest
  @CsvSource({
    "22.05, 16, 14, 0, false",
    "23.02, 16, 14, 0, true",
    "23.02, 16, 15, 0, false",
    "23.02, 16, 2, 4, true",
    "26.05, 4, 3650, 0, true",
    "26.05, 4, 30, 1, false"
  })
  void itOverlapsWhenItComesAgain(
      String release, long flag, long days, long ofOther, boolean overlaps) {
    Reserving site = new Reserving(release);
    assertNull(site.make(hers(site, "r")));
    assertNull(
        site.make(
            hers(site, "later")
                .flags(ofOther)
                .start(site.cluster.now().plus(Duration.ofDays(days)))));
    assertEquals(
        refusedIf(overlaps, SlurmError.ESLURM_RESERVATION_OVERLAP),
        site.update(changeOf("r").flags(flag)));
  }

  @ParameterizedTest
  @CsvSource({"25.05, n2", "25.11, n1"})
  void nodesOfDistantMaintenanceCountAsFree(String release, String chosen) {
    Reserving site = new Reserving(release);
    site.make(hers(site, "m").flags(1).start(site.cluster.now().plus(Duration.ofDays(30))));
    assertNull(
        site.make(hers(site, "r").nodes(null).nodeCount(1).flags(ReservationFlag.DAILY.bit())));
    assertEquals(chosen, site.get("r").nodes().get(0).value());
  }

  @ParameterizedTest
  @CsvSource({"23.11, true", "24.05, false"})
  void nodesOfAMaintenanceCanBeChosen(String release, boolean busy) {
    Reserving site = new Reserving(release);
    site.make(
        hers(site, "m").nodes("ALL").flags(1).start(site.cluster.now().plus(Duration.ofDays(30))));
    assertEquals(
        refusedIf(busy, SlurmError.ESLURM_NODES_BUSY),
        site.make(hers(site, "r").nodes(null).nodeCount(1).flags(ReservationFlag.DAILY.bit())));
  }

  @Test
  void licencesAreReservedOnce() {
    Reserving site = new Reserving("26.05");
    Parameter licenses = Parameter.builder().name("Licenses").value("a:4,b:1").build();
    site.cluster.configure(config -> config.parameters(List.of(licenses)));
    SlurmError no = SlurmError.ESLURM_INVALID_LICENSES;
    assertNull(
        site.make(
            hers(site, "r").nodes(null).flags(ReservationFlag.ANY_NODES.bit()).licenses("a:3")));
    assertEquals(no, site.make(hers(site, "s").licenses("a:2")));
    assertEquals(no, site.make(hers(site, "s").licenses("a:1|b:1")));
    assertNull(
        site.make(hers(site, "s").licenses("a:2").start(site.cluster.now().plusSeconds(3600))));
    assertEquals(no, site.update(changeOf("r").licenses("")));
    assertEquals(
        SlurmError.ESLURM_RESERVATION_INVALID,
        site.update(changeOf("r").flags(ReservationFlag.ANY_NODES.bit() << 1)));
  }

  @Test
  void itKeepsNodesAndItsPartition() {
    Reserving site = new Reserving("26.05");
    site.make(hers(site, "r"));
    assertEquals(SlurmError.ESLURM_RESERVATION_INVALID, site.update(changeOf("r").nodeCount(0)));
    assertEquals(SlurmError.ESLURM_NODES_BUSY, site.update(changeOf("r").nodes("n2").nodeCount(4)));
    assertEquals(
        new Reply.Rejected(
            SlurmError.ESLURM_INVALID_PARTITION_NAME, "Reservation partition cannot be removed"),
        site.reply(changeOf("r").partition(""), false));
  }

  @Test
  void coresAreNotCountedWhereNodesAreWhole() {
    Reserving site = new Reserving("24.11");
    site.cluster.configure(config -> config.selectType("select/linear"));
    assertEquals(SlurmError.ESLURM_NOT_SUPPORTED, site.make(hers(site, "r").coreCount(1)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "22.05 | alice | -bob | alice",
        "24.11 | alice | -bob |",
        "22.05 | alice | +bob,carol |",
        "24.11 | alice,bob | carol,-bob | alice",
        "24.11 | -bob | -alice | -bob,-alice",
        "24.11 | -bob,-alice | +bob | -alice",
        "24.11 | -bob | +alice |"
      })
  void usersAreChanged(String release, String before, String asked, String after) {
    Reserving site = new Reserving(release);
    site.make(site.wish("r").users(before));
    assertEquals(
        refusedIf(after == null, SlurmError.ESLURM_USER_ID_MISSING),
        site.update(changeOf("r").users(asked)));
    assertEquals(after == null ? before : after, site.get("r").users());
  }

  @ParameterizedTest
  @CsvSource({"22.05, true", "23.02, true", "23.11, false"})
  void accountsAreCheckedWithoutEnforcement(String release, boolean checksUsers) {
    Reserving site = new Reserving(release);
    Association physics = Association.builder().id(AssociationId.of(1)).account("physics").build();
    site.cluster
        .accounted()
        .apply(
            AccountingChanged.builder()
                .time(site.cluster.now())
                .associations(List.of(physics))
                .build());
    SlurmError invalid = SlurmError.ESLURM_INVALID_ACCOUNT;
    assertEquals(invalid, site.make(site.wish("r").accounts("art")));
    assertNull(site.make(site.wish("r").accounts("physics")));
    assertEquals(refusedIf(checksUsers, invalid), site.update(changeOf("r").users("alice")));
    assertNull(site.make(hers(site, "other").nodes("n2")));
  }

  @ParameterizedTest
  @CsvSource({
    "23.02, false, n1, n2",
    "23.11, false, n3, n2",
    "25.05, true, n3, n2",
    "25.11, true, n1, n2",
    "25.11, false, n3, n2"
  })
  void countedNodesGoByWeight(String release, boolean ignoresJobs, String first, String second) {
    Reserving site = new Reserving(release);
    List<NodeDefinition> nodes = new ArrayList<>();
    for (NodeDefinition node : site.cluster.state().config().nodes()) {
      nodes.add(node.toBuilder().weight(9L - nodes.size()).build());
    }
    site.cluster.configure(config -> config.nodes(nodes));
    long flags = ignoresJobs ? ReservationFlag.IGNORE_JOBS.bit() : 0;
    assertNull(site.make(hers(site, "r").nodes(null).nodeCount(1).flags(flags)));
    assertEquals(List.of(NodeName.of(first)), site.get("r").nodes());
    site.cluster.setNode(NodeName.of(first), NodeFlag.DRAIN.bit());
    site.cluster.schedule();
    assertEquals(List.of(NodeName.of(second)), site.get("r").nodes());
  }

  @Test
  void anAccountMustBeThereToBeTakenOut() {
    Reserving site = new Reserving("22.05");
    site.make(site.wish("r").accounts("physics"));
    assertEquals(SlurmError.ESLURM_INVALID_ACCOUNT, site.update(changeOf("r").accounts("-art")));
  }

  @Test
  void takingOutTheLastExcludedAccountLeavesNobody() {
    Reserving site = new Reserving("22.05");
    assertNull(site.make(site.wish("r").accounts("-art")));
    assertEquals(SlurmError.ESLURM_RESERVATION_EMPTY, site.update(changeOf("r").accounts("-art")));
  }

  @ParameterizedTest
  @CsvSource({
    "23.11, +physics, -art",
    "23.11, -physics, '-art,-physics'",
    "23.11, +lab, '-art,-physics'",
    "23.11, '+art,+physics', 'art,physics'",
    "23.11, lab, lab",
    "24.05, +physics, -art",
    "24.05, -physics, '-art,-physics'"
  })
  void aChangeAdmitsOnlyTheAccountsThatItAdds(String release, String change, String accounts) {
    Reserving site = new Reserving(release);
    assertNull(site.make(site.wish("r").accounts("-art,-physics")));
    assertNull(site.update(changeOf("r").accounts(change)));
    assertEquals(accounts, site.get("r").accounts());
  }

  @ParameterizedTest
  @CsvSource({
    "23.11, +carol, '-bob,-carol'",
    "23.11, +alice, '-bob,-carol'",
    "23.11, -alice, '-bob,-carol'",
    "23.11, -carol, -bob",
    "23.11, alice, alice",
    "24.05, +carol, -bob"
  })
  void aChangeOfOtherNamesAdmitsNoExcludedUser(String release, String change, String users) {
    Reserving site = new Reserving(release);
    assertNull(site.make(hers(site, "r").users("-bob,-carol")));
    assertNull(site.update(changeOf("r").users(change)));
    assertEquals(users, site.get("r").users());
  }

  @Test
  void earlierFormatsTakeWhatTheyTook() {
    Reserving site = new Reserving("26.05");
    site.inFormat(Format.V4);
    site.make(hers(site, "r").flags(ReservationFlag.DAILY.bit()));
    site.make(hers(site, "later").start(site.cluster.now().plus(Duration.ofDays(14))));
    assertNull(
        site.update(
            changeOf("r")
                .flags(ReservationFlag.WEEKLY.bit())
                .partition("")
                .users("-bob")
                .nodeCount(0)));
    assertEquals(2, site.cluster.state().reservations().size());
  }

  @ParameterizedTest
  @CsvSource({"23.02, false", "23.11, true"})
  void enforcedAccountsMustExistAndFitTheUsers(String release, boolean comparesCase) {
    Reserving site = new Reserving(new LimitedCluster().cluster, release);
    SlurmError invalid = SlurmError.ESLURM_INVALID_ACCOUNT;
    assertEquals(invalid, site.make(site.wish("r").accounts("nowhere").nodes("n99")));
    assertEquals(
        invalid,
        site.make(site.wish("r").accounts("lab").groups("g").memberIds(Longs.of(2001, 9999))));
    assertEquals(
        refusedIf(comparesCase, invalid), site.make(site.wish("r").accounts("LAB").users("2001")));
  }

  @Test
  void rootAndSlurmUserNeedNotBeInTheAccountsOfAGroup() {
    Reserving site = new Reserving(new LimitedCluster().cluster, "26.05");
    site.cluster.configure(config -> config.slurmUserUid(Uid.of(64030)));
    Longs members = Longs.of(0, 2001, 64030);
    assertNull(site.make(site.wish("r").groups("g").memberIds(members)));
    assertNull(site.update(changeOf("r").accounts("+lab")));
    assertNull(
        site.make(site.wish("s").nodes("n2").accounts("lab").groups("g").memberIds(members)));
  }
}
