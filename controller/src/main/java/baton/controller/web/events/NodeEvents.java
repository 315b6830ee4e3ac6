package baton.controller.web.events;

import baton.controller.model.ClusterState;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.flag.NodeFlag;
import baton.controller.query.NodeAnswers;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Makes a {@link NodeEvent} of a node's record and its jobs. */
final class NodeEvents {
  private NodeEvents() {}

  /** Empty if sinfo does not list the node. */
  static Optional<NodeEvent> of(ClusterState state, NodeName name) {
    return state
        .nodes()
        .get(name)
        .filter(node -> NodeAnswers.isListed(state, node))
        .map(node -> of(state, node));
  }

  private static NodeEvent of(ClusterState state, Node node) {
    long shown = NodeAnswers.stateOf(state, node);
    return new NodeEvent(
        node.name().value(),
        NodeState.of(shown & NodeFlag.BASE_STATE).name(),
        shown <= NodeFlag.BASE_STATE
            ? List.of()
            : Stream.of(NodeFlag.values()).filter(one -> one.isIn(shown)).map(Enum::name).toList(),
        node.reason());
  }

  static NodeEvent removed(NodeName name) {
    return new NodeEvent(name.value(), NodeEvent.REMOVED, List.of(), null);
  }
}
