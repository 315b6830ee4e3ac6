package baton.controller.scheduler.profile;

import java.time.Instant;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;

/**
 * What is left of every node over the time that a plan looks ahead. It knows amounts alone, and is
 * asked before anybody looks at who holds what. Each resource that is counted has a table here.
 * Lives within one planning.
 */
public final class ResourceProfile {
  private final Slots slots;
  private final NodeProfile[] nodes;
  private final Map<Integer, Shortage> ofCores = new HashMap<>();
  private final Map<Long, Shortage> ofMemory = new HashMap<>();
  private final Map<Key, AvailabilitySearch> outlooks = new HashMap<>();

  /** Nodes among which some jobs may choose; each is another one, whatever nodes it has. */
  public static final class Region {
    private final BitSet nodes;

    public Region(BitSet nodes) {
      this.nodes = nodes;
    }

    public BitSet nodes() {
      return nodes;
    }
  }

  private record Key(Region region, int cores, long memoryMiB) {}

  @FunctionalInterface
  private interface Lack {
    boolean isAt(int cores, long memoryMiB);
  }

  public ResourceProfile(Slots slots, int nodeCount) {
    this.slots = slots;
    this.nodes = new NodeProfile[nodeCount];
  }

  public Slots slots() {
    return slots;
  }

  /** A node that nobody uses; before anything else is said of it. */
  public void add(int node, int cores, long memoryMiB) {
    nodes[node] = new NodeProfile(cores, memoryMiB);
  }

  /** Takes something of a node. A slot that is free for a part of its time counts as free. */
  public void take(int node, Instant from, Instant until, int cores, long memoryMiB) {
    int first = slots.from(from);
    int end = slots.at(until);
    if (first >= end) {
      return;
    }
    nodes[node].take(first, end, cores, memoryMiB);
    if (outlooks.isEmpty()) {
      return;
    }
    nodes[node].tell(
        first,
        end,
        (begin, stop, coresLeft, memoryLeft) -> {
          ofCores.forEach((least, table) -> note(coresLeft < least, table, node, begin, stop));
          ofMemory.forEach((least, table) -> note(memoryLeft < least, table, node, begin, stop));
        });
  }

  private static void note(boolean isShort, Shortage table, int node, int from, int until) {
    if (isShort) {
      table.add(node, from, until);
    }
  }

  /** When nodes of a region may have what is needed of each. */
  public AvailabilitySearch outlook(Region region, NodeDemand need) {
    // powers of two make few tables, and never ask for more than is needed
    int cores = Integer.highestOneBit(need.cores());
    long memoryMiB = Long.highestOneBit(need.memoryMiB());
    Key key = new Key(region, cores, memoryMiB);
    AvailabilitySearch known = outlooks.get(key);
    if (known == null) {
      Shortage inCores = ofCores.computeIfAbsent(cores, least -> table((c, m) -> c < least));
      Shortage inMemory = ofMemory.computeIfAbsent(memoryMiB, least -> table((c, m) -> m < least));
      known = new AvailabilitySearch(region.nodes(), slots.count(), inCores, inMemory);
      outlooks.put(key, known);
    }
    return known;
  }

  private Shortage table(Lack lack) {
    Shortage table = new Shortage(slots.count(), nodes.length);
    for (int i = 0; i < nodes.length; i++) {
      int node = i;
      if (nodes[node] != null) {
        nodes[node].tell(
            0,
            slots.count(),
            (from, until, cores, memoryMiB) -> {
              if (lack.isAt(cores, memoryMiB)) {
                table.begin(node, from, until);
              }
            });
      }
    }
    table.complete();
    return table;
  }
}
