package baton.controller.query.tally;

import baton.controller.fault.Failures;
import baton.controller.model.ClusterState;
import baton.controller.query.NodeAnswers;
import baton.controller.query.Requester;
import baton.protocol.message.NodeInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * A value for each node of one state, kept until something that it depends on changes. Immutable.
 */
public final class NodeCache<T> {
  /** Makes the value of the node at a place in the node order. */
  @FunctionalInterface
  public interface Maker<T> {
    T of(int place, NodeAnswers.Source source, NodeInfo info);
  }

  /** The value is null where the requester is shown no node. */
  private record Entry<T>(NodeAnswers.Source source, T value) {}

  /** Null while it is empty. */
  private final NodeAnswers.Shared shared;

  /** By place in the node order. */
  private final List<Entry<T>> entries;

  private NodeCache(NodeAnswers.Shared shared, List<Entry<T>> entries) {
    this.shared = shared;
    this.entries = entries;
  }

  public static <T> NodeCache<T> empty() {
    return new NodeCache<>(null, List.of());
  }

  /** The values of another state. */
  public NodeCache<T> next(
      ClusterState state, Requester requester, Failures failures, Maker<T> maker) {
    NodeAnswers.Shared now = NodeAnswers.Shared.of(state);
    List<Entry<T>> known = now.equals(shared) ? entries : List.of();
    NodeAnswers.Rows rows = new NodeAnswers.Rows(state, requester, failures);
    List<Entry<T>> next = new ArrayList<>(state.order().size());
    for (int place = 0; place < state.order().size(); place++) {
      NodeAnswers.Source source = rows.source(place);
      if (place < known.size() && known.get(place).source().equals(source)) {
        next.add(known.get(place));
      } else {
        T value = source.node() == null ? null : maker.of(place, source, rows.info(place));
        next.add(new Entry<>(source, value));
      }
    }
    return new NodeCache<>(now, next);
  }

  /** The value at a place; null if there is none. */
  public T at(int place) {
    return entries.get(place).value();
  }

  /** All values, in the node order. */
  List<T> values() {
    return entries.stream().map(Entry::value).filter(Objects::nonNull).toList();
  }
}
