package baton.controller.scheduler.select;

import baton.controller.model.Node;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Groups nodes of equal hardware, features and weight, as a NodeName line does. Lives within one
 * planning, and does no work unless select/linear asks.
 */
final class LinearNodeSets {
  private static final Key ANY_SET = new Key(0, Set.of());

  private final PlannedNodes nodes;
  private final Map<Boolean, List<BitSet>> steps = new HashMap<>();

  private record Key(int kind, Set<String> features) {}

  LinearNodeSets(PlannedNodes nodes) {
    this.nodes = nodes;
  }

  /** Makes all nodes one step, whatever their weights. */
  void merge() {
    steps.put(false, oneStep());
    steps.put(true, oneStep());
  }

  List<BitSet> oneStep() {
    BitSet all = new BitSet();
    all.set(0, nodes.count());
    return List.of(all);
  }

  /**
   * The nodes that each step adds to a job's candidates, the lightest first.
   *
   * @param wholeWeights whether the sets of one weight come in one step
   */
  List<BitSet> steps(boolean wholeWeights) {
    return steps.computeIfAbsent(wholeWeights, this::findSteps);
  }

  private List<BitSet> findSteps(boolean wholeWeights) {
    Map<Long, Map<Key, BitSet>> byWeight = new TreeMap<>();
    for (int place = 0; place < nodes.count(); place++) {
      Node node = nodes.at(place);
      if (node != null) {
        Key key = wholeWeights ? ANY_SET : new Key(nodes.kindOf(place), nodes.featuresOf(node));
        byWeight
            .computeIfAbsent(nodes.weighed.at(place).weight(), any -> new LinkedHashMap<>())
            .computeIfAbsent(key, any -> new BitSet())
            .set(place);
      }
    }
    return byWeight.values().stream().flatMap(sets -> sets.values().stream()).toList();
  }
}
