package baton.controller.apply.submission;

import baton.controller.apply.accounting.JobAssociation;
import baton.controller.apply.change.AccountingRule;
import baton.controller.apply.change.Change;
import baton.controller.apply.change.JobIds;
import baton.controller.apply.change.JobRule;
import baton.controller.apply.change.Reply;
import baton.controller.apply.change.ReservationRule;
import baton.controller.apply.job.Dependents;
import baton.controller.apply.job.JobStarts;
import baton.controller.apply.job.PartitionOrder;
import baton.controller.apply.job.Priorities;
import baton.controller.command.SubmitJob;
import baton.controller.model.ClusterFacts;
import baton.controller.model.CountedFor;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.job.Nice;
import baton.controller.rules.access.Access;
import baton.controller.rules.access.Permission;
import baton.controller.rules.fit.Feasibility;
import baton.controller.rules.gres.GresCheck;
import baton.controller.rules.job.Dependencies;
import baton.controller.rules.job.Expansion;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.limit.MinuteLimits;
import baton.controller.rules.limit.SubmitLimits;
import baton.controller.rules.limit.WallLimits;
import baton.controller.rules.partition.PartitionAdmission;
import baton.controller.rules.reservation.Reservations;
import baton.protocol.error.SlurmError;
import baton.protocol.type.BitString;
import baton.protocol.type.Gid;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import java.util.BitSet;
import java.util.Optional;

/** Accepts a job, or refuses it as slurmctld would: same checks, same order, same error numbers. */
public final class Submission {

  /** Wait status that slurmctld gives a job which could never run. */
  private static final long NEVER_RAN_WAIT_STATUS = 1;

  private Submission() {}

  public static Reply submit(Change change, SubmitJob command) {
    Access caller = change.access(command.caller());
    SlurmError refusal = callerMay(caller, command.caller().gid(), command.request());
    if (refusal == null) {
      refusal = SubmissionCheck.before(change, command.request());
    }
    if (refusal != null) {
      return Reply.rejected(refusal);
    }
    JobRequest counted =
        change.follows(JobRule.GRES_ARE_COUNTED)
            ? GresCheck.of(change.config(), command.request(), change.facts().format()).request()
            : command.request();
    JobRequest asked = SubmissionCheck.sized(change, counted);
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
    refusal = SubmissionCheck.admitted(change, caller, asked, whose, choice.names());
    if (refusal != null) {
      return Reply.rejected(refusal);
    }
    refusal = SubmissionCheck.guest(change, standing, choice.names());
    if (refusal != null) {
      return Reply.rejected(refusal);
    }
    return completeAndAccept(change, command, caller, asked, choice, standing);
  }

