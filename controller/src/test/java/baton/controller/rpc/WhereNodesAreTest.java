package baton.controller.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.command.Configure;
import baton.controller.model.ClusterConfig;
import baton.controller.model.NodeDefinition;
import baton.protocol.error.SlurmError;
import baton.protocol.message.MessageType;
import baton.protocol.message.NodeAliasAddressesRequest;
import baton.protocol.message.NodeAliasAddressesResponse;
import baton.protocol.net.server.Answer;
import baton.protocol.type.Release;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullAndEmptySource;
import org.junit.jupiter.params.provider.ValueSource;

/** srun asks where cloud and dynamic nodes are. */
class WhereNodesAreTest {
  private final RpcFixture controller = new RpcFixture();

  /** n1 is at an address, n2 at a name that nobody knows. */
  private Answer ask(String nodes) {
    ClusterConfig config = RpcFixture.config();
    List<NodeDefinition> placed =
        List.of(
            config.nodes().get(0).toBuilder().address("10.0.0.2").port(0x1aa2).build(),
            config.nodes().get(1).toBuilder().address("n2").build());
    controller.apply(
        Configure.builder()
            .time(controller.now())
            .config(config.toBuilder().nodes(placed).build())
            .build());
    return controller.ask(
        Release.NEWEST,
        MessageType.REQUEST_NODE_ALIAS_ADDRS,
        NodeAliasAddressesRequest.builder().nodeList(nodes).build(),
        2001);
  }

  @Test
  void thoseThatHaveAnAddressAreSigned() {
    String addresses = "00000001" + "0002" + "0200000a" + "a21a";
    String names = "00000001" + "00000003" + "6e3100";
    assertEquals(
        NodeAliasAddressesResponse.builder().networkCredential(addresses + names).build(),
        ask("n[2,1,1,9]").messages().get(0).body());
  }

  @ParameterizedTest
  @NullAndEmptySource
  @ValueSource(strings = {"n2", "n9", "n[1"})
  void ofNoSuchNodeNothingIsTold(String nodes) {
    assertEquals(Answer.returnCode(SlurmError.SLURM_NO_CHANGE_IN_DATA), ask(nodes));
  }
}
