package baton.controller.apply.submission;

import baton.controller.apply.accounting.JobAssociation;
import baton.controller.apply.change.AccountingRule;
import baton.controller.apply.change.Change;
import baton.controller.apply.change.FitRule;
import baton.controller.apply.change.JobRule;
import baton.controller.apply.change.NodeRule;
import baton.controller.apply.change.Reply;
import baton.controller.apply.change.SubmissionRule;
import baton.controller.apply.job.Dependents;
import baton.controller.apply.job.JobStarts;
import baton.controller.apply.job.PartitionOrder;
import baton.controller.apply.job.ProposedPreemptions;
import baton.controller.command.SubmitJob;
import baton.controller.model.CountedFor;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.rules.access.Access;
import baton.controller.rules.access.Permission;
import baton.controller.rules.access.SubmissionRights;
import baton.controller.rules.attempt.FirstAttempt;
import baton.controller.rules.job.Dependencies;
import baton.controller.rules.job.Expansion;
import baton.controller.rules.job.ExpeditedRequeue;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.license.ClusterLicenses;
import baton.controller.rules.limit.MinuteLimits;
import baton.controller.rules.limit.WallLimits;
import baton.controller.rules.setting.SlurmctldParameters;
import baton.protocol.error.SlurmError;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import java.util.Objects;
import java.util.function.Function;

/** Accepts a job, or refuses it as slurmctld would: same checks, same order, same error numbers. */
public final class Submission {
  private Submission() {}

  public static Reply submit(Change change, SubmitJob command) {
    return submit(change, command, !command.request().batch());
  }

  /** A component of a heterogeneous job never starts at its submission. */
  public static Reply component(Change change, SubmitJob command) {
    return submit(change, command, false);
  }

  private static Reply submit(Change change, SubmitJob command, boolean mayStart) {
    Access caller = change.access(command.caller());
    SubmissionRights.Refusal denied = denied(caller, command);
    if (denied != null) {
      return denied.text() != null && change.follows(NodeRule.JOBS_MAY_ASK_FOR_REBOOTS)
          ? new Reply.Rejected(denied.error(), denied.text())
          : Reply.rejected(denied.error());
    }
    if (ExpeditedRequeue.isAskedBy(command.request())
        && !SlurmctldParameters.ENABLE_EXPEDITED_REQUEUE.in(change.config())
        && change.follows(JobRule.REQUEUES_MAY_BE_EXPEDITED)) {
      return Reply.rejected(SlurmError.ESLURM_NOT_SUPPORTED);
    }
    SlurmError refusal = SubmissionCheck.before(change, command.request());
    if (refusal != null) {
      return Reply.rejected(refusal);
    }
    JobRequest counted =
        change.follows(JobRule.GRES_ARE_COUNTED)
            ? RequestedGres.check(change, command.request()).request()
            : command.request();
    JobRequest asked = withLicenseServers(change, SubmissionCheck.sized(change, counted));
    refusal = SubmissionCheck.requiredNodes(change, asked);
    if (refusal != null) {
      return Reply.rejected(refusal);
    }
    PartitionChoice.Choice choice = PartitionChoice.partitions(change, asked);
    if (choice.refusal() != null) {
      return new Reply.Rejected(choice.refusal(), choice.text());
    }
    boolean anyQos =
        caller.may(Permission.FAVOUR_JOBS)
            && !change.follows(AccountingRule.RIGHTS_STAND_IN_ONE_TABLE);
    JobAssociation standing = JobAssociation.of(change, asked, choice.names(), anyQos);
    if (standing.refusal() != null) {
      return Reply.rejected(standing.refusal());
    }
    CountedFor whose = new CountedFor(standing.association(), standing.qos());
    refusal = SubmissionCheck.admitted(change, caller, asked, whose, choice.names(), false);
    if (refusal != null) {
      return Reply.rejected(refusal);
    }
    refusal = SubmissionCheck.guest(change, standing, choice.names());
    if (refusal == null) {
      refusal = WidestLimits.ofDefaultTime(change, asked, standing.qos(), choice.names());
    }
    if (refusal != null) {
      return Reply.rejected(refusal);
    }
    return completeAndAccept(change, command, caller, asked, choice, standing, mayStart);
  }

