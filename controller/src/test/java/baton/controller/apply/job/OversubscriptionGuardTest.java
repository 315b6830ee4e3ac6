package baton.controller.apply.job;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.command.ApplyPlan;
import baton.controller.command.JobChanges;
import baton.controller.command.JobStart;
import baton.controller.model.Allocation;
import baton.controller.model.JobState;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeName;
import baton.controller.model.Parameter;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.preemption.PreemptMode;
import baton.protocol.type.BitString;
import baton.protocol.type.JobId;
import java.util.BitSet;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Nothing is given out beyond what its mode of sharing allows (I3), whatever a plan says. */
final class OversubscriptionGuardTest {
  private static final NodeName N1 = NodeName.of("n1");
  private static final int CORES = 4;

  private final Fixture cluster = Fixture.withNodes(1);
  private PartitionName partition = PartitionName.of("main");

  /** What becomes of a job that a plan gives some cores of the node, from one to another. */
  private JobState start(
      int first, int last, long memoryMiB, UnaryOperator<Allocation.Builder> mode) {
    JobId id = cluster.accepted(Fixture.batch().partitions(List.of(partition)));
    start(id, cluster.job(id).version(), first, last, memoryMiB, mode);
    return cluster.job(id).state();
  }

  private void start(
      JobId id,
      long version,
      int first,
      int last,
      long memoryMiB,
      UnaryOperator<Allocation.Builder> mode) {
    BitSet cores = new BitSet();
    cores.set(first, last + 1);
    NodeAllocation share =
        NodeAllocation.builder()
            .node(N1)
            .cores(BitString.of(CORES, cores))
            .cpuCount(cores.cardinality())
            .memoryMiB(memoryMiB)
            .build();
    JobStart start =
        JobStart.builder()
            .jobId(id)
            .version(version)
            .partition(partition)
            .allocation(mode.apply(Allocation.builder().nodes(List.of(share))).build())
            .build();
    cluster.apply(ApplyPlan.builder().time(cluster.now()).starts(List.of(start)).build());
  }

  private static Allocation.Builder cores(Allocation.Builder next) {
    return next;
  }

  private static Allocation.Builder wholeNode(Allocation.Builder next) {
    return next.wholeNode(1);
  }

  private static Allocation.Builder oversubscribed(Allocation.Builder next) {
    return next.oversubscribed(true);
  }

  @Test
  void aCoreIsGivenOnce() {
    assertEquals(JobState.RUNNING, start(0, 1, 100, OversubscriptionGuardTest::cores));
    assertEquals(JobState.PENDING, start(1, 2, 100, OversubscriptionGuardTest::cores));
    assertEquals(JobState.RUNNING, start(2, 3, 100, OversubscriptionGuardTest::cores));
  }

  @Test
  void memoryIsGivenOnce() {
    assertEquals(JobState.RUNNING, start(0, 0, 600, OversubscriptionGuardTest::cores));
    assertEquals(JobState.PENDING, start(1, 1, 401, OversubscriptionGuardTest::cores));
    assertEquals(JobState.RUNNING, start(2, 2, 400, OversubscriptionGuardTest::cores));
  }

  @Test
  void negativeMemoryIsNotGiven() {
    assertEquals(JobState.PENDING, start(0, 0, -1, OversubscriptionGuardTest::cores));
  }

  @Test
  void aJobThatWantsTheNodeForItselfHasIt() {
    assertEquals(JobState.RUNNING, start(0, 0, 100, OversubscriptionGuardTest::cores));
    assertEquals(JobState.PENDING, start(1, 3, 100, OversubscriptionGuardTest::wholeNode));
    cluster.end(JobId.of(1), 0);
    assertEquals(JobState.RUNNING, start(0, 0, 100, OversubscriptionGuardTest::wholeNode));
    assertEquals(JobState.PENDING, start(1, 1, 100, OversubscriptionGuardTest::cores));
  }

  @Test
  void asManyShareACoreAsThePartitionAllows() {
    cluster.configure(config ->
        config.partitions(
            List.of(config.build().partitions().get(0).toBuilder().maxShare(2).build())));
    assertEquals(JobState.RUNNING, start(0, 0, 100, OversubscriptionGuardTest::oversubscribed));
    assertEquals(
        JobState.PENDING, start(0, 1, 100, OversubscriptionGuardTest::cores), "it would be alone");
    assertEquals(JobState.RUNNING, start(0, 0, 100, OversubscriptionGuardTest::oversubscribed));
    assertEquals(JobState.PENDING, start(0, 0, 100, OversubscriptionGuardTest::oversubscribed));
    assertEquals(JobState.RUNNING, start(1, 1, 100, OversubscriptionGuardTest::cores));
    assertEquals(
        JobState.PENDING,
        start(1, 1, 100, OversubscriptionGuardTest::oversubscribed),
        "that is alone");
  }

