package baton.controller.scheduler.select;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.model.GresLine;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.NodeResources;
import baton.controller.model.Parameter;
import baton.controller.model.flag.RequestFlag;
import baton.controller.rules.gres.GresFlag;
import baton.protocol.type.JobId;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A job has CPUs for the tasks that MaxMemPerCPU has enlarged, or is refused. */
class EnlargedTasksTest {
  private static final List<NodeName> NAMES = List.of(NodeName.of("n1"), NodeName.of("n2"));

  private final Fixture cluster = Fixture.withNodes(2);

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
    List<Parameter> parameters =
        List.of(
            Parameter.builder().name("GresTypes").value("gpu").build(),
            Parameter.builder().name("DefCpuPerGPU").value(cpusPerGpu).build());
    cluster.configure(
        config ->
            config
                .release(release)
                .nodes(NAMES.stream().map(EnlargedTasksTest::defined).toList())
                .parameters(parameters)
                .maxMemoryMiB(500)
                .maxMemoryPerCpu(true));
    List<GresLine> gpus = List.of(gpus("0-7"), gpus("8-15"));
    for (NodeName name : NAMES) {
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
