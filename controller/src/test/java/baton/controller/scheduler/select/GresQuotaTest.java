package baton.controller.scheduler.select;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.model.GresLine;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.NodeResources;
import baton.controller.model.Parameter;
import baton.controller.model.flag.SelectTypeParameter;
import baton.controller.rules.gres.GresFlag;
import baton.protocol.type.JobId;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A job has CPUs for its tasks, also where its GPUs bring fewer. */
class GresQuotaTest {
  private Fixture cluster = Fixture.withNodes(2);
  private int threads = 1;

  private NodeDefinition defined(NodeName name) {
    return NodeDefinition.builder()
        .name(name)
        .cpus(8)
        .coresPerSocket(8 / threads)
        .threadsPerCore(threads)
        .realMemoryMiB(4000)
        .gres("gpu:4")
        .build();
  }

  /** The CPUs that it gets on each node, with DefCpuPerGPU=2. */
  private List<Integer> cpus(String release, JobRequest.Builder request) {
    return cpus(release, "2", request);
  }

  private List<Integer> cpus(String release, String cpusPerGpu, JobRequest.Builder request) {
    List<NodeName> names =
        cluster.state().config().nodes().stream().map(NodeDefinition::name).toList();
    List<NodeDefinition> nodes = names.stream().map(this::defined).toList();
    List<Parameter> parameters =
        List.of(
            Parameter.builder().name("GresTypes").value("gpu").build(),
            Parameter.builder().name("DefCpuPerGPU").value(cpusPerGpu).build());
    cluster.configure(config -> config.release(release).nodes(nodes).parameters(parameters));
    List<GresLine> gpus =
        List.of(GresLine.builder().name("gpu").count(4).flags(GresFlag.HAS_FILE.bit()).build());
    for (NodeName name : names) {
      cluster.register(
          name,
          told ->
              told.cpus(8)
                  .coresPerSocket(8 / threads)
                  .threadsPerCore(threads)
                  .realMemoryMiB(4000)
                  .gres(gpus));
    }
    JobId id = cluster.accepted(request);
    cluster.schedule();
    return cluster.job(id).allocation().stream()
        .flatMap(allocation -> allocation.nodes().stream())
        .map(share -> NodeResources.heldBy(share).cpus())
        .toList();
  }

  @ParameterizedTest
  @ValueSource(strings = {"24.11", "26.05"})
  void theDefaultBringsTheCpusThatMaxMemPerCpuRequires(String release) {
    cluster.configure(config -> config.maxMemoryMiB(250).maxMemoryPerCpu(true));
    JobRequest.Builder request =
        Fixture.batch().tresPerJob("gres:gpu:8").taskCount(8).minCpus(8).memoryMiB(2000);
    assertEquals(List.of(8, 8), cpus(release, request));
  }

  @ParameterizedTest
  @ValueSource(strings = {"22.05", "24.11", "26.05"})
  void theDefaultAppliesToTasksThatMaxMemPerCpuHasEnlarged(String release) {
    cluster.configure(config -> config.maxMemoryMiB(250).maxMemoryPerCpu(true));
    JobRequest.Builder request =
        Fixture.batch().tresPerNode("gres:gpu:4").memoryMiB(500).memoryPerCpu(true);
    assertEquals(List.of(8), cpus(release, request));
  }

  @ParameterizedTest
  @CsvSource({"22.05, 4, 1000", "23.11, 4, 1000", "22.05, 16, 250"})
  void tasksThatOutgrowTheDefaultFillEachNode(String release, int tasks, int memoryMiB) {
    cluster.configure(config -> config.maxMemoryMiB(250).maxMemoryPerCpu(true));
    JobRequest.Builder request =
        Fixture.batch().tresPerJob("gres:gpu:2").minNodes(2).maxNodes(2).memoryPerCpu(true);
    request.taskCount(tasks).minCpus(tasks).memoryMiB(memoryMiB);
    assertEquals(List.of(8, 8), cpus(release, "1", request));
  }

