package baton.importer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import java.util.List;
import org.junit.jupiter.api.Test;

class UnsavedSettingsTest {
  private static final Partition CONFIGURED =
      Partition.builder()
          .name(PartitionName.of("big"))
          .maxMemoryMiB(900)
          .jobDefaults("DefMemPerGPU=10,DefCpuPerGPU=2")
          .build();

  private static List<String> of(Partition.Builder now) {
    ClusterConfig config = ClusterConfig.builder().partitions(List.of(CONFIGURED)).build();
    return UnsavedSettings.of(ClusterState.builder().config(config).build().with(now.build()));
  }

  @Test
  void whatSlurmConfSaysIsNotNamed() {
    assertEquals(
        List.of(), of(CONFIGURED.toBuilder().jobDefaults("DefCpuPerGPU=2,DefMemPerGPU=10")));
  }

  @Test
  void noLimitIsTheSameHoweverItIsSaid() {
    Partition unlimited = CONFIGURED.toBuilder().maxMemoryMiB(-1).build();
    Partition told =
        unlimited.toBuilder().maxMemoryMiB(Long.MAX_VALUE).maxMemoryPerCpu(true).build();
    ClusterConfig config = ClusterConfig.builder().partitions(List.of(unlimited)).build();
    assertEquals(
        List.of(), UnsavedSettings.of(ClusterState.builder().config(config).build().with(told)));
  }

  /** It lifts the cluster's value, which nothing per node does not. */
  @Test
  void nothingPerCpuIsNamed() {
    String line = of(CONFIGURED.toBuilder().defaultMemoryPerCpu(true)).get(0);
    assertEquals("partition big has DefMemPerCPU=0", line.substring(0, line.indexOf(',')));
  }

  /** It turns the cluster's default off. */
  @Test
  void nothingPerGpuIsNamed() {
    Partition plain = CONFIGURED.toBuilder().jobDefaults(null).build();
    ClusterConfig config = ClusterConfig.builder().partitions(List.of(plain)).build();
    Partition now = plain.toBuilder().jobDefaults("DefMemPerGPU=0").build();
    assertEquals(
        List.of("partition big has JobDefaults=DefMemPerGPU=0"),
        UnsavedSettings.of(ClusterState.builder().config(config).build().with(now)).stream()
            .map(line -> line.substring(0, line.indexOf(',')))
            .toList());
  }

  @Test
  void aDeletedPartitionIsNamed() {
    ClusterConfig config = ClusterConfig.builder().partitions(List.of(CONFIGURED)).build();
    String line = UnsavedSettings.of(ClusterState.builder().config(config).build()).get(0);
    assertEquals("partition big was deleted", line.substring(0, line.indexOf(',')));
  }

  @Test
  void whatScontrolChangedIsNamed() {
    assertEquals(
        List.of(
            "partition big has DefMemPerCPU=333 MaxMemPerNode=0, which slurmctld does not save:"
                + " unless slurm.conf says so, set it again with scontrol update; jobs start without it until then"),
        of(CONFIGURED.toBuilder().defaultMemoryMiB(333).defaultMemoryPerCpu(true).maxMemoryMiB(0)));
  }
}
