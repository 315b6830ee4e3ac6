package baton.controller.apply.gang;

import baton.controller.apply.change.Change;
import baton.controller.apply.job.Preempting;
import baton.controller.model.GangRole;
import baton.controller.model.Holding;
import baton.controller.model.Job;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.NodeResources;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.resource.Resources;
import baton.controller.rules.gang.Gang;
import baton.controller.rules.gang.Granularity;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.preemption.PreemptionPolicy;
import baton.protocol.type.JobId;
import java.util.Comparator;
import java.util.HashSet;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides which of some jobs run, in order of precedence. A job runs unless it conflicts with a
 * running job of a higher tier, or with one that precedes it in its own partition. A decision can
 * only affect later jobs on the same nodes, so the pass adds those and visits each job once.
 */
final class GangPass {
  private final Change change;
  private final boolean newSlice;
  private final Comparator<Job> precedence;
  private final NavigableSet<Job> queue;
  private final Set<JobId> added = new HashSet<>();

  private GangPass(Change change, boolean newSlice) {
    this.change = change;
    this.newSlice = newSlice;
    Comparator<Job> byTier = Comparator.comparingInt(job -> -tier(job));
    this.precedence =
        (newSlice ? byTier : byTier.thenComparing(Job::gangRole))
            .thenComparingLong(Job::gangPlace)
            .thenComparing(Job::id);
    this.queue = new TreeSet<>(precedence);
  }

  /** A pass in which running jobs yield only to higher tiers. */
  static GangPass withinSlice(Change change) {
    return new GangPass(change, false);
  }

  /** A pass in which each partition's jobs run in the order of their places. */
  static GangPass atNewSlice(Change change) {
    return new GangPass(change, true);
  }

  void add(Job job) {
    if (added.add(job.id())) {
      queue.add(job);
    }
  }

  void addWaitingOn(NodeName node) {
    for (Holding held : change.holdingsOn(node)) {
      change.state().index().subsets().gangSuspended().get(held.jobId()).ifPresent(this::add);
    }
  }

  void run() {
    while (!queue.isEmpty()) {
      change.attempt(GangScheduling.TASK, queue.pollFirst(), Job::id, this::decide);
    }
  }

  private void decide(Job job) {
    boolean waits = GangRole.isWaiting(job);
    boolean isHeld = waits && job.priority() == 0;
    if (!isHeld && !conflicts(job, other -> blocks(other, job))) {
      boolean hasWholeSlice = newSlice || job.gangRole() == GangRole.ACTIVE;
      Turns.run(change, job, hasWholeSlice ? GangRole.ACTIVE : GangRole.FILLER);
    } else if (waits) {
      return;
    } else if (losesAllocation(job)) {
      Preempting.stop(change, job);
    } else {
      Turns.suspend(change, job);
    }
    rivalsOf(job).filter(rival -> precedence.compare(job, rival) < 0).forEach(this::add);
  }

  private boolean blocks(Job other, Job job) {
    boolean isAbove = tier(other) > tier(job);
    boolean hasTurn = other.gangRole() == GangRole.ACTIVE || other.gangRole() == GangRole.FILLER;
    if (!hasTurn || !(isAbove || other.partition().equals(job.partition()))) {
      return false;
    }
    if (JobLifecycle.isCompleting(other)) {
      // its processes may still run, but an epilog that hangs must not keep others suspended
      return !newSlice && GangRole.isWaiting(job);
    }
    return precedence.compare(other, job) < 0;
  }

  /**
   * A job is never ended for a time slice, on arrival, while its run is unconfirmed, or because new
   * select settings put it in conflict with its neighbours.
   */
  private boolean losesAllocation(Job job) {
    return job.gangRole() != GangRole.NONE
        && !job.unseen()
        && !job.restored()
        && !changesGranularity(job.partition())
        && PreemptionPolicy.of(change.state()).modeOf(job).endsRun()
        && conflicts(job, other -> tier(other) > tier(job) && blocks(other, job));
  }

  private boolean conflicts(Job job, Predicate<Job> counts) {
    Granularity granularity = granularity(job.partition());
    for (NodeAllocation share : job.allocation().get(0).nodes()) {
      Resources busy = Resources.NONE;
      for (Holding held : change.holdingsOn(share.node())) {
        busy = counts.test(change.job(held.jobId())) ? busy.plus(held.held()) : busy;
      }
      if (!busy.isNothing()
          && granularity.conflicts(definition(share), NodeResources.heldBy(share), busy)) {
        return true;
      }
    }
    return false;
  }

  /** The other jobs whose turn may depend on this one, once for each node in common. */
  Stream<Job> rivalsOf(Job job) {
    return job.allocation().get(0).nodes().stream()
        .flatMap(share ->
            change.holdingsOn(share.node()).stream()
                .filter(held -> !held.jobId().equals(job.id()) && mayConflict(held, share)))
        .map(held -> change.job(held.jobId()))
        .filter(Gang::manages);
  }

  private boolean mayConflict(Holding held, NodeAllocation share) {
    return granularity(held.partition())
        .mayConflict(definition(share), held.held(), NodeResources.heldBy(share));
  }

  private NodeDefinition definition(NodeAllocation share) {
    return change.node(share.node()).definition();
  }

  private Granularity granularity(PartitionName partition) {
    return Granularity.of(change.config(), change.partition(partition));
  }

  private boolean changesGranularity(PartitionName name) {
    Partition before = change.before().partitions().get(name).orElse(null);
    return Granularity.of(change.before().config(), before) != granularity(name);
  }

  private int tier(Job job) {
    Partition partition = change.partition(job.partition());
    return partition == null ? 0 : partition.priorityTier();
  }
}
