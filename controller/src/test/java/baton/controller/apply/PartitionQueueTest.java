package baton.controller.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.command.JobChanges;
import baton.controller.command.JobStart;
import baton.controller.command.ReservationChanges;
import baton.controller.command.UpdateJob;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.PriorityConfig;
import baton.controller.model.flag.NodeFlag;
import baton.controller.query.JobView;
import baton.controller.query.Requester;
import baton.controller.scheduler.Budget;
import baton.controller.scheduler.Plan;
import baton.controller.scheduler.Scheduler;
import baton.protocol.type.Gid;
import baton.protocol.type.JobId;
import baton.protocol.type.Longs;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Jobs for several partitions: what 22.05's slurmctld does with them in the same cluster. */
final class PartitionQueueTest {
  private static final String NODES_NOT_LEFT =
      "Nodes required for job are DOWN, DRAINED or reserved for jobs in higher priority partitions";

  private static final String FOR_OTHERS = "ReqNodeNotAvail, May be reserved for other job";

  private final Fixture cluster = Fixture.withNodes(3);

  PartitionQueueTest() {
    cluster.configure(config ->
        config
            .priorityType("priority/multifactor")
            .priority(PriorityConfig.builder().weightPartition(1000).calcPeriodSeconds(300).build())
            .partitions(
                List.of(
                    partition("main", "n1,n2,n3").priorityJobFactor(10).flags(1).build(),
                    partition("urgent", "n1")
                        .priorityTier(10)
                        .priorityJobFactor(100)
                        .maxTimeMinutes(60)
                        .build(),
                    partition("lazy", "n2,n3").priorityJobFactor(5).build(),
                    partition("tiny", "n3")
                        .priorityTier(5)
                        .priorityJobFactor(20)
                        .maxTimeMinutes(10)
                        .build())));
  }

  @Test
  void aJobStartsInThePartitionOfTheHighestTierThatHasRoom() {
    JobId first = cluster.accepted(asking(20, "lazy", "urgent"));
    JobId second = cluster.accepted(asking(20, "urgent", "lazy"));
    cluster.schedule();
    assertRuns("urgent", "n1", first);
    assertEquals(1000, cluster.job(first).priority());
    assertRuns("lazy", "n2", second);
    assertEquals(50, cluster.job(second).priority());
    assertEquals(names("lazy", "urgent"), cluster.job(second).request().partitions());
  }

  @ParameterizedTest
  @CsvSource({"100, RESOURCES, PRIORITY", "1500, NODE_NOT_AVAILABLE, RESOURCES"})
  void aBusyNodeHidesThoseOfAJobInFrontOnlyIfItIsLargeEnough(
      long memoryMiB, JobReason reason, JobReason behind) {
    List<NodeDefinition> nodes = new ArrayList<>(cluster.state().config().nodes());
    nodes.set(0, nodes.get(0).toBuilder().realMemoryMiB(2000).build());
    cluster.configure(config -> config.nodes(nodes));
    cluster.register(NodeName.of("n1"), node -> node.realMemoryMiB(2000));
    fill();
    cluster.accepted(asking(20, "urgent"));
    JobId waits =
        cluster.accepted(asking(20, "main").shareMode(0).memoryPerCpu(false).memoryMiB(memoryMiB));
    JobId later = cluster.accepted(asking(20, "main"));
    cluster.schedule();
    assertEquals(reason, cluster.job(waits).reason());
    assertNotNull(cluster.job(waits).expectedStart());
    assertEquals(behind, cluster.job(later).reason());
  }

  @Test
  void aJobThatNoPartitionQueuesShowsTheMaxTimeOfItsLastAfterAReconfiguration() {
    JobId nowhere = cluster.accepted(asking(NoVal.NO_VAL, "tiny", "urgent"));
    List<Partition> narrowed =
        cluster.state().config().partitions().stream()
            .map(one -> one.toBuilder().minNodes(2).build())
            .toList();
    cluster.configure(config -> config.partitions(narrowed));
    cluster.schedule();
    Requester root = new Requester(Uid.ROOT, Gid.of(0), true, Release.V24_11, 0, cluster.now());
    assertEquals(10, JobView.of(cluster.state(), cluster.job(nowhere), root).timeLimit());
  }

