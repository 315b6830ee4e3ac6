package baton.controller.query.tally;

import baton.controller.fault.Failures;
import baton.controller.model.ClusterState;
import baton.controller.query.NodeAnswers;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Keeps each node's figures until something that they depend on changes. */
final class NodeTally {
  private ClusterState counted;
  private NodeAnswers.Shared shared;
  private NodeAnswers.Source[] sources = new NodeAnswers.Source[0];
  private NodeFigures[] figures = new NodeFigures[0];
  private List<NodeFigures> nodes = List.of();

  @SuppressWarnings("ReferenceEquality") // comparing contents would cost more than counting
  List<NodeFigures> of(ClusterState state, Failures failures) {
    if (state == counted) {
      return nodes;
    }
    NodeAnswers.Shared now = NodeAnswers.Shared.of(state);
    if (!now.equals(shared)) {
      sources = new NodeAnswers.Source[state.order().size()];
      figures = new NodeFigures[sources.length];
    }
    shared = now;
    NodeAnswers.Rows rows =
        new NodeAnswers.Rows(state, Tallies.operator(state.facts().now()), failures);
    List<NodeFigures> all = new ArrayList<>(sources.length);
    for (int place = 0; place < sources.length; place++) {
      NodeAnswers.Source source = rows.source(place);
      if (source.node() == null) {
        continue;
      }
      if (!source.equals(sources[place])) {
        figures[place] = NodeFigures.of(rows.info(place), source, partitions(state, place));
        sources[place] = source;
      }
      all.add(figures[place]);
    }
    counted = state;
    nodes = Collections.unmodifiableList(all);
    return nodes;
  }

  private static List<String> partitions(ClusterState state, int place) {
    return state.groups().partitions().entries().stream()
        .filter(one -> one.getValue().places().get(place))
        .map(one -> one.getKey().value())
        .toList();
  }
}
