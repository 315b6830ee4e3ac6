package baton.controller.scheduler.select;

import baton.controller.model.Node;
import baton.controller.scheduler.profile.ResourceProfile;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Groups nodes of equal hardware, features and weight, as a NodeName line does. Lives within one
 * planning, and does no work unless select/linear asks.
 */
final class LinearNodeSets {
  private final PlannedNodes nodes;
  private final Map<ResourceProfile.Region, Boolean> uniform = new HashMap<>();
  private int[] sets;

  private record Key(int kind, Set<String> features, long weight) {}

  LinearNodeSets(PlannedNodes nodes) {
    this.nodes = nodes;
  }

  /** The number of a node's set. Sets are numbered in the order of their first nodes. */
  int of(int place) {
    if (sets == null) {
      sets = new int[nodes.count()];
      Map<Key, Integer> known = new HashMap<>();
      for (int i = 0; i < sets.length; i++) {
        Node node = nodes.at(i);
        if (node != null) {
          Key key = new Key(nodes.kindOf(i), nodes.featuresOf(node), NodeOffer.weightOf(node));
          sets[i] = known.computeIfAbsent(key, any -> known.size());
        }
      }
    }
    return sets[place];
  }

  /** True if all nodes of a region are in one set. */
  boolean isUniform(ResourceProfile.Region region) {
    return uniform.computeIfAbsent(
        region, any -> region.nodes().stream().map(this::of).distinct().count() <= 1);
  }
}
