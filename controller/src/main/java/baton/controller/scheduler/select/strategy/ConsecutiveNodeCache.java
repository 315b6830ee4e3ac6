package baton.controller.scheduler.select.strategy;

import baton.controller.model.topology.UnitIndex;
import baton.controller.rules.placement.Supply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * What nodes offer to jobs that ask alike, with the runs that {@link NodeChoice} looks for. It is
 * kept from one such job to the next: a start changes the nodes that it takes, and no look at the
 * others is needed. Not for sharing.
 */
public final class ConsecutiveNodeCache {
  /** By the node's place in the cluster; null for one that has nothing to offer. */
  private final NodeOffer[] offers;

  /** Places of nodes that somebody has got something of since they were looked at. */
  private final BitSet stale = new BitSet();

  private final TreeMap<Integer, Stretch> runs = new TreeMap<>();

  /** Places of the nodes that offer so many CPUs. */
  private final TreeMap<Long, BitSet> bySize = new TreeMap<>();

  /** Other views of the offers, each kept current from its first use. */
  private final Map<Comparator<NodeOffer>, TreeSet<NodeOffer>> orders = new HashMap<>();

  private final IdentityHashMap<UnitIndex, Supply<NodeOffer>> supplies = new IdentityHashMap<>(1);

  /** A run without a gap. */
  private final class Stretch extends ConsecutiveNodes {
    private final int first;
    private final int end;

    Stretch(int first, int end, long cpus) {
      super(Arrays.asList(offers).subList(first, end));
      this.first = first;
      this.end = end;
      this.cpus = cpus;
      this.weight = offers[first].weight();
    }

    @Override
    NodeOffer first(long least, Predicate<NodeOffer> fits) {
      int found = end;
      for (BitSet places : bySize.tailMap(least, true).values()) {
        for (int at = places.nextSetBit(first);
            at >= 0 && at < found;
            at = places.nextSetBit(at + 1)) {
          found = fits.test(offers[at]) ? at : found;
        }
      }
      return found < end ? offers[found] : null;
    }

    @Override
    NodeOffer smallest(long least, Predicate<NodeOffer> fits) {
      for (BitSet places : bySize.tailMap(least, true).values()) {
        for (int at = places.nextSetBit(first);
            at >= 0 && at < end;
            at = places.nextSetBit(at + 1)) {
          if (fits.test(offers[at])) {
            return offers[at];
          }
        }
      }
      return null;
    }
  }

  /**
   * @param nodes how many there are in the cluster
   * @param found what some of them offer, in the cluster's node order
   */
  public ConsecutiveNodeCache(int nodes, List<NodeOffer> found) {
    offers = new NodeOffer[nodes];
    found.forEach(offer -> offers[offer.index()] = offer);
    found.forEach(offer -> places(offer).set(offer.index()));
    for (int first = 0; first < found.size(); ) {
      int last = first;
      long cpus = found.get(first).cpus();
      while (last + 1 < found.size() && isNext(found.get(last), found.get(last + 1))) {
        last++;
        cpus += found.get(last).cpus();
      }
      add(found.get(first).index(), found.get(last).index() + 1, cpus);
      first = last + 1;
    }
  }

  private static boolean isNext(NodeOffer one, NodeOffer other) {
    return other.index() == one.index() + 1 && other.weight() == one.weight();
  }

  private BitSet places(NodeOffer offer) {
    return bySize.computeIfAbsent((long) offer.cpus(), size -> new BitSet());
  }

  private void add(int first, int end, long cpus) {
    if (first < end) {
      runs.put(first, new Stretch(first, end, cpus));
    }
  }

  /** Somebody has got something of a node. */
  public void taken(int place) {
    stale.set(place);
  }

  /** Looks anew at nodes that somebody has got something of. */
  public void refresh(IntFunction<NodeOffer> anew) {
    stale.stream().forEach(place -> replace(place, anew.apply(place)));
    stale.clear();
  }

