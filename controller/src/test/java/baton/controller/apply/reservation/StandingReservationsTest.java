package baton.controller.apply.reservation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.command.PartitionChanges;
import baton.controller.command.ReservationChanges;
import baton.controller.command.SuspendJob;
import baton.controller.command.TimePassed;
import baton.controller.command.UpdateNodes;
import baton.controller.command.UpdatePartition;
import baton.controller.model.FeatureHelpers;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.Parameter;
import baton.controller.model.PartitionName;
import baton.controller.model.Reservation;
import baton.controller.model.ReservationName;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.rules.accounting.JobRecords;
import baton.controller.rules.license.FreeLicenses;
import baton.controller.rules.limit.LimitedCluster;
import baton.controller.rules.reservation.Reservations;
import baton.controller.scheduler.reservation.PartSearch;
import baton.protocol.error.SlurmError;
import baton.protocol.type.JobId;
import baton.protocol.type.Longs;
import baton.protocol.type.NoVal;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Reservations that last: beside a planned maintenance, from day to day, and through changes. */
final class StandingReservationsTest {
  private static final NodeName N1 = NodeName.of("n1");
  private static final NodeName N2 = NodeName.of("n2");
  private static final int WEEK_MINUTES = 7 * 24 * 60;

  private final Reserving site = new Reserving("24.11");
  private final Fixture cluster = site.cluster;

  private ReservationChanges.Builder wish(String name) {
    return site.wish(name).users("alice");
  }

  private ReservationChanges.Builder counted(int nodes) {
    return wish("r").nodes(null).nodeCount(nodes).durationMinutes(WEEK_MINUTES);
  }

  private void planMaintenance(String nodes) {
    assertNull(
        site.make(
            wish("m")
                .nodes(nodes)
                .flags(ReservationFlag.MAINTENANCE.bit())
                .start(cluster.now().plus(Duration.ofDays(2)))));
  }

  private void pass(long seconds) {
    cluster.pass(seconds);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
  }

  @Test
  void aPurgedTimeIsOverAndTheNextIsAsLong() {
    long flags = ReservationFlag.DAILY.bit() | ReservationFlag.PURGE_WHEN_IDLE.bit();
    site.make(wish("r").flags(flags).purgeAfterSeconds(300));
    pass(0);
    pass(300);
    Reservation purged = site.get("r");
    assertTrue(ReservationTimes.isRepeatDue(purged, cluster.now()));
    Reservations.Span next = Reservations.next(purged, cluster.now(), ZoneOffset.UTC);
    assertEquals(Duration.ofHours(1), Duration.between(next.start(), next.end()));
  }

  @Test
  void nodesAreCountedAcrossAMaintenance() {
    planMaintenance("ALL");
    assertNull(site.make(counted(1)));
  }

  @Test
  void nodesWithoutMaintenanceComeFirst() {
    planMaintenance("n1");
    site.make(counted(1));
    assertEquals(List.of(N2), site.get("r").nodes());
  }

  @Test
  void onlyWhoMayOverlapCountsReservedNodes() {
    site.make(wish("all").nodes("ALL"));
    assertEquals(SlurmError.ESLURM_NODES_BUSY, site.make(counted(1)));
    assertNull(site.make(counted(1).flags(ReservationFlag.OVERLAP.bit())));
  }

  @Test
  void aMaintenanceCountsDrainedNodes() {
    int all = cluster.state().nodes().size();
    cluster.setNode(N1, NodeFlag.DRAIN.bit());
    assertEquals(SlurmError.ESLURM_NODES_BUSY, site.make(counted(all)));
    assertNull(site.make(counted(all).flags(ReservationFlag.MAINTENANCE.bit())));
  }

  @Test
  void aDownNodeIsReplacedBeforeAMaintenance() {
    site.make(counted(1).flags(ReservationFlag.REPLACE_DOWN.bit()));
    planMaintenance("ALL");
    cluster.setNode(N1, NodeState.DOWN.value());
    cluster.schedule();
    assertEquals(List.of(N2), site.get("r").nodes());
  }

