package baton.controller.scheduler.select.strategy;

import baton.controller.model.ClusterState;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToDoubleFunction;

/**
 * Takes the required nodes, and then node after node in an order. Lighter nodes always come first.
 *
 * @param order a total order that depends only on the offers, so that a cache can keep it
 */
public record OrderedStrategy(Comparator<NodeOffer> order) implements SelectionStrategy {
  /** {@code --spread-job}. */
  public static final OrderedStrategy SPREAD = by(offer -> 0);

  /** pack_serial_at_end. */
  public static final OrderedStrategy FROM_THE_END = by(offer -> -offer.index());

  /** LLN: the largest share of free cores first. */
  public static final OrderedStrategy LEAST_LOADED =
      by(offer -> -offer.allCores().cardinality() / (double) offer.allCores().size());

  /** bf_busy_nodes: nodes that are idle now stay free for backfill. */
  public static OrderedStrategy busyFirst(ClusterState state) {
    return by(offer -> state.holdingsOn(offer.node().name()).isEmpty() ? 1 : 0);
  }

  private static OrderedStrategy by(ToDoubleFunction<NodeOffer> rank) {
    return new OrderedStrategy(
        Comparator.comparingLong(NodeOffer::weight)
            .thenComparingDouble(rank)
            .thenComparingInt(NodeOffer::index));
  }

  @Override
  public boolean select(Tally tally, List<NodeOffer> offers) {
    tally.takeRequired(offers);
    tally.takeInOrder(offers.stream().sorted(order).toList());
    return tally.hasMinimum();
  }

  @Override
  public boolean selectCached(Tally tally, ConsecutiveNodeCache offers) {
    tally.takeInOrder(offers.sorted(order));
    return tally.hasMinimum();
  }
}
