package baton.controller.apply.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import baton.controller.apply.Fixture;
import baton.controller.apply.StateMachine;
import baton.controller.apply.change.Reply;
import baton.controller.command.JobChanges;
import baton.controller.command.UpdateJob;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.flag.LiftedLimit;
import baton.controller.query.AllocationAnswers;
import baton.controller.query.JobView;
import baton.controller.query.Requester;
import baton.controller.rules.gres.GpuDefaults;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Gid;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A job that names no memory gets the default of the partition in which it starts. */
final class DefaultMemoryTest {
  private static final PartitionName SMALL = PartitionName.of("small");
  private static final PartitionName BIG = PartitionName.of("big");

  private final Fixture cluster = Fixture.withNodes(2);

  @BeforeEach
  void twoPartitions() {
    cluster.configure(config ->
        config.partitions(List.of(partition(SMALL, "n1", 50), partition(BIG, "n2", 200))));
  }

  private static Partition partition(PartitionName name, String node, long memoryMiB) {
    return Partition.builder()
        .name(name)
        .members(List.of(NodeName.of(node)))
        .defaultMemoryMiB(memoryMiB)
        .defaultMemoryPerCpu(true)
        .build();
  }

  private static JobRequest.Builder job(PartitionName... partitions) {
    return Fixture.batch().memoryMiB(NoVal.NO_VAL64).partitions(List.of(partitions));
  }

  private void assertStartsInBigWith(long memoryMiB, JobId id) {
    cluster.schedule();
    Job started = cluster.job(id);
    assertEquals(BIG, started.partition());
    assertEquals(memoryMiB, started.allocation().get(0).nodes().get(0).memoryMiB());
    assertEquals(memoryMiB, started.request().memoryMiB());
  }

  @Test
  void whenItsPartitionWasChanged() {
    JobId id = cluster.accepted(job(SMALL));
    cluster.update(id, JobChanges.builder().partitions("big"));
    assertEquals(200, cluster.job(id).request().memoryMiB());
    assertStartsInBigWith(200, id);
  }

  @Test
  void anUpdateGivesANewDefaultOnlyToAPendingJob() {
    JobId running = cluster.accepted(job(BIG));
    cluster.schedule();
    JobId held = cluster.accepted(job(BIG).priorityAsked(0));
    cluster.configure(config -> config.partitions(List.of(partition(BIG, "n2", 70))));
    cluster.update(running, JobChanges.builder().comment("new"));
    cluster.update(held, JobChanges.builder().comment("new"));
    assertEquals(200, cluster.job(running).request().memoryMiB());
    assertEquals(70, cluster.job(held).request().memoryMiB());
  }

  /** Unlike {@code --mem=0}, which asks for all memory of the node. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void noMemoryPerCpuIsNoMemory(boolean ofPartition) {
    Partition big = partition(BIG, "n2", 0).toBuilder().defaultMemoryPerCpu(ofPartition).build();
    cluster.configure(config ->
        config
            .partitions(List.of(big))
            .release("24.11")
            .defaultMemoryMiB(ofPartition ? 50 : 0)
            .defaultMemoryPerCpu(true));
    cluster.accepted(job(BIG).memoryMiB(10));
    assertStartsInBigWith(0, cluster.accepted(job(BIG)));
    assertStartsInBigWith(0, cluster.accepted(job(BIG)));
    JobId all = cluster.accepted(job(BIG).memoryMiB(0).memoryPerCpu(true));
    cluster.schedule();
    assertEquals(List.of(), cluster.job(all).allocation());
  }

  @Test
  void inLaterReleasesNoMemoryPerCpuIsTheClustersDefault() {
    cluster.configure(config ->
        config
            .partitions(List.of(partition(BIG, "n2", 0)))
            .release("25.05")
            .defaultMemoryMiB(50)
            .defaultMemoryPerCpu(true));
    assertStartsInBigWith(50, cluster.accepted(job(BIG)));
  }

  @ParameterizedTest
  @CsvSource({
    "24.11, DefMemPerGPU=0, 200",
    "26.05, DefMemPerGPU=0, 0",
    "26.05, DefCpuPerGPU=0, 200"
  })
  void laterReleasesCountNoMemoryPerGpuAsAskedFor(String release, String defaults, long memoryMiB) {
    cluster.configure(config -> config.release(release));
    Partition big = partition(BIG, "n2", 200).toBuilder().jobDefaults(defaults).build();
    JobRequest request = job(BIG).tresPerJob("gres/gpu:1").build();
    assertEquals(memoryMiB, GpuDefaults.memoryAsked(cluster.state(), big, request, 200));
  }

  /** UNLIMITED is -1 from slurm.conf, and the largest long from scontrol or a takeover. */
  @ParameterizedTest
  @CsvSource({
    "-1, false, 0",
    "-1, true, 0",
    "-1, true, 100",
    "9223372036854775807, true, 0",
    "9223372036854775807, true, 100"
  })
  void anUnlimitedDefaultFitsNoNode(long memoryMiB, boolean perCpu, long maxPerCpu) {
    JobId queued = cluster.accepted(job(BIG).cpusPerTask(2).minCpusPerNode(2).minCpus(2));
    Partition big = partition(BIG, "n2", memoryMiB).toBuilder().defaultMemoryPerCpu(perCpu).build();
    cluster.configure(
        config -> config.partitions(List.of(big)).maxMemoryMiB(maxPerCpu).maxMemoryPerCpu(true));
    assertFalse(cluster.submit(job(BIG).build()) instanceof Reply.JobAccepted);
    assertStartsInBigWith(70, cluster.accepted(job(BIG).memoryMiB(70)));
    assertEquals(List.of(), cluster.job(queued).allocation());
  }

