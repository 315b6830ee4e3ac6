package baton.controller.scheduler.select;

import baton.controller.model.resource.Resources;
import baton.controller.scheduler.profile.NodeDemand;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;

/**
 * Rules out the nodes that are full now under gang scheduling. The resource profile cannot, because
 * it does not know which cores a job may overlap. Lives within one plan, where room only shrinks.
 */
final class GangRoom {
  /** Each takes 8 bytes for every node. */
  private static final int MOST_VIEWS = 128;

  /** The key is null for selections that overlap nothing. */
  private final Map<Overlap.Key, View> views = new HashMap<>();

  private static final class View {
    final BitSet current = new BitSet();
    final BitSet full = new BitSet();
    final long[] freeMiB;

    View(int nodes) {
      freeMiB = new long[nodes];
    }
  }

  /** Notes that the plan starts a job on a node. */
  void taken(int place) {
    views.values().forEach(view -> view.current.clear(place));
  }

  /** Removes the nodes that have no core, or too little memory, for a job that starts now. */
  void removeFull(BitSet places, NodePool pool, NodeDemand need) {
    if (views.size() > MOST_VIEWS) {
      views.clear();
    }
    PlannedNodes nodes = pool.nodes();
    View view = views.computeIfAbsent(pool.overlapKey(), key -> new View(nodes.count()));
    NodePool present = pool.atThisMoment();
    places.andNot(view.full);
    for (int place = places.nextSetBit(0); place >= 0; place = places.nextSetBit(place + 1)) {
      if (!view.current.get(place)) {
        Resources free = nodes.offeredBy(place);
        for (Occupation obstacle : present.obstaclesOn(place)) {
          free = present.concerns(obstacle) ? free.minus(obstacle.taken()) : free;
        }
        view.full.set(place, free.cores().cardinality() == 0);
        view.freeMiB[place] = Math.max(0, free.memoryMiB());
        view.current.set(place);
      }
      if (view.full.get(place)
          || view.freeMiB[place] < need.memoryOf(nodes.offeredBy(place).memoryMiB())) {
        places.clear(place);
      }
    }
  }
}
