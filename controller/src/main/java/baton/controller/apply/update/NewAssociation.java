package baton.controller.apply.update;

import baton.controller.apply.accounting.DerivedTimeLimits;
import baton.controller.apply.accounting.JobAssociation;
import baton.controller.apply.change.AccountingRule;
import baton.controller.apply.change.Change;
import baton.controller.apply.change.JobUpdateRule;
import baton.controller.command.JobChanges;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.accounting.QosId;
import baton.controller.rules.AccountingSettings;
import baton.controller.rules.access.Access;
import baton.controller.rules.access.Permission;
import baton.controller.rules.accounting.JobQos;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.limit.SubmitLimits;
import baton.protocol.error.SlurmError;
import java.util.List;
import java.util.Objects;

/**
 * A job's update: for whom it counts. Association, QOS and wckey are each looked up only if the
 * update is about them, since what a job has need not follow from its request any more: defaults
 * change, and an operator may give any QOS.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/job_mgr.c.
 */
final class NewAssociation {
  private NewAssociation() {}

  /** Association and QOS, which come before the other fields because those are judged by them. */
  static SlurmError first(
      Change change,
      Access caller,
      Job job,
      JobChanges wanted,
      Job.Builder next,
      JobRequest.Builder request) {
    if (!AccountingSettings.isOn(change.config())) {
      return null;
    }
    boolean pending = JobLifecycle.isPending(job);
    if (wanted.account() != null && !pending) {
      return SlurmError.ESLURM_JOB_NOT_PENDING;
    }
    JobRequest before = request.build();
    boolean associated =
        wanted.account() != null || !before.partitions().equals(job.request().partitions());
    JobAssociation standing =
        new JobAssociation(null, asked(before, wanted), job.associationId(), job.qosId());
    if (associated) {
      standing = standing.withAssociation(change, before.partitions().get(0));
    }
    if (wanted.qos() != null) {
      standing = standing.withQos(change, caller.may(Permission.FAVOUR_JOBS));
    } else if (JobSettings.isChanged(wanted.reservation(), before.reservation())) {
      standing = standing.keepingQos(change);
    }
    if (associated) {
      standing = standing.inAll(change, before.partitions());
    }
    if (standing.refusal() != null) {
      return standing.refusal();
    }
    // Where QOS are not enforced, an unknown name is no error, and the job keeps its QOS.
    boolean keepsQos = standing.qos().equals(QosId.NONE);
    boolean same = standing.qos().equals(job.qosId()) && !JobQos.isList(wanted.qos());
    if (!pending) {
      // It was let start under the limits of its QOS, and counts against them until it ends.
      return same || keepsQos ? null : SlurmError.ESLURM_JOB_NOT_PENDING;
    }
    request.account(standing.request().account());
    next.associationId(standing.association());
    boolean isRepeated =
        same
            && !JobQos.isList(before.qos())
            && change.follows(JobUpdateRule.REPEATED_QOS_KEEPS_ITS_SPELLING);
    if (!keepsQos && !isRepeated) {
      request.qos(standing.request().qos());
      next.qosId(standing.qos());
    }
    return null;
  }

  private static JobRequest asked(JobRequest before, JobChanges wanted) {
    return before.toBuilder()
        .account(wanted.account() == null ? before.account() : wanted.account())
        .qos(wanted.qos() == null ? before.qos() : wanted.qos())
        .reservation(wanted.reservation() == null ? before.reservation() : wanted.reservation())
        .build();
  }

