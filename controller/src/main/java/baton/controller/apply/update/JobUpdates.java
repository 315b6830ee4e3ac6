package baton.controller.apply.update;

import baton.controller.apply.accrue.AgeAccrual;
import baton.controller.apply.change.AccountingRule;
import baton.controller.apply.change.Change;
import baton.controller.apply.change.JobUpdateRule;
import baton.controller.apply.change.PriorityRule;
import baton.controller.apply.change.Reply;
import baton.controller.apply.job.BadConstraintsHold;
import baton.controller.apply.job.JobLaunch;
import baton.controller.apply.job.Priorities;
import baton.controller.command.JobChanges;
import baton.controller.command.UpdateJob;
import baton.controller.model.CountedFor;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.job.Nice;
import baton.controller.rules.AccountingSettings;
import baton.controller.rules.PriorityPlugin;
import baton.controller.rules.access.Access;
import baton.controller.rules.access.Permission;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.partition.PartitionAdmission;
import baton.controller.rules.setting.SchedulerParameters;
import baton.controller.rules.tres.OriginalRequest;
import baton.protocol.error.SlurmError;
import baton.protocol.type.NoVal;
import java.time.Instant;
import java.util.Set;

/**
 * scontrol update, hold and release of a job, checked in slurmctld's order. Unlike there, a refused
 * update changes nothing.
 */
final class JobUpdates {
  private static final int USER_HOLD = 2;
  private static final Set<JobReason> BARS =
      Set.of(
          JobReason.PARTITION_CONFIG,
          JobReason.PARTITION_INACTIVE,
          JobReason.QOS_USAGE_THRESHOLD,
          JobReason.MAX_MEMORY_PER_LIMIT);

  private JobUpdates() {}

  static Reply update(Change change, UpdateJob command) {
    // A shrink ends work on nodes before later fields are checked, and an array's reply is no
    // refusal.
    return change.follows(JobUpdateRule.RECORDS_ARE_UPDATED_SEPARATELY)
        ? change.undoneIfRefused(() -> updateFields(change, command))
        : updateFields(change, command);
  }

  private static Reply updateFields(Change change, UpdateJob command) {
    Job stored = change.job(command.jobId());
    if (stored == null) {
      return Reply.rejected(SlurmError.ESLURM_INVALID_JOB_ID);
    }
    Job job =
        JobLifecycle.isPending(stored) && stored.request().originalSize() != null
            ? stored.toBuilder().request(OriginalRequest.of(stored.request())).build()
            : stored;
    JobChanges wanted = command.changes();
    Access caller = change.access(command.caller());
    SlurmError refusal = beforeFields(change, caller, job, wanted);
    Job.Builder next = job.toBuilder();
    JobRequest.Builder request = job.request().toBuilder();
    if (refusal == null) {
      refusal = NewPartitions.change(change, caller, job, wanted, next, request);
    }
    if (refusal == null && change.follows(JobUpdateRule.UPDATES_ARE_JUDGED_AS_A_WHOLE)) {
      refusal = NewAssociation.first(change, caller, job, wanted, next, request);
    }
    if (refusal == null) {
      refusal = JobFields.beforePriority(change, caller, job, wanted, next, request);
    }
    if (refusal != null) {
      return Reply.rejected(refusal);
    }
    next.request(request.build());
    SlurmError note = null;
    if (wanted.priority() != NoVal.NO_VAL) {
      refusal = priority(change, caller, next, wanted);
      boolean lowered = refusal == SlurmError.ESLURM_PRIO_RESET_FAIL;
      note = lowered ? refusal : null;
      refusal = lowered ? null : refusal;
    } else if (BadConstraintsHold.isReleasedByUpdate(change, job)) {
      // Whatever is changed of it, it may have become possible.
      BadConstraintsHold.release(change, next);
    }
    if (refusal == null) {
      request = next.request().toBuilder();
      refusal = nice(change, caller, wanted, next, request);
    }
    if (refusal == null) {
      refusal = JobFields.afterPriority(change, caller, next.build(), wanted, next, request);
    }
    if (refusal != null) {
      return Reply.rejected(refusal);
    }
    Reply reply = finish(change, caller, job, wanted, next.request(request.build()));
    return note == null || reply instanceof Reply.Rejected ? reply : new Reply.Accepted(note);
  }

  private static SlurmError beforeFields(Change change, Access caller, Job job, JobChanges wanted) {
    SlurmError refusal = UpdateRights.beforePlugins(change.state(), caller, job, wanted);
    if (refusal == null) {
      refusal = JobPlacement.changeableFeatures(change, wanted);
    }
    return refusal == null
        ? UpdateRights.afterPlugins(change.state(), caller, job, wanted)
        : refusal;
  }

