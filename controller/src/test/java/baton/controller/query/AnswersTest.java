package baton.controller.query;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.command.JobChanges;
import baton.controller.fault.Failures;
import baton.controller.model.Allocation;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterFacts;
import baton.controller.model.ClusterState;
import baton.controller.model.EffectId;
import baton.controller.model.Format;
import baton.controller.model.HeldGres;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.Node;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.NodeResources;
import baton.controller.model.NodeState;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.Step;
import baton.controller.model.StepRequest;
import baton.controller.model.collection.SortedTable;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.flag.LiftedLimit;
import baton.controller.model.flag.PartitionFlag;
import baton.controller.model.flag.RequestFlag;
import baton.controller.model.resource.Resources;
import baton.protocol.message.JobInfo;
import baton.protocol.message.JobResources;
import baton.protocol.message.JobStepInfo;
import baton.protocol.message.NodeInfo;
import baton.protocol.message.NodeInfoResponse;
import baton.protocol.message.NodeResourceLayout;
import baton.protocol.message.PartitionInfo;
import baton.protocol.type.BitString;
import baton.protocol.type.Gid;
import baton.protocol.type.Ints;
import baton.protocol.type.JobId;
import baton.protocol.type.Longs;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import baton.protocol.type.StepId;
import baton.protocol.type.Uid;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Expected values are what slurmctld 22.05.8 said of the same nodes and jobs. */
class AnswersTest {
  private static final Instant START = Instant.ofEpochSecond(1_700_000_000);
  private static final Uid ALICE = Uid.of(2001);

  private final Map<JobId, Job> jobs = new TreeMap<>();

  private static NodeDefinition node(
      String name, int sockets, int cores, int threads, long memory) {
    return NodeDefinition.builder()
        .name(NodeName.of(name))
        .hostName(name)
        .address(name)
        .cpus(sockets * cores * threads)
        .sockets(sockets)
        .coresPerSocket(cores)
        .threadsPerCore(threads)
        .realMemoryMiB(memory)
        .build();
  }

  private static Partition partition(String name, long flags, String... nodes) {
    List<NodeName> members = new ArrayList<>();
    for (String node : nodes) {
      members.add(NodeName.of(node));
    }
    return Partition.builder()
        .name(PartitionName.of(name))
        .nodes(String.join(",", nodes))
        .nodeSets(String.join(",", nodes))
        .members(members)
        .flags(flags)
        .maxTimeMinutes(1440)
        .build();
  }

  private ClusterState state() {
    List<NodeDefinition> nodes =
        List.of(node("n1", 1, 4, 1, 4000), node("n2", 2, 2, 2, 8192), node("n3", 2, 1, 1, 2048));
    Partition main = partition("main", 1, "n1", "n2");
    Partition weighted =
        partition("short", 0, "n1", "n2", "n3").toBuilder()
            .billingWeights("CPU=1.0,Mem=0.25G")
            .defaultTimeMinutes(5)
            .jobDefaults("DefCpuPerGPU=2")
            .build();
    Partition secret = partition("secret", 2, "n3");
    ClusterConfig config =
        ClusterConfig.builder()
            .clusterName("test")
            .nodes(nodes)
            .partitions(List.of(main, weighted, secret))
            .selectTypeParameters(0x14)
            .build();
    Map<NodeName, Node> table = new TreeMap<>();
    for (NodeDefinition node : nodes) {
      table.put(
          node.name(),
          Node.builder().name(node.name()).definition(node).baseState(NodeState.IDLE).build());
    }
    Map<PartitionName, Partition> partitions = new TreeMap<>();
    config.partitions().forEach(partition -> partitions.put(partition.name(), partition));
    return ClusterState.builder()
        .config(config)
        .facts(
            ClusterFacts.builder()
                .now(START)
                .nextJobId(JobId.of(9))
                .nextEffectId(EffectId.of(1))
                .build())
        .jobs(SortedTable.copyOf(jobs))
        .nodes(SortedTable.copyOf(table))
        .partitions(SortedTable.copyOf(partitions))
        .build();
  }

  private static Requester asker(Release release, int flags) {
    return new Requester(ALICE, Gid.of(100), false, release, flags, START.plusSeconds(10));
  }

  private static JobRequest.Builder request() {
    return JobRequest.builder()
        .name("job")
        .userId(ALICE)
        .groupId(Gid.of(2001))
        .userName("alice")
        .batch(true)
        .partitions(List.of(PartitionName.of("main")))
        .arguments(List.of("/home/alice/job.sh", "a", "b"));
  }

  private Job add(Job.Builder job) {
    Job made = job.submitTime(START).build();
    jobs.put(made.id(), made);
    return made;
  }

