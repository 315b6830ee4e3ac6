package baton.controller.apply.accounting;

import baton.controller.apply.change.AccountingRule;
import baton.controller.apply.change.Change;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.model.Step;
import baton.controller.model.StepKey;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.job.LaunchState;
import baton.controller.rules.AccountingSettings;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.accounting.StepRecords;
import baton.controller.rules.job.ExternalStep;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.setting.StorageSettings;
import baton.protocol.message.MessageType;
import baton.protocol.type.Behaviour;

/** Tells slurmdbd that steps have begun. It drops the end of a step that it has no record of. */
final class StepStarts {
  private StepStarts() {}

  /** The external step and the script begin with their job. */
  static void withJob(Change change, Job job) {
    if (!AccountingSettings.recordsSteps(change.config())) {
      return;
    }
    if (ExternalStep.isMade(change.config())) {
      DbdQueue.tell(
          change, MessageType.DBD_STEP_START, StepRecords.externStart(change.state(), job));
    }
    if (HetGroups.hasScript(job)) {
      DbdQueue.tell(
          change, MessageType.DBD_STEP_START, StepRecords.batchStart(change.state(), job));
    }
  }

  /**
   * True for a job that waits for its nodes, for PrologSlurmctld or for another component:
   * slurmctld tells of these steps only when it launches them.
   */
  static boolean areOwed(Job job) {
    return JobLifecycle.isRunningOrGangSuspended(job)
        && (JobLifecycle.isConfiguring(job)
            || (HetGroups.hasScript(job) && job.launchState() == LaunchState.NONE));
  }

  /** True if a node of the job still boots: the steps begin later, with the job's new start. */
  static boolean awaitBoot(Change change, Job job) {
    return JobLifecycle.isConfiguring(job)
        && job.allocation().stream()
            .flatMap(held -> held.nodes().stream())
            .map(share -> change.node(share.node()))
            .anyMatch(node -> node != null && NodeLifecycle.has(node, NodeFlag.POWERING_UP));
  }

  /**
   * True if that wait has ended.
   *
   * @param before null for a new job
   */
  static boolean areLaunched(Job before, Job job) {
    return before != null
        && areOwed(before)
        && JobLifecycle.isRunningOrGangSuspended(job)
        && !areOwed(job);
  }

  /** False for a numbered step beyond max_step_records. */
  static boolean hasRecord(Change change, Step step) {
    return !StepKey.of(step).isNumbered()
        || step.stepId() < StorageSettings.MAX_STEP_RECORDS.in(change.config())
        || !change.follows(AccountingRule.STEP_RECORDS_MAY_BE_LIMITED)
        || !Behaviour.KNOWS_MAX_STEP_RECORDS.in(EmulatedRelease.of(change.config()));
  }

  /** A step of srun may have begun, or have another limit. */
  static void changed(Change change, StepKey key) {
    Step step = change.step(key);
    Step before = change.before().steps().get(key).orElse(null);
    boolean runs = step != null && step.state() == JobState.RUNNING;
    boolean isTold =
        before != null
            && before.state() == JobState.RUNNING
            && (step == null || before.timeLimitMinutes() == step.timeLimitMinutes());
    if (runs && !isTold && hasRecord(change, step)) {
      Job job = change.job(step.jobId());
      DbdQueue.tell(
          change, MessageType.DBD_STEP_START, StepRecords.start(change.state(), job, step));
    }
  }
}
