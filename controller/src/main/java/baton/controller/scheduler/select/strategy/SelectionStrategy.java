package baton.controller.scheduler.select.strategy;

import baton.controller.rules.placement.Misfit;
import java.util.List;

/** Decides which of the offered nodes a job takes. {@code SelectionStrategies} picks one. */
public interface SelectionStrategy {
  /**
   * Takes nodes into an empty tally, the required ones included.
   *
   * @param offers in the cluster's node order; all required nodes are among them
   * @return true if the job can start on the nodes taken
   */
  boolean select(Tally tally, List<NodeOffer> offers);

  /**
   * A shortcut for a job without required nodes, which avoids a pass over all offers. It must take
   * the same nodes as {@link #select}.
   *
   * @return false to leave the decision to {@link #select}
   */
  default boolean selectCached(Tally tally, ConsecutiveNodeCache offers) {
    return false;
  }

  /** Why a topology rejected the offers; null if none did. */
  default Misfit misfit() {
    return null;
  }

  /** Whether a failed selection is repeated without the nodes that offer the least. */
  default boolean retriesWithoutSmallNodes() {
    return true;
  }
}
