package baton.controller.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.change.Reply;
import baton.controller.command.ApplyPlan;
import baton.controller.command.CreateStep;
import baton.controller.command.JobChanges;
import baton.controller.command.JobStart;
import baton.controller.model.Allocation;
import baton.controller.model.GresLine;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.Node;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeGres;
import baton.controller.model.NodeName;
import baton.controller.model.Parameter;
import baton.controller.model.PartitionName;
import baton.controller.model.Step;
import baton.controller.model.StepRequest;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.flag.RequestFlag;
import baton.controller.model.flag.TaskDistribution;
import baton.controller.model.resource.Gres;
import baton.controller.rules.gres.GresFlag;
import baton.controller.rules.gres.GresText;
import baton.controller.rules.job.TaskCount;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.tres.JobTres;
import baton.protocol.error.SlurmError;
import baton.protocol.type.BitString;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Jobs get devices near their cores, and no device has two owners. */
class GresTest {
  private static final NodeName N1 = NodeName.of("n1");

  private final Fixture cluster = Fixture.withNodes(1);

  @BeforeEach
  void configure() {
    NodeDefinition node =
        NodeDefinition.builder()
            .name(N1)
            .cpus(8)
            .sockets(2)
            .coresPerSocket(4)
            .realMemoryMiB(4000)
            .gres("gpu:a100:2,gpu:v100:2")
            .build();
    Parameter types = Parameter.builder().name("GresTypes").value("gpu").build();
    cluster.configure(config -> config.nodes(List.of(node)).parameters(List.of(types)));
    List<GresLine> lines = List.of(gpus("a100", "0-3"), gpus("v100", "4-7"));
    cluster.register(
        N1, told -> told.cpus(8).sockets(2).coresPerSocket(4).realMemoryMiB(4000).gres(lines));
  }

  private static GresLine gpus(String type, String cores) {
    return GresLine.builder()
        .name("gpu")
        .type(type)
        .count(2)
        .cores(cores)
        .flags(GresFlag.HAS_FILE.bit() | GresFlag.HAS_TYPE.bit())
        .build();
  }

  @Test
  void onlyWholeNodesMayHaveMoreDevicesThanTheirTasksUse() {
    JobRequest.Builder asked =
        Fixture.batch().taskCount(1).tresPerTask("gres:gpu:1").tresPerNode("gres:gpu:2");
    assertEquals(
        Reply.rejected(SlurmError.ESLURM_REQUESTED_NODE_CONFIG_UNAVAILABLE),
        cluster.submit(asked.build()));
    started(asked.shareMode(0));
  }

  @ParameterizedTest
  @CsvSource({"'',", "gpu:v100:1, gpu:v100:1(IDX:2)", "gpu:a100:2, gpu:a100:2(IDX:0-1)"})
  void aWholeNodeComesWithOnlyTheExplicitResourcesThatWereAskedFor(String asked, String given) {
    List<GresLine> lines =
        Stream.of(gpus("a100", "0-3"), gpus("v100", "4-7"))
            .map(line -> line.toBuilder().flags(line.flags() | GresFlag.EXPLICIT.bit()).build())
            .toList();
    cluster.register(
        N1, told -> told.cpus(8).sockets(2).coresPerSocket(4).realMemoryMiB(4000).gres(lines));
    Job job = started((asked.isEmpty() ? Fixture.batch() : gpus(asked)).shareMode(0));
    assertEquals("0-7", cores(job));
    assertEquals(given, devices(job).getFirst());
  }

  @ParameterizedTest
  @CsvSource({"24.05, 0-1", "24.11, '0,2'"})
  void tasksOnAWholeNodeTakeTheExplicitGpusOfAllItsSockets(String release, String given) {
    cluster.configure(config -> config.release(release));
    List<GresLine> lines =
        Stream.of(gpus("a100", "0-3"), gpus("v100", "4-7"))
            .map(line -> line.toBuilder().flags(line.flags() | GresFlag.EXPLICIT.bit()).build())
            .toList();
    cluster.register(
        N1, told -> told.cpus(8).sockets(2).coresPerSocket(4).realMemoryMiB(4000).gres(lines));
    Job job =
        started(Fixture.batch().taskCount(2).minCpus(2).tresPerTask("gres:gpu:1").shareMode(0));
    assertEquals(
        given,
        job.allocation().getFirst().nodes().getFirst().gres().stream()
            .map(held -> held.devices())
            .reduce(BitString.EMPTY, BitString::or)
            .ranges());
  }

