package baton.controller.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.command.Configure;
import baton.controller.model.ClusterConfig;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.Parameter;
import baton.protocol.message.MessageType;
import baton.protocol.message.NodeRegistrationStatus;
import baton.protocol.net.server.Answer;
import baton.protocol.type.Release;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** slurmd's --extra, --instance-id and --instance-type. */
class NodeDescriptionTest {
  private static final long LONG_UP = 1_000_000;

  private final RpcFixture controller = new RpcFixture();

  private void configure(ClusterConfig.Builder config) {
    controller.apply(Configure.builder().time(controller.now()).config(config.build()).build());
  }

  private String register(String extra, String id, String type, long uptimeSeconds) {
    NodeRegistrationStatus said =
        NodeRegistrationStatus.builder()
            .nodeName("n1")
            .cpus(4)
            .uptimeSeconds(uptimeSeconds)
            .extra(extra)
            .instanceId(id)
            .instanceType(type)
            .build();
    assertEquals(
        Answer.success(),
        controller.ask(Release.V24_11, MessageType.MESSAGE_NODE_REGISTRATION_STATUS, said, 0));
    Node node = controller.state().nodes().require(NodeName.of("n1"));
    return node.extra() + " " + node.instanceId() + " " + node.instanceType();
  }

  @Test
  void aStartingSlurmdSetsOrClearsThem() {
    configure(RpcFixture.config().toBuilder().release("24.11"));
    assertEquals("x i-1 big", register("x", "i-1", "big", LONG_UP));
    assertEquals("x i-1 big", register(null, null, null, LONG_UP));
    assertEquals("x null null", register(null, "", "", LONG_UP));
    assertEquals("null null null", register("", "", "", LONG_UP));
  }

  @ParameterizedTest
  @CsvSource({"1, x i-1 big", "1000000, null null null"})
  void laterReleasesTakeThemOnlyAfterABoot(long uptimeSeconds, String expected) {
    configure(RpcFixture.config().toBuilder().release("26.05"));
    controller.advance(Duration.ofMinutes(1));
    assertEquals(expected, register("x", "i-1", "big", uptimeSeconds));
  }

  @Test
  void anExtraThatIsNotJsonIsStoredAllTheSame() {
    Parameter json =
        Parameter.builder().name("SchedulerParameters").value("extra_constraints").build();
    configure(RpcFixture.config().toBuilder().release("24.11").parameters(List.of(json)));
    assertEquals("{ i-1 null", register("{", "i-1", "", LONG_UP));
  }
}