  @Test
  void whatWaitsIsToldOfItsLastPartition() {
    fill();
    JobId waits = cluster.accepted(asking(20, "lazy", "urgent"));
    assertEquals(names("urgent", "lazy"), cluster.job(waits).request().partitions());
    JobId tooLong = cluster.accepted(asking(30, "tiny", "urgent"));
    JobId nowhere = cluster.accepted(asking(180, "tiny", "urgent"));
    JobId behind = cluster.accepted(asking(20, "lazy"));
    cluster.schedule();
    assertWaits(JobReason.RESOURCES, null, waits);
    assertEquals(50, cluster.job(waits).priority());
    assertEquals(cluster.job(JobId.of(1)).endTime(), cluster.job(waits).expectedStart());
    assertWaits(JobReason.PARTITION_TIME_LIMIT, null, tooLong);
    assertEquals(1000, cluster.job(tooLong).priority());
    assertWaits(JobReason.PARTITION_TIME_LIMIT, null, nowhere);
    assertNull(cluster.job(nowhere).expectedStart());
    assertWaits(JobReason.PRIORITY, null, behind);
  }

  @Test
  void whereOnlyNodesForOthersAreLeftThatIsSaid() {
    fill();
    cluster.accepted(asking(20, "main"));
    JobId waits = cluster.accepted(asking(20, "lazy", "urgent"));
    cluster.schedule();
    assertWaits(JobReason.RESOURCES, NODES_NOT_LEFT, waits);
  }

  @Test
  void anArrayKeepsItsTextBehindATaskWithTheSameReason() {
    fill();
    cluster.accepted(asking(20, "main"));
    assertWaits(JobReason.RESOURCES, NODES_NOT_LEFT, arrayBehindItsTask("lazy"));
  }

  @Test
  void anArrayLosesItsTextIfItsTaskIsBehindOthersInOnePartition() {
    fill();
    cluster.accepted(asking(20, "urgent"));
    cluster.accepted(asking(20, "main"));
    assertWaits(JobReason.RESOURCES, null, arrayBehindItsTask("urgent", "lazy"));
  }

  /** An array that has lacked nodes, after an update has given one task a record of its own. */
  private JobId arrayBehindItsTask(String... partitions) {
    JobId array = cluster.accepted(asking(20, partitions).arrayIndexes("1-4"));
    cluster.schedule();
    assertWaits(JobReason.RESOURCES, NODES_NOT_LEFT, array);
    cluster.apply(
        UpdateJob.builder()
            .time(cluster.now())
            .caller(Fixture.ALICE)
            .jobId(array)
            .arrayTasks("3")
            .changes(JobChanges.builder().comment("apart").build())
            .build());
    cluster.schedule();
    return array;
  }

  @ParameterizedTest
  @CsvSource({"22.05, UnavailableNodes:n3", "26.05, May be reserved for other job"})
  void aReservedNodeThatAJobInFrontNamesIsUnavailableOnlyAfterAnUpdate(
      String release, String text) {
    cluster.configure(config -> config.release(release));
    ReservationChanges.Builder forRoot =
        ReservationChanges.builder().name("r").users("root").nodes("n[1-3]").durationMinutes(600);
    cluster.createReservation(forRoot.start(cluster.now()).build());
    JobId first = cluster.accepted(asking(20, "main").requiredNodes("n3"));
    JobId updated = cluster.accepted(asking(20, "main"));
    cluster.schedule();
    cluster.update(updated, JobChanges.builder().requiredNodes("n3"));
    JobId alike = cluster.accepted(asking(20, "main").requiredNodes("n3"));
    JobId longer = cluster.accepted(asking(30, "main").requiredNodes("n3"));
    cluster.schedule();
    assertWaits(JobReason.NODE_NOT_AVAILABLE, "ReqNodeNotAvail, " + text, updated);
    for (JobId id : List.of(first, alike, longer)) {
      assertWaits(JobReason.NODE_NOT_AVAILABLE, FOR_OTHERS, id);
    }
  }

