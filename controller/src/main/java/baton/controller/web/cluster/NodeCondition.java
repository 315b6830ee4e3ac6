package baton.controller.web.cluster;

import baton.controller.model.NodeState;
import baton.controller.model.flag.NodeFlag;
import baton.controller.query.NodeAnswers;
import baton.controller.query.tally.NodeStanding;
import baton.protocol.message.NodeInfo;
import java.util.Locale;

/** The API's word for a {@link NodeStanding}. It has fewer words, and an outage hides the rest. */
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

  /** In sinfo's word these hide a drain or a reservation. The API shows them apart. */
  private static final long SHOWN_APART =
      NodeFlag.INVALID_REGISTRATION.bit()
          | NodeFlag.MAINTENANCE.bit()
          | NodeFlag.REBOOT_REQUESTED.bit()
          | NodeFlag.REBOOT_ISSUED.bit()
          | NodeFlag.POWERING_UP.bit()
          | NodeFlag.POWERING_DOWN.bit()
          | NodeFlag.POWERED_DOWN.bit()
          | NodeFlag.POWER_DOWN.bit()
          | NodeFlag.NO_RESPOND.bit();

  private final String word = name().toLowerCase(Locale.ROOT);

  /** As the API spells it. */
  String word() {
    return word;
  }

  static NodeCondition of(NodeInfo node, boolean available) {
    NodeState base = NodeAnswers.baseOf(node);
    if (base == NodeState.DOWN) {
      return DOWN;
    }
    NodeCondition condition =
        switch (NodeStanding.of(base, node.nodeState() & ~SHOWN_APART)) {
          case DRAINED, FAIL -> DRAINED;
          case DRAINING, FAILING -> DRAINING;
          case ALLOCATED -> ALLOCATED;
          case MIXED -> MIXED;
          case COMPLETING -> COMPLETING;
          case RESERVED -> RESERVED;
          case IDLE, PLANNED, BLOCKED ->
              NodeFlag.POWERED_DOWN.isIn(node.nodeState()) ? POWERED_DOWN : IDLE;
          case DOWN, FUTURE, INVAL, MAINT, REBOOT, UNKNOWN -> UNAVAILABLE;
        };
    return available || condition == DRAINED || condition == DRAINING ? condition : UNAVAILABLE;
  }
}
