package baton.controller.model.topology;

import baton.protocol.type.BitString;
import java.util.List;

/**
 * topology/torus3d.
 *
 * @param index has no nodes for a torus without placements, because that binds no job
 */
public record TorusLayout(
    TopologyDefinition definition, List<Torus> toruses, List<BitString> leaves, UnitIndex index)
    implements Topology {}
