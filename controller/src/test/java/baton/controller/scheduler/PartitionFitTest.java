package baton.controller.scheduler;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.command.JobChanges;
import baton.controller.command.ReservationChanges;
import baton.controller.command.UpdateJob;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.Node;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.model.flag.SelectTypeParameter;
import baton.protocol.error.SlurmError;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Jobs that do not fit a partition as they stand, and that slurmctld starts all the same. */
final class PartitionFitTest {
  private final Fixture cluster = Fixture.withNodes(3);

  @BeforeEach
  void partitions() {
    cluster.configure(config ->
        config.partitions(
            List.of(
                partition("short", "n1").maxTimeMinutes(60).defaultTimeMinutes(5).build(),
                partition("wide", "n2", "n3").minNodes(2).build(),
                partition("last", "n3").build())));
  }

  private static Partition.Builder partition(String name, String... nodes) {
    return Partition.builder()
        .name(PartitionName.of(name))
        .members(Stream.of(nodes).map(NodeName::of).toList());
  }

  private Job scheduled(JobRequest.Builder request, String... partitions) {
    JobId id =
        cluster.accepted(request.partitions(Stream.of(partitions).map(PartitionName::of).toList()));
    cluster.schedule();
    return cluster.job(id);
  }

  @Test
  void aTimeLimitIsCutToMaxTimeWhereTimeMinAllows() {
    Job cut = scheduled(Fixture.batch().timeLimitMinutes(100).timeMinMinutes(10), "short");
    assertEquals(JobState.RUNNING, cut.state());
    assertEquals(60, cut.timeLimitMinutes());
    assertEquals(
        JobReason.PARTITION_TIME_LIMIT,
        scheduled(Fixture.batch().timeLimitMinutes(100), "short").reason());
  }

  @Test
  void maxCpusPerNodeCountsEveryThreadOfAUsedCore() {
    List<NodeDefinition> nodes =
        cluster.state().config().nodes().stream()
            .map(node -> node.toBuilder().sockets(1).coresPerSocket(2).threadsPerCore(2).build())
            .toList();
    cluster.configure(config ->
        config
            .nodes(nodes)
            .selectTypeParameters(SelectTypeParameter.CR_CPU.bit())
            .partitions(List.of(partition("few", "n1").maxCpusPerNode(2).build())));
    assertEquals(JobState.RUNNING, scheduled(Fixture.batch(), "few").state());
    assertEquals(JobReason.RESOURCES, scheduled(Fixture.batch(), "few").reason());
  }

  @Test
  void aSuspendedJobDoesNotCountAgainstMaxCpusPerNode() {
    cluster.configure(
        config -> config.partitions(List.of(partition("few", "n1").maxCpusPerNode(1).build())));
    Job first = scheduled(Fixture.batch().memoryMiB(10), "few");
    assertEquals(JobState.RUNNING, first.state());
    cluster.suspend(first.id());
    assertEquals(JobState.RUNNING, scheduled(Fixture.batch().memoryMiB(10), "few").state());
    assertEquals(JobState.PENDING, scheduled(Fixture.batch().memoryMiB(10), "few").state());
  }

  private void twoSocketsWithALimit(long cpus) {
    List<NodeDefinition> nodes =
        cluster.state().config().nodes().stream()
            .map(node ->
                node.name().equals(NodeName.of("n2"))
                    ? node.toBuilder().sockets(2).coresPerSocket(2).build()
                    : node)
            .toList();
    cluster.configure(config ->
        config
            .release("26.05")
            .nodes(nodes)
            .partitions(
                List.of(
                    partition("few", "n1", "n2").maxCpusPerSocket(cpus).build(),
                    partition("all", "n1", "n2").build())));
  }

