package baton.controller.apply.update;

import baton.controller.apply.accounting.StoredCounts;
import baton.controller.apply.accrue.AgeAccrual;
import baton.controller.apply.change.Change;
import baton.controller.apply.change.DependencyRule;
import baton.controller.apply.change.JobUpdateRule;
import baton.controller.apply.job.Dependents;
import baton.controller.apply.job.NextRun;
import baton.controller.apply.submission.FeatureCheck;
import baton.controller.apply.submission.SubmissionCheck;
import baton.controller.command.JobChanges;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.flag.ShareMode;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.Instants;
import baton.controller.rules.access.Access;
import baton.controller.rules.access.Permission;
import baton.controller.rules.fit.Constraints;
import baton.controller.rules.fit.FeatureRequest;
import baton.controller.rules.job.Dependencies;
import baton.controller.rules.job.Expansion;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.jobcomp.JobCompRecords;
import baton.controller.rules.node.SystemCores;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Behaviour;
import baton.protocol.type.NoVal;
import java.time.Instant;
import java.util.Set;
import java.util.function.Consumer;

/** A job's update: where and when it may run, and the texts that go with it. */
final class JobPlacement {
  private JobPlacement() {}

  static SlurmError change(
      Change change,
      Access caller,
      Job job,
      JobChanges wanted,
      Job.Builder next,
      JobRequest.Builder request) {
    SlurmError refusal = shape(job, wanted, request);
    if (refusal == null) {
      refusal = SubmissionCheck.extra(change, wanted.extra());
    }
    if (refusal == null) {
      refusal = sharing(change, caller, job, wanted, request);
    }
    if (wanted.shareMode() != NoVal.NO_VAL16
        && !Behaviour.WAITING_JOBS_KEEP_THEIR_SHARING.in(EmulatedRelease.of(change.config()))) {
      // The new value shows until the next trial replaces it with the partition's.
      StoredCounts.waits(change, next.trialNodes(0).hadEarlierTrial(false));
    }
    if (refusal == null) {
      refusal = features(change, job, wanted, request);
    }
    if (refusal == null) {
      refusal = preference(change, job, wanted, request);
    }
    if (refusal == null
        && wanted.clusterFeatures() != null
        && change.follows(JobUpdateRule.NO_JOB_IS_FEDERATED)) {
      refusal = SlurmError.SLURM_ERROR;
    }
    if (refusal == null && !JobLifecycle.isPending(job) && changesTexts(change, job, wanted)) {
      refusal = SlurmError.ESLURM_JOB_NOT_PENDING;
    }
    if (refusal == null && wanted.tasksPerNode() != NoVal.NO_VAL16) {
      refusal = allowed(job, caller.may(Permission.FAVOUR_JOBS));
      request.tasksPerNode(wanted.tasksPerNode());
    }
    if (refusal == null) {
      refusal = dependency(change, job, wanted, next, request);
    }
    return refusal != null ? refusal : begin(change, job, wanted, next, request);
  }

  /** Texts that a job has for good once it has started. */
  private static boolean changesTexts(Change change, Job job, JobChanges wanted) {
    JobRequest request = job.request();
    boolean otherFiles =
        isChanged(change, wanted.standardError(), request.standardError())
            || isChanged(change, wanted.standardInput(), request.standardInput());
    return (otherFiles && change.follows(JobUpdateRule.STARTED_JOBS_KEEP_THEIR_FILES))
        || isChanged(change, wanted.workDir(), request.workDir())
        || isChanged(change, wanted.standardOutput(), request.standardOutput())
        || isChanged(change, wanted.wckey(), request.wckey());
  }

  /** Clearing an unset text counts as a change, so it is refused for a started job. */
  static boolean isChanged(Change change, String wanted, String before) {
    return change.follows(JobUpdateRule.EMPTY_TEXTS_ARE_CHANGES)
        ? wanted != null && !wanted.equals(before)
        : JobSettings.isChanged(wanted, before);
  }

  static SlurmError allowed(Job job, boolean permitted) {
    if (!JobLifecycle.isPending(job)) {
      return SlurmError.ESLURM_JOB_NOT_PENDING;
    }
    return permitted ? null : SlurmError.ESLURM_ACCESS_DENIED;
  }

