package baton.controller.model.topology;

import java.util.BitSet;
import java.util.List;

/** A topology while nodes move from the units of its file to those of their {@code Topology=}. */
public sealed interface TopologyDraft permits UnitDraft, RingDraft, TorusDraft {
  static TopologyDraft of(TopologyDefinition definition, NodeLookup lookup) {
    boolean isFlat = definition.units().isEmpty() || definition.plugin() == null;
    return switch (isFlat ? Topology.FLAT : definition.plugin()) {
      case Topology.RING -> new RingDraft(definition, lookup);
      case Topology.TORUS -> new TorusDraft(definition, lookup);
      default -> new UnitDraft(definition, lookup);
    };
  }

  String name();

  void remove(BitSet moved);

  /** Creates the missing units of a path, where the topology allows that. */
  default void extend(List<String> path) {}

  /** Puts a node at the end of a path; false if it cannot be there. */
  boolean add(int node, List<String> path);

  Topology build();
}