  @Test
  void maxCpusPerSocketLimitsEachJob() {
    twoSocketsWithALimit(2);
    JobRequest.Builder three = Fixture.batch().taskCount(3).minCpus(3).maxNodes(1);
    assertEquals(NodeName.of("n2"), scheduled(three, "few").batchHost());
    assertInstanceOf(Reply.JobFailed.class, cluster.submit(three.requiredNodes("n1").build()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"23.02", "24.05"})
  void maxCpusPerSocketOnlyClosesSocketsInEarlierReleases(String release) {
    twoSocketsWithALimit(2);
    cluster.configure(config -> config.release(release));
    JobRequest.Builder three =
        Fixture.batch().taskCount(3).minCpus(3).maxNodes(1).requiredNodes("n1");
    assertEquals(JobState.RUNNING, scheduled(three, "few").state());
    assertEquals(JobReason.RESOURCES, scheduled(three.taskCount(1).minCpus(1), "few").reason());
  }

  @ParameterizedTest
  @CsvSource({"24.05, false", "24.11, true"})
  void maxCpusPerSocketHidesCpusFromMaxCpusPerNodeInLaterReleases(String release, boolean fits) {
    Partition few = partition("few", "n1").maxCpusPerSocket(2).maxCpusPerNode(2).build();
    cluster.configure(config -> config.release(release).partitions(List.of(few)));
    JobRequest whole = Fixture.batch().shareMode(0).partitions(List.of(few.name())).build();
    assertEquals(fits, cluster.submit(whole) instanceof Reply.JobAccepted);
  }

  @Test
  void anExclusiveJobCountsCpusWithinMaxCpusPerSocketButGetsAll() {
    twoSocketsWithALimit(1);
    JobRequest.Builder two = Fixture.batch().shareMode(0).taskCount(2).minCpus(2).maxNodes(1);
    Job job = scheduled(two, "few");
    assertEquals(NodeName.of("n2"), job.batchHost());
    assertEquals(4, job.allocation().get(0).nodes().get(0).cpuCount());
    assertInstanceOf(Reply.JobFailed.class, cluster.submit(two.requiredNodes("n1").build()));
  }

  @Test
  void anExclusiveJobNeedsMemoryForCpusBeyondMaxCpusPerSocket() {
    twoSocketsWithALimit(1);
    cluster.configure(config -> config.selectTypeParameters(0x14));
    long half = cluster.state().config().nodes().get(0).realMemoryMiB() / 2;
    JobRequest.Builder job = Fixture.batch().shareMode(0).memoryPerCpu(true).memoryMiB(half);
    job.partitions(List.of(PartitionName.of("few")));
    assertInstanceOf(Reply.JobFailed.class, cluster.submit(job.build()));
  }

  @Test
  void maxCpusPerSocketClosesASocketToItsPartition() {
    twoSocketsWithALimit(1);
    JobRequest.Builder job = Fixture.batch().requiredNodes("n1");
    assertEquals(JobState.RUNNING, scheduled(job, "all").state());
    assertEquals(JobState.RUNNING, scheduled(job, "few").state());
    assertEquals(JobReason.RESOURCES, scheduled(job, "few").reason());
  }

  @Test
  void aJobThatNamesNoNumberOfNodesGetsMinNodes() {
    Job open = scheduled(Fixture.batch(), "wide");
    assertEquals(2, open.request().minNodes());
    assertEquals(JobState.RUNNING, open.state());
    assertEquals(
        List.of(1, 1),
        open.allocation().get(0).nodes().stream().map(one -> one.cpuCount()).toList());
    assertEquals(
        JobReason.PARTITION_NODE_LIMIT, scheduled(Fixture.batch().maxNodes(1), "wide").reason());
  }

  @ParameterizedTest
  @ValueSource(strings = {"22.05", "24.11"})
  void aSingleTaskGetsMinNodesBefore2605(String release) {
    cluster.configure(config -> config.release(release));
    Job job = scheduled(Fixture.batch().taskCount(1), "wide");
    assertEquals(
        2,
        job.allocation().stream()
            .flatMap(given -> given.nodes().stream())
            .filter(node -> node.cpuCount() > 0)
            .count());
  }

  @Test
  void aQueuedJobWaitsWhileMinNodesExceedsItsSize() {
    JobId id = cluster.accepted(Fixture.batch().partitions(List.of(PartitionName.of("last"))));
    Partition.Builder last = partition("last", "n2", "n3");
    cluster.configure(config -> config.partitions(List.of(last.minNodes(2).build())));
    cluster.schedule();
    assertEquals(JobReason.PARTITION_NODE_LIMIT, cluster.job(id).reason());
    cluster.configure(config -> config.partitions(List.of(last.minNodes(1).build())));
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(id).state());
  }

  @Test
  void fewerTasksThanMinNodesAreRefusedFrom2605() {
    JobRequest.Builder job =
        Fixture.batch().partitions(List.of(PartitionName.of("wide"))).taskCount(1);
    cluster.configure(config -> config.release("25.11"));
    cluster.accepted(job);
    cluster.configure(config -> config.release("26.05"));
    assertEquals(Reply.rejected(SlurmError.ESLURM_BAD_TASK_COUNT), cluster.submit(job.build()));
    cluster.accepted(job.taskCount(2));
    JobRequest derived = job.taskCount(NoVal.NO_VAL).tasksPerNode(1).build();
    assertEquals(Reply.rejected(SlurmError.ESLURM_BAD_TASK_COUNT), cluster.submit(derived));
  }

