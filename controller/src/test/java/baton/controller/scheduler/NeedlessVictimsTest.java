package baton.controller.scheduler;

import static baton.controller.scheduler.TieredCluster.job;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.apply.TestTopologies;
import baton.controller.apply.change.Reply;
import baton.controller.command.ReservationChanges;
import baton.controller.command.SubmitJob;
import baton.controller.model.FeatureHelpers;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.PriorityConfig;
import baton.controller.model.Reservation;
import baton.controller.model.ReservationName;
import baton.controller.model.flag.KillFlag;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.flag.OverSubscribeFlag;
import baton.controller.model.flag.PreemptFlag;
import baton.controller.model.flag.SelectTypeParameter;
import baton.controller.model.flag.ShareMode;
import baton.controller.rpc.job.StartNow;
import baton.controller.rules.preemption.PreemptMode;
import baton.protocol.error.SlurmError;
import baton.protocol.type.JobId;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Beside other features, preemption must end exactly the jobs that let the preemptor start. */
class NeedlessVictimsTest {
  private static final String RECLAIM = "PreemptParameters=reclaim_licenses";
  private static final int MAIL_AT_HALF = 0x80;
  private static final int GANG = PreemptFlag.GANG.bit() | PreemptMode.CANCEL.bit();

  private TieredCluster site;
  private Fixture cluster;

  private void site(int nodes, String... lines) {
    site = new TieredCluster(nodes, lines);
    cluster = site.cluster;
  }

  private static List<NodeName> nodes(String... names) {
    return Stream.of(names).map(NodeName::of).toList();
  }

  private void flag(String name, NodeFlag flag) {
    Node node = cluster.state().nodes().require(NodeName.of(name));
    cluster.show(state -> state.with(node.toBuilder().flags(flag.bit()).build()));
  }

  private void assertStarts(JobId preemptor, JobId... victims) {
    site.passMinute();
    site.passMinute();
    assertEquals(List.of(victims), site.victims());
    assertEquals(JobState.RUNNING, cluster.job(preemptor).state());
  }

  private void rebootableSite() {
    site(1, "ResumeTimeout=3600");
    FeatureHelpers helpers = FeatureHelpers.builder().changeable(List.of("a", "b")).build();
    cluster.configure(config -> config.featureHelpers(helpers));
    cluster.register(NodeName.of("n1"), said -> said.featuresAvailable("a,b").featuresActive("a"));
  }

  /** Each holder has one of three licenses, on the node that the components leave out. */
  @ParameterizedTest
  @CsvSource({"reclaim_licenses, 3, 2", "reclaim_licenses, 2, 1", "strict_order, 2, 0"})
  void componentsReclaimTheSumOfTheirLicenses(String parameters, int holders, int victims) {
    TieredCluster tiers = new TieredCluster(3, "Licenses=a:3", "PreemptParameters=" + parameters);
    for (int i = 0; i < holders; i++) {
      tiers.planned(TieredCluster.job("low", 1).licenses("a").requiredNodes("n1"));
    }
    JobRequest.Builder component = TieredCluster.job("high", 4).licenses("a");
    tiers.submitTogether(component, component);
    tiers.planned(TieredCluster.job("low", 1).licenses("a").timeLimitMinutes(5));
    tiers.passMinute();
    tiers.passMinute();
    assertEquals(victims, tiers.victims().size());
    assertEquals(
        victims > 0 ? JobState.RUNNING : JobState.PENDING,
        tiers.cluster.job(JobId.of(holders + 1)).state());
  }

  @Test
  void noJobEntersANodeThatIsClearedForAReboot() {
    rebootableSite();
    JobId low = site.planned(job("low", 1));
    JobId high = site.planned(job("high", 1).features("b"));
    site.planned(job("low", 1));
    assertStarts(high, low);
  }

  @Test
  void aPreferredFeatureNeedsNoReboot() {
    rebootableSite();
    site.planned(job("high", 2));
    JobId low = site.planned(job("low", 2));
    assertStarts(site.planned(job("high", 2).features("b").prefer("a")), low);
  }

  @Test
  void aNodeThatWouldPowerDownIsPassedOver() {
    site(2);
    site.planned(job("low", 4));
    JobId second = site.planned(job("low", 4));
    flag("n1", NodeFlag.POWER_DOWN);
    assertStarts(site.planned(job("high", 4)), second);
  }

