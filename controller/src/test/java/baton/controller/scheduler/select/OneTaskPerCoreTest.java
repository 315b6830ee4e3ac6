package baton.controller.scheduler.select;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.model.GresLine;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.NodeResources;
import baton.controller.model.Parameter;
import baton.controller.rules.gres.GresFlag;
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
    List<NodeName> names = List.of(NodeName.of("n1"), NodeName.of("n2"));
    List<NodeDefinition> nodes = names.stream().map(OneTaskPerCoreTest::defined).toList();
    List<Parameter> types = List.of(Parameter.builder().name("GresTypes").value("gpu").build());
    cluster.configure(
        config ->
            config.release(release).nodes(nodes).parameters(types).selectTypeParameters(0x114));
    List<GresLine> gpus =
        List.of(GresLine.builder().name("gpu").count(4).flags(GresFlag.HAS_FILE.bit()).build());
    for (NodeName name : names) {
      cluster.register(
          name,
          told -> told.cpus(16).coresPerSocket(8).threadsPerCore(2).realMemoryMiB(4000).gres(gpus));
    }
    JobId id = cluster.accepted(request.tasksPerCore(1).cpusPerTres("gres:gpu:4"));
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
}
