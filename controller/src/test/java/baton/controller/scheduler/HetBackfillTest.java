package baton.controller.scheduler;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import baton.controller.apply.Fixture;
import baton.controller.apply.TestTopologies;
import baton.controller.apply.change.Reply;
import baton.controller.command.JobChanges;
import baton.controller.command.JobStart;
import baton.controller.command.ReservationChanges;
import baton.controller.fault.Failures;
import baton.controller.model.FeatureHelpers;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.Parameter;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.PriorityConfig;
import baton.controller.model.Reservation;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.flag.OverSubscribeFlag;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.query.JobAnswers;
import baton.controller.query.Requester;
import baton.controller.rules.placement.Misfit;
import baton.controller.rules.preemption.PreemptMode;
import baton.protocol.message.JobStateQuery;
import baton.protocol.type.Gid;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Jobs in the timetable that wait for more than one set of nodes. Partition main has n1 to n4, and
 * side has n5 and n6.
 */
class HetBackfillTest {
  private final Fixture cluster = Fixture.withNodes(6);

  @BeforeEach
  void configure() {
    Partition all = cluster.state().config().partitions().get(0);
    List<NodeName> nodes = all.members();
    Partition main = all.toBuilder().nodes("n[1-4]").members(nodes.subList(0, 4)).build();
    Partition side =
        all.toBuilder()
            .name(PartitionName.of("side"))
            .flags(0)
            .nodes("n[5-6]")
            .members(nodes.subList(4, 6))
            .build();
    cluster.configure(
        config -> config.schedulerType("sched/backfill").partitions(List.of(main, side)));
  }

  @Test
  void theTopologyDoesNotExplainWhyAComponentWaits() {
    cluster.configure(
        config -> config.release("26.05").topologies(List.of(TestTopologies.rings(6, 6))));
    started(wholeNodes("side", 1, 10));
    started(Fixture.batch().partitions(List.of(PartitionName.of("side"))).minCpus(3));
    JobRequest.Builder two =
        Fixture.batch().partitions(List.of(PartitionName.of("side"))).minCpus(2).taskCount(2);
    JobId alone = cluster.accepted(two);
    cluster.schedule();
    assertEquals(Misfit.SHORTAGE.text(), cluster.job(alone).stateDescription());
    cluster.update(alone, JobChanges.builder().priority(0));

    JobId component = submitted(wholeNodes("main", 1, 10), two).get(1);
    cluster.schedule();
    assertEquals(JobReason.RESOURCES, cluster.job(component).reason());
    assertNull(cluster.job(component).stateDescription());
  }

  @Test
  void eachComponentKeepsNodesOfItsOwnPartitionAtOneTime() {
    started(wholeNodes("side", 1, 10));
    List<JobId> het = submitted(wholeNodes("main", 1, 10), wholeNodes("side", 2, 10));
    JobId later = cluster.accepted(wholeNodes("side", 1, 20));
    cluster.schedule();
    assertEquals(JobState.PENDING, cluster.job(later).state(), "it would delay the job before it");
    assertEquals(List.of("n1", "n[5-6]"), each(het).map(Job::expectedNodes).toList());
    assertEquals(
        List.of(cluster.now().plusSeconds(600)),
        each(het).map(Job::expectedStart).distinct().toList());
  }

  @Test
  void aComponentKeepsItsNodesWhileAnotherWaitsBeyondTheWindow() {
    started(wholeNodes("side", 2, 3 * 24 * 60));
    submitted(wholeNodes("main", 4, 10), wholeNodes("side", 1, 10));
    JobId later = cluster.accepted(wholeNodes("main", 1, 5 * 24 * 60));
    cluster.schedule();
    assertEquals(JobState.PENDING, cluster.job(later).state());
  }

