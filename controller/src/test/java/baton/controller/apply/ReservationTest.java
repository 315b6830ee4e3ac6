package baton.controller.apply;

import static baton.controller.apply.Fixture.ALICE;
import static baton.controller.apply.Fixture.ROOT;
import static baton.controller.apply.Fixture.batch;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.change.Reply;
import baton.controller.apply.reservation.NameList;
import baton.controller.apply.reservation.ReservationTimes;
import baton.controller.command.AccountingChanged;
import baton.controller.command.DeleteReservation;
import baton.controller.command.JobChanges;
import baton.controller.command.Occurrence;
import baton.controller.command.RepeatReservations;
import baton.controller.command.ReservationChanges;
import baton.controller.command.SignalJob;
import baton.controller.command.TimePassed;
import baton.controller.command.UpdateReservation;
import baton.controller.model.Association;
import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobState;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.Parameter;
import baton.controller.model.Partition;
import baton.controller.model.Reservation;
import baton.controller.model.accounting.AssociationId;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.rules.reservation.Reservations;
import baton.protocol.error.SlurmError;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes that are kept for some: who gets them, and when. */
class ReservationTest {
  private static final int HOUR = 3600;
  private static final int OVERRUN_KILLED_SECONDS = 60;

  private final Fixture fixture = Fixture.withNodes(3);

  private ReservationChanges.Builder wish(String name, String nodes) {
    return ReservationChanges.builder()
        .name(name)
        .users("alice")
        .nodes(nodes)
        .start(fixture.now())
        .durationMinutes(60);
  }

  private Reply make(ReservationChanges.Builder changes) {
    return fixture.createReservation(changes.build());
  }

  private void made(ReservationChanges.Builder changes) {
    assertTrue(make(changes) instanceof Reply.ReservationMade, "it is refused");
    passed();
  }

  private static Reservation only(ClusterState state) {
    assertEquals(1, state.reservations().size());
    return state.reservations().values().iterator().next();
  }

  private Reply delete(String name) {
    return fixture
        .apply(DeleteReservation.builder().time(fixture.now()).caller(ROOT).name(name).build())
        .reply();
  }

  private void passed() {
    fixture.apply(TimePassed.builder().time(fixture.now()).build());
  }

  private JobId job(String reservation, long minutes) {
    return fixture.accepted(
        batch().userName("alice").reservation(reservation).timeLimitMinutes(minutes).minCpus(4));
  }

  private Job scheduled(JobId id) {
    fixture.schedule();
    return fixture.job(id);
  }

  @ParameterizedTest
  @CsvSource({"a, NODE_NOT_AVAILABLE", "b, RESOURCES"})
  void aJobThatNeedsReservedNodesCountsAnotherLabelsNodeAsBusy(String label, JobReason reason) {
    fixture.configure(config -> Fixture.withMcs(config, "mcs/label", "select"));
    made(wish("hers", "n[2-3]"));
    JobId first = fixture.accepted(batch().mcsLabel("a").memoryMiB(1));
    assertEquals(JobState.RUNNING, scheduled(first).state());
    JobId wide = fixture.accepted(batch().mcsLabel(label).memoryMiB(1).minNodes(2).minCpus(2));
    assertEquals(reason, scheduled(wide).reason());
  }

  @ParameterizedTest
  @CsvSource({
    "true, n2, n2, RESOURCES",
    "true, n2, n3, RESOURCES",
    "true, n2, n1, NODE_NOT_AVAILABLE",
    "true, , n2, NODE_NOT_AVAILABLE",
    "false, n2, n2, RESOURCES",
    "false, n2, n3, RESOURCES",
    "false, n2, n1, NODE_NOT_AVAILABLE",
    "false, , n2, NODE_NOT_AVAILABLE"
  })
  void aJobThatLacksAReservedOrDrainedNodeBlamesABusyOneUnlessItNamesTheMissingOne(
      boolean isReserved, String busy, String named, JobReason reason) {
    if (isReserved) {
      made(wish("hers", "n1"));
    } else {
      fixture.setNode(NodeName.of("n1"), NodeFlag.DRAIN.bit());
    }
    if (busy != null) {
      JobId alone = fixture.accepted(batch().requiredNodes(busy).shareMode(0));
      assertEquals(JobState.RUNNING, scheduled(alone).state());
    }
    JobId wide = fixture.accepted(batch().requiredNodes(named).minCpus(10).memoryMiB(1));
    assertEquals(reason, scheduled(wide).reason());
  }

