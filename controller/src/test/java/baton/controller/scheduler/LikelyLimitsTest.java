package baton.controller.scheduler;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.command.ReservationChanges;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.accounting.TresAmounts;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.flag.SelectTypeParameter;
import baton.controller.model.flag.ShareMode;
import baton.controller.rules.limit.LimitedCluster;
import baton.protocol.type.JobId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A limit that only the large node n1 exceeds must not hold a job that would get n2. */
final class LikelyLimitsTest {
  private final LimitedCluster limited = new LimitedCluster();
  private final Fixture cluster = limited.cluster;

  @ParameterizedTest
  @ValueSource(strings = {"reserved", "awaited", "confined", "busy"})
  void aJobThatCannotGetTheLargeNodeKeepsItsTurn(String how) {
    enlargeFirstNode(0);
    switch (how) {
      case "reserved" -> reserve("n1");
      case "confined" -> reserve("n2");
      case "busy" -> cluster.accepted(fillingFirstNode().timeLimitMinutes(300));
      default -> {
        cluster.accepted(fillingFirstNode().timeLimitMinutes(5));
        cluster.accepted(fillingFirstNode());
      }
    }
    String reservation = how.equals("confined") ? "one" : null;
    cluster.accepted(job().requiredNodes("n2").reservation(reservation));
    cluster.schedule();
    limited.qos(one -> one.maxTresPerJob(TresAmounts.of("1=4")));
    JobId whole = cluster.accepted(job().shareMode(ShareMode.ALONE).reservation(reservation));
    JobId later = cluster.accepted(job().timeLimitMinutes(600).reservation(reservation));
    for (int plan = 0; plan < 2; plan++) {
      cluster.schedule();
      assertEquals(JobState.PENDING, cluster.job(later).state());
      assertEquals(JobReason.RESOURCES, cluster.job(whole).reason());
    }
  }

  @ParameterizedTest
  @CsvSource({"9000, 5000, RESOURCES", "5000, 9000, QOS_MAX_CPU_PER_JOB"})
  void theNodeThatIsFreeFirstCountsEvenBeyondTheWindow(long large, long small, JobReason reason) {
    enlargeFirstNode(0);
    occupy(large, small);
    limited.qos(one -> one.maxTresPerJob(TresAmounts.of("1=4")));
    JobId whole = cluster.accepted(job().shareMode(ShareMode.ALONE));
    for (int plan = 0; plan < 2; plan++) {
      cluster.schedule();
      assertEquals(reason, cluster.job(whole).reason());
    }
  }

  @ParameterizedTest
  @CsvSource({
    "false, 3, '', QOS_MAX_CPU_PER_JOB, RUNNING",
    "false, 3, assoc_limit_stop, QOS_MAX_CPU_PER_JOB, PENDING",
    "true, 3, '', QOS_MAX_CPU_PER_JOB, RUNNING",
    "true, 4, '', RESOURCES, PENDING"
  })
  void withoutBackfillAJobBlocksUnlessNoNodeWouldDo(
      boolean unequal, int cpus, String option, JobReason reason, JobState next) {
    cluster.configure(config -> config.schedulerType("sched/builtin").schedulerParameters(option));
    if (unequal) {
      enlargeFirstNode(0);
    }
    occupy(10, 20);
    limited.qos(one -> one.maxTresPerJob(TresAmounts.of("1=" + cpus)));
    JobId whole = cluster.accepted(job().shareMode(ShareMode.ALONE));
    assertTwoPlansLeave(whole, reason, next);
  }

  @ParameterizedTest
  @ValueSource(strings = {"sched/builtin", "sched/backfill"})
  void aJobKeepsItsTurnIfFewerNodesOfItsRangeWouldPass(String scheduler) {
    cluster.configure(config -> config.schedulerType(scheduler));
    occupy(10, 20);
    limited.qos(one -> one.maxTresPerJob(TresAmounts.of("1=4")));
    JobId range = cluster.accepted(job().shareMode(ShareMode.ALONE).minNodes(1).maxNodes(2));
    JobId later = cluster.accepted(job().timeLimitMinutes(600).requiredNodes("n1"));
    for (int plan = 0; plan < 2; plan++) {
      cluster.schedule();
      assertEquals(JobState.PENDING, cluster.job(later).state());
      assertEquals(JobReason.RESOURCES, cluster.job(range).reason());
    }
  }

