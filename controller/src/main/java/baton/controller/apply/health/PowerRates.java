package baton.controller.apply.health;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.NodeRule;
import baton.controller.model.ClusterFacts;
import baton.controller.model.ClusterState;
import baton.controller.model.Node;
import baton.controller.model.PowerMinute;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.node.NodeLifecycle;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** SuspendRate and ResumeRate. A node counts for a minute, even if it is done sooner. */
public final class PowerRates {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private PowerRates() {}

  /**
   * As many as a rate leaves, after those of the last minute.
   *
   * @param motion POWERING_DOWN or POWERING_UP
   */
  public static List<Node> atMost(
      List<Node> some, int rate, ClusterState state, NodeFlag motion, Instant now) {
    if (rate == 0 || some.isEmpty()) {
      return some;
    }
    long moving =
        state.nodes().values().stream()
            .filter(node -> NodeLifecycle.has(node, motion) && node.powerTime() != null)
            .filter(node -> isRecent(node.powerTime(), now))
            .count();
    ClusterFacts facts = state.facts();
    PowerMinute minute =
        motion == NodeFlag.POWERING_UP ? facts.resumeMinute() : facts.suspendMinute();
    long recent = Math.max(moving, current(minute, now).nodes());
    return some.subList(0, (int) Math.min(some.size(), Math.max(0, rate - recent)));
  }

  /** Counts the nodes that have just begun to power down, and up. */
  public static void count(Change change, int down, int up) {
    if (down + up > 0 && change.follows(NodeRule.POWER_RATES_COUNT_WHOLE_MINUTES)) {
      ClusterFacts facts = change.facts();
      change.put(
          facts.toBuilder()
              .suspendMinute(plus(facts.suspendMinute(), down, change.now()))
              .resumeMinute(plus(facts.resumeMinute(), up, change.now())));
    }
  }

  private static PowerMinute plus(PowerMinute last, int nodes, Instant now) {
    PowerMinute minute = current(last, now);
    return nodes == 0 ? last : minute.toBuilder().nodes(minute.nodes() + nodes).build();
  }

  private static PowerMinute current(PowerMinute last, Instant now) {
    return last != null && isRecent(last.start(), now)
        ? last
        : PowerMinute.builder().start(now).build();
  }

  private static boolean isRecent(Instant time, Instant now) {
    return time.plus(MINUTE).isAfter(now);
  }
}
