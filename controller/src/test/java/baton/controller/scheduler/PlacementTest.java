package baton.controller.scheduler;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import baton.controller.apply.Fixture;
import baton.controller.apply.TestTopologies;
import baton.controller.apply.change.Reply;
import baton.controller.command.BatchScriptCompleted;
import baton.controller.command.EpilogCompleted;
import baton.controller.command.JobChanges;
import baton.controller.command.ReservationChanges;
import baton.controller.model.GresLine;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.NodeResources;
import baton.controller.model.Parameter;
import baton.controller.model.Partition;
import baton.controller.model.Reservation;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.flag.PartitionFlag;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.model.flag.SelectTypeParameter;
import baton.controller.model.flag.ShareMode;
import baton.controller.model.flag.TaskDistribution;
import baton.controller.model.topology.TopologyDefinition;
import baton.controller.rules.gres.GresFlag;
import baton.controller.rules.placement.ExclusiveBlocks;
import baton.controller.scheduler.queue.PendingReport;
import baton.controller.scheduler.queue.RequestShape;
import baton.controller.scheduler.select.NodePool;
import baton.protocol.error.SlurmError;
import baton.protocol.type.HostList;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Node selection on twelve nodes of four cores, in leaves or blocks of three. */
final class PlacementTest {
  private static final TopologyDefinition TREE = TestTopologies.tree(12, 3, 2);
  private static final TopologyDefinition BLOCKS = TestTopologies.blocks(12, 3);

  private final Fixture cluster = Fixture.withNodes(12);

  private void use(String release, TopologyDefinition topology) {
    cluster.configure(config -> config.release(release).topologies(List.of(topology)));
  }

  private static JobRequest.Builder nodes(int count) {
    return Fixture.batch().minNodes(count).maxNodes(count).minCpus(count);
  }

  /** The job's nodes after a plan; null if it waits. */
  private String placed(JobId id) {
    cluster.schedule();
    return cluster.job(id).allocation().stream().map(PendingReport::nodes).findFirst().orElse(null);
  }

  private String placed(JobRequest.Builder request) {
    return placed(cluster.accepted(request));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {"2; n7; n[8-9]", "3; n1; n[4-6]", "6; n1; n[7-12]"})
  void aTreeGivesTheTightestSwitch(int count, String excluded, String expected) {
    use("24.11", TREE);
    assertEquals(expected, placed(nodes(count).excludedNodes(excluded)));
  }

  @ParameterizedTest
  @CsvSource({"22.05, NODE", "24.11, TOPO", "26.05, NODE"})
  void noJobSpansSeparateTrees(String release, String blamed) {
    use(release, TestTopologies.islands(12, 3));
    assertEquals(
        new Reply.JobFailed(
            JobId.of(1),
            SlurmError.valueOf("ESLURM_REQUESTED_" + blamed + "_CONFIG_UNAVAILABLE"),
            null),
        cluster.submit(nodes(4).build()));
  }

  @ParameterizedTest
  @CsvSource({
    "22.05, n12, RESERVATION",
    "24.11, n12, BAD_CONSTRAINTS",
    "24.11, n[4-12], RESERVATION",
    "26.05, n12, RESERVATION"
  })
  void aReservationSparesNoJobThatTheTopologyRefuses(
      String release, String reserved, JobReason expected) {
    use(release, TestTopologies.islands(12, 3));
    assertEquals(expected, reasonBeside(reserved, nodes(4)));
  }

  @Test
  void aReservationSparesNoArbitraryJobUnderBlocks() {
    use("26.05", BLOCKS);
    JobRequest.Builder listed =
        nodes(2).taskDistribution(TaskDistribution.ARBITRARY).requiredNodes("n1,n2").taskCount(2);
    assertEquals(JobReason.BAD_CONSTRAINTS, reasonBeside("n12", listed));
  }

  @Test
  void itsOwnReservationSparesNoArbitraryJobUnderBlocks() {
    use("26.05", BLOCKS);
    Job job =
        releasedIn(
            "n[1-4]",
            nodes(2)
                .taskDistribution(TaskDistribution.ARBITRARY)
                .requiredNodes("n1,n2")
                .taskCount(2));
    assertEquals(JobReason.BAD_CONSTRAINTS, job.reason());
    assertEquals(0, job.priority());
  }

  @ParameterizedTest
  @CsvSource({"n[3-4], true", "n3, false"})
  void itsOwnReservationSparesAJobUnlessTheTopologyRefusesIt(String reserved, boolean isHeld) {
    use("24.11", TestTopologies.islands(12, 3));
    assertEquals(isHeld, releasedIn(reserved, nodes(2)).priority() == 0);
  }

