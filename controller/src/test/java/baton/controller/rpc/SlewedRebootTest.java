package baton.controller.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.command.RebootNodes;
import baton.controller.command.TimePassed;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.protocol.message.MessageType;
import baton.protocol.message.NodeRegistrationStatus;
import baton.protocol.type.Release;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node is told to reboot while the cluster's time runs at half speed. Its uptime does not. */
final class SlewedRebootTest {
  private static final NodeName N1 = NodeName.of("n1");

  private final RpcFixture controller = new RpcFixture();

  /** The order comes 20 seconds into the slew, and the registration 100 seconds after the order. */
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "a new boot, 3600, 90, IDLE",
    "the same if the clock catches up meanwhile, 40, 90, IDLE",
    "a boot just before the order, 3600, 104, DOWN",
    "the same if the clock catches up meanwhile, 40, 104, DOWN",
    "a boot before the slew, 3600, 1000, DOWN"
  })
  void onlyABootAfterTheOrderEndsIt(String kind, long lead, long uptime, NodeState expected) {
    controller.apply(TimePassed.builder().time(controller.now().plusSeconds(lead)).build());
    controller.passOnTheClock(Duration.ZERO);
    controller.passOnTheClock(Duration.ofSeconds(20));
    controller.apply(
        RebootNodes.builder()
            .time(controller.now())
            .caller(Fixture.ROOT)
            .nodes(List.of(N1))
            .build());
    controller.passOnTheClock(Duration.ofSeconds(100));
    NodeRegistrationStatus said =
        NodeRegistrationStatus.builder()
            .nodeName(N1.value())
            .cpus(4)
            .sockets(1)
            .coresPerSocket(4)
            .threadsPerCore(1)
            .realMemoryMib(1)
            .uptimeSeconds(uptime)
            .build();
    controller.ask(Release.V24_11, MessageType.MESSAGE_NODE_REGISTRATION_STATUS, said, 0);
    assertEquals(expected, controller.state().nodes().require(N1).baseState());
  }
}
