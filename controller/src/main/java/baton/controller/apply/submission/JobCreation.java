package baton.controller.apply.submission;

import baton.controller.apply.accounting.JobAssociation;
import baton.controller.apply.accounting.StoredCounts;
import baton.controller.apply.change.Change;
import baton.controller.apply.change.DependencyRule;
import baton.controller.apply.change.JobIds;
import baton.controller.apply.change.PriorityRule;
import baton.controller.apply.change.Reply;
import baton.controller.apply.change.ReservationRule;
import baton.controller.apply.change.SubmissionRule;
import baton.controller.apply.job.Dependents;
import baton.controller.apply.job.PartitionOrder;
import baton.controller.apply.job.Priorities;
import baton.controller.model.ClusterFacts;
import baton.controller.model.CountedFor;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.resource.Counts;
import baton.controller.rules.job.Dependencies;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.jobcomp.JobCompRecords;
import baton.controller.rules.limit.SubmitLimits;
import baton.controller.rules.node.NodeCapacity;
import baton.controller.rules.reservation.Reservations;
import baton.protocol.error.SlurmError;
import baton.protocol.type.BitString;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.util.BitSet;
import java.util.Optional;

/** Creates the record of a job whose request has passed the checks of {@link Submission}. */
final class JobCreation {
  /** Wait status that slurmctld gives a job which could never run. */
  static final long NEVER_RAN_WAIT_STATUS = 1;

  private JobCreation() {}

  /**
   * @param follows whether limits gave it its time limit
   * @param isList whether its client named several partitions, including closed ones
   * @param mayStart whether it is of a kind that may start at its submission
   */
  static Reply accept(
      Change change,
      JobRequest request,
      boolean follows,
      Dependencies.Parsed parsed,
      JobAssociation standing,
      boolean isList,
      boolean mayStart) {
    Optional<JobId> given = JobIds.next(change);
    if (given.isEmpty()) {
      return Reply.rejected(SlurmError.SLURM_ERROR);
    }
    JobId id = given.get();
    boolean held = request.priorityAsked() == 0;
    Job.Builder job =
        pendingJob(change, id, request, held, parsed, standing).timeLimitFollows(follows);
    Dependencies.Parsed dependency = withSingleton(change, job, parsed);
    BitSet tasks = SubmissionCheck.tasks(change, request);
    addTasks(job, id, tasks);
    StoredCounts.submitted(change, job);
    JobReason refused = SubmitLimits.refusal(change.state(), job.build(), change.now());
    if (refused != null) {
      return new Reply.Rejected(SlurmError.ESLURM_ACCOUNTING_POLICY, refused.limit());
    }
    ClusterFacts facts = change.facts();
    int count = Math.max(1, tasks.cardinality());
    change.put(facts.toBuilder().submitted(facts.submitted() + count));
    TrialSelection.Verdict verdict =
        change.follows(SubmissionRule.NEW_JOBS_TRY_EACH_PARTITION)
            ? TrialSelection.of(change, job, isList, mayStart)
            : RunnableCheck.ofAllPartitions(change, job);
    if (verdict.refusal() != null) {
      return failed(change, job, verdict.refusal(), verdict.text());
    }
    // Without a limit the job waits for another reason, which the text would hide.
    boolean namesGroups =
        !held
            && (verdict.limit() != null
                || !change.follows(SubmissionRule.NEW_JOBS_TRY_EACH_PARTITION));
    job.stateDescription(namesGroups ? RunnableCheck.allowGroupsText(change, request) : null);
    waiting(change, job, held, verdict.limit(), dependency);
    if (verdict.sorts() && request.partitions().size() > 1) {
      // only now, because the job's record for slurmdbd may need the order that was asked for
      Job.Builder sorted = change.job(id).toBuilder();
      PartitionOrder.sort(change, sorted);
      change.put(sorted);
    }
    return new Reply.JobAccepted(id, verdict.note());
  }

  /** A singleton needs the job's id. Batch jobs can leave it to the command's follow-ups. */
  private static Dependencies.Parsed withSingleton(
      Change change, Job.Builder job, Dependencies.Parsed parsed) {
    if (parsed.remaining() == null
        || job.request().batch()
        || !change.follows(DependencyRule.SINGLETONS_ARE_JUDGED_AT_SUBMISSION)) {
      return parsed;
    }
    Dependencies.Parsed judged =
        Dependencies.judge(Dependencies.Known.of(change.state()), job.build(), change.now());
    job.request(judged.into(job.request().toBuilder()).build())
        .dependencySatisfied(judged.remaining() == null);
    return judged;
  }