  /** From 25.11, such a reservation also ignores the switches. */
  @ParameterizedTest
  @CsvSource({"22.05, n4", "24.11, n4", "26.05, n3"})
  void aReservationIgnoresTheOldestJobsUntilOneSwitchSuffices(String release, String first) {
    use(release, TestTopologies.islands(12, 3));
    for (String node : List.of("n1", "n4", "n7", "n10", "n2")) {
      assertEquals(node, placed(nodes(1).requiredNodes(node)));
    }
    reserve(
        ReservationChanges.builder()
            .name("roots")
            .users("root")
            .nodeCount(3)
            .flags(ReservationFlag.IGNORE_JOBS.bit()));
    assertEquals(
        List.of(List.of(NodeName.of(first), NodeName.of("n5"), NodeName.of("n6"))),
        cluster.state().reservations().values().stream().map(Reservation::nodes).toList());
  }

  private Job releasedIn(String reserved, JobRequest.Builder request) {
    reserve(ReservationChanges.builder().name("hers").users("alice").nodes(reserved));
    JobId id = cluster.accepted(request.userName("alice").reservation("hers").priorityAsked(0));
    cluster.update(id, JobChanges.builder().priority(NoVal.INFINITE));
    assertNull(placed(id));
    return cluster.job(id);
  }

  /** The job comes in held, because one that does not fit is otherwise refused. */
  private JobReason reasonBeside(String reserved, JobRequest.Builder request) {
    JobId id = cluster.accepted(request.priorityAsked(0));
    reserve(ReservationChanges.builder().name("roots").users("root").nodes(reserved));
    cluster.update(id, JobChanges.builder().priority(NoVal.INFINITE));
    assertNull(placed(id));
    return cluster.job(id).reason();
  }

  private void reserve(ReservationChanges.Builder reservation) {
    cluster.createReservation(reservation.start(cluster.now()).durationMinutes(60).build());
  }

  @Test
  void memoryDoesNotLimitGpusWhereThePartitionDoesNotAllocateIt() {
    Parameter types = Parameter.builder().name("GresTypes").value("gpu").build();
    List<NodeDefinition> nodes =
        cluster.state().config().nodes().stream()
            .map(node -> node.toBuilder().gres("gpu:2").build())
            .toList();
    Partition cores =
        cluster.state().config().partitions().get(0).toBuilder()
            .crType(SelectTypeParameter.CR_CORE.bit())
            .build();
    cluster.configure(
        config -> config.parameters(List.of(types)).nodes(nodes).partitions(List.of(cores)));
    GresLine two = GresLine.builder().name("gpu").count(2).flags(GresFlag.HAS_FILE.bit()).build();
    cluster.register(NodeName.of("n1"), said -> said.gres(List.of(two)));
    use("24.11", TREE);
    long all = nodes.get(0).realMemoryMiB();

    assertEquals(
        "n1",
        placed(
            nodes(1)
                .taskCount(2)
                .tasksPerNode(2)
                .minCpus(2)
                .memoryPerCpu(true)
                .memoryMiB(all)
                .tresPerNode("gres/gpu:2")));
  }

  @Test
  void aJobThatANewTopologyCannotHoldIsHeld() {
    JobId id = cluster.accepted(nodes(4));
    use("24.11", TestTopologies.islands(12, 3));
    cluster.schedule();
    assertEquals(JobReason.BAD_CONSTRAINTS, cluster.job(id).reason());
  }

  @Test
  void aJobWaitsForItsSwitchesAndThenTakesAny() {
    use("24.11", TREE);
    JobId id = cluster.accepted(nodes(4).nodeSwitches(1).waitForSwitchesSeconds(60));
    cluster.pass(59);
    assertNull(placed(id));
    cluster.pass(1);
    assertEquals("n[1-4]", placed(id));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {"Dragonfly; 2; n[1,4]", "Dragonfly; 3;", "TopoOptional; 2;"})
  void dragonflyCountsNoLeavesIfRequiredNodesSuffice(String option, int count, String expected) {
    Parameter param = Parameter.builder().name("TopologyParam").value(option).build();
    cluster.configure(config -> config.parameters(List.of(param)));
    use("24.11", TREE);
    assertEquals(
        expected,
        placed(nodes(count).requiredNodes("n[1,4]").nodeSwitches(1).waitForSwitchesSeconds(60)));
  }

