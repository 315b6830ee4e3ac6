package baton.controller.dispatch.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.Parameter;
import baton.controller.model.flag.NodeFlag;
import baton.protocol.message.NodeHealthCheck;
import baton.protocol.type.Release;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class HealthCheckMessagesTest {
  @ParameterizedTest
  @CsvSource({
    "health_check_report, V26_05, CLOUD, true",
    "health_check_report, V26_05, DRAIN, false",
    "health_check_report, V25_11, DRAIN,",
    "cloud_dns, V26_05, DRAIN,"
  })
  void aRecentSlurmdLearnsWhetherItsNodeIsHealthy(
      String options, Release slurmd, NodeFlag flag, Boolean healthy) {
    Fixture cluster = Fixture.withNodes(1);
    Parameter key = Parameter.builder().name("SlurmctldParameters").value(options).build();
    cluster.configure(config -> config.release("26.05").parameters(List.of(key)));
    Node node =
        cluster.state().nodes().require(NodeName.of("n1")).toBuilder().flags(flag.bit()).build();
    assertEquals(
        healthy == null ? null : NodeHealthCheck.builder().healthy(healthy).build(),
        new HealthCheckMessages(cluster.state()).to(node, slurmd).body());
  }
}
