package baton.controller.apply.job;

import baton.controller.apply.accounting.StoredCounts;
import baton.controller.apply.accrue.AccrueTurns;
import baton.controller.apply.change.AccountingRule;
import baton.controller.apply.change.Change;
import baton.controller.command.JobWait;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.Partition;
import baton.controller.rules.attempt.TrialCpus;
import baton.controller.rules.fit.PartitionMemory;
import baton.controller.rules.job.EligibleTime;

/** Stores why a plan leaves a job waiting, and since when the job is eligible. */
final class JobWaits {
  private JobWaits() {}

  static void store(Change change, Job job, JobWait wait) {
    boolean eligible =
        !EligibleTime.isDeferredBy(wait.reason()) && Priorities.mayAge(change, job.request());
    Job.Builder next =
        job.toBuilder()
            .reason(wait.reason())
            .stateDescription(wait.stateDescription())
            .expectedStart(wait.expectedStart())
            .expectedNodes(wait.expectedNodes())
            .trialCpus(TrialCpus.of(change.state(), job, change.now()))
            .lastScheduleTime(change.now());
    if (wait.partition() != null && change.partition(wait.partition()) != null) {
      next.partition(wait.partition());
      next.priority(Priorities.now(change, next.build()));
    }
    if (wait.reason() == JobReason.BAD_CONSTRAINTS && BadConstraintsHold.is(change, job)) {
      // The held job goes on showing the CPUs with which it failed.
      Partition only = change.partition(job.partition());
      next.priority(0).request(PartitionMemory.in(change.state(), only, job.request()));
    }
    StoredCounts.waits(change, next);
    Priorities.keepTrial(change, next);
    boolean isLetGo = wasThrottled(change, job) && wait.reason() != JobReason.ARRAY_TASK_LIMIT;
    if (eligible && (job.eligibleTime() == null || isLetGo)) {
      next.eligibleTime(change.now());
    }
    if (eligible && job.accrueTime() == null && !AccrueTurns.isQueued(change, next.build())) {
      next.accrueTime(change.now());
    }
    if (EligibleTime.isRevokedBy(wait.reason())
        && change.follows(AccountingRule.INVALID_JOBS_ARE_NOT_ELIGIBLE)) {
      next.eligibleTime(null).accrueTime(null);
    }
    change.put(next);
  }

  /** Its wait for other tasks of its array was no wait for the cluster. */
  static boolean wasThrottled(Change change, Job job) {
    return job.reason() == JobReason.ARRAY_TASK_LIMIT
        && change.follows(AccountingRule.THROTTLED_TASKS_ARE_NOT_ELIGIBLE);
  }
}
