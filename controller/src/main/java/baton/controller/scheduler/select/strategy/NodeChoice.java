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
    while (rest != null && !findsCpus(rest)) {
      rest = mayRetry(rest) ? withMoreDevices(rest) : null;
    }
    return rest == null ? null : tally.taken();
  }

  private boolean findsCpus(List<NodeOffer> offers) {
    List<NodeOffer> rest = offers;
    while (rest != null && !attempt(rest)) {
      rest =
          mayRetry(offers)
              ? SmallNodes.without(rest, NodeOffer::cpus, tally.required(), tally.minNodes())
              : null;
    }
    return rest != null;
  }

  private boolean mayRetry(List<NodeOffer> offers) {
    return strategy.retriesWithoutSmallNodes() && offers.stream().noneMatch(NodeOffer::isNear);
  }

  /**
   * Light nodes with few devices can use up the job's node limit; null if that is not the cause.
   */
  private List<NodeOffer> withMoreDevices(List<NodeOffer> offers) {
    GresQuota gres = tally.gres();
    return gres.isNone() || !gres.fitsLargest(offers, tally.maxNodes())
        ? null
        : SmallNodes.without(offers, gres::offeredBy, tally.required(), tally.maxNodes());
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