  private static JobRequest withLicenseServers(Change change, JobRequest request) {
    String full = ClusterLicenses.withServers(change.state(), request.licenses());
    return Objects.equals(full, request.licenses())
        ? request
        : request.toBuilder().licenses(full).build();
  }

  /** Adds defaults and limits to an admitted request, and checks the result. */
  private static Reply completeAndAccept(
      Change change,
      SubmitJob command,
      Access caller,
      JobRequest asked,
      PartitionChoice.Choice choice,
      JobAssociation standing,
      boolean mayStart) {
    CountedFor whose = new CountedFor(standing.association(), standing.qos());
    JobRequest given =
        change.follows(FitRule.DERIVED_TASKS_ARE_NOT_GIVEN) ? command.request() : asked;
    boolean hasTasks = given.taskCount() != NoVal.NO_VAL;
    boolean keepsPriority = command.screened() || caller.may(Permission.FAVOUR_JOBS);
    JobRequest open =
        Defaults.completed(change, keepsPriority, standing.request(), choice.names(), hasTasks);
    boolean lacksTasks = RequestedNodeCounts.exceedTasks(change, open, standing.qos());
    open = RequestedNodeCounts.raised(change, open, standing.qos());
    JobRequest full = withinWallLimits(change, open, standing);
    SlurmError refusal = SubmissionCheck.completed(change, full);
    if (refusal != null) {
      return Reply.rejected(refusal);
    }
    JobRequest shaped = RunnableCheck.shaped(change, full, whose);
    refusal = SubmissionCheck.after(change, shaped);
    if (refusal != null) {
      return Reply.rejected(refusal);
    }
    boolean isOpen = open.timeLimitMinutes() == NoVal.NO_VAL;
    Function<SlurmError, Reply> refuse =
        error ->
            JobCreation.refuse(
                change, withinMinuteLimits(change, shaped, whose, isOpen), standing, error);
    refusal = SubmissionCheck.excludedNodes(change, shaped);
    if (refusal == null && lacksTasks) {
      refusal = SlurmError.ESLURM_BAD_TASK_COUNT;
    }
    if (refusal != null) {
      return refuse.apply(refusal);
    }
    JobRequest request = RequestedNodeCounts.kept(change, shaped);
    refusal =
        request == null
            ? SlurmError.ESLURM_INVALID_NODE_COUNT
            : SubmissionCheck.arbitraryList(change, request);
    if (refusal != null) {
      return refuse.apply(refusal);
    }
    Expansion.Place place = new Expansion.Place(choice.names().get(0), standing.qos());
    Dependencies.Parsed dependency = Dependents.parse(change, null, place, request.dependency());
    refusal = dependency.refusal();
    if (refusal == null) {
      refusal = SubmissionCheck.last(change, request);
    }
    if (refusal != null) {
      return refuse.apply(refusal);
    }
    if (dependency.expandsNow()) {
      request = Expansion.like(request, change.job(dependency.expands()), change.now());
    }
    long minutes = request.timeLimitMinutes();
    request = withinMinuteLimits(change, request, whose, isOpen);
    boolean follows =
        full.timeLimitMinutes() != open.timeLimitMinutes() || request.timeLimitMinutes() != minutes;
    boolean isList = PartitionChoice.isList(command.request().partitions());
    Reply reply =
        JobCreation.accept(change, request, follows, dependency, standing, isList, mayStart);
    if (reply instanceof Reply.JobFailed failed) {
      return withFirstError(change, command, failed);
    }
    return reply instanceof Reply.JobAccepted accepted && !request.batch()
        ? allocation(change, command, accepted)
        : reply;
  }

  /** With --immediate, slurmctld looks at the queue before it looks at nodes. */
  private static Reply withFirstError(Change change, SubmitJob command, Reply.JobFailed failed) {
    SlurmError hindrance = hindrance(command);
    return command.immediate()
            && hindrance != null
            && change.follows(SubmissionRule.PRIORITY_IS_CHECKED_BEFORE_NODES)
        ? new Reply.JobFailed(failed.jobId(), hindrance, null)
        : failed;
  }

