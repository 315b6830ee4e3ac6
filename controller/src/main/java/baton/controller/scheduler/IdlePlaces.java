package baton.controller.scheduler;

import baton.controller.lifecycle.limit.StartLimits;
import baton.controller.model.Allocation;
import baton.controller.model.Job;
import baton.controller.model.Partition;
import baton.controller.scheduler.select.Pool;
import baton.controller.scheduler.select.Selection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** What jobs would get if nothing else ran. Lives within one planning. */
final class IdlePlaces implements StartLimits.Prospect {
  private final Pool idle;
  private final Map<Shape, Optional<Allocation>> known = new HashMap<>();

  IdlePlaces(Pool pool) {
    this.idle = pool.idle();
  }

  @Override
  public Optional<Allocation> of(Job job, Partition partition) {
    return known.computeIfAbsent(
        Shape.of(job, partition),
        shape -> Optional.ofNullable(Selection.find(idle, job, partition)));
  }
}
