package baton.controller.leader;

import baton.controller.clock.TimeSource;
import baton.controller.clock.Worker;
import baton.controller.journal.ClusterLog;
import baton.controller.model.Node;
import baton.controller.model.NodeState;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.node.NodeLifecycle;
import java.time.Duration;
import java.time.Instant;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers leadership when most nodes are unreachable. This controller may be isolated or unable
 * to resolve their addresses, and after SlurmdTimeout it would set them DOWN and lose their jobs.
 *
 * <p>The next leader asks them at once. If they are silent to that one as well, the nodes are at
 * fault, and the lead stays: only silence that began under this leader counts.
 */
public final class NodeReachabilityWatch implements Worker {
  private static final Logger LOG = LoggerFactory.getLogger(NodeReachabilityWatch.class);
  private static final long ROUND_NANOS = Duration.ofSeconds(2).toNanos();

  private static final long AGAIN_NANOS = Duration.ofMinutes(1).toNanos();

  private final ClusterLog log;
  private final TimeSource time;
  private final Runnable handOver;
  private long roundNanos;

  /** Since when this controller leads; null while it does not. */
  private Instant since;

  /**
   * @param handOver hands the lead to another member, if there is one; may block for seconds
   */
  public NodeReachabilityWatch(ClusterLog log, TimeSource time, Runnable handOver) {
    this.log = log;
    this.time = time;
    this.handOver = handOver;
    this.roundNanos = time.monotonicNanos();
  }

  @Override
  public String roleName() {
    return "sight-watch";
  }

  @Override
  public int doWork() {
    if (!log.isLeader()) {
      since = null;
      return 0;
    }
    if (since == null) {
      since = log.now();
    }
    long now = time.monotonicNanos();
    if (now - roundNanos < 0) {
      return 0;
    }
    roundNanos = now + ROUND_NANOS;
    int known = 0;
    int lost = 0;
    for (Node node : log.state().nodes().values()) {
      if (!NodeLifecycle.isDown(node) && node.baseState() != NodeState.UNKNOWN) {
        known++;
        lost += isLost(node) ? 1 : 0;
      }
    }
    if (2 * lost > known) {
      LOG.warn(
          "{} of {} nodes are unreachable from this controller: requesting a failover",
          lost,
          known);
      handOver.run();
      roundNanos = now + AGAIN_NANOS; // there may be none that can
      return 1;
    }
    return 0;
  }

  private boolean isLost(Node node) {
    return NodeLifecycle.has(node, NodeFlag.NO_RESPOND)
        && node.silentSince() != null
        && node.silentSince().isAfter(since);
  }
}
