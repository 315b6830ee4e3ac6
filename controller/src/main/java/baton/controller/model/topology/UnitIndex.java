package baton.controller.model.topology;

import baton.protocol.type.BitString;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;

/** Maps switches or base blocks to their nodes and back. Callers must not change the results. */
public final class UnitIndex {
  private static final int[] NONE = {};

  private final List<BitSet> nodes;
  private final int[][] unitsByNode;

  UnitIndex(List<BitString> units) {
    nodes = units.stream().map(BitString::toBitSet).toList();
    int[] counts = new int[nodes.stream().mapToInt(BitSet::length).max().orElse(0)];
    nodes.forEach(unit -> unit.stream().forEach(node -> counts[node]++));
    unitsByNode = Arrays.stream(counts).mapToObj(int[]::new).toArray(int[][]::new);
    for (int unit = nodes.size() - 1; unit >= 0; unit--) {
      for (int node : nodes.get(unit).stream().toArray()) {
        unitsByNode[node][--counts[node]] = unit;
      }
    }
  }

  /** The number of units. */
  public int size() {
    return nodes.size();
  }

  public BitSet nodesOf(int unit) {
    return nodes.get(unit);
  }

  /** The nodes of the units from {@code first} up to, but without, {@code end}. */
  public BitSet nodesOf(int first, int end) {
    BitSet all = new BitSet();
    nodes.subList(first, end).forEach(all::or);
    return all;
  }

  /** The switches of every level above a node, or its blocks, in file order. */
  public int[] unitsOf(int node) {
    return node >= 0 && node < unitsByNode.length ? unitsByNode[node] : NONE;
  }

  /** The units that hold any of these nodes. */
  public BitSet unitsOf(Collection<Integer> some) {
    BitSet units = new BitSet();
    for (int node : some) {
      for (int unit : unitsOf(node)) {
        units.set(unit);
      }
    }
    return units;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof UnitIndex index && nodes.equals(index.nodes);
  }

  @Override
  public int hashCode() {
    return nodes.hashCode();
  }
}
