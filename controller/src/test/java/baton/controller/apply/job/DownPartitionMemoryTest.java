package baton.controller.apply.job;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.model.JobState;
import baton.controller.model.Partition;
import baton.controller.model.flag.PartitionStateFlag;
import baton.protocol.type.JobId;
import java.util.List;
import org.junit.jupiter.api.Test;

/** MaxMemPerCPU and a job that is submitted to a partition that is down. */
final class DownPartitionMemoryTest {
  private final Fixture cluster = Fixture.withNodes(1);

  @Test
  void cpusAreAddedOnlyOnceThePartitionIsUp() {
    Partition up = cluster.state().config().partitions().get(0);
    Partition down = up.toBuilder().stateUp(PartitionStateFlag.SUBMIT.bit()).build();
    cluster.configure(
        config -> config.maxMemoryMiB(200).maxMemoryPerCpu(true).partitions(List.of(down)));
    JobId id = cluster.accepted(Fixture.batch().memoryMiB(600));
    assertEquals(1, cluster.job(id).request().minCpusPerNode());

    cluster.configure(config -> config.partitions(List.of(up)));
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(id).state());
    assertEquals(3, cluster.job(id).request().minCpusPerNode());
  }
}
