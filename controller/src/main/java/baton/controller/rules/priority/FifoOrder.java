package baton.controller.rules.priority;

import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Partition;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.PriorityPlugin;
import baton.controller.rules.setting.SchedulerParameters;
import baton.protocol.type.Behaviour;

/**
 * The mode in which slurmctld's scheduler builds no queue. It goes through its job list unsorted,
 * and through all partitions of each job, ignoring priorities, MAGNETIC and who may preempt whom.
 *
 * <p>Source of the behaviour: 22.05 src/slurmctld/job_scheduler.c.
 */
public final class FifoOrder {
  private FifoOrder() {}

  public static boolean applies(ClusterState state) {
    ClusterConfig config = state.config();
    return SchedulerParameters.isBuiltin(config)
        && !PriorityPlugin.isMultifactor(config)
        && Behaviour.BUILTIN_SCHEDULER_MAY_BE_FIFO.in(EmulatedRelease.of(config))
        && state.partitions().values().stream().map(Partition::priorityTier).distinct().count()
            == 1;
  }
}
