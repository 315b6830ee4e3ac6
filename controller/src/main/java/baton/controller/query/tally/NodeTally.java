package baton.controller.query.tally;

import baton.controller.fault.Failures;
import baton.controller.model.ClusterState;
import java.util.List;

/** Keeps each node's figures until something that they depend on changes. */
final class NodeTally {
  private ClusterState counted;
  private NodeCache<NodeFigures> figures = NodeCache.empty();
  private List<NodeFigures> nodes = List.of();

  @SuppressWarnings("ReferenceEquality") // comparing contents would cost more than counting
  List<NodeFigures> of(ClusterState state, Failures failures) {
    if (state == counted) {
      return nodes;
    }
    figures =
        figures.next(
            state,
            Tallies.operator(state.facts().now()),
            failures,
            (place, source, info) -> NodeFigures.of(info, source, partitions(state, place)));
    counted = state;
    nodes = figures.values();
    return nodes;
  }

  private static List<String> partitions(ClusterState state, int place) {
    return state.groups().partitions().entries().stream()
        .filter(one -> one.getValue().places().get(place))
        .map(one -> one.getKey().value())
        .toList();
  }
}
