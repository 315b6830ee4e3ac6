package baton.controller.scheduler.profile;

import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Finds when one group of nodes, such as a block, may have enough left for a job. The result is a
 * lower bound. Nodes only get fuller during a plan, so the bounds of earlier searches stay valid.
 */
public final class GroupSearch {
  private final NodeProfile[] profiles;
  private final int slots;
  private final BitSet region;
  private final NodeDemand need;
  private final long totalCores;
  private final List<Group> groups;

  /** Each group's bound for lengths that are powers of two. These rule out most groups cheaply. */
  private final Map<Integer, int[]> coarseBounds = new HashMap<>();

  /**
   * @param bounds the slot before which a job finds nothing, by the job's least length in slots
   */
  @SuppressWarnings("ArrayRecordComponent")
  private record Group(int[] nodes, NavigableMap<Integer, Integer> bounds) {}

  GroupSearch(
      NodeProfile[] profiles,
      int slots,
      BitSet region,
      NodeDemand need,
      long totalCores,
      List<int[]> groups) {
    this.profiles = profiles;
    this.slots = slots;
    this.region = region;
    this.need = need;
    this.totalCores = totalCores;
    this.groups = groups.stream().map(nodes -> new Group(nodes, new TreeMap<>())).toList();
  }

  /** The first slot in which a job of this length may begin; above {@code last} for none. */
  public int next(int from, int last, int length) {
    int best = last + 1;
    int[] coarse = coarseBounds(length);
    for (int i = 0; i < coarse.length && best > from; i++) {
      if (coarse[i] < best) {
        best = Math.min(best, nextIn(i, coarse, from, best, length));
      }
    }
    return best;
  }

  /** The nodes of all groups in which a job of this length may begin in this slot. */
  public BitSet candidates(int slot, int length) {
    BitSet nodes = new BitSet();
    int[] coarse = coarseBounds(length);
    for (int i = 0; i < coarse.length; i++) {
      if (coarse[i] <= slot && nextIn(i, coarse, slot, slot + 1, length) == slot) {
        for (int node : groups.get(i).nodes()) {
          nodes.set(node);
        }
      }
    }
    return nodes;
  }

  private int[] coarseBounds(int length) {
    return coarseBounds.computeIfAbsent(
        Integer.highestOneBit(length), any -> new int[groups.size()]);
  }

  /** One group's first slot; {@code end} or more for none. It also raises the group's bounds. */
  private int nextIn(int index, int[] coarse, int from, int end, int length) {
    Group group = groups.get(index);
    coarse[index] = earliest(group, end, Integer.highestOneBit(length));
    int first = coarse[index] < end ? earliest(group, end, length) : end;
    return first < from ? search(group, from, end, length) : first;
  }

  private int earliest(Group group, int end, int length) {
    NavigableMap<Integer, Integer> bounds = group.bounds();
    Map.Entry<Integer, Integer> known = bounds.floorEntry(length);
    int bound = known == null ? 0 : known.getValue();
    int first = search(group, bound, end, length);
    if (first > bound) {
      bounds.tailMap(length, true).values().removeIf(older -> older <= first);
      bounds.put(length, first);
    }
    return first;
  }

  /** Jumps from one slot to the next in which any node would offer the job more. */
  private int search(Group group, int from, int end, int length) {
    int start = from;
    while (start < end) {
      int until = Math.max(start + 1, Math.min(slots, start + length));
      int nodes = 0;
      long cores = 0;
      int next = Integer.MAX_VALUE;
      for (int node : group.nodes()) {
        if (region.get(node)) {
          NodeProfile profile = profiles[node];
          int step = profile.tightestStep(start, until, need);
          int usable = profile.usableCores(step, need);
          nodes += usable > 0 ? 1 : 0;
          cores += usable;
          next = Math.min(next, profile.endOf(step));
        }
        if (nodes >= need.nodes() && cores >= totalCores) {
          return start;
        }
      }
      start = next;
    }
    return start;
  }
}
