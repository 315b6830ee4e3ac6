package baton.controller.rules.placement;

import baton.controller.model.JobRequest;
import baton.controller.model.topology.RingLayout;
import baton.controller.model.topology.UnitIndex;
import baton.protocol.type.Release;
import java.util.BitSet;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * topology/ring: the lightest run of neighbours, then the fullest ring. Each segment has a ring of
 * its own.
 */
final class RingPlacement extends ShapePlacement {
  private final RingLayout layout;

  RingPlacement(RingLayout layout, Release release, JobRequest request) {
    super(release, request);
    this.layout = layout;
  }

  @Override
  public UnitIndex units() {
    return layout.index();
  }

  /** Whole rings: backfill then tries a few more times, but has far fewer groups to watch. */
  @Override
  public List<int[]> groups(int segmentSize) {
    return IntStream.range(0, units().size())
        .mapToObj(ring -> units().nodesOf(ring).stream().toArray())
        .toList();
  }

  @Override
  boolean allows(int segmentSize, boolean namesSomeNodes) {
    return !namesSomeNodes;
  }

  @Override
  boolean spreadsTasks() {
    return false;
  }

  private record Choice(long weight, int freeNodes) {
    boolean losesTo(long otherWeight, int otherFree) {
      return otherWeight < weight || (otherWeight == weight && otherFree < freeNodes);
    }
  }

  @Override
  int[] best(int size, Demand<?> demand, Supply<?> supply, Predicate<int[]> usable) {
    BitSet used = units().unitsOf(demand.taken().keySet());
    int[] free = supply.all().nodes();
    long[] lightest = supply.lowestWeights();
    Choice choice = new Choice(Long.MAX_VALUE, Integer.MAX_VALUE);
    int[] best = null;
    for (int ring = 0; ring < free.length; ring++) {
      if (used.get(ring) || free[ring] < size || !choice.losesTo(lightest[ring], free[ring])) {
        continue;
      }
      for (int[] run : layout.runs(ring, size)) {
        if (usable.test(run) && choice.losesTo(weight(supply, run), free[ring])) {
          choice = new Choice(weight(supply, run), free[ring]);
          best = run;
        }
      }
    }
    return best;
  }
}
