package baton.controller.apply.submission;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.FitRule;
import baton.controller.apply.change.NamedNodes;
import baton.controller.apply.change.StepRule;
import baton.controller.apply.change.SubmissionRule;
import baton.controller.model.JobRequest;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.flag.RequestFlag;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.fit.Constraints;
import baton.controller.rules.fit.PartitionMemory;
import baton.controller.rules.placement.ArbitraryLayout;
import baton.controller.rules.step.StepManagers;
import baton.protocol.type.Behaviour;
import baton.protocol.type.NoVal;
import java.util.List;

/** What a submission left open, filled in from the partition and the cluster. */
final class Defaults {
  private Defaults() {}

  /**
   * @param keepsPriority whether the priority comes from an operator or a plugin
   * @param hasTasks whether the client has named the number of tasks
   */
  static JobRequest completed(
      Change change,
      boolean keepsPriority,
      JobRequest asked,
      List<PartitionName> partitions,
      boolean hasTasks) {
    Partition first = change.partition(partitions.get(0));
    JobRequest.Builder full = asked.toBuilder().partitions(partitions);
    full.partitionGiven(!asked.partitions().isEmpty());
    long notTheirs =
        RequestFlag.CONTROLLERS | (asked.cron().isEmpty() ? RequestFlag.CRON_JOB.bit() : 0);
    if (change.follows(StepRule.STEP_MANAGERS_ARE_KEPT)
        && StepManagers.arePossible(change.config(), EmulatedRelease.of(change.config()))) {
      notTheirs &= ~RequestFlag.STEPS_MADE_ON_NODE.bit();
    }
    long flags = asked.bitFlags() & ~notTheirs;
    boolean memoryGiven = asked.memoryMiB() != NoVal.NO_VAL64;
    boolean tasksGiven =
        hasTasks && Behaviour.GIVEN_TASKS_ARE_FLAGGED.in(EmulatedRelease.of(change.config()));
    flags |= memoryGiven ? RequestFlag.MEMORY_GIVEN.bit() : 0;
    full.bitFlags(flags | (tasksGiven ? RequestFlag.TASKS_GIVEN.bit() : 0));
    if (!memoryGiven) {
      full = PartitionMemory.defaultOf(change.state(), first, full.build()).toBuilder();
    } else if (asked.memoryMiB() == 0) {
      // --mem-per-cpu=0 is --mem=0
      full.memoryPerCpu(false);
    }
    if (asked.timeLimitMinutes() == NoVal.NO_VAL) {
      boolean hasDefault =
          first.defaultTimeMinutes() != NoVal.NO_VAL
              && change.follows(SubmissionRule.DEFAULT_TIMES_ARE_CHECKED);
      if (asked.deadline() != null && asked.timeMinMinutes() == 0 && !hasDefault) {
        full.timeMinMinutes(1);
      }
      full.timeLimitMinutes(first.defaultTimeMinutes());
    }
    if (asked.beginTime() != null && !asked.beginTime().isAfter(change.now())) {
      full.beginTime(null);
    }
    boolean spreads = RequestFlag.SPREAD.isIn(asked.bitFlags());
    boolean none =
        asked.taskCount() == 0
            || (asked.taskCount() == NoVal.NO_VAL && change.follows(FitRule.ONLY_TASKS_ARE_SPREAD));
    if (spreads && asked.maxNodes() == 0 && !none) {
      full.maxNodes(Math.min(change.nodes().size(), asked.taskCount()));
    }
    if (!keepsPriority && asked.priorityAsked() != 0) {
      full.priorityAsked(NoVal.NO_VAL);
    }
    boolean namesEachTask =
        ArbitraryLayout.isAskedBy(asked) && change.follows(FitRule.ARBITRARY_LISTS_ARE_KEPT);
    full.requiredNodes(
            namesEachTask ? asked.requiredNodes() : NamedNodes.normal(asked.requiredNodes()))
        .excludedNodes(NamedNodes.normal(asked.excludedNodes()));
    return withNormalFeatures(full.build());
  }

  static JobRequest withNormalFeatures(JobRequest asked) {
    if (asked.features() == null && asked.prefer() == null) {
      return asked;
    }
    // none and an empty one mean the same, and are shown as they were given
    boolean constrained = asked.features() != null && !asked.features().isEmpty();
    return asked.toBuilder()
        .features(constrained ? Constraints.normal(asked.features()) : asked.features())
        .prefer(Constraints.normal(asked.prefer()))
        .build();
  }
}
