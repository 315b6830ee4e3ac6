package baton.controller.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.flag.NodeFlag;
import baton.protocol.error.SlurmError;
import baton.protocol.message.MessageType;
import baton.protocol.message.UpdateNodeRequest;
import baton.protocol.net.server.Answer;
import baton.protocol.type.Release;
import org.junit.jupiter.api.Test;

/** A script that failed to learn a node's new address must not resume it at the old one. */
final class EmptyNodeAddressTest {
  private final RpcFixture controller = new RpcFixture();

  private Answer update(UpdateNodeRequest.Builder request) {
    return controller.ask(
        Release.V22_05, MessageType.REQUEST_UPDATE_NODE, request.nodeNames("n1").build(), 0);
  }

  private static UpdateNodeRequest.Builder resume() {
    return UpdateNodeRequest.builder().nodeState(NodeFlag.RESUME.bit());
  }

  @Test
  void anEmptyAddressOrHostNameRefusesTheWholeUpdate() {
    update(UpdateNodeRequest.builder().nodeState(NodeState.DOWN.value()).reason("moved"));
    Answer refused = Answer.returnCode(SlurmError.ESLURM_INVALID_NODE_NAME);
    assertEquals(refused, update(resume().nodeAddress("")));
    assertEquals(refused, update(resume().nodeHostname("")));
    assertEquals(NodeState.DOWN, controller.state().nodes().require(NodeName.of("n1")).baseState());
  }
}
