package baton.controller.dispatch.node;

import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import java.util.List;
import org.junit.jupiter.api.Test;

final class HetEnvironmentTest {
  private final Fixture cluster = Fixture.withNodes(1);

  @Test
  void aComponentNamesAllItsPartitionsAndFirstTheOneWhereItRuns() {
    Partition main = cluster.state().config().partitions().get(0);
    Partition high =
        main.toBuilder().name(PartitionName.of("high")).flags(0).priorityTier(9).build();
    cluster.configure(config -> config.partitions(List.of(main, high)));
    JobId id = cluster.accepted(Fixture.batch().partitions(List.of(main.name(), high.name())));
    cluster.schedule();

    List<String> variables =
        HetEnvironment.of(cluster.state(), List.of(cluster.job(id)), Release.V24_11);

    String expected =
        "SLURM_JOB_PARTITION_HET_GROUP_%d=high,%s"
            .formatted(cluster.job(id).hetOffset(), main.name().value());
    assertTrue(variables.contains(expected), variables::toString);
  }
}