  @Test
  void aJobWithARangeBlocksNobodyIfEachNodeExceedsALimit() {
    cluster.configure(config -> config.schedulerType("sched/builtin"));
    occupy(10, 20);
    JobId range = cluster.accepted(job().shareMode(ShareMode.ALONE).minNodes(1).maxNodes(2));
    limited.qos(one -> one.maxTresPerNode(TresAmounts.of("1=3")));
    JobId later = cluster.accepted(job());
    cluster.schedule();
    assertEquals(JobReason.QOS_MAX_CPU_PER_NODE, cluster.job(range).reason());
    assertEquals(JobState.RUNNING, cluster.job(later).state());
  }

  /** n1 has eight CPUs and n2 four. */
  @ParameterizedTest
  @CsvSource({
    "2, false, 11, QOS_MAX_CPU_PER_JOB, RUNNING",
    "2, false, 12, RESOURCES, PENDING",
    "2, true, 5, QOS_MAX_CPU_PER_NODE, RUNNING",
    "2, true, 6, RESOURCES, PENDING",
    "1, true, 3, QOS_MAX_CPU_PER_NODE, RUNNING",
    "1, true, 4, RESOURCES, PENDING"
  })
  void withoutBackfillAJobBlocksNobodyIfEvenTheSmallestNodesExceedALimit(
      int nodes, boolean perNode, int cpus, JobReason reason, JobState next) {
    cluster.configure(config -> config.schedulerType("sched/builtin"));
    enlargeFirstNode(0);
    occupy(10, 20);
    JobId whole = cluster.accepted(job().shareMode(ShareMode.ALONE).minNodes(nodes).minCpus(nodes));
    TresAmounts most = TresAmounts.of("1=" + cpus);
    limited.qos(one -> perNode ? one.maxTresPerNode(most) : one.maxTresPerJob(most));
    assertTwoPlansLeave(whole, reason, next);
  }

  @ParameterizedTest
  @CsvSource({"3, QOS_MAX_CPU_PER_NODE, RUNNING", "4, RESOURCES, PENDING"})
  void tasksThatMaySpreadStillTakeAtLeastTheSmallestWholeNode(
      int cpus, JobReason reason, JobState next) {
    cluster.configure(config -> config.schedulerType("sched/builtin"));
    enlargeFirstNode(0);
    occupy(10, 20);
    JobId whole = cluster.accepted(job().shareMode(ShareMode.ALONE).taskCount(2).minCpus(2));
    limited.qos(one -> one.maxTresPerNode(TresAmounts.of("1=" + cpus)));
    assertTwoPlansLeave(whole, reason, next);
  }

  /** Takes one CPU of each node for so many minutes. */
  private void occupy(long first, long second) {
    cluster.accepted(job().requiredNodes("n1").timeLimitMinutes(first));
    cluster.accepted(job().requiredNodes("n2").timeLimitMinutes(second));
    cluster.schedule();
  }

  @Test
  void selectLinearJudgesTheNodeOfTheLowestWeight() {
    enlargeFirstNode(100);
    selectLinear();
    limited.qos(one -> one.maxTresPerJob(TresAmounts.of("2=1500")));
    JobId id = cluster.accepted(job().memoryPerCpu(false).memoryMiB(0));
    cluster.schedule();
    assertEquals(JobReason.NONE, cluster.job(id).reason());
    assertEquals(JobState.RUNNING, cluster.job(id).state());
  }

  @ParameterizedTest
  @CsvSource({
    "22.05, n[1-2], , 2, QOS_MAX_CPU_PER_JOB",
    "22.05, n[1-2], n2, 2, QOS_MAX_CPU_PER_JOB",
    "22.05, ALL, , 2, QOS_MAX_CPU_PER_JOB",
    "22.05, n[1-2], , 4, NODE_NOT_AVAILABLE",
    "24.11, ALL, , 2, QOS_MAX_CPU_PER_JOB",
    "24.11, ALL, n2, 2, NODE_NOT_AVAILABLE",
    "24.11, n[1-2], n2, 2, NODE_NOT_AVAILABLE"
  })
  void selectLinearCountsWholeNodesWhileTheyAreReserved(
      String release, String reserved, String named, int cpus, JobReason reason) {
    cluster.configure(config -> config.release(release));
    selectLinear();
    reserve(reserved);
    limited.qos(one -> one.maxTresPerJob(TresAmounts.of("1=" + cpus)));
    JobId id = cluster.accepted(job().requiredNodes(named));
    for (int plan = 0; plan < 2; plan++) {
      cluster.schedule();
      assertEquals(reason, cluster.job(id).reason());
    }
  }