  @Test
  void aComponentKeepsNoNodesBehindOneThatWaitsBeyondTheWindow() {
    started(wholeNodes("side", 2, 3 * 24 * 60));
    submitted(wholeNodes("side", 1, 10), wholeNodes("main", 4, 10));
    JobId later = cluster.accepted(wholeNodes("main", 1, 5 * 24 * 60));
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(later).state());
  }

  @Test
  void itKeepsNoNodesWhileAComponentLacksItsOwnForGood() {
    submitted(wholeNodes("main", 4, 10), wholeNodes("side", 2, 10));
    cluster.setNode(NodeName.of("n6"), NodeState.DOWN.value());
    JobId later = cluster.accepted(wholeNodes("main", 1, 5 * 24 * 60));
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(later).state());
  }

  @Test
  void aComponentKeepsWhatItsSubmissionFoundAboutMissingNodes() {
    started(wholeNodes("main", 3, 10));
    cluster.accepted(wholeNodes("main", 3, 10));
    cluster.setNode(NodeName.of("n6"), NodeState.DOWN.value());
    List<JobId> het = submitted(wholeNodes("main", 2, 10), wholeNodes("side", 2, 10));
    cluster.schedule();
    assertEquals(JobReason.NODE_NOT_AVAILABLE, cluster.job(het.get(1)).reason());
    cluster.setNode(NodeName.of("n6"), NodeState.IDLE.value());
    cluster.schedule();
    assertEquals(JobReason.NODE_NOT_AVAILABLE, cluster.job(het.get(1)).reason());
  }

  @ParameterizedTest
  @CsvSource({"side, main, NODE_NOT_AVAILABLE", "main, side, RESOURCES"})
  void aComponentMissesNodesOnlyInItsFirstPartition(String first, String second, JobReason reason) {
    started(wholeNodes("main", 4, 10));
    cluster.setNode(NodeName.of("n6"), NodeState.DOWN.value());
    List<PartitionName> both = List.of(PartitionName.of(first), PartitionName.of(second));
    List<JobId> het =
        submitted(wholeNodes(first, 2, 10).partitions(both), wholeNodes("main", 1, 10));
    cluster.schedule();
    assertEquals(reason, cluster.job(het.get(0)).reason());
  }

  @ParameterizedTest
  @CsvSource({
    "26.05, bf_continue, a, , NODE_NOT_AVAILABLE",
    "26.05, ignore_prefer_validation, a, , RESOURCES",
    "24.05, ignore_prefer_validation, a, , NODE_NOT_AVAILABLE",
    "24.05, ignore_prefer_validation, unknown, , RESOURCES",
    "24.05, ignore_prefer_validation, unknown, a, NODE_NOT_AVAILABLE",
    "26.05, bf_continue, , a, NODE_NOT_AVAILABLE",
    "26.05, ignore_constraint_validation, , a, RESOURCES"
  })
  void aComponentMissesTheNodesThatItsSubmissionIsTriedOn(
      String release, String option, String prefer, String constraint, JobReason reason) {
    NodeName fast = NodeName.of("n6");
    List<NodeDefinition> nodes =
        cluster.state().config().nodes().stream()
            .map(node -> node.name().equals(fast) ? node.toBuilder().features("a").build() : node)
            .toList();
    Parameter options = Parameter.builder().name("SchedulerParameters").value(option).build();
    cluster.configure(config -> config.release(release).nodes(nodes).parameters(List.of(options)));
    JobId ahead = started(wholeNodes("main", 4, 10));
    cluster.setNode(fast, NodeState.DOWN.value());
    JobRequest.Builder first = wholeNodes("side", 1, 10).prefer(prefer).features(constraint);
    List<JobId> het = submitted(first, wholeNodes("main", 1, 10));
    cluster.schedule();
    assertEquals(reason, cluster.job(het.get(0)).reason());
    cluster.end(ahead, 0);
    cluster.schedule();
    assertEquals(
        constraint == null ? JobState.RUNNING : JobState.PENDING, cluster.job(het.get(0)).state());
  }

  @Test
  void aComponentDoesNotNoticeNodesThatFailLater() {
    started(wholeNodes("main", 3, 10));
    List<JobId> het = submitted(wholeNodes("main", 2, 10), wholeNodes("side", 2, 10));
    cluster.schedule();
    cluster.setNode(NodeName.of("n6"), NodeState.DOWN.value());
    cluster.schedule();
    assertEquals(JobReason.RESOURCES, cluster.job(het.get(1)).reason());
  }

  @Test
  void aComponentBehindOthersShowsResourcesAfterItsBeginTime() {
    started(wholeNodes("main", 4, 10));
    cluster.accepted(wholeNodes("main", 3, 10));
    Instant begin = cluster.now().plusSeconds(5);
    List<JobId> het =
        submitted(
            wholeNodes("main", 1, 10).beginTime(begin), wholeNodes("main", 1, 10).beginTime(begin));
    cluster.pass(5);
    cluster.schedule();
    assertEquals(JobReason.RESOURCES, cluster.job(het.get(0)).reason());
  }

  @Test
  void aPendingComponentIsLeftInTheLastPartitionThatWasTried() {
    started(wholeNodes("side", 2, 10));
    List<PartitionName> both = List.of(PartitionName.of("main"), PartitionName.of("side"));
    List<JobId> het =
        submitted(wholeNodes("main", 1, 10).partitions(both), wholeNodes("side", 1, 10));
    cluster.schedule();
    assertEquals(both.get(1), cluster.job(het.get(0)).partition());
  }

  @Test
  void aPendingComponentTriesLastWhereItsPriorityIsLowest() {
    List<Partition> both = cluster.state().config().partitions();
    Partition higher = both.get(1).toBuilder().priorityJobFactor(9).build();
    cluster.configure(config ->
        config
            .partitions(List.of(both.get(0), higher))
            .priorityType("priority/multifactor")
            .priority(PriorityConfig.builder().weightPartition(1000).build()));
    started(wholeNodes("side", 2, 10));
    List<PartitionName> names = both.stream().map(Partition::name).toList();
    List<JobId> het =
        submitted(wholeNodes("main", 1, 10).partitions(names), wholeNodes("side", 1, 10));
    cluster.schedule();
    assertEquals(names.get(0), cluster.job(het.get(0)).partition());
  }

  @Test
  void smallComponentsAreNotExpectedOnOneNode() {
    started(wholeNodes("side", 2, 10));
    List<JobId> het =
        submitted(wholeNodes("side", 1, 10).minCpus(1), wholeNodes("side", 1, 10).minCpus(1));
    cluster.schedule();
    assertEquals(List.of("n5", "n6"), each(het).map(Job::expectedNodes).toList());
  }

  @ParameterizedTest
  @CsvSource({"10", "100"})
  void aComponentIsExpectedOnTheNodeThatItKeepsAlready(int minutes) {
    reserve("n[1-3]", 0, 0, 45);
    List<JobId> het = submitted(wholeNodes("main", 1, minutes), wholeNodes("main", 2, minutes));
    JobId later = cluster.accepted(wholeNodes("main", 1, 200));
    cluster.schedule();
    assertEquals(List.of("n4", "n[1-2]"), each(het).map(Job::expectedNodes).toList());
    assertEquals("n3", cluster.job(later).expectedNodes());
    assertEquals(cluster.job(het.get(1)).expectedStart(), cluster.job(later).expectedStart());
  }

  @Test
  void aComponentIsNotExpectedOnANodeThatItKeepsOnlyForAWhile() {
    started(wholeNodes("main", 3, 45));
    reserve("n4", 0, 50, 60);
    List<JobId> het = submitted(wholeNodes("main", 1, 10), wholeNodes("main", 2, 10));
    cluster.schedule();
    assertEquals(List.of("n1", "n[2-3]"), each(het).map(Job::expectedNodes).toList());
  }

  /** With time slices it may run twice as long, so only its own earlier start ends in time. */
  @Test
  void aComponentIsNotExpectedOnANodeThatIsReservedBeforeItsLastSlice() {
    List<Partition> both = cluster.state().config().partitions();
    Partition sliced = both.get(0).toBuilder().maxShare(OverSubscribeFlag.FORCE.bit() | 2).build();
    cluster.configure(
        config -> RandomSite.GANG.configure(config).partitions(List.of(sliced, both.get(1))));
    started(wholeNodes("side", 2, 45));
    reserve("n1", 0, 220, 60);
    List<JobId> het = submitted(wholeNodes("main", 1, 100), wholeNodes("side", 2, 10));
    cluster.schedule();
    assertEquals(List.of("n2", "n[5-6]"), each(het).map(Job::expectedNodes).toList());
  }

  @Test
  void itStartsInAGapThatDelaysNobody() {
    started(wholeNodes("main", 1, 60));
    cluster.accepted(wholeNodes("main", 4, 60));
    List<JobId> tooLong = submitted(wholeNodes("main", 1, 90), wholeNodes("main", 1, 10));
    List<JobId> fits = submitted(wholeNodes("main", 1, 10), wholeNodes("main", 1, 10));
    JobId plain = cluster.accepted(wholeNodes("main", 1, 10));
    cluster.schedule();
    assertEquals(List.of(JobState.PENDING), each(tooLong).map(Job::state).distinct().toList());
    assertEquals(List.of(JobState.RUNNING), each(fits).map(Job::state).distinct().toList());
    assertEquals(JobState.RUNNING, cluster.job(plain).state());
  }

  @Test
  void theFirstComponentLeavesALaterOneItsOnlyNode() {
    List<JobId> het =
        submitted(wholeNodes("main", 1, 10), wholeNodes("main", 1, 10).excludedNodes("n[2-4]"));
    cluster.schedule();
    assertEquals(List.of(JobState.RUNNING), each(het).map(Job::state).distinct().toList());
    assertEquals(NodeName.of("n2"), cluster.job(het.get(0)).batchHost());
  }

  @Test
  void itsStatesNameTheLeader() {
    List<JobId> het = submitted(wholeNodes("main", 1, 10), wholeNodes("side", 1, 10));
    Requester root = new Requester(Uid.ROOT, Gid.of(0), true, Release.NEWEST, 0, cluster.now());
    assertEquals(
        het.get(0),
        JobAnswers.states(cluster.state(), root, List.of(), new Failures())
            .jobs()
            .get(1)
            .hetJobId());
  }

  @Test
  void theLeadersIdAsksForTheStatesOfAllComponents() {
    List<JobId> het = submitted(wholeNodes("main", 1, 10), wholeNodes("side", 1, 10));
    assertEquals(het, idsOfStates(het.get(0), NoVal.NO_VAL));
    assertEquals(List.of(het.get(1)), idsOfStates(het.get(1), NoVal.NO_VAL));
  }

  @Test
  void anOffsetAsksForTheStateOfOneComponent() {
    List<JobId> het = submitted(wholeNodes("main", 1, 10), wholeNodes("side", 1, 10));
    assertEquals(List.of(het.get(0)), idsOfStates(het.get(0), 0));
    assertEquals(List.of(het.get(1)), idsOfStates(het.get(0), 1));
    assertEquals(List.of(), idsOfStates(het.get(0), 2));
  }

  private List<JobId> idsOfStates(JobId id, long offset) {
    Requester root = new Requester(Uid.ROOT, Gid.of(0), true, Release.NEWEST, 0, cluster.now());
    JobStateQuery query = JobStateQuery.builder().jobId(id).hetJobOffset(offset).build();
    return JobAnswers.states(cluster.state(), root, List.of(query), new Failures()).jobs().stream()
        .map(one -> one.jobId())
        .toList();
  }

  @Test
  void itRanksAsItsHighestComponent() {
    List<Partition> both = cluster.state().config().partitions();
    Partition higher = both.get(1).toBuilder().priorityTier(9).build();
    cluster.configure(config -> config.partitions(List.of(both.get(0), higher)));
    started(wholeNodes("side", 1, 10));
    submitted(wholeNodes("main", 1, 10), wholeNodes("side", 2, 10));
    JobId later = cluster.accepted(wholeNodes("side", 1, 20));
    cluster.schedule();
    assertEquals(JobState.PENDING, cluster.job(later).state());
  }

  @Test
  void laterJobsOfItsReservationDoNotDelayIt() {
    reserve(0);
    started(wholeNodes("main", 1, 10).reservation("r"));
    submitted(
        wholeNodes("main", 1, 10).reservation("r"), wholeNodes("main", 1, 10).reservation("r"));
    JobId later = cluster.accepted(wholeNodes("main", 1, 20).reservation("r"));
    cluster.schedule();
    assertEquals(JobState.PENDING, cluster.job(later).state());
  }

  @Test
  void aComponentInAReservationKeepsItsNodesFirst() {
    reserve("n[1-4]", 0, 0, 45);
    submitted(wholeNodes("main", 1, 10), wholeNodes("main", 3, 10).reservation("r"));
    JobId later = cluster.accepted(wholeNodes("main", 2, 20).reservation("r"));
    cluster.schedule();
    assertEquals(JobState.PENDING, cluster.job(later).state());
  }

  @Test
  void aFlexibleJobWaitsForAndGetsMoreNodesThanAreReserved() {
    cluster.configure(config -> config.release("24.11"));
    reserve(ReservationFlag.FLEXIBLE.bit());
    JobId first = started(wholeNodes("main", 1, 10));
    JobId wide = cluster.accepted(wholeNodes("main", 4, 10).reservation("r"));
    JobId later = cluster.accepted(wholeNodes("main", 1, 20));
    cluster.schedule();
    assertEquals(JobState.PENDING, cluster.job(later).state());
    cluster.sendLaunch(first);
    cluster.end(first, 0);
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(wide).state());
  }

  @ParameterizedTest
  @CsvSource({"a:2, RESOURCES", "a:1, LICENSES"})
  void itKeepsNoNodesWhileItLacksLicenses(String second, JobReason ofLeader) {
    Parameter licenses = Parameter.builder().name("Licenses").value("a:3").build();
    cluster.configure(config -> config.parameters(List.of(licenses)));
    started(wholeNodes("main", 1, 10).licenses("a:2"));
    List<JobId> het =
        submitted(
            wholeNodes("main", 2, 10).licenses("a:1"), wholeNodes("main", 2, 10).licenses(second));
    JobId later = cluster.accepted(wholeNodes("main", 1, 60));
    assertEquals(
        List.of(later), cluster.schedule().starts().stream().map(JobStart::jobId).toList());
    assertEquals(List.of(ofLeader, JobReason.LICENSES), each(het).map(Job::reason).toList());
  }

  @Test
  void onlyTheComponentThatItsPartitionDeniesSaysSo() {
    List<JobId> het = submitted(wholeNodes("main", 1, 10), wholeNodes("side", 2, 10));
    List<Partition> both = cluster.state().config().partitions();
    Partition brief = both.get(1).toBuilder().maxTimeMinutes(5).build();
    cluster.configure(config -> config.partitions(List.of(both.get(0), brief)));
    cluster.schedule();
    assertEquals(
        List.of(JobReason.RESOURCES, JobReason.PARTITION_TIME_LIMIT),
        each(het).map(Job::reason).toList());
  }

  @Test
  void aComponentNamesItsUnavailableNodes() {
    cluster.setNode(NodeName.of("n5"), NodeFlag.DRAIN.bit());
    List<JobId> het = submitted(wholeNodes("main", 1, 10), wholeNodes("side", 2, 10));
    cluster.schedule();
    assertEquals(JobReason.RESOURCES, cluster.job(het.get(0)).reason());
    assertEquals(
        "ReqNodeNotAvail, UnavailableNodes:n5", cluster.job(het.get(1)).stateDescription());
  }

  @ParameterizedTest
  @CsvSource({"bf_min_age_reserve=0", "bf_min_age_reserve=3600"})
  void aLeadingComponentKeepsItsFreeNodesFromNowOn(String option) {
    cluster.configure(config -> config.schedulerParameters(option));
    started(wholeNodes("side", 2, 60));
    submitted(wholeNodes("main", 4, 10).minCpus(4), wholeNodes("side", 1, 10));
    JobId brief = cluster.accepted(wholeNodes("main", 1, 5).minCpus(1));
    cluster.schedule();
    assertEquals(JobReason.PRIORITY, cluster.job(brief).reason());
  }

  @ParameterizedTest
  @CsvSource({"22.05, RUNNING", "24.11, PENDING"})
  void aFlexibleJobBlocksItsPartitionInLaterReleases(String release, JobState expected) {
    cluster.configure(config -> config.release(release));
    reserve(ReservationFlag.FLEXIBLE.bit());
    started(wholeNodes("main", 1, 10));
    cluster.accepted(wholeNodes("main", 4, 10).reservation("r"));
    JobId later = cluster.accepted(wholeNodes("main", 1, 20));
    cluster.schedule();
    assertEquals(expected, cluster.job(later).state());
  }

  @Test
  void aJobThatMovesToTooSmallAReservationLosesItsSlot() {
    reserve(0);
    JobId wide = cluster.accepted(wholeNodes("main", 3, 10));
    cluster.schedule();
    assertEquals("n[1-3]", cluster.job(wide).expectedNodes());
    assertEquals(Reply.ACCEPTED, cluster.update(wide, JobChanges.builder().reservation("r")));
    cluster.schedule();
    assertNull(cluster.job(wide).expectedNodes());
  }

  @ParameterizedTest
  @CsvSource({"10, RUNNING", "700, PENDING"})
  void itAvoidsTheSlotOfAJobThatWaitsForAReservationToEnd(int minutes, JobState expected) {
    reserve(0);
    cluster.accepted(wholeNodes("main", 4, 10));
    List<JobId> het = submitted(wholeNodes("main", 1, minutes), wholeNodes("side", 1, minutes));
    cluster.schedule();
    assertEquals(expected, cluster.job(het.get(0)).state());
  }

  @ParameterizedTest
  @CsvSource({"10, n[1-4]", "60,"})
  void aJobThatNeverFitsBeforeAFloatingReservationGetsNoSlot(int minutes, String nodes) {
    started(wholeNodes("main", 4, 5));
    reserve("ALL", ReservationFlag.FLOATING.bit(), 25, 45);
    JobId id = cluster.accepted(wholeNodes("main", 4, minutes));
    cluster.schedule();
    assertEquals(nodes, cluster.job(id).expectedNodes());
  }

  @ParameterizedTest
  @CsvSource({
    "FLOATING, 0, 120, RUNNING",
    "FLOATING, 5, 5000, RUNNING",
    "FLOATING, 25, 120, PENDING",
    "HOURLY, 0, 55, PENDING",
    ", 0, -1, RUNNING",
    ", 120, -1, PENDING",
    ", 0, 5000, PENDING"
  })
  void itKeepsNoNodesWhileThoseOfAComponentAreReservedForGood(
      ReservationFlag flag, int inMinutes, long minutes, JobState expected) {
    started(wholeNodes("side", 1, 5));
    reserve("n6", flag == null ? 0 : flag.bit(), inMinutes, minutes < 0 ? NoVal.INFINITE : minutes);
    submitted(wholeNodes("main", 4, 10), wholeNodes("side", 2, 10));
    assertEquals(expected, stateOfLaterJob());
  }

  @Test
  void itKeepsNoNodesIfOnlyTheBootTimeReachesAFloatingReservation() {
    FeatureHelpers helpers = FeatureHelpers.builder().bootTimeSeconds(20 * 60).build();
    cluster.configure(config -> config.featureHelpers(helpers));
    reserve("n6", ReservationFlag.FLOATING.bit(), 25, 120);
    submitted(wholeNodes("main", 4, 10), wholeNodes("side", 2, 10));
    assertEquals(JobState.RUNNING, stateOfLaterJob());
  }

  @Test
  void itKeepsNoNodesIfAFloatingReservationLeavesOneForTwoComponents() {
    reserve("n[1-3]", ReservationFlag.FLOATING.bit(), 0, 120);
    submitted(wholeNodes("main", 1, 90), wholeNodes("main", 1, 90));
    assertEquals(JobState.RUNNING, stateOfLaterJob());
  }

  @Test
  void itKeepsNoNodesWhileTheReservationOfAComponentIsTooSmall() {
    reserve("n[1-2]", 0, 0, 600);
    submitted(
        wholeNodes("main", 1, 10).reservation("r"), wholeNodes("main", 1, 10).reservation("r"));
    cluster.setNode(NodeName.of("n2"), NodeFlag.DRAIN.bit());
    JobId later = cluster.accepted(wholeNodes("main", 1, 20).reservation("r"));
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(later).state());
  }

  @Test
  void itBlocksNoPartitionBeforeItsReservationBegins() {
    reserve("n[1-2]", 0, 25, 45);
    List<JobId> ids =
        submitted(
            wholeNodes("main", 1, 10).reservation("r"), wholeNodes("main", 1, 10).reservation("r"));
    List<JobId> running =
        Stream.generate(() -> started(wholeNodes("main", 1, 20))).limit(4).toList();
    JobId later = cluster.accepted(wholeNodes("main", 1, 2));
    cluster.schedule();
    assertEquals(JobReason.RESOURCES, cluster.job(later).reason());
    each(ids).forEach(job -> assertEquals(JobReason.RESERVATION, job.reason()));

    running.forEach(id -> cluster.end(id, 0));
    cluster.pass(25 * 60);
    cluster.schedule();
    each(ids).forEach(job -> assertEquals(JobState.RUNNING, job.state()));
  }

  @Test
  void aComponentKeepsItsNodesForTheReservationOfAnother() {
    reserve("n5", 0, 25, 45);
    List<JobId> ids =
        submitted(wholeNodes("main", 4, 10), wholeNodes("side", 1, 10).reservation("r"));
    JobId longer = cluster.accepted(wholeNodes("main", 1, 120));
    started(wholeNodes("side", 1, 120));
    JobId later = cluster.accepted(wholeNodes("side", 1, 120));
    cluster.schedule();
    assertEquals(JobState.PENDING, cluster.job(longer).state());
    assertEquals(JobReason.RESOURCES, cluster.job(later).reason());
    assertEquals(
        List.of(JobReason.RESOURCES, JobReason.RESERVATION), each(ids).map(Job::reason).toList());
    assertNull(cluster.job(ids.get(1)).expectedStart());

    cluster.pass(25 * 60);
    cluster.schedule();
    each(ids).forEach(job -> assertEquals(JobState.RUNNING, job.state()));
  }

  @Test
  void aComponentKeepsItsNodesForAReservationBeyondTheWindow() {
    reserve("n5", 0, 3 * 24 * 60, 45);
    List<JobId> ids =
        submitted(wholeNodes("main", 4, 10), wholeNodes("side", 1, 10).reservation("r"));
    JobId longer = cluster.accepted(wholeNodes("main", 1, 5 * 24 * 60));
    cluster.schedule();
    assertEquals(JobState.PENDING, cluster.job(longer).state());

    cluster.pass(3 * 24 * 3600);
    cluster.schedule();
    each(ids).forEach(job -> assertEquals(JobState.RUNNING, job.state()));
  }

  @Test
  void itKeepsNoNodesWhileTheReservationOfAComponentHasNone() {
    reserve("n5", 0, 0, 600);
    submitted(wholeNodes("main", 4, 10), wholeNodes("side", 1, 10).reservation("r"));
    Reservation whole = cluster.state().reservations().values().iterator().next();
    cluster.show(state -> state.with(whole.toBuilder().nodes(List.of()).build()));
    JobId later = cluster.accepted(wholeNodes("main", 1, 120));
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(later).state());
  }

  @Test
  void aReservationGivesNoRankBeforeItBegins() {
    reserve("n5", 0, 25, 45);
    JobId older = cluster.accepted(wholeNodes("main", 1, 120));
    submitted(wholeNodes("main", 4, 10), wholeNodes("side", 1, 10).reservation("r"));
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(older).state());
  }

  @Test
  void aFutureMagneticReservationKeepsNoComponentOutOfTheQueue() {
    reserve("n[1-2]", ReservationFlag.MAGNETIC.bit(), 25, 45);
    started(wholeNodes("side", 2, 5));
    List<JobId> ids = submitted(wholeNodes("main", 4, 10), wholeNodes("side", 1, 10));
    JobId longer = cluster.accepted(wholeNodes("main", 1, 20));
    cluster.schedule();
    each(ids).forEach(job -> assertEquals(JobReason.RESOURCES, job.reason()));
    each(ids).forEach(job -> assertEquals(cluster.now().plusSeconds(300), job.expectedStart()));
    assertEquals(JobState.PENDING, cluster.job(longer).state());
  }

  @Test
  void aFutureMagneticReservationDelaysNoComponent() {
    reserve("n[1-2]", ReservationFlag.MAGNETIC.bit(), 25, 45);
    List<JobId> ids = submitted(wholeNodes("main", 4, 10), wholeNodes("side", 1, 10));
    cluster.schedule();
    each(ids).forEach(job -> assertEquals(JobState.RUNNING, job.state()));
    each(ids).forEach(job -> assertNull(job.request().reservation()));
  }

  @ParameterizedTest
  @CsvSource({
    "2, 1, 60, MAX_MEMORY_PER_LIMIT",
    "0, 1, 60, MAX_MEMORY_PER_LIMIT",
    "2, 0, 5, RESOURCES",
    "0, 0, 5, PARTITION_TIME_LIMIT"
  })
  void aComponentShowsWhyAnotherOfItsPartitionsDeniesIt(
      int tier, long maxMemoryMiB, long maxMinutes, JobReason reason) {
    JobId running = started(wholeNodes("side", 1, 10));
    List<PartitionName> names = List.of(PartitionName.of("main"), PartitionName.of("side"));
    List<JobId> ids =
        submitted(
            wholeNodes("side", 1, 10).partitions(names).memoryMiB(2), wholeNodes("side", 1, 10));
    List<Partition> both = cluster.state().config().partitions();
    Partition denying =
        both.get(0).toBuilder()
            .priorityTier(tier)
            .maxMemoryMiB(maxMemoryMiB)
            .maxTimeMinutes(maxMinutes)
            .build();
    Partition admitting = both.get(1).toBuilder().priorityTier(1).build();
    cluster.configure(config -> config.partitions(List.of(denying, admitting)));
    cluster.schedule();
    assertEquals(List.of(reason, JobReason.RESOURCES), each(ids).map(Job::reason).toList());

    cluster.end(running, 0);
    cluster.schedule();
    each(ids).forEach(job -> assertEquals(JobState.RUNNING, job.state()));
  }

  @Test
  void itPreemptsNobodyBeforeTheReservationOfAComponent() {
    List<Partition> both = cluster.state().config().partitions();
    Partition low =
        both.get(0).toBuilder().name(PartitionName.of("low")).flags(0).priorityTier(0).build();
    Parameter type =
        Parameter.builder().name("PreemptType").value("preempt/partition_prio").build();
    cluster.configure(config ->
        config
            .parameters(List.of(type))
            .preemptMode(PreemptMode.CANCEL.bit())
            .partitions(List.of(both.get(0), both.get(1), low)));
    reserve("n5", 0, 25, 45);
    JobId victim = started(wholeNodes("low", 4, 120));
    submitted(wholeNodes("main", 4, 10), wholeNodes("side", 1, 10).reservation("r"));
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(victim).state());

    cluster.pass(25 * 60);
    cluster.schedule();
    assertEquals(JobState.PREEMPTED, cluster.job(victim).state());
  }

  @Test
  void itBlocksNoPartitionWhileItsReservationHasNoNodes() {
    create(reservation("ALL", ReservationFlag.PARTITION_NODES.bit(), 0, 45).partition("side"));
    List<Partition> both = cluster.state().config().partitions();
    Partition empty = both.get(1).toBuilder().nodes("").members(List.of()).build();
    cluster.configure(config -> config.partitions(List.of(both.get(0), empty)));
    List<JobId> ids =
        submitted(
            wholeNodes("main", 1, 10).reservation("r"), wholeNodes("main", 1, 10).reservation("r"));
    assertEquals(List.of(), cluster.state().reservations().values().iterator().next().nodes());
    started(wholeNodes("main", 4, 20));
    JobId later = cluster.accepted(wholeNodes("main", 1, 2));
    cluster.schedule();
    assertEquals(JobReason.RESOURCES, cluster.job(later).reason());
    each(ids).forEach(job -> assertEquals(JobReason.RESERVATION, job.reason()));
  }

  @Test
  void itKeepsNoNodesWhileThePartitionOfAComponentIsDown() {
    submitted(wholeNodes("main", 4, 10), wholeNodes("side", 1, 10));
    List<Partition> both = cluster.state().config().partitions();
    Partition down = both.get(1).toBuilder().stateUp(1).build();
    cluster.configure(config -> config.partitions(List.of(both.get(0), down)));
    assertEquals(JobState.RUNNING, stateOfLaterJob());
  }

  @Test
  void aShortComponentGetsALicenseThatIsReservedBeforeItsLeaderEnds() {
    Parameter licenses = Parameter.builder().name("Licenses").value("a:2").build();
    cluster.configure(config -> config.parameters(List.of(licenses)));
    reserveLicenseInAnHour();
    List<JobId> het =
        submitted(
            wholeNodes("main", 1, 120).licenses("a:1"), wholeNodes("main", 1, 10).licenses("a:1"));
    cluster.schedule();
    assertEquals(List.of("a:1", "a:1"), each(het).map(Job::heldLicenses).toList());
  }

  @Test
  void anOutdatedPlanStartsNoComponentIfTheLicensesSufficeOnlyForEachAlone() {
    Parameter licenses = Parameter.builder().name("Licenses").value("a:2").build();
    cluster.configure(config -> config.parameters(List.of(licenses)));
    List<JobId> het =
        submitted(
            wholeNodes("main", 1, 120).licenses("a:1"), wholeNodes("main", 1, 120).licenses("a:1"));
    Plan plan = Scheduler.plan(cluster.state(), cluster.now(), Budget.unlimited());
    assertEquals(2, plan.starts().size());
    reserveLicenseInAnHour();
    cluster.apply(plan.toCommand(cluster.now()));
    assertEquals(List.of(JobState.PENDING), each(het).map(Job::state).distinct().toList());
  }

  private void reserveLicenseInAnHour() {
    create(reservation("n6", 0, 0, 120).start(cluster.now().plusSeconds(3600)).licenses("a:1"));
  }

  @Test
  void itKeepsNoNodesWhileAFloatingReservationHasItsLicenses() {
    Parameter licenses = Parameter.builder().name("Licenses").value("a:3").build();
    cluster.configure(config -> config.parameters(List.of(licenses)));
    submitted(wholeNodes("main", 4, 10), wholeNodes("side", 1, 10).licenses("a:2"));
    create(reservation("n6", ReservationFlag.FLOATING.bit(), 0, 120).licenses("a:2"));
    assertEquals(JobState.RUNNING, stateOfLaterJob());
  }

  @ParameterizedTest
  @CsvSource({"120", "-1"})
  void aPlainJobKeepsNoNodesWhileOthersAreReservedForGood(long minutes) {
    boolean floats = minutes > 0;
    reserve(
        "n[1-2]",
        floats ? ReservationFlag.FLOATING.bit() : 0,
        0,
        floats ? minutes : NoVal.INFINITE);
    cluster.accepted(wholeNodes("main", 4, 10));
    assertEquals(JobState.RUNNING, stateOfLaterJob());
  }

  @Test
  void aJobWaitsForBusyNodesInsteadOfTheEndOfAFloatingReservation() {
    reserve("n[1-2]", ReservationFlag.FLOATING.bit(), 0, 120);
    started(wholeNodes("main", 1, 300));
    JobId wide = cluster.accepted(wholeNodes("main", 2, 10));
    assertEquals(JobState.PENDING, stateOfLaterJob());
    assertEquals("n[3-4]", cluster.job(wide).expectedNodes());
  }

  /** It is too long for any gap in main. */
  private JobState stateOfLaterJob() {
    JobId later = cluster.accepted(wholeNodes("main", 1, 5 * 24 * 60));
    cluster.schedule();
    return cluster.job(later).state();
  }

  private void reserve(long flags) {
    reserve("n[1-2]", flags, 0, 600);
  }

  private void reserve(String nodes, long flags, int inMinutes, long minutes) {
    create(reservation(nodes, flags, inMinutes, minutes));
  }

  private ReservationChanges.Builder reservation(
      String nodes, long flags, int inMinutes, long minutes) {
    return ReservationChanges.builder()
        .name("r")
        .users("alice")
        .nodes(nodes)
        .flags(flags)
        .start(cluster.now().plusSeconds(60L * inMinutes))
        .durationMinutes(minutes);
  }

  private void create(ReservationChanges.Builder changes) {
    cluster.createReservation(changes.build());
    assertEquals(1, cluster.state().reservations().values().size());
  }

  private static JobRequest.Builder wholeNodes(String partition, int nodes, int minutes) {
    return Fixture.batch()
        .userName("alice")
        .partitions(List.of(PartitionName.of(partition)))
        .minNodes(nodes)
        .minCpus(4L * nodes)
        .memoryMiB(1)
        .timeLimitMinutes(minutes);
  }

  private JobId started(JobRequest.Builder request) {
    JobId id = cluster.accepted(request);
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(id).state());
    return id;
  }

  private List<JobId> submitted(JobRequest.Builder first, JobRequest.Builder second) {
    JobId leader = cluster.acceptedTogether(first, second.batch(false).script(null));
    return List.of(leader, JobId.of(leader.value() + 1));
  }

  private Stream<Job> each(List<JobId> ids) {
    return ids.stream().map(cluster::job);
  }
}