  @Test
  void aFlexibleJobTakesReservedNodesFirst() {
    site.make(wish("r").nodes("n2").flags(ReservationFlag.FLEXIBLE.bit()));
    JobId first = cluster.accepted(Fixture.batch().userName("alice").reservation("r").minCpus(4));
    JobId second = cluster.accepted(Fixture.batch().userName("alice").reservation("r").minCpus(4));
    cluster.schedule();
    assertEquals(N2, cluster.job(first).batchHost());
    assertEquals(N1, cluster.job(second).batchHost());
  }

  @Test
  void scriptsAreToldTheReservationAndTheQosThatAJobGot() {
    Fixture limited = new LimitedCluster().cluster;
    Parameter prolog = Parameter.builder().name("PrologSlurmctld").value("/bin/true").build();
    limited.configure(
        config -> config.release("26.05").parameters(List.of(Fixture.SLURMDBD, prolog)));
    for (ReservationChanges.Builder one :
        List.of(wish("later").start(limited.now().plusSeconds(9000)), wish("now"))) {
      limited.createReservation(one.build());
    }
    JobId id =
        limited.accepted(
            Fixture.batch().userName("alice").timeLimitMinutes(5).reservation("later,now"));
    limited.schedule();
    List<String> told = limited.state().effectsOf(id).iterator().next().environment();
    assertTrue(
        told.containsAll(List.of("SLURM_JOB_RESERVATION=now", "SLURM_JOB_QOS=normal")),
        told::toString);
  }

  @Test
  void aSuspendedJobKeepsItsReservation() {
    site.make(wish("r"));
    JobId id = cluster.accepted(Fixture.batch().userName("alice").reservation("r"));
    cluster.schedule();
    SuspendJob.Builder order = SuspendJob.builder().caller(Fixture.ROOT).jobId(id);
    cluster.apply(order.time(cluster.now()).build());
    pass(4000);
    assertEquals(JobState.SUSPENDED, cluster.job(id).state());
    assertFalse(ReservationTimes.isDue(cluster.state(), cluster.now()));
    cluster.apply(order.time(cluster.now()).resume(true).build());
    pass(1);
    assertEquals(JobState.TIMEOUT, cluster.job(id).state());
  }

  @Test
  void oneThatWasGivenItsEndIsMadeLonger() {
    site.make(wish("r").durationMinutes(NoVal.NO_VAL).end(cluster.now().plusSeconds(7200)));
    site.update(Reserving.changeOf("r").durationMinutes(60).flags(ReservationFlag.LONGER.bit()));
    assertEquals(cluster.now().plusSeconds(10_800), site.get("r").end());
  }

  @Test
  void oneOfAPartitionOutlivesItsBeingEmpty() {
    site.make(
        wish("r").nodes("ALL").partition("main").flags(ReservationFlag.PARTITION_NODES.bit()));
    setPartition("main", "");
    setPartition("main", "n2");
    assertEquals(List.of(N2), site.get("r").nodes());
  }

  @Test
  void oneGivenAnotherPartitionMovesWithThatPartitionsNodes() {
    reserveOnePartitionAndNameAnother();
    setPartition("second", null);
    setPartition("first", "n3");
    setPartition("new", "n3");
    assertEquals(List.of(N1), site.get("r").nodes());
    setPartition("second", "n2");
    assertEquals(List.of(N2), site.get("r").nodes());
  }

  @Test
  void oneGivenAnotherPartitionMovesAtAnUpdateOfANode() {
    reserveOnePartitionAndNameAnother();
    UpdateNodes.Builder update = UpdateNodes.builder().comment("seen").nodes(List.of(N1));
    cluster.apply(update.time(cluster.now()).caller(Fixture.ROOT).build());
    assertEquals(List.of(N2), site.get("r").nodes());
  }