  @ParameterizedTest
  @CsvSource({"22.05, UnavailableNodes:n1", "26.05, May be reserved for other job"})
  void jobsThatNeedNodesOfAJobInFrontSaySoAndBlockNobody(String release, String text) {
    cluster.configure(config -> config.release(release));
    fill();
    cluster.accepted(asking(20, "urgent"));
    JobId first = cluster.accepted(asking(20, "main").excludedNodes("n[2-3]"));
    JobId named = cluster.accepted(asking(20, "main").requiredNodes("n1"));
    JobId anywhere = cluster.accepted(asking(20, "main"));
    cluster.schedule();
    assertWaits(JobReason.NODE_NOT_AVAILABLE, "ReqNodeNotAvail, " + text, first);
    assertWaits(JobReason.NODE_NOT_AVAILABLE, "ReqNodeNotAvail, " + text, named);
    assertWaits(JobReason.RESOURCES, null, anywhere);
    assertNotNull(cluster.job(first).expectedStart());

    end(JobId.of(2));
    Plan inOrder = Scheduler.quickPlan(cluster.state(), cluster.now(), Budget.unlimited());
    assertEquals(List.of(anywhere), inOrder.starts().stream().map(JobStart::jobId).toList());
  }

  @Test
  void anOlderJobThatNamesADrainedNodeIsToldThatNoneIsLeft() {
    fill();
    JobId older = cluster.accepted(asking(20, "urgent").requiredNodes("n1"));
    cluster.schedule();
    cluster.setNode(NodeName.of("n1"), NodeFlag.DRAIN.bit());
    cluster.schedule();
    assertWaits(JobReason.RESOURCES, NODES_NOT_LEFT, older);
  }

  @Test
  void aBusyNodeHidesThatAnotherIsDrained() {
    cluster.accepted(asking(20, "lazy").shareMode(0).requiredNodes("n2"));
    cluster.schedule();
    cluster.setNode(NodeName.of("n3"), NodeFlag.DRAIN.bit());
    JobId wide = cluster.accepted(asking(20, "main").minNodes(2).excludedNodes("n1"));
    cluster.schedule();
    assertWaits(JobReason.RESOURCES, null, wide);
  }

  @Test
  void aPartitionThatBarsAJobErasesThatItMissesANamedNode() {
    cluster.setNode(NodeName.of("n3"), NodeFlag.DRAIN.bit());
    JobId queued = cluster.accepted(asking(5, "lazy", "main").minNodes(2).requiredNodes("n[2-3]"));
    JobId barred = cluster.accepted(asking(20, "lazy", "tiny").minNodes(2).requiredNodes("n[2-3]"));
    for (int plan = 0; plan < 2; plan++) {
      cluster.schedule();
      assertEquals(JobReason.NODE_NOT_AVAILABLE, cluster.job(queued).reason());
      assertWaits(JobReason.RESOURCES, NODES_NOT_LEFT, barred);
    }
  }

  @Test
  void aNewJobBehindOthersSaysThatItNeedsReservedNodes() {
    reserveLastNode();
    fill();
    JobId wide = cluster.accepted(asking(20, "main").minNodes(3));
    cluster.schedule();
    cluster.schedule();
    assertWaits(JobReason.NODE_NOT_AVAILABLE, FOR_OTHERS, wide);
  }

  @ParameterizedTest
  @CsvSource({"22.05", "26.05"})
  void aNewJobThatNamesAReservedNodeSaysSoEvenIfNoNodeIsLeft(String release) {
    cluster.configure(config -> config.release(release));
    reserveLastNode();
    fill();
    JobId named = cluster.accepted(asking(20, "lazy").requiredNodes("n3"));
    JobId other = cluster.accepted(asking(20, "lazy").requiredNodes("n2"));
    for (int plan = 0; plan < 2; plan++) {
      cluster.schedule();
      assertWaits(JobReason.NODE_NOT_AVAILABLE, FOR_OTHERS, named);
      assertWaits(JobReason.RESOURCES, NODES_NOT_LEFT, other);
    }
  }

  private void reserveLastNode() {
    cluster.createReservation(
        ReservationChanges.builder()
            .name("his")
            .users("bob")
            .nodes("n3")
            .start(cluster.now())
            .durationMinutes(60)
            .build());
  }