  /** The wckey, and limits, which judge the job with all that was changed. */
  static SlurmError last(
      Change change, Access caller, Job job, JobChanges wanted, Job.Builder next) {
    if (!AccountingSettings.isOn(change.config())) {
      return null;
    }
    Job now = next.build();
    // Limits do not refuse an update for a time that it does not name: such a job waits.
    long minutes = JobFields.or(wanted.timeLimitMinutes(), 0);
    if (!caller.may(Permission.FAVOUR_JOBS)
        && isMoved(job, now)
        && goesBeyondLimits(change, job, now.toBuilder().timeLimitMinutes(minutes).build())) {
      return SlurmError.ESLURM_ACCOUNTING_POLICY;
    }
    if (!JobSettings.isChanged(wanted.wckey(), job.request().wckey())) {
      return null;
    }
    JobAssociation standing =
        new JobAssociation(null, now.request(), now.associationId(), now.qosId()).withWckey(change);
    next.request(standing.request());
    return standing.refusal();
  }

  /**
   * A job that named no time takes the MaxWall that holds for it now, or it would wait for good.
   * slurmctld lets it run beyond that limit.
   */
  static void limitTime(Change change, Job job, Job.Builder next) {
    Job now = next.build();
    if (change.follows(AccountingRule.OPEN_JOBS_FOLLOW_LIMITS)
        && JobLifecycle.isPending(now)
        && (isMoved(job, now) || needsLess(change, job, now))) {
      DerivedTimeLimits.moved(change, next);
    }
  }

  /** Under mcs/account, the old label would show the job to the old account's users. */
  static void relabel(Change change, Job job, Job.Builder next) {
    JobRequest now = next.build().request();
    if (change.follows(JobUpdateRule.LABELS_FOLLOW_ACCOUNTS)
        && "mcs/account".equals(change.config().mcsPlugin())
        && now.mcsLabel() != null
        && !Objects.equals(now.account(), job.request().account())) {
      next.request(now.toBuilder().mcsLabel(now.account()).build());
    }
  }

  /** Its --time-min may have kept a derived limit above MaxWall. */
  private static boolean needsLess(Change change, Job before, Job now) {
    return change.follows(AccountingRule.DERIVED_LIMITS_STAY_CURRENT)
        && now.request().timeMinMinutes() < before.request().timeMinMinutes();
  }

  /** True if other limits hold for a job now. */
  static boolean isMoved(Job before, Job now) {
    return !before.associationId().equals(now.associationId())
        || !before.qosId().equals(now.qosId())
        || !before.request().partitions().equals(now.request().partitions());
  }

  /** The job with the account and QOS that were named, for {@link #anew}. */
  static Job named(Job job, JobChanges wanted, Job.Builder next) {
    JobRequest asked = asked(job.request(), wanted);
    return next.request(
            next.build().request().toBuilder().account(asked.account()).qos(asked.qos()).build())
        .build();
  }

  /** All three at once, as before {@link JobUpdateRule#UPDATES_ARE_JUDGED_AS_A_WHOLE}. */
  static SlurmError anew(Change change, Access caller, Job job, Job.Builder next) {
    Job updated = next.build();
    if (!isForOthers(job.request(), updated.request())) {
      return null;
    }
    boolean operator = caller.may(Permission.FAVOUR_JOBS);
    JobAssociation standing =
        JobAssociation.of(change, updated.request(), List.of(updated.partition()), operator);
    if (standing.refusal() != null) {
      return standing.refusal();
    }
    next.request(standing.request()).associationId(standing.association()).qosId(standing.qos());
    return !operator && goesBeyondLimits(change, job, next.build())
        ? SlurmError.ESLURM_ACCOUNTING_POLICY
        : null;
  }

  /** True if limits would refuse it where it is to count now, and did not where it counted. */
  private static boolean goesBeyondLimits(Change change, Job before, Job now) {
    return SubmitLimits.refusal(change.state(), now, change.now()) != null
        && SubmitLimits.refusal(change.state(), before, change.now()) == null;
  }

  /** True if it may count for another account, QOS or wckey from now on. */
  private static boolean isForOthers(JobRequest before, JobRequest now) {
    return !Objects.equals(before.account(), now.account())
        || !Objects.equals(before.qos(), now.qos())
        || !Objects.equals(before.wckey(), now.wckey())
        || !Objects.equals(before.reservation(), now.reservation())
        || !before.partitions().equals(now.partitions());
  }
}