  /** Only the last start is wrong. W takes the node, c one core, and + marks a job as sharing. */
  @ParameterizedTest
  @CsvSource({
    "0x8002, 100, W+ W+ W+",
    "0x8002, 100, W+ W+ c+",
    "0x8002, 100, W+ c+ c+",
    "0x8002, 100, c+ W+ W+",
    "0x8002, 100, c+ c+ W+",
    "0x8002, 100, W+ c",
    "0x8002, 100, W+ W",
    "0x8002, 100, W c+",
    "0x8002, 100, c W+",
    "0x8002, 600, W+ W+",
    "0x8001, 100, W+ c+",
    "1, 100, W+ c+",
    "2, 100, c+ W+",
    "2, 100, W+ W+"
  })
  void wholeNodesAreSharedOnlyAsForced(int maxShare, long memoryMiB, String jobs) {
    cluster.configure(config ->
        config.partitions(
            List.of(config.build().partitions().get(0).toBuilder().maxShare(maxShare).build())));
    String[] starts = jobs.split(" ", -1);
    for (int i = 0; i < starts.length; i++) {
      boolean whole = starts[i].startsWith("W");
      boolean shares = starts[i].endsWith("+");
      assertEquals(
          i < starts.length - 1 ? JobState.RUNNING : JobState.PENDING,
          start(
              0,
              whole ? CORES - 1 : 0,
              memoryMiB,
              next -> next.wholeNode(whole ? 1 : 0).oversubscribed(shares)));
    }
  }

  /** Each plan says that its job oversubscribes. The jobs have not asked for it. */
  @ParameterizedTest
  @CsvSource({
    "none, 0x8002, true, 1, 0x8002, 100, RUNNING",
    "none, 0x8001, true, 2, 0x8001, 100, RUNNING",
    "none, 0x8002, false, 1, 0x8002, 100, PENDING",
    "none, 0x8002, true, 1, 1, 100, PENDING",
    "none, 0x8002, true, 1, 2, 100, PENDING",
    "none, 0x8002, true, 1, 0x8002, 600, PENDING",
    "partition_prio, 0x8002, true, 1, 0x8002, 100, RUNNING",
    "partition_prio, 0x8002, true, 2, 0x8002, 100, PENDING"
  })
  void anotherPartitionGetsACoreOnlyIfBothOversubscribe(
      String preempt, int first, boolean shares, int tier, int second, long mib, JobState state) {
    Partition main = cluster.state().config().partitions().get(0);
    PartitionName other = PartitionName.of("other");
    Parameter type = Parameter.builder().name("PreemptType").value("preempt/" + preempt).build();
    cluster.configure(config ->
        config
            .preemptMode(preempt.equals("none") ? 0 : PreemptMode.CANCEL.bit())
            .parameters(List.of(type))
            .partitions(
                List.of(
                    main.toBuilder().maxShare(first).priorityTier(tier).build(),
                    main.toBuilder().name(other).maxShare(second).priorityTier(1).build())));
    assertEquals(JobState.RUNNING, start(0, 3, mib, next -> next.oversubscribed(shares)));
    partition = other;
    assertEquals(state, start(0, 0, mib, OversubscriptionGuardTest::oversubscribed));
  }

  @Test
  void aSuspendedJobKeepsItsMemoryAlone() {
    assertEquals(JobState.RUNNING, start(0, 3, 600, OversubscriptionGuardTest::wholeNode));
    cluster.suspend(JobId.of(1));
    assertEquals(JobState.PENDING, start(0, 3, 500, OversubscriptionGuardTest::cores));
    assertEquals(JobState.RUNNING, start(0, 3, 400, OversubscriptionGuardTest::wholeNode));
  }

  @Test
  void whatThePlanDidNotKnowOfIsLeftOut() {
    JobId id = cluster.accepted(Fixture.batch());
    long planned = cluster.job(id).version();
    cluster.update(id, JobChanges.builder().timeLimitMinutes(1));
    start(id, planned, 0, 0, 100, OversubscriptionGuardTest::cores);
    assertEquals(JobState.PENDING, cluster.job(id).state(), "it was changed meanwhile");
    cluster.setNode(N1, NodeFlag.DRAIN.bit());
    assertEquals(
        JobState.PENDING,
        start(0, 0, 100, OversubscriptionGuardTest::cores),
        "its node is drained");
  }
}