  @ParameterizedTest
  @CsvSource({"22.05, 1", "25.05, 1", "25.11, 0"})
  void aBoundJobOfOneCpuGetsTheLastSocketInOlderReleases(String release, int socket) {
    cluster.configure(config -> config.release(release));
    Job job =
        started(
            Fixture.batch()
                .tresPerJob("gres:gpu:2")
                .bitFlags(RequestFlag.GRES_ENFORCE_BINDING.bit()));
    BitString cores = job.allocation().getFirst().nodes().getFirst().cores();
    assertEquals(
        List.of(socket), cores.indices().map(core -> core / 4).distinct().boxed().toList());
  }

  @ParameterizedTest
  @CsvSource({
    "24.11, 1, 1, 0, gres:gpu:2, 0",
    "23.02, 1, 1, 0, gres:gpu:2, 2",
    "24.11, 1, 2, 2, , 2",
    "24.11, 1, 2, 0, , 0",
    "24.11, 3, 1, 0, , 0-2",
    "23.02, 2, 1, 0, gres:gpu:3, 0-1"
  })
  void aBoundJobKeepsToTheLastSocketIfThatHoldsIt(
      String release, int gpus, int tasks, int perSocket, String cpusPerGpu, String given) {
    cluster.configure(config -> config.release(release));
    Job job =
        started(
            bound(gpus)
                .taskCount(tasks)
                .minCpus(tasks)
                .tasksPerSocket(perSocket == 0 ? NoVal.INFINITE16 : perSocket)
                .cpusPerTres(cpusPerGpu));
    assertEquals(List.of(given), indices(job));
  }

  @Test
  void defaultCpusOfGpusDoNotLeadABoundJobOffTheLastSocket() {
    cluster.configure(config ->
        config.release("24.11").parameters(Fixture.parameters("GresTypes=gpu", "DefCPUPerGPU=2")));
    assertEquals(List.of("2"), indices(started(bound(1))));
  }

  @ParameterizedTest
  @CsvSource({"22.05", "25.05"})
  void aBoundJobGetsOneSocketOfEachNode(String release) {
    NodeName second = NodeName.of("n2");
    NodeDefinition first = cluster.state().config().nodes().getFirst();
    cluster.configure(config ->
        config
            .release(release)
            .partitions(Fixture.config(2).partitions())
            .nodes(List.of(first, first.toBuilder().name(second).build())));
    List<GresLine> lines = List.of(gpus("a100", "0-3"), gpus("v100", "4-7"));
    cluster.register(
        second, told -> told.cpus(8).sockets(2).coresPerSocket(4).realMemoryMiB(4000).gres(lines));
    assertEquals(List.of("2-3", "2-3"), indices(started(bound(4).minNodes(2).minCpus(2))));
  }

  private static JobRequest.Builder bound(int gpus) {
    return Fixture.batch()
        .tresPerJob("gres:gpu:" + gpus)
        .bitFlags(RequestFlag.GRES_ENFORCE_BINDING.bit());
  }

  /** The job's devices on each node. */
  private static List<String> indices(Job job) {
    return job.allocation().getFirst().nodes().stream()
        .map(node -> node.gres().stream().map(held -> held.devices()))
        .map(devices -> devices.reduce(BitString.EMPTY, BitString::or).ranges())
        .toList();
  }

  @Test
  void aWholeNodeBringsTheMemoryOfAllItsExplicitGpus() {
    List<GresLine> lines =
        Stream.of(gpus("a100", "0-3"), gpus("v100", "4-7"))
            .map(line -> line.toBuilder().flags(line.flags() | GresFlag.EXPLICIT.bit()).build())
            .toList();
    cluster.register(
        N1, told -> told.cpus(8).sockets(2).coresPerSocket(4).realMemoryMiB(4000).gres(lines));
    JobRequest.Builder asked = gpus("gpu:1").memoryMiB(NoVal.NO_VAL64).shareMode(0);
    Job job = started(asked.memoryPerTres("gres:gpu:200"));
    assertEquals(800, job.allocation().getFirst().nodes().getFirst().memoryMiB());
  }

  private Job started(JobRequest.Builder request) {
    Job job = cluster.job(cluster.accepted(request));
    cluster.schedule();
    Job now = cluster.job(job.id());
    assertNotNull(now.startTime(), () -> "waits for " + now.reason());
    return now;
  }

  private List<String> devices(Job job) {
    List<NodeGres> node = cluster.state().nodes().require(N1).gres();
    return GresText.byNode(job.allocation().get(0), List.of(node), Release.NEWEST);
  }

