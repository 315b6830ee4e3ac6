package baton.controller.scheduler.select;

import baton.controller.model.Allocation;
import baton.controller.model.Job;
import baton.controller.model.Partition;
import baton.controller.rules.SelectPlugin;
import baton.controller.rules.preemption.CoreOverlap;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/** Under gang scheduling, finds allocated cores for a job that has found no idle ones. */
final class OverlapSearch {
  private OverlapSearch() {}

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
    return overlap
        .extents()
        .takeWhile(extent -> !extent.equals(widest))
        .map(within)
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(any);
  }

  /** The pool in which a job may overlap all but higher tiers; empty if it may overlap nothing. */
  static Optional<NodePool> upToOwnTier(NodePool pool, Job job, Partition partition) {
    return CoreOverlap.of(pool.nodes().snapshot(), job, partition, pool.nodes().now())
        .map(
            overlap -> {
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