  @Test
  void dragonflyPassesOverATreeThatIsTooSmall() {
    cluster.configure(config -> config.parameters(Fixture.parameters("TopologyParam=Dragonfly")));
    use("24.11", TestTopologies.islands(12, 3));
    assertEquals("n[4-6]", placed(nodes(3).excludedNodes("n1")));
  }

  /** Such a start ignores the tree, so the search must not give up on the job's switches. */
  @Test
  void busyNodesGiveALaterStartAfterAnyNumberOfFailedTries() {
    use("24.11", TREE);
    cluster.configure(config -> config.schedulerParameters("bf_busy_nodes"));
    for (int minutes = 10; minutes <= 200; minutes += 10) {
      var _ = cluster.accepted(nodes(1).timeLimitMinutes(minutes));
    }
    cluster.schedule();
    Job job =
        cluster.job(
            cluster.accepted(nodes(12).minCpus(48).nodeSwitches(1).waitForSwitchesSeconds(60)));
    Partition main = cluster.state().config().partitions().get(0);
    NodePool triesEachEnd = NodePool.exhaustive(cluster.state(), cluster.now());
    BackfillSchedule.PlannedStart place =
        scheduleOf(triesEachEnd).place(job, main, RequestShape.of(job, main), true);
    assertNotNull(place);
    assertEquals(200, Duration.between(cluster.now(), place.start()).toMinutes());
  }

  private BackfillSchedule scheduleOf(NodePool pool) {
    return new BackfillSchedule(
        cluster.state(), pool, new IdleClusterFit(pool), cluster.now(), Duration.ofDays(1));
  }

  @Test
  void aHeldJobsWaitBeginsAtItsRelease() {
    use("24.11", TREE);
    JobId id =
        cluster.accepted(nodes(4).nodeSwitches(1).waitForSwitchesSeconds(60).priorityAsked(0));
    cluster.pass(600);
    cluster.update(id, JobChanges.builder().priority(NoVal.INFINITE));
    assertNull(placed(id));
    cluster.pass(60);
    assertEquals("n[1-4]", placed(id));
  }

  @Test
  void anUpdateBeginsTheWait() {
    use("24.11", TREE);
    JobId id = cluster.accepted(nodes(4));
    cluster.pass(600);
    cluster.update(id, JobChanges.builder().nodeSwitches(1).waitForSwitchesSeconds(60));
    assertNull(placed(id));
  }

  @ParameterizedTest
  @CsvSource({"22.05,", "24.11, n[1-3]"})
  void aRangeShrinksToItsSwitchesInLaterReleases(String release, String expected) {
    use(release, TREE);
    assertEquals(expected, placed(nodes(2).maxNodes(8).nodeSwitches(1).waitForSwitchesSeconds(60)));
  }