  private JobReason refused(JobRequest.Builder request) {
    JobId id = cluster.accepted(request);
    cluster.schedule();
    assertNull(cluster.job(id).startTime());
    return cluster.job(id).reason();
  }

  private static JobRequest.Builder gpus(String gres) {
    return Fixture.batch().tresPerNode("gres:" + gres);
  }

  @ParameterizedTest
  @CsvSource({"22.05, 1, 3", "26.05, 8, 1"})
  void aPendingJobTakesNewCpusAndMemoryPerGpu(String release, int minCpus, int each) {
    cluster.configure(config -> config.release(release));
    JobId id =
        cluster.accepted(
            gpus("gpu:2").cpusPerTres("gres:gpu:4").minCpus(minCpus).memoryMiB(NoVal.NO_VAL64));
    JobChanges.Builder changes =
        JobChanges.builder().cpusPerTres("gres:gpu:" + each).memoryPerTres("gres:gpu:300");
    assertEquals(Reply.ACCEPTED, cluster.update(id, changes));
    cluster.schedule();
    JobTres held = JobTres.held(cluster.state(), cluster.job(id));
    assertEquals(2L * each, held.tres().cpus());
    assertEquals(600, held.tres().memoryMiB());
    assertEquals(Reply.rejected(SlurmError.ESLURM_JOB_NOT_PENDING), cluster.update(id, changes));
  }

  @ParameterizedTest
  @CsvSource({"gres/gpu:2, , 1, 2", ", gres/gpu:2, 2, 4"})
  void aNewNodeCountKeepsTheNewCpusPerGpu(String perJob, String perNode, int nodes, int cpus) {
    cluster.configure(config -> config.release("26.05"));
    JobId id =
        cluster.accepted(
            Fixture.batch()
                .tresPerJob(perJob)
                .tresPerNode(perNode)
                .cpusPerTres("gres/gpu:4")
                .minCpus(8));
    cluster.update(
        id, JobChanges.builder().cpusPerTres("gres/gpu:1").minNodes(nodes).maxNodes(nodes));
    assertEquals(nodes, cluster.job(id).request().minNodes());
    assertEquals(cpus, cluster.job(id).request().minCpus());
  }

  @Test
  void aJobWithoutATaskCountTakesNewGpusPerTask() {
    JobId id = cluster.accepted(Fixture.batch().cpusPerTask(1));
    assertEquals(
        Reply.ACCEPTED, cluster.update(id, JobChanges.builder().tresPerTask("gres:gpu:2")));
    cluster.schedule();
    assertEquals(List.of("gpu:a100:2(IDX:0-1),gpu:v100:0(IDX:)"), devices(cluster.job(id)));
  }

  @ParameterizedTest
  @CsvSource({"22.05, gres:gpu:1, 0", "22.05, gres:gpu:1, 1", "24.11, gres/gpu:1, 0"})
  void aScriptIsNotToldTheTasksThatAnUpdateHasImplied(String release, String gpus, long maxNodes) {
    cluster.configure(config -> config.release(release));
    JobId implied = cluster.accepted(Fixture.batch().maxNodes(maxNodes));
    JobId later = cluster.accepted(Fixture.batch().maxNodes(maxNodes));
    JobId given = cluster.accepted(Fixture.batch().maxNodes(maxNodes).taskCount(1));
    List<JobId> jobs = List.of(implied, later, given);
    for (JobId id : jobs) {
      assertEquals(Reply.ACCEPTED, cluster.update(id, JobChanges.builder().tresPerTask(gpus)));
      assertEquals(Reply.ACCEPTED, cluster.update(id, JobChanges.builder().tresPerTask(gpus)));
    }
    assertEquals(Reply.ACCEPTED, cluster.update(later, JobChanges.builder().taskCount(1)));
    assertEquals(3, cluster.schedule().starts().size());
    assertEquals(
        List.of(0L, 1L, 1L),
        jobs.stream().map(id -> TaskCount.forScript(cluster.state(), cluster.job(id))).toList());
  }

  @Test
  void eachTaskHasItsGpuThoughTwoShareACore() {
    cluster.configure(config ->
        config
            .release("26.05")
            .nodes(
                List.of(
                    config.nodes().get(0).toBuilder()
                        .cpus(16)
                        .threadsPerCore(2)
                        .gres("gpu:4")
                        .build())));
    GresLine four = GresLine.builder().name("gpu").count(4).flags(GresFlag.HAS_FILE.bit()).build();
    cluster.register(
        N1,
        told -> told.cpus(16).sockets(2).threadsPerCore(2).realMemoryMiB(4000).gres(List.of(four)));
    JobRequest.Builder request =
        Fixture.batch()
            .taskCount(2)
            .minCpus(2)
            .maxNodes(1)
            .tasksPerSocket(1)
            .tresPerTask("gres/gpu=1");
    assertEquals(List.of("gpu:2(IDX:0-1)"), devices(started(request)));
  }

