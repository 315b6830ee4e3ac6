package baton.controller.model.topology;

import baton.protocol.type.BitString;
import baton.protocol.type.Longs;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** The draft of topology/torus3d. A node can move only to an empty cell. */
final class TorusDraft implements TopologyDraft {
  private final TopologyDefinition definition;
  private final NodeLookup lookup;
  private final Map<String, TorusGrid> grids = new HashMap<>();
  private final Map<String, int[]> cells = new HashMap<>();

  TorusDraft(TopologyDefinition definition, NodeLookup lookup) {
    this.definition = definition;
    this.lookup = lookup;
    for (TopologyUnit unit : definition.units()) {
      grids.put(unit.name(), new TorusGrid(unit.dims()));
      cells.put(unit.name(), listed(unit));
    }
  }

  private int[] listed(TopologyUnit unit) {
    int[] nodes = new int[(int) TorusGrid.volume(unit.dims())];
    Arrays.fill(nodes, Torus.EMPTY);
    for (TorusRegion region : TorusGrid.regionsOf(unit)) {
      Iterator<String> names = NodeLookup.names(region.nodes()).iterator();
      grids
          .get(unit.name())
          .box(region.anchor(), region.dims())
          .forEachOrdered(cell -> nodes[cell] = lookup.indexOf(names.next()));
    }
    return nodes;
  }

  @Override
  public String name() {
    return definition.name();
  }

  @Override
  public void remove(BitSet moved) {
    for (int[] nodes : cells.values()) {
      Arrays.setAll(
          nodes,
          cell -> nodes[cell] == Torus.EMPTY || moved.get(nodes[cell]) ? Torus.EMPTY : nodes[cell]);
    }
  }

  @Override
  public boolean add(int node, List<String> path) {
    TorusGrid grid = path.size() == 1 + TorusGrid.AXES ? grids.get(path.get(0)) : null;
    if (grid == null) {
      return false;
    }
    Longs at =
        TorusGrid.perAxis(axis -> NodeLocation.position(path.get(1 + axis), grid.dims().get(axis)));
    int[] nodes = cells.get(path.get(0));
    int cell = grid.cell(at.get(0), at.get(1), at.get(2));
    if (at.get(0) < 0 || at.get(1) < 0 || at.get(2) < 0 || nodes[cell] != Torus.EMPTY) {
      return false;
    }
    nodes[cell] = node;
    return true;
  }

  @Override
  public Topology build() {
    List<TopologyUnit> units = new ArrayList<>();
    List<Torus> toruses = new ArrayList<>();
    List<BitString> leaves = new ArrayList<>();
    List<BitString> binding = new ArrayList<>();
    for (TopologyUnit unit : definition.units()) {
      int[] nodes = cells.get(unit.name());
      BitString members =
          lookup.bitString(Arrays.stream(nodes).filter(node -> node != Torus.EMPTY));
      units.add(
          Arrays.equals(nodes, listed(unit))
              ? unit
              : unit.toBuilder()
                  .nodes(null)
                  .regions(regions(grids.get(unit.name()), nodes))
                  .build());
      toruses.add(new Torus(unit, nodes));
      leaves.add(members);
      binding.add(unit.shapes().isEmpty() ? lookup.bitString(IntStream.empty()) : members);
    }
    return new TorusLayout(
        definition.toBuilder().units(units).build(),
        List.copyOf(toruses),
        List.copyOf(leaves),
        new UnitIndex(binding));
  }

  /** Covers the used cells with boxes, for {@code scontrol show topoconf}. */
  private List<TorusRegion> regions(TorusGrid grid, int[] nodes) {
    BitSet left = new BitSet();
    IntStream.range(0, nodes.length).filter(cell -> nodes[cell] != Torus.EMPTY).forEach(left::set);
    List<TorusRegion> regions = new ArrayList<>();
    while (!left.isEmpty()) {
      Longs anchor = grid.coordinates(left.nextSetBit(0));
      Longs size = TorusGrid.perAxis(axis -> 1);
      for (int axis = 0; axis < TorusGrid.AXES; axis++) {
        size = stretched(grid, anchor, size, axis, left);
      }
      grid.box(anchor, size).forEach(left::clear);
      regions.add(
          TorusRegion.builder()
              .anchor(anchor)
              .dims(size)
              .nodes(lookup.inOrder(grid.box(anchor, size).map(cell -> nodes[cell])))
              .build());
    }
    return regions;
  }

  /** Repeats a layer along an axis for as long as all its cells are left. */
  private static Longs stretched(TorusGrid grid, Longs anchor, Longs layer, int axis, BitSet left) {
    long length =
        LongStream.range(anchor.get(axis), grid.dims().get(axis))
            .takeWhile(at -> grid.box(with(anchor, axis, at), layer).allMatch(left::get))
            .count();
    return with(layer, axis, length);
  }

  private static Longs with(Longs values, int axis, long value) {
    return TorusGrid.perAxis(one -> one == axis ? value : values.get(one));
  }
}