  @ParameterizedTest
  @CsvSource({"3,,", "1, 12,", "1,, n12"})
  void backfillSkipsTimesAtWhichOnlyTheWrongNodesAreFree(int count, Integer cpus, String named) {
    use("24.11", BLOCKS);
    for (int node = 0; node < 12; node++) {
      // the blocks take turns in freeing a node
      int minutes = 10 * (1 + node % 3 * 4 + node / 3);
      var _ =
          cluster.accepted(
              nodes(1).minCpus(4).requiredNodes("n" + (node + 1)).timeLimitMinutes(minutes));
    }
    cluster.schedule();
    JobId id =
        cluster.accepted(
            Fixture.batch()
                .minNodes(count)
                .minCpus(cpus == null ? count : cpus)
                .requiredNodes(named)
                .timeLimitMinutes(60));
    BackfillSchedule schedule = scheduleOf(new NodePool(cluster.state(), cluster.now()));
    Partition main = cluster.state().config().partitions().get(0);
    Job job = cluster.job(id);
    Instant start = schedule.place(job, main, RequestShape.of(job, main), true).start();
    assertEquals(named == null ? 90 : 120, Duration.between(cluster.now(), start).toMinutes());
    assertEquals(1, schedule.tried());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "ring; 2; 0; n5; n[6-7]",
        "ring; 3; 0; n2; n[3-4,1]",
        "ring; 4; 2; n5; n[1-2,6-7]",
        "torus; 4; 0; n1; n[3-4,7-8]",
        "torus; 2; 0; n3; n[7-8]",
        "torus; 2; 0; n[2-3,5-8]; n[4,1]"
      })
  void ringsAndTorusesGiveNeighboursInTaskOrder(
      String kind, int count, int segment, String excluded, String expected) {
    use("26.05", kind.equals("ring") ? TestTopologies.rings(8, 4) : TestTopologies.torus(4, 2));
    JobId id = cluster.accepted(nodes(count).segmentSize(segment).excludedNodes(excluded));
    cluster.schedule();
    List<String> ranked =
        cluster.job(id).allocation().get(0).nodes().stream()
            .sorted(Comparator.comparingLong(NodeAllocation::rank))
            .map(share -> share.node().value())
            .toList();
    assertEquals(expected, HostList.of(ranked).ranged());
  }

  @Test
  void tasksFillTheFirstNodesOfRingSegments() {
    use("26.05", TestTopologies.rings(8, 4));
    JobId id = cluster.accepted(nodes(4).segmentSize(2).minCpus(9).taskCount(9));
    cluster.schedule();
    assertEquals(
        List.of(4, 3, 1, 1),
        cluster.job(id).allocation().get(0).nodes().stream()
            .map(share -> NodeResources.heldBy(share).cpus())
            .toList());
  }

  @Test
  void aTorusRefusesASizeWithoutAPlacement() {
    use("26.05", TestTopologies.torus(4, 3));
    assertEquals(
        new Reply.JobFailed(JobId.of(1), SlurmError.ESLURM_REQUESTED_TOPO_CONFIG_UNAVAILABLE, null),
        cluster.submit(nodes(3).build()));
  }

  @ParameterizedTest
  @CsvSource({
    "26.05, block, 2, 5, true",
    "26.05, torus, 2, 5, true",
    "26.05, ring, 2, 5, false",
    "26.05, block, 2, 6, false",
    "26.05, block, 4, 5, false",
    "25.11, block, 2, 5, false"
  })
  void gpusMustDivideAmongSegments(
      String release, String kind, int segment, int gpus, boolean isRefused) {
    Parameter types = Parameter.builder().name("GresTypes").value("gpu").build();
    List<NodeDefinition> nodes =
        cluster.state().config().nodes().stream()
            .map(node -> node.toBuilder().gres("gpu:2").build())
            .toList();
    cluster.configure(config -> config.parameters(List.of(types)).nodes(nodes));
    GresLine two = GresLine.builder().name("gpu").count(2).flags(GresFlag.HAS_FILE.bit()).build();
    nodes.forEach(node -> cluster.register(node.name(), said -> said.gres(List.of(two))));
    use(
        release,
        switch (kind) {
          case "block" -> BLOCKS;
          case "ring" -> TestTopologies.rings(8, 4);
          default -> TestTopologies.torus(4, 2);
        });
    JobRequest.Builder asked = nodes(4).segmentSize(segment).tresPerJob("gres/gpu:" + gpus);
    if (isRefused) {
      assertEquals(
          new Reply.JobFailed(
              JobId.of(1), SlurmError.ESLURM_REQUESTED_TOPO_CONFIG_UNAVAILABLE, null),
          cluster.submit(asked.build()));
    } else {
      assertNotNull(placed(asked));
    }
  }

  @Test
  void eachSegmentLiesInOneBlock() {
    use("24.11", BLOCKS);
    assertEquals("n[7-8,10-11]", placed(nodes(4).segmentSize(2)));
  }

  @Test
  void anExclusiveBlockKeepsOthersOutWithinOnePlanAndLater() {
    use("24.11", BLOCKS);
    JobId owner = cluster.accepted(nodes(1).shareMode(ShareMode.FOR_TOPOLOGY));
    JobId other = cluster.accepted(nodes(1).requiredNodes("n11"));
    assertEquals("n10", placed(owner));
    assertNull(placed(other));
    assertEquals("{10, 11}", ExclusiveBlocks.blocked(cluster.state()).toString());
    cluster.end(owner, 0);
    assertEquals("n11", placed(other));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {"24.05; {}", "24.11; {3, 5}", "26.05; {3, 5}"})
  void anExclusiveLeafShowsAsBlockedButKeepsNobodyOut(String release, String blocked) {
    use(release, TREE);
    JobId owner = cluster.accepted(nodes(1).requiredNodes("n5").shareMode(ShareMode.FOR_TOPOLOGY));
    assertEquals("n5", placed(owner));
    assertEquals("n4", placed(nodes(1).requiredNodes("n4")));
    assertEquals(blocked, ExclusiveBlocks.blocked(cluster.state()).toString());
    cluster.end(owner, 0);
    assertEquals("{}", ExclusiveBlocks.blocked(cluster.state()).toString());
  }

  @Test
  void eachJobOfAnExclusiveTopoPartitionBlocksTheRestOfItsLeaf() {
    use("24.11", TREE);
    Partition main = cluster.state().config().partitions().get(0);
    Partition exclusive =
        main.toBuilder().flags(main.flags() | PartitionFlag.EXCLUSIVE_TOPOLOGY.bit()).build();
    cluster.configure(config -> config.partitions(List.of(exclusive)));
    placed(nodes(2).requiredNodes("n[1-2]"));
    assertEquals("{2}", ExclusiveBlocks.blocked(cluster.state()).toString());
    placed(nodes(1).requiredNodes("n3"));
    assertEquals("{0, 1, 2}", ExclusiveBlocks.blocked(cluster.state()).toString());
  }

  @Test
  void anOutdatedPlanStartsNothingInAnExclusiveBlock() {
    use("24.11", BLOCKS);
    JobId other = cluster.accepted(nodes(1).requiredNodes("n11"));
    Plan outdated = Scheduler.plan(cluster.state(), cluster.now(), Budget.unlimited());
    Job waiting = cluster.job(other);
    cluster.update(other, JobChanges.builder().priority(0));
    assertEquals("n10", placed(nodes(1).shareMode(ShareMode.FOR_TOPOLOGY)));
    cluster.show(state -> state.with(waiting));
    cluster.apply(outdated.toCommand(cluster.now()));
    assertEquals(JobState.PENDING, cluster.job(other).state());
  }

  @Test
  void leastLoadedNodesComeFirst() {
    cluster.configure(config -> config.release("24.11").selectTypeParameters(0x4014));
    assertEquals("n[1-11]", placed(nodes(11)));
    assertEquals("n[1,12]", placed(nodes(2)));
  }

  @ParameterizedTest
  @CsvSource({"24.11", "26.05"})
  void serialJobsGoToTheEnd(String release) {
    cluster.configure(config -> config.release(release).schedulerParameters("pack_serial_at_end"));
    assertEquals("n12", placed(nodes(1)));
  }

  @Test
  void aRetryKeepsAsManySmallNodesAsTheJobNeeds() {
    use("24.11", TREE);
    assertEquals("n[1-2]", placed(nodes(2).minCpus(6).tasksPerNode(3)));
    assertEquals("n[2-3]", placed(nodes(2).minCpus(5).excludedNodes("n[4-12]")));
  }

  @Test
  void aPendingRangeShowsItsFewestNodesUnderBlocks() {
    use("26.05", BLOCKS);
    assertEquals(2, cluster.job(cluster.accepted(nodes(2).maxNodes(3))).trialNodes());
  }

  @ParameterizedTest
  @CsvSource({"true,", "false, n1"})
  void noJobStartsBesideAnEpilog(boolean hasEpilog, String expected) {
    cluster.configure(config -> config.hasEpilog(hasEpilog));
    NodeName node = NodeName.of("n1");
    JobId first = cluster.accepted(nodes(1));
    assertEquals("n1", placed(first));
    cluster.sendLaunch(first);
    cluster.apply(
        BatchScriptCompleted.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .jobId(first)
            .node(node)
            .build());
    JobId second = cluster.accepted(nodes(1).excludedNodes("n[2-12]"));
    assertEquals(expected, placed(second));
    cluster.apply(EpilogCompleted.builder().time(cluster.now()).jobId(first).node(node).build());
    assertEquals("n1", placed(second));
  }

  @ParameterizedTest
  @CsvSource({"1, 10", "10, 12"})
  void aNewRangeCountsOnlyOpenNodesIfTheySuffice(int busy, int shown) {
    cluster.setNode(NodeName.of("n2"), NodeFlag.DRAIN.bit());
    assertNotNull(placed(nodes(busy).shareMode(ShareMode.ALONE)));
    assertEquals(shown, cluster.job(cluster.accepted(nodes(2).maxNodes(12))).trialNodes());
  }

  @ParameterizedTest
  @CsvSource({"10, 2", "11, 1"})
  void aCountedFeatureRaisesTheShownSizeOnlyIfItsNodesAreOpen(int busy, int shown) {
    List<NodeDefinition> fast =
        cluster.state().config().nodes().stream()
            .map(node -> node.toBuilder().features("fast").build())
            .toList();
    cluster.configure(config -> config.nodes(fast));
    assertNotNull(placed(nodes(busy).shareMode(ShareMode.ALONE)));
    assertEquals(
        shown, cluster.job(cluster.accepted(Fixture.batch().features("fast*2"))).trialNodes());
  }
}
