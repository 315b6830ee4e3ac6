package baton.controller.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import baton.controller.apply.change.Reply;
import baton.controller.command.DeleteNodes;
import baton.controller.model.ClusterConfig;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.PartitionName;
import baton.controller.model.flag.NodeFlag;
import baton.protocol.error.SlurmError;
import baton.protocol.type.JobId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Nodes that slurm.conf does not have are deleted, once nobody uses them. */
class DeletedNodesTest {
  private static final NodeName COME = NodeName.of("n2");

  /** n1 is slurm.conf's, n2 came by itself. */
  private final Fixture cluster = Fixture.withNodes(2);

  private final ClusterConfig written = Fixture.config(1);

  private Reply delete(NodeName... nodes) {
    return cluster
        .apply(
            DeleteNodes.builder()
                .time(cluster.now())
                .caller(Fixture.ROOT)
                .nodes(List.of(nodes))
                .build())
        .reply();
  }

  private void refused(SlurmError error, NodeName... nodes) {
    assertEquals(error, assertInstanceOf(Reply.Rejected.class, delete(nodes)).error());
  }

  private void come() {
    List<NodeDefinition> nodes = new ArrayList<>(written.nodes());
    nodes.add(
        cluster.state().nodes().require(COME).definition().toBuilder()
            .state(NodeFlag.DYNAMIC_NORM.bit())
            .build());
    cluster.show(state ->
        state.toBuilder()
            .config(state.config().toBuilder().nodes(nodes).build())
            .build()
            .with(
                state.nodes().require(COME).toBuilder()
                    .definition(nodes.get(1))
                    .flags(NodeFlag.DYNAMIC_NORM.bit())
                    .build()));
  }

  @Test
  void itIsGoneForGood() {
    come();
    refused(SlurmError.ESLURM_INVALID_NODE_STATE, COME, NodeName.of("n1"));
    refused(SlurmError.ESLURM_INVALID_NODE_NAME, COME, NodeName.of("n3"));
    assertEquals(Reply.ACCEPTED, delete(COME));
    for (int i = 0; i < 2; i++) {
      assertFalse(cluster.state().nodes().contains(COME));
      assertEquals(
          List.of(NodeName.of("n1")),
          cluster.state().partitions().require(PartitionName.of("main")).members());
      cluster.configure(config -> written.toBuilder());
    }
  }

  @Test
  void notWhileAJobHasIt() {
    come();
    JobId job = cluster.accepted(Fixture.batch().requiredNodes("n2"));
    cluster.schedule();
    refused(SlurmError.ESLURM_NODES_BUSY, COME);
    cluster.end(job, 0);
    assertEquals(Reply.ACCEPTED, delete(COME));
  }
}