  private Job running() {
    NodeAllocation share =
        NodeAllocation.builder()
            .node(NodeName.of("n2"))
            .cores(BitString.ofIndices(4, 0, 2))
            .cpuCount(4)
            .memoryMiB(1200)
            .build();
    return add(
        Job.builder()
            .id(JobId.of(2))
            .request(request().minCpus(3).taskCount(3).memoryMiB(300).memoryPerCpu(true).build())
            .state(JobState.RUNNING)
            .partition(PartitionName.of("main"))
            .startTime(START)
            .endTime(START.plusSeconds(86_400))
            .batchHost(NodeName.of("n2"))
            .allocation(List.of(Allocation.builder().nodes(List.of(share)).build())));
  }

  @Test
  void aLayoutHasEachNodesCoresAndMemory() {
    Allocation held = running().allocation().get(0);
    assertEquals(
        List.of(
            NodeResourceLayout.builder()
                .nodeName("n2")
                .memoryAllocated(1200)
                .socketsPerNode(2)
                .coresPerSocket(2)
                .channel(NoVal.NO_VAL)
                .coreBitmap("0x5")
                .gres(null)
                .build()),
        JobHoldings.layout(state(), held).nodes());
  }

  private JobInfo view(Job job, Release release, int flags) {
    return JobView.of(state(), job, asker(release, flags));
  }

  @Test
  void aRunningJobShowsWhatItHolds() {
    JobInfo info = view(running(), Release.V22_05, 2);
    assertEquals("cpu=4,mem=1200M,node=1,billing=4", info.tresAllocated());
    assertEquals("cpu=3,mem=900M,node=1,billing=3", info.tresRequested());
    assertEquals(4, info.numCpus());
    assertEquals(1, info.numNodes());
    assertEquals(3, info.numTasks());
    assertEquals("n2", info.nodeList());
    assertEquals("/home/alice/job.sh a b", info.command());
    assertEquals(1440, info.timeLimit());
    JobResources held = info.jobResources();
    assertEquals(BitString.ofIndices(4, 0, 2), held.coreBitmap());
    assertEquals(1, held.nodeRequirement());
    assertEquals(20, held.selectTypeParameters());
  }

  /** Whom it shares them with is for its partition to say. */
  @Test
  void ofWholeNodesAsManyCpusCountAsWereAskedFor() {
    Job job = running();
    Allocation whole = job.allocation().get(0).toBuilder().wholeNode(1).build();
    JobRequest one = job.request().toBuilder().minCpus(1).build();
    Job exclusive = add(job.toBuilder().request(one).allocation(List.of(whole)));
    JobResources held = view(exclusive, Release.V22_05, 2).jobResources();
    assertEquals(1, held.cpuCount());
    assertEquals(1, held.nodeRequirement());
    assertEquals(Ints.of(4), held.cpus());
  }

  /** A job with whole nodes has theirs, unasked. The script's step has asked for none itself. */
  @Test
  void devicesAreToldToWhoAsksForDetails() {
    Job job = running();
    HeldGres gpu =
        HeldGres.builder().name("gpu").count(1).devices(BitString.ofIndices(2, 0)).build();
    Allocation held = job.allocation().get(0);
    NodeAllocation share = held.nodes().get(0).toBuilder().gres(List.of(gpu)).build();
    Job with =
        add(
            job.toBuilder()
                .request(job.request().toBuilder().tresPerNode("gres:gpu:1").build())
                .allocation(List.of(held.toBuilder().nodes(List.of(share)).build())));
    assertEquals(List.of("gpu:1(IDX:0)"), view(with, Release.V22_05, 2).gresDetail());
    assertEquals(List.of(), view(with, Release.V22_05, 0).gresDetail());
    Job exclusive =
        add(with.toBuilder().request(job.request().toBuilder().tresPerNode(null).build()));
    assertEquals(List.of("gpu:1(IDX:0)"), view(exclusive, Release.V22_05, 2).gresDetail());
    add(with.toBuilder());
    StepAnswers.of(state(), asker(Release.V22_05, 0), with.id(), NoVal.NO_VAL, new Failures())
        .orElseThrow()
        .steps()
        .forEach(step -> assertNull(step.tresPerNode()));
  }

