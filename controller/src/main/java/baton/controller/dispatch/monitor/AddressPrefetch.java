package baton.controller.dispatch.monitor;

import baton.controller.dispatch.node.NodeTargets;
import baton.controller.model.ClusterState;
import baton.controller.model.Node;
import baton.controller.model.NodeState;
import baton.controller.rules.node.NodeLifecycle;
import java.util.Collections;
import java.util.Iterator;

/**
 * Looks up the addresses of nodes, a few at a time, while a controller does not lead. After a
 * takeover or a failover it then reaches them even if DNS is slow or down. For one thread.
 */
final class AddressPrefetch {
  private static final int MOST_AT_A_TIME = 100;

  private final NodeTargets targets;
  private Iterator<Node> rest = Collections.emptyIterator();

  /** The node whose turn it is; null if that is the first of the rest. */
  private Node next;

  AddressPrefetch(NodeTargets targets) {
    this.targets = targets;
  }

  /** Goes on where the last call ended. Never blocks. */
  void advance(ClusterState state) {
    if (next == null && !rest.hasNext()) {
      rest = state.nodes().values().iterator();
    }
    for (int i = 0; i < MOST_AT_A_TIME && (next != null || rest.hasNext()); i++) {
      Node node = next == null ? rest.next() : next;
      boolean hasNoHost = node.baseState() == NodeState.FUTURE || NodeLifecycle.isOff(node);
      next = hasNoHost || targets.prefetch(node) ? null : node;
      if (next != null) {
        return;
      }
    }
  }
}
