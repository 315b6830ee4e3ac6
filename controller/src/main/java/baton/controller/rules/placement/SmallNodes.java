package baton.controller.rules.placement;

import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Set;
import java.util.function.ToLongFunction;

/**
 * A job that reaches its node limit before it has its CPUs or devices may fit without the smallest
 * nodes.
 */
public final class SmallNodes {
  private SmallNodes() {}

  /**
   * Drops the nodes of the lowest size, from the first, but keeps {@code kept} nodes.
   *
   * @return null if none can go, or all are alike
   */
  public static <C extends Candidate> List<C> without(
      List<C> nodes, ToLongFunction<C> size, Set<Integer> required, int kept) {
    LongSummaryStatistics sizes =
        nodes.stream()
            .filter(node -> !required.contains(node.index()))
            .mapToLong(size)
            .summaryStatistics();
    int spare = nodes.size() - kept;
    if (spare <= 0 || sizes.getMin() >= sizes.getMax()) {
      return null;
    }
    List<C> rest = new ArrayList<>();
    for (C node : nodes) {
      if (spare > 0
          && size.applyAsLong(node) == sizes.getMin()
          && !required.contains(node.index())) {
        spare--;
      } else {
        rest.add(node);
      }
    }
    return rest;
  }
}
