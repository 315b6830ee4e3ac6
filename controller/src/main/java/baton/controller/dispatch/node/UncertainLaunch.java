package baton.controller.dispatch.node;

import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.NodeName;
import baton.controller.model.NodeRegistration;
import baton.controller.rules.job.LateLaunch;
import baton.controller.rules.job.UnseenScript;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * About a launch of which nobody knows whether it arrived: looks for a sign of its script until it
 * cannot appear any more. For the dispatcher's thread alone.
 *
 * <p>A node that was stopped finds the launch in its socket when it goes on, so the time that a
 * script needs counts from when the node was heard, and the node's last word must be newer than the
 * end of that time (docs/engineer/slurmd-behaviour.md).
 */
final class UncertainLaunch {
  private static final long ASK_NANOS = Duration.ofSeconds(5).toNanos();
  private static final long LAST_WORD_NANOS = Duration.ofSeconds(2).toNanos();

  private final NodeName node;
  private final Consumer<NodeName> askNode;
  private NodeRegistration shown;
  private boolean heard;
  private boolean lastCalled;
  private long lostNanos;
  private long nextNanos;

  /**
   * Begins to look.
   *
   * @param lostNanos when the script must have appeared, in nanoseconds of the monotonic clock
   */
  UncertainLaunch(ClusterState state, NodeName node, Consumer<NodeName> askNode, long lostNanos) {
    this.node = node;
    this.askNode = askNode;
    this.lostNanos = lostNanos;
    this.shown = JobGoneCheck.lastWord(state, node);
  }

  /** How long after its launch a script may appear, as long as the node is well. */
  static Duration longest(ClusterConfig config) {
    return UnseenScript.preparation(config).plus(LateLaunch.latest(config));
  }

  /** True when the script will not appear any more; until then, asks the node what it runs. */
  boolean isOver(ClusterState state, long now) {
    NodeRegistration last = JobGoneCheck.lastWord(state, node);
    boolean spoke = !Objects.equals(last, shown);
    if (!heard && spoke) {
      heard = true;
      lostNanos = Math.max(lostNanos, now + UnseenScript.preparation(state.config()).toNanos());
    }
    if (!heard) {
      nextNanos = now + LAST_WORD_NANOS;
    } else if (lostNanos - now > 0) {
      nextNanos = Math.min(now + ASK_NANOS, lostNanos);
    } else if (lastCalled && spoke) {
      return true;
    } else {
      if (!lastCalled) {
        lastCalled = true;
        shown = last;
      }
      nextNanos = now + LAST_WORD_NANOS;
    }
    askNode.accept(node);
    return false;
  }

  /** When to look again, in nanoseconds of the monotonic clock. */
  long nextNanos() {
    return nextNanos;
  }
}
