package baton.controller.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.command.JobChanges;
import baton.controller.command.UpdateJob;
import baton.controller.model.Format;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeDefinition;
import baton.controller.model.Parameter;
import baton.controller.model.PartitionName;
import baton.controller.model.flag.ShareMode;
import baton.controller.rules.tres.ConfiguredTres;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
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

  @ParameterizedTest
  @CsvSource({"select/cons_tres, false", "select/linear, true"})
  void anUpdateOfCoreSpecEndsSharingExceptUnderSelectLinear(String selectType, boolean shares) {
    Fixture cluster = Fixture.withNodes(1);
    Parameter allowed = Parameter.builder().name("AllowSpecResourcesUsage").value("YES").build();
    cluster.configure(config -> config.selectType(selectType).parameters(List.of(allowed)));
    JobId sharing = cluster.accepted(Fixture.batch().shareMode(ShareMode.SHARED));
    JobId plain = cluster.accepted(Fixture.batch());
    updateAsRoot(cluster, sharing, JobChanges.builder().coreSpecialization(1));
    updateAsRoot(
        cluster, plain, JobChanges.builder().coreSpecialization(1).shareMode(ShareMode.SHARED));
    for (JobId id : List.of(sharing, plain)) {
      JobRequest request = cluster.job(id).request();
      assertEquals(shares ? NoVal.NO_VAL16 : 1, request.coreSpecialization());
      assertEquals(shares ? ShareMode.SHARED : ShareMode.ALONE, request.shareMode());
    }
  }

  private static void updateAsRoot(Fixture cluster, JobId id, JobChanges.Builder changes) {
    cluster.apply(
        UpdateJob.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .jobId(id)
            .changes(changes.build())
            .build());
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