  /** As when its nodes stood otherwise in slurm.conf as it began. */
  @Test
  void whatAJobHoldsStandsInTheOrderOfItsNodes() {
    NodeAllocation one = running().allocation().get(0).nodes().get(0);
    NodeAllocation other =
        one.toBuilder()
            .node(NodeName.of("n1"))
            .cores(BitString.ofIndices(4, 3))
            .cpuCount(1)
            .memoryMiB(300)
            .build();
    Allocation both = Allocation.builder().nodes(List.of(one, other)).build();
    Job job = add(running().toBuilder().allocation(List.of(both)));
    JobResources held = view(job, Release.V22_05, 2).jobResources();
    assertEquals("n[1-2]", held.nodeList());
    assertEquals(BitString.ofIndices(8, 3, 4, 6), held.coreBitmap());
    assertEquals(Ints.of(1, 4), held.cpus());
    assertEquals(Longs.of(300, 1200), held.memoryAllocated());
    assertEquals(
        Ints.of(1, 4), AllocationAnswers.described(state(), job, Release.V22_05).cpusPerNode());
    assertEquals("n2", StepAnswers.nodes(state(), job, 0xfffffffbL, NoVal.NO_VAL).orElseThrow());
  }

  @Test
  void aStepInAnArrayTaskLearnsOfTheArray() {
    Job plain = running();
    Job.Builder task = plain.toBuilder().arrayJobId(plain.id()).arrayTaskId(4);
    List<String> variables =
        List.of(
            "SLURM_ARRAY_TASK_COUNT=2",
            "SLURM_ARRAY_TASK_MIN=4",
            "SLURM_ARRAY_TASK_MAX=5",
            "SLURM_ARRAY_TASK_STEP=1");
    Job submitted = task.request(plain.request().toBuilder().arrayIndexes("4-5").build()).build();
    Job imported =
        task.request(plain.request().toBuilder().addedEnvironment(variables).build()).build();
    for (Job job : List.of(submitted, imported)) {
      assertEquals(
          variables, AllocationAnswers.described(state(), job, Release.V24_11).environment());
    }
  }

  @Test
  void aJobThatRunsUnderForceShowsOverSubscribeYes() {
    Job job = running();
    Partition forced = partition("main", 1, "n1", "n2").toBuilder().maxShare(0x8002).build();
    ClusterState state = state().with(state().facts().toBuilder().format(Format.V5).build());
    assertEquals(1, JobView.of(state.with(forced), job, asker(Release.V26_05, 0)).oversubscribe());
  }

  @Test
  void aRequeuedJobShowsNoFailedNode() {
    Job failed = running().toBuilder().restartCount(1).failedNode(NodeName.of("n1")).build();
    assertEquals("n1", view(failed, Release.V24_11, 0).failedNode());
    Job requeued = failed.toBuilder().state(JobState.PENDING).allocation(List.of()).build();
    assertNull(view(requeued, Release.V24_11, 0).failedNode());
  }

  @Test
  void from2302ARequeuedJobShowsItsRangeOfNodes() {
    Fixture cluster = Fixture.withNodes(2);
    JobId id = cluster.accepted(Fixture.batch().minNodes(2).maxNodes(2).minCpus(2));
    Job requeued = cluster.job(id).toBuilder().lastRunNodes(2).build();
    assertEquals(0, JobView.of(cluster.state(), requeued, asker(Release.V22_05, 0)).maxNodes());
    assertEquals(2, JobView.of(cluster.state(), requeued, asker(Release.V23_02, 0)).maxNodes());
  }

  @Test
  void argumentsAreShownUpTo2205() {
    assertEquals("/home/alice/job.sh", view(running(), Release.V23_02, 0).command());
  }

  @Test
  void aCompletingJobShowsWhatStillCleansUp() {
    Job job = running();
    Job done =
        add(
            job.toBuilder()
                .state(JobState.COMPLETE)
                .stateFlags(JobFlag.COMPLETING.bit())
                .completingNodes(List.of(NodeName.of("n2"))));
    JobInfo info = view(done, Release.V22_05, 0);
    assertEquals(0x8003, info.jobState());
    assertEquals("n2", info.nodeList());
    NodeInfo node =
        NodeAnswers.single(state(), asker(Release.V22_05, 0), "n2", new Failures()).nodes().get(0);
    assertEquals(0x402, node.nodeState());
    assertEquals(0, node.allocatedCpus());
  }

  @ParameterizedTest
  @CsvSource({"23.02, 4294967294", "23.11, 0"})
  void theLoadOfANodeThatNeverReportedFollowsTheRelease(String release, long load) {
    ClusterState state = state();
    state = state.toBuilder().config(state.config().toBuilder().release(release).build()).build();
    NodeInfoResponse all = NodeAnswers.all(state, asker(Release.V23_02, 0), new Failures());
    assertEquals(load, all.nodes().get(0).cpuLoad());
  }

  @Test
  void aPendingJobShowsTheStartOfARangeThatAnOperatorSet() {
    Job job =
        add(
            Job.builder()
                .id(JobId.of(7))
                .request(request().maxNodes(3).build())
                .state(JobState.PENDING)
                .priority(1)
                .eligibleTime(START)
                .liftedLimits(LiftedLimit.NODES)
                .partition(PartitionName.of("main")));
    assertEquals(1, view(job, Release.V24_11, 0).numNodes());
  }

