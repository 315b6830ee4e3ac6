package baton.controller.web.metrics;

import baton.controller.query.tally.NodeFigures;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** A histogram of how long nodes stayed in a condition. A spell counts when it ends. */
final class Spells {
  /** soperator's bounds, in seconds: from half a minute to 30 days. */
  private static final List<Long> BOUNDS =
      List.of(
          30L,
          60L,
          300L,
          600L,
          1800L,
          3600L,
          7200L,
          14_400L,
          28_800L,
          43_200L,
          86_400L,
          172_800L,
          259_200L,
          604_800L,
          1_209_600L,
          2_592_000L);

  private final String name;
  private final Predicate<NodeFigures> condition;
  private final Map<String, Instant> began = new HashMap<>();
  private final long[] atMost = new long[BOUNDS.size()];
  private long count;
  private double seconds;

  Spells(String name, Predicate<NodeFigures> condition) {
    this.name = name;
    this.condition = condition;
  }

  /** A spell whose beginning was not seen has no known length, and is left out. */
  void observe(NodeFigures before, NodeFigures node, Instant now) {
    if (condition.test(node)) {
      if (!condition.test(before)) {
        began.put(node.name(), now);
      }
      return;
    }
    Instant start = began.remove(node.name());
    if (start != null) {
      double length = NodeHistory.seconds(start, now);
      count++;
      seconds += length;
      for (int i = 0; i < atMost.length; i++) {
        atMost[i] += length <= (double) BOUNDS.get(i) ? 1 : 0;
      }
    }
  }

  /** Forgets the open spells of all other nodes. */
  void keepOnly(Set<String> nodes) {
    began.keySet().retainAll(nodes);
  }

  void write(Exposition out) {
    for (int i = 0; i < atMost.length; i++) {
      out.histogram(name, "_bucket", Labels.of("le", BOUNDS.get(i).toString()), (double) atMost[i]);
    }
    out.histogram(name, "_bucket", Labels.of("le", "+Inf"), (double) count);
    out.histogram(name, "_sum", Labels.NONE, seconds);
    out.histogram(name, "_count", Labels.NONE, (double) count);
  }
}
