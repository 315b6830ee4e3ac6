package baton.controller.rules.placement;

import baton.controller.model.JobRequest;
import baton.protocol.type.Release;
import java.util.Arrays;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Gives a job, or each of its segments, all nodes of one group: a run in a ring or a box in a
 * torus. A job with a node range gets its minimum.
 *
 * <p>Source of the behaviour: 26.05 src/plugins/topology/ring and torus3d.
 */
abstract sealed class ShapePlacement implements SegmentPlacement
    permits RingPlacement, TorusPlacement {
  private final Release release;
  private final JobRequest request;

  ShapePlacement(Release release, JobRequest request) {
    this.release = release;
    this.request = request;
  }

  /** False if the topology forbids segments of this size, or naming only a part of the nodes. */
  abstract boolean allows(int segmentSize, boolean namesSomeNodes);

  /** Whether each segment counts for an equal part of the job. If not, the first nodes fill. */
  abstract boolean spreadsTasks();

  /** The best of the groups that the test accepts; null for none. */
  abstract int[] best(int size, Demand<?> demand, Supply<?> supply, Predicate<int[]> usable);

  @Override
  public <C extends Candidate> Misfit place(Demand<C> demand, Supply<C> supply) {
    int nodes = demand.minNodes();
    demand.restart(nodes);
    if (PlacementPolicy.isArbitrary(request, release)) {
      return Misfit.UNSUPPORTED;
    }
    int size = SegmentPlacement.segmentSize(request, nodes);
    Set<Integer> required = demand.required();
    if (nodes % size != 0 || !allows(size, false)) {
      return Misfit.IMPOSSIBLE;
    }
    if (spreadsTasks() && !SegmentPlacement.dividesGres(request, nodes / size, release)) {
      return Misfit.IMPOSSIBLE;
    }
    if (required.size() > nodes
        || required.stream().anyMatch(node -> units().unitsOf(node).length == 0)) {
      return Misfit.REQUIRED_NODES;
    }
    if (!required.isEmpty() && required.size() < nodes && (size < nodes || !allows(size, true))) {
      return Misfit.IMPOSSIBLE;
    }
    return takeSegments(demand, supply, nodes / size);
  }

  <C extends Candidate> Misfit takeSegments(Demand<C> demand, Supply<C> supply, int count) {
    int size = demand.minNodes() / count;
    for (int number = 0; number < count; number++) {
      if (count > 1 && spreadsTasks()) {
        demand.beginSegment(number, count);
      }
      int segmentsDue = demand.missingNodes() / size;
      Predicate<int[]> open =
          group ->
              isFree(supply, group)
                  && hasRequired(demand, group)
                  && (segmentsDue > 1
                      || demand.findsGres(
                          () -> Arrays.stream(group).mapToObj(supply::at).toList()));
      int[] group =
          best(
              size,
              demand,
              supply,
              open.and(one -> cpus(supply, one) >= demand.missingCpus() / segmentsDue));
      if (group == null) {
        return best(size, demand, supply, open) == null ? Misfit.NO_BLOCK : Misfit.SHORTAGE;
      }
      for (int node : group) {
        demand.take(supply.at(node));
        supply.hide(node);
      }
      if (segmentsDue == 1 && !demand.hasMinimum()) {
        return Misfit.SHORTAGE;
      }
    }
    return null;
  }

  /** The group has all required nodes, or as a segment only such nodes. */
  private static boolean hasRequired(Demand<?> demand, int[] group) {
    Set<Integer> required = demand.required();
    return required.isEmpty()
        || Arrays.stream(group).filter(required::contains).count()
            == Math.min(group.length, required.size());
  }

  static boolean isFree(Supply<?> supply, int[] group) {
    for (int node : group) {
      if (!supply.all().places.get(node)) {
        return false;
      }
    }
    return true;
  }

  private static long cpus(Supply<?> supply, int[] group) {
    long cpus = 0;
    for (int node : group) {
      cpus += supply.at(node).cpus();
    }
    return cpus;
  }

  /** The weight of the heaviest node. Like {@link Supply#lowestWeights}, 0 if all are equal. */
  static long weight(Supply<?> supply, int[] group) {
    return supply.groups().size() == 1
        ? 0
        : Arrays.stream(group).mapToLong(node -> supply.at(node).weight()).max().orElseThrow();
  }
}