  private void reserveOnePartitionAndNameAnother() {
    setPartition("first", "n1");
    setPartition("second", "n2");
    long flags = ReservationFlag.PARTITION_NODES.bit();
    assertNull(site.make(wish("r").nodes("ALL").partition("first").flags(flags)));
    assertNull(site.update(Reserving.changeOf("r").partition("second")));
    assertEquals(List.of(N1), site.get("r").nodes());
  }

  /** Creates or updates a partition. Null leaves its nodes. */
  private void setPartition(String text, String nodes) {
    PartitionName name = PartitionName.of(text);
    cluster.apply(
        UpdatePartition.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .create(cluster.state().partitions().get(name).isEmpty())
            .changes(PartitionChanges.builder().name(name).nodes(nodes).build())
            .build());
  }

  /** It ended with the other one once its nodes had been replaced, and was recorded under that. */
  @Test
  void aJobStaysInTheReservationThatItStartedIn() {
    site.make(wish("short").nodes("n2").start(cluster.now().plusSeconds(60)).durationMinutes(1));
    site.make(wish("long").nodes("n1"));
    JobId id = cluster.accepted(Fixture.batch().userName("alice").reservation("short,long"));
    cluster.schedule();
    Reservation own = cluster.state().reservations().get(ReservationName.of("long")).orElseThrow();
    cluster.show(state -> state.with(own.toBuilder().nodes(List.of(N2)).build()));
    assertEquals(own.id(), JobRecords.start(cluster.state(), cluster.job(id)).reservationId());
    pass(61);
    pass(120);
    assertEquals(JobState.RUNNING, cluster.job(id).state());
  }

  @Test
  void oldReleasesSettleForFewerNodesUnlessOneIsBusy() {
    assertEquals(SlurmError.ESLURM_NODES_BUSY, site.make(counted(4)));
    cluster.configure(config -> config.release("22.05"));
    JobId job = cluster.accepted(Fixture.batch());
    cluster.schedule();
    assertEquals(SlurmError.ESLURM_NODES_BUSY, site.make(counted(4)));
    cluster.setNode(cluster.job(job).batchHost(), NodeFlag.DRAIN.bit());
    assertNull(site.make(counted(4)));
    assertEquals(2, site.get("r").nodes().size());
    assertEquals(SlurmError.ESLURM_NODES_BUSY, site.make(counted(1).name("s")));
  }

  @Test
  void growthNamesTheDefaultPartitionOnlyInNewerReleases() {
    cluster.configure(config -> config.release("23.11"));
    assertNull(site.make(wish("r")));
    assertNull(site.update(Reserving.changeOf("r").nodeCount(2)));
    assertEquals(2, site.get("r").nodes().size());
    assertNull(site.get("r").partition());
    cluster.configure(config -> config.release("24.05"));
    assertNull(site.update(Reserving.changeOf("r").nodeCount(3)));
    assertEquals("main", site.get("r").partition().value());
  }

  @Test
  void featuresLimitTheCountUntilTheyAreCleared() {
    UpdateNodes.Builder rare = UpdateNodes.builder().features("rare").featuresActive("rare");
    cluster.apply(rare.time(cluster.now()).caller(Fixture.ROOT).nodes(List.of(N2)).build());
    SlurmError tooFew = SlurmError.ESLURM_REQUESTED_NODE_CONFIG_UNAVAILABLE;
    assertEquals(tooFew, site.make(counted(2).features("rare")));
    assertNull(site.make(counted(1).features("rare")));
    assertEquals(tooFew, site.update(Reserving.changeOf("r").nodeCount(2)));
    assertNull(site.update(Reserving.changeOf("r").nodeCount(2).features("")));
  }