  @Test
  void devicesAreGivenOnceAndComeBack() {
    Job first = started(gpus("gpu:1"));
    assertEquals(List.of("gpu:a100:1(IDX:0),gpu:v100:0(IDX:)"), devices(first));
    assertEquals(List.of("gpu:v100:2(IDX:2-3)"), devices(started(gpus("gpu:v100:2"))));
    assertEquals(JobReason.RESOURCES, refused(gpus("gpu:2")));
    cluster.end(first.id(), 0);
    cluster.schedule();
    assertEquals(
        List.of("gpu:a100:2(IDX:0-1),gpu:v100:0(IDX:)"), devices(cluster.job(JobId.of(3))));
  }

  @Test
  void coresAreThoseBesideTheDevices() {
    Job job = started(gpus("gpu:v100:1"));
    assertEquals("4", job.allocation().get(0).nodes().get(0).cores().ranges());
  }

  @ParameterizedTest
  @CsvSource({
    "22.05, gpu:1, , false",
    "22.05, gpu:a100:2, , true",
    "26.05, gpu:1, , false",
    "26.05, gpu:a100:2, , true",
    "26.05, gpu:4, gres:gpu:1, false"
  })
  void aWholeNodeComesWithTheCoresFarFromTheDevicesToo(
      String release, String gres, String cpusPerGpu, boolean bound) {
    cluster.configure(config -> config.release(release));
    Job job =
        started(
            gpus(gres)
                .shareMode(0)
                .cpusPerTres(cpusPerGpu)
                .bitFlags(bound ? RequestFlag.GRES_ENFORCE_BINDING.bit() : 0)
                .memoryMiB(100)
                .memoryPerCpu(true));
    assertEquals("0-7", cores(job));
    assertEquals(800, job.allocation().get(0).nodes().get(0).memoryMiB());
  }

  @ParameterizedTest
  @CsvSource({"23.11, 0-1", "24.05, 0-1", "24.11, 0-3"})
  void aBoundJobGetsAllCoresOfItsSocketFrom2411(String release, String cores) {
    cluster.configure(config -> config.release(release));
    assertEquals(cores, cores(started(bound().taskCount(2).minCpus(2).maxNodes(0))));
  }

  @Test
  void whoIsBoundToDevicesWaitsForTheirCores() {
    Job busy = started(bound().taskCount(4).minCpus(4));
    assertEquals("0-3", cores(busy));
    assertEquals(JobReason.RESOURCES, refused(bound()));
    cluster.end(busy.id(), 0);
    cluster.schedule();
    assertEquals("0", cores(cluster.job(JobId.of(2))));
  }

  private static JobRequest.Builder bound() {
    return gpus("gpu:a100:1").bitFlags(RequestFlag.GRES_ENFORCE_BINDING.bit());
  }

  private static String cores(Job job) {
    return job.allocation().get(0).nodes().get(0).cores().ranges();
  }

  /** Whatever a plan says: I3. */
  @Test
  void noPlanGivesADeviceTwice() {
    Job first = started(gpus("gpu:1"));
    JobId id = cluster.accepted(gpus("gpu:1"));
    NodeAllocation taken = first.allocation().get(0).nodes().get(0);
    BitSet other = new BitSet();
    other.set(7);
    NodeAllocation share = taken.toBuilder().cores(BitString.of(8, other)).build();
    JobStart start =
        JobStart.builder()
            .jobId(id)
            .version(cluster.job(id).version())
            .partition(PartitionName.of("main"))
            .allocation(Allocation.builder().nodes(List.of(share)).build())
            .build();
    cluster.apply(ApplyPlan.builder().time(cluster.now()).starts(List.of(start)).build());
    assertNull(cluster.job(id).startTime());
  }

  @Test
  void aNodeThatFindsFewerDevicesIsDrained() {
    cluster.register(
        N1,
        told ->
            told.cpus(8)
                .sockets(2)
                .coresPerSocket(4)
                .realMemoryMiB(4000)
                .gres(List.of(gpus("a100", "0-3"))));
    Node node = cluster.state().nodes().require(N1);
    assertEquals("gres/gpu count reported lower than configured (2 < 4)", node.reason());
    assertTrue(NodeLifecycle.has(node, NodeFlag.DRAIN));
  }