  @Test
  void aJobIsNotChangedWhereAnotherOfItsPartitionsTakesItAsItIs() {
    Job whole =
        scheduled(Fixture.batch().timeLimitMinutes(100).timeMinMinutes(10), "short", "last");
    assertEquals(100, whole.timeLimitMinutes());
    assertEquals(PartitionName.of("last"), scheduled(Fixture.batch(), "wide", "last").partition());
  }

  @ParameterizedTest
  @CsvSource({"30, , last", "40, , short", "30, n3, short"})
  void aJobWithoutALimitAvoidsAMaxTimeBelowItsTimeMin(int maxTime, String excluded, String chosen) {
    Partition brief = partition("short", "n1").maxTimeMinutes(maxTime).build();
    Partition last = partition("last", "n3").maxTimeMinutes(90).build();
    cluster.configure(config -> config.partitions(List.of(brief, last)));
    Job job =
        scheduled(Fixture.batch().timeMinMinutes(40).excludedNodes(excluded), "short", "last");
    assertEquals(JobState.RUNNING, job.state());
    assertEquals(PartitionName.of(chosen), job.partition());
  }

  /** Partition short allows 60 minutes. The other has no MaxTime, but something is in the way. */
  @ParameterizedTest
  @CsvSource({
    "down, false, short",
    "down, true, short",
    "reserved, false, short",
    "reserved, true, short",
    "reserved from next week, false, last",
    "reserved daily, false, last",
    "reserved daily without backfill, false, short",
    "reserved hourly, false, short",
    "other extra, false, short",
    "other extra, true, short"
  })
  void aJobDoesNotWaitForMoreTimeWhereItCannotStart(
      String obstacle, boolean hasLimit, String chosen) {
    Partition brief = partition("short", "n1").maxTimeMinutes(60).build();
    List<Partition> both = List.of(brief, partition("last", "n3").build());
    cluster.configure(config ->
        config.release("26.05").schedulerParameters("extra_constraints").partitions(both));
    JobRequest.Builder request =
        hasLimit
            ? Fixture.batch().timeLimitMinutes(90).timeMinMinutes(40)
            : Fixture.batch().timeMinMinutes(70);
    switch (obstacle) {
      case "down" -> cluster.setNode(NodeName.of("n3"), NodeState.DOWN.value());
      case "reserved" -> reserveLast(Duration.ZERO, NoVal.INFINITE, 0);
      case "reserved from next week" -> reserveLast(Duration.ofDays(7), NoVal.INFINITE, 0);
      case "reserved hourly" ->
          reserveLast(Duration.ofMinutes(5), 10, ReservationFlag.HOURLY.bit());
      case "reserved daily" -> reserveLast(Duration.ofHours(5), 10, ReservationFlag.DAILY.bit());
      case "reserved daily without backfill" -> {
        cluster.configure(config -> config.schedulerParameters("bf_interval=-1"));
        reserveLast(Duration.ofHours(5), 10, ReservationFlag.DAILY.bit());
      }
      default -> {
        Node node = cluster.state().nodes().require(NodeName.of("n1"));
        cluster.show(state -> state.with(node.toBuilder().extra("{\"rack\":\"a\"}").build()));
        request.extra("rack=a");
      }
    }
    Job job = scheduled(request, "short", "last");
    assertEquals(JobState.RUNNING, job.state());
    assertEquals(PartitionName.of(chosen), job.partition());
  }

  private void reserveLast(Duration delay, long minutes, long flags) {
    ReservationChanges kept =
        ReservationChanges.builder()
            .name("kept")
            .users("root")
            .nodes("n3")
            .start(cluster.now().plus(delay))
            .durationMinutes(minutes)
            .flags(flags)
            .build();
    cluster.createReservation(kept);
  }

  @Test
  void aJobWithoutALimitWaitsForThePartitionThatAllowsItsTimeMin() {
    scheduled(Fixture.batch().shareMode(0), "last");
    Job job = scheduled(Fixture.batch().timeMinMinutes(70), "last", "short");
    assertEquals(JobReason.RESOURCES, job.reason());
  }

  @Test
  void aJobStartsInThatOfItsPartitionsWhichHasTheNodeThatItNames() {
    Job job = scheduled(Fixture.batch().requiredNodes("n3"), "short", "last");
    assertEquals(JobState.RUNNING, job.state());
    assertEquals(PartitionName.of("last"), job.partition());
  }