  @Test
  void from2302AnUntriedJobShowsTheNodesThatItsTasksFill() {
    for (String release : List.of("22.05", "23.02")) {
      Fixture cluster = Fixture.withNodes(3);
      cluster.configure(config -> config.release(release));
      JobRequest.Builder five = Fixture.batch().taskCount(5).cpusPerTask(2).minCpus(10);
      Job tried = cluster.job(cluster.accepted(five));
      Job held = cluster.job(cluster.accepted(five.priorityAsked(0)));
      assertEquals(3, JobView.of(cluster.state(), tried, asker(Release.V22_05, 0)).numNodes());
      assertEquals(
          release.equals("22.05") ? 3 : 2,
          JobView.of(cluster.state(), held, asker(Release.V22_05, 0)).numNodes());
    }
  }

  @Test
  void aJobWithTooFewNodesShowsThoseThatItsTasksNeed() {
    JobInfo info = pending(request().maxNodes(1).taskCount(9).minCpus(9), 1);
    assertEquals(2, info.numNodes());
    assertEquals(2, info.maxNodes());
  }

  @Test
  void memoryThatMaxMemPerCpuDividesIsCountedInFull() {
    Fixture cluster = Fixture.withNodes(1);
    cluster.configure(config -> config.maxMemoryMiB(500).maxMemoryPerCpu(true));
    JobId id = cluster.accepted(Fixture.batch().memoryMiB(1000).memoryPerCpu(true));
    JobInfo info = JobView.of(cluster.state(), cluster.job(id), asker(Release.V24_11, 0));
    assertEquals(2, info.cpusPerTask());
    assertEquals("cpu=1,mem=1000M,node=1,billing=1", info.tresRequested());
  }

  @Test
  void aPendingJobShowsTheCpusThatANewMaxMemPerCpuAdds() {
    Fixture cluster = Fixture.withNodes(1);
    JobId id = cluster.accepted(Fixture.batch().memoryMiB(1000));
    cluster.configure(config -> config.maxMemoryMiB(400).maxMemoryPerCpu(true));
    JobInfo info = JobView.of(cluster.state(), cluster.job(id), asker(Release.V24_11, 0));
    assertEquals(3, info.minCpusPerNode());
    assertEquals("cpu=1,mem=1000M,node=1,billing=1", info.tresRequested());
  }

  @Test
  void aPendingJobShowsANewDefaultMemoryUnlessItIsHeld() {
    Fixture cluster = Fixture.withNodes(1);
    cluster.configure(config -> config.defaultMemoryMiB(100).defaultMemoryPerCpu(false));
    JobId waits = cluster.accepted(Fixture.batch().memoryMiB(NoVal.NO_VAL64));
    JobId held = cluster.accepted(Fixture.batch().memoryMiB(NoVal.NO_VAL64).priorityAsked(0));
    cluster.configure(config -> config.defaultMemoryMiB(50));
    Requester asker = asker(Release.V24_11, 0);
    assertEquals(50, JobView.of(cluster.state(), cluster.job(waits), asker).minMemory());
    assertEquals(100, JobView.of(cluster.state(), cluster.job(held), asker).minMemory());
  }

  @ParameterizedTest
  @CsvSource({"5, 300", "30, 200", "90, 100"})
  void aPendingJobShowsTheDefaultMemoryOfTheLastPartitionThatAdmitsIt(long minutes, long shown) {
    Fixture cluster = Fixture.withNodes(1);
    Partition main =
        cluster.state().config().partitions().get(0).toBuilder().defaultMemoryMiB(100).build();
    Partition.Builder other = main.toBuilder().flags(0);
    List<Partition> all =
        List.of(
            main,
            other.name(PartitionName.of("hour")).maxTimeMinutes(60).defaultMemoryMiB(200).build(),
            other.name(PartitionName.of("brief")).maxTimeMinutes(10).defaultMemoryMiB(300).build(),
            other.name(PartitionName.of("small")).maxMemoryMiB(350).defaultMemoryMiB(400).build());
    cluster.configure(config -> config.partitions(all));
    JobId id =
        cluster.accepted(
            Fixture.batch()
                .memoryMiB(NoVal.NO_VAL64)
                .timeLimitMinutes(minutes)
                .partitions(all.stream().map(Partition::name).toList()));
    JobInfo info = JobView.of(cluster.state(), cluster.job(id), asker(Release.V24_11, 0));
    assertEquals(shown, info.minMemory());
    Job lifted = cluster.job(id).toBuilder().liftedLimits(LiftedLimit.TIME).build();
    assertEquals(shown, JobView.of(cluster.state(), lifted, asker(Release.V24_11, 0)).minMemory());
  }

