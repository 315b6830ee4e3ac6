package baton.controller.scheduler.select;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeDefinition;
import baton.controller.model.flag.RequestFlag;
import baton.controller.model.flag.SelectTypeParameter;
import baton.controller.model.flag.TaskDistribution;
import baton.protocol.type.JobId;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The CPUs of a job on three nodes with two sockets of two cores. */
final class CpuSharesTest {
  private final Fixture cluster = Fixture.withNodes(3);

  private List<Integer> cpus(SelectTypeParameter unit, JobRequest.Builder request) {
    List<NodeDefinition> nodes =
        cluster.state().config().nodes().stream()
            .map(node -> node.toBuilder().sockets(2).coresPerSocket(2).build())
            .toList();
    cluster.configure(
        config -> config.release("26.05").nodes(nodes).selectTypeParameters(unit.bit()));
    nodes.forEach(node -> cluster.register(node.name(), told -> told.sockets(2).coresPerSocket(2)));
    JobId id = cluster.accepted(request.minNodes(3).maxNodes(3));
    cluster.schedule();
    return cluster.job(id).allocation().get(0).nodes().stream()
        .map(NodeAllocation::cpuCount)
        .toList();
  }

  @Test
  void aNodeLeavesASocketToEachLaterOne() {
    assertEquals(
        List.of(2, 2, 4), cpus(SelectTypeParameter.CR_SOCKET, Fixture.batch().taskCount(4)));
  }

  @Test
  void aSpreadJobGetsWholePlanes() {
    assertEquals(
        List.of(4, 2, 2),
        cpus(
            SelectTypeParameter.CR_CORE,
            Fixture.batch()
                .taskCount(8)
                .bitFlags(RequestFlag.SPREAD.bit())
                .taskDistribution(TaskDistribution.PLANE)
                .planeSize(2)));
  }
}
