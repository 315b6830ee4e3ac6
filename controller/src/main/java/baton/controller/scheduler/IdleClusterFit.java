package baton.controller.scheduler;

import baton.controller.model.Allocation;
import baton.controller.model.Job;
import baton.controller.model.Partition;
import baton.controller.model.accounting.AssociationId;
import baton.controller.model.accounting.QosId;
import baton.controller.rules.limit.StartLimits;
import baton.controller.scheduler.queue.RequestShape;
import baton.controller.scheduler.select.NodePool;
import baton.controller.scheduler.select.NodeSelector;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** What jobs would get if nothing else ran. Lives within one planning. */
final class IdleClusterFit implements StartLimits.Prospect {
  private final NodePool idle;
  private final Map<Key, Optional<Allocation>> known = new HashMap<>();

  /** Limits narrow a range of nodes, so equal requests may get different allocations. */
  private record Key(RequestShape shape, AssociationId association, QosId qos) {}

  IdleClusterFit(NodePool pool) {
    this.idle = pool.idle();
  }

  @Override
  public Optional<Allocation> of(Job job, Partition partition) {
    return known.computeIfAbsent(
        new Key(RequestShape.of(job, partition), job.associationId(), job.qosId()),
        key -> Optional.ofNullable(NodeSelector.find(idle, job, partition)));
  }
}
