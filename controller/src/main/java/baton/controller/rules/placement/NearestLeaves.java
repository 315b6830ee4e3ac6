package baton.controller.rules.placement;

import baton.controller.model.topology.SwitchTree;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Release;
import java.util.Arrays;
import java.util.BitSet;

/**
 * Takes a shortlist's nodes leaf by leaf: first the leaves that the job uses already, then those
 * nearest to them. Of equally near leaves it takes the tightest that suffices, or else the largest.
 */
final class NearestLeaves {
  private static final int NONE = -1;

  private final SwitchTree tree;
  private final boolean countsRemainder;
  private final Demand<?> demand;
  private final Shortlist<?> list;
  private final int[] nodes;
  private final long[] cpus;

  /** The sum of each switch's hops to the switches in use. */
  private final int[] distances;

  /** What a switch must have to suffice, while the next leaf is chosen. */
  private int missingNodes;

  private long missingCpus;

  /**
   * @param cpus what each switch offers
   */
  NearestLeaves(
      SwitchTree tree, Release release, Demand<?> demand, Shortlist<?> list, long[] cpus) {
    this.tree = tree;
    this.countsRemainder = Behaviour.SWITCHES_FIT_BY_WHAT_IS_LEFT.in(release);
    this.demand = demand;
    this.list = list;
    this.nodes = list.nodesByUnit();
    this.cpus = cpus;
    this.distances = new int[nodes.length];
    for (int place : demand.required()) {
      for (int unit : tree.index().unitsOf(place)) {
        nodes[unit]++;
      }
    }
  }

  void takeFrom(int[] leaves) {
    BitSet used = tree.index().unitsOf(demand.taken().keySet());
    for (int unit = used.nextSetBit(0); unit >= 0; unit = used.nextSetBit(unit + 1)) {
      use(unit);
    }
    while (!demand.isDone()) {
      missingNodes = demand.missingNodes();
      missingCpus = countsRemainder ? demand.missingCpus() : 0;
      int best = NONE;
      for (int leaf : leaves) {
        if (nodes[leaf] > 0 && (best == NONE || beats(leaf, best))) {
          best = leaf;
        }
      }
      if (best == NONE) {
        return;
      }
      use(best);
    }
  }

  private void use(int unit) {
    if (tree.links().level(unit) == 0) {
      int taken = list.takeFrom(unit);
      for (int up = parent(unit); countsRemainder && up != SwitchTree.NO_PARENT; up = parent(up)) {
        nodes[up] -= taken;
      }
      nodes[unit] = 0;
    }
    if (!demand.isDone()) {
      int[] hops = tree.links().hopsFrom(unit);
      Arrays.setAll(distances, other -> distances[other] + hops[other]);
    }
  }

  /** If neither leaf suffices, their ancestors compete instead. This is no total order. */
  private boolean beats(int leaf, int best) {
    if (distances[leaf] > distances[best]) {
      return false;
    }
    int own = leaf;
    int rival = best;
    while (!suffices(own) && !suffices(rival) && haveDifferentParents(own, rival)) {
      own = parent(own);
      rival = parent(rival);
    }
    if (distances[leaf] == distances[best]) {
      return compareFit(own, rival) < 0;
    }
    return countsRemainder ? suffices(own) : compareFit(own, rival) <= 0;
  }

  /** Negative if the first switch fits better. */
  private int compareFit(int own, int rival) {
    boolean suffices = suffices(own);
    if (suffices != suffices(rival)) {
      return suffices ? -1 : 1;
    }
    int surplus = nodes[own] - nodes[rival];
    if (surplus == 0) {
      return tree.links().level(own) - tree.links().level(rival);
    }
    return suffices ? surplus : -surplus;
  }

  private boolean suffices(int unit) {
    return nodes[unit] >= missingNodes && cpus[unit] >= missingCpus;
  }

  private boolean haveDifferentParents(int one, int other) {
    return parent(one) != parent(other)
        && parent(one) != SwitchTree.NO_PARENT
        && parent(other) != SwitchTree.NO_PARENT;
  }

  private int parent(int unit) {
    return tree.switches().get(unit).parent();
  }
}