  private static SlurmError shape(Job job, JobChanges wanted, JobRequest.Builder request) {
    boolean asked =
        wanted.socketsPerNode() != NoVal.NO_VAL16
            || wanted.coresPerSocket() != NoVal.NO_VAL16
            || wanted.threadsPerCore() != NoVal.NO_VAL16;
    if (!asked) {
      return null;
    }
    if (!JobLifecycle.isPending(job)) {
      return SlurmError.ESLURM_JOB_NOT_PENDING;
    }
    if (wanted.socketsPerNode() != NoVal.NO_VAL16) {
      request.socketsPerNode(wanted.socketsPerNode());
    }
    if (wanted.coresPerSocket() != NoVal.NO_VAL16) {
      request.coresPerSocket(wanted.coresPerSocket());
    }
    if (wanted.threadsPerCore() != NoVal.NO_VAL16) {
      request.threadsPerCore(wanted.threadsPerCore());
    }
    return null;
  }

  /** To share no more is not to want whole nodes: who had asked for these has them still. */
  private static int apart(Change change, Job job) {
    int before = job.request().shareMode();
    boolean open = before == ShareMode.SHARED || before == ShareMode.UNSET;
    return !change.follows(JobUpdateRule.NOT_TO_SHARE_IS_NOT_EXCLUSIVE)
        ? ShareMode.ALONE
        : open ? ShareMode.APART : before;
  }

  private static SlurmError sharing(
      Change change, Access caller, Job job, JobChanges wanted, JobRequest.Builder request) {
    if (wanted.shareMode() != NoVal.NO_VAL16) {
      SlurmError refusal = allowed(job, caller.may(Permission.FAVOUR_JOBS));
      if (refusal != null) {
        return refusal;
      }
      request.shareMode(wanted.shareMode() == 0 ? apart(change, job) : ShareMode.SHARED);
    }
    if (wanted.contiguous() != NoVal.NO_VAL16) {
      boolean easier = job.request().contiguous() && wanted.contiguous() == 0;
      SlurmError refusal = allowed(job, caller.may(Permission.FAVOUR_JOBS) || easier);
      if (refusal != null) {
        return refusal;
      }
      request.contiguous(wanted.contiguous() != 0);
    }
    return wanted.coreSpecialization() == NoVal.NO_VAL16
        ? null
        : systemCores(change, caller, job, wanted, request);
  }

  private static SlurmError systemCores(
      Change change, Access caller, Job job, JobChanges wanted, JobRequest.Builder request) {
    boolean may =
        caller.may(Permission.FAVOUR_JOBS)
            && SystemCores.mayBeAsked(change.config())
            && change.follows(JobUpdateRule.CORES_ARE_KEPT_FOR_THE_SYSTEM);
    SlurmError refusal = allowed(job, may);
    if (refusal != null) {
      return refusal;
    }
    if (wanted.coreSpecialization() == NoVal.INFINITE16) {
      request.coreSpecialization(NoVal.NO_VAL16);
    } else {
      SystemCores.ask(change.config(), request, wanted.coreSpecialization());
    }
    return null;
  }

  /** A release that checks a new job's features last asks helpers.conf first in an update too. */
  static SlurmError changeableFeatures(Change change, JobChanges wanted) {
    return change.follows(JobUpdateRule.CHANGEABLE_FEATURES_ARE_CHECKED_FIRST)
            && !Behaviour.FEATURES_ARE_CHECKED_FIRST.in(EmulatedRelease.of(change.config()))
        ? FeatureCheck.changeableFeatures(change, wanted.features(), wanted.prefer())
        : null;
  }

  private static SlurmError features(
      Change change, Job job, JobChanges wanted, JobRequest.Builder request) {
    String features = wanted.features() == null ? null : Constraints.normal(wanted.features());
    boolean same = features != null && features.equals(job.request().features());
    if (wanted.features() == null || same) {
      return null;
    }
    if (!JobLifecycle.isPending(job)) {
      return SlurmError.ESLURM_JOB_NOT_PENDING;
    }
    request.features(features);
    Set<String> known =
        FeatureCheck.ignoresConstraint(change) ? null : FeatureCheck.features(change);
    SlurmError refusal = FeatureCheck.refusal(change, features, known);
    return refusal == null
            && (FeatureCheck.omitsBatchFeatures(change, job.request(), features)
                || FeatureRequest.isForbidden(change.state(), features, job.request().userId()))
        ? SlurmError.ESLURM_INVALID_FEATURE
        : refusal;
  }

