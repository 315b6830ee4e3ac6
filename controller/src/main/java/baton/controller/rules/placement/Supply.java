package baton.controller.rules.placement;

import baton.controller.model.topology.UnitIndex;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntFunction;

/**
 * The candidates of a placement, counted by weight and by switch or block. A plan keeps the counts
 * current from job to job, so a placement costs a pass over the units and not over the nodes.
 */
public final class Supply<C extends Candidate> {
  private final UnitIndex units;
  private final IntFunction<C> byPlace;
  private final Group all = new Group();
  private final NavigableMap<Long, Group> byWeight = new TreeMap<>();
  private final List<C> hidden = new ArrayList<>();

  /** Some of the candidates. It counts them on first use: every node may have its own weight. */
  final class Group {
    final BitSet places = new BitSet();
    private int[] nodes;
    private long[] cpus;

    /** Nodes by unit. */
    int[] nodes() {
      countOnce();
      return nodes;
    }

    /** CPUs by unit. */
    long[] cpus() {
      countOnce();
      return cpus;
    }

    private void countOnce() {
      if (nodes == null) {
        nodes = new int[units.size()];
        cpus = new long[units.size()];
        for (int at = places.nextSetBit(0); at >= 0; at = places.nextSetBit(at + 1)) {
          count(at(at), 1);
        }
      }
    }

    private void change(C node, int sign) {
      places.set(node.index(), sign > 0);
      if (nodes != null) {
        count(node, sign);
      }
    }

    private void count(C node, int sign) {
      for (int unit : units.unitsOf(node.index())) {
        nodes[unit] += sign;
        cpus[unit] += (long) sign * node.cpus();
      }
    }
  }

  /**
   * @param byPlace finds these candidates, and those that are added later
   */
  public Supply(UnitIndex units, List<C> candidates, IntFunction<C> byPlace) {
    this.units = units;
    this.byPlace = byPlace;
    all.countOnce();
    Group group = null;
    long weight = 0;
    for (C node : candidates) {
      // neighbours mostly have one weight, which saves the look-up
      if (group == null || node.weight() != weight) {
        weight = node.weight();
        group = byWeight.computeIfAbsent(weight, key -> new Group());
      }
      all.change(node, 1);
      group.change(node, 1);
    }
  }

  /** A supply of candidates that are in the cluster's node order. */
  public static <C extends Candidate> Supply<C> of(UnitIndex units, List<C> candidates) {
    int[] places = new int[candidates.size()];
    Arrays.setAll(places, i -> candidates.get(i).index());
    return new Supply<>(
        units, candidates, place -> candidates.get(Arrays.binarySearch(places, place)));
  }

  public void add(C node) {
    all.change(node, 1);
    byWeight.computeIfAbsent(node.weight(), weight -> new Group()).change(node, 1);
  }

  public void remove(C node) {
    all.change(node, -1);
    Group group = byWeight.get(node.weight());
    group.change(node, -1);
    if (group.places.isEmpty()) {
      byWeight.remove(node.weight());
    }
  }

  /** Removes a node until {@link #restore}, if it is there. */
  public void hide(int place) {
    if (all.places.get(place)) {
      hidden.add(at(place));
      remove(at(place));
    }
  }

  /** The number of hidden nodes. */
  public int mark() {
    return hidden.size();
  }

  /** Brings back the nodes that were hidden since the {@link #mark}. */
  public void restore(int mark) {
    while (hidden.size() > mark) {
      add(hidden.removeLast());
    }
  }

  public C at(int place) {
    return byPlace.apply(place);
  }

  /** True if no candidate is in any unit. */
  public boolean isOutsideUnits() {
    return Arrays.stream(all.nodes()).allMatch(count -> count == 0);
  }

  UnitIndex units() {
    return units;
  }

  Group all() {
    return all;
  }

  /** One group for each weight, the lightest first. */
  Collection<Group> groups() {
    return byWeight.size() == 1 ? List.of(all) : byWeight.values();
  }

  /** The lowest weight in each unit. It means nothing for a unit without candidates. */
  long[] lowestWeights() {
    long[] lowest = new long[units.size()];
    if (byWeight.size() > 1) {
      byWeight.descendingMap().forEach((weight, group) -> overwrite(lowest, weight, group));
    }
    return lowest;
  }

  private void overwrite(long[] byUnit, long weight, Group group) {
    if (group.places.cardinality() < byUnit.length) {
      for (int place : group.places.stream().toArray()) {
        for (int unit : units.unitsOf(place)) {
          byUnit[unit] = weight;
        }
      }
    } else {
      int[] nodes = group.nodes();
      Arrays.setAll(byUnit, unit -> nodes[unit] > 0 ? weight : byUnit[unit]);
    }
  }

  /** Gives the demand its required nodes, and hides them. */
  void takeRequired(Demand<C> demand) {
    for (int place : new TreeSet<>(demand.required())) {
      demand.take(at(place));
      hide(place);
    }
  }
}
