package baton.controller.apply.job;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.protocol.type.JobId;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Of two nodes in a partition only the second is large enough for a job. */
final class NodeSizeTest {
  private static void assertRunsOnTheSecond(
      UnaryOperator<NodeDefinition.Builder> larger, JobRequest.Builder job) {
    Fixture cluster = Fixture.withNodes(2);
    List<NodeDefinition> nodes = cluster.state().config().nodes();
    NodeDefinition second = larger.apply(nodes.get(1).toBuilder()).build();
    cluster.configure(config -> config.nodes(List.of(nodes.get(0), second)));
    cluster.register(second.name(), told -> told.tmpDiskMiB(second.tmpDiskMiB()));
    cluster.accepted(Fixture.batch());
    JobId id = cluster.accepted(job);
    cluster.schedule();
    assertEquals(NodeName.of("n2"), cluster.job(id).batchHost());
  }

  @Test
  void byItsDisk() {
    assertRunsOnTheSecond(node -> node.tmpDiskMiB(100), Fixture.batch().minTmpDiskMiB(50));
  }

  @Test
  void byItsThreads() {
    assertRunsOnTheSecond(
        node -> node.coresPerSocket(2).threadsPerCore(2), Fixture.batch().threadsPerCore(2));
  }
}
