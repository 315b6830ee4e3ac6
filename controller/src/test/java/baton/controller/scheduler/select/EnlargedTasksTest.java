package baton.controller.scheduler.select;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.command.EpilogCompleted;
import baton.controller.command.ReservationChanges;
import baton.controller.model.GresLine;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.NodeResources;
import baton.controller.model.Parameter;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.flag.RequestFlag;
import baton.controller.rules.gres.GresFlag;
import baton.controller.rules.preemption.PreemptMode;
import baton.protocol.type.JobId;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A job has CPUs for the tasks that MaxMemPerCPU has enlarged, or is refused. */
class EnlargedTasksTest {
  private static final int SEEDS = 300;
  private static final PartitionName LOW = PartitionName.of("low");
  private static final PartitionName HIGH = PartitionName.of("high");

  private Fixture cluster = Fixture.withNodes(2);

  private static NodeDefinition defined(NodeName name) {
    return NodeDefinition.builder()
        .name(name)
        .cpus(16)
        .sockets(2)
        .coresPerSocket(8)
        .realMemoryMiB(16000)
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

  private void configure(String release, String cpusPerGpu) {
    List<NodeName> names = cluster.state().order().names();
    List<Parameter> parameters =
        List.of(
            Parameter.builder().name("GresTypes").value("gpu").build(),
            Parameter.builder().name("DefCpuPerGPU").value(cpusPerGpu).build());
    cluster.configure(config ->
        config
            .release(release)
            .nodes(names.stream().map(EnlargedTasksTest::defined).toList())
            .parameters(parameters)
            .maxMemoryMiB(500)
            .maxMemoryPerCpu(true));
    List<GresLine> gpus = List.of(gpus("0-7"), gpus("8-15"));
    for (NodeName name : names) {
      cluster.register(
          name, told -> told.cpus(16).sockets(2).coresPerSocket(8).realMemoryMiB(16000).gres(gpus));
    }
  }

  private static JobRequest.Builder onBothNodes(int tasks, long memoryMiB) {
    return Fixture.batch()
        .minNodes(2)
        .maxNodes(2)
        .taskCount(tasks)
        .minCpus(tasks)
        .memoryMiB(memoryMiB)
        .bitFlags(RequestFlag.MEMORY_GIVEN.bit() | RequestFlag.TASKS_GIVEN.bit());
  }

  private List<Integer> cpus(JobRequest.Builder request) {
    JobId id = cluster.accepted(request);
    cluster.schedule();
    return cluster.job(id).allocation().stream()
        .flatMap(allocation -> allocation.nodes().stream())
        .map(share -> NodeResources.heldBy(share).cpus())
        .toList();
  }

  @ParameterizedTest
  @ValueSource(strings = {"24.11", "26.05"})
  void tasksOutgrowTheCpusOfTheirGpus(String release) {
    configure(release, "2");
    assertEquals(List.of(16, 16), cpus(onBothNodes(4, 8000).tresPerNode("gres/gpu:3")));
  }

  @Test
  void tasksOutgrowTheSocketOfTheirGpu() {
    configure("26.05", "0");
    assertEquals(List.of(16, 16), cpus(onBothNodes(4, 8000).tresPerNode("gres/gpu:1")));
  }

  @Test
  void tasksDivideUnevenly() {
    configure("26.05", "0");
    assertEquals(List.of(12, 6), cpus(onBothNodes(3, 4000)));
  }

  @Test
  void tasksWithTheirOwnGpusDivideUnevenly() {
    configure("26.05", "0");
    assertEquals(List.of(12, 6), cpus(onBothNodes(3, 4000).tresPerTask("gres/gpu:1")));
  }

  /** The job's minimum is nine CPUs of each node, but n2's one task needs only six. */
  @Test
  void backfillCountsANodeThatHoldsOneTask() {
    configure("26.05", "0");
    cluster.accepted(on("n1", 16).timeLimitMinutes(10));
    cluster.accepted(on("n2", 10).timeLimitMinutes(60));
    cluster.schedule();
    JobId id = cluster.accepted(onBothNodes(3, 4000).tresPerTask("gres/gpu:1").timeLimitMinutes(5));
    cluster.schedule();
    assertEquals(cluster.now().plusSeconds(600), cluster.job(id).expectedStart());
  }

  /** Preemption clears only the chosen nodes, so these alone must start the job. */
  @Test
  void aTotalOfGpusNeedsOnlyTheNodesOfTheSecondChoice() {
    configure("26.05", "0");
    cluster.accepted(on("n2", 10));
    cluster.schedule();
    assertEquals(List.of(12, 6), cpus(onBothNodes(3, 4000).tresPerJob("gres/gpu:4")));
  }

  /** The CPUs of its GPUs would need two nodes, but its tasks fit on one. */
  @Test
  void aJobPreemptsOnlyTheNodeOfItsLastChoice() {
    configure("26.05", "2");
    addTiers();
    cluster.accepted(on("n1", 16));
    cluster.accepted(on("n2", 16));
    cluster.schedule();
    JobRequest.Builder request = onBothNodes(3, 2000).minNodes(1).maxNodes(0).memoryPerCpu(true);
    JobId id = cluster.accepted(request.tresPerNode("gres/gpu:3").partitions(List.of(HIGH)));
    assertEquals(1, preempt());
    assertEquals(JobState.RUNNING, cluster.job(id).state());
  }

  /** As in slurmctld, though its tasks alone would fit on the free node. */
  @Test
  void aJobThatFitsIdleNodesWaitsForTheCpusOfItsGpus() {
    configure("26.05", "2");
    cluster.accepted(on("n2", 16));
    cluster.schedule();
    JobRequest.Builder request = onBothNodes(4, 1000).minNodes(1).maxNodes(0).memoryPerCpu(true);
    assertEquals(List.of(), cpus(request.tresPerNode("gres/gpu:2")));
  }

  @Test
  void aJobWaitsForTheCpusOfItsGpusOnAReservedNode() {
    configure("26.05", "2");
    reserve("n2");
    JobRequest.Builder request = onBothNodes(4, 1000).minNodes(1).maxNodes(0).memoryPerCpu(true);
    assertEquals(List.of(), cpus(request.tresPerNode("gres/gpu:2")));
  }

  /** Waiting would not get the job a second node. */
  @Test
  void aReservationOfOneNodeOffersTheLastChoice() {
    configure("26.05", "2");
    reserve("n[1-2]");
    JobRequest.Builder request = onBothNodes(4, 1000).minNodes(1).maxNodes(0).memoryPerCpu(true);
    JobId id = cluster.accepted(request.tresPerNode("gres/gpu:2").reservation("r"));
    updateReservation(false, ReservationChanges.builder().nodes("n2"));
    NodePool pool = new NodePool(cluster.state(), cluster.now());
    Partition partition = cluster.state().config().partitions().get(0);
    assertEquals(1, NodeSelector.find(pool, cluster.job(id), partition).nodes().size());
  }

  private void reserve(String nodes) {
    ReservationChanges.Builder hour =
        ReservationChanges.builder().start(cluster.now()).durationMinutes(60);
    updateReservation(true, hour.users("2001").nodes(nodes));
  }

  private void updateReservation(boolean create, ReservationChanges.Builder changes) {
    cluster.reserve(changes.name("r").build(), create);
  }

  @Test
  void everyAcceptedJobStartsByPreemption() {
    int started = 0;
    for (long seed = 0; seed < SEEDS; seed++) {
      RandomGenerator random = new SplittableRandom(seed);
      cluster = Fixture.withNodes(4);
      configure(random.nextBoolean() ? "24.11" : "26.05", String.valueOf(random.nextInt(4)));
      addTiers();
      for (NodeName node : cluster.state().order().names()) {
        int first = 1 + random.nextInt(14);
        cluster.accepted(on(node.value(), first));
        cluster.accepted(on(node.value(), 16 - first - random.nextInt(2)));
      }
      cluster.schedule();
      cluster.submit(anyRequest(random).partitions(List.of(HIGH)).build());
      preempt();
      for (Job job : cluster.state().jobs().values()) {
        assertNotEquals(JobState.PENDING, job.state(), "seed " + seed);
        started += job.partition().equals(HIGH) && job.state() == JobState.RUNNING ? 1 : 0;
      }
    }
    assertTrue(started > SEEDS / 2, "too many jobs were refused");
  }

  private static JobRequest.Builder anyRequest(RandomGenerator random) {
    int nodes = 1 + random.nextInt(3);
    boolean perCpu = random.nextBoolean();
    JobRequest.Builder request =
        onBothNodes(nodes + random.nextInt(3), 1000L * (1 + random.nextInt(perCpu ? 3 : 6)))
            .memoryPerCpu(perCpu)
            .contiguous(random.nextInt(4) == 0)
            .minNodes(nodes)
            .maxNodes(nodes == 1 ? 0 : nodes);
    return switch (random.nextInt(4)) {
      case 0 -> request.tresPerNode("gres/gpu:" + (1 + random.nextInt(4)));
      case 1 -> request.tresPerJob("gres/gpu:" + (nodes + random.nextInt(4)));
      case 2 -> request.tresPerTask("gres/gpu:1");
      default -> request;
    };
  }

  /** Jobs of {@link #HIGH} cancel those of {@link #LOW}, the default. */
  private void addTiers() {
    List<Parameter> parameters = new ArrayList<>(cluster.state().config().parameters());
    parameters.add(Parameter.builder().name("PreemptType").value("preempt/partition_prio").build());
    Partition.Builder low = cluster.state().config().partitions().get(0).toBuilder();
    List<Partition> partitions =
        List.of(
            low.name(LOW).priorityTier(1).build(),
            Partition.builder()
                .members(cluster.state().order().names())
                .name(HIGH)
                .priorityTier(2)
                .build());
    cluster.configure(config ->
        config.preemptMode(PreemptMode.CANCEL.bit()).parameters(parameters).partitions(partitions));
  }

  /** Plans, lets the victims clean up, and plans again. Returns the number of victims. */
  private int preempt() {
    cluster.schedule();
    List<Job> victims =
        cluster.state().jobs().values().stream()
            .filter(job -> job.state() == JobState.PREEMPTED)
            .toList();
    for (Job job : victims) {
      for (NodeName node : job.completingNodes()) {
        cluster.apply(
            EpilogCompleted.builder().time(cluster.now()).jobId(job.id()).node(node).build());
      }
    }
    cluster.schedule();
    return victims.size();
  }

  private static JobRequest.Builder on(String node, int cpus) {
    return Fixture.batch().requiredNodes(node).maxNodes(1).taskCount(cpus).minCpus(cpus);
  }

  @Test
  void tasksThatNoNodesHoldAreRefused() {
    configure("26.05", "0");
    assertInstanceOf(Reply.JobFailed.class, cluster.submit(onBothNodes(3, 8000).build()));
  }

  @Test
  void olderReleasesLeaveTheTasksAsTheyAre() {
    configure("22.05", "0");
    assertEquals(List.of(16, 16), cpus(onBothNodes(3, 8000)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"22.05", "26.05"})
  void overcommittedTasksBeyondTheNodesAreRefused(String release) {
    configure(release, "0");
    JobRequest.Builder request =
        onBothNodes(9, 2000).memoryPerCpu(true).overcommit(true).minCpus(2);
    assertInstanceOf(Reply.JobFailed.class, cluster.submit(request.build()));
  }
}
