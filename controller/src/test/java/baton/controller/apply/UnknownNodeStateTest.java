package baton.controller.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.change.Reply;
import baton.controller.command.Configure;
import baton.controller.model.ClusterConfig;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.protocol.error.SlurmError;
import java.util.List;
import org.junit.jupiter.api.Test;

final class UnknownNodeStateTest {
  private static final long NO_BASE_STATE = 13;

  @Test
  void aConfigurationWithSuchANodeIsRefused() {
    Fixture cluster = Fixture.withNodes(1);
    ClusterConfig before = cluster.state().config();
    NodeDefinition node =
        before.nodes().get(0).toBuilder().name(NodeName.of("new")).state(NO_BASE_STATE).build();
    ClusterConfig config = before.toBuilder().nodes(List.of(node)).build();

    Reply reply =
        cluster.apply(Configure.builder().time(cluster.now()).config(config).build()).reply();

    assertEquals(Reply.rejected(SlurmError.ESLURM_INVALID_NODE_STATE), reply);
    assertEquals(before, cluster.state().config());
  }
}
