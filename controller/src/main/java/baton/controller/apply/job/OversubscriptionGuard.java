package baton.controller.apply.job;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.FitRule;
import baton.controller.apply.change.NodeRule;
import baton.controller.command.JobStart;
import baton.controller.model.Holding;
import baton.controller.model.Job;
import baton.controller.model.Node;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeResources;
import baton.controller.model.Partition;
import baton.controller.model.flag.OverSubscribeFlag;
import baton.controller.model.flag.SelectTypeParameter;
import baton.controller.model.resource.Resources;
import baton.controller.model.resource.SharedCores;
import baton.controller.rules.SelectPlugin;
import baton.controller.rules.gang.Gang;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.preemption.CoreOverlap;
import baton.controller.rules.preemption.CoreSharing;
import baton.protocol.type.BitString;
import java.util.ArrayList;
import java.util.List;

/**
 * Guards invariant I3: no core, no memory and no device is given out beyond what the sharing mode
 * allows, whatever a plan says. The scheduler decides with the same facts; this is the last word.
 *
 * <p>Under gang scheduling a job may also get the cores that {@link CoreOverlap} allows. The same
 * command then suspends or ends all but one of the jobs on each such core. Otherwise {@link
 * CoreSharing} says which partitions share cores.
 */
final class OversubscriptionGuard {

  private OversubscriptionGuard() {}

  /** True if one more job may hold {@code share} in the mode that {@code start} asks for. */
  static boolean allows(Change change, Job job, JobStart start, NodeAllocation share) {
    Node node = change.node(share.node());
    if (NodeLifecycle.isBarredByFence(change.state(), node)) {
      return false;
    }
    List<Holding> all = change.holdingsOn(share.node());
    List<Holding> held =
        CoreOverlap.of(change.state(), job, change.partition(start.partition()), change.now())
            .map(overlap -> overlap.obstacles(all, overlap.widest()))
            .orElse(all);
    Resources wanted = NodeResources.heldBy(share);
    // a negative amount would fit any node, and add to its free memory
    if (wanted.memoryMiB() < 0 && change.follows(FitRule.MEMORY_IS_NEVER_NEGATIVE)) {
      return false;
    }
    Resources amounts = wanted.withoutCores();
    List<BitString> shared = new ArrayList<>();
    for (Holding other : held) {
      boolean isWhole = other.wholeNode() == 1 || start.allocation().wholeNode() == 1;
      boolean isLent = borrowsCores(change, job, start, other);
      boolean bothShare = isLent || sharesCores(change, start, other);
      if (isWhole && !other.suspended() && !(bothShare && mayShareWholeNode(change, start))) {
        return false;
      }
      Resources taken = other.taken();
      amounts = amounts.plus(taken.withoutCores());
      if (bothShare && !isLent) {
        shared.add(taken.cores());
      }
      if ((bothShare ? taken.withoutCores() : taken).overlaps(wanted)) {
        return false;
      }
    }
    int rows = CoreSharing.rows(change.state(), change.partition(start.partition()));
    boolean memoryCounts =
        SelectTypeParameter.CR_MEMORY.isIn(change.config().selectTypeParameters());
    Resources offered = NodeResources.of(node);
    if (change.follows(NodeRule.HELD_GRES_MAY_CHANGE)) {
      amounts = amounts.withGres(amounts.gres().competingWith(wanted.gres(), offered.gres()));
    }
    return (memoryCounts ? amounts : amounts.withMemory(0)).fitsIn(offered)
        && !wanted.cores().intersects(SharedCores.full(shared, rows));
  }

  /**
   * Only FORCE lets a job take a whole node beside others. A job that started in that way still
   * shares after its partition has changed, as in slurmctld.
   */
  private static boolean mayShareWholeNode(Change change, JobStart start) {
    return change.follows(FitRule.FORCE_OVERRIDES_EXCLUSIVE)
        && (start.allocation().wholeNode() != 1
            || OverSubscribeFlag.FORCE.isIn(change.partition(start.partition()).maxShare()));
  }

  /**
   * True if both jobs let others of their partition use their cores. Under gang scheduling, only
   * {@link CoreOverlap} opens cores, because it knows which jobs can take turns.
   */
  private static boolean sharesCores(Change change, JobStart start, Holding other) {
    boolean together =
        other.partition().equals(start.partition())
            || (SelectPlugin.isLinear(change.config())
                && change.follows(FitRule.LINEAR_HAS_ITS_OWN_FIT));
    return start.allocation().oversubscribed()
        && together
        && !Gang.isOn(change.state())
        && isOversubscribing(change.job(other.jobId()));
  }

  /**
   * True if the job may use the cores of another partition's job. They fill none of its own
   * partition's rows, so the plan's word that it oversubscribes is not enough.
   */
  private static boolean borrowsCores(Change change, Job job, JobStart start, Holding other) {
    if (!start.allocation().oversubscribed() || !change.follows(FitRule.PARTITIONS_SHARE_CORES)) {
      return false;
    }
    Partition partition = change.partition(start.partition());
    return CoreSharing.crossesPartitions(change.state(), job.request(), partition)
        && CoreSharing.lends(change.state(), other.partition(), partition)
        && isOversubscribing(change.job(other.jobId()));
  }

  private static boolean isOversubscribing(Job job) {
    return job != null && !job.allocation().isEmpty() && job.allocation().get(0).oversubscribed();
  }
}
