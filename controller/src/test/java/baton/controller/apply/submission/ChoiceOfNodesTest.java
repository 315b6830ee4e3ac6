package baton.controller.apply.submission;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.protocol.error.SlurmError;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A --nodelist with more nodes than the job asks for is a choice: none of them is mandatory. */
final class ChoiceOfNodesTest {
  @ParameterizedTest
  @CsvSource({
    "main, n[1-3], 1, n1, n2",
    "main, n[1-3], 3, n1, ESLURM_INVALID_NODE_NAME",
    "main, n[1-2], 1, n[1-2], ESLURM_REQUESTED_NODE_CONFIG_UNAVAILABLE",
    "last, n[1-3], 1, , n3",
    "last, n[1-2], 1, , ESLURM_REQUESTED_NODE_CONFIG_UNAVAILABLE",
    "last, n1, 1, , ESLURM_REQUESTED_NODES_NOT_IN_PARTITION"
  })
  void withEnforcedPartitionLimits(
      String partition, String list, int nodes, String excluded, String expected) {
    Fixture cluster = Fixture.withNodes(3);
    Partition main = cluster.state().config().partitions().get(0);
    Partition last =
        main.toBuilder()
            .name(PartitionName.of("last"))
            .flags(0)
            .nodes("n3")
            .members(List.of(NodeName.of("n3")))
            .build();
    cluster.configure(
        config -> config.release("26.05").enforcePartLimits(1).partitions(List.of(main, last)));
    Reply reply =
        cluster.submit(
            Fixture.batch()
                .partitions(List.of(PartitionName.of(partition)))
                .requiredNodes(list)
                .excludedNodes(excluded)
                .minNodes(nodes)
                .maxNodes(nodes)
                .build());
    cluster.schedule();
    assertEquals(
        expected,
        reply instanceof Reply.JobAccepted job
            ? String.valueOf(cluster.job(job.jobId()).batchHost())
            : error(reply).name());
  }

  private static SlurmError error(Reply reply) {
    return reply instanceof Reply.JobFailed failed
        ? failed.error()
        : ((Reply.Rejected) reply).error();
  }
}
