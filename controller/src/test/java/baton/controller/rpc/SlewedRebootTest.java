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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A node reboots while the cluster's time runs at half speed. Its uptime does not. */
final class SlewedRebootTest {
  private static final NodeName N1 = NodeName.of("n1");

  private final RpcFixture controller = new RpcFixture();
  private long nodeClock = controller.now().getEpochSecond();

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
    lead(lead);
    pass(0);
    pass(20);
    orderReboot();
    pass(100);
    register(0, uptime);
    assertEquals(expected, nodeState());
  }

  /**
   * The slew begins 100 seconds after the order. RebootProgram may still be at work, and would
   * reboot the node under new jobs.
   */
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "a reconfiguration, 0, 1120",
    "its clock was stepped forward, 3600, 1120",
    "it was paused and its clock has caught up, 3600, 1000",
    "its clock was stepped back and its uptime is a younger host's, -200, 500"
  })
  void aNewSlurmdOnTheOldKernelEndsNoOrder(String kind, long step, long uptime) {
    register(1000, 1000);
    lead(3600);
    orderReboot();
    pass(100);
    pass(20);
    nodeClock += step;
    register(0, uptime);
    assertEquals(NodeState.DOWN, nodeState());
  }

  /** The node's clock makes a reconfiguration look like a reboot, so only the date refutes that. */
  @ParameterizedTest
  @ValueSource(longs = {40, 540, 3600})
  void aSteppedNodeThatBootedDuringTheSlewStaysUp(long lead) {
    lead(lead);
    pass(0);
    orderReboot();
    pass(1000);
    register(0, 5);
    pass(100);
    nodeClock += 3600;
    register(0, 104);
    assertEquals(NodeState.IDLE, nodeState());
  }

  /** The node was booting by itself, perhaps with the image that the order should replace. */
  @Test
  void aBootBeforeTheSlewDoesNotEndALaterOrder() {
    register(1000, 1000);
    lead(3600);
    pass(100);
    pass(20);
    orderReboot();
    pass(20);
    register(0, 60);
    assertEquals(NodeState.DOWN, nodeState());
  }

  /** The node last answers 1,000 seconds into the slew, and registers 100 seconds later. */
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "a reboot, 90, DOWN",
    "a reconfiguration, 600, IDLE",
  })
  void anUnexpectedRebootIsNoticed(String kind, long uptime, NodeState expected) {
    lead(3600);
    pass(0);
    orderReboot();
    pass(1000);
    register(500, 500);
    assertEquals(NodeState.IDLE, nodeState());
    pass(100);
    register(0, uptime);
    assertEquals(expected, nodeState());
  }

  /** Commits a command from a clock that is ahead. The slew begins after the next pass. */
  private void lead(long seconds) {
    controller.advance(Duration.ofSeconds(seconds));
    controller.apply(TimePassed.builder().time(controller.now()).build());
  }

  private void pass(long seconds) {
    nodeClock += seconds;
    controller.passOnTheClock(Duration.ofSeconds(seconds));
  }

  private void orderReboot() {
    controller.apply(
        RebootNodes.builder()
            .time(controller.now())
            .caller(Fixture.ROOT)
            .nodes(List.of(N1))
            .build());
  }

  private void register(long slurmdAge, long uptime) {
    NodeRegistrationStatus said =
        NodeRegistrationStatus.builder()
            .nodeName(N1.value())
            .cpus(4)
            .sockets(1)
            .coresPerSocket(4)
            .threadsPerCore(1)
            .realMemoryMib(1)
            .timestamp(nodeClock)
            .slurmdStartTime(nodeClock - slurmdAge)
            .uptimeSeconds(uptime)
            .build();
    controller.ask(Release.V24_11, MessageType.MESSAGE_NODE_REGISTRATION_STATUS, said, 0);
  }

  private NodeState nodeState() {
    return controller.state().nodes().require(N1).baseState();
  }
}
