package baton.controller.scheduler.profile;

import baton.controller.rules.LruCache;
import java.time.Duration;
import java.time.Instant;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/**
 * What is left of every node over the time that a plan looks ahead. It knows amounts alone, and is
 * asked before anybody looks at who holds what. Each resource that is counted has a table here. Of
 * the generic resources, a profile counts only one. Lives within one planning.
 */
public final class ResourceProfile {
  /** A search takes up to about 100 kB at 10,000 nodes. */
  private static final int MAX_SEARCHES = 512;

  /** A node's few GPUs decide so much that each of their counts gets a table. */
  public static final long MOST_EXACT_GRES = 8;

  private final Slots slots;
  private final NodeProfile[] nodes;

  /** Each key asks for one resource. */
  private final Map<NodeDemand, Shortage> tables = new HashMap<>();

  private final LruCache<Key, AvailabilitySearch> outlooks = new LruCache<>(MAX_SEARCHES);
  private final LruCache<GroupKey, GroupSearch> groupSearches = new LruCache<>(MAX_SEARCHES);
  private final LruCache<Grouping, List<int[]>> groupings = new LruCache<>(MAX_SEARCHES);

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

  private record Key(Region region, List<NodeDemand> resources) {}

  private record Grouping(String name, Region region, int nodes) {}

  private record GroupKey(Grouping grouping, NodeDemand need, long totalCores) {}

  public ResourceProfile(Slots slots, int nodeCount) {
    this.slots = slots;
    this.nodes = new NodeProfile[nodeCount];
  }

  public Slots slots() {
    return slots;
  }

  /** A node that nobody uses; before anything else is said of it. */
  public void add(int node, int cores, long memoryMiB, long gres) {
    nodes[node] = new NodeProfile(cores, memoryMiB, gres);
  }

  /** Takes something of a node. A slot that is free for a part of its time counts as free. */
  public void take(int node, Instant from, Instant until, int cores, long memoryMiB, long gres) {
    int first = slots.from(from);
    int end = slots.at(until);
    if (first >= end) {
      return;
    }
    nodes[node].take(first, end, cores, memoryMiB, gres);
    if (!tables.isEmpty()) {
      nodes[node].tell(first, end, (step, begin, stop) -> note(node, step, begin, stop));
    }
  }

  private void note(int node, int step, int from, int until) {
    tables.forEach((least, table) -> {
      if (!nodes[node].has(step, least)) {
        table.add(node, from, until);
      }
    });
  }

  /** When nodes of a region may have what is needed of each. */
  public AvailabilitySearch outlook(Region region, NodeDemand need) {
    List<NodeDemand> resources = byResource(need);
    return outlooks.get(
        new Key(region, resources),
        () ->
            new AvailabilitySearch(
                region.nodes(),
                slots.count(),
                resources.stream().map(one -> tables.computeIfAbsent(one, this::table)).toList()));
  }

  /** Powers of two make few tables, and never ask for more than is needed. */
  private static List<NodeDemand> byResource(NodeDemand need) {
    NodeDemand cores = new NodeDemand(1, (int) rounded(need.cores(), NodeDemand.ALL_CORES), 0);
    NodeDemand memory = new NodeDemand(1, 0, rounded(need.memoryMiB(), NodeDemand.ALL_MEMORY));
    if (need.gres() == 0) {
      return List.of(cores, memory);
    }
    long gres = need.gres() <= MOST_EXACT_GRES ? need.gres() : Long.highestOneBit(need.gres());
    return List.of(cores, memory, new NodeDemand(1, 0, 0, need.kind(), gres));
  }

  private static long rounded(long amount, long all) {
    return amount == all ? all : Long.highestOneBit(amount);
  }

  /** True if the node has the exact need in all these slots. An outlook rounds it down. */
  public boolean hasRoom(int node, int from, int until, NodeDemand need) {
    return nodes[node].hasThroughout(from, until, need);
  }

  /**
   * When one group may have the needed nodes, with so many cores together.
   *
   * @param grouping tells the ways to group one region apart
   * @param groups must depend only on the grouping, the region and the number of nodes
   */
  public GroupSearch inOneOf(
      String grouping,
      Supplier<List<int[]>> groups,
      Region region,
      NodeDemand need,
      long totalCores) {
    Grouping key = new Grouping(grouping, region, need.nodes());
    return groupSearches.get(
        new GroupKey(key, need, totalCores),
        () ->
            new GroupSearch(
                nodes,
                slots.count(),
                region.nodes(),
                need,
                totalCores,
                groupings.get(key, groups)));
  }

  /** When each of these nodes may have what is needed. */
  public GroupSearch onAll(BitSet required, Region region, NodeDemand need) {
    return new GroupSearch(
        nodes,
        slots.count(),
        region.nodes(),
        need.withNodes(required.cardinality()),
        0,
        List.of(required.stream().toArray()));
  }

  /**
   * When nodes of a region may have a job's totals for so long.
   *
   * @param notBefore the first moment at which each node counts
   */
  public TotalSearch totals(
      Region region, TotalDemand demand, IntFunction<Instant> notBefore, Duration time) {
    return new TotalSearch(nodes, slots, region.nodes(), demand, notBefore, time);
  }

  private Shortage table(NodeDemand least) {
    Shortage table = new Shortage(slots.count(), nodes.length);
    for (int i = 0; i < nodes.length; i++) {
      int node = i;
      if (nodes[node] != null) {
        nodes[node].tell(
            0,
            slots.count(),
            (step, from, until) -> {
              if (!nodes[node].has(step, least)) {
                table.begin(node, from, until);
              }
            });
      }
    }
    table.complete();
    return table;
  }
}
