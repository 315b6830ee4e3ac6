package baton.controller.model.topology;

import baton.protocol.type.BitString;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** The draft of a tree, of blocks, or of a topology without units. */
final class UnitDraft implements TopologyDraft {
  private static final int MAX_PATH = 20;

  /** A new switch joins its parent's host list, so its name must stand for itself there. */
  private static final Pattern NEW_SWITCH = Pattern.compile("[^\\[\\]\\s]{1,64}");

  private final TopologyDefinition definition;
  private final NodeLookup lookup;
  private final List<TopologyUnit> units = new ArrayList<>();
  private final List<BitSet> nodes = new ArrayList<>();
  private final Map<String, Integer> indices = new HashMap<>();

  UnitDraft(TopologyDefinition definition, NodeLookup lookup) {
    this.definition = definition;
    this.lookup = lookup;
    definition.units().forEach(this::append);
  }

  @Override
  public String name() {
    return definition.name();
  }

  private void append(TopologyUnit unit) {
    indices.put(unit.name(), units.size());
    units.add(unit);
    nodes.add(lookup.bits(unit.nodes()));
  }

  @Override
  public void remove(BitSet moved) {
    nodes.forEach(unit -> unit.andNot(moved));
  }

  /** Creates the missing switches of a path. A switch that has nodes gets no children. */
  @Override
  public void extend(List<String> path) {
    if (!Topology.TREE.equals(definition.plugin()) || path.size() > MAX_PATH) {
      return;
    }
    for (int i = 1; i < path.size(); i++) {
      Integer parent = indices.get(path.get(i - 1));
      String name = path.get(i);
      if (parent != null
          && nodes.get(parent).isEmpty()
          && !indices.containsKey(name)
          && NEW_SWITCH.matcher(name).matches()) {
        TopologyUnit above = units.get(parent);
        String children = above.children() == null ? name : above.children() + "," + name;
        units.set(parent, above.toBuilder().children(children).build());
        append(TopologyUnit.builder().name(name).build());
      }
    }
  }

  /** Puts a node at the end of a path; false if that is no block or leaf switch. */
  @Override
  public boolean add(int node, List<String> path) {
    if (units.isEmpty()) {
      return true;
    }
    if (!indices.keySet().containsAll(path)
        || (Topology.BLOCK.equals(definition.plugin()) && path.size() != 1)) {
      return false;
    }
    if (!path.isEmpty()) {
      int unit = indices.get(path.getLast());
      if (units.get(unit).children() != null) {
        return false;
      }
      nodes.get(unit).set(node);
    }
    return true;
  }

  @Override
  public Topology build() {
    if (units.isEmpty()) {
      return new Topology.Flat(definition);
    }
    TopologyDefinition current =
        definition.toBuilder()
            .units(IntStream.range(0, units.size()).mapToObj(this::current).toList())
            .build();
    if (Topology.TREE.equals(definition.plugin())) {
      return SwitchTree.of(current, nodes, lookup.size());
    }
    List<BlockLayout.Block> blocks = new ArrayList<>();
    for (int i = 0; i < units.size(); i++) {
      blocks.add(
          new BlockLayout.Block(units.get(i).name(), BitString.of(lookup.size(), nodes.get(i))));
    }
    return new BlockLayout(current, List.copyOf(blocks), baseSize());
  }

  /** A unit keeps the file's spelling of its nodes while they are unchanged. */
  private TopologyUnit current(int index) {
    TopologyUnit unit = units.get(index);
    return lookup.bits(unit.nodes()).equals(nodes.get(index))
        ? unit
        : unit.toBuilder().nodes(lookup.text(nodes.get(index))).build();
  }

  private int baseSize() {
    if (!definition.blockSizes().isEmpty()) {
      return (int) definition.blockSizes().get(0);
    }
    return units.stream()
        .mapToInt(unit -> lookup.bits(unit.nodes()).cardinality())
        .filter(size -> size > 0)
        .findFirst()
        .orElse(1);
  }
}