  @Test
  void itsNodesAreForThoseWhoNameIt() {
    made(wish("hers", "n[1-2]"));
    JobId outside = job(null, 10);
    JobId second = job(null, 10);
    JobId inside = job("hers", 10);
    assertEquals(NodeName.of("n3"), scheduled(outside).batchHost());
    assertEquals(JobReason.RESOURCES, fixture.job(second).reason());
    assertEquals(NodeName.of("n1"), fixture.job(inside).batchHost());
  }

  private Reply update(ReservationChanges.Builder changes) {
    return fixture.updateReservation(changes.name("hers").build());
  }

  /** scontrol makes these of {@code Nodes+=} and {@code Nodes-=}. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "+n3 | [n1, n2, n3] |",
        "-n1 | [n2] |",
        "+n[1,3] | [n1, n2, n3] |",
        "-n[1-2],+n3 | [n3] |",
        "-n3 | [n1, n2] |",
        "+n9 | [n1, n2] | ESLURM_INVALID_NODE_NAME",
        "+ALL | [n1, n2] | ESLURM_INVALID_NODE_NAME",
        "+ | [n1, n2] | ESLURM_INVALID_NODE_NAME",
        "-n1,n2 | [n1, n2] | ESLURM_INVALID_NODE_NAME",
        "-n1,-n2 | [n1, n2] | ESLURM_RESERVATION_INVALID"
      })
  void nodesAreAddedAndRemoved(String text, String nodes, SlurmError refusal) {
    made(wish("hers", "n[1-2]"));
    assertEquals(
        refusal == null ? Reply.ACCEPTED : Reply.rejected(refusal),
        update(ReservationChanges.builder().nodes(text)));
    assertEquals(nodes, only(fixture.state()).nodes().toString());
  }

  @ParameterizedTest
  @CsvSource({"23.02, bob", "23.11, alice"})
  void aJobIsNotLockedOut(String release, String users) {
    fixture.show(state ->
        state.toBuilder().config(state.config().toBuilder().release(release).build()).build());
    made(wish("hers", "n1"));
    JobId waits = job("hers", 10);
    Reply busy =
        new Reply.Rejected(
            SlurmError.ESLURM_RESERVATION_BUSY,
            "Reservation update rejected because of JobId=" + waits);
    assertEquals(
        users.equals("bob") ? Reply.ACCEPTED : busy,
        update(ReservationChanges.builder().users("bob")));
    assertEquals(users, only(fixture.state()).users());
    assertEquals(Reply.ACCEPTED, update(ReservationChanges.builder().users("alice,bob")));
  }

  @Test
  void whoWaitsForItsBeginningIsNotEligible() {
    made(wish("hers", "n1").start(fixture.now().plusSeconds(HOUR)));
    JobId waits = job("hers", 10);
    JobId other = job(null, 10);
    assertNull(scheduled(waits).eligibleTime());
    assertNull(fixture.job(waits).accrueTime());
    assertNotNull(fixture.job(other).eligibleTime());
    fixture.pass(HOUR);
    assertEquals(fixture.now(), scheduled(waits).eligibleTime());
  }

  @Test
  void aJobThatKeepsItsReasonIsEligibleOnceItsReservationBegins() {
    fixture.show(state ->
        state.toBuilder().config(state.config().toBuilder().release("24.11").build()).build());
    made(wish("hers", "n[1-2]").start(fixture.now().plusSeconds(HOUR)));
    JobId waits =
        fixture.accepted(
            batch().userName("alice").reservation("hers").timeLimitMinutes(10).requiredNodes("n2"));
    assertEquals(Reply.ACCEPTED, update(ReservationChanges.builder().nodes("n1")));
    assertNull(scheduled(waits).eligibleTime());

    fixture.pass(HOUR);

    Job eligible = scheduled(waits);
    assertEquals(JobReason.RESERVATION, eligible.reason());
    assertEquals(fixture.now(), eligible.eligibleTime());
    assertEquals(fixture.now(), eligible.accrueTime());
    fixture.pass(1);
    assertEquals(eligible, scheduled(waits), "it is reported once");
  }

  @Test
  void noJobIsEligibleWhileItsReservationHasNoNodes() {
    made(wish("hers", "n1").start(fixture.now().plusSeconds(HOUR)));
    JobId early = job("hers", 10);
    assertNull(scheduled(early).eligibleTime());
    fixture.show(state -> state.with(only(state).toBuilder().nodes(List.of()).build()));

    fixture.pass(HOUR);

    Job waiting = scheduled(early);
    assertNull(waiting.eligibleTime());
    assertNull(waiting.accrueTime());
    fixture.pass(1);
    assertEquals(waiting, scheduled(early), "no plan reports it again");
    JobId late = job("hers", 10);
    assertNull(scheduled(late).eligibleTime());

    assertEquals(Reply.ACCEPTED, update(ReservationChanges.builder().nodes("n1")));
    assertEquals(JobState.RUNNING, scheduled(early).state());
    assertEquals(fixture.now(), fixture.job(late).eligibleTime());
  }

  @Test
  void noJobIsHeldForItsPartitionWhileItsReservationHasNoNodes() {
    made(wish("hers", "n1"));
    JobId waits =
        fixture.accepted(batch().userName("alice").reservation("hers").requiredNodes("n1"));
    Partition main = fixture.state().partitions().values().iterator().next();
    Partition without = main.toBuilder().members(List.of(NodeName.of("n2"))).build();
    fixture.show(state -> state.with(only(state).toBuilder().nodes(List.of()).build()));
    fixture.show(state -> state.with(without));

    assertEquals(JobReason.RESERVATION, scheduled(waits).reason());

    fixture.show(state -> state.with(main));
    assertEquals(Reply.ACCEPTED, update(ReservationChanges.builder().nodes("n1")));
    assertEquals(JobState.RUNNING, scheduled(waits).state());
  }

  @Test
  void aNewJobShowsAtOnceThatItsReservationHasNoNodes() {
    made(wish("hers", "n1"));
    fixture.show(state -> state.with(only(state).toBuilder().nodes(List.of()).build()));
    assertEquals(JobReason.RESERVATION, fixture.job(job("hers", 10)).reason());
  }

  @ParameterizedTest
  @CsvSource({"23.02, PENDING", "23.11, DEADLINE"})
  void onlyAPeriodicCheckFindsADeadlineOutOfReachInAReservationWithoutNodes(
      String release, JobState expected) {
    fixture.configure(config -> config.release(release));
    made(wish("hers", "n1").start(fixture.now().plusSeconds(HOUR)));
    JobId waits =
        fixture.accepted(
            batch()
                .userName("alice")
                .reservation("hers")
                .timeLimitMinutes(10)
                .deadline(fixture.now().plusSeconds(HOUR + 300)));
    fixture.show(state -> state.with(only(state).toBuilder().nodes(List.of()).build()));
    fixture.pass(HOUR);
    passed();
    assertEquals(expected, scheduled(waits).state());
  }

  @Test
  void theEndOfADependencyMakesNoJobEligibleBeforeItsReservation() {
    made(wish("hers", "n1").start(fixture.now().plusSeconds(HOUR)));
    JobId waits =
        fixture.accepted(
            Fixture.batch()
                .userName("alice")
                .reservation("hers")
                .timeLimitMinutes(10)
                .dependency("singleton"));
    assertNull(scheduled(waits).eligibleTime());
    assertNull(fixture.job(waits).accrueTime());
    fixture.pass(HOUR);
    assertEquals(fixture.now(), scheduled(waits).eligibleTime());
  }

  /** Entries of the log's first format go on meaning what they did. */
  @ParameterizedTest
  @CsvSource({"V1, 24.05, false", "V2, 23.11, false", "V2, 24.05, true"})
  void itKeepsTheFlagThatLetsItsUsersDeleteIt(Format format, String release, boolean kept) {
    ClusterState now = fixture.state();
    ClusterState before =
        now.toBuilder()
            .config(now.config().toBuilder().release(release).build())
            .facts(now.facts().toBuilder().format(format).build())
            .build();
    UpdateReservation command =
        Fixture.creation(
            fixture.now(), wish("hers", "n1").flags(ReservationFlag.USER_DELETE.bit()).build());
    ClusterState after = StateMachine.apply(before, command).next();
    assertEquals(kept, Reservations.has(only(after), ReservationFlag.USER_DELETE));
  }