  /** Each node has memory for three of its four CPUs; two nodes together are of no use. */
  @Test
  void aJobIsRefusedIfItsNodesCannotHoldIt() {
    Partition both =
        partition(BIG, "n1", 300).toBuilder()
            .members(List.of(NodeName.of("n1"), NodeName.of("n2")))
            .build();
    cluster.configure(config -> config.partitions(List.of(both)));
    JobRequest.Builder tasks = job(BIG).taskCount(4).minCpus(4).minNodes(1);
    assertInstanceOf(Reply.JobAccepted.class, cluster.submit(tasks.maxNodes(2).build()));
    assertIsRefused(tasks.maxNodes(1));
    cluster.configure(config -> config.partitions(List.of(both.toBuilder().maxNodes(1).build())));
    assertIsRefused(tasks.maxNodes(0));
  }

  /** Four times the default of the first is more than a node has. */
  @Test
  void eachPartitionJudgesItByItsOwnDefault() {
    cluster.configure(config ->
        config.partitions(List.of(partition(SMALL, "n1", 300), partition(BIG, "n2", 200))));
    JobId id = cluster.accepted(job(SMALL, BIG).taskCount(4).minCpus(4).maxNodes(1));
    cluster.schedule();
    assertEquals(BIG, cluster.job(id).partition());
    assertEquals(800, cluster.job(id).allocation().get(0).nodes().get(0).memoryMiB());
  }

  private void assertIsRefused(JobRequest.Builder job) {
    assertEquals(
        SlurmError.ESLURM_REQUESTED_NODE_CONFIG_UNAVAILABLE,
        assertInstanceOf(Reply.JobFailed.class, cluster.submit(job.build())).error());
  }

  @Test
  void whenItStartsInTheSecondOfTwo() {
    cluster.accepted(job(SMALL).taskCount(4));
    cluster.schedule();
    assertStartsInBigWith(200, cluster.accepted(job(SMALL, BIG)));
  }

  @Test
  void aThrottledArrayShowsTheDefaultOfItsFirstPartition() {
    JobId id = cluster.accepted(job(SMALL, BIG).arrayIndexes("1-3%1"));
    Requester root = new Requester(Uid.ROOT, Gid.of(0), true, Release.NEWEST, 0, cluster.now());
    assertEquals(200, shownMemoryMiB(id, root));
    cluster.schedule();
    cluster.schedule();
    assertEquals(JobReason.ARRAY_TASK_LIMIT, cluster.job(id).reason());
    assertEquals(50, shownMemoryMiB(id, root));
  }

  private long shownMemoryMiB(JobId id, Requester requester) {
    // the highest bit marks memory per CPU
    return JobView.of(cluster.state(), cluster.job(id), requester).minMemory() & Long.MAX_VALUE;
  }

  @ParameterizedTest
  @ValueSource(longs = {NoVal.NO_VAL, 1})
  void aDefaultAboveMaxMemPerCpuIsSpreadOnce(long tasks) {
    cluster.configure(config -> config.maxMemoryMiB(100).maxMemoryPerCpu(true));
    JobId id = cluster.accepted(job(BIG).taskCount(tasks));
    cluster.update(id, JobChanges.builder().minNodes(1));
    cluster.schedule();
    NodeAllocation share = cluster.job(id).allocation().get(0).nodes().get(0);
    assertEquals(2, share.cpuCount());
    assertEquals(200, share.memoryMiB());
    assertEquals(2, cluster.job(id).request().cpusPerTask());
  }

