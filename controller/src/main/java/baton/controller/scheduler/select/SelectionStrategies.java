package baton.controller.scheduler.select;

import baton.controller.model.JobRequest;
import baton.controller.model.Partition;
import baton.controller.rules.fit.LinearFit;
import baton.controller.rules.gres.GresRequest;
import baton.controller.rules.placement.Placement;
import baton.controller.rules.placement.PlacementPolicy;
import baton.controller.rules.placement.SwitchWait;
import baton.controller.scheduler.select.strategy.ConsecutiveStrategy;
import baton.controller.scheduler.select.strategy.OrderedStrategy;
import baton.controller.scheduler.select.strategy.SelectionStrategy;
import baton.controller.scheduler.select.strategy.TopologyStrategy;

/** Picks the strategy for a job. */
final class SelectionStrategies {
  private SelectionStrategies() {}

  static SelectionStrategy of(NodePool pool, JobRequest request, Partition partition) {
    if (pool.nodes().rules.wholeNodes()) {
      return LinearFit.supports(GresRequest.of(request))
          ? LinearStrategy.of(pool, request, partition)
          : new ConsecutiveStrategy(false);
    }
    PlacementPolicy policy = pool.nodes().placement;
    SelectionStrategy strategy =
        switch (policy.method(request, partition, pool.isLater())) {
          case FIRST_FIT -> new ConsecutiveStrategy(true);
          case SPREAD -> OrderedStrategy.SPREAD;
          case BUSY_FIRST -> OrderedStrategy.busyFirst(pool.nodes().snapshot());
          case LEAST_LOADED -> OrderedStrategy.LEAST_LOADED;
          case SERIAL_AT_END -> OrderedStrategy.FROM_THE_END;
          case TREE ->
              new TopologyStrategy(
                  policy.tree(partition, SwitchWait.limit(request)), null, policy.release());
          case CONSECUTIVE -> new ConsecutiveStrategy(false);
        };
    Placement blocks = policy.blocks(request, partition);
    return blocks == null ? strategy : new TopologyStrategy(blocks, strategy, policy.release());
  }
}
