package baton.controller.scheduler.select;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.model.Allocation;
import baton.controller.model.GresLine;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.NodeResources;
import baton.controller.model.Parameter;
import baton.controller.model.Partition;
import baton.controller.model.flag.TaskDistribution;
import baton.controller.rules.gres.GresFlag;
import baton.controller.rules.reservation.ReservedNodes;
import baton.protocol.type.JobId;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Under CR_ONE_TASK_PER_CORE the CPUs of GPUs are cores while there are enough, else threads. */
class OneTaskPerCoreTest {
  private final Fixture cluster = Fixture.withNodes(2);

  private static NodeDefinition defined(NodeName name) {
    return NodeDefinition.builder()
        .name(name)
        .cpus(16)
        .coresPerSocket(8)
        .threadsPerCore(2)
        .realMemoryMiB(4000)
        .gres("gpu:4")
        .build();
  }

  /** The cores that it gets on each node, with four CPUs for a GPU. */
  private List<Integer> cores(String release, JobRequest.Builder request) {
    use(release);
    return cores(request.cpusPerTres("gres:gpu:4"));
  }

  private void use(String release) {
    List<NodeName> names = List.of(NodeName.of("n1"), NodeName.of("n2"));
    List<NodeDefinition> nodes = names.stream().map(OneTaskPerCoreTest::defined).toList();
    List<Parameter> types = List.of(Parameter.builder().name("GresTypes").value("gpu").build());
    cluster.configure(config ->
        config.release(release).nodes(nodes).parameters(types).selectTypeParameters(0x114));
    List<GresLine> gpus =
        List.of(GresLine.builder().name("gpu").count(4).flags(GresFlag.HAS_FILE.bit()).build());
    for (NodeName name : names) {
      cluster.register(
          name,
          told -> told.cpus(16).coresPerSocket(8).threadsPerCore(2).realMemoryMiB(4000).gres(gpus));
    }
  }

  private List<Integer> cores(JobRequest.Builder request) {
    JobId id = cluster.accepted(request.tasksPerCore(1));
    cluster.schedule();
    return cluster.job(id).allocation().stream()
        .flatMap(allocation -> allocation.nodes().stream())
        .map(share -> NodeResources.heldBy(share).cores().cardinality())
        .toList();
  }

  @Test
  void aCoreForEachCpu() {
    assertEquals(List.of(4), cores("24.11", Fixture.batch().tresPerNode("gres:gpu:1")));
  }

  @Test
  void threadsWhereTheNodeHasTooFewCores() {
    assertEquals(List.of(8), cores("24.11", Fixture.batch().tresPerNode("gres:gpu:4")));
  }

  @Test
  void threadsRatherThanOneMoreNode() {
    assertEquals(List.of(8), cores("24.11", Fixture.batch().tresPerJob("gres:gpu:4")));
  }

  @Test
  void alwaysThreadsInTheOldestRelease() {
    assertEquals(List.of(2), cores("22.05", Fixture.batch().tresPerNode("gres:gpu:1")));
  }

  @Test
  void eachCpuOfAGpuNeedsTheMemoryOfACore() {
    use("24.11");
    JobRequest.Builder job =
        Fixture.batch()
            .tresPerNode("gres:gpu:1")
            .cpusPerTres("gres:gpu:4")
            .tasksPerCore(1)
            .memoryPerCpu(true);
    assertInstanceOf(Reply.JobFailed.class, cluster.submit(job.memoryMiB(600).build()));
    assertEquals(List.of(4), cores(job.memoryMiB(400)));
  }

  @Test
  void eachTaskOfAGpuGetsACore() {
    use("24.11");
    assertEquals(
        List.of(2, 2),
        cores(
            Fixture.batch()
                .minNodes(2)
                .maxNodes(2)
                .tresPerJob("gres:gpu:2")
                .tasksPerGpu(2)
                .taskCount(4)
                .minCpus(4)));
  }

  @Test
  void anEarlierJobWithFewerCpusDoesNotChangeTheChoice() {
    use("24.11");
    JobRequest.Builder job = Fixture.batch().tasksPerCore(1).tresPerJob("gres:gpu:2").taskCount(4);
    NodePool used = new NodePool(cluster.state(), cluster.now());
    onIdleNodes(used, job.minCpus(4));
    assertEquals(
        onIdleNodes(NodePool.exhaustive(cluster.state(), cluster.now()), job.minCpus(8)),
        onIdleNodes(used, job));
  }

  private Allocation onIdleNodes(NodePool pool, JobRequest.Builder job) {
    Partition partition = cluster.state().config().partitions().get(0);
    return NodeSelector.find(pool.idle(), job.build(), partition, ReservedNodes.NONE);
  }

  @Test
  void tasksWithGpusFollowAnArbitraryList() {
    use("24.11");
    assertEquals(
        List.of(1, 2),
        cores(
            Fixture.batch()
                .taskDistribution(TaskDistribution.ARBITRARY)
                .requiredNodes("n2,n1,n2")
                .minNodes(2)
                .taskCount(3)
                .tresPerNode("gres:gpu:1")));
  }
}