  @Test
  void nobodyElseCanNameIt() {
    made(wish("hers", "n1"));
    Reply bob = fixture.submit(batch().userName("bob").reservation("hers").build());
    assertEquals(SlurmError.ESLURM_RESERVATION_ACCESS, ((Reply.Rejected) bob).error());
    Reply unknown = fixture.submit(batch().userName("alice").reservation("his").build());
    assertEquals(SlurmError.ESLURM_RESERVATION_INVALID, ((Reply.Rejected) unknown).error());
  }

  @Test
  void aJobEndsBeforeOneThatIsToCome() {
    made(
        wish("soon", "ALL")
            .start(fixture.now().plusSeconds(HOUR))
            .flags(ReservationFlag.OVERLAP.bit()));
    JobId brief = job(null, 30);
    JobId lengthy = job(null, 90);
    assertEquals(JobState.RUNNING, scheduled(brief).state());
    Job waits = fixture.job(lengthy);
    assertEquals(JobState.PENDING, waits.state());
    assertEquals("ReqNodeNotAvail, Reserved for maintenance", waits.stateDescription());
    assertEquals(fixture.now().plusSeconds(2 * HOUR), waits.expectedStart());
  }

  @ParameterizedTest
  @CsvSource({
    "22.05, n1, , UnavailableNodes:n[2-3]",
    "24.11, n1, , UnavailableNodes:n3",
    "24.11, n1, n2, May be reserved for other job",
    "22.05, ALL, n3, Reserved for maintenance"
  })
  void theReasonNamesUnavailableNodesUnlessAllAreReserved(
      String release, String reserved, String required, String text) {
    fixture.configure(config -> config.release(release));
    made(wish("hers", reserved));
    fixture.setNode(NodeName.of("n2"), NodeFlag.DRAIN.bit());
    fixture.setNode(NodeName.of("n3"), NodeState.DOWN.value());
    JobId id = fixture.accepted(batch().requiredNodes(required));
    assertEquals("ReqNodeNotAvail, " + text, scheduled(id).stateDescription());
  }

