package baton.importer;

import baton.controller.model.ClusterState;
import baton.controller.model.Holding;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.node.NodeLifecycle;
import baton.protocol.message.NodeInfo;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Which nodes were out of service, and why, as slurmctld showed it just before it ended without
 * saving. It saves what it finds out about nodes itself only every few minutes.
 */
final class QueriedNodes {
  private static final long DRAINED = NodeFlag.DRAIN.bit() | NodeFlag.FAIL.bit();

  /** Such a node is out of service until something is over, of which too little is shown. */
  private static final long IN_PASSING =
      NodeFlag.REBOOT_REQUESTED.bit()
          | NodeFlag.REBOOT_ISSUED.bit()
          | NodeFlag.POWER_DOWN.bit()
          | NodeFlag.POWER_DRAIN.bit()
          | NodeFlag.POWERING_DOWN.bit()
          | NodeFlag.INVALID_REGISTRATION.bit();

  private QueriedNodes() {}

  /** The state with these nodes as they were shown. */
  static ClusterState over(ClusterState saved, List<NodeInfo> shown) {
    Set<NodeName> held =
        saved.jobs().values().stream()
            .filter(JobLifecycle::isActive)
            .flatMap(job -> Holding.heldBy(job).stream())
            .map(share -> share.node())
            .collect(Collectors.toSet());
    ClusterState next = saved;
    for (NodeInfo one : shown) {
      boolean isNamed = one.nodeName() != null && !one.nodeName().isEmpty();
      Node node = isNamed ? saved.nodes().get(NodeName.of(one.nodeName())).orElse(null) : null;
      if (node != null && isPlain(node, one)) {
        next = next.with(as(one, node, held.contains(node.name())));
      }
    }
    return next;
  }

  private static boolean isPlain(Node node, NodeInfo shown) {
    return ((node.flags() | shown.nodeState()) & IN_PASSING) == 0
        && node.baseState() != NodeState.FUTURE
        && (shown.nodeState() & NodeFlag.BASE_STATE) != NodeState.FUTURE.value();
  }

  /**
   * A node that is taken over as down loses its saved jobs, which are then held. So one with jobs
   * is drained, and tells itself that they are gone; if it is silent, it is set down in time.
   */
  private static Node as(NodeInfo shown, Node node, boolean isHeld) {
    boolean isDown = (shown.nodeState() & NodeFlag.BASE_STATE) == NodeState.DOWN.value();
    long drained = shown.nodeState() & DRAINED;
    Node.Builder next = node.toBuilder();
    if (isDown && isHeld && !NodeLifecycle.isDown(node)) {
      if (drained == 0 && "Not responding".equals(shown.reason())) {
        return node;
      }
      drained |= NodeFlag.DRAIN.bit();
    } else if (isDown != NodeLifecycle.isDown(node)) {
      next.baseState(isDown ? NodeState.DOWN : NodeState.IDLE);
    }
    return next.flags((node.flags() & ~DRAINED) | drained)
        .reason(shown.reason())
        .reasonTime(time(shown.reasonTime()))
        .reasonUid(shown.reasonUserId())
        .resumeAfter(time(shown.resumeAfter()))
        .build();
  }

  private static Instant time(long seconds) {
    return seconds == 0 ? null : Instant.ofEpochSecond(seconds);
  }
}
