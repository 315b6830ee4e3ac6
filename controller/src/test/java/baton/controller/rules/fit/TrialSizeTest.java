package baton.controller.rules.fit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.command.JobChanges;
import baton.controller.command.ReservationChanges;
import baton.controller.command.SubmitJob;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.flag.SelectTypeParameter;
import baton.controller.model.flag.ShareMode;
import baton.controller.rules.attempt.NodeTrial;
import baton.controller.rules.partition.ShownSharing;
import baton.controller.rules.preemption.PreemptMode;
import baton.protocol.type.Gid;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import baton.protocol.type.Uid;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The nodes that slurmctld shows for a pending job, on nodes of 2, 8 and 2 CPUs. */
final class TrialSizeTest {
  private final Fixture cluster = Fixture.withNodes(3);

  private static NodeDefinition node(String name, int cpus) {
    return NodeDefinition.builder()
        .name(NodeName.of(name))
        .cpus(cpus)
        .coresPerSocket(cpus)
        .realMemoryMiB(1000)
        .build();
  }

  private long shown(int selectParameters, JobRequest.Builder request) {
    List<NodeDefinition> nodes = List.of(node("n1", 2), node("n2", 8), node("n3", 2));
    cluster.configure(config -> config.nodes(nodes).selectTypeParameters(selectParameters));
    return cluster.job(cluster.accepted(request)).trialNodes();
  }

  private static JobRequest.Builder tasks(int count) {
    return Fixture.batch().maxNodes(0).taskCount(count).minCpus(count);
  }

  private void submitTogether(JobRequest.Builder... requests) {
    cluster.submitTogether(requests);
  }

  @Test
  void theSizeOfTheSubmissionStaysWhileEachPartitionHasTooFewNodesUp() {
    Partition main = cluster.state().config().partitions().get(0);
    List<NodeName> two = main.members().subList(1, 3);
    Partition small =
        main.toBuilder().name(PartitionName.of("small")).flags(0).members(two).build();
    cluster.configure(config -> config.partitions(List.of(main, small)));
    two.forEach(node -> cluster.setNode(node, NodeFlag.DRAIN.bit()));
    JobRequest.Builder range = Fixture.batch().minNodes(2).maxNodes(3).minCpus(2);
    JobId smallFirst = cluster.accepted(range.partitions(List.of(small.name(), main.name())));
    JobId mainFirst = cluster.accepted(range.partitions(List.of(main.name(), small.name())));
    cluster.schedule();
    assertEquals(2, cluster.job(smallFirst).trialNodes());
    assertEquals(3, cluster.job(mainFirst).trialNodes());
  }

  @Test
  void aNewJobIsTriedWithTheMinNodesOfItsFirstPartition() {
    Partition main = cluster.state().config().partitions().get(0);
    Partition wide = main.toBuilder().name(PartitionName.of("wide")).flags(0).minNodes(2).build();
    cluster.configure(config -> config.release("24.11").partitions(List.of(main, wide)));
    JobRequest.Builder open = Fixture.batch().maxNodes(0);
    JobId wideFirst = cluster.accepted(open.partitions(List.of(wide.name(), main.name())));
    JobId mainFirst = cluster.accepted(open.partitions(List.of(main.name(), wide.name())));
    assertEquals(2, cluster.job(wideFirst).trialNodes());
    assertEquals(1, cluster.job(wideFirst).request().minNodes());
    assertEquals(1, cluster.job(mainFirst).trialNodes());
  }

  @Test
  void aJobIsNotTriedWhileAnotherPartitionAwaitsItsNodes() {
    Partition main = cluster.state().config().partitions().get(0);
    Partition high =
        main.toBuilder().name(PartitionName.of("high")).flags(0).priorityTier(5).build();
    cluster.configure(config -> config.partitions(List.of(main, high)));
    JobRequest.Builder all = Fixture.batch().minNodes(3).maxNodes(3).minCpus(3).shareMode(0);
    cluster.accepted(all);
    cluster.schedule();
    JobId first = cluster.accepted(all.partitions(List.of(high.name())));
    JobId released = cluster.accepted(Fixture.batch().maxNodes(2).priorityAsked(0));
    cluster.update(released, JobChanges.builder().priority(NoVal.INFINITE));
    cluster.schedule();
    assertEquals(NodeTrial.tooFewNodesText(false), cluster.job(released).stateDescription());
    assertEquals(0, cluster.job(released).trialNodes());
    cluster.update(first, JobChanges.builder().priority(0));
    cluster.schedule();
    assertEquals(2, cluster.job(released).trialNodes());
  }