  @ParameterizedTest
  @CsvSource({"300, 3, 300", "50, 1, 50", "100, 2, 200"})
  void newMemoryPerCpuIsDividedFromTheOriginalTasks(long wanted, int cpus, long memoryMiB) {
    cluster.configure(config -> config.maxMemoryMiB(100).maxMemoryPerCpu(true));
    JobId id = cluster.accepted(job(BIG).taskCount(1));
    cluster.update(id, JobChanges.builder().memoryMiB(wanted).memoryPerCpu(true));
    cluster.schedule();
    NodeAllocation share = cluster.job(id).allocation().get(0).nodes().get(0);
    assertEquals(cpus, share.cpuCount());
    assertEquals(memoryMiB, share.memoryMiB());
  }

  @Test
  void cpusAddedForAnOperatorsNewMemoryStayUnderLimits() {
    cluster.configure(config -> config.maxMemoryMiB(100).maxMemoryPerCpu(true));
    JobId id = cluster.accepted(job(BIG).taskCount(1));
    updateAsRoot(id, JobChanges.builder().memoryMiB(400).memoryPerCpu(true));
    assertEquals(LiftedLimit.MEMORY, cluster.job(id).liftedLimits());
  }

  @Test
  void anOwnersNewMemoryKeepsALiftedCpuLimit() {
    cluster.configure(config -> config.maxMemoryMiB(100).maxMemoryPerCpu(true));
    JobId id = cluster.accepted(job(BIG).taskCount(1));
    ClusterState lifted =
        cluster.state().with(cluster.job(id).toBuilder().liftedLimits(LiftedLimit.CPUS).build());
    JobChanges changes = JobChanges.builder().memoryMiB(400).memoryPerCpu(true).build();
    UpdateJob update =
        UpdateJob.builder()
            .time(cluster.now())
            .caller(Fixture.ALICE)
            .jobId(id)
            .changes(changes)
            .build();
    Job job = StateMachine.apply(lifted, update).next().jobs().require(id);
    assertEquals(400, job.request().memoryMiB() * job.request().cpusPerTask());
    assertEquals(LiftedLimit.CPUS, job.liftedLimits());
  }

  private void updateAsRoot(JobId id, JobChanges.Builder changes) {
    cluster.apply(
        UpdateJob.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .jobId(id)
            .changes(changes.build())
            .build());
  }

  /** srun refuses to start where the job's two counts differ. */
  @Test
  void otherCpusForATaskAreSaidInItsTresToo() {
    cluster.configure(config -> config.maxMemoryMiB(100).maxMemoryPerCpu(true));
    JobId raised = cluster.accepted(job(BIG).cpusPerTask(2).tresPerTask("cpu=2"));
    assertEquals("cpu=4", cluster.job(raised).request().tresPerTask());
    JobId changed = cluster.accepted(job(SMALL).cpusPerTask(2).tresPerTask("cpu=2"));
    cluster.update(changed, JobChanges.builder().cpusPerTask(3));
    assertEquals("cpu=3", cluster.job(changed).request().tresPerTask());
  }

  /** srun sizes its tasks by the answer, and needs more CPUs only for memory by the CPU. */
  @ParameterizedTest
  @CsvSource({"true, 200, cpu=4", "false, 400, cpu=2"})
  void srunGetsLargerTasksOnlyForMemoryPerCpu(boolean perCpu, long memoryMiB, String told) {
    cluster.configure(config -> config.maxMemoryMiB(100).maxMemoryPerCpu(true).release("26.05"));
    JobId id =
        cluster.accepted(
            job(BIG).memoryMiB(memoryMiB).memoryPerCpu(perCpu).cpusPerTask(2).tresPerTask("cpu=2"));
    Job job = cluster.job(id);
    assertEquals("cpu=4", job.request().tresPerTask());
    assertEquals(
        told, AllocationAnswers.granted(cluster.state(), job, Release.V26_05, null).tresPerTask());
  }

  @Test
  void anotherPartitionsDefaultDoesNotPassForOneThatWasSpread() {
    cluster.configure(config -> config.maxMemoryMiB(50).maxMemoryPerCpu(true));
    cluster.accepted(job(SMALL).taskCount(4));
    cluster.schedule();
    JobId id = cluster.accepted(job(SMALL, BIG));
    cluster.schedule();
    assertEquals(200, cluster.job(id).allocation().get(0).nodes().get(0).memoryMiB());
  }

  @Test
  void butNotWhenItNamesItsMemory() {
    JobId id = cluster.accepted(job(SMALL).memoryMiB(70));
    cluster.update(id, JobChanges.builder().partitions("big"));
    assertStartsInBigWith(70, id);
  }
}
