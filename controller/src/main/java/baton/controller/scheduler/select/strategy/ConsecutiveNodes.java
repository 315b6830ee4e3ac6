package baton.controller.scheduler.select.strategy;

import java.util.List;
import java.util.function.Predicate;

/** Nodes next to each other, of one weight, that can give a job something. */
class ConsecutiveNodes {
  /** A run whose first node is still to come may be of any weight. */
  static final long UNSET = -1;

  /** In the cluster's node order. */
  final List<NodeOffer> members;

  /** The first node that stands among them and was taken already; -1 for none. */
  int firstRequired = -1;

  /** What they offer together. */
  long cpus;

  long weight = UNSET;

  ConsecutiveNodes(List<NodeOffer> members) {
    this.members = members;
  }

  /** The first node that offers as much and fits; null if none does. */
  NodeOffer first(long least, Predicate<NodeOffer> fits) {
    for (NodeOffer offer : members) {
      if (offer.cpus() >= least && fits.test(offer)) {
        return offer;
      }
    }
    return null;
  }

  /** The smallest node that offers as much and fits, and of equals the first; null if none does. */
  NodeOffer smallest(long least, Predicate<NodeOffer> fits) {
    NodeOffer best = null;
    for (NodeOffer offer : members) {
      if (offer.cpus() >= least
          && (best == null || offer.cpus() < best.cpus())
          && fits.test(offer)) {
        best = offer;
      }
    }
    return best;
  }
}
