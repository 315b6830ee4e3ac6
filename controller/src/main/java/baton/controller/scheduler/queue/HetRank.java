package baton.controller.scheduler.queue;

import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.Partition;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.setting.SchedulerParameters;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.function.ToLongFunction;

/** The tier and priority that all components of a heterogeneous job share under bf_hetjob_prio. */
record HetRank(int tier, long priority) {
  /** Empty if each component has its own rank. */
  static Optional<HetRank> of(ClusterState snapshot, TurnPriorities turns, Job component) {
    ToLongFunction<LongSummaryStatistics> rule = rule(snapshot.config());
    if (rule == null) {
      return Optional.empty();
    }
    LongSummaryStatistics tiers = new LongSummaryStatistics();
    LongSummaryStatistics priorities = new LongSummaryStatistics();
    for (Job job : HetGroups.withOthers(snapshot, component)) {
      for (Partition partition : JobQueue.byTier(snapshot, job)) {
        tiers.accept(partition.priorityTier());
        priorities.accept(turns.in(job, partition));
      }
    }
    return tiers.getCount() == 0
        ? Optional.empty()
        : Optional.of(new HetRank((int) rule.applyAsLong(tiers), rule.applyAsLong(priorities)));
  }

  private static ToLongFunction<LongSummaryStatistics> rule(ClusterConfig config) {
    return switch (SchedulerParameters.BF_HETJOB_PRIO.in(config).orElse("")) {
      case "min" -> LongSummaryStatistics::getMin;
      case "max" -> LongSummaryStatistics::getMax;
      case "avg" -> all -> all.getSum() / all.getCount();
      default ->
          SchedulerParameters.BF_HETJOB_IMMEDIATE.in(config) ? LongSummaryStatistics::getMin : null;
    };
  }
}
