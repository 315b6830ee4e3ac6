package baton.controller.scheduler;

import baton.controller.model.Allocation;
import baton.controller.model.Job;
import baton.controller.model.Partition;
import baton.controller.model.accounting.AssociationId;
import baton.controller.model.accounting.QosId;
import baton.controller.rules.limit.StartLimits;
import baton.controller.rules.reservation.ReservedNodes;
import baton.controller.scheduler.queue.RequestShape;
import baton.controller.scheduler.select.NodePool;
import baton.controller.scheduler.select.NodeSelector;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** What jobs would get if nothing else ran. Lives within one planning. */
final class IdleClusterFit implements StartLimits.Prospect {
  private final NodePool idle;
  private final Map<Key, Optional<Allocation>> known = new HashMap<>();
  private final Map<Key, Optional<Allocation>> knownAtBest = new HashMap<>();
  private final Map<Key, Optional<Allocation>> knownInAnyGap = new HashMap<>();
  private final Map<Without, Optional<Allocation>> knownWithout = new HashMap<>();

  /** Limits narrow a range of nodes, so equal requests may get different allocations. */
  private record Key(RequestShape shape, AssociationId association, QosId qos) {
    static Key of(Job job, Partition partition) {
      return new Key(RequestShape.of(job, partition), job.associationId(), job.qosId());
    }
  }

  private record Without(Key key, BitSet awaited) {}

  IdleClusterFit(NodePool pool) {
    this.idle = pool.idle();
  }

  @Override
  public Optional<Allocation> of(Job job, Partition partition) {
    return known.computeIfAbsent(
        Key.of(job, partition),
        key -> Optional.ofNullable(NodeSelector.find(idle, job, partition)));
  }

  /** The same without what reservations keep from the job however long it waits. */
  Optional<Allocation> atBest(Job job, Partition partition) {
    return knownAtBest.computeIfAbsent(
        Key.of(job, partition),
        key -> within(idle.reservedForGood(job, partition, key.shape().time()), job, partition));
  }

  /** As {@link #atBest}, and without the reservations that repeat too often for the job. */
  Optional<Allocation> inAnyGap(Job job, Partition partition) {
    return knownInAnyGap.computeIfAbsent(
        Key.of(job, partition),
        key -> within(idle.reservedInAnyGap(job, partition, key.shape().time()), job, partition));
  }

  private Optional<Allocation> within(ReservedNodes left, Job job, Partition partition) {
    return left.hindrance() == null && !left.keepsSome()
        ? of(job, partition)
        : Optional.ofNullable(NodeSelector.find(idle, job, partition, left));
  }

  /**
   * The same without the nodes that jobs in front await, and within what reservations leave.
   *
   * @param fromNow the pool for the job's time, if it started now
   */
  Optional<Allocation> without(BitSet awaited, NodePool fromNow, Job job, Partition partition) {
    return knownWithout.computeIfAbsent(
        new Without(Key.of(job, partition), awaited),
        key ->
            Optional.ofNullable(
                NodeSelector.findOnceFree(fromNow.without(awaited), job, partition)));
  }
}
