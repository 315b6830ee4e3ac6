package baton.controller.apply.node;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.Reply;
import baton.controller.command.ClaimFutureNode;
import baton.controller.model.ClusterState;
import baton.controller.model.Node;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeRegistration;
import baton.controller.model.NodeState;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.node.NodeLifecycle;
import baton.protocol.error.SlurmError;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Gives a {@code slurmd -F} the first FUTURE node that matches its hardware.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/proc_req.c.
 */
public final class FutureNodes {
  private FutureNodes() {}

  /**
   * This is no registration: a slurmd without a name has not found its steps yet, so its jobs would
   * look lost. The node takes new jobs once it has registered under its name.
   */
  public static Reply claim(Change change, ClaimFutureNode command) {
    NodeRegistration host = command.registration();
    Optional<Node> own = claimedBy(change.state(), host);
    Node node =
        own.or(() -> inOrder(change.state()).filter(one -> matches(one, command)).findFirst())
            .orElse(null);
    if (node == null) {
      return Reply.rejected(SlurmError.ESLURM_INVALID_NODE_NAME);
    }
    Node.Builder next = own.isPresent() ? node.toBuilder() : claimed(node, command);
    NodeDescriptions.register(change, node, host, command.description(), next);
    change.put(next.registrationOwed(true).build());
    return Reply.ACCEPTED;
  }

  /** The node that this host already is. A restarted slurmd must get the same one. */
  public static Optional<Node> claimedBy(ClusterState state, NodeRegistration host) {
    return state
        .nodes()
        .get(host.node())
        .or(() ->
            inOrder(state)
                .filter(node -> Objects.equals(node.definition().hostName(), host.hostName()))
                .findFirst());
  }

  private static Stream<Node> inOrder(ClusterState state) {
    return state.order().names().stream().map(state.nodes()::require);
  }

  private static boolean matches(Node node, ClaimFutureNode command) {
    NodeDefinition defined = node.definition();
    NodeRegistration host = command.registration();
    return node.baseState() == NodeState.FUTURE
        && defined.cpus() == host.cpus()
        && defined.boards() == host.boards()
        && defined.sockets() == host.sockets()
        && defined.coresPerSocket() == host.coresPerSocket()
        && defined.threadsPerCore() == host.threadsPerCore()
        && (command.feature() == null
            || NodeLifecycle.activeFeatures(node).contains(command.feature()));
  }

  private static Node.Builder claimed(Node node, ClaimFutureNode command) {
    return node.toBuilder()
        .definition(
            node.definition().toBuilder()
                .address(command.address())
                .hostName(command.registration().hostName())
                .build())
        .baseState(NodeState.IDLE)
        .flags(
            NodeFlag.NO_RESPOND.bit()
                | (node.flags() & NodeFlag.DYNAMIC_NORM.bit())
                | NodeFlag.DYNAMIC_FUTURE.bit())
        .lastResponse(command.time());
  }
}
