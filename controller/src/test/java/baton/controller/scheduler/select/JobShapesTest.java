package baton.controller.scheduler.select;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.apply.StateMachine;
import baton.controller.apply.change.Reply;
import baton.controller.command.JobChanges;
import baton.controller.command.SubmitJob;
import baton.controller.model.ClusterState;
import baton.controller.model.GresLine;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.NodeResources;
import baton.controller.model.Parameter;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.flag.RequestFlag;
import baton.controller.model.resource.Resources;
import baton.controller.rules.gres.GresFlag;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.job.TaskCount;
import baton.controller.rules.tres.JobTres;
import baton.controller.scheduler.Budget;
import baton.controller.scheduler.Scheduler;
import baton.protocol.error.SlurmError;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What slurmctld 24.11 gives jobs on idle nodes with two sockets, each with eight cores of two
 * threads and two GPUs. The session {@code shapes} compares more of them with real programs.
 */
class JobShapesTest {
  private final Fixture cluster = Fixture.withNodes(3);

  @BeforeEach
  void configure() {
    List<NodeName> names = Stream.of("n1", "n2", "n3").map(NodeName::of).toList();
    List<NodeDefinition> nodes = names.stream().map(JobShapesTest::defined).toList();
    List<Parameter> types = List.of(Parameter.builder().name("GresTypes").value("gpu").build());
    cluster.configure(config ->
        config.release("24.11").nodes(nodes).parameters(types).selectTypeParameters(0x14));
    for (NodeName name : names) {
      cluster.register(
          name,
          told ->
              told.cpus(32)
                  .sockets(2)
                  .coresPerSocket(8)
                  .threadsPerCore(2)
                  .realMemoryMiB(16_000)
                  .gres(List.of(gpus("0-7"), gpus("8-15"))));
    }
  }

  private static NodeDefinition defined(NodeName name) {
    return NodeDefinition.builder()
        .name(name)
        .cpus(32)
        .sockets(2)
        .coresPerSocket(8)
        .threadsPerCore(2)
        .realMemoryMiB(16_000)
        .gres("gpu:4")
        .build();
  }

  private static GresLine gpus(String cores) {
    return GresLine.builder()
        .name("gpu")
        .count(2)
        .flags(GresFlag.HAS_FILE.bit())
        .cores(cores)
        .build();
  }

  private static JobRequest.Builder nodes(int least, int most) {
    return Fixture.batch().minNodes(least).maxNodes(most).minCpus(least).taskCount(NoVal.NO_VAL);
  }

  /** CPUs and GPUs of each node. */
  private String given(JobId id) {
    return cluster.job(id).allocation().stream()
        .flatMap(allocation -> allocation.nodes().stream())
        .map(NodeResources::heldBy)
        .map(held -> held.cpus() + "/" + gpusOf(held))
        .collect(Collectors.joining(" "));
  }

  private String given(JobRequest.Builder request) {
    JobId id = cluster.accepted(request);
    cluster.schedule();
    return given(id);
  }

  private static long gpusOf(Resources held) {
    return held.gres().amounts().values().stream().mapToLong(amount -> amount.count()).sum();
  }

  @Test
  void cpusThatTasksLeaveOverMakeNoFurtherTask() {
    JobRequest.Builder job =
        nodes(1, 0).cpusPerTask(17).minCpusPerNode(17).taskCount(4).minCpus(68);
    assertInstanceOf(Reply.JobFailed.class, cluster.submit(job.build()));
  }

  @Test
  void aSpareThreadOnEachNodeMakesNoFurtherTask() {
    given(nodes(3, 3).tasksPerNode(28).taskCount(84).minCpus(84).minCpusPerNode(28));
    JobRequest.Builder job = nodes(1, 0).cpusPerTask(3).minCpusPerNode(3);
    assertEquals("", given(job.taskCount(4).minCpus(12)));
  }

  @Test
  void gpusBringTheirCpusBesideTasksPerNode() {
    assertEquals(
        "16/4 16/4",
        given(nodes(2, 2).tasksPerNode(4).tresPerNode("gres/gpu:4").cpusPerTres("gres/gpu:4")));
  }

  @Test
  void aBoundJobHasACoreBesideEachOfItsGpus() {
    assertEquals(
        "4/4",
        given(
            nodes(1, 1)
                .taskCount(1)
                .tresPerNode("gres/gpu:4")
                .bitFlags(RequestFlag.GRES_ENFORCE_BINDING.bit())));
  }

