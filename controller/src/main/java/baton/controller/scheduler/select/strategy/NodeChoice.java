package baton.controller.scheduler.select.strategy;

import baton.controller.rules.placement.SmallNodes;
import java.util.List;
import java.util.Map;

/** Chooses a job's nodes: runs a {@link SelectionStrategy} until the {@link Tally} is met. */
public final class NodeChoice {
  private final SelectionStrategy strategy;
  private final Tally tally;

  public NodeChoice(SelectionStrategy strategy, Tally tally) {
    this.strategy = strategy;
    this.tally = tally;
  }

  /**
   * Chooses.
   *
   * @param offers in the cluster's node order
   * @return CPUs by place in the cluster; null if the offers do not suffice
   */
  public Map<Integer, Integer> choose(List<NodeOffer> offers) {
    if (offers.size() < tally.minNodes() || !offersRequired(offers)) {
      return null;
    }
    List<NodeOffer> rest = offers;
    while (rest != null && !attempt(rest)) {
      boolean retries =
          strategy.retriesWithoutSmallNodes() && offers.stream().noneMatch(NodeOffer::isNear);
      rest = retries ? SmallNodes.without(rest, tally.required(), tally.minNodes()) : null;
    }
    return rest == null ? null : tally.taken();
  }

  /**
   * Chooses among offers that stand already, for a request that only numbers matter of: no nodes
   * that it must have, nothing about which nodes stand together.
   *
   * @return CPUs by place in the cluster; null if the first choice of nodes does not do
   */
  public Map<Integer, Integer> choose(ConsecutiveNodeCache offers) {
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