  @Test
  void aRangeCountsOnlyTheListedNodesThatItMayChooseFrom() {
    cluster.configure(config -> config.release("24.11"));
    JobRequest.Builder listed = Fixture.batch().requiredNodes("n[2-3]");
    assertEquals(2, cluster.job(cluster.accepted(listed.maxNodes(3))).trialNodes());
    cluster.setNode(NodeName.of("n2"), NodeFlag.DRAIN.bit());
    JobId id = cluster.accepted(listed.maxNodes(2));
    assertEquals(1, cluster.job(id).trialNodes());
  }

  @Test
  void onlyBestFitLooksForANodeThatSufficesAlone() {
    assertEquals(1, shown(0x14, tasks(4)));
    assertEquals(2, shown(0x14 | SelectTypeParameter.CR_LLN.bit(), tasks(4)));
  }

  @Test
  void theNeighboursOfARequiredNodeComeFirst() {
    assertEquals(2, shown(0x14, tasks(9).requiredNodes("n3")));
  }

  @Test
  void aRangeIsFilledFromTheFirstAlternativeThatSuffices() {
    List<NodeDefinition> nodes =
        List.of(
            node("n1", 2).toBuilder().features("fast").build(),
            node("n2", 2).toBuilder().features("fast").build(),
            node("n3", 2).toBuilder().features("slow").build());
    cluster.configure(config -> config.nodes(nodes));
    assertEquals(2, shownUpToThree(2, "[fast|slow]"));
    assertEquals(1, shownUpToThree(1, "[slow|fast]"));
    assertEquals(2, shownUpToThree(2, "[slow|fast]"));
    assertEquals(3, shownUpToThree(2, "fast|slow"));
  }

  private long shownUpToThree(int least, String features) {
    JobId id = cluster.accepted(Fixture.batch().minNodes(least).maxNodes(3).features(features));
    return cluster.job(id).trialNodes();
  }

  @ParameterizedTest
  @CsvSource({"1-4%2, 2", "1-3%2, 2", "1-4%1, 1"})
  void thePendingTasksOfAnArrayShowTheNodesOfItsLastStart(String indexes, int shown) {
    cluster.configure(config -> config.nodes(List.of(node("n1", 6), node("n2", 2), node("n3", 2))));
    JobId id = cluster.accepted(tasks(4).arrayIndexes(indexes));
    assertEquals(1, cluster.job(id).trialNodes());
    cluster.schedule();
    assertEquals(JobReason.ARRAY_TASK_LIMIT, cluster.job(id).reason());
    assertEquals(shown, cluster.job(id).trialNodes());
  }

  /** Adds the partition high, whose jobs may preempt those of main. */
  private void enablePreemption() {
    Partition main = cluster.state().config().partitions().get(0);
    Partition high =
        main.toBuilder().name(PartitionName.of("high")).flags(0).priorityTier(5).build();
    cluster.configure(config ->
        config
            .partitions(List.of(main, high))
            .preemptMode(PreemptMode.REQUEUE.bit())
            .parameters(Fixture.parameters("PreemptType=preempt/partition_prio")));
  }

  private void startAsRoot(JobRequest.Builder request) {
    JobRequest job = request.userId(Uid.of(0)).groupId(Gid.of(0)).build();
    cluster.apply(
        SubmitJob.builder().time(cluster.now()).caller(Fixture.ROOT).request(job).build());
    cluster.schedule();
  }

  private long sizeOfRange(String partition, int least) {
    JobRequest.Builder range = Fixture.batch().minNodes(least).maxNodes(3).minCpus(least);
    JobId id = cluster.accepted(range.partitions(List.of(PartitionName.of(partition))));
    return cluster.job(id).trialNodes();
  }