  @Test
  void aJobThatAnOperatorLetsExceedMaxTimeShowsNoNewDefaultMemory() {
    Fixture cluster = Fixture.withNodes(1);
    Partition.Builder hour =
        cluster.state().config().partitions().get(0).toBuilder().maxTimeMinutes(60);
    cluster.configure(config -> config.partitions(List.of(hour.defaultMemoryMiB(100).build())));
    JobId id = cluster.accepted(Fixture.batch().memoryMiB(NoVal.NO_VAL64).timeLimitMinutes(10));
    cluster.update(Fixture.ROOT, id, JobChanges.builder().timeLimitMinutes(120));
    cluster.configure(config -> config.partitions(List.of(hour.defaultMemoryMiB(200).build())));
    Requester asker = asker(Release.V24_11, 0);
    assertEquals(100, JobView.of(cluster.state(), cluster.job(id), asker).minMemory());
    cluster.update(id, JobChanges.builder().comment("later"));
    assertEquals(100, JobView.of(cluster.state(), cluster.job(id), asker).minMemory());
    cluster.update(id, JobChanges.builder().timeLimitMinutes(60));
    assertEquals(200, JobView.of(cluster.state(), cluster.job(id), asker).minMemory());
  }

  @Test
  void aPendingJobWithoutALimitShowsMaxTimeDespiteANewDefaultTime() {
    Fixture cluster = Fixture.withNodes(1);
    JobId id = cluster.accepted(Fixture.batch().timeLimitMinutes(NoVal.NO_VAL));
    cluster.configure(config ->
        config.partitions(
            config.build().partitions().stream()
                .map(one -> one.toBuilder().maxTimeMinutes(60).defaultTimeMinutes(5).build())
                .toList()));
    JobInfo info = JobView.of(cluster.state(), cluster.job(id), asker(Release.V24_11, 0));
    assertEquals(60, info.timeLimit());
  }

  private JobInfo pending(JobRequest.Builder request, long priority) {
    Job job =
        add(
            Job.builder()
                .id(JobId.of(7))
                .request(request.build())
                .state(JobState.PENDING)
                .priority(priority)
                .eligibleTime(START)
                .partition(PartitionName.of("main")));
    return view(job, Release.V24_11, 0);
  }

  @Test
  void aWaitingJobShowsWhatItAsksFor() {
    Job job =
        add(
            Job.builder()
                .id(JobId.of(7))
                .request(request().minCpus(20).taskCount(20).memoryMiB(0).build())
                .state(JobState.PENDING)
                .partition(PartitionName.of("main")));
    JobInfo info = view(job, Release.V22_05, 0);
    assertEquals(20, info.numCpus());
    assertEquals(3, info.numNodes());
    assertEquals("cpu=20,mem=4000M,node=1,billing=20", info.tresRequested());
    assertNull(info.tresAllocated());
    assertNull(info.nodeList());
    assertEquals(0, info.startTime());
    assertEquals((double) NoVal.NO_VAL, info.billableTres());
    assertEquals("alice", info.mailUser());
  }

  /** slurmctld shows the memory of its CPUs until it starts, though it counts that of its GPUs. */
  @Test
  void aJobThatCountsMemoryByGpuShowsThatOfItsCpusWhileItWaits() {
    JobRequest asked =
        request()
            .memoryMiB(10)
            .memoryPerCpu(true)
            .tresPerJob("gres:gpu:1")
            .memoryPerTres("gres:gpu:77")
            .build();
    Job job =
        add(
            Job.builder()
                .id(JobId.of(7))
                .request(asked)
                .state(JobState.PENDING)
                .partition(PartitionName.of("main")));
    assertEquals(0x8000000000000000L | 10, view(job, Release.V22_05, 0).minMemory());
    Job ended = job.toBuilder().state(JobState.COMPLETE).build();
    assertEquals(0, view(ended, Release.V22_05, 0).minMemory());
  }

  @Test
  void aWaitingJobWithoutALimitEndsIn136Years() {
    Job job =
        add(
            Job.builder()
                .id(JobId.of(8))
                .request(request().build())
                .state(JobState.PENDING)
                .timeLimitMinutes(NoVal.INFINITE)
                .eligibleTime(Instant.ofEpochSecond(4_000_000_000L))
                .partition(PartitionName.of("main")));
    JobInfo info = view(job, Release.V22_05, 0);
    assertEquals(4_000_000_000L, info.startTime());
    assertEquals(4_000_000_000L + (1L << 32) - 60, info.endTime());
  }

