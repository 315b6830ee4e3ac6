package baton.controller.rules.limit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import baton.controller.apply.Fixture;
import baton.controller.command.PartitionChanges;
import baton.controller.command.UpdatePartition;
import baton.controller.model.JobReason;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.Qos;
import baton.controller.model.accounting.QosId;
import baton.controller.model.accounting.TresAmounts;
import baton.controller.model.flag.QosFlag;
import baton.protocol.type.JobId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What the limits of a Relative QOS come to on two nodes of four CPUs. */
class RelativeLimitsTest {
  private static final QosId NORMAL = QosId.of(1);
  private static final QosId OF_MAIN = QosId.of(2);
  private static final long RELATIVE = QosFlag.RELATIVE.bit();

  private final LimitedCluster limited = new LimitedCluster();
  private final Fixture cluster = limited.cluster;

  private Qos stored(QosId id) {
    return cluster.state().accounting().qos().require(id);
  }

  private Qos numbers(QosId id) {
    return RelativeLimits.of(cluster.state(), stored(id));
  }

  /** As sacctmgr changes it under a running controller. */
  private void modify(UnaryOperator<Qos.Builder> change) {
    limited.qos(change);
  }

  private void reconfigure() {
    limited.configure(config -> config);
  }

  @Test
  void aNewFlagEndsNoJobBeforeTheReconfiguration() {
    modify(one -> one.maxTresMinutesPerJob(TresAmounts.of("1=5000")));
    JobId job = cluster.accepted(Fixture.batch().timeLimitMinutes(60));
    cluster.schedule();

    modify(one -> one.flags(RELATIVE));

    Instant later = cluster.now().plus(Duration.ofMinutes(30));
    assertFalse(
        SpentLimits.of(cluster.state(), later).orElseThrow().areSpent(cluster.job(job), later));
    reconfigure();
    assertEquals(TresAmounts.of("1=8"), numbers(NORMAL).maxTresMinutesPerJob());
  }

  @Test
  void limitsThatAreSetBesideANewFlagWaitToo() {
    modify(one -> one.flags(RELATIVE));
    modify(one -> one.maxTresPerJob(TresAmounts.of("1=50")));
    assertEquals(TresAmounts.of("1=50"), numbers(NORMAL).maxTresPerJob());

    reconfigure();
    modify(one -> one.maxTresPerJob(TresAmounts.of("1=25")));
    assertEquals(TresAmounts.of("1=2"), numbers(NORMAL).maxTresPerJob());
  }

  @Test
  void withoutTheFlagALimitIsAPercentageUntilItIsSetOrTheClusterReconfigured() {
    TresAmounts half = TresAmounts.of("1=50");
    limited.qos(one -> one.flags(RELATIVE).maxTresPerJob(half).groupTres(half));
    reconfigure();

    modify(one -> one.flags(0).groupTres(TresAmounts.of("1=60")));

    assertEquals(TresAmounts.of("1=60"), numbers(NORMAL).groupTres());
    assertEquals(
        JobReason.QOS_MAX_CPU_PER_JOB,
        limited.reason(cluster.accepted(Fixture.batch().minCpus(5))));
    reconfigure();
    assertEquals(half, numbers(NORMAL).maxTresPerJob());
  }

  @Test
  void withoutTheFlagALaggingPercentageStillFollowsItsBase() {
    limited.partition(partition -> partition.billingWeights("CPU=10"));
    modify(one -> one.flags(RELATIVE).maxTresPerJob(TresAmounts.of("5=50")));
    reconfigure();
    modify(one -> one.flags(0));
    assertEquals(TresAmounts.of("5=40"), numbers(NORMAL).maxTresPerJob());

    cluster.apply(
        UpdatePartition.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .changes(
                PartitionChanges.builder().name(main().name()).qos("normal").nodes("n1").build())
            .build());

    assertEquals(TresAmounts.of("5=20"), numbers(NORMAL).maxTresPerJob());
  }

  @Test
  void aPartitionThatTakesTheQosAppliesItsNewFlag() {
    modify(one -> one.flags(RELATIVE).maxTresPerJob(TresAmounts.of("1=50")));

    cluster.apply(
        UpdatePartition.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .changes(PartitionChanges.builder().name(main().name()).qos("Normal").build())
            .build());

    assertEquals(TresAmounts.of("1=4"), numbers(NORMAL).maxTresPerJob());
  }

