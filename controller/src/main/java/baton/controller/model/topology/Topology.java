package baton.controller.model.topology;

import baton.protocol.type.BitString;
import java.util.List;

/** A topology with its current nodes. Every bit string counts in the cluster's node order. */
public sealed interface Topology
    permits Topology.Flat, SwitchTree, BlockLayout, RingLayout, TorusLayout {
  String FLAT = "flat";
  String TREE = "tree";
  String BLOCK = "block";
  String RING = "ring";
  String TORUS = "torus3d";

  /** What the file defines, with the switches and nodes that {@code Topology=} has changed. */
  TopologyDefinition definition();

  /** The nodes of each leaf switch, base block, ring or torus, in file order. */
  List<BitString> leaves();

  /** The units that {@code --exclusive=topo} takes whole; null if it has no effect. */
  default UnitIndex exclusiveUnits() {
    return null;
  }

  /** No structure: topology/flat, a file without units, or a plugin that Baton lacks. */
  record Flat(TopologyDefinition definition) implements Topology {
    @Override
    public List<BitString> leaves() {
      return List.of();
    }
  }
}