  @Test
  void aJobIsShortenedIfItsLongerPartitionCanNeverRunIt() {
    Job cut =
        scheduled(
            Fixture.batch().timeLimitMinutes(100).timeMinMinutes(10).excludedNodes("n3"),
            "short",
            "last");
    assertEquals(JobState.RUNNING, cut.state());
    assertEquals(60, cut.timeLimitMinutes());
  }

  @ParameterizedTest
  @CsvSource({"sched/builtin, ''", "sched/backfill, bf_interval=-1"})
  void withoutBackfillNoJobIsCutToMaxTime(String type, String parameters) {
    cluster.configure(config -> config.schedulerType(type).schedulerParameters(parameters));
    Job job = scheduled(Fixture.batch().timeLimitMinutes(100).timeMinMinutes(10), "short");
    assertEquals(JobReason.PARTITION_TIME_LIMIT, job.reason());
  }

  @Test
  void withoutBackfillAJobStartsBesideABlockedPartition() {
    cluster.configure(config ->
        config
            .schedulerType("sched/builtin")
            .partitions(
                List.of(partition("one", "n1").build(), partition("all", "n1", "n2").build())));
    scheduled(Fixture.batch(), "one");
    assertEquals(JobReason.RESOURCES, scheduled(Fixture.batch().minCpus(4), "one").reason());
    assertEquals(NodeName.of("n2"), scheduled(Fixture.batch(), "all").batchHost());
  }

  @Test
  void aRangeOfNodesFromAnOperatorGivesTheFewest() {
    cluster.configure(
        config -> config.partitions(List.of(partition("all", "n1", "n2", "n3").build())));
    JobId id =
        cluster.accepted(
            Fixture.batch()
                .partitions(List.of(PartitionName.of("all")))
                .minNodes(3)
                .maxNodes(3)
                .minCpus(3));
    JobChanges fewer = JobChanges.builder().minNodes(1).build();
    cluster.apply(
        UpdateJob.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .jobId(id)
            .changes(fewer)
            .build());
    cluster.schedule();
    assertEquals(3, cluster.job(id).request().maxNodes());
    assertEquals(1, cluster.job(id).allocation().get(0).nodes().size());
  }

  @ParameterizedTest
  @ValueSource(strings = {"22.05", "26.05"})
  void aSingleThreadNeedsNoMemoryForItsWholeCore(String release) {
    List<NodeDefinition> nodes =
        cluster.state().config().nodes().stream()
            .map(node -> node.toBuilder().sockets(1).coresPerSocket(2).threadsPerCore(2).build())
            .toList();
    int parameters = SelectTypeParameter.CR_CPU.bit() | SelectTypeParameter.CR_MEMORY.bit();
    cluster.configure(
        config -> config.release(release).nodes(nodes).selectTypeParameters(parameters));
    long most = nodes.get(0).realMemoryMiB() * 3 / 4;
    Job job = scheduled(Fixture.batch().memoryPerCpu(true).memoryMiB(most), "short");
    assertEquals(JobState.RUNNING, job.state());
  }

  @Test
  void tasksThatWaitForOneNamedNodeShowOneReason() {
    cluster.configure(config -> config.partitions(List.of(partition("last", "n2", "n3").build())));
    JobId array =
        cluster.accepted(
            Fixture.batch()
                .partitions(List.of(PartitionName.of("last")))
                .arrayIndexes("0-2")
                .requiredNodes("n3")
                .minCpus(4));
    JobChanges split = JobChanges.builder().name("split").build();
    cluster.apply(
        UpdateJob.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .jobId(array)
            .arrayTasks("0-1")
            .changes(split)
            .build());
    cluster.schedule();
    List<Job> waiting =
        cluster.state().jobs().values().stream()
            .filter(task -> task.state() == JobState.PENDING)
            .toList();
    assertEquals(2, waiting.size());
    for (Job task : waiting) {
      assertEquals(JobReason.RESOURCES, task.reason());
      assertNull(task.stateDescription());
    }
  }

  @ParameterizedTest
  @CsvSource({"24.11, n2", "26.05, n1"})
  void aJobOfOneNodeGetsTheFirstInLaterReleases(String release, String node) {
    cluster.configure(config ->
        config.release(release).partitions(List.of(partition("all", "n1", "n2").build())));
    scheduled(Fixture.batch().requiredNodes("n2"), "all");
    assertEquals(
        NodeName.of("n2"), scheduled(Fixture.batch().taskCount(NoVal.NO_VAL), "all").batchHost());
    assertEquals(NodeName.of(node), scheduled(Fixture.batch().maxNodes(1), "all").batchHost());
    assertEquals(NodeName.of(node), scheduled(Fixture.batch().taskCount(1), "all").batchHost());
  }
}
