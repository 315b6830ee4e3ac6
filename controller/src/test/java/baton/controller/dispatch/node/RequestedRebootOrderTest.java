package baton.controller.dispatch.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.command.NodeRegistered;
import baton.controller.command.RebootNodes;
import baton.controller.command.UpdateNodes;
import baton.controller.dispatch.DispatcherScene;
import baton.controller.model.NodeRegistration;
import baton.controller.model.NodeState;
import baton.protocol.message.MessageType;
import baton.protocol.net.client.SendFailure;
import baton.protocol.type.NoVal;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A second order of scontrol reboot could reach a node that is back, and about to get jobs. */
final class RequestedRebootOrderTest extends DispatcherScene {
  private Instant oldBoot;

  @BeforeEach
  void orderAReboot() {
    work();
    oldBoot = time.now().minusSeconds(1000);
    log.apply(
        RebootNodes.builder()
            .time(time.now())
            .caller(Fixture.ROOT)
            .nodes(List.of(N1))
            .nextState(NoVal.NO_VAL)
            .build());
    work();
  }

  private void registerWith(Instant boot) {
    NodeRegistration last = log.state().nodes().require(N1).registration().get(0);
    log.apply(
        NodeRegistered.builder()
            .time(time.now())
            .registration(last.toBuilder().bootTime(boot).build())
            .build());
    pass(1);
  }

  private int orders() {
    return channel.all(MessageType.REQUEST_REBOOT_NODES).size();
  }

  @Test
  void aNewLeaderDoesNotRebootANodeThatIsBack() {
    lead();
    pass(20);
    registerWith(time.now());
    assertEquals(1, orders());
    assertEquals(NodeState.IDLE, log.state().nodes().require(N1).baseState());
  }

  @Test
  void aLostOrderIsRepeatedForANodeWithItsOldBootTime() {
    channel.last(MessageType.REQUEST_REBOOT_NODES).fail(SendFailure.Reason.REFUSED);
    pass(20);
    assertEquals(1, orders());
    registerWith(oldBoot);
    registerWith(oldBoot);
    assertEquals(2, orders());
  }

  @Test
  void aNodeThatWasPutIntoServiceGetsNoLostOrder() {
    lead();
    pass(20);
    log.apply(
        UpdateNodes.builder()
            .time(time.now())
            .caller(Fixture.ROOT)
            .nodes(List.of(N1))
            .state(NodeState.IDLE.value())
            .build());
    assertEquals(NodeState.IDLE, log.state().nodes().require(N1).baseState());
    registerWith(oldBoot);
    assertEquals(1, orders());
  }
}
