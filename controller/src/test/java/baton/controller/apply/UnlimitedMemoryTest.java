package baton.controller.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.model.JobRequest;
import baton.controller.model.Partition;
import baton.controller.rules.fit.MemoryLimits;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A partition lifts the cluster's limit of memory. */
final class UnlimitedMemoryTest {
  @ParameterizedTest
  @CsvSource({
    "-1, false", // MaxMemPerNode=UNLIMITED in slurm.conf
    "-1, true",
    "9223372036854775807, true", // as slurmctld tells it
    "0, true" // MaxMemPerCPU=0
  })
  void aJobIsLeftAsItIs(long limit, boolean perCpu) {
    Fixture cluster = Fixture.withNodes(1);
    cluster.configure(config -> config.maxMemoryMiB(500).maxMemoryPerCpu(true));
    Partition partition = Partition.builder().maxMemoryMiB(limit).maxMemoryPerCpu(perCpu).build();
    JobRequest request =
        Fixture.batch().cpusPerTask(2).minCpus(2).minCpusPerNode(2).memoryMiB(2000).build();
    assertEquals(Optional.of(request), MemoryLimits.within(request, partition, cluster.state()));
  }
}
