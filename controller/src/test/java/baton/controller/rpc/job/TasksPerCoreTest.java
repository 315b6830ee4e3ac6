package baton.controller.rpc.job;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.model.ClusterConfig;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.protocol.message.JobDescription;
import baton.protocol.type.NoVal;
import java.util.List;
import org.junit.jupiter.api.Test;

/** CR_ONE_TASK_PER_CORE is the default of {@code --ntasks-per-core}. */
final class TasksPerCoreTest {
  private static final ClusterConfig ONE =
      ClusterConfig.builder().selectTypeParameters(0x104).build();

  private static JobDescription.Builder unsaid() {
    return JobDescription.builder().ntasksPerCore(NoVal.NO_VAL16);
  }

  private static int tasksPerCore(JobDescription.Builder asked, ClusterConfig config) {
    return JobDescriptions.request(asked.build(), config, 0).tasksPerCore();
  }

  @Test
  void whoDoesNotSayGetsOne() {
    assertEquals(1, tasksPerCore(unsaid(), ONE));
    assertEquals(1, tasksPerCore(unsaid().tresPerNode("gres/gpu:1"), ONE));
    assertEquals(2, tasksPerCore(unsaid().ntasksPerCore(2), ONE));
    ClusterConfig usual = ClusterConfig.builder().selectTypeParameters(0x4).build();
    assertEquals(NoVal.INFINITE16, tasksPerCore(unsaid(), usual));
  }

  @Test
  void soDoesAJobWhoseCpusComeWithGpus() {
    JobDescription.Builder own = unsaid().tresPerNode("gres/gpu:1").cpusPerTres("gres/gpu:4");
    assertEquals(1, tasksPerCore(own, ONE));
    Partition gpus =
        Partition.builder().name(PartitionName.of("gpus")).jobDefaults("DefCpuPerGPU=4").build();
    ClusterConfig config = ONE.toBuilder().partitions(List.of(gpus)).build();
    assertEquals(1, tasksPerCore(unsaid().tresPerNode("gres/gpu:1"), config));
    assertEquals(1, tasksPerCore(unsaid(), config));
  }
}
