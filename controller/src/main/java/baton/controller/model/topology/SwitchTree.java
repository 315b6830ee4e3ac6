package baton.controller.model.topology;

import baton.protocol.type.BitString;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * topology/tree. There may be several roots, a switch may have several parents, and a node may be
 * on several leaf switches or on none.
 *
 * @param switches in file order; never empty
 */
public record SwitchTree(
    TopologyDefinition definition, List<Switch> switches, UnitIndex index, SwitchLinks links)
    implements Topology {
  public static final int NO_PARENT = -1;

  SwitchTree(TopologyDefinition definition, List<Switch> switches) {
    this(
        definition,
        switches,
        new UnitIndex(switches.stream().map(Switch::nodes).toList()),
        new SwitchLinks(switches));
  }

  /**
   * One switch. Other switches are given by their index in {@link SwitchTree#switches}.
   *
   * @param level 0 for a leaf, else one more than its highest child
   * @param parent the last switch that lists it, or {@link #NO_PARENT}
   * @param nodes all nodes below it
   */
  public record Switch(
      String name, int level, int parent, List<Integer> children, BitString nodes) {}

  @Override
  public List<BitString> leaves() {
    return switches.stream().filter(one -> one.level() == 0).map(Switch::nodes).toList();
  }

  /** Links the switches of a valid definition, given the nodes that each one holds directly. */
  static SwitchTree of(TopologyDefinition definition, List<BitSet> direct, int nodeCount) {
    List<List<Integer>> children = children(definition.units());
    int[] parents = new int[children.size()];
    Arrays.fill(parents, NO_PARENT);
    for (int i = 0; i < parents.length; i++) {
      for (int child : children.get(i)) {
        parents[child] = i;
      }
    }
    Switch[] switches = new Switch[parents.length];
    BitSet[] below = new BitSet[parents.length];
    for (int i : bottomUp(children)) {
      int level = 0;
      below[i] = (BitSet) direct.get(i).clone();
      for (int child : children.get(i)) {
        level = Math.max(level, switches[child].level() + 1);
        below[i].or(below[child]);
      }
      String name = definition.units().get(i).name();
      switches[i] =
          new Switch(name, level, parents[i], children.get(i), BitString.of(nodeCount, below[i]));
    }
    return new SwitchTree(definition, List.of(switches));
  }

  /** The names of the switches in or above a cycle. Every child must be defined. */
  public static List<String> cyclic(List<TopologyUnit> units) {
    Set<Integer> sound = new HashSet<>(bottomUp(children(units)));
    return IntStream.range(0, units.size())
        .filter(i -> !sound.contains(i))
        .mapToObj(i -> units.get(i).name())
        .toList();
  }

  private static List<List<Integer>> children(List<TopologyUnit> units) {
    Map<String, Integer> index = new HashMap<>();
    units.forEach(unit -> index.put(unit.name(), index.size()));
    return units.stream()
        .map(unit -> NodeLookup.names(unit.children()).stream().map(index::get).toList())
        .toList();
  }

  /** A topological order, children first. */
  private static List<Integer> bottomUp(List<List<Integer>> children) {
    int[] open = children.stream().mapToInt(List::size).toArray();
    Map<Integer, List<Integer>> parents = new HashMap<>();
    List<Integer> order = new ArrayList<>();
    for (int i = 0; i < open.length; i++) {
      for (int child : children.get(i)) {
        parents.computeIfAbsent(child, key -> new ArrayList<>()).add(i);
      }
      if (open[i] == 0) {
        order.add(i);
      }
    }
    for (int next = 0; next < order.size(); next++) {
      for (int parent : parents.getOrDefault(order.get(next), List.of())) {
        if (--open[parent] == 0) {
          order.add(parent);
        }
      }
    }
    return order;
  }
}