  private static SlurmError hindrance(SubmitJob command) {
    return command.hindrance() == 0
        ? null
        : SlurmError.of((int) command.hindrance(), Release.NEWEST).orElse(null);
  }

  /**
   * An allocation starts at once where the leader found what it needs, and that is still free. One
   * that must start at once or not at all is recorded as failed, as slurmctld does.
   */
  private static Reply allocation(Change change, SubmitJob command, Reply.JobAccepted accepted) {
    Job job = change.job(accepted.jobId());
    if (!command.starts().isEmpty()) {
      return JobStarts.startSubmitted(change, job, command.starts().get(0))
          ? new Reply.JobStarted(change.job(job.id()))
          : new Reply.Outrun();
    }
    SlurmError hindrance = hindrance(command);
    boolean triesEach = change.follows(SubmissionRule.NEW_JOBS_TRY_EACH_PARTITION);
    boolean isDenied =
        triesEach
            && hindrance == SlurmError.ESLURM_REQUESTED_PART_CONFIG_UNAVAILABLE
            && FirstAttempt.needsAllPartitions(change.config());
    if (command.immediate() || isDenied) {
      SlurmError error = hindrance == null ? SlurmError.ESLURM_NODES_BUSY : hindrance;
      String text = triesEach ? TrialSelection.textAfter(change, job, error) : null;
      if (JobLifecycle.isPending(job)) { // else its dependency has killed it already
        command.preemptions().stream()
            .findFirst()
            .ifPresent(found -> ProposedPreemptions.forSubmitted(change, job, found));
        change.put(
            job.toBuilder()
                .state(JobState.FAILED)
                .exitCode(JobCreation.NEVER_RAN_WAIT_STATUS)
                .reason(JobReason.BAD_CONSTRAINTS)
                .stateDescription(null)
                .startTime(change.now())
                .endTime(change.now()));
      }
      return new Reply.JobFailed(job.id(), error, text);
    }
    if (triesEach && hindrance != null) {
      return new Reply.JobAccepted(job.id(), FirstAttempt.note(hindrance));
    }
    if (triesEach && accepted.note() == null && job.request().partitions().size() > 1) {
      Job.Builder sorted = job.toBuilder();
      PartitionOrder.sortAllocation(change, sorted);
      change.put(sorted);
    }
    boolean worthTelling =
        hindrance == SlurmError.ESLURM_NODE_NOT_AVAIL
            || hindrance == SlurmError.ESLURM_PARTITION_DOWN;
    return accepted.note() == null && worthTelling
        ? new Reply.JobAccepted(job.id(), hindrance)
        : accepted;
  }

  /** A job without a time limit gets that of its QOS or association. */
  private static JobRequest withinWallLimits(
      Change change, JobRequest request, JobAssociation standing) {
    return request.timeLimitMinutes() != NoVal.NO_VAL
        ? request
        : request.toBuilder()
            .timeLimitMinutes(
                WallLimits.tightest(
                    change.state(),
                    request,
                    request.partitions().get(0),
                    standing.association(),
                    standing.qos()))
            .build();
  }

  /**
   * The same for limits on TRES minutes, which need the job's final size.
   *
   * @param isOpen whether neither --time nor DefaultTime gave it a limit
   */
  private static JobRequest withinMinuteLimits(
      Change change, JobRequest request, CountedFor whose, boolean isOpen) {
    if (!isOpen || !change.follows(AccountingRule.OPEN_JOBS_FOLLOW_LIMITS)) {
      return request;
    }
    long minutes = MinuteLimits.given(change.state(), request, whose, change.now());
    return minutes != NoVal.NO_VAL && minutes < request.timeLimitMinutes()
        ? request.toBuilder().timeLimitMinutes(minutes).build()
        : request;
  }

  /** The options of a screened job were checked before the plugins, which may have set others. */
  private static SubmissionRights.Refusal denied(Access caller, SubmitJob command) {
    JobRequest asked = command.request();
    SubmissionRights.Refusal refusal =
        SubmissionRights.ofOwner(caller, command.caller().gid(), asked.userId(), asked.groupId());
    return refusal != null || command.screened()
        ? refusal
        : SubmissionRights.ofOptions(caller, asked.nice(), asked.adminComment(), asked.reboot());
  }
}