  @Test
  void aDependentJobIsNotEligibleOnceItsBeginTimeHasPassed() {
    Instant begin = Instant.ofEpochSecond(1);
    Job dependent =
        add(
            Job.builder()
                .id(JobId.of(9))
                .request(request().beginTime(begin).build())
                .state(JobState.PENDING)
                .priority(1)
                .reason(JobReason.DEPENDENCY)
                .eligibleTime(begin)
                .partition(PartitionName.of("main")));
    assertEquals(0, view(dependent, Release.V24_11, 0).eligibleTime());
  }

  @Test
  void aJobThatIsCancelledBeforeItsBeginTimeStillShowsIt() {
    Instant begin = Instant.ofEpochSecond(2_000);
    Job cancelled =
        add(
            Job.builder()
                .id(JobId.of(9))
                .request(request().beginTime(begin).build())
                .state(JobState.CANCELLED)
                .priority(1)
                .reason(JobReason.DEPENDENCY)
                .endTime(Instant.ofEpochSecond(1_000))
                .partition(PartitionName.of("main")));
    assertEquals(2_000, view(cancelled, Release.V24_11, 0).eligibleTime());
  }

  @Test
  void aHeldJobShowsTheTimeThatItAskedFor() {
    Instant begin = Instant.ofEpochSecond(4_000_000_000L);
    Job held =
        add(
            Job.builder()
                .id(JobId.of(9))
                .request(request().beginTime(begin).build())
                .state(JobState.PENDING)
                .priority(0)
                .partition(PartitionName.of("main")));
    JobInfo info = view(held, Release.V24_11, 0);
    assertEquals(begin.getEpochSecond(), info.eligibleTime());
    assertEquals(begin.getEpochSecond(), info.startTime());
    assertEquals(RequestFlag.DEPENDENT.bit(), info.bitFlags() & RequestFlag.DEPENDENT.bit());
  }

  @Test
  void aSuspensionDoesNotCountAsRunTimeOfTheScript() {
    // it ran for 2 s, was resumed 5 s after its start, and is asked for after 10 s
    Job job =
        add(
            running().toBuilder()
                .startTime(START)
                .beforeSuspendSeconds(2)
                .suspendTime(START.plusSeconds(5)));
    assertEquals(
        7,
        StepAnswers.of(state(), asker(Release.V24_11, 0), job.id(), NoVal.NO_VAL, new Failures())
            .orElseThrow()
            .steps()
            .get(0)
            .runTime());
  }

  @Test
  void theScriptRunsInTheContainerOfItsJob() {
    Job job = running();
    add(job.toBuilder().request(job.request().toBuilder().container("/bundle").build()));
    Requester requester = asker(Release.V24_11, 0);
    assertEquals(
        "/bundle",
        StepAnswers.of(state(), requester, job.id(), NoVal.NO_VAL, new Failures())
            .orElseThrow()
            .steps()
            .get(0)
            .container());
  }

  @Test
  void aPendingStepShowsItsClientAndNoResources() {
    Job job = running();
    add(job.toBuilder().request(job.request().toBuilder().tresPerJob("gres/gpu:2").build()));
    StepRequest asked =
        StepRequest.builder().host("login").tresPerTask("cpu=1").cpusPerTres("gres/gpu:2").build();
    long id = StepId.PENDING.value();
    ClusterState state =
        state()
            .with(
                Step.builder()
                    .jobId(job.id())
                    .stepId(id)
                    .state(JobState.PENDING)
                    .request(asked)
                    .build());
    JobStepInfo shown =
        StepAnswers.of(state, asker(Release.V24_11, 0), job.id(), id, new Failures())
            .orElseThrow()
            .steps()
            .get(0);
    assertEquals("login", shown.srunHost());
    assertNull(shown.tresPerStep());
    assertNull(shown.tresPerTask());
    assertNull(shown.cpusPerTres());
  }

  private long batchSteps(JobId asked) {
    Requester requester = asker(Release.V22_05, 0);
    return StepAnswers.of(state(), requester, asked, NoVal.NO_VAL, new Failures())
        .orElseThrow()
        .stepCount();
  }

  @Test
  void theScriptOfAHeterogeneousJobRunsInItsFirstComponent() {
    Job.Builder job = running().toBuilder();
    add(job.hetJobId(JobId.of(2)));
    assertEquals(1, batchSteps(JobId.of(NoVal.NO_VAL)));
    add(job.hetJobId(JobId.of(1)).hetOffset(1));
    assertEquals(0, batchSteps(JobId.of(NoVal.NO_VAL)));
  }

  @Test
  void job0StandsForThoseThatAreInNoArray() {
    Job.Builder job = running().toBuilder();
    assertEquals(1, batchSteps(JobId.of(0)));
    add(job.arrayJobId(JobId.of(1)).arrayTaskId(3));
    assertEquals(0, batchSteps(JobId.of(0)));
    assertEquals(1, batchSteps(JobId.of(NoVal.NO_VAL)));
  }

