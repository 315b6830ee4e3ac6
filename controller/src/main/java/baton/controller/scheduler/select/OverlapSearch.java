package baton.controller.scheduler.select;

import baton.controller.model.Allocation;
import baton.controller.model.Job;
import baton.controller.model.Partition;
import baton.controller.rules.SelectPlugin;
import baton.controller.rules.preemption.CoreOverlap;
import baton.controller.scheduler.select.GangRoom.Victim;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/** Under gang scheduling, finds allocated cores for a job that has found no idle ones. */
final class OverlapSearch {
  private OverlapSearch() {}

  /** An allocation that suspends none but these jobs. */
  private record Room(Allocation allocation, List<Victim> victims) {}

  /**
   * The allocation that overlaps least; null for none.
   *
   * @param select selects the job's nodes from a pool, or returns null
   */
  static Allocation find(
      NodePool pool, Job job, Partition partition, Function<NodePool, Allocation> select) {
    PlannedNodes nodes = pool.nodes();
    CoreOverlap overlap =
        CoreOverlap.of(nodes.snapshot(), job, partition, nodes.now()).orElse(null);
    if (overlap == null || !pool.isNow()) {
      return null;
    }
    if (job.preemptorTime() != null && select.apply(pool.withoutLeavingJobs()) != null) {
      return null; // its victims are making room, and an overlap would cost more of them
    }
    Function<CoreOverlap.Extent, Allocation> within =
        extent -> select.apply(pool.overlapping(new Overlap(overlap, extent)));
    // Most jobs that get here must wait, and one selection shows that.
    CoreOverlap.Extent widest = overlap.widest();
    Allocation any = within.apply(widest);
    if (any == null) {
      return null;
    }
    if (SelectPlugin.isLinear(nodes.snapshot().config())) {
      NodePool wide = pool.overlapping(new Overlap(overlap, widest));
      List<Victim> victims = nodes.gangRoom.victims(wide, partition, overlap);
      return sparingJobs(wide, new Room(any, victims), select);
    }
    return overlap
        .extents()
        .takeWhile(extent -> !extent.equals(widest))
        .map(within)
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(any);
  }

  /**
   * select/linear chooses whom to suspend as it chooses whom to end. The last job of the shortest
   * prefix was needed, so a second pass tries it first, and then the jobs with the most nodes.
   */
  private static Allocation sparingJobs(
      NodePool wide, Room any, Function<NodePool, Allocation> select) {
    Room first = shortestPrefix(wide, any, any.victims(), select);
    if (first.victims().size() < 2) {
      return first.allocation();
    }
    List<Victim> order = new ArrayList<>(first.victims());
    Collections.rotate(order, 1);
    order.subList(1, order.size()).sort(Comparator.comparingInt(one -> -one.places().size()));
    List<Victim> all = new ArrayList<>(order);
    all.addAll(any.victims().subList(order.size(), any.victims().size()));
    return shortestPrefix(wide, new Room(first.allocation(), order), all, select).allocation();
  }

  /** Shortens a prefix of {@code all} that is known to suffice. Most jobs need a short one. */
  private static Room shortestPrefix(
      NodePool wide, Room known, List<Victim> all, Function<NodePool, Allocation> select) {
    Room room = known;
    int tooFew = -1;
    while (room.victims().size() - tooFew > 1) {
      int count = Math.min(2 * tooFew + 2, (tooFew + room.victims().size()) / 2);
      BitSet spared = new BitSet();
      all.subList(count, all.size()).forEach(one -> one.places().forEach(spared::set));
      Allocation found = select.apply(wide.alsoWithout(spared));
      if (found == null) {
        tooFew = count;
      } else {
        room = new Room(found, all.subList(0, count));
      }
    }
    return room;
  }

  /** The pool in which a job may overlap all but higher tiers; empty if it may overlap nothing. */
  static Optional<NodePool> upToOwnTier(NodePool pool, Job job, Partition partition) {
    return CoreOverlap.of(pool.nodes().snapshot(), job, partition, pool.nodes().now())
        .map(overlap -> {
          CoreOverlap.Extent widest = overlap.widest();
          // select/cons_tres either suspends by QOS or ends jobs, never both for one job
          boolean extraRow =
              widest.extraRow() && SelectPlugin.isLinear(pool.nodes().snapshot().config());
          CoreOverlap.Extent extent =
              new CoreOverlap.Extent(partition.priorityTier(), widest.rows(), extraRow);
          return pool.overlapping(new Overlap(overlap, extent));
        });
  }
}