  @Test
  void aMovedUnlimitedReservationEndsAsWithSlurmctld() {
    site.make(wish("r").start(cluster.now().plusSeconds(600)).durationMinutes(NoVal.INFINITE));
    assertNull(site.update(Reserving.changeOf("r").start(cluster.now())));
    assertEquals(cluster.now().plusSeconds((1L << 32) - 60), site.get("r").end());
  }

  @Test
  void aShortenedUnlimitedReservationEndsAsWithSlurmctld() {
    site.make(wish("r").start(cluster.now().plusSeconds(600)).durationMinutes(NoVal.INFINITE));
    assertNull(
        site.update(
            Reserving.changeOf("r").durationMinutes(10).flags(ReservationFlag.SHORTER.bit())));
    assertEquals(site.get("r").start().plusSeconds((1L << 32) - 660), site.get("r").end());
    assertNull(site.update(Reserving.changeOf("r").start(cluster.now())));
    assertEquals(cluster.now().plusSeconds((1L << 32) - 660), site.get("r").end());
  }

  @Test
  void extendingAnUnlimitedReservationDoesNotEndIt() {
    site.make(wish("r").start(cluster.now()).durationMinutes(NoVal.INFINITE));
    assertNull(
        site.update(
            Reserving.changeOf("r").durationMinutes(10).flags(ReservationFlag.LONGER.bit())));
    assertTrue(site.get("r").end().isAfter(cluster.now().plusSeconds(Integer.MAX_VALUE)));
  }

  @Test
  void newerReleasesCountNoNodesAcrossAMaintenance() {
    cluster.configure(config -> config.release("25.11"));
    planMaintenance("ALL");
    assertEquals(SlurmError.ESLURM_NODES_BUSY, site.make(counted(1)));
  }

  @ParameterizedTest
  @CsvSource({"22.05, n3", "24.11, n2"})
  void newerReleasesDoNotPreferTooFewUnreservedNodes(String release, String second) {
    cluster.configure(config -> config.release(release));
    site.make(wish("other").nodes("n1,n2"));
    site.make(counted(2).flags(ReservationFlag.OVERLAP.bit()));
    assertEquals(List.of(N1, NodeName.of(second)), site.get("r").nodes());
  }

  @Test
  void ignoreJobsTakesTheNodeOfTheOldestJob() {
    List.of("n2", "n1", "n3")
        .forEach(node -> cluster.accepted(Fixture.batch().requiredNodes(node)));
    cluster.schedule();
    site.make(counted(1).flags(ReservationFlag.IGNORE_JOBS.bit()));
    assertEquals(List.of(N2), site.get("r").nodes());
  }

  @Test
  void theNodeOfASuspendedJobIsNotCounted() {
    JobId id = cluster.accepted(Fixture.batch());
    cluster.schedule();
    cluster.apply(SuspendJob.builder().caller(Fixture.ROOT).jobId(id).time(cluster.now()).build());
    assertEquals(SlurmError.ESLURM_NODES_BUSY, site.make(counted(3)));
  }

  @Test
  void overlapReplacesADownNodeWithAReservedOne() {
    site.make(wish("other").nodes("n2,n3"));
    site.make(counted(1).flags(ReservationFlag.OVERLAP.bit()));
    cluster.setNode(N1, NodeState.DOWN.value());
    cluster.schedule();
    assertEquals(List.of(N2), site.get("r").nodes());
  }

  @ParameterizedTest
  @CsvSource({"20, RUNNING", "21, PENDING"})
  void aJobLeavesTheBootTimeBeforeAReservation(int minutes, JobState state) {
    cluster.configure(config -> config.featureHelpers(FeatureHelpers.builder().build()));
    site.make(wish("r").nodes("ALL").start(cluster.now().plusSeconds(25 * 60)));
    JobId id = cluster.accepted(Fixture.batch().timeLimitMinutes(minutes));
    cluster.schedule();
    assertEquals(state, cluster.job(id).state());
  }

