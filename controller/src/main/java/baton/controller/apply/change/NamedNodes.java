package baton.controller.apply.change;

import baton.controller.model.JobRequest;
import baton.controller.model.NodeName;
import baton.controller.model.NodeOrder;
import baton.controller.rules.node.NodeLists;
import baton.controller.rules.placement.ArbitraryLayout;
import baton.protocol.error.SlurmError;
import baton.protocol.type.HostList;
import baton.protocol.type.HostListException;
import java.util.IntSummaryStatistics;
import java.util.List;

/** Lists of nodes as users write them. */
public final class NamedNodes {
  private NamedNodes() {}

  public static SlurmError known(Change change, String expression) {
    if (expression == null) {
      return null;
    }
    HostList list = hosts(expression);
    if (list == null) {
      return SlurmError.ESLURM_INVALID_NODE_NAME;
    }
    for (String host : list) {
      if (change.node(NodeName.of(host)) == null) {
        return SlurmError.ESLURM_INVALID_NODE_NAME;
      }
    }
    return null;
  }

  /** The hosts of an expression once each, in order; what is no expression is left as it is. */
  public static String normal(String expression) {
    HostList list = expression == null ? null : hosts(expression);
    return list == null ? expression : list.unique().ranged();
  }

  /** The hosts of an expression; null if it is none. */
  public static HostList hosts(String expression) {
    try {
      return HostList.parse(expression);
    } catch (HostListException notAHostList) {
      return null;
    }
  }

  /** With --contiguous, a list of nodes also names those between its first and its last. */
  public static JobRequest withoutGaps(Change change, JobRequest asked) {
    if (!asked.contiguous()
        || asked.requiredNodes() == null
        || ArbitraryLayout.isAskedBy(asked)
        || !change.follows(FitRule.CONTIGUOUS_JOBS_HAVE_NO_GAPS)) {
      return asked;
    }
    NodeOrder order = change.state().order();
    IntSummaryStatistics places =
        hosts(asked.requiredNodes()).unique().hosts().stream()
            .mapToInt(host -> order.indexOf(NodeName.of(host)))
            .summaryStatistics();
    if (places.getCount() == 0
        || places.getMin() < 0
        || places.getMax() - places.getMin() < places.getCount()) {
      return asked;
    }
    List<NodeName> filled = order.names().subList(places.getMin(), places.getMax() + 1);
    return asked.toBuilder()
        .requiredNodes(NodeLists.text(order, filled))
        .writtenNodes(normal(asked.requiredNodes()))
        .build();
  }
}