  @ParameterizedTest
  @CsvSource({"22.05, 4, 4", "22.05, 5, 6", "23.11, 5, 6"})
  void laterNodesGetTheCpusOfOneGpu(String release, int tasks, int first) {
    cluster = Fixture.withNodes(3);
    JobRequest.Builder request = Fixture.batch().tresPerTask("gres:gpu:1").minNodes(3).maxNodes(3);
    assertEquals(List.of(first, 2, 2), cpus(release, request.taskCount(tasks).minCpus(tasks)));
  }

  @ParameterizedTest
  @CsvSource({"23.11, 4, 3", "24.05, 6, 1", "24.11, 6, 1"})
  void theFirstNodeTakesAllTasksThatItHoldsFrom2405(String release, int first, int second) {
    JobRequest.Builder request =
        Fixture.batch().tresPerJob("gres:gpu:2").minNodes(2).maxNodes(2).cpusPerTask(1);
    request.taskCount(7).minCpus(7).minCpusPerNode(3);
    assertEquals(List.of(first, second), cpus(release, request));
  }

  @ParameterizedTest
  @CsvSource({"24.05, 2", "24.11, 8"})
  void theLastNodeGetsTheCpusOfAllItsGpusFrom2411(String release, int last) {
    JobRequest.Builder request =
        Fixture.batch().tresPerJob("gres:gpu:5").cpusPerTres("gres:gpu:2").minCpus(10);
    assertEquals(List.of(8, last), cpus(release, request));
  }

  @ParameterizedTest
  @CsvSource({"22.05, 1", "23.11, 1", "24.05, 1", "24.11, 4"})
  void overcommittedTasksGetTheCpusOfTheirGpusFrom2411(String release, int cpus) {
    JobRequest.Builder request =
        Fixture.batch().tresPerNode("gres:gpu:2").taskCount(4).overcommit(true);
    assertEquals(List.of(cpus), cpus(release, request));
  }

  @ParameterizedTest
  @CsvSource({"22.05, 2", "24.11, 1", "26.05, 1"})
  void minCpusBringsOvercommittedTasksNoSecondThreadBesideATotal(String release, int cpus) {
    threads = 2;
    cluster.configure(config -> config.selectTypeParameters(SelectTypeParameter.CR_CPU.bit()));
    JobRequest.Builder request =
        Fixture.batch().tresPerJob("gres:gpu:1").taskCount(2).minCpusPerNode(4).overcommit(true);
    assertEquals(List.of(cpus), cpus(release, "0", request));
  }

  @ParameterizedTest
  @ValueSource(strings = {"22.05", "24.11", "26.05"})
  void tasksThatShareOneNode(String release) {
    JobRequest.Builder request =
        Fixture.batch().tresPerJob("gres:gpu:1").maxNodes(1).taskCount(4).minCpus(4);
    assertEquals(List.of(4), cpus(release, request));
  }

  @ParameterizedTest
  @ValueSource(strings = {"22.05", "24.11", "26.05"})
  void tasksOfEachNode(String release) {
    JobRequest.Builder request =
        Fixture.batch()
            .tresPerJob("gres:gpu:2")
            .minNodes(2)
            .maxNodes(2)
            .tasksPerNode(5)
            .taskCount(10)
            .minCpus(10);
    assertEquals(List.of(5, 5), cpus(release, request));
  }

  /** Another job leaves two GPUs of each node. */
  @ParameterizedTest
  @CsvSource({"24.11, 2", "26.05, 0"})
  void from2605AJobWaitsForTheNodesThatItsTasksImply(String release, int nodes) {
    cpus(release, "0", Fixture.batch().tresPerNode("gres:gpu:2").minNodes(2).minCpus(2));
    assertEquals(nodes, cpus(release, "0", twoTasksOfOneNode(3)).size());
  }

  @Test
  void gpusThatTheImpliedNodesNeverHoldTakeMore() {
    assertEquals(List.of(2, 2), cpus("26.05", "0", twoTasksOfOneNode(5)));
  }

  private static JobRequest.Builder twoTasksOfOneNode(int gpus) {
    return Fixture.batch().tresPerJob("gres:gpu:" + gpus).tasksPerNode(2).taskCount(2).minCpus(2);
  }
}