  /** A node's weight changes with its free GPUs, so it may leave one run and join another. */
  private void replace(int place, NodeOffer next) {
    NodeOffer old = offers[place];
    offers[place] = next;
    boolean stays = old != null && next != null && old.weight() == next.weight();
    if (stays) {
      runAt(place).cpus += next.cpus() - old.cpus();
    }
    if (old != null) {
      places(old).clear(place);
      orders.values().forEach(view -> view.remove(old));
      supplies.values().forEach(view -> view.remove(old));
      if (!stays) {
        split(place, old);
      }
    }
    if (next != null) {
      places(next).set(place);
      orders.values().forEach(view -> view.add(next));
      supplies.values().forEach(view -> view.add(next));
      if (!stays) {
        join(place, next);
      }
    }
  }

  private Stretch runAt(int place) {
    return runs.floorEntry(place).getValue();
  }

  private void join(int place, NodeOffer offer) {
    int first = place;
    int end = place + 1;
    long cpus = offer.cpus();
    if (place > 0 && offers[place - 1] != null && isNext(offers[place - 1], offer)) {
      Stretch before = runAt(place - 1);
      first = before.first;
      cpus += before.cpus;
    }
    if (end < offers.length && offers[end] != null && isNext(offer, offers[end])) {
      Stretch after = runs.remove(end);
      end = after.end;
      cpus += after.cpus;
    }
    add(first, end, cpus);
  }

  private void split(int place, NodeOffer old) {
    Stretch run = runAt(place);
    runs.remove(run.first);
    // the shorter part is counted, the longer one has the rest
    boolean isLeftShorter = place - run.first < run.end - place;
    long counted = isLeftShorter ? cpus(run.first, place) : cpus(place + 1, run.end);
    long rest = run.cpus - old.cpus() - counted;
    add(run.first, place, isLeftShorter ? counted : rest);
    add(place + 1, run.end, isLeftShorter ? rest : counted);
  }

  private long cpus(int first, int end) {
    long sum = 0;
    for (int place = first; place < end; place++) {
      sum += offers[place].cpus();
    }
    return sum;
  }

  /** In the cluster's node order; the list is the caller's. */
  List<ConsecutiveNodes> runs() {
    return new ArrayList<>(runs.values());
  }

  /** The places of the nodes that offer something; the set is the caller's. */
  public BitSet offered() {
    BitSet all = new BitSet();
    bySize.values().forEach(all::or);
    return all;
  }

  /** Groups some nodes by the CPUs that they offer. No group is empty. */
  NavigableMap<Long, BitSet> bySize(BitSet among) {
    NavigableMap<Long, BitSet> groups = new TreeMap<>();
    bySize.forEach((size, places) -> {
      if (places.intersects(among)) {
        BitSet group = (BitSet) places.clone();
        group.and(among);
        groups.put(size, group);
      }
    });
    return groups;
  }

  /** Consecutive offers as one run, whatever their weights. */
  ConsecutiveNodes run(int first, int end) {
    ConsecutiveNodes run = new ConsecutiveNodes(Arrays.asList(offers).subList(first, end));
    if (end - first < Long.SIZE) {
      run.cpus = cpus(first, end);
    } else {
      bySize.forEach((size, places) -> run.cpus += size * places.get(first, end).cardinality());
    }
    return run;
  }

  Collection<NodeOffer> sorted(Comparator<NodeOffer> order) {
    return orders.computeIfAbsent(
        order, key -> all().stream().collect(Collectors.toCollection(() -> new TreeSet<>(order))));
  }

  Supply<NodeOffer> supply(UnitIndex units) {
    return supplies.computeIfAbsent(units, key -> new Supply<>(units, all(), this::at));
  }

  public NodeOffer at(int place) {
    return offers[place];
  }

  /** In the cluster's node order. */
  public List<NodeOffer> all() {
    return runs.values().stream().flatMap(run -> run.members.stream()).toList();
  }
}
