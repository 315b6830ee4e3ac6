package baton.controller.model.topology;

import baton.protocol.type.BitString;
import java.util.List;

/** A topology with its current nodes. Every bit string counts in the cluster's node order. */
public sealed interface Topology permits Topology.Flat, SwitchTree, BlockLayout {
  String FLAT = "flat";
  String TREE = "tree";
  String BLOCK = "block";

  /** What the file defines, with the switches and nodes that {@code Topology=} has changed. */
  TopologyDefinition definition();

  /** The nodes of each leaf switch or base block, in file order. */
  List<BitString> leaves();

  /** No structure: topology/flat, a file without units, or a plugin that Baton lacks. */
  record Flat(TopologyDefinition definition) implements Topology {
    @Override
    public List<BitString> leaves() {
      return List.of();
    }
  }
}