  @Test
  void aClaimCountsAgainstMaxPoweredNodes() {
    site(3, "SlurmctldParameters=max_powered_nodes=2");
    flag("n2", NodeFlag.POWERED_DOWN);
    flag("n3", NodeFlag.POWERED_DOWN);
    JobId low = site.planned(job("low", 4));
    site.planned(job("high", 8).requiredNodes("n[1-2]"));
    assertEquals(List.of(low), site.victims());
    assertEquals(JobState.PENDING, cluster.job(site.planned(job("low", 4))).state());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void licensesThatArePlannedForAnEarlierJobCostNoVictim(boolean victimHoldsThem) {
    site(2, "Licenses=a:1", RECLAIM);
    cluster.configure(config -> config.schedulerParameters("bf_licenses"));
    site.planned(job("high", 4).timeLimitMinutes(10));
    JobId low =
        site.planned(job("low", 4).timeLimitMinutes(5).licenses(victimHoldsThem ? "a" : null));
    site.planned(job("high", 4).excludedNodes("n2").licenses("a"));
    site.planned(job("high", 4).licenses("a"));
    assertEquals(List.of(), site.victims());
    assertStarts(site.planned(job("high", 4).timeLimitMinutes(5).licenses("a")), low);
  }

  @Test
  void aReclaimedLicenseDoesNotGoToTheNextVictim() {
    site(3, "Licenses=a:1", RECLAIM);
    site.change("high", partition -> partition.members(nodes("n1", "n2")));
    site.change("low", partition -> partition.members(nodes("n3")));
    site.planned(job("high", 4));
    site.planned(job("high", 8));
    JobId holder = site.planned(job("low", 1).licenses("a"));
    site.planned(job("low", 1).licenses("a").arrayIndexes("1-5"));
    assertStarts(site.planned(job("high", 1).timeLimitMinutes(5).licenses("a")), holder);
  }

  @Test
  void anExclusiveBlockIsClearedAsAWhole() {
    site(2);
    cluster.configure(config -> config.topologies(List.of(TestTopologies.blocks(2, 2))));
    JobId first = site.planned(job("low", 4));
    JobId second = site.planned(job("low", 4));
    assertStarts(site.planned(job("high", 1).shareMode(ShareMode.FOR_TOPOLOGY)), first, second);
  }

  @Test
  void aJobThatIsLeavingABlockDoesNotDelayItsClearing() {
    site(4);
    cluster.configure(config -> config.topologies(List.of(TestTopologies.blocks(4, 2))));
    site.change("low", partition -> partition.graceTimeSeconds(100));
    JobId narrow = site.planned(job("low", 4).requiredNodes("n1"));
    JobId wide = site.planned(job("low", 12).requiredNodes("n[2-4]"));
    site.planned(job("high", 4).requiredNodes("n3"));
    assertStarts(
        site.planned(job("high", 4).requiredNodes("n1").shareMode(ShareMode.FOR_TOPOLOGY)),
        narrow,
        wide);
  }

  @Test
  void aPreemptorLeavesAnothersRoomAlone() {
    site(3);
    site.change("low", partition -> partition.graceTimeSeconds(100));
    JobId slow = site.planned(job("low", 4));
    JobId quick = site.planned(job("low", 4).timeLimitMinutes(1));
    site.planned(job("low", 4));
    JobId first = site.planned(job("high", 4));
    assertStarts(site.planned(job("high", 4).excludedNodes("n1")), slow, quick);
    assertEquals(NodeName.of("n1"), cluster.job(first).batchHost());
  }

  @Test
  void aPreemptorTakesOtherRoomThatIsFreeSooner() {
    site(2);
    site.change("low", partition -> partition.graceTimeSeconds(1000));
    JobId low = site.planned(job("low", 4));
    site.planned(job("high", 4).timeLimitMinutes(1));
    assertStarts(site.planned(job("high", 4)), low);
  }

  @Test
  void aPreemptorGivesUpARoomThatIsDrained() {
    site(2);
    JobId first = site.planned(job("low", 4));
    JobId second = site.planned(job("low", 4));
    JobId high = site.planned(job("high", 4));
    flag("n1", NodeFlag.DRAIN);
    assertStarts(high, first, second);
  }

  @Test
  void eachTaskThatReclaimsALicenseKeepsItsRoom() {
    site(2, "Licenses=a:2", RECLAIM);
    JobId holder = site.planned(job("low", 1).licenses("a:2"));
    cluster.accepted(job("high", 4).licenses("a").arrayIndexes("1-2"));
    site.planned(job("low", 4));
    assertStarts(JobId.of(2), holder);
  }

  @Test
  void aContiguousJobClearsAdjacentNodes() {
    site(3);
    JobId first = site.planned(job("low", 4));
    site.planned(job("low", 1));
    JobId third = site.planned(job("low", 4).requiredNodes("n3"));
    site.planned(job("low", 3));
    JobId high = site.planned(job("high", 8).contiguous(true));
    site.passMinute();
    assertEquals(JobState.RUNNING, cluster.job(high).state());
    assertEquals(1, Stream.of(first, third).filter(site.victims()::contains).count());
  }

  @Test
  void aGraceTimeMustNotPushTheStartIntoAReservation() {
    site(2);
    site.change("low", partition -> partition.graceTimeSeconds(100));
    site.planned(job("low", 4));
    JobId second = site.planned(job("low", 4));
    Reservation soon =
        Reservation.builder()
            .name(ReservationName.of("r"))
            .nodes(nodes("n1"))
            .start(cluster.now().plusSeconds(3650))
            .end(cluster.now().plusSeconds(86_400))
            .build();
    cluster.show(state -> state.with(soon));
    assertStarts(site.planned(job("high", 4)), second);
    site.planned(job("high", 4).timeLimitMinutes(58));
    assertEquals(List.of(second), site.victims());
  }

  @Test
  void componentsShareAVictim() {
    site(3);
    JobId wide = site.planned(job("low", 8));
    site.planned(job("low", 4));
    site.submitTogether(job("high", 4).requiredNodes("n1"), job("high", 4));
    assertStarts(JobId.of(3), wide);
  }

  @Test
  void componentsKeepToTheRoomThatTheyHaveCleared() {
    site(3);
    site.change("low", partition -> partition.graceTimeSeconds(100));
    JobId first = site.planned(job("low", 4));
    site.planned(job("low", 4));
    site.planned(job("high", 2));
    site.submitTogether(job("high", 2).excludedNodes("n2"), job("high", 4));
    cluster.schedule();
    assertStarts(JobId.of(4), first);
  }

  /** Only the first component may preempt. It would reserve n1 as soon as the victim had gone. */
  @Test
  void noJobClearsANodeThatAComponentInFrontWouldReserve() {
    site(3);
    JobId low = site.planned(job("low", 4).timeLimitMinutes(120));
    site.planned(job("high", 4).timeLimitMinutes(10));
    site.planned(job("high", 4));
    site.submitTogether(job("high", 8).excludedNodes("n3"), job("low", 4));
    site.planned(job("high", 4).timeLimitMinutes(30));
    assertEquals(List.of(), site.victims());
    assertStarts(site.planned(job("high", 4).timeLimitMinutes(5)), low);
  }

  @Test
  void underGangAPreemptorWaitsForItsVictims() {
    site(3, "Licenses=a:1", RECLAIM);
    cluster.configure(config -> config.preemptMode(GANG));
    JobId holder = site.planned(job("low", 4).licenses("a"));
    JobId second = site.planned(job("low", 4));
    site.planned(job("low", 4));
    assertStarts(site.planned(job("high", 8).licenses("a")), holder, second);
  }

  @Test
  void underGangAndLinearAFreeRowOfAnotherPartitionIsNoRoom() {
    site(1);
    cluster.configure(config ->
        config
            .preemptMode(GANG)
            .selectType("select/linear")
            .selectTypeParameters(SelectTypeParameter.CR_MEMORY.bit()));
    for (String name : List.of("low", "high")) {
      site.change(name, partition -> partition.maxShare(OverSubscribeFlag.FORCE.bit() | 2));
    }
    JobId low = site.planned(job("low", 4));
    assertStarts(site.planned(job("high", 4)), low);
  }

  /** slurmctld also gives a PreemptTime to the jobs that it suspends. */
  @Test
  void aJobWhoseModeDoesNotEndItIsNotAwaited() {
    site(2);
    site.change("high", partition -> partition.preemptMode(PreemptMode.SUSPEND.bit()));
    Job stays = cluster.job(site.planned(job("high", 4)));
    cluster.show(state -> state.with(stays.toBuilder().preemptTime(cluster.now()).build()));
    JobId low = site.planned(job("low", 4));
    site.planned(job("high", 8));
    assertEquals(JobState.RUNNING, cluster.job(low).state());
  }

  @Test
  void aBorrowerSparesTheJobsThatWouldPreemptItInTurn() {
    site(1);
    Reservation lender =
        Reservation.builder()
            .name(ReservationName.of("r"))
            .nodes(nodes("n1"))
            .start(cluster.now())
            .end(cluster.now().plusSeconds(86_400))
            .maxStartDelaySeconds(60)
            .build();
    Job owner = cluster.job(site.planned(job("low", 4)));
    JobRequest inside = owner.request().toBuilder().reservation("r").build();
    cluster.show(state -> state.with(lender).with(owner.toBuilder().request(inside).build()));
    site.planned(
        job("high", 4).warnFlags(KillFlag.RESERVATION.bit()).warnSignal(10).warnTimeSeconds(30));
    assertEquals(List.of(), site.victims());
  }

  private static JobRequest.Builder yielding() {
    return job("low", 4).warnFlags(KillFlag.RESERVATION.bit()).warnSignal(10).warnTimeSeconds(0);
  }

  @ParameterizedTest
  @CsvSource({"24.05, SUSPENDED", "24.11, PREEMPTED"})
  void aJobThatYieldsToReservationsKeepsTheModeSuspendBefore2411(String release, JobState state) {
    site(1);
    cluster.configure(config ->
        config.release(release).preemptMode(PreemptFlag.GANG.bit() | PreemptMode.SUSPEND.bit()));
    JobId low = site.planned(yielding().memoryMiB(1));
    site.planned(job("high", 4).memoryMiB(1));
    assertEquals(state, cluster.job(low).state());
  }

  @ParameterizedTest
  @CsvSource({
    "22.05, OFF, OFF, RUNNING",
    "24.05, OFF, OFF, RUNNING",
    "24.05, CANCEL, OFF, RUNNING",
    "24.05, CANCEL, CANCEL, PREEMPTED",
    "24.11, CANCEL, OFF, PREEMPTED"
  })
  void aBorrowerKeepsTheModeOffBefore2411(
      String release, PreemptMode ofCluster, PreemptMode ofPartition, JobState state) {
    site(1);
    cluster.configure(config -> config.release(release).preemptMode(ofCluster.bit()));
    site.change("low", partition -> partition.preemptMode(ofPartition.bit()));
    cluster.createReservation(
        ReservationChanges.builder()
            .name("r")
            .nodes("n1")
            .accounts("lab")
            .start(cluster.now())
            .durationMinutes(600)
            .maxStartDelaySeconds(60)
            .build());
    JobId borrower = site.planned(yielding());
    assertEquals(JobState.RUNNING, cluster.job(borrower).state());
    site.planned(job("low", 4).account("lab").reservation("r"));
    assertEquals(state, cluster.job(borrower).state());
  }

  @ParameterizedTest
  @CsvSource({"high, 120", "low, 3600"})
  void aYieldingJobOfThePreemptorsReservationGetsItsWarningTime(String partition, int seconds) {
    site(1);
    cluster.createReservation(
        ReservationChanges.builder()
            .name("r")
            .nodes("n1")
            .accounts("lab")
            .start(cluster.now())
            .durationMinutes(600)
            .maxStartDelaySeconds(300)
            .build());
    JobId inside = site.planned(yielding().warnTimeSeconds(120).account("lab").reservation("r"));
    site.planned(job(partition, 4).account("lab").reservation("r"));
    assertEquals(JobState.RUNNING, cluster.job(inside).state());
    assertEquals(cluster.now().plusSeconds(seconds), cluster.job(inside).endTime());
  }

  @ParameterizedTest
  @CsvSource({"select/cons_tres, a, 1", "select/cons_tres, a|b, 0", "select/linear, a, 0"})
  void onlyConsTresReclaimsLicensesAndNeverForAChoice(String plugin, String asked, int victims) {
    site(2, "Licenses=a:1,b:1", RECLAIM);
    cluster.configure(config -> config.selectType(plugin));
    site.planned(job("low", 4).licenses("a,b"));
    site.planned(job("high", 4).licenses(asked));
    assertEquals(victims, site.victims().size());
  }

  /** The victim's priority lies between those that the preemptor has in its two partitions. */
  @ParameterizedTest
  @CsvSource({"100, 1, 0", "1, 100, 1"})
  void aJobPreemptsWithItsPriorityInEachPartition(int firstFactor, int ownFactor, int victims) {
    site(2);
    Partition.Builder first =
        Partition.builder().name(PartitionName.of("first")).members(nodes("n2")).priorityTier(3);
    List<Partition> partitions = new ArrayList<>(cluster.state().config().partitions());
    partitions.add(first.priorityJobFactor(firstFactor).build());
    cluster.configure(config ->
        config
            .partitions(partitions)
            .priorityType("priority/multifactor")
            .priority(PriorityConfig.builder().weightPartition(1000).build())
            .preemptMode(PreemptFlag.PRIORITY.bit() | PreemptMode.CANCEL.bit()));
    site.change("high", partition -> partition.priorityJobFactor(ownFactor));
    site.change("low", partition -> partition.priorityJobFactor(10));
    site.planned(job("first", 4));
    site.planned(job("low", 4));
    site.planned(
        job("first", 4).partitions(List.of(PartitionName.of("first"), PartitionName.of("high"))));
    assertEquals(victims, site.victims().size());
  }

  @ParameterizedTest
  @CsvSource({"0, TIMEOUT", "100, PENDING"})
  void onlyItsOwnGraceTimeRequeuesAScriptThatEnds(int graceSeconds, JobState state) {
    site(2);
    cluster.configure(config -> config.preemptMode(PreemptMode.REQUEUE.bit()));
    List<Partition> partitions = new ArrayList<>(cluster.state().config().partitions());
    Partition.Builder slow = partitions.getFirst().toBuilder().name(PartitionName.of("slow"));
    partitions.add(slow.graceTimeSeconds(600).build());
    cluster.configure(config -> config.partitions(partitions));
    site.change("low", partition -> partition.graceTimeSeconds(graceSeconds));
    JobId leader = cluster.acceptedTogether(job("low", 4), job("slow", 4));
    cluster.schedule();
    cluster.sendLaunch(leader);
    site.planned(job("high", 4));
    assertEquals(2, site.victims().size());
    cluster.pass(10);
    cluster.end(leader, 0);
    assertEquals(state, cluster.job(leader).state());
  }

  /** slurmctld gives a PreemptTime to the jobs that it suspends, and a takeover keeps it. */
  @Test
  void aPreemptTimeWithoutAGraceTimeCostsNoWarningOrMail() {
    site(1, "MailProg=/bin/mail");
    site.change("low", partition -> partition.preemptMode(PreemptMode.SUSPEND.bit()));
    JobId id =
        site.planned(job("low", 4).warnSignal(10).warnTimeSeconds(1800).mailType(MAIL_AT_HALF));
    cluster.sendLaunch(id);
    Job imported = cluster.job(id).toBuilder().preemptTime(cluster.now()).build();
    cluster.show(state -> state.with(imported));
    cluster.pass(1800);
    site.passMinute();
    assertEquals(JobState.RUNNING, cluster.job(id).state());
    assertTrue(cluster.job(id).warnSent());
    assertEquals(0, cluster.job(id).request().mailType());
  }

  private SubmitJob immediate(JobRequest.Builder request) {
    return StartNow.with(
        cluster.state(),
        SubmitJob.builder()
            .time(cluster.now())
            .caller(Fixture.ALICE)
            .request(request.batch(false).build())
            .immediate(true)
            .build());
  }

  @Test
  void anImmediateAllocationPreemptsOnceAndGetsTheRoomWithALaterAttempt() {
    site(2);
    JobId first = site.planned(job("low", 4));
    site.planned(job("low", 4));
    for (int attempt = 0; attempt < 2; attempt++) {
      Reply reply = cluster.apply(immediate(job("high", 4))).reply();
      assertEquals(SlurmError.ESLURM_NODES_BUSY, ((Reply.JobFailed) reply).error());
      assertEquals(List.of(first), site.victims());
    }
    site.passMinute();
    assertInstanceOf(Reply.JobStarted.class, cluster.apply(immediate(job("high", 4))).reply());
  }

  @Test
  void anImmediateAllocationBehindAnotherJobPreemptsNobody() {
    site(2);
    site.planned(job("high", 4));
    site.planned(job("low", 4));
    site.planned(job("high", 8));
    cluster.apply(immediate(job("high", 4)));
    assertEquals(List.of(), site.victims());
  }

  @Test
  void anOutdatedImmediateAllocationPreemptsNobody() {
    site(1);
    site.planned(job("low", 4));
    SubmitJob outdated = immediate(job("high", 4));
    flag("n1", NodeFlag.DRAIN);
    cluster.apply(outdated);
    assertEquals(List.of(), site.victims());
  }
}
