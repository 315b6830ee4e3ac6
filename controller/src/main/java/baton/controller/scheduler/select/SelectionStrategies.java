package baton.controller.scheduler.select;

import baton.controller.model.JobRequest;
import baton.controller.model.Partition;
import baton.controller.model.flag.RequestFlag;

/** Picks the strategy for a job, in slurmctld's order of precedence. */
final class SelectionStrategies {
  private SelectionStrategies() {}

  static SelectionStrategy of(NodePool pool, JobRequest request, Partition partition) {
    if (RequestFlag.SPREAD.isIn(request.bitFlags())) {
      return new SpreadStrategy();
    }
    return new ConsecutiveStrategy(isFirstFit(pool.nodes().rules, request, partition));
  }

  /** From 26.05, select/cons_tres looks for no best fit if a job may have only one node. */
  private static boolean isFirstFit(
      PlannedNodes.Rules rules, JobRequest request, Partition partition) {
    boolean oneTask =
        request.maxNodes() == 0
            && request.taskCount() == 1
            && NodeSelector.leastNodes(request, partition) == 1;
    return rules.firstFit()
        && !rules.wholeNodes()
        && (NodeSelector.mostNodes(request, partition) == 1 || oneTask);
  }
}
