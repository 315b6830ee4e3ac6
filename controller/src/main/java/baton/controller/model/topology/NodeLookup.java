package baton.controller.model.topology;

import baton.protocol.type.BitString;
import baton.protocol.type.HostList;
import baton.protocol.type.HostListException;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Finds the nodes that a topology file lists, by NodeName or else by NodeHostname. */
public final class NodeLookup {
  private final List<String> names;
  private final Map<String, Integer> indices = new HashMap<>();

  public <T> NodeLookup(List<T> nodes, Function<T, String> name, Function<T, String> hostName) {
    names = nodes.stream().map(name).toList();
    for (int i = 0; i < nodes.size(); i++) {
      indices.put(names.get(i), i);
      indices.putIfAbsent(hostName.apply(nodes.get(i)), i);
    }
  }

  /** Expands a host list that the file's reader has checked; null has no names. */
  public static List<String> names(String list) {
    try {
      return HostList.parse(list).hosts();
    } catch (HostListException e) {
      throw new IllegalArgumentException("invalid host list in a topology: " + list, e);
    }
  }

  /** False if {@link #names} would throw for one of the topology's lists. */
  public static boolean canRead(TopologyDefinition topology) {
    try {
      for (TopologyUnit unit : topology.units()) {
        HostList.parse(unit.nodes());
        HostList.parse(unit.children());
        for (TorusRegion region : unit.regions()) {
          HostList.parse(region.nodes());
        }
      }
      return true;
    } catch (HostListException invalid) {
      return false;
    }
  }

  public int size() {
    return names.size();
  }

  /** The node's index, or -1. */
  public int indexOf(String name) {
    return indices.getOrDefault(name, -1);
  }

  /** The known nodes of a host list. */
  public BitSet bits(String list) {
    BitSet bits = new BitSet();
    names(list).stream().mapToInt(this::indexOf).filter(i -> i >= 0).forEach(bits::set);
    return bits;
  }

  /** The nodes as a sorted host list. */
  public String text(BitSet nodes) {
    return HostList.of(nodes.stream().mapToObj(names::get).toList()).sorted().ranged();
  }

  /** The nodes as a host list in their given order. */
  String inOrder(IntStream nodes) {
    return HostList.of(nodes.mapToObj(names::get).toList()).ranged();
  }

  BitString bitString(IntStream nodes) {
    return BitString.of(size(), nodes.collect(BitSet::new, BitSet::set, BitSet::or));
  }
}
