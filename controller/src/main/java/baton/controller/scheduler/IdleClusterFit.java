package baton.controller.scheduler;

import baton.controller.model.Allocation;
import baton.controller.model.Job;
import baton.controller.model.Partition;
import baton.controller.rules.limit.StartLimits;
import baton.controller.scheduler.select.NodePool;
import baton.controller.scheduler.select.NodeSelector;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** What jobs would get if nothing else ran. Lives within one planning. */
final class IdleClusterFit implements StartLimits.Prospect {
  private final NodePool idle;
  private final Map<RequestShape, Optional<Allocation>> known = new HashMap<>();

  IdleClusterFit(NodePool pool) {
    this.idle = pool.idle();
  }

  @Override
  public Optional<Allocation> of(Job job, Partition partition) {
    return known.computeIfAbsent(
        RequestShape.of(job, partition),
        shape -> Optional.ofNullable(NodeSelector.find(idle, job, partition)));
  }
}
