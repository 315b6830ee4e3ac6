package baton.controller.rules.placement;

import baton.controller.model.topology.UnitIndex;

/** Takes nodes that are close to each other in a topology. */
public interface Placement {
  UnitIndex units();

  /**
   * Takes nodes into an empty demand. It may leave nodes hidden in the supply.
   *
   * @param supply includes all required nodes
   * @return null on success
   */
  <C extends Candidate> Misfit place(Demand<C> demand, Supply<C> supply);
}
