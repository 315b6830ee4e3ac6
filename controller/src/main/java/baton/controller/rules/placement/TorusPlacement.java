package baton.controller.rules.placement;

import baton.controller.model.JobRequest;
import baton.controller.model.topology.Torus;
import baton.controller.model.topology.TorusLayout;
import baton.controller.model.topology.UnitIndex;
import baton.protocol.type.Release;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * topology/torus3d: the lightest box. Within one shape, the box that breaks the fewest free boxes
 * of the next size follows. Between toruses, the fullest wins.
 */
final class TorusPlacement extends ShapePlacement {
  private static final int MAX_RETRIES = 32;

  private final TorusLayout layout;

  TorusPlacement(TorusLayout layout, Release release, JobRequest request) {
    super(release, request);
    this.layout = layout;
  }

  @Override
  public UnitIndex units() {
    return layout.index();
  }

  private Stream<Torus.Shape> shapes(int size) {
    return layout.toruses().stream()
        .flatMap(torus -> torus.shapes().stream())
        .filter(shape -> shape.size() == size);
  }

  @Override
  public List<int[]> groups(int segmentSize) {
    return shapes(segmentSize).flatMap(shape -> shape.boxes().nodes().stream()).toList();
  }

  @Override
  boolean allows(int segmentSize, boolean namesSomeNodes) {
    return shapes(segmentSize).findAny().isPresent();
  }

  @Override
  boolean spreadsTasks() {
    return true;
  }

  /** Where boxes overlap, one segment can block the others. Each retry avoids one of its nodes. */
  @Override
  <C extends Candidate> Misfit takeSegments(Demand<C> demand, Supply<C> supply, int count) {
    int mark = supply.mark();
    Misfit misfit = super.takeSegments(demand, supply, count);
    if (misfit != Misfit.NO_BLOCK
        || demand.taken().isEmpty()
        || !overlap(groups(demand.minNodes() / count))) {
      return misfit;
    }
    for (int retry = 0; retry < MAX_RETRIES && !demand.taken().isEmpty(); retry++) {
      supply.restore(mark + retry);
      supply.hide(Collections.min(demand.taken().keySet()));
      demand.restart(demand.minNodes());
      if (super.takeSegments(demand, supply, count) == null) {
        return null;
      }
    }
    return Misfit.NO_BLOCK_FOR_SEGMENT;
  }

  private static boolean overlap(List<int[]> boxes) {
    Set<Integer> seen = new HashSet<>();
    return !boxes.stream().flatMapToInt(Arrays::stream).allMatch(seen::add);
  }

  @Override
  int[] best(int size, Demand<?> demand, Supply<?> supply, Predicate<int[]> usable) {
    int[] free = supply.all().nodes();
    long[] lightest = supply.lowestWeights();
    int[] best = null;
    long bestWeight = Long.MAX_VALUE;
    for (int number :
        IntStream.range(0, free.length)
            .filter(one -> free[one] >= size)
            .boxed()
            .sorted(Comparator.comparingInt(one -> free[one]))
            .toList()) {
      Torus torus = layout.toruses().get(number);
      for (Torus.Shape shape : torus.shapes()) {
        int[] box =
            shape.size() == size && lightest[number] < bestWeight
                ? bestBox(torus, shape, supply, usable)
                : null;
        if (box != null && weight(supply, box) < bestWeight) {
          best = box;
          bestWeight = weight(supply, box);
        }
      }
    }
    return best;
  }

  private static int[] bestBox(
      Torus torus, Torus.Shape shape, Supply<?> supply, Predicate<int[]> usable) {
    Torus.Boxes larger =
        torus.shapes().stream()
            .filter(other -> other.size() > shape.size())
            .findFirst()
            .map(Torus.Shape::boxes)
            .orElse(new Torus.Boxes(List.of(), Map.of()));
    BitSet intact = new BitSet();
    IntStream.range(0, larger.nodes().size())
        .filter(number -> isFree(supply, larger.nodes().get(number)))
        .forEach(intact::set);
    int[] best = null;
    long bestWeight = Long.MAX_VALUE;
    int fewestBroken = 0;
    BitSet broken = new BitSet();
    for (int[] box : shape.boxes().nodes()) {
      if (box.length < shape.size() || !usable.test(box)) {
        continue;
      }
      broken.clear();
      for (int node : box) {
        larger.byNode().getOrDefault(node, List.of()).forEach(broken::set);
      }
      broken.and(intact);
      long weight = weight(supply, box);
      if (weight < bestWeight || (weight == bestWeight && broken.cardinality() < fewestBroken)) {
        best = box;
        bestWeight = weight;
        fewestBroken = broken.cardinality();
      }
    }
    return best;
  }
}
