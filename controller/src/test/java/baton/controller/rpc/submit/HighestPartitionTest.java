package baton.controller.rpc.submit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.model.ClusterState;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.flag.MemoryFlag;
import baton.protocol.message.JobDescription;
import baton.protocol.type.Uid;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class HighestPartitionTest {
  /** UNLIMITED in slurm.conf is -1. */
  @ParameterizedTest
  @CsvSource({
    "-1, false, high",
    "-1, true, high",
    "100, false, high",
    "99, false, low",
    "99, true, low"
  })
  void aPartitionIsSkippedOnlyIfItsMemoryLimitIsTooLow(
      long limitMiB, boolean perCpu, String chosen) {
    Partition low = Partition.builder().name(PartitionName.of("low")).priorityTier(1).build();
    Partition high =
        Partition.builder()
            .name(PartitionName.of("high"))
            .priorityTier(2)
            .maxMemoryMiB(limitMiB)
            .maxMemoryPerCpu(perCpu)
            .build();
    Uid user = Uid.of(1000);
    JobDescription job =
        JobDescription.builder()
            .userId(user)
            .minMemory(perCpu ? 100 | MemoryFlag.PER_CPU : 100)
            .build();
    PluginCall call = new PluginCall(job, user, ClusterState.empty().with(low).with(high));

    Verdict verdict = new HighestPartition().submit(call).toCompletableFuture().join();

    assertEquals(chosen, verdict.job().partition());
  }
}