  @ParameterizedTest
  @CsvSource({"n2, , QOS_MAX_CPU_PER_JOB", ", n1, NODE_NOT_AVAILABLE"})
  void selectLinearCountsADrainedNodeUnlessTheJobNamesIt(
      String excluded, String named, JobReason reason) {
    selectLinear();
    cluster.setNode(NodeName.of("n1"), NodeFlag.DRAIN.bit());
    limited.qos(one -> one.maxTresPerJob(TresAmounts.of("1=2")));
    JobId id = cluster.accepted(job().excludedNodes(excluded).requiredNodes(named));
    for (int plan = 0; plan < 2; plan++) {
      cluster.schedule();
      assertEquals(reason, cluster.job(id).reason());
    }
  }

  @ParameterizedTest
  @CsvSource({
    "22.05, ALL, , QOS_MAX_CPU_PER_JOB",
    "22.05, n[1-2], n2, QOS_MAX_CPU_PER_JOB",
    "22.05, n[1-2], , NODE_NOT_AVAILABLE",
    "24.11, ALL, , NODE_NOT_AVAILABLE"
  })
  void wholeNodesOnceCountedIfAReservationPostponedTheJob(
      String release, String reserved, String named, JobReason reason) {
    cluster.configure(config -> config.release(release));
    reserve(reserved);
    limited.qos(one -> one.maxTresPerJob(TresAmounts.of("1=2")));
    JobId id = cluster.accepted(job().shareMode(ShareMode.ALONE).requiredNodes(named));
    for (int plan = 0; plan < 2; plan++) {
      cluster.schedule();
      assertEquals(reason, cluster.job(id).reason());
    }
  }

  /** The mean node has six CPUs. */
  @ParameterizedTest
  @CsvSource({"n2, n1, 4, NODE_NOT_AVAILABLE", "n1, n2, 6, QOS_MAX_CPU_PER_JOB"})
  void selectLinearCountsTheDrainedNodeThatTheJobNeeds(
      String drained, String excluded, int cpus, JobReason reason) {
    enlargeFirstNode(0);
    selectLinear();
    cluster.setNode(NodeName.of(drained), NodeFlag.DRAIN.bit());
    limited.qos(one -> one.maxTresPerJob(TresAmounts.of("1=" + cpus)));
    JobId id = cluster.accepted(job().excludedNodes(excluded));
    for (int plan = 0; plan < 2; plan++) {
      cluster.schedule();
      assertEquals(reason, cluster.job(id).reason());
    }
  }

  @ParameterizedTest
  @CsvSource({
    "sched/builtin, '', RUNNING",
    "sched/builtin, assoc_limit_stop, PENDING",
    "sched/backfill, assoc_limit_stop, RUNNING"
  })
  void aLimitOnADrainedNodeMayBlockThePartition(String scheduler, String option, JobState next) {
    cluster.configure(config -> config.schedulerType(scheduler).schedulerParameters(option));
    enlargeFirstNode(0);
    selectLinear();
    cluster.setNode(NodeName.of("n1"), NodeFlag.DRAIN.bit());
    limited.qos(one -> one.maxTresPerJob(TresAmounts.of("1=4")));
    JobId large = cluster.accepted(job().excludedNodes("n2"));
    assertTwoPlansLeave(large, JobReason.QOS_MAX_CPU_PER_JOB, next);
  }