  @Test
  void billingFollowsTheWeights() {
    TresAmounts half = TresAmounts.of("5=50");
    limited
        .partition(partition -> partition.billingWeights("CPU=10"))
        .qos(one -> one.flags(RELATIVE).maxTresPerJob(half))
        .partitionQos(one -> one.flags(RELATIVE).maxTresPerJob(half));
    reconfigure();

    assertEquals(TresAmounts.of("5=40"), numbers(NORMAL).maxTresPerJob());
    assertEquals(TresAmounts.of("5=40"), numbers(OF_MAIN).maxTresPerJob());
  }

  @Test
  void aPartitionsQosCountsOnlyItsDevicesEvenForAJobElsewhere() {
    limited.configure(config -> {
      List<NodeDefinition> nodes =
          cluster.state().config().nodes().stream()
              .map(node -> node.toBuilder().gres("gpu:4").build())
              .toList();
      NodeName first = nodes.getFirst().name();
      Partition small =
          Partition.builder()
              .name(PartitionName.of("small"))
              .nodes(first.value())
              .members(List.of(first))
              .qos("normal")
              .build();
      return config.nodes(nodes).partitions(List.of(main(), small));
    });
    limited.qos(one -> one.flags(RELATIVE).maxTresPerJob(TresAmounts.of("1=50,1003=50")));
    reconfigure();

    for (PartitionName name : cluster.state().partitions().keys()) {
      assertEquals(
          TresAmounts.of("1=2,1003=2"),
          RelativeLimits.of(cluster.state(), name, stored(NORMAL)).maxTresPerJob());
    }
  }

  @Test
  void aRangeOfNodesIsCutToItsShare() {
    limited.qos(one -> one.flags(RELATIVE).maxTresPerJob(TresAmounts.of("4=50")));
    reconfigure();
    JobId job = cluster.accepted(Fixture.batch().minNodes(1).maxNodes(2));

    assertEquals(1, NodeRanges.within(cluster.state(), cluster.job(job), main()).maxNodes());
  }

  @Test
  void eachNodeOfTheClusterIsBilledAtItsHighestPrice() {
    NodeDefinition usual = cluster.state().config().nodes().getFirst();
    List<NodeDefinition> nodes =
        IntStream.rangeClosed(1, 5)
            .mapToObj(i ->
                usual.toBuilder().name(NodeName.of("n" + i)).gres(i == 2 ? "gpu:2" : null).build())
            .toList();
    List<Partition> partitions =
        List.of(
            weighted("cheap", "CPU=2,GRES/gpu=50", "n1", "n2", "n3"),
            weighted("dear", "CPU=10", "n2", "n3", "n4"));
    limited
        .qos(one -> one.flags(RELATIVE).maxTresPerJob(TresAmounts.of("5=100")))
        .configure(config -> config.nodes(nodes).partitions(partitions));

    assertEquals(TresAmounts.of("5=" + (8 + 108 + 40 + 40 + 4)), numbers(NORMAL).maxTresPerJob());
  }

  /** Each new dynamic node rebuilds the kinds, and each limit on billing reads them. */
  @Test
  void nodesThatAllDifferTakeOneBitEachInTheirKinds() {
    NodeDefinition usual = cluster.state().config().nodes().getFirst();
    List<NodeDefinition> nodes =
        IntStream.rangeClosed(1, 100)
            .mapToObj(i -> usual.toBuilder().name(NodeName.of("n" + i)).realMemoryMiB(i).build())
            .toList();
    cluster.configure(config -> config.nodes(nodes));

    assertEquals(
        100, cluster.state().groups().kinds().stream().mapToInt(one -> one.places().size()).sum());
  }

  private static Partition weighted(String name, String weights, String... nodes) {
    return Partition.builder()
        .name(PartitionName.of(name))
        .nodes(String.join(",", nodes))
        .members(Stream.of(nodes).map(NodeName::of).toList())
        .billingWeights(weights)
        .build();
  }

  private Partition main() {
    return cluster.state().config().partitions().getFirst();
  }
}
