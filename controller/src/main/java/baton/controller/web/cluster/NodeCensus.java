package baton.controller.web.cluster;

import baton.controller.fault.Failures;
import baton.controller.model.ClusterState;
import baton.controller.model.Holding;
import baton.controller.model.Node;
import baton.controller.model.NodeResources;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.resource.Gres;
import baton.controller.model.resource.GresKind;
import baton.controller.model.resource.Resources;
import baton.controller.query.NodeAnswers;
import baton.controller.query.Requester;
import baton.controller.rules.gres.GresCounts;
import baton.controller.rules.node.NodeLifecycle;
import baton.protocol.message.NodeInfo;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The rows of all nodes in one state, as an operator sees them. Immutable. */
final class NodeCensus {
  static final NodeCensus NONE = new NodeCensus(null, List.of());

  /** Null for {@link #NONE}. */
  private final NodeAnswers.Shared shared;

  /** By place in the node order. */
  private final List<Entry> entries;

  /** The row is null where sinfo shows no node. */
  private record Entry(NodeAnswers.Source source, NodeRow row) {}

  private NodeCensus(NodeAnswers.Shared shared, List<Entry> entries) {
    this.shared = shared;
    this.entries = entries;
  }

  /** The census of another state. It keeps the rows of nodes that have not changed. */
  NodeCensus next(ClusterState state, Requester operator, Failures failures) {
    NodeAnswers.Shared now = NodeAnswers.Shared.of(state);
    List<Entry> known = now.equals(shared) ? entries : List.of();
    NodeAnswers.Rows rows = new NodeAnswers.Rows(state, operator, failures);
    List<Entry> next = new ArrayList<>(state.order().size());
    for (int place = 0; place < state.order().size(); place++) {
      NodeAnswers.Source source = rows.source(place);
      if (place < known.size() && known.get(place).source().equals(source)) {
        next.add(known.get(place));
      } else {
        NodeRow row = source.node() == null ? null : row(state, source.node(), rows.info(place));
        next.add(new Entry(source, row));
      }
    }
    return new NodeCensus(now, next);
  }

  /** The row at a place, without its partitions; null if there is none. */
  NodeRow at(int place) {
    return entries.get(place).row();
  }

  static NodeRow row(ClusterState state, Node node, NodeInfo info) {
    boolean available = NodeLifecycle.isAvailable(state, node);
    boolean takesJobs = available && !NodeFlag.RESERVED.isIn(info.nodeState());
    Resources offered = NodeResources.offeredBy(node);
    Gres held = Gres.NONE;
    for (Holding holding : state.holdingsOn(node.name())) {
      held = held.plus(holding.held().gres());
    }
    return new NodeRow(
        node.name().value(),
        NodeCondition.of(info, available).word(),
        Arrays.stream(NodeFlag.values())
            .filter(flag -> flag.isIn(info.nodeState()))
            .map(flag -> flag.name().toLowerCase(Locale.ROOT))
            .toList(),
        List.of(),
        Capacity.of(info.effectiveCpus(), info.allocatedCpus(), takesJobs),
        Capacity.of(offered.memoryMiB(), info.allocatedMemory(), takesJobs),
        Capacity.of(gpus(offered.gres()), gpus(held), takesJobs),
        offered.gres().amounts().keySet().stream()
            .filter(kind -> GresKind.isGpu(kind.name()) && kind.type() != null)
            .map(GresKind::type)
            .toList(),
        info.reason());
  }

  static long gpus(Gres gres) {
    return GresCounts.of(gres).entrySet().stream()
        .filter(count -> GresKind.isGpu(count.getKey().name()))
        .mapToLong(Map.Entry::getValue)
        .sum();
  }
}