  /** Checks the job as a whole, and stores it with all that follows from its new fields. */
  private static Reply finish(
      Change change, Access caller, Job job, JobChanges wanted, Job.Builder next) {
    Job updated = next.build();
    SlurmError refusal = null;
    JobReason bar = null;
    if (change.follows(JobUpdateRule.UPDATES_ARE_JUDGED_AS_A_WHOLE)) {
      refusal = NewAssociation.last(change, caller, job, wanted, next);
      Job judged = NewSize.asJudged(change.state(), job, wanted, next.build());
      bar = NewPartitions.bar(change, job, judged);
      if (refusal == null && bar == null) {
        refusal = JobOptions.last(change, caller, job, wanted, next);
      }
    } else if (AccountingSettings.isOn(change.config())) {
      updated = NewAssociation.named(job, wanted, next);
      refusal = NewAssociation.anew(change, caller, job, next);
    }
    if (refusal != null) {
      return Reply.rejected(refusal);
    }
    if (change.follows(AccountingRule.OPERATORS_LIFT_LIMITS)) {
      LiftedLimits.change(change, caller, job, wanted, next);
    }
    if (bar == null) {
      NewTres.count(change, job, wanted, next);
    }
    if (change.follows(JobUpdateRule.UPDATES_ARE_JUDGED_AS_A_WHOLE)) {
      showBar(next, bar);
      updated = next.build();
    }
    NewAssociation.limitTime(change, job, next);
    NewAssociation.relabel(change, job, next);
    NewPartitions.fitMemory(change, next);
    endKeptReason(change, next);
    AgeAccrual.resetIfMoved(change, job, next);
    change.put(Priorities.updated(change, job, updated, next));
    launchIfShrunk(change, job);
    return bar == null ? Reply.ACCEPTED : new Reply.Accepted(errorOf(bar));
  }

  /** A job may have given up the last node that boots, whose registration then starts nothing. */
  private static void launchIfShrunk(Change change, Job before) {
    Job job = change.job(before.id());
    if (JobLifecycle.isRunning(job)
        && JobLifecycle.isConfiguring(job)
        && job.allocation().get(0).nodes().size() < before.allocation().get(0).nodes().size()
        && change.follows(JobUpdateRule.SHRUNK_JOBS_AWAIT_ONLY_THEIR_NODES)) {
      JobLaunch.configured(change, job);
    }
  }

  private static SlurmError errorOf(JobReason bar) {
    return bar == JobReason.QOS_USAGE_THRESHOLD
        ? SlurmError.ESLURM_QOS_THRES
        : SlurmError.ESLURM_REQUESTED_PART_CONFIG_UNAVAILABLE;
  }

  /** Even a running job shows what would bar it from its partition, until its next update. */
  private static void showBar(Job.Builder next, JobReason bar) {
    if (next.state() != JobState.PENDING
        && (next.reason() == JobReason.NONE || BARS.contains(next.reason()))) {
      next.reason(bar == null ? JobReason.NONE : bar);
    }
  }

  /**
   * slurmctld clears the reason, so a job behind others then shows {@code Priority}. Any other gets
   * its reason from the next plan. {@code None} would make that plan take the job for a new one.
   */
  private static void endKeptReason(Change change, Job.Builder next) {
    boolean isKept =
        switch (next.reason()) {
          case NODE_NOT_AVAILABLE, LICENSES, PARTITION_CONFIG, ACCOUNT_NOT_ALLOWED -> true;
          case QOS_NOT_ALLOWED -> !backfillNamesQosAgain(change, next.build());
          default -> false;
        };
    if (isKept
        && next.state() == JobState.PENDING
        && change.follows(JobUpdateRule.UPDATES_END_KEPT_REASONS)) {
      next.reason(JobReason.PRIORITY).stateDescription(null);
    }
  }

  /** {@code Priority} in between would count as a trial selection, which backfill never makes. */
  private static boolean backfillNamesQosAgain(Change change, Job job) {
    PartitionAdmission admission = new PartitionAdmission(change.state());
    return SchedulerParameters.hasBackfill(change.config())
        && job.request().partitions().stream()
            .map(change::partition)
            .map(one -> one == null ? null : admission.accountAndQos(CountedFor.of(job), one))
            .allMatch(denial -> denial != null && denial.reason() == JobReason.QOS_NOT_ALLOWED);
  }