  @ParameterizedTest
  @CsvSource({"main, 1, 1", "high, 1, 3", "main, 2, 3"})
  void nodesOfExclusiveJobsCountIfTheyMayBePreemptedOrAreNeeded(
      String partition, int least, int shown) {
    enablePreemption();
    startAsRoot(Fixture.batch().minNodes(2).maxNodes(2).minCpus(2).shareMode(0));
    assertEquals(shown, sizeOfRange(partition, least));
  }

  @Test
  void aNodeThatAVictimKeepsForItsUserDoesNotCount() {
    enablePreemption();
    startAsRoot(Fixture.batch().shareMode(ShareMode.FOR_USER));
    assertEquals(2, sizeOfRange("high", 1));
  }

  @Test
  void aTrialSkipsTheNodesOfAnotherUserButNotThoseOfAnotherLabel() {
    cluster.configure(config -> Fixture.withMcs(config, "mcs/user", "ondemand,ondemandselect"));
    startAsRoot(Fixture.batch().requiredNodes("n1").shareMode(ShareMode.FOR_USER));
    startAsRoot(
        Fixture.batch().requiredNodes("n2").shareMode(ShareMode.FOR_LABEL).mcsLabel("root"));
    assertEquals(2, sizeOfRange("main", 1));
  }

  @Test
  void nodesOfExclusiveJobsCountOnlyAtTheHeadOfTheQueue() {
    cluster.accepted(Fixture.batch().minNodes(2).maxNodes(2).minCpus(2).shareMode(0));
    cluster.accepted(Fixture.batch().taskCount(4).minCpus(4));
    cluster.schedule();
    JobId first = cluster.accepted(Fixture.batch());
    JobId range = cluster.accepted(Fixture.batch().maxNodes(2));
    cluster.schedule();
    assertEquals(JobReason.PRIORITY, cluster.job(range).reason());
    assertEquals(1, cluster.job(range).trialNodes());
    cluster.update(first, JobChanges.builder().priority(0));
    cluster.schedule();
    assertEquals(JobReason.RESOURCES, cluster.job(range).reason());
    assertEquals(2, cluster.job(range).trialNodes());
  }

  @ParameterizedTest
  @CsvSource({"n2, 2", "n[1-2], 1"})
  void aJobBehindAReservationIsTriedAgainUnlessItNamesAReservedNode(String reserved, int shown) {
    List<NodeDefinition> nodes = List.of(node("n1", 2), node("n2", 8), node("n3", 2));
    cluster.configure(config -> config.nodes(nodes));
    ReservationChanges.Builder forRoot =
        ReservationChanges.builder().name("r").users("root").nodes(reserved).durationMinutes(600);
    cluster.createReservation(forRoot.start(cluster.now()).build());
    JobId id = cluster.accepted(tasks(6));
    cluster.schedule();
    assertEquals(1, cluster.job(id).trialNodes());
    cluster.update(id, JobChanges.builder().requiredNodes("n1"));
    cluster.schedule();
    assertEquals(JobReason.NODE_NOT_AVAILABLE, cluster.job(id).reason());
    assertEquals(shown, cluster.job(id).trialNodes());
  }

  @Test
  void aNewJobHasNoTrialUntilItsRequiredNodeIsAvailable() {
    List<NodeDefinition> nodes = List.of(node("n1", 2), node("n2", 8), node("n3", 2));
    cluster.configure(config -> config.nodes(nodes));
    cluster.setNode(NodeName.of("n1"), NodeFlag.DRAIN.bit());
    cluster.accepted(tasks(8).requiredNodes("n2"));
    JobId id = cluster.accepted(tasks(6).requiredNodes("n1"));
    cluster.schedule();
    assertEquals(JobReason.NODE_NOT_AVAILABLE, cluster.job(id).reason());
    assertEquals(0, cluster.job(id).trialNodes());
    cluster.setNode(NodeName.of("n1"), NodeFlag.UNDRAIN.bit());
    cluster.register(NodeName.of("n1"));
    cluster.schedule();
    assertEquals(JobReason.RESOURCES, cluster.job(id).reason());
    assertEquals(2, cluster.job(id).trialNodes());
  }