  private static SlurmError preference(
      Change change, Job job, JobChanges wanted, JobRequest.Builder request) {
    if (!isChanged(change, wanted.prefer(), job.request().prefer())) {
      return null;
    }
    if (!JobLifecycle.isPending(job)) {
      return SlurmError.ESLURM_JOB_NOT_PENDING;
    }
    String prefer = Constraints.normal(wanted.prefer());
    request.prefer(prefer);
    Set<String> known =
        FeatureCheck.ignoresPreference(change) ? null : FeatureCheck.features(change);
    SlurmError refusal = FeatureCheck.refusal(change, prefer, known);
    return refusal == null
            && !FeatureCheck.omitsBatchFeatures(change, job.request(), prefer)
            && !FeatureRequest.isForbidden(change.state(), prefer, job.request().userId())
        ? null
        : SlurmError.ESLURM_INVALID_PREFER;
  }

  private static SlurmError dependency(
      Change change, Job job, JobChanges wanted, Job.Builder next, JobRequest.Builder request) {
    if (wanted.dependency() == null) {
      return null;
    }
    if (!JobLifecycle.isPending(job)) {
      return SlurmError.ESLURM_JOB_NOT_PENDING;
    }
    Job named =
        wanted.name() != null && change.follows(DependencyRule.SINGLETONS_TAKE_THE_NEW_NAME)
            ? job.toBuilder().request(job.request().toBuilder().name(wanted.name()).build()).build()
            : job;
    Dependencies.Parsed parsed =
        Dependents.parse(
            change, named, new Expansion.Place(job.partition(), job.qosId()), wanted.dependency());
    if (parsed.refusal() != null) {
      return parsed.refusal();
    }
    parsed.into(request);
    next.givenDependency(
        JobCompRecords.keptDependency(change.state(), wanted.dependency(), parsed.remaining()));
    next.expands(parsed.expands());
    if (parsed.expandsNow()) {
      JobRequest like = Expansion.like(request.build(), change.job(parsed.expands()), change.now());
      request.timeLimitMinutes(like.timeLimitMinutes()).shareMode(like.shareMode());
      next.timeLimitMinutes(like.timeLimitMinutes());
    }
    Dependents.settleBegin(change, job, parsed, next, request);
    Dependents.stands(change, request.build(), parsed, next);
    return null;
  }

  private static SlurmError begin(
      Change change, Job job, JobChanges wanted, Job.Builder next, JobRequest.Builder request) {
    if (wanted.beginTime() == null) {
      return null;
    }
    if (!JobLifecycle.isPending(job)) {
      return SlurmError.ESLURM_JOB_NOT_PENDING;
    }
    Instant earliest = NextRun.earliestStart(change, job);
    Instant begin = Instants.later(earliest, wanted.beginTime());
    request.beginTime(begin);
    boolean waits =
        request.dependency() != null
            && !begin.isAfter(change.now())
            && job.priority() != 0
            && change.follows(JobUpdateRule.UPDATES_ARE_JUDGED_AS_A_WHOLE);
    Instant anew = waits ? null : AgeAccrual.afterNewBegin(change, next.build(), begin);
    next.eligibleTime(waits ? null : begin).accrueTime(AgeAccrual.keptOr(change, job, anew));
    return null;
  }

  /** Without a database no account is known, and slurmctld passes a change to one over. */
  static void texts(Change change, JobChanges wanted, JobRequest.Builder request) {
    boolean stays = change.follows(JobUpdateRule.EMPTY_TEXTS_STAY);
    set(wanted.adminComment(), stays, request::adminComment);
    set(wanted.comment(), stays, request::comment);
    set(wanted.name(), stays, request::name);
    set(wanted.extra(), stays, request::extra);

    set(wanted.standardOutput(), request::standardOutput);
    set(wanted.standardError(), request::standardError);
    set(wanted.standardInput(), request::standardInput);
    set(wanted.workDir(), request::workDir);
    set(wanted.wckey(), request::wckey);
    if (!change.follows(JobUpdateRule.UPDATES_ARE_JUDGED_AS_A_WHOLE)) {
      mail(wanted, request);
    }
  }

  static void mail(JobChanges wanted, JobRequest.Builder request) {
    set(wanted.mailUser(), request::mailUser);
    if (wanted.mailType() != NoVal.NO_VAL16) {
      request.mailType(wanted.mailType());
    }
  }

  /** Null leaves a text, an empty one clears it. */
  private static void set(String wanted, Consumer<String> setter) {
    set(wanted, false, setter);
  }

  /**
   * @param stays true if an empty text is shown as one, and not as none
   */
  private static void set(String wanted, boolean stays, Consumer<String> setter) {
    if (wanted != null) {
      setter.accept(wanted.isEmpty() && !stays ? null : wanted);
    }
  }
}
