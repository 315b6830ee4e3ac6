package baton.controller.conf.topology;

import baton.controller.model.topology.NodeLookup;
import baton.controller.model.topology.TopologyUnit;
import baton.controller.model.topology.TorusGrid;
import baton.controller.model.topology.TorusRegion;
import baton.controller.model.topology.TorusShape;
import baton.protocol.type.Longs;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Checks the toruses of one topology, each against the earlier ones too. */
final class TorusCheck {
  /** These two limits bound the memory of a resolved topology. */
  private static final long MAX_CELLS = 1 << 20;

  private static final long MAX_CELLS_OF_BOXES = 1 << 24;

  private final Set<String> nodes = new HashSet<>();
  private long cells;
  private long cellsOfBoxes;

  Optional<String> faultOf(TopologyUnit torus) {
    cells += TorusGrid.volume(torus.dims());
    if (TorusGrid.volume(torus.dims()) == 0 || cells > MAX_CELLS) {
      return Optional.of(
          "dims needs x, y and z above 0, and all toruses may have " + MAX_CELLS + " cells");
    }
    if (torus.nodes() != null && !torus.regions().isEmpty()) {
      return Optional.of("it has both nodes and regions; remove one");
    }
    TorusGrid grid = new TorusGrid(torus.dims());
    BitSet used = new BitSet();
    return Stream.concat(
            TorusGrid.regionsOf(torus).stream().map(region -> faultOf(grid, region, used)),
            torus.shapes().stream().map(shape -> faultOf(grid, shape)))
        .filter(Objects::nonNull)
        .findFirst();
  }

  private String faultOf(TorusGrid grid, TorusRegion region, BitSet used) {
    List<String> names = NodeLookup.names(region.nodes());
    long size = TorusGrid.volume(region.dims());
    if (names.isEmpty() || names.size() != size) {
      return names.size() + " nodes are listed for " + size + " cells; list one for each cell";
    }
    if (exceeds(
            grid, TorusGrid.perAxis(axis -> region.anchor().get(axis) + region.dims().get(axis)))
        || grid.box(region.anchor(), region.dims()).anyMatch(used::get)) {
      return "the region of "
          + region.nodes()
          + " leaves the torus or overlaps another; check its anchor";
    }
    grid.box(region.anchor(), region.dims()).forEach(used::set);
    for (String name : names) {
      if (!nodes.add(name)) {
        return "node " + name + " has two cells; list it once";
      }
    }
    return null;
  }

  private String faultOf(TorusGrid grid, TorusShape shape) {
    if (TorusGrid.volume(shape.dims()) == 0) {
      return "the dims of a placement need x, y and z above 0";
    }
    if (exceeds(grid, shape.dims())
        || exceeds(grid, shape.spacing())
        || exceeds(grid, TorusGrid.perAxis(axis -> shape.seed().get(axis) + 1))) {
      return "dims, anchor_seed and anchor_spacing of a placement must lie within the torus";
    }
    cellsOfBoxes += grid.anchorCount(shape) * TorusGrid.volume(shape.dims());
    return cellsOfBoxes > MAX_CELLS_OF_BOXES
        ? "its placements have too many anchors; raise anchor_spacing"
        : null;
  }

  private static boolean exceeds(TorusGrid grid, Longs size) {
    return IntStream.range(0, TorusGrid.AXES)
        .anyMatch(axis -> size.get(axis) > grid.dims().get(axis));
  }
}
