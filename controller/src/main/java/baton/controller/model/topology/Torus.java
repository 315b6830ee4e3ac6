package baton.controller.model.topology;

import baton.protocol.type.Longs;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** One torus with its current nodes. Callers must not change the results. */
public final class Torus {
  static final int EMPTY = -1;

  private final TorusGrid grid;
  private final int[] nodeByCell;
  private final Map<Integer, Integer> cellByNode = new HashMap<>();
  private final List<Shape> shapes;

  /**
   * The boxes of one shape.
   *
   * @param nodes the places of each box's nodes; fewer than the shape's size if cells are empty
   * @param byNode the numbers of the boxes that hold a node
   */
  public record Boxes(List<int[]> nodes, Map<Integer, List<Integer>> byNode) {}

  /** A shape that jobs may have. */
  public final class Shape {
    private final TorusShape definition;

    /** Made on first use, so moving nodes is cheap. Racing threads compute the same. */
    private volatile Boxes boxes;

    private Shape(TorusShape definition) {
      this.definition = definition;
    }

    public TorusShape definition() {
      return definition;
    }

    public long size() {
      return TorusGrid.volume(definition.dims());
    }

    public Boxes boxes() {
      if (boxes == null) {
        boxes = boxesOf(definition);
      }
      return boxes;
    }
  }

  Torus(TopologyUnit unit, int[] nodeByCell) {
    this.grid = new TorusGrid(unit.dims());
    this.nodeByCell = nodeByCell;
    this.shapes =
        unit.shapes().stream()
            .map(Shape::new)
            .sorted(Comparator.comparingLong(Shape::size))
            .toList();
    for (int cell = 0; cell < nodeByCell.length; cell++) {
      cellByNode.put(nodeByCell[cell], cell);
    }
  }

  private Boxes boxesOf(TorusShape shape) {
    Boxes boxes = new Boxes(new ArrayList<>(), new HashMap<>());
    for (Longs anchor : grid.anchors(shape)) {
      int[] nodes =
          grid.box(anchor, shape.dims())
              .map(cell -> nodeByCell[cell])
              .filter(node -> node != EMPTY)
              .distinct()
              .sorted()
              .toArray();
      Integer number = boxes.nodes().size();
      boxes.nodes().add(nodes);
      for (int node : nodes) {
        boxes.byNode().computeIfAbsent(node, any -> new ArrayList<>()).add(number);
      }
    }
    return boxes;
  }

  public TorusGrid grid() {
    return grid;
  }

  /** The smallest first. */
  public List<Shape> shapes() {
    return shapes;
  }

  /** The x, y and z of one of its nodes. */
  public Longs coordinatesOf(int node) {
    return grid.coordinates(cellByNode.get(node));
  }
}