  private static SlurmError priority(
      Change change, Access caller, Job.Builder next, JobChanges wanted) {
    Job job = next.build();
    long asked = wanted.priority();
    boolean named = wanted.hold() == USER_HOLD;
    if (job.priority() == asked) {
      if (asked == 0 && caller.may(Permission.FAVOUR_JOBS)) {
        next.reason(named ? JobReason.HELD_BY_USER : JobReason.HELD_BY_ADMIN);
      } else if (asked == 0
          && BadConstraintsHold.showsReason(job)
          && change.follows(JobUpdateRule.OWNERS_HOLD_UNFIT_JOBS)) {
        // As in slurmctld. With its old reason, the job would start as soon as nodes suit it.
        next.reason(JobReason.HELD_BY_ADMIN);
      }
      return null;
    }
    boolean ownerMay =
        job.reason() == JobReason.HELD_BY_USER
            || (job.reason() == JobReason.RESERVATION_DELETED
                && change.follows(AccountingRule.RIGHTS_STAND_IN_ONE_TABLE));
    if (job.priority() == 0
        && asked == NoVal.INFINITE
        && (caller.may(Permission.FAVOUR_JOBS) || ownerMay)) {
      release(change, job, next);
      return null;
    }
    if (job.priority() == 0 && asked != NoVal.INFINITE) {
      return SlurmError.ESLURM_JOB_HELD;
    }
    if (!caller.may(Permission.FAVOUR_JOBS) && job.priority() <= asked) {
      // Only a job that is not held can be released again to no effect.
      boolean again = job.priority() != 0 && asked == NoVal.INFINITE;
      return again ? null : SlurmError.ESLURM_ACCESS_DENIED;
    }
    if (asked == 0) {
      boolean byUser = named || !caller.may(Permission.FAVOUR_JOBS);
      next.priority(0)
          .prioritySetByAdmin(true)
          .reason(byUser ? JobReason.HELD_BY_USER : JobReason.HELD_BY_ADMIN)
          .stateDescription(null);
      if (AccountingSettings.enforcesLimits(change.config())
          || !change.follows(PriorityRule.HOLDS_COST_AGE_UNDER_LIMITS)) {
        next.accrueTime(null);
      }
      begunAgain(change, job, next);
      return null;
    }
    JobRequest request = job.request().toBuilder().nice(Nice.OFFSET).build();
    next.request(request);
    if (asked == NoVal.INFINITE) {
      next.prioritySetByAdmin(false).priority(Priorities.fresh(change, next.build()));
      return null;
    }
    next.priority(asked)
        .prioritySetByAdmin(caller.may(Permission.FAVOUR_JOBS) || job.prioritySetByAdmin());
    return caller.may(Permission.FAVOUR_JOBS) ? null : SlurmError.ESLURM_PRIO_RESET_FAIL;
  }

  private static void release(Change change, Job job, Job.Builder next) {
    next.priority(Priorities.fresh(change, job))
        .prioritySetByAdmin(false)
        .reason(JobReason.NONE)
        .stateDescription(null)
        .stateFlags(job.stateFlags() & ~(JobFlag.SPECIAL_EXIT.bit() | JobFlag.REQUEUE_HOLD.bit()))
        .exitCode(0);
    Instant begin = job.request().beginTime();
    if (begin != null && begin.isAfter(change.now())) {
      next.eligibleTime(begin);
    }
    begunAgain(change, job, next);
  }

  /** A begin time that has passed is forgotten: the job becomes eligible anew. */
  private static void begunAgain(Change change, Job job, Job.Builder next) {
    if (job.request().beginTime() != null && job.request().beginTime().isBefore(change.now())) {
      next.request(next.build().request().toBuilder().beginTime(null).build());
    }
    if (JobLifecycle.isPending(job)
        && job.eligibleTime() != null
        && job.eligibleTime().isBefore(change.now())) {
      next.eligibleTime(null);
    }
  }

  /**
   * As slurmctld has it, a nice value moves the priority under priority/basic, which also ends a
   * hold; under priority/multifactor it is one factor among others.
   */
  private static SlurmError nice(
      Change change,
      Access caller,
      JobChanges wanted,
      Job.Builder next,
      JobRequest.Builder request) {
    long before = next.request().nice();
    boolean fixed = next.prioritySetByAdmin() && next.priority() != 0;
    if (wanted.nice() == NoVal.NO_VAL || wanted.nice() == before || fixed) {
      return null;
    }
    if (!caller.may(Permission.FAVOUR_JOBS) && wanted.nice() < Nice.OFFSET) {
      return SlurmError.ESLURM_ACCESS_DENIED;
    }
    if (!PriorityPlugin.isMultifactor(change.config())
        || !change.follows(JobUpdateRule.NICE_ENDS_NO_HOLDS)) {
      long priority = Math.max(2, next.priority() + before - wanted.nice());
      next.priority(Math.min(priority, NoVal.NO_VAL - 1));
    }
    request.nice(wanted.nice());
    return null;
  }
}