  @ParameterizedTest
  @CsvSource({
    "false, false, NODE_NOT_AVAILABLE",
    "true, false, RESOURCES",
    "false, true, RESOURCES"
  })
  void aBusyNodeThatIsNotSharedHidesTheReservation(
      boolean runsAlone, boolean waitsAlone, JobReason reason) {
    made(wish("hers", "n1"));
    scheduled(fixture.accepted(batch().shareMode(runsAlone ? 0 : NoVal.NO_VAL16)));
    JobId id = fixture.accepted(batch().minNodes(3).shareMode(waitsAlone ? 0 : NoVal.NO_VAL16));
    assertEquals(reason, scheduled(id).reason());
  }

  @Test
  void whoWaitsForOneUntilItsEndIsHeld() {
    made(wish("later", "n1").start(fixture.now().plusSeconds(HOUR)));
    JobId id = job("later", 90);
    assertEquals(JobReason.RESERVATION, scheduled(id).reason());
    assertEquals(SlurmError.ESLURM_RESERVATION_BUSY, ((Reply.Rejected) delete("later")).error());
    fixture.pass(2 * HOUR);
    passed();
    Job held = scheduled(id);
    assertEquals(0, held.priority());
    assertEquals(JobReason.RESERVATION_DELETED, held.reason());
    assertEquals("Reservation later was deleted", held.stateDescription());
    fixture.apply(
        SignalJob.builder().time(fixture.now()).caller(Fixture.ALICE).jobId(id).signal(9).build());
    assertEquals(0, fixture.job(id).stateFlags());
  }