  @Test
  void theEarliestMagneticReservationAttractsFirst() {
    long magnetic = ReservationFlag.MAGNETIC.bit();
    site.make(wish("late").flags(magnetic));
    site.make(wish("early").nodes("n2").flags(magnetic).start(cluster.now().minusSeconds(9)));
    JobId id = cluster.accepted(Fixture.batch().userName("alice"));
    cluster.schedule();
    assertEquals(N2, cluster.job(id).batchHost());
  }

  @Test
  void flexibleLicensesShowAsReservedBeforeTheStart() {
    site.make(wish("r").flags(ReservationFlag.FLEXIBLE.bit()).start(cluster.now().plusSeconds(9)));
    cluster.show(state -> state.with(site.get("r").toBuilder().licenses("matlab:2").build()));
    assertEquals(2, FreeLicenses.reserved(cluster.state(), "matlab", cluster.now()));
  }

  @ParameterizedTest
  @CsvSource({"25.05, RUNNING", "25.11, PENDING"})
  void aFlexibleJobKeepsOffReservedCores(String release, JobState state) {
    cluster.configure(config -> config.release(release));
    site.make(wish("r").flags(ReservationFlag.FLEXIBLE.bit()));
    ReservationChanges.Builder core = wish("core").nodes("n2").coreCount(1);
    assertNull(
        site.make(
            core.parts(
                PartSearch.of(cluster.state(), core.build(), Longs.EMPTY, cluster.now()).parts())));
    JobId id = cluster.accepted(Fixture.batch().userName("alice").reservation("r").minCpus(12));
    cluster.schedule();
    assertEquals(state, cluster.job(id).state());
  }

  @ParameterizedTest
  @CsvSource({"25.11, n1", "26.05, n3"})
  void aFlexibleJobOverlapsOnlyTheNodesOfItsReservation(String release, String added) {
    cluster.configure(config -> config.release(release));
    long flags = ReservationFlag.FLEXIBLE.bit() | ReservationFlag.OVERLAP.bit();
    assertNull(site.make(wish("other").nodes("n[1-2]").users("bob")));
    assertNull(site.make(wish("r").nodes("n2").flags(flags)));
    cluster.accepted(Fixture.batch().userName("alice").reservation("r").minNodes(2).minCpus(2));
    cluster.schedule();
    assertEquals(1, cluster.state().holdingsOn(N2).size());
    assertEquals(1, cluster.state().holdingsOn(NodeName.of(added)).size());
  }

  @Test
  void aFlexibleJobAddsOtherNodesToTheReservedOnes() {
    site.make(wish("r").nodes("n3").flags(ReservationFlag.FLEXIBLE.bit()));
    cluster.accepted(Fixture.batch().userName("alice").reservation("r").minNodes(2).minCpus(2));
    cluster.schedule();
    assertEquals(1, cluster.state().holdingsOn(NodeName.of("n3")).size());
  }

  @ParameterizedTest
  @CsvSource({"22.05, n1", "24.11, n2", "26.05, n1"})
  void someReleasesAvoidAJobThatEndsInTime(String release, String node) {
    cluster.configure(config -> config.release(release));
    cluster.accepted(Fixture.batch().timeLimitMinutes(5));
    cluster.schedule();
    site.make(counted(1).start(cluster.now().plusSeconds(600)));
    assertEquals(List.of(NodeName.of(node)), site.get("r").nodes());
  }

  @ParameterizedTest
  @CsvSource({
    "24.11, 8, , , RESOURCES, RUNNING",
    "24.11, 1, n2, , RESERVATION, RUNNING",
    "24.11, 1, , n1, BAD_CONSTRAINTS, RUNNING",
    "22.05, 8, , , BAD_CONSTRAINTS, PENDING"
  })
  void onlyOlderReleasesHoldAJobThatDoesNotFit(
      String release, int cpus, String required, String excluded, JobReason reason, JobState then) {
    cluster.configure(config -> config.release(release));
    site.make(wish("r").start(cluster.now().plusSeconds(9)));
    JobId id =
        cluster.accepted(
            inReservation().minCpus(cpus).requiredNodes(required).excludedNodes(excluded));
    pass(9);
    cluster.schedule();
    assertEquals(reason, cluster.job(id).reason());
    site.update(Reserving.changeOf("r").nodes("n1,n2"));
    cluster.schedule();
    assertEquals(then, cluster.job(id).state());
  }

