package baton.controller.scheduler;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.flag.PartitionStateFlag;
import baton.protocol.error.SlurmError;
import baton.protocol.type.JobId;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The error for an allocation that its partition denies, while n1 is drained. */
final class DeniedAllocationTest {
  private final Fixture cluster = Fixture.withNodes(2);
  private final Partition.Builder partition =
      cluster.state().config().partitions().get(0).toBuilder();

  @ParameterizedTest
  @CsvSource({
    "22.05, n1, ESLURM_REQUESTED_PART_CONFIG_UNAVAILABLE",
    "24.11, n1, ESLURM_NODE_NOT_AVAIL",
    "24.11, n2, ESLURM_REQUESTED_PART_CONFIG_UNAVAILABLE"
  })
  void newReleasesReportUnavailableNodesBeforeMaxTime(
      String release, String node, SlurmError error) {
    partition.maxTimeMinutes(60);
    assertEquals(error, hindrance(release, node));
  }

  @ParameterizedTest
  @CsvSource({"n1, ESLURM_NODE_NOT_AVAIL", "n2, ESLURM_PARTITION_DOWN"})
  void unavailableNodesAreReportedBeforeADownPartition(String node, SlurmError error) {
    partition.stateUp(PartitionStateFlag.SUBMIT.bit());
    assertEquals(error, hindrance("22.05", node));
  }

  private SlurmError hindrance(String release, String node) {
    cluster.configure(config -> config.release(release).partitions(List.of(partition.build())));
    cluster.setNode(NodeName.of("n1"), NodeFlag.DRAIN.bit());
    JobId id = cluster.accepted(Fixture.batch().timeLimitMinutes(90).requiredNodes(node));
    return ImmediateStart.of(cluster.state(), cluster.job(id), cluster.now()).hindrance();
  }
}