  @ParameterizedTest(name = "moved to another first: {0}")
  @ValueSource(booleans = {false, true})
  void whoIsHeldAtItsEndIsReleasedByHisOwner(boolean moved) {
    made(wish("later", "n1").start(fixture.now().plusSeconds(HOUR)));
    JobId id = job("later", 30);
    fixture.pass(2 * HOUR);
    passed();
    if (moved) {
      made(wish("next", "n1"));
      assertEquals(Reply.ACCEPTED, fixture.update(id, JobChanges.builder().reservation("next")));
    }
    assertEquals(JobReason.RESERVATION_DELETED, scheduled(id).reason());
    assertEquals(Reply.ACCEPTED, fixture.update(id, JobChanges.builder().priority(NoVal.INFINITE)));
    assertEquals(JobState.RUNNING, scheduled(id).state());
  }

  @Test
  void oneThatIsUsedStaysUntilItsJobsAreStopped() {
    made(wish("hers", "n1"));
    JobId id = job("hers", 300);
    assertEquals(JobState.RUNNING, scheduled(id).state());
    assertEquals(SlurmError.ESLURM_RESERVATION_BUSY, ((Reply.Rejected) delete("hers")).error());
    fixture.pass(HOUR);
    assertTrue(ReservationTimes.isDue(fixture.state(), fixture.now()));
    passed();
    assertEquals(JobState.TIMEOUT, fixture.job(id).state());
    assertEquals(
        "Reservation hers, which this job was running under, has ended",
        fixture.state().effectsOf(id).get(0).text());
    assertTrue(fixture.state().reservations().isEmpty(), "it is over");
    assertFalse(ReservationTimes.isDue(fixture.state(), fixture.now()));
  }

  @Test
  void jobsMayGoOnForResvOverRun() {
    fixture.configure(config ->
        config.parameters(List.of(Parameter.builder().name("ResvOverRun").value("1").build())));
    made(wish("hers", "n1"));
    JobId id = job("hers", 300);
    scheduled(id);
    fixture.pass(HOUR);
    passed();
    assertEquals(JobState.RUNNING, fixture.job(id).state());
    Reply late = fixture.submit(batch().userName("alice").reservation("hers").build());
    assertEquals("Problem using reservation", ((Reply.JobFailed) late).text());
    fixture.pass(OVERRUN_KILLED_SECONDS);
    passed();
    assertEquals(JobState.TIMEOUT, fixture.job(id).state());
  }

  @Test
  void nodesAreNotMarkedWhileJobsOverrun() {
    fixture.configure(config ->
        config.parameters(List.of(Parameter.builder().name("ResvOverRun").value("1").build())));
    made(wish("hers", "n1"));
    scheduled(job("hers", 300));
    passed();
    assertTrue(fixture.state().reservations().values().stream().anyMatch(Reservation::begun));
    fixture.pass(HOUR);
    assertTrue(ReservationTimes.isDue(fixture.state(), fixture.now()));
    passed();
    assertEquals(
        List.of(false),
        fixture.state().reservations().values().stream().map(Reservation::begun).toList());
    assertFalse(ReservationTimes.isDue(fixture.state(), fixture.now()));
  }