  /** Records a job that could never run. */
  private static Reply failed(Change change, Job.Builder job, SlurmError error, String text) {
    Job draft = job.build();
    JobRequest request = draft.request();
    boolean free = draft.dependencySatisfied() && request.beginTime() == null;
    change.put(
        job.state(JobState.FAILED)
            .exitCode(NEVER_RAN_WAIT_STATUS)
            .reason(JobReason.BAD_CONSTRAINTS)
            .preferred(request.prefer() != null)
            .eligibleTime(free ? change.now() : request.beginTime())
            .startTime(change.now())
            .endTime(change.now()));
    return new Reply.JobFailed(draft.id(), error, text);
  }

  /**
   * slurmctld computes the first priority before MaxMemPerCPU adds CPUs. Only the job size factor
   * reads maxCpus, so the other factors are unaffected.
   */
  private static JobRequest asFirstRanked(Change change, JobRequest request) {
    if (request.addedCpus() == 0
        || request.maxCpus() != NoVal.NO_VAL
        || !change.follows(PriorityRule.ADDED_CPUS_RANK_AFTER_SUBMISSION)) {
      return request;
    }
    long asked = Math.max(1, NodeCapacity.cpusAsked(request) - request.addedCpus());
    return request.toBuilder().maxCpus(Counts.kept(asked)).build();
  }

  /** Refuses a job for an error that slurmctld finds only if no accounting limit refuses it. */
  static Reply refuse(
      Change change, JobRequest request, JobAssociation standing, SlurmError error) {
    JobId id =
        change.follows(SubmissionRule.CHECKS_KEEP_SLURMS_ORDER)
            ? JobIds.next(change).orElse(null)
            : null;
    if (id == null) {
      return Reply.rejected(error);
    }
    // as if held, so that nothing reads the faulty part of the request
    Job.Builder job = pendingJob(change, id, request, true, Dependencies.Parsed.NOTHING, standing);
    addTasks(job, id, SubmissionCheck.tasks(change, request));
    JobReason limit = SubmitLimits.refusal(change.state(), job.build(), change.now());
    return limit == null
        ? Reply.rejected(error)
        : new Reply.Rejected(SlurmError.ESLURM_ACCOUNTING_POLICY, limit.limit());
  }

  private static void addTasks(Job.Builder job, JobId id, BitSet tasks) {
    if (!tasks.isEmpty()) {
      job.arrayJobId(id)
          .arrayPendingTasks(BitString.of(tasks.length(), tasks))
          .arrayThrottle(JobArrays.throttle(job.request().arrayIndexes()));
    }
  }

  private static Job.Builder pendingJob(
      Change change,
      JobId id,
      JobRequest request,
      boolean held,
      Dependencies.Parsed dependency,
      JobAssociation standing) {
    Job.Builder job = Job.builder().priority(0);
    if (!held) {
      CountedFor whose = new CountedFor(standing.association(), standing.qos());
      Priorities.submitted(change, asFirstRanked(change, request), whose, job);
    }
    JobRequest kept = dependency.into(request.toBuilder()).build();
    return job.id(id)
        .request(kept)
        .givenDependency(
            JobCompRecords.keptDependency(
                change.state(), request.dependency(), dependency.remaining()))
        .associationId(standing.association())
        .qosId(standing.qos())
        .state(JobState.PENDING)
        .partition(request.partitions().get(0))
        .submitTime(change.now())
        .lastScheduleTime(change.now())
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
      boolean accrues = limit == null || change.follows(PriorityRule.ACCRUAL_FOLLOWS_LIMITS);
      job.accrueTime(accrues ? change.now() : null);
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
              || Reservations.areUsable(change.reservations(), request, change.now());
      reason = begun ? JobReason.NONE : JobReason.RESERVATION;
    }
    job.reason(reason);
    if (reason == JobReason.PARTITION_CONFIG && free && !later) {
      // No plan stores a reason that stays the same.
      Priorities.keepTrial(change, job);
    }
    if (held || !dependency.never()) {
      change.put(job);
      return;
    }
    Dependents.stands(change, request, dependency, job);
    change.put(job);
    Dependents.tell(change, change.job(job.build().id()));
  }
}
