package baton.controller.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.model.Format;
import baton.controller.model.NodeDefinition;
import baton.controller.model.PartitionName;
import baton.controller.rules.tres.ConfiguredTres;
import baton.protocol.type.JobId;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node of two sockets of two cores keeps one core for its system. */
final class KeptCoresTest {
  private static final int CR_SOCKET_MEMORY = 0x12;

  private static NodeDefinition keepOneCore(Fixture cluster) {
    NodeDefinition node =
        cluster.state().config().nodes().get(0).toBuilder()
            .sockets(2)
            .coresPerSocket(2)
            .coreSpecCount(1)
            .build();
    cluster.configure(config -> config.nodes(List.of(node)).selectTypeParameters(CR_SOCKET_MEMORY));
    cluster.register(node.name());
    return node;
  }

  @ParameterizedTest
  @CsvSource({"V4, 4", "V5, 3"})
  void accountingCountsTheCpusThatJobsCanHave(Format format, long cpus) {
    Fixture cluster = Fixture.withNodes(1, format);
    NodeDefinition node = keepOneCore(cluster);
    assertEquals(cpus, ConfiguredTres.ofCluster(cluster.state()).cpus());
    assertEquals(
        cpus, ConfiguredTres.ofPartition(cluster.state(), PartitionName.of("main")).cpus());
    assertEquals(cpus, ConfiguredTres.ofNode(cluster.state(), node).cpus());
  }

  /** As with slurmctld, the job is then shown with the whole socket. */
  @Test
  void theRestOfItsSocketIsGivenOut() {
    Fixture cluster = Fixture.withNodes(1);
    keepOneCore(cluster);
    List<JobId> jobs =
        List.of(cluster.accepted(Fixture.batch()), cluster.accepted(Fixture.batch()));
    cluster.schedule();
    assertEquals(
        List.of("0-1", "2-3"),
        jobs.stream()
            .flatMap(id -> cluster.job(id).allocation().stream())
            .map(held -> held.nodes().get(0).cores().ranges())
            .toList());
  }
}