  @Test
  void aJobThatNamesTwoEndsWithTheOneThatItRunsIn() {
    made(wish("long", "n2").durationMinutes(180));
    made(wish("short", "n1"));
    JobId id = job("long,short", 300);
    assertEquals(NodeName.of("n2"), scheduled(id).batchHost());
    fixture.pass(HOUR + OVERRUN_KILLED_SECONDS);
    passed();
    assertEquals(JobState.RUNNING, fixture.job(id).state());
    assertEquals("long", fixture.job(id).request().reservation());
    fixture.pass(2 * HOUR);
    passed();
    assertEquals(JobState.TIMEOUT, fixture.job(id).state());
  }

  @Test
  void oneThatRepeatsComesAgain() {
    made(wish("daily", "n1").flags(ReservationFlag.DAILY.bit()));
    fixture.pass(HOUR);
    Reservation over = only(fixture.state());
    assertTrue(ReservationTimes.isRepeatDue(over, fixture.now()));
    Instant next = over.start().plusSeconds(24 * HOUR);
    fixture.apply(
        RepeatReservations.builder()
            .time(fixture.now())
            .occurrences(
                List.of(
                    Occurrence.builder()
                        .reservationId(over.id())
                        .start(next)
                        .end(next.plusSeconds(HOUR))
                        .build()))
            .build());
    Reservation again = only(fixture.state());
    assertEquals(next, again.start());
    assertFalse(again.begun());
    assertFalse(ReservationTimes.isDue(fixture.state(), fixture.now()));
  }

  @Test
  void theNextTimeIsAtTheSameHourByTheWallClock() {
    ZoneId berlin = ZoneId.of("Europe/Berlin");
    Instant start = Instant.parse("2026-03-28T08:00:00Z"); // a Saturday; clocks change that night
    Reservation daily =
        Reservation.builder()
            .start(start)
            .end(start.plusSeconds(HOUR))
            .flags(ReservationFlag.DAILY.bit())
            .build();
    Instant over = start.plusSeconds(HOUR);
    assertEquals(
        Instant.parse("2026-03-29T07:00:00Z"), Reservations.next(daily, over, berlin).start());
    Reservation weekdays = daily.toBuilder().flags(ReservationFlag.WEEKDAY.bit()).build();
    assertEquals(
        Instant.parse("2026-03-30T07:00:00Z"), Reservations.next(weekdays, over, berlin).start());
    Reservation weekly = daily.toBuilder().flags(ReservationFlag.WEEKLY.bit()).build();
    assertEquals(
        Instant.parse("2026-04-04T07:00:00Z"), Reservations.next(weekly, over, berlin).start());
  }

  @Test
  void oneIsPurgedWhenNobodyUsesIt() {
    made(wish("brief", "n1").flags(ReservationFlag.PURGE_WHEN_IDLE.bit()).purgeAfterSeconds(30));
    fixture.pass(29);
    passed();
    assertEquals(1, fixture.state().reservations().size());
    fixture.pass(1);
    passed();
    passed();
    assertTrue(fixture.state().reservations().isEmpty());
  }

  @Test
  void asManyNodesAsAreAskedForAreFound() {
    JobId busy = job(null, 300);
    scheduled(busy);
    made(wish("two", null).nodeCount(2));
    assertEquals(List.of(NodeName.of("n2"), NodeName.of("n3")), only(fixture.state()).nodes());
    Reply third = make(wish("third", null).nodeCount(1));
    assertEquals(SlurmError.ESLURM_NODES_BUSY, ((Reply.Rejected) third).error());
  }

  @Test
  void usersComeAndGo() {
    assertEquals("alice,bob", NameList.changed("alice", "+bob"));
    assertEquals("bob", NameList.changed("alice,bob", "-alice"));
    assertEquals("-alice", NameList.changed(null, "-alice"));
    assertEquals("carol", NameList.changed("alice,bob", "carol"));
    assertEquals(null, NameList.changed("alice", ""));
  }

