package baton.controller.scheduler.select;

import java.util.List;
import java.util.Map;

/** Chooses a job's nodes: runs a {@link SelectionStrategy} until the {@link Tally} is met. */
final class NodeChoice {
  private final SelectionStrategy strategy;
  private final Tally tally;

  NodeChoice(SelectionStrategy strategy, Tally tally) {
    this.strategy = strategy;
    this.tally = tally;
  }

  /**
   * Chooses.
   *
   * @param offers in the cluster's node order
   * @return CPUs by place in the cluster; null if the offers do not suffice
   */
  Map<Integer, Integer> choose(List<NodeOffer> offers) {
    if (offers.size() < tally.minNodes() || !offersRequired(offers)) {
      return null;
    }
    if (attempt(offers)) {
      return tally.taken();
    }
    if (!strategy.retriesWithoutSmallNodes() || offers.stream().anyMatch(NodeOffer::isNear)) {
      return null;
    }
    // Without its smallest nodes a set may still do: the rest fill up less quickly.
    int most = offers.stream().mapToInt(NodeOffer::cpus).max().orElse(0);
    List<NodeOffer> rest = offers;
    for (int size = 1; size < most && rest.size() > tally.minNodes(); size++) {
      int least = size;
      List<NodeOffer> larger =
          rest.stream().filter(offer -> offer.cpus() > least || tally.isRequired(offer)).toList();
      if (larger.size() < tally.minNodes()) {
        return null;
      }
      if (larger.size() != rest.size() && attempt(larger)) {
        return tally.taken();
      }
      rest = larger;
    }
    return null;
  }

  /**
   * Chooses among offers that stand already, for a request that only numbers matter of: no nodes
   * that it must have, nothing about which nodes stand together.
   *
   * @return CPUs by place in the cluster; null if the first choice of nodes does not do
   */
  Map<Integer, Integer> choose(ConsecutiveNodeCache offers) {
    tally.begin();
    return strategy.selectCached(tally, offers) && tally.taken().size() >= tally.minNodes()
        ? tally.taken()
        : null;
  }

  private boolean offersRequired(List<NodeOffer> offers) {
    return tally.required().isEmpty()
        || offers.stream().filter(offer -> tally.isRequired(offer)).count()
            == tally.required().size();
  }

  private boolean attempt(List<NodeOffer> offers) {
    tally.begin();
    return tally.required().size() <= tally.maxNodes() && strategy.select(tally, offers);
  }
}