  /** Adds defaults and limits to an admitted request, and checks the result. */
  private static Reply completeAndAccept(
      Change change,
      SubmitJob command,
      Access caller,
      JobRequest asked,
      PartitionChoice.Choice choice,
      JobAssociation standing) {
    CountedFor whose = new CountedFor(standing.association(), standing.qos());
    boolean hasTasks =
        (change.follows(JobRule.DERIVED_TASKS_ARE_NOT_GIVEN) ? command.request() : asked)
                .taskCount()
            != NoVal.NO_VAL;
    JobRequest open =
        Defaults.completed(change, caller, standing.request(), choice.names(), hasTasks);
    JobRequest full = withinWallLimits(change, open, standing);
    if (!RunnableCheck.mayHaveMemory(change, full)) {
      return Reply.rejected(SlurmError.ESLURM_INVALID_TASK_MEMORY);
    }
    JobRequest request = RunnableCheck.shaped(change, full, whose);
    SlurmError refusal = SubmissionCheck.after(change, request);
    if (refusal != null) {
      return Reply.rejected(refusal);
    }
    request = RequestedNodeCounts.kept(change, request);
    if (request == null) {
      return Reply.rejected(SlurmError.ESLURM_INVALID_NODE_COUNT);
    }
    Dependencies.Parsed dependency =
        Dependents.parse(change, null, choice.names().get(0), request.dependency());
    refusal = dependency.refusal();
    if (refusal == null) {
      refusal = SubmissionCheck.last(change, request);
    }
    if (refusal != null) {
      return Reply.rejected(refusal);
    }
    if (dependency.expandsNow()) {
      request = Expansion.like(request, change.job(dependency.expands()), change.now());
    }
    boolean follows = full.timeLimitMinutes() != open.timeLimitMinutes();
    if (open.timeLimitMinutes() == NoVal.NO_VAL
        && change.follows(AccountingRule.OPEN_JOBS_FOLLOW_LIMITS)) {
      // Only now is it known how much the job counts for.
      long minutes = MinuteLimits.given(change.state(), request, whose, change.now());
      if (minutes != NoVal.NO_VAL && minutes < request.timeLimitMinutes()) {
        request = request.toBuilder().timeLimitMinutes(minutes).build();
        follows = true;
      }
    }
    boolean isDerived =
        asked.timeLimitMinutes() == NoVal.NO_VAL && full.timeLimitMinutes() != NoVal.NO_VAL;
    if (isDerived && !RunnableCheck.mayHaveTime(change, request, whose)) {
      return Reply.rejected(SlurmError.ESLURM_REQUESTED_PART_CONFIG_UNAVAILABLE);
    }
    Reply reply = accept(change, request, follows, dependency, standing);
    return reply instanceof Reply.JobAccepted accepted && !request.batch()
        ? allocation(change, command, accepted)
        : reply;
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
    SlurmError hindrance =
        command.hindrance() == 0
            ? null
            : SlurmError.of((int) command.hindrance(), Release.NEWEST).orElse(null);
    if (command.immediate()) {
      if (JobLifecycle.isPending(job)) { // else its dependency has killed it already
        change.put(
            job.toBuilder()
                .state(JobState.FAILED)
                .exitCode(NEVER_RAN_WAIT_STATUS)
                .reason(JobReason.BAD_CONSTRAINTS)
                .stateDescription(null)
                .startTime(change.now())
                .endTime(change.now()));
      }
      SlurmError error = hindrance == null ? SlurmError.ESLURM_NODES_BUSY : hindrance;
      return new Reply.JobFailed(job.id(), error, null);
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

  private static SlurmError callerMay(Access caller, Gid group, JobRequest asked) {
    boolean forOthers = caller.may(Permission.SUBMIT_FOR_OTHERS);
    if (!forOthers && !caller.uid().equals(asked.userId())) {
      return SlurmError.ESLURM_USER_ID_MISSING;
    }
    if (!forOthers && !group.equals(asked.groupId())) {
      return SlurmError.ESLURM_GROUP_ID_MISSING;
    }
    if (!caller.may(Permission.FAVOUR_JOBS) && asked.nice() < Nice.OFFSET) {
      return SlurmError.ESLURM_INVALID_NICE;
    }
    if (!caller.may(Permission.ADMINISTER_JOBS)
        && (asked.adminComment() != null || asked.reboot())) {
      return SlurmError.ESLURM_ACCESS_DENIED;
    }
    return null;
  }

  /**
   * @param follows whether limits gave it its time limit
   */
  private static Reply accept(
      Change change,
      JobRequest request,
      boolean follows,
      Dependencies.Parsed dependency,
      JobAssociation standing) {
    Optional<JobId> given = JobIds.next(change);
    if (given.isEmpty()) {
      return Reply.rejected(SlurmError.SLURM_ERROR);
    }
    JobId id = given.get();
    boolean held = request.priorityAsked() == 0;
    Job.Builder job =
        pendingJob(change, id, request, held, dependency, standing).timeLimitFollows(follows);
    BitSet tasks = SubmissionCheck.tasks(change, request);
    if (!tasks.isEmpty()) {
      job.arrayJobId(id)
          .arrayPendingTasks(BitString.of(tasks.length(), tasks))
          .arrayThrottle(JobArrays.throttle(request.arrayIndexes()));
    }
    JobReason refused = SubmitLimits.refusal(change.state(), job.build(), change.now());
    if (refused != null) {
      return new Reply.Rejected(SlurmError.ESLURM_ACCOUNTING_POLICY, refused.limit());
    }
    ClusterFacts facts = change.facts();
    int count = Math.max(1, tasks.cardinality());
    change.put(facts.toBuilder().submitted(facts.submitted() + count));
    PartitionAdmission.Denial denial =
        RunnableCheck.denial(
            change, request, new CountedFor(standing.association(), standing.qos()));
    boolean isForOthers = denial != null && denial.isForOthers();
    JobReason limit = denial == null || isForOthers ? null : denial.reason();
    String stranger = RunnableCheck.allowGroupsText(change, request);
    boolean judged =
        !held
            && stranger == null
            && !isForOthers
            && (limit == null || RunnableCheck.isJudged(change, limit));
    Feasibility.Infeasible verdict =
        judged ? RunnableCheck.verdict(change, request, job.build()) : null;
    if (verdict != null
        && verdict.text() == null
        && RunnableCheck.isWiderThanAllowed(change, request, standing.qos())) {
      verdict = null;
    }
    if (verdict != null) {
      boolean free = dependency.remaining() == null && request.beginTime() == null;
      change.put(
          job.state(JobState.FAILED)
              .exitCode(NEVER_RAN_WAIT_STATUS)
              .reason(JobReason.BAD_CONSTRAINTS)
              .preferred(request.prefer() != null)
              .eligibleTime(free ? change.now() : request.beginTime())
              .startTime(change.now())
              .endTime(change.now()));
      return new Reply.JobFailed(id, verdict.error(), verdict.text());
    }
    waiting(change, job.stateDescription(held ? null : stranger), held, limit, dependency);
    boolean note = isForOthers || RunnableCheck.isWorthTelling(change, request, limit);
    return new Reply.JobAccepted(
        id,
        held
            ? SlurmError.ESLURM_JOB_HELD
            : note ? SlurmError.ESLURM_REQUESTED_PART_CONFIG_UNAVAILABLE : null);
  }

  private static Job.Builder pendingJob(
      Change change,
      JobId id,
      JobRequest request,
      boolean held,
      Dependencies.Parsed dependency,
      JobAssociation standing) {
    long priority =
        held
            ? 0
            : Priorities.ofNew(
                change, request, new CountedFor(standing.association(), standing.qos()));
    JobRequest kept =
        request.toBuilder()
            .dependency(dependency.remaining())
            .partitions(
                held
                    ? request.partitions()
                    : PartitionOrder.of(change, RunnableCheck.judgedFor(request)))
            .build();
    return Job.builder()
        .id(id)
        .request(kept)
        .associationId(standing.association())
        .qosId(standing.qos())
        .state(JobState.PENDING)
        .partition(request.partitions().get(0))
        .submitTime(change.now())
        .lastScheduleTime(change.now())
        .priority(priority)
        .prioritySetByAdmin(!held && request.priorityAsked() != NoVal.NO_VAL)
        .timeLimitMinutes(request.timeLimitMinutes())
        .dependencySatisfied(dependency.remaining() == null)
        .expands(dependency.expands());
  }

  private static void waiting(
      Change change,
      Job.Builder job,
      boolean held,
      JobReason limit,
      Dependencies.Parsed dependency) {
    JobRequest request = job.build().request();
    boolean later = request.beginTime() != null;
    boolean free = !held && dependency.remaining() == null;
    if (free && later) {
      job.eligibleTime(request.beginTime()).accrueTime(request.beginTime());
    } else if (free && Priorities.mayAge(change, request)) {
      job.eligibleTime(change.now());
      job.accrueTime(limit == null ? change.now() : null);
    }
    JobReason reason;
    if (held) {
      reason = JobReason.HELD_BY_USER;
    } else if (limit != null) {
      reason = limit == JobReason.PARTITION_DOWN ? limit : JobReason.PARTITION_CONFIG;
    } else if (dependency.never()) {
      reason = JobReason.DEPENDENCY_NEVER_SATISFIED;
    } else if (dependency.remaining() != null) {
      reason = JobReason.DEPENDENCY;
    } else if (later) {
      reason = JobReason.BEGIN_TIME;
    } else {
      boolean begun =
          !change.follows(ReservationRule.RESERVATIONS_LIMIT_PROSPECTS)
              || Reservations.haveBegun(change.reservations(), request, change.now());
      reason = begun ? JobReason.NONE : JobReason.RESERVATION;
    }
    job.reason(reason);
    if (held || !dependency.never()) {
      change.put(job);
      return;
    }
    Dependents.stands(change, request, dependency, job);
    change.put(job);
    Dependents.tell(change, change.job(job.build().id()));
  }
}