  @Test
  void noTaskGoesWithoutItsGpus() {
    assertEquals(
        "12/4 12/4",
        given(
            nodes(2, 2)
                .tasksPerNode(4)
                .taskCount(8)
                .cpusPerTask(3)
                .tresPerTask("gres/gpu:1")
                .bitFlags(RequestFlag.GRES_ENFORCE_BINDING.bit())));
  }

  @Test
  void eachSocketThatIsAskedForHasItsGpu() {
    JobRequest.Builder request = nodes(1, 1).taskCount(2).tasksPerSocket(1).socketsPerNode(2);
    assertEquals("2/2", given(request.tresPerSocket("gres/gpu:1")));
  }

  /** Later releases offer two such tasks only the first core. */
  @Test
  void tasksPerSocketSpareTheFirstSocketEvenForHalfACore() {
    cluster.configure(config -> config.release("22.05"));
    JobId id = cluster.accepted(nodes(1, 1).taskCount(1).tasksPerSocket(1));
    cluster.schedule();
    Resources held = NodeResources.heldBy(cluster.job(id).allocation().get(0).nodes().get(0));
    assertEquals("8", held.cores().ranges());
  }

  @Test
  void tasksPerSocketCostAJobWithOneGpuNoCpus() {
    assertEquals(
        "4/1", given(nodes(1, 1).taskCount(4).tasksPerSocket(2).tresPerNode("gres/gpu:1")));
  }

  /** The clients of 22.05 do not derive the number of nodes. */
  @Test
  void tasksPerNodeSpreadGpusWithoutANumberOfNodes() {
    JobRequest.Builder request = nodes(1, 0).taskCount(4).tasksPerNode(2).tresPerJob("gres/gpu:2");
    assertEquals("2/1 2/1", given(request.cpusPerTres("gres/gpu:2")));
  }

  @Test
  void tasksOfGpusSpreadOverAsManyNodesAsItTakes() {
    assertEquals("4/4 4/4", given(nodes(1, 0).tresPerJob("gres/gpu:8").tasksPerGpu(1)));
  }

  /** What a client sends for --cpus-per-task without --ntasks: the CPUs of one task. */
  private static JobRequest.Builder tasksOf(int cpus) {
    return nodes(1, 0).cpusPerTask(cpus).minCpusPerNode(cpus).minCpus(cpus);
  }

  @ParameterizedTest
  @ValueSource(strings = {"22.05", "23.11", "24.11", "26.05"})
  void tasksThatFollowFromGpusGetTheirCpus(String release) {
    cluster.configure(config -> config.release(release));
    assertEquals("8/1", given(tasksOf(4).tresPerJob("gres:gpu:1").tasksPerGpu(2)));
    assertEquals("8/1", given(tasksOf(4).tresPerNode("gres:gpu:1").tasksPerGpu(2)));
    assertEquals("8/2", given(tasksOf(4).tresPerJob("gres:gpu:2").tresPerTask("gres:gpu:1")));
    assertEquals(
        "32/2 32/2",
        given(
            tasksOf(16)
                .minNodes(2)
                .maxNodes(2)
                .minCpus(32)
                .tresPerJob("gres:gpu:4")
                .tasksPerGpu(1)));
  }

  @Test
  void tasksOfGpusThatNoNodesHoldAreRefused() {
    JobRequest.Builder job = tasksOf(16).tresPerJob("gres/gpu:8").tasksPerGpu(1);
    assertInstanceOf(Reply.JobFailed.class, cluster.submit(job.build()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"22.05", "23.11"})
  void tasksOfGpusThatDoNotDivideAmongTheNodesStillStart(String release) {
    cluster.configure(config -> config.release(release));
    JobRequest.Builder job = tasksOf(2).minNodes(2).maxNodes(2).minCpus(4);
    JobId id = cluster.accepted(job.tresPerJob("gres:gpu:3").tasksPerGpu(1));
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(id).state());
  }