  @Test
  void stepsShareTheDevicesOfTheirJob() {
    Job job = started(gpus("gpu:a100:2").taskCount(4).minCpus(4));
    Step first = step(job, "gres:gpu:1").orElseThrow();
    Step second = step(job, "gres:gpu:1").orElseThrow();
    assertEquals("0", used(first));
    assertEquals("1", used(second));
    assertEquals(Optional.empty(), step(job, "gres:gpu:1"));
    assertEquals(0, step(job, "none").orElseThrow().shares().get(0).gres().size());
  }

  private static String used(Step step) {
    return step.shares().get(0).gres().get(0).devices().ranges();
  }

  private Optional<Step> step(Job job, String gres) {
    StepRequest request =
        StepRequest.builder()
            .userId(job.request().userId())
            .minNodes(1)
            .maxNodes(1)
            .cpuCount(1)
            .taskCount(1)
            .memory(10)
            .taskDistribution(TaskDistribution.BLOCK)
            .tresPerNode(gres)
            .build();
    Reply reply =
        cluster
            .apply(
                CreateStep.builder()
                    .time(cluster.now())
                    .caller(Fixture.ALICE)
                    .jobId(job.id())
                    .request(request)
                    .build())
            .reply();
    return reply instanceof Reply.StepCreated made ? Optional.of(made.step()) : Optional.empty();
  }

  /** SelectTypeParameters=LL_SHARED_GRES. */
  @ParameterizedTest
  @CsvSource({"0x14, 0", "0x414, 1"})
  void partsComeFromTheFirstDeviceOrTheLeastLoaded(String parameters, String second) {
    ShardedNode.use(cluster, parameters);
    assertEquals(List.of("0", second), List.of(shared(), shared()));
  }

  private static JobRequest.Builder tasksWithAShard(int tasks, boolean apart) {
    return Fixture.batch()
        .taskCount(tasks)
        .tresPerTask("gres:shard:1")
        .bitFlags(apart ? RequestFlag.ONE_TASK_PER_SHARING.bit() : 0);
  }

  @Test
  void oneTaskPerSharingGivesEachTaskItsOwnGpu() {
    ShardedNode.use(cluster, "0x8014");
    Job together = started(tasksWithAShard(2, false));
    Job apart = started(tasksWithAShard(2, true));
    assertEquals(
        List.of("0", "0-1"),
        Stream.of(together, apart)
            .map(job -> job.allocation().get(0).nodes().get(0).gres().get(0).devices().ranges())
            .toList());
    assertInstanceOf(Reply.JobFailed.class, cluster.submit(tasksWithAShard(3, true).build()));
  }

  @Test
  void oneTaskPerSharingNeedsSeveralGpusPerJob() {
    ShardedNode.use(cluster, "0x14");
    assertEquals(
        Reply.rejected(SlurmError.ESLURM_INVALID_GRES),
        cluster.submit(tasksWithAShard(1, true).build()));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {"V25_11; shard:1(0/4,1/4)", "V26_05; shard:1(-/4,1/4)"})
  void theShardsOfAHeldGpuAreShownAsADash(Release release, String shown) {
    ShardedNode.use(cluster, "0x14");
    started(gpus("gpu:1"));
    started(gpus("shard:1"));
    Gres used =
        cluster.state().holdingsOn(N1).stream()
            .map(one -> one.held().gres())
            .reduce(Gres.NONE, Gres::plus);
    List<NodeGres> node = cluster.state().nodes().require(N1).gres();
    assertEquals(
        shown, GresText.used(node, List.of("shard"), used, release).replace("(null):", ""));
  }

  private String shared() {
    Job job = started(gpus("shard:1"));
    return job.allocation().get(0).nodes().get(0).gres().get(0).devices().ranges();
  }

  @Test
  void coresKeptForGpusAreForJobsWithGpus() {
    NodeDefinition before = cluster.state().config().nodes().get(0);
    cluster.configure(
        config -> config.nodes(List.of(before.toBuilder().restrictedCoresPerGpu(1).build())));
    assertEquals("2-3,6-7", cores(Fixture.batch().minCpus(4)));
    assertEquals("1", cores(gpus("gpu:a100:1")));
    assertEquals("4-5", cores(gpus("gpu:v100:2").minCpus(2)));
  }

  private String cores(JobRequest.Builder request) {
    return started(request.memoryMiB(1)).allocation().get(0).nodes().get(0).cores().ranges();
  }
}
