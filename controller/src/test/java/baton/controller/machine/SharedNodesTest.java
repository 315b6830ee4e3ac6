package baton.controller.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import java.util.List;
import org.junit.jupiter.api.Test;

class SharedNodesTest {
  @Test
  void aJobOfAnOverlappingPartitionKeepsPodsOut() {
    Fixture cluster = Fixture.withNodes(2);
    Partition main = cluster.state().config().partitions().get(0);
    Partition shared =
        main.toBuilder().name(PartitionName.of("shared")).nodes("n[1-2]").flags(0).build();
    cluster.configure(config -> config.partitions(List.of(main, shared)));
    cluster.accepted(Fixture.batch());
    cluster.schedule();

    assertEquals(List.of("n1"), SharedNodes.withJobs(cluster.state(), List.of("shared")));
  }
}
