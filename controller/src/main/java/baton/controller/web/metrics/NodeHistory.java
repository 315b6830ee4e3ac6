package baton.controller.web.metrics;

import baton.controller.model.NodeState;
import baton.controller.model.flag.NodeFlag;
import baton.controller.query.tally.NodeFigures;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * soperator's counters of what happened to nodes. Like that exporter it compares each look with the
 * one before, so it costs nothing until it is scraped. For one thread.
 */
final class NodeHistory {
  /** After a longer pause, as on a follower that becomes leader, too much may have been missed. */
  private static final Duration LONGEST_GAP = Duration.ofMinutes(10);

  /** Of each counter. The series that has not grown for longest goes first. */
  private static final int MOST_SERIES = 30_000;

  private static final double MILLIS_PER_SECOND = 1e3;

  private final List<Spells> spells =
      List.of(
          new Spells("node_unavailability_duration_seconds", SoperatorFamily::isUnavailable),
          new Spells("node_draining_duration_seconds", NodeHistory::isDraining));
  private final Map<Labels, Double> fails = new LinkedHashMap<>();
  private final Map<Labels, Double> gpuSeconds = new LinkedHashMap<>();
  private Map<String, NodeFigures> seen = Map.of();
  private Instant seenAt = Instant.EPOCH;

  void observe(List<NodeFigures> nodes, Instant now) {
    if (now.isAfter(seenAt.plus(LONGEST_GAP))) {
      seen = Map.of();
      spells.forEach(one -> one.keepOnly(Set.of()));
    }
    Map<String, NodeFigures> next = new HashMap<>();
    for (NodeFigures node : nodes) {
      next.put(node.name(), node);
      NodeFigures before = seen.get(node.name());
      if (before != null) {
        compare(before, node, now);
      }
    }
    spells.forEach(one -> one.keepOnly(next.keySet()));
    seen = next;
    seenAt = now;
  }

  void write(Exposition out) {
    fails.forEach((labels, sum) -> out.counter("node_fails_total", labels, sum));
    gpuSeconds.forEach((labels, sum) -> out.counter("node_gpu_seconds_total", labels, sum));
    spells.forEach(one -> one.write(out));
  }

  /** Never negative, though the clock may be set back. */
  static double seconds(Instant from, Instant until) {
    return Math.max(0, Duration.between(from, until).toMillis()) / MILLIS_PER_SECOND;
  }

  private void compare(NodeFigures before, NodeFigures node, Instant now) {
    spells.forEach(one -> one.observe(before, node, now));
    if (hasFailed(node) && !hasFailed(before)) {
      String reason = BoundedNames.shortened(node.info().reason());
      add(fails, SoperatorFamily.stateLabels(node).and("reason", reason), 1);
    }
    if (node.gpus() > 0) {
      add(
          gpuSeconds,
          SoperatorFamily.stateLabels(node),
          (double) node.gpus() * seconds(seenAt, now));
    }
  }

  private static void add(Map<Labels, Double> counter, Labels labels, double amount) {
    Double sum = counter.remove(labels);
    counter.put(labels, sum == null ? amount : sum + amount);
    if (counter.size() > MOST_SERIES) {
      counter.remove(counter.keySet().iterator().next());
    }
  }

  private static boolean hasFailed(NodeFigures node) {
    return !node.takesJobs() && !SoperatorFamily.isSwitched(node);
  }

  private static boolean isDraining(NodeFigures node) {
    return node.has(NodeFlag.DRAIN)
        && (node.base() == NodeState.ALLOCATED || node.base() == NodeState.MIXED);
  }
}