  @Test
  void aLimitThatOutlastsItsNodeKeepsThePartitionBlocked() {
    cluster.configure(
        config -> config.schedulerType("sched/builtin").schedulerParameters("assoc_limit_stop"));
    limited.qos(one -> one.maxTresPerJob(TresAmounts.of("1=2")));
    JobId whole = cluster.accepted(job().shareMode(ShareMode.ALONE).excludedNodes("n2"));
    cluster.schedule();
    cluster.setNode(NodeName.of("n1"), NodeFlag.DRAIN.bit());
    assertTwoPlansLeave(whole, JobReason.QOS_MAX_CPU_PER_JOB, JobState.PENDING);
  }

  /** The job needs n2 with four CPUs, and the mean node has six. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLimitThatOnlyOtherNodesExceedBlocksNoLonger(boolean linear) {
    cluster.configure(
        config -> config.schedulerType("sched/builtin").schedulerParameters("assoc_limit_stop"));
    enlargeFirstNode(0);
    if (linear) {
      selectLinear();
    }
    limited.qos(one -> one.maxTresPerJob(TresAmounts.of("1=2")));
    JobId whole = cluster.accepted(job().shareMode(ShareMode.ALONE).excludedNodes("n1"));
    cluster.schedule();
    cluster.setNode(NodeName.of("n2"), NodeFlag.DRAIN.bit());
    limited.qos(one -> one.maxTresPerJob(TresAmounts.of("1=4")));
    cluster.schedule();
    assertEquals(JobReason.NODE_NOT_AVAILABLE, cluster.job(whole).reason());
  }

  @Test
  void schedBuiltinAlwaysCountsTheWholeNodesOfAPostponedJob() {
    cluster.configure(config -> config.release("24.11").schedulerType("sched/builtin"));
    reserve("ALL");
    limited.qos(one -> one.maxTresPerJob(TresAmounts.of("1=2")));
    JobId whole = cluster.accepted(job().shareMode(ShareMode.ALONE));
    assertTwoPlansLeave(whole, JobReason.QOS_MAX_CPU_PER_JOB, JobState.PENDING);
  }

  @Test
  void aReservedNodeDoesNotPostponeAJobThatWouldShareIt() {
    cluster.configure(config ->
        config.release("22.05").selectTypeParameters(SelectTypeParameter.CR_SOCKET.bit()));
    reserve("n2");
    limited.qos(one -> one.maxTresPerJob(TresAmounts.of("1=2")));
    JobId id = cluster.accepted(job().requiredNodes("n2"));
    for (int plan = 0; plan < 2; plan++) {
      cluster.schedule();
      assertEquals(JobReason.NODE_NOT_AVAILABLE, cluster.job(id).reason());
    }
  }

  private void selectLinear() {
    cluster.configure(config ->
        config
            .selectType("select/linear")
            .selectTypeParameters(SelectTypeParameter.CR_MEMORY.bit()));
  }

  private static JobRequest.Builder job() {
    return Fixture.batch().timeLimitMinutes(10);
  }

  private static JobRequest.Builder fillingFirstNode() {
    return job().requiredNodes("n1").memoryPerCpu(false).memoryMiB(2000);
  }

  private void enlargeFirstNode(long weight) {
    List<NodeDefinition> nodes = new ArrayList<>(cluster.state().config().nodes());
    NodeDefinition first = nodes.get(0);
    int cores = first.coresPerSocket() * 2;
    nodes.set(
        0,
        first.toBuilder().cpus(8).coresPerSocket(cores).realMemoryMiB(2000).weight(weight).build());
    cluster.configure(config -> config.nodes(nodes));
    cluster.register(
        NodeName.of("n1"), node -> node.cpus(8).coresPerSocket(cores).realMemoryMiB(2000));
  }

  private void reserve(String nodes) {
    ReservationChanges.Builder one =
        ReservationChanges.builder()
            .name("one")
            .users("alice")
            .nodes(nodes)
            .start(cluster.now())
            .durationMinutes(6000);
    cluster.createReservation(one.build());
  }

  /** Submits a small job behind {@code whole}; {@code next} is the state that it must have. */
  private void assertTwoPlansLeave(JobId whole, JobReason reason, JobState next) {
    JobId later = cluster.accepted(job());
    for (int plan = 0; plan < 2; plan++) {
      cluster.schedule();
      assertEquals(reason, cluster.job(whole).reason());
      assertEquals(next, cluster.job(later).state());
    }
  }
}