  @Test
  void itsTurnComesByTierAndThenByItsPriorityInEachPartition() {
    fill();
    JobId main = cluster.accepted(asking(90, "main"));
    JobId both = cluster.accepted(asking(90, "lazy", "main"));
    JobId lazy = cluster.accepted(asking(90, "lazy"));
    JobId high = cluster.accepted(asking(10, "tiny", "lazy"));
    end(JobId.of(3));
    cluster.schedule();
    assertRuns("tiny", "n3", high);
    assertEquals(JobState.PENDING, cluster.job(main).state());
    end(JobId.of(2));
    cluster.schedule();
    assertRuns("main", "n2", main);
    end(high);
    cluster.schedule();
    assertRuns("main", "n3", both);
    assertEquals(JobState.PENDING, cluster.job(lazy).state());
  }

  @Test
  void aJobWhoseReservationIsNowhereInItsPartitionsIsNotHeld() {
    cluster.createReservation(
        ReservationChanges.builder()
            .name("hers")
            .users("alice")
            .nodes("n1")
            .start(cluster.now().plusSeconds(1))
            .durationMinutes(60)
            .build());
    // once it has begun, such a job would be refused
    JobId id = cluster.accepted(asking(20, "tiny", "lazy").userName("alice").reservation("hers"));
    cluster.pass(1);
    cluster.schedule();
    assertEquals(JobReason.BAD_CONSTRAINTS, cluster.job(id).reason());
    assertTrue(cluster.job(id).priority() > 0);
  }

  @Test
  void aPartitionThatDoesNotLetTheJobInDoesNotKeepItOutOfOthers() {
    cluster.configure(config -> {
      List<Partition> all =
          Stream.concat(
                  cluster.state().config().partitions().stream(),
                  Stream.of(partition("bobs", "n3").allowGroups("bob").build()))
              .toList();
      return config.partitions(all);
    });
    JobId id = cluster.accepted(asking(5, "bobs", "tiny"));
    cluster.schedule();
    assertRuns("tiny", "n3", id);
  }

  @Test
  void aWaitingJobGetsOtherPartitions() {
    fill();
    JobId id = cluster.accepted(asking(20, "urgent"));
    cluster.schedule();
    cluster.update(id, JobChanges.builder().partitions("tiny,lazy"));
    assertEquals(names("tiny", "lazy"), cluster.job(id).request().partitions());
    end(JobId.of(3));
    cluster.schedule();
    assertRuns("lazy", "n3", id);
  }

  private void fill() {
    for (int i = 0; i < 3; i++) {
      cluster.accepted(asking(60, "main"));
    }
    cluster.schedule();
  }

  private void end(JobId id) {
    cluster.end(id, 0);
  }

  private void assertRuns(String partition, String node, JobId id) {
    Job job = cluster.job(id);
    assertEquals(JobState.RUNNING, job.state());
    assertEquals(PartitionName.of(partition), job.partition());
    assertEquals(NodeName.of(node), job.batchHost());
  }

  private void assertWaits(JobReason reason, String text, JobId id) {
    assertEquals(reason, cluster.job(id).reason());
    assertEquals(text, cluster.job(id).stateDescription());
  }

  private static JobRequest.Builder asking(long minutes, String... partitions) {
    return Fixture.batch()
        .minCpus(4)
        .minNodes(1)
        .timeLimitMinutes(minutes)
        .memoryPerCpu(true)
        .partitions(names(partitions));
  }

  private static List<PartitionName> names(String... partitions) {
    return Arrays.stream(partitions).map(PartitionName::of).toList();
  }

  private static Partition.Builder partition(String name, String nodes) {
    return Partition.builder()
        .name(PartitionName.of(name))
        .members(Arrays.stream(nodes.split(",")).map(NodeName::of).toList());
  }

  @Test
  void aMemberByHisPrimaryGroupIsLetInThoughTheNameServiceDoesNotListHim() {
    Partition physics =
        partition("physics", "n3").allowGroups("phys").allowGids(Longs.of(2001)).build();
    cluster.configure(config -> config.partitions(List.of(physics)));
    JobId id = cluster.accepted(asking(5, "physics"));
    cluster.schedule();
    assertRuns("physics", "n3", id);
  }
}
