package baton.controller.model.topology;

import baton.protocol.type.BitString;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The draft of topology/ring. Moved nodes are inserted from the lowest position upwards. */
final class RingDraft implements TopologyDraft {
  private final TopologyDefinition definition;
  private final NodeLookup lookup;
  private final Map<String, Ring> rings = new LinkedHashMap<>();

  private record Ring(TopologyUnit unit, List<Integer> staying, List<Arrival> arrivals) {}

  private record Arrival(int node, int position) {}

  RingDraft(TopologyDefinition definition, NodeLookup lookup) {
    this.definition = definition;
    this.lookup = lookup;
    definition.units().forEach(this::append);
  }

  private void append(TopologyUnit unit) {
    rings.putIfAbsent(
        unit.name(), new Ring(unit, new ArrayList<>(listed(unit)), new ArrayList<>()));
  }

  private List<Integer> listed(TopologyUnit unit) {
    return NodeLookup.names(unit.nodes()).stream()
        .map(lookup::indexOf)
        .filter(node -> node >= 0)
        .distinct()
        .toList();
  }

  @Override
  public String name() {
    return definition.name();
  }

  @Override
  public void remove(BitSet moved) {
    rings.values().forEach(ring -> ring.staying().removeIf(moved::get));
  }

  /** The node at position 0 creates its ring. */
  @Override
  public void extend(List<String> path) {
    if (position(path) == 0) {
      append(TopologyUnit.builder().name(path.get(0)).build());
    }
  }

  @Override
  public boolean add(int node, List<String> path) {
    Ring ring = position(path) < 0 ? null : rings.get(path.get(0));
    return ring != null
        && ring.staying().size() + ring.arrivals().size() < RingLayout.MAX_SIZE
        && ring.arrivals().add(new Arrival(node, position(path)));
  }

  private static int position(List<String> path) {
    return path.size() == 2 ? NodeLocation.position(path.get(1), RingLayout.MAX_SIZE) : -1;
  }

  @Override
  public Topology build() {
    List<TopologyUnit> units = new ArrayList<>();
    List<List<Integer>> orders = new ArrayList<>();
    List<BitString> leaves = new ArrayList<>();
    for (Ring ring : rings.values()) {
      List<Integer> order = new ArrayList<>(ring.staying());
      ring.arrivals().sort(Comparator.comparingInt(Arrival::position));
      ring.arrivals().forEach(one -> order.add(Math.min(one.position(), order.size()), one.node()));
      orders.add(List.copyOf(order));
      leaves.add(lookup.bitString(order.stream().mapToInt(node -> node)));
      units.add(
          order.equals(listed(ring.unit()))
              ? ring.unit()
              : ring.unit().toBuilder()
                  .nodes(lookup.inOrder(order.stream().mapToInt(node -> node)))
                  .build());
    }
    return new RingLayout(
        definition.toBuilder().units(units).build(),
        List.copyOf(orders),
        List.copyOf(leaves),
        new UnitIndex(leaves));
  }
}