  @Test
  void aNodeWithARunningJobIsAllocated() {
    running();
    NodeInfo node =
        NodeAnswers.single(state(), asker(Release.V26_05, 0), "n2", new Failures()).nodes().get(0);
    assertEquals(3, node.nodeState());
    assertEquals(4, node.allocatedCpus());
    assertEquals("cpu=4,mem=1200M", node.allocatedTres());
    assertEquals("cpu=8,mem=8G,billing=10", node.tres());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void aCoreCountsOnceWithAllItsThreads(int sharers) {
    Job job = running();
    NodeAllocation thread =
        NodeResources.share(NodeName.of("n2"), new Resources(BitString.ofIndices(4, 0), 1, 0))
            .build();
    for (int i = 0; i < sharers; i++) {
      add(
          job.toBuilder()
              .id(JobId.of(2L + i))
              .allocation(List.of(Allocation.builder().nodes(List.of(thread)).build())));
    }
    NodeInfo node =
        NodeAnswers.single(state(), asker(Release.V24_11, 0), "n2", new Failures()).nodes().get(0);
    assertEquals(2, node.allocatedCpus());
    assertEquals("cpu=2", node.allocatedTres());
  }

  @ParameterizedTest
  @CsvSource({"RUNNING, 1, 8", "RUNNING, 2, 2", "SUSPENDED, 1, 0"})
  void anExclusiveJobUsesEvenTheCoresThatItLacks(JobState jobState, int wholeNode, int cpus) {
    NodeAllocation core =
        NodeResources.share(NodeName.of("n2"), new Resources(BitString.ofIndices(4, 0), 2, 0))
            .build();
    Allocation held = Allocation.builder().nodes(List.of(core)).wholeNode(wholeNode).build();
    add(running().toBuilder().state(jobState).allocation(List.of(held)));
    ClusterState state = state();
    NodeInfo node =
        NodeAnswers.single(state, asker(Release.V26_05, 0), "n2", new Failures()).nodes().get(0);
    assertEquals(cpus, node.allocatedCpus());
    assertEquals(
        NodeAnswers.baseOf(node).value(),
        NodeAnswers.stateOf(state, state.nodes().require(NodeName.of("n2"))));
  }

  @Test
  void hiddenNodesAreBlankUpTo2405AndLeftOutSince() {
    jobs.clear();
    ClusterState state = withoutShort(state());
    NodeInfoResponse old = NodeAnswers.all(state, asker(Release.V24_05, 0), new Failures());
    assertEquals(3, old.nodes().size());
    assertNull(old.nodes().get(2).nodeName());
    NodeInfoResponse recent = NodeAnswers.all(state, asker(Release.V24_11, 0), new Failures());
    assertEquals(3, recent.recordCount());
    assertEquals(2, recent.nodes().size());
    assertEquals(BitString.ofIndices(3, 2), recent.hiddenNodes());
    NodeInfoResponse all = NodeAnswers.all(state, asker(Release.V24_11, 1), new Failures());
    assertEquals(3, all.nodes().size());
  }

  private static ClusterState withoutShort(ClusterState state) {
    Map<PartitionName, Partition> left = new TreeMap<>();
    for (Partition partition : state.partitions().values()) {
      if (!partition.name().equals(PartitionName.of("short"))) {
        left.put(partition.name(), partition);
      }
    }
    return state.toBuilder().partitions(SortedTable.copyOf(left)).build();
  }

  @Test
  void partitionsAreTotalledAndBilled() {
    List<PartitionInfo> shown =
        PartitionAnswers.all(state(), asker(Release.V22_05, 0), new Failures()).partitions();
    assertEquals(2, shown.size());
    assertEquals("cpu=12,mem=12192M,node=2,billing=12", shown.get(0).tres());
    assertEquals("cpu=14,mem=14240M,node=3,billing=17", shown.get(1).tres());
    assertNull(shown.get(0).nodeSets());
  }

  @Test
  void jobsOfHiddenPartitionsAreShownToWhomAsksForAll() {
    add(
        Job.builder()
            .id(JobId.of(5))
            .request(request().partitions(List.of(PartitionName.of("secret"))).build())
            .state(JobState.PENDING)
            .partition(PartitionName.of("secret")));
    Failures failures = new Failures();
    assertTrue(JobAnswers.all(state(), asker(Release.V22_05, 0), failures).isEmpty());
    assertEquals(1, JobAnswers.all(state(), asker(Release.V22_05, 1), failures).size());
    assertEquals(
        1, JobAnswers.single(state(), asker(Release.V22_05, 0), JobId.of(5), failures).size());
    assertEquals(List.of(), failures.all());
    assertEquals(0, batchSteps(JobId.of(5)));
  }

  @Test
  void aJobWithSeveralPartitionsIsListedWhileAnyPartitionIsVisible() {
    add(runningInSecret("short"));
    Requester user = asker(Release.V22_05, 0);
    assertEquals(1, JobAnswers.all(hiding("short"), user, new Failures()).size());
    assertEquals(List.of(), JobAnswers.all(hiding("short", "main"), user, new Failures()));
  }

  @Test
  void stepsAreHiddenWithThePartitionWhereTheirJobRuns() {
    Job.Builder job = runningInSecret("main");
    add(job);
    assertEquals(0, batchSteps(JobId.of(NoVal.NO_VAL)));
    add(job.partition(PartitionName.of("main")));
    assertEquals(1, batchSteps(JobId.of(NoVal.NO_VAL)));
  }

  private Job.Builder runningInSecret(String otherPartition) {
    Job job = running();
    List<PartitionName> both =
        List.of(PartitionName.of("secret"), PartitionName.of(otherPartition));
    return job.toBuilder()
        .request(job.request().toBuilder().partitions(both).build())
        .partition(both.get(0));
  }

  private ClusterState hiding(String... names) {
    ClusterState state = state();
    Map<PartitionName, Partition> all = new TreeMap<>();
    for (Partition partition : state.partitions().values()) {
      boolean hide = List.of(names).contains(partition.name().value());
      all.put(
          partition.name(),
          hide ? partition.toBuilder().flags(PartitionFlag.HIDDEN.bit()).build() : partition);
    }
    return state.toBuilder().partitions(SortedTable.copyOf(all)).build();
  }

  @Test
  void gpuDefaultsShowOnceAJobIsReleased() {
    Job.Builder job =
        Job.builder()
            .id(JobId.of(5))
            .request(request().priorityAsked(0).tresPerNode("gres:gpu:1").build())
            .state(JobState.PENDING)
            .partition(PartitionName.of("short"));
    assertNull(view(add(job.priority(0)), Release.V22_05, 0).cpusPerTres());
    assertEquals("gpu:2", view(add(job.priority(1)), Release.V22_05, 0).cpusPerTres());
  }

  @Test
  void gpuDefaultsOfAnImportedJobShowOnlyIfItWasHeldLater() {
    Job.Builder job =
        Job.builder()
            .id(JobId.of(5))
            .request(request().tresPerNode("gres:gpu:1").build())
            .state(JobState.PENDING)
            .priority(0)
            .reason(JobReason.HELD_BY_USER)
            .partition(PartitionName.of("short"));
    assertNull(view(add(job), Release.V22_05, 0).cpusPerTres());
    job.prioritySetByAdmin(true).request(job.request().toBuilder().priorityAsked(0).build());
    assertEquals("gpu:2", view(add(job), Release.V22_05, 0).cpusPerTres());
  }

  @Test
  void jobsOfDeletedPartitionsAreListedOnlyWithAll() {
    PartitionName deleted = PartitionName.of("deleted");
    add(
        Job.builder()
            .id(JobId.of(5))
            .request(request().partitions(List.of(deleted)).build())
            .state(JobState.CANCELLED)
            .partition(deleted));
    Failures failures = new Failures();
    assertEquals(0, JobAnswers.all(state(), asker(Release.V22_05, 0), failures).size());
    assertEquals(1, JobAnswers.all(state(), asker(Release.V22_05, 1), failures).size());
    assertEquals(List.of(), failures.all());
  }

  @Test
  void theBatchScriptIsAStepOfARunningJob() {
    running();
    assertEquals(
        1,
        StepAnswers.of(
                state(),
                asker(Release.V22_05, 0),
                JobId.of(NoVal.NO_VAL),
                NoVal.NO_VAL,
                new Failures())
            .orElseThrow()
            .stepCount());
    assertTrue(
        StepAnswers.of(
                state(), asker(Release.V22_05, 0), JobId.of(99), NoVal.NO_VAL, new Failures())
            .isEmpty());
  }

  /** sstat and scontrol print steps in the order of the response. */
  @Test
  void stepsStandInTheOrderOfTheListOfJobs() {
    Job record = add(running().toBuilder().id(JobId.of(901)).listedAs(JobId.of(902)));
    Job task = add(running().toBuilder().id(JobId.of(902)).listedAs(record.id()));
    assertEquals(
        List.of(task.id(), record.id()),
        StepAnswers.of(
                state(),
                asker(Release.V22_05, 0),
                JobId.of(NoVal.NO_VAL),
                NoVal.NO_VAL,
                new Failures())
            .orElseThrow()
            .steps()
            .stream()
            .map(step -> step.stepId().jobId())
            .filter(id -> id.value() > 900)
            .distinct()
            .toList());
  }
}
