package baton.controller.apply;

import baton.controller.model.topology.Topology;
import baton.controller.model.topology.TopologyDefinition;
import baton.controller.model.topology.TopologyUnit;
import baton.controller.model.topology.TorusGrid;
import baton.controller.model.topology.TorusShape;
import baton.protocol.type.Longs;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Topologies over the nodes n1, n2 and so on. */
public final class TestTopologies {
  private TestTopologies() {}

  /** Three levels: leaves of so many nodes, spines of so many leaves, and one root. */
  public static TopologyDefinition tree(int nodes, int perLeaf, int perSpine) {
    List<TopologyUnit> units = new ArrayList<>(leaves(nodes, perLeaf));
    List<String> spines = ranges("leaf", units.size(), perSpine);
    for (int i = 0; i < spines.size(); i++) {
      units.add(TopologyUnit.builder().name("spine" + i).children(spines.get(i)).build());
    }
    units.add(
        TopologyUnit.builder()
            .name("root")
            .children("spine[0-" + (spines.size() - 1) + "]")
            .build());
    return TopologyDefinition.builder().plugin(Topology.TREE).units(units).build();
  }

  /** Leaf switches without a parent. */
  public static TopologyDefinition islands(int nodes, int perLeaf) {
    return TopologyDefinition.builder().plugin(Topology.TREE).units(leaves(nodes, perLeaf)).build();
  }

  public static TopologyDefinition blocks(int nodes, int perBlock) {
    return TopologyDefinition.builder()
        .plugin(Topology.BLOCK)
        .units(leaves(nodes, perBlock))
        .build();
  }

  public static TopologyDefinition rings(int nodes, int perRing) {
    return blocks(nodes, perRing).toBuilder().plugin(Topology.RING).build();
  }

  /** A flat torus for jobs of 1x1, 2x1 and 2x2 nodes. Those of 2x1 may begin at any cell. */
  public static TopologyDefinition torus(int x, int y) {
    List<TorusShape> shapes =
        List.of(
            shape(flat(1, 1), flat(1, 1)),
            shape(flat(2, 1), flat(1, 1)),
            shape(flat(2, 2), flat(2, 2)));
    TopologyUnit torus =
        TopologyUnit.builder()
            .name("t")
            .nodes("n[1-" + x * y + "]")
            .dims(flat(x, y))
            .shapes(shapes)
            .build();
    return TopologyDefinition.builder().plugin(Topology.TORUS).units(List.of(torus)).build();
  }

  private static TorusShape shape(Longs dims, Longs spacing) {
    return TorusShape.builder().dims(dims).seed(TorusGrid.ORIGIN).spacing(spacing).build();
  }

  private static Longs flat(long x, long y) {
    return Longs.copyOf(List.of(x, y, 1L));
  }

  private static List<TopologyUnit> leaves(int nodes, int each) {
    List<String> ranges = ranges("n", nodes, each);
    return IntStream.range(0, ranges.size())
        .mapToObj(i -> TopologyUnit.builder().name("leaf" + (i + 1)).nodes(ranges.get(i)).build())
        .toList();
  }

  private static List<String> ranges(String prefix, int count, int each) {
    return IntStream.iterate(0, done -> done < count, done -> done + each)
        .mapToObj(done -> prefix + "[" + (done + 1) + "-" + Math.min(count, done + each) + "]")
        .toList();
  }
}
