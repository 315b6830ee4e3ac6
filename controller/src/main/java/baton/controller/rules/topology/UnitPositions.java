package baton.controller.rules.topology;

import baton.controller.model.topology.RingLayout;
import baton.controller.model.topology.Topology;
import baton.controller.model.topology.Torus;
import baton.controller.model.topology.TorusGrid;
import baton.controller.model.topology.TorusLayout;
import baton.protocol.type.BitString;
import baton.protocol.type.Longs;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Orders a job's nodes within each ring or torus, so that neighbouring tasks run on neighbours.
 *
 * <p>Source of the behaviour: 26.05 src/plugins/topology/ring and torus3d.
 */
final class UnitPositions {
  private UnitPositions() {}

  /** The lower half of each node's rank, by its place. Other topologies give none. */
  static Map<Integer, Integer> of(Topology topology, List<Integer> nodes) {
    Map<Integer, Integer> positions = new HashMap<>();
    if (topology instanceof RingLayout layout) {
      Set<Integer> used = new HashSet<>(nodes);
      layout.index().unitsOf(nodes).stream()
          .forEach(ring -> inRing(layout.rings().get(ring), used, positions));
    } else if (topology instanceof TorusLayout layout) {
      for (int i = 0; i < layout.toruses().size(); i++) {
        BitString members = layout.leaves().get(i);
        List<Integer> own = nodes.stream().filter(members::get).toList();
        if (!own.isEmpty()) {
          inTorus(layout.toruses().get(i), own, own.size() == members.cardinality(), positions);
        }
      }
    }
    return positions;
  }

  private static void inRing(
      List<Integer> ring, Set<Integer> used, Map<Integer, Integer> positions) {
    int start = ring.size();
    while (used.contains(ring.get(0)) && start > 0 && used.contains(ring.get(start - 1))) {
      start--;
    }
    for (int i = 0; i < ring.size(); i++) {
      positions.putIfAbsent(ring.get((start + i) % ring.size()), i);
    }
  }

  /** Morton order within the smallest box around the nodes. */
  private static void inTorus(
      Torus torus, List<Integer> nodes, boolean isWhole, Map<Integer, Integer> positions) {
    Longs dims = torus.grid().dims();
    List<Arc> arcs =
        IntStream.range(0, TorusGrid.AXES)
            .mapToObj(axis ->
                isWhole
                    ? new Arc(0, dims.get(axis))
                    : Arc.around(
                        nodes.stream()
                            .mapToLong(node -> torus.coordinatesOf(node).get(axis))
                            .distinct()
                            .sorted()
                            .toArray(),
                        dims.get(axis)))
            .toList();
    List<Integer> kept = new ArrayList<>(arcs.stream().map(Arc::bits).toList());
    while (kept.stream().reduce(0, Integer::sum) > TaskRanks.UNIT_SHIFT) {
      int widest = Collections.max(kept);
      kept.set(kept.indexOf(widest), widest - 1);
    }
    for (int node : nodes) {
      Longs at = torus.coordinatesOf(node);
      positions.put(
          node,
          interleave(
              TorusGrid.perAxis(axis ->
                  Math.floorMod(at.get(axis) - arcs.get(axis).start(), dims.get(axis))
                      >> (arcs.get(axis).bits() - kept.get(axis))),
              kept));
    }
  }

  private static int interleave(Longs values, List<Integer> widths) {
    int code = 0;
    for (int bit = TaskRanks.UNIT_SHIFT - 1; bit >= 0; bit--) {
      for (int axis = TorusGrid.AXES - 1; axis >= 0; axis--) {
        if (bit < widths.get(axis)) {
          code = 2 * code + (int) ((values.get(axis) >> bit) & 1);
        }
      }
    }
    return code;
  }

  /** A part of an axis, which may wrap around. */
  private record Arc(long start, long length) {
    /** The shortest around sorted coordinates. slurmctld does not wrap to save one cell at most. */
    static Arc around(long[] used, long axisLength) {
      Arc best = new Arc(used[0], used[used.length - 1] - used[0] + 1);
      long holes = best.length() - used.length;
      boolean mayWrap = holes > axisLength - best.length() + 1;
      for (int i = 1; mayWrap && i < used.length; i++) {
        long length = axisLength - (used[i] - used[i - 1] - 1);
        best = length < best.length() ? new Arc(used[i], length) : best;
      }
      return best;
    }

    int bits() {
      return Long.SIZE - Long.numberOfLeadingZeros(length - 1);
    }
  }
}
