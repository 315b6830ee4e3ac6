package baton.controller.web.cluster;

import baton.controller.model.NodeState;
import baton.controller.model.flag.NodeFlag;
import baton.protocol.message.NodeInfo;
import java.util.Locale;

/** A node's state and flags in one word. Where several apply, the one that needs attention wins. */
enum NodeCondition {
  IDLE,
  MIXED,
  ALLOCATED,
  COMPLETING,
  RESERVED,
  POWERED_DOWN,
  DRAINING,
  DRAINED,
  /** Not down or drained, but silent, rebooting or powering down. */
  UNAVAILABLE,
  DOWN;

  private final String word = name().toLowerCase(Locale.ROOT);

  /** As the API spells it. */
  String word() {
    return word;
  }

  static NodeCondition of(NodeInfo node, boolean available) {
    long state = node.nodeState();
    long base = state & NodeFlag.BASE_STATE;
    boolean busy = base == NodeState.ALLOCATED.value();
    boolean completing = NodeFlag.COMPLETING.isIn(state);
    if (base == NodeState.DOWN.value()) {
      return DOWN;
    }
    if (NodeFlag.DRAIN.isIn(state) || NodeFlag.FAIL.isIn(state)) {
      return busy || completing ? DRAINING : DRAINED;
    }
    if (!available) {
      return UNAVAILABLE;
    }
    if (busy) {
      return node.allocatedCpus() < node.effectiveCpus() ? MIXED : ALLOCATED;
    }
    if (completing) {
      return COMPLETING;
    }
    if (NodeFlag.RESERVED.isIn(state)) {
      return RESERVED;
    }
    return NodeFlag.POWERED_DOWN.isIn(state) ? POWERED_DOWN : IDLE;
  }
}
