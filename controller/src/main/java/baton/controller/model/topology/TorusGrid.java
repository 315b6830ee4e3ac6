package baton.controller.model.topology;

import baton.protocol.type.Longs;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** Numbers the cells of a torus: x changes fastest, then y, then z. Every axis wraps around. */
public record TorusGrid(Longs dims) {
  public static final int AXES = 3;
  public static final Longs ORIGIN = Longs.owning(new long[AXES]);

  public static Longs perAxis(IntToLongFunction value) {
    return Longs.owning(IntStream.range(0, AXES).mapToLong(value).toArray());
  }

  public static long volume(Longs size) {
    return size.get(0) * size.get(1) * size.get(2);
  }

  /** The regions of a torus. A plain node list is one region that fills it. */
  public static List<TorusRegion> regionsOf(TopologyUnit torus) {
    return torus.nodes() == null
        ? torus.regions()
        : List.of(
            TorusRegion.builder().anchor(ORIGIN).dims(torus.dims()).nodes(torus.nodes()).build());
  }

  int cell(long x, long y, long z) {
    return (int)
        (x % dims.get(0) + dims.get(0) * (y % dims.get(1) + dims.get(1) * (z % dims.get(2))));
  }

  Longs coordinates(int cell) {
    long row = cell / dims.get(0);
    return Longs.owning(new long[] {cell % dims.get(0), row % dims.get(1), row / dims.get(1)});
  }

  /** The cells of a box, in the same order. */
  public IntStream box(Longs anchor, Longs size) {
    TorusGrid box = new TorusGrid(size);
    return IntStream.range(0, (int) volume(size))
        .mapToObj(box::coordinates)
        .mapToInt(at ->
            cell(anchor.get(0) + at.get(0), anchor.get(1) + at.get(1), anchor.get(2) + at.get(2)));
  }

  public long anchorCount(TorusShape shape) {
    return volume(perAxis(axis -> starts(shape, axis).length));
  }

  /** The cells where a shape may begin. Here z changes fastest, which decides ties. */
  List<Longs> anchors(TorusShape shape) {
    List<Longs> anchors = new ArrayList<>();
    for (long x : starts(shape, 0)) {
      for (long y : starts(shape, 1)) {
        for (long z : starts(shape, 2)) {
          anchors.add(Longs.owning(new long[] {x, y, z}));
        }
      }
    }
    return anchors;
  }

  /** Steps around an axis until it is back at the seed, which may take several turns. */
  private long[] starts(TorusShape shape, int axis) {
    long length = dims.get(axis);
    long step = shape.spacing().get(axis);
    return LongStream.iterate(0, way -> way == 0 || way % length != 0, way -> way + step)
        .map(way -> (shape.seed().get(axis) + way) % length)
        .toArray();
  }
}
