package baton.controller.rules.placement;

import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Set;

/** A job that reaches its node limit before it has its CPUs may fit without the smallest nodes. */
public final class SmallNodes {
  private SmallNodes() {}

  /**
   * Drops the nodes with the fewest CPUs, from the first, but keeps {@code minNodes}.
   *
   * @return null if none can go, or all are alike
   */
  public static <C extends Candidate> List<C> without(
      List<C> nodes, Set<Integer> required, int minNodes) {
    IntSummaryStatistics cpus =
        nodes.stream()
            .filter(node -> !required.contains(node.index()))
            .mapToInt(Candidate::cpus)
            .summaryStatistics();
    int spare = nodes.size() - minNodes;
    if (spare <= 0 || cpus.getMin() >= cpus.getMax()) {
      return null;
    }
    List<C> rest = new ArrayList<>();
    for (C node : nodes) {
      if (spare > 0 && node.cpus() == cpus.getMin() && !required.contains(node.index())) {
        spare--;
      } else {
        rest.add(node);
      }
    }
    return rest;
  }
}