  @Test
  void whoIsNoOperatorMakesNone() {
    Reply reply =
        fixture
            .apply(
                UpdateReservation.builder()
                    .time(fixture.now())
                    .caller(ALICE)
                    .create(true)
                    .changes(wish("hers", "n1").build())
                    .build())
            .reply();
    assertEquals(SlurmError.ESLURM_USER_ID_MISSING, ((Reply.Rejected) reply).error());
  }

  private Reply change(ReservationChanges.Builder changes) {
    return fixture.updateReservation(changes.name("hers").build());
  }

  private static SlurmError error(Reply reply) {
    return reply instanceof Reply.Rejected refusal ? refusal.error() : null;
  }

  /** Without a partition this once ended every controller, and each start anew. */
  @Test
  void partitionNodesAreThoseOfAPartition() {
    made(wish("hers", "n1"));
    long flag = ReservationFlag.PARTITION_NODES.bit();
    assertEquals(
        SlurmError.ESLURM_INVALID_PARTITION_NAME,
        error(change(ReservationChanges.builder().flags(flag).nodes("ALL"))));
    assertEquals(
        SlurmError.ESLURM_INVALID_NODE_NAME,
        error(change(ReservationChanges.builder().flags(flag).partition("main"))));
    assertEquals(
        Reply.ACCEPTED,
        change(ReservationChanges.builder().flags(flag).partition("main").nodes("ALL")));
    assertTrue(Reservations.hasAny(only(fixture.state()), flag));
    assertEquals(Reply.ACCEPTED, change(ReservationChanges.builder().partition("")));
    assertEquals(Reply.ACCEPTED, change(ReservationChanges.builder().nodes("ALL")));
    assertEquals(3, only(fixture.state()).nodes().size());
    assertFalse(Reservations.hasAny(only(fixture.state()), flag));
  }

  @ParameterizedTest
  @ValueSource(strings = {"fast*0", "]", "nosuch", "[fast|slow]"})
  void whatIsNoFeatureOfNodesReservesNone(String features) {
    fixture.configure(config -> config.release("22.05"));
    Reply reply = make(wish("hers", null).nodeCount(1).features(features));
    assertEquals(SlurmError.ESLURM_INVALID_FEATURE, error(reply));
  }

  @Test
  void laterReleasesFindNoNodeWithAnUnknownFeature() {
    fixture.configure(config -> config.release("26.05"));
    Reply reply = make(wish("hers", null).nodeCount(1).features("nosuch"));
    assertEquals(SlurmError.ESLURM_REQUESTED_NODE_CONFIG_UNAVAILABLE, error(reply));
  }

  @Test
  void itTakesTheNewNameOfAUserWhoseJobsWaitForIt() {
    fixture.configure(config -> config.release("24.11"));
    made(wish("hers", "n1"));
    JobId waits = job("hers", 10);
    Association renamed =
        Association.builder()
            .id(AssociationId.of(2))
            .account("lab")
            .user("alicia")
            .userId(Fixture.ALICE.uid())
            .build();
    fixture.apply(
        AccountingChanged.builder().time(fixture.now()).associations(List.of(renamed)).build());

    assertEquals(Reply.ACCEPTED, update(ReservationChanges.builder().users("alicia")));
    assertEquals(JobState.RUNNING, scheduled(waits).state());
  }

  @Test
  void aReservationThatHasNotBegunHidesThePartitionsReason() {
    made(wish("hers", "n1").start(fixture.now().plusSeconds(HOUR)));
    JobId early = job("hers", 10);
    Partition down = fixture.state().config().partitions().get(0).toBuilder().stateUp(1).build();
    fixture.configure(config -> config.partitions(List.of(down)));
    assertEquals(JobReason.RESERVATION, scheduled(early).reason());
    fixture.pass(HOUR);
    assertEquals(JobReason.PARTITION_DOWN, scheduled(early).reason());
  }
}