  @Test
  void aComponentThatFitsNoNodesHasNoTrial() {
    List<NodeDefinition> nodes = List.of(node("n1", 4), node("n2", 8), node("n3", 4));
    cluster.configure(config -> config.nodes(nodes).release("26.05"));
    submitTogether(
        tasks(1).priorityAsked(0),
        tasks(2).cpusPerTask(8).minCpusPerNode(8).minCpus(16).priorityAsked(0));
    JobId large = JobId.of(2);
    cluster.update(JobId.of(1), JobChanges.builder().priority(NoVal.INFINITE));
    cluster.update(large, JobChanges.builder().priority(NoVal.INFINITE));
    cluster.schedule();
    assertEquals(JobReason.RESOURCES, cluster.job(large).reason());
    assertEquals(0, cluster.job(large).trialNodes());
  }

  @ParameterizedTest
  @CsvSource({"true", "false"})
  void aComponentWithoutAPlaceKeepsTheSizeOfItsSubmission(boolean drains) {
    List<NodeDefinition> nodes = List.of(node("n1", 8), node("n2", 4), node("n3", 4));
    Partition main = cluster.state().config().partitions().get(0);
    List<NodeName> two = main.members().subList(1, 3);
    Partition small =
        main.toBuilder().name(PartitionName.of("small")).flags(0).members(two).build();
    int byCore = SelectTypeParameter.CR_CORE.bit();
    cluster.configure(config ->
        config.nodes(nodes).partitions(List.of(main, small)).selectTypeParameters(byCore));
    cluster.accepted(tasks(8).requiredNodes("n1").timeLimitMinutes(NoVal.INFINITE));
    cluster.schedule();
    if (drains) {
      main.members().subList(0, 2).forEach(node -> cluster.setNode(node, NodeFlag.DRAIN.bit()));
    }
    JobRequest.Builder large = tasks(2).cpusPerTask(4).minCpusPerNode(4).minCpus(8);
    submitTogether(tasks(1), large.partitions(List.of(main.name(), small.name())));
    JobId second = JobId.of(3);
    assertEquals(1, cluster.job(second).trialNodes());
    cluster.schedule();
    assertEquals(
        drains ? JobReason.NODE_NOT_AVAILABLE : JobReason.RESOURCES, cluster.job(second).reason());
    assertEquals(1, cluster.job(second).trialNodes());
  }

  @Test
  void aComponentShowsTheNodesOfItsPlaceInBackfill() {
    List<NodeDefinition> nodes = List.of(node("n1", 2), node("n2", 2), node("n3", 2));
    cluster.configure(
        config -> config.nodes(nodes).selectTypeParameters(SelectTypeParameter.CR_CORE.bit()));
    Stream.of("n1", "n2", "n3")
        .forEach(name -> cluster.accepted(tasks(1).requiredNodes(name).timeLimitMinutes(600)));
    cluster.accepted(tasks(1).requiredNodes("n3").timeLimitMinutes(10));
    cluster.schedule();
    submitTogether(tasks(1), tasks(2));
    JobId second = JobId.of(6);
    assertEquals(1, cluster.job(second).trialNodes());
    cluster.schedule();
    assertEquals("n[2-3]", cluster.job(second).expectedNodes());
    assertEquals(2, cluster.job(second).trialNodes());
  }

  @Test
  void aReleasedJobIsTriedEvenIfItsNodesAreUnavailable() {
    cluster.configure(config -> config.release("22.05").selectType("select/linear"));
    cluster.setNode(NodeName.of("n1"), NodeState.DOWN.value());
    JobId id = cluster.accepted(Fixture.batch().requiredNodes("n1").priorityAsked(0));
    assertEquals(NoVal.NO_VAL16, ShownSharing.of(cluster.state(), cluster.job(id)).shared());
    cluster.update(id, JobChanges.builder().priority(NoVal.INFINITE));
    cluster.schedule();
    assertEquals(JobReason.NODE_NOT_AVAILABLE, cluster.job(id).reason());
    assertEquals(ShareMode.ALONE, ShownSharing.of(cluster.state(), cluster.job(id)).shared());
  }
}