  private static JobRequest.Builder inReservation() {
    return Fixture.batch().userName("alice").reservation("r");
  }

  @Test
  void aNewJobCannotCountOnNodesUnderMaintenance() {
    site.make(wish("r").nodes("n1,n2"));
    planMaintenance("n1");
    JobRequest.Builder job = inReservation().requiredNodes("n1");
    cluster.accepted(job.timeLimitMinutes(5));
    Reply reply = cluster.submit(job.timeLimitMinutes(WEEK_MINUTES).build());
    assertEquals(
        "Required nodes outside of the reservation",
        assertInstanceOf(Reply.JobFailed.class, reply).text());
  }

  @ParameterizedTest
  @CsvSource({
    "24.11, 'n1,n2', true",
    "24.05, 'n1,n2', false",
    "24.11, n1, true",
    "24.05, n1, true"
  })
  void aNewJobAwaitsTheMaintenanceOfItsPartitionsShare(
      String release, String reserved, boolean waits) {
    cluster.configure(config -> config.release(release));
    setPartition("first", "n1");
    site.make(wish("r").nodes(reserved));
    planMaintenance("n1");
    Reply reply = cluster.submit(longJobIn("first"));
    assertEquals(waits, !(reply instanceof Reply.JobFailed), reply.toString());
  }

  @ParameterizedTest
  @CsvSource({"24.11, false", "24.05, true"})
  void maintenanceOutsideItsPartitionDoesNotKeepANewJobWaiting(String release, boolean waits) {
    cluster.configure(config -> config.release(release));
    setPartition("first", "n1");
    site.make(wish("r").nodes("n2"));
    planMaintenance("n2");
    Reply reply = cluster.submit(longJobIn("first"));
    assertEquals(waits, !(reply instanceof Reply.JobFailed), reply.toString());
  }

  private static JobRequest longJobIn(String partition) {
    return inReservation()
        .partitions(List.of(PartitionName.of(partition)))
        .timeLimitMinutes(WEEK_MINUTES)
        .build();
  }

  @Test
  void theReasonStaysWhileARequiredNodeIsUnavailable() {
    site.make(wish("r"));
    JobId id = cluster.accepted(Fixture.batch().requiredNodes("n1"));
    cluster.schedule();
    cluster.setNode(N1, NodeState.DOWN.value());
    cluster.schedule();
    assertEquals(
        "ReqNodeNotAvail, May be reserved for other job", cluster.job(id).stateDescription());
  }

  @Test
  void aJobThatAwaitsAReservedNodeKeepsItsOtherNodes() {
    site.make(wish("r"));
    cluster.accepted(Fixture.batch().requiredNodes("n1,n2").minNodes(2).minCpus(8));
    JobId slow = cluster.accepted(Fixture.batch().requiredNodes("n2").timeLimitMinutes(120));
    JobId quick = cluster.accepted(Fixture.batch().requiredNodes("n2").timeLimitMinutes(30));
    cluster.schedule();
    assertEquals(JobState.PENDING, cluster.job(slow).state());
    assertEquals(JobState.RUNNING, cluster.job(quick).state());
  }

  @Test
  void aJobWithTooManyNodesIsJudgedWhenItsReservationBegins() {
    site.make(wish("r").start(cluster.now().plusSeconds(9)));
    JobId id = cluster.accepted(inReservation().minNodes(2).minCpus(2));
    cluster.schedule();
    pass(9);
    cluster.schedule();
    assertEquals(JobReason.RESOURCES, cluster.job(id).reason());
  }
}
