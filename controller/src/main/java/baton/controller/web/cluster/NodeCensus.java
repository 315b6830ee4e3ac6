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
import baton.controller.query.Requester;
import baton.controller.query.tally.JobSum;
import baton.controller.query.tally.NodeCache;
import baton.controller.rules.gres.GresCounts;
import baton.controller.rules.node.NodeLifecycle;
import baton.protocol.message.NodeInfo;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** The rows of all nodes in one state, as an operator sees them. Immutable. */
final class NodeCensus {
  static final NodeCensus NONE = new NodeCensus(NodeCache.empty(), ReservedNow.NOTHING);

  private final NodeCache<NodeRow> rows;
  private final ReservedNow reserved;

  private NodeCensus(NodeCache<NodeRow> rows, ReservedNow reserved) {
    this.reserved = reserved;
    this.rows = rows;
  }

  /** The census of another state. It keeps the rows of nodes that have not changed. */
  NodeCensus next(ClusterState state, Requester operator, Failures failures) {
    ReservedNow now = ReservedNow.of(state);
    NodeCache<NodeRow> known = now.equals(reserved) ? rows : NodeCache.empty();
    return new NodeCensus(
        known.next(
            state,
            operator,
            failures,
            (place, source, info) -> row(state, now, source.node(), info)),
        now);
  }

  /** The row at a place, without its partitions; null where sinfo shows no node. */
  NodeRow at(int place) {
    return rows.at(place);
  }

  static NodeRow row(ClusterState state, ReservedNow reserved, Node node, NodeInfo info) {
    boolean available = NodeLifecycle.isAvailable(state, node);
    boolean takesJobs = available && !reserved.wholeNodes().contains(node.name());
    Resources offered = NodeResources.offeredBy(node);
    List<Holding> holdings = state.holdingsOn(node.name());
    Gres held = Holding.gresOf(holdings);
    return new NodeRow(
        node.name().value(),
        NodeCondition.of(info, available).word(),
        Arrays.stream(NodeFlag.values())
            .filter(flag -> flag.isIn(info.nodeState()))
            .map(flag -> flag.name().toLowerCase(Locale.ROOT))
            .toList(),
        List.of(),
        Capacity.of(info.effectiveCpus(), info.allocatedCpus(), takesJobs)
            .reserving(reserved.idleCpus(node, holdings)),
        Capacity.of(offered.memoryMiB(), info.allocatedMemory(), takesJobs),
        Capacity.of(gpus(offered.gres()), gpus(held), takesJobs)
            .reserving(reserved.idleGpus(node, holdings) + gpus(offered.gres().barredBy(held))),
        offered.gres().amounts().keySet().stream()
            .filter(kind -> GresKind.isGpu(kind.name()) && kind.type() != null)
            .map(GresKind::type)
            .toList(),
        info.reason());
  }

  static long gpus(Gres gres) {
    return JobSum.gpus(GresCounts.of(gres));
  }
}
