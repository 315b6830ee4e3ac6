package baton.controller.scheduler.select.strategy;

import baton.controller.rules.placement.Misfit;
import baton.controller.rules.placement.Placement;
import baton.controller.rules.placement.Supply;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Release;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Selects by a {@link Placement}. It remembers failures, so it serves one job. */
public final class TopologyStrategy implements SelectionStrategy {
  /** Beyond so many, {@link NodeChoice} drops all nodes of a size at once. */
  private static final int MOST_DROPPED = 32;

  private final Placement placement;
  private final SelectionStrategy outside;
  private final Release release;
  private Misfit first;
  private Misfit last;

  /**
   * @param outside applies if no offer is in the topology; null if the job then cannot start
   */
  public TopologyStrategy(Placement placement, SelectionStrategy outside, Release release) {
    this.placement = placement;
    this.outside = outside;
    this.release = release;
  }

  @Override
  public boolean select(Tally tally, List<NodeOffer> offers) {
    Supply<NodeOffer> supply = Supply.of(placement.units(), offers);
    last = null;
    if (outside != null && supply.isOutsideUnits()) {
      return outside.select(tally, offers);
    }
    last = place(tally, supply);
    first = first == null ? last : first;
    return last == null;
  }

  @Override
  public boolean selectCached(Tally tally, ConsecutiveNodeCache offers) {
    Supply<NodeOffer> supply = offers.supply(placement.units());
    if (outside != null && supply.isOutsideUnits()) {
      return outside.selectCached(tally, offers);
    }
    try {
      return place(tally, supply) == null;
    } finally {
      supply.restore(0);
    }
  }

  private Misfit place(Tally tally, Supply<NodeOffer> supply) {
    Misfit original = placement.place(tally, supply);
    Misfit misfit = original;
    int most = Behaviour.PLACEMENTS_DROP_ONE_NODE_AT_A_TIME.in(release) ? MOST_DROPPED : 0;
    for (int dropped = 0;
        dropped < most && misfit != null && misfit.blamesSmallNodes();
        dropped++) {
      Optional<NodeOffer> smallest =
          tally.taken().keySet().stream()
              .sorted()
              .map(supply::at)
              .filter(offer -> !tally.isRequired(offer))
              .min(Comparator.comparingInt(NodeOffer::cpus));
      if (smallest.isEmpty()) {
        break;
      }
      supply.restore(dropped);
      supply.hide(smallest.get().index());
      tally.begin();
      misfit = placement.place(tally, supply);
    }
    return misfit == null ? null : original;
  }

  @Override
  public boolean retriesWithoutSmallNodes() {
    return last == null || last.blamesSmallNodes();
  }

  @Override
  public Misfit misfit() {
    return first;
  }
}
