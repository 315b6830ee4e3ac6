package baton.controller.model.topology;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/** The links of a {@link SwitchTree}, in a form that is quick to walk. */
public final class SwitchLinks {
  private final int[] levels;
  private final int[][] neighbours;
  private final int[][] leavesByTop;

  SwitchLinks(List<SwitchTree.Switch> switches) {
    levels = switches.stream().mapToInt(SwitchTree.Switch::level).toArray();
    leavesByTop = new int[levels.length][];
    List<IntStream.Builder> links = switches.stream().map(one -> IntStream.builder()).toList();
    for (int parent = 0; parent < levels.length; parent++) {
      for (int child : switches.get(parent).children()) {
        links.get(parent).add(child);
        links.get(child).add(parent);
      }
    }
    neighbours = links.stream().map(one -> one.build().toArray()).toArray(int[][]::new);
    Arrays.setAll(leavesByTop, top -> levels[top] == 0 ? new int[] {top} : findLeaves(top));
  }

  public int level(int index) {
    return levels[index];
  }

  /** The hops from one switch to each switch; -1 where no path leads. */
  public int[] hopsFrom(int start) {
    return walk(start, false);
  }

  /**
   * The leaf switches below a switch, in file order. A leaf is below itself. Do not change them.
   */
  public int[] leavesBelow(int top) {
    return leavesByTop[top];
  }

  private int[] findLeaves(int top) {
    int[] hops = walk(top, true);
    int[] leaves = new int[hops.length];
    int count = 0;
    for (int i = 0; i < hops.length; i++) {
      if (hops[i] >= 0 && levels[i] == 0) {
        leaves[count++] = i;
      }
    }
    return Arrays.copyOf(leaves, count);
  }

  private int[] walk(int start, boolean onlyDown) {
    int[] hops = new int[levels.length];
    int[] queue = new int[levels.length];
    Arrays.fill(hops, -1);
    hops[start] = 0;
    queue[0] = start;
    int end = 1;
    for (int next = 0; next < end; next++) {
      int from = queue[next];
      for (int to : neighbours[from]) {
        if (hops[to] < 0 && (!onlyDown || levels[to] < levels[from])) {
          hops[to] = hops[from] + 1;
          queue[end++] = to;
        }
      }
    }
    return hops;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof SwitchLinks links
        && Arrays.equals(levels, links.levels)
        && Arrays.deepEquals(neighbours, links.neighbours);
  }

  @Override
  public int hashCode() {
    return Arrays.deepHashCode(neighbours);
  }
}