  @Test
  void linearCountsNoCpusForTasksOfGpus() {
    cluster.configure(config -> config.selectType("select/linear").selectTypeParameters(0));
    JobId id = cluster.accepted(tasksOf(16).maxNodes(1).tresPerNode("gres/gpu:4").tasksPerGpu(1));
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(id).state());
  }

  @Test
  void aWaitingJobWhoseTasksNoLongerFitBlocksNobody() {
    JobId large = cluster.accepted(tasksOf(16).taskCount(1));
    cluster.update(large, JobChanges.builder().taskCount(16));
    JobId next = cluster.accepted(nodes(3, 3).shareMode(0));
    cluster.schedule();
    assertEquals(JobReason.BAD_CONSTRAINTS, cluster.job(large).reason());
    assertEquals(JobState.RUNNING, cluster.job(next).state());
  }

  @Test
  void tasksThatAnUpdateAddsGetTheirCpus() {
    JobId id = cluster.accepted(tasksOf(4).taskCount(1));
    cluster.update(id, JobChanges.builder().taskCount(3));
    cluster.schedule();
    assertEquals("12/0", given(id));
  }

  @Test
  void aLowerMinimumOfCpusLeavesTheTasksTheirs() {
    JobId id = cluster.accepted(nodes(1, 0).taskCount(6).minCpus(6));
    cluster.update(id, JobChanges.builder().minCpus(2));
    cluster.schedule();
    assertEquals("6/0", given(id));
  }

  @Test
  void eachNodeOfARangeHasItsTasks() {
    JobId id = cluster.accepted(nodes(1, 3).tasksPerNode(3));
    cluster.schedule();
    assertEquals("4/0 4/0 4/0", given(id));
    assertEquals(0, TaskCount.forScript(cluster.state(), cluster.job(id)), "srun counts them");
  }

  @Test
  void moreGpusThanItsNodesHaveAreRefused() {
    Reply reply = cluster.submit(nodes(1, 1).tresPerJob("gres/gpu:8").build());
    assertEquals(
        SlurmError.ESLURM_REQUESTED_NODE_CONFIG_UNAVAILABLE,
        assertInstanceOf(Reply.JobFailed.class, reply).error());
  }

  @Test
  void maxMemPerCpuOfAnotherPartitionAddsNoCpus() {
    Partition main = cluster.state().config().partitions().get(0);
    Partition capped =
        main.toBuilder()
            .name(PartitionName.of("capped"))
            .flags(0)
            .priorityTier(0)
            .maxMemoryMiB(400)
            .maxMemoryPerCpu(true)
            .build();
    cluster.configure(config -> config.partitions(List.of(main, capped)));
    assertEquals(
        "2/0",
        given(
            nodes(1, 1)
                .partitions(List.of(capped.name(), main.name()))
                .memoryMiB(1000)
                .memoryPerCpu(true)));
  }

  /** Submission and scheduler judge separately. Where they disagree, a job waits for ever. */
  @ParameterizedTest
  @ValueSource(strings = {"22.05", "24.11", "26.05"})
  void everyGpuJobThatIsAcceptedStartsOnIdleNodes(String release) {
    cluster.configure(config -> config.release(release));
    List<String> stuck = new ArrayList<>();
    int started = 0;
    for (Map.Entry<String, JobRequest> shape :
        gpuShapes(release.equals("22.05") ? "gres:gpu:" : "gres/gpu:").entrySet()) {
      SubmitJob submit =
          SubmitJob.builder()
              .time(cluster.now())
              .caller(Fixture.ALICE)
              .request(shape.getValue())
              .build();
      ClusterState state = StateMachine.apply(cluster.state(), submit).next();
      if (!Scheduler.starts(state, cluster.now(), Budget.unlimited()).isEmpty()) {
        started++;
      } else if (state.jobs().values().stream().anyMatch(JobLifecycle::isPending)) {
        stuck.add(shape.getKey());
      }
    }
    assertEquals(List.of(), stuck);
    assertTrue(started > 500, "started: " + started);
  }

  /** All combinations, by their options. */
  private static Map<String, JobRequest> gpuShapes(String gpu) {
    List<Map<String, UnaryOperator<JobRequest.Builder>>> choices =
        List.of(
            Map.of(
                "",
                job -> job,
                " --exclusive",
                job -> job.shareMode(0),
                " --ntasks-per-socket=1",
                job -> job.tasksPerSocket(1),
                " --ntasks-per-socket=3",
                job -> job.tasksPerSocket(3)),
            Map.of(
                "",
                job -> job,
                " -N1",
                job -> job.maxNodes(1),
                " -N2",
                job -> job.minNodes(2).maxNodes(2).minCpus(2)),
            Map.of(
                "",
                job -> job,
                " -n2",
                job -> job.taskCount(2).minCpus(2),
                " -n6",
                job -> job.taskCount(6).minCpus(6)),
            Map.of(
                " --gres=gpu:1", job -> job.tresPerNode(gpu + 1),
                " --gres=gpu:4", job -> job.tresPerNode(gpu + 4),
                " --gpus=2", job -> job.tresPerJob(gpu + 2),
                " --gpus=6", job -> job.tresPerJob(gpu + 6),
                " --gpus-per-task=1", job -> job.tresPerTask(gpu + 1),
                " --gpus-per-task=3", job -> job.tresPerTask(gpu + 3)),
            Map.of(
                "", job -> job,
                " -c10", job -> job.cpusPerTask(10).minCpusPerNode(10).minCpus(10 * job.minCpus()),
                " --cpus-per-gpu=4", job -> job.cpusPerTres(gpu + 4),
                " --cpus-per-gpu=12", job -> job.cpusPerTres(gpu + 12),
                " --mem-per-gpu=6000",
                    job -> job.memoryMiB(NoVal.NO_VAL64).memoryPerTres(gpu + 6000)),
            Map.of(
                "",
                job -> job,
                " --gres-flags=enforce-binding",
                job -> job.bitFlags(RequestFlag.GRES_ENFORCE_BINDING.bit())));
    Map<String, JobRequest> shapes = Map.of("", nodes(1, 0).build());
    for (Map<String, UnaryOperator<JobRequest.Builder>> choice : choices) {
      Map<String, JobRequest> more = new TreeMap<>();
      shapes.forEach((options, job) ->
          choice.forEach(
              (option, set) -> more.put(options + option, set.apply(job.toBuilder()).build())));
      shapes = more;
    }
    return shapes;
  }

  private String nodesOf(JobRequest.Builder request) {
    JobId id = cluster.accepted(request);
    cluster.schedule();
    return cluster.job(id).allocation().get(0).nodes().stream()
        .map(share -> share.node().value())
        .collect(Collectors.joining(" "));
  }

  private void occupy(String node, int cpus) {
    given(nodes(1, 1).requiredNodes(node).taskCount(cpus).minCpus(cpus));
  }

  @Test
  void aNodeMustHoldTheTasksOfOneSocket() {
    occupy("n1", 28);
    assertEquals("n2", nodesOf(nodes(1, 0).tasksPerSocket(2).cpusPerTask(4).minCpus(4)));
  }

  @Test
  void tasksPerSocketLeaveAJobLessThanItsMinimumInTheOldestRelease() {
    JobRequest.Builder job = nodes(1, 0).tasksPerSocket(1).minCpusPerNode(8);
    assertInstanceOf(Reply.JobFailed.class, cluster.submit(job.build()));
    cluster.configure(config -> config.release("22.05"));
    assertEquals("4/0", given(job));
  }

  @Test
  void tasksPerSocketDoNotExcuseANodeWithoutTheMinimumFree() {
    cluster.configure(config -> config.release("22.05"));
    occupy("n1", 28);
    assertEquals("n2", nodesOf(nodes(1, 0).tasksPerSocket(1).minCpusPerNode(8)));
  }

  @Test
  void aSpareThreadDoesNotMeetMinCpus() {
    assertInstanceOf(
        Reply.JobFailed.class,
        cluster.submit(nodes(1, 0).tasksPerNode(1).minCpusPerNode(2).build()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"24.11", "26.05"})
  void gpusThatLeaveFewerCpusThanTheMinimumDoNotFit(String release) {
    cluster.configure(config -> config.release(release));
    Stream.of(
            nodes(1, 0).tresPerJob("gres/gpu:1").cpusPerTres("gres/gpu:2"),
            nodes(1, 0).tresPerNode("gres/gpu:1").cpusPerTres("gres/gpu:2"),
            nodes(2, 2).tresPerJob("gres/gpu:2").cpusPerTres("gres/gpu:2"),
            nodes(1, 0).tresPerJob("gres/gpu:1").taskCount(1),
            nodes(1, 0).tresPerJob("gres/gpu:1").taskCount(2).minCpus(2))
        .map(job -> cluster.submit(job.minCpusPerNode(4).build()))
        .forEach(reply -> assertInstanceOf(Reply.JobFailed.class, reply));
  }

  @ParameterizedTest
  @ValueSource(strings = {"24.11", "26.05"})
  void givenTasksMayTakeFewerCpusThanTheMinimum(String release) {
    cluster.configure(config -> config.release(release));
    assertEquals(
        "2/1", given(nodes(1, 0).tresPerNode("gres/gpu:1").taskCount(1).minCpusPerNode(4)));
    JobRequest.Builder uneven = nodes(2, 2).tresPerJob("gres/gpu:2").taskCount(3).minCpus(3);
    assertEquals("2/1 2/1", given(uneven.minCpusPerNode(4)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"24.11", "26.05"})
  void theFirstNodeTakesAllTasksThatItsCpusHoldBesideATotalOfGpus(String release) {
    cluster.configure(config -> config.release(release));
    JobRequest.Builder job = nodes(2, 2).tresPerJob("gres/gpu:4").taskCount(4).minCpus(4);
    assertEquals("4/3 2/1", given(job.minCpusPerNode(3)));
  }

  @Test
  void anOfferAboveTheNeedsOfTheJobPassesForItsMinimum() {
    JobRequest.Builder job =
        nodes(1, 0).tresPerJob("gres/gpu:1").bitFlags(RequestFlag.GRES_ENFORCE_BINDING.bit());
    assertEquals("2/1", given(job.taskCount(1).minCpusPerNode(5)));
  }

  @Test
  void anOvercommittedJobKeepsANodeWhoseNearCoresAreTooFew() {
    JobRequest.Builder job = nodes(1, 0).tresPerJob("gres/gpu:1").taskCount(2).overcommit(true);
    assertEquals("2/1", given(job.minCpusPerNode(4)));
  }

  @Test
  void aBoundTaskNeedsItsMinimumOnOneSocketIn2205() {
    cluster.configure(config -> config.release("22.05"));
    JobRequest.Builder job =
        nodes(1, 0).tresPerJob("gres:gpu:1").bitFlags(RequestFlag.GRES_ENFORCE_BINDING.bit());
    assertInstanceOf(Reply.JobFailed.class, cluster.submit(job.minCpusPerNode(20).build()));
    assertEquals("16/1", given(job.minCpusPerNode(16)));
  }

  @Test
  void aTaskThatExceedsASocketTakesCoresFarFromItsGpus() {
    cluster.configure(config -> config.release("22.05"));
    JobRequest.Builder job = nodes(1, 0).tresPerJob("gres:gpu:2").cpusPerTres("gres:gpu:2");
    assertEquals("18/2", given(job.cpusPerTask(18).minCpusPerNode(18)));
  }

  @Test
  void aMinimumTakesCoresFarFromTheGpus() {
    assertEquals("20/1", given(nodes(1, 0).tresPerNode("gres/gpu:1").minCpusPerNode(20)));
  }

  @Test
  void eachNodeGetsItsMinimumIfTasksDoNotDivideIt() {
    assertEquals("6/0 6/0", given(nodes(2, 2).cpusPerTask(4).minCpus(8).minCpusPerNode(6)));
  }

  @Test
  void tasksPerNodeNeedMemoryForAllTheirCpus() {
    JobRequest.Builder job =
        nodes(1, 0).tasksPerNode(4).cpusPerTask(2).memoryPerCpu(true).memoryMiB(2500);
    assertInstanceOf(Reply.JobFailed.class, cluster.submit(job.build()));
  }

  @Test
  void wholeNodesAlsoHoldOnlyWholeTasks() {
    JobRequest.Builder job = nodes(1, 0).shareMode(0).cpusPerTask(17).taskCount(4).minCpus(68);
    assertInstanceOf(Reply.JobFailed.class, cluster.submit(job.build()));
  }

  @Test
  void aTaskThatFitsNoNodeGetsTheSpareCpusInTheOldestRelease() {
    cluster.configure(config -> config.release("22.05"));
    assertEquals("32/0 12/0", given(nodes(1, 0).cpusPerTask(12).taskCount(4).minCpus(48)));
  }

  @Test
  void aTaskWithCoresOfItsOwnAlsoGetsTheSpareOnesInTheOldestRelease() {
    JobRequest.Builder job = nodes(1, 0).tasksPerCore(1).cpusPerTask(17).minCpusPerNode(17);
    job.taskCount(4).minCpus(68).memoryPerCpu(false).memoryMiB(100);
    assertInstanceOf(Reply.JobFailed.class, cluster.submit(job.build()));
    cluster.configure(config -> config.release("22.05"));
    assertInstanceOf(Reply.JobFailed.class, cluster.submit(job.memoryPerCpu(true).build()));
    assertEquals("32/0 18/0 18/0", given(job.memoryPerCpu(false)));
  }

  @Test
  void coresBeyondTheTasksOfASocketAreNotSpareInTheOldestRelease() {
    cluster.configure(config -> config.release("22.05"));
    JobRequest.Builder job = nodes(1, 0).tasksPerCore(1).tasksPerSocket(1).memoryPerCpu(false);
    job.cpusPerTask(5).minCpusPerNode(5).taskCount(4).minCpus(20);
    assertEquals("12/0 12/0", given(job));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void wholeNodesHaveSeparateCoresForEachTaskInTheOldestRelease(boolean memoryPerCpu) {
    cluster.configure(config -> config.release("22.05"));
    JobRequest.Builder job = nodes(1, 0).shareMode(0).tasksPerCore(1).memoryPerCpu(memoryPerCpu);
    job.cpusPerTask(5).minCpusPerNode(5).taskCount(6).minCpus(30);
    assertEquals("32/4 32/4", given(job));
  }

  @Test
  void wholeNodesWithMemoryPerCpuHoldOnlyWholeTasksInTheOldestRelease() {
    cluster.configure(config -> config.release("22.05"));
    JobRequest.Builder job = nodes(1, 0).shareMode(0).memoryPerCpu(true).memoryMiB(100);
    job.cpusPerTask(17).minCpusPerNode(17);
    assertInstanceOf(Reply.JobFailed.class, cluster.submit(job.taskCount(4).minCpus(68).build()));
    assertEquals("32/4 32/4 32/4", given(job.taskCount(3).minCpus(51)));
  }

  @Test
  void theNodeThatIsSelectedFirstGetsMostGpus() {
    assertEquals("2/1 2/4", given(nodes(2, 2).requiredNodes("n3").tresPerJob("gres/gpu:5")));
  }

  @Test
  void aSocketNeedsMemoryForAllItsCpus() {
    cluster.configure(config -> config.selectTypeParameters(0x12));
    JobRequest.Builder job = nodes(1, 0).taskCount(2).minCpus(2).memoryPerCpu(true);
    assertInstanceOf(Reply.JobFailed.class, cluster.submit(job.memoryMiB(1001).build()));
    assertEquals("16/0", given(job.taskCount(4).minCpus(4).memoryMiB(1000)));
  }

  @Test
  void aSpreadJobHasEvenSharesInLaterReleases() {
    cluster.configure(config -> config.release("26.05"));
    assertEquals(
        "4/0 4/0", given(nodes(2, 2).taskCount(8).minCpus(8).bitFlags(RequestFlag.SPREAD.bit())));
  }

  @Test
  void theTasksOfOneNodeTakeTheFirstThatFits() {
    cluster.configure(config -> config.release("26.05"));
    given(nodes(1, 1).requiredNodes("n2").shareMode(0));
    occupy("n3", 16);
    assertEquals(
        "n1",
        nodesOf(
            nodes(1, 0).tasksPerNode(2).taskCount(2).tasksPerCore(1).cpusPerTask(4).minCpus(8)));
  }

  @Test
  void requestedMemoryIsNotRoundedByMaxMemPerCpu() {
    cluster.configure(config -> config.maxMemoryMiB(500).maxMemoryPerCpu(true));
    JobId id = cluster.accepted(nodes(1, 1).memoryPerCpu(true).memoryMiB(2001));
    assertEquals(2001, JobTres.requested(cluster.state(), cluster.job(id)).tres().memoryMiB());
  }

  @Test
  void aNodeThatIsAddedForItsCpusGetsGpusInNodeOrder() {
    assertEquals(
        "8/2 32/1",
        given(nodes(1, 0).requiredNodes("n3").taskCount(40).minCpus(40).tresPerJob("gres/gpu:3")));
  }

  @Test
  void overcommittedTasksEachGetTheirGpu() {
    cluster.configure(config -> config.release("22.05"));
    assertEquals("2/3", given(nodes(1, 0).taskCount(3).overcommit(true).tresPerTask("gres:gpu:1")));
  }

  @Test
  void theGpusOfASpreadJobAreSpreadToo() {
    cluster.configure(config -> config.release("26.05"));
    assertEquals(
        "2/2 2/1",
        given(
            nodes(1, 0).taskCount(2).tresPerJob("gres/gpu:3").bitFlags(RequestFlag.SPREAD.bit())));
  }
}
