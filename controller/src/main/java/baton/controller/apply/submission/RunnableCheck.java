package baton.controller.apply.submission;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.FitRule;
import baton.controller.apply.change.ReservationRule;
import baton.controller.apply.change.SubmissionRule;
import baton.controller.apply.job.PartitionOrder;
import baton.controller.model.CountedFor;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.Reservation;
import baton.controller.model.accounting.QosId;
import baton.controller.model.flag.RequestFlag;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.accounting.JobQos;
import baton.controller.rules.attempt.NewJobFit;
import baton.controller.rules.fit.Feasibility;
import baton.controller.rules.fit.MemoryLimits;
import baton.controller.rules.partition.JobsPartition;
import baton.controller.rules.partition.PartitionAdmission;
import baton.controller.rules.partition.PartitionLimits;
import baton.controller.rules.reservation.ReservationAccess;
import baton.controller.rules.reservation.Reservations;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Release;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Whether a job that comes in could ever run, and what keeps it waiting. */
final class RunnableCheck {
  private RunnableCheck() {}

  /** What a job prefers is what it is judged by. */
  static JobRequest judgedFor(JobRequest request) {
    return request.prefer() == null
        ? request
        : request.toBuilder().features(request.prefer()).build();
  }

  static Feasibility.Infeasible verdict(Change change, JobRequest asked, Job job) {
    JobRequest request =
        FeatureCheck.ignoresConstraint(change) ? asked.toBuilder().features(null).build() : asked;
    if (request.minNodes() != 0
        && (hasOnlyEndedReservations(change, request)
            || ReservationAccess.denialEverywhere(change.state(), JobQos.each(change.state(), job))
                != null)) {
      return new Feasibility.Infeasible(
          SlurmError.ESLURM_REQUESTED_NODE_CONFIG_UNAVAILABLE, Reservations.PROBLEM, true);
    }
    Feasibility.Infeasible verdict = check(change, judgedFor(request), job);
    boolean again = verdict != null && FeatureCheck.ignoresPreference(change);
    return again ? check(change, request, job) : verdict;
  }

  /** The job would never start, and be held when the last running job has left them. */
  private static boolean hasOnlyEndedReservations(Change change, JobRequest request) {
    List<Reservation> named = Reservations.namedBy(change.reservations(), request).toList();
    return !named.isEmpty()
        && named.stream().allMatch(one -> Reservations.isClosed(one, change.now()))
        && change.follows(ReservationRule.ENDED_RESERVATIONS_TAKE_NO_JOBS);
  }

  private static Feasibility.Infeasible check(Change change, JobRequest request, Job job) {
    if (request.minNodes() == 0 || !change.follows(SubmissionRule.NEW_JOBS_FIT_THEIR_MOST_NODES)) {
      return change.feasibility().check(request);
    }
    // under the rule, a job is judged in one partition at a time
    Job asked = job.toBuilder().request(request).build();
    Partition partition =
        JobsPartition.of(change.state(), asked, change.partition(job.partition()));
    return NewJobFit.misfit(change.state(), asked, partition, change.now());
  }

  /** The verdict before {@link SubmissionRule#NEW_JOBS_TRY_EACH_PARTITION}. */
  static TrialSelection.Verdict ofAllPartitions(Change change, Job.Builder job) {
    JobRequest request = job.request();
    PartitionAdmission.Denial denial =
        denial(change, request, new CountedFor(job.associationId(), job.qosId()));
    JobReason limit = denial == null || denial.isForOthers() ? null : denial.reason();
    if (request.priorityAsked() == 0) {
      return TrialSelection.Verdict.queued(SlurmError.ESLURM_JOB_HELD, denial);
    }
    job.request(
        request.toBuilder()
            .partitions(PartitionOrder.fittingFirst(change, judgedFor(request)))
            .build());
    boolean isOutsider = allowGroupsText(change, request) != null;
    boolean isBarred = limit != null && limit != JobReason.PARTITION_DOWN;
    Feasibility.Infeasible unfit =
        isOutsider || (isBarred && !isJudged(change, limit))
            ? null
            : verdict(change, request, job.build());
    if (unfit != null
        && (unfit.text() != null || !isWiderThanAllowed(change, request, job.qosId()))) {
      return TrialSelection.Verdict.refused(unfit.error(), unfit.text());
    }
    return TrialSelection.Verdict.queued(
        isOutsider || isBarred ? SlurmError.ESLURM_REQUESTED_PART_CONFIG_UNAVAILABLE : null,
        denial);
  }

  private static boolean isJudged(Change change, JobReason limit) {
    Release release = EmulatedRelease.of(change.config());
    boolean isTooLarge =
        limit == JobReason.PARTITION_NODE_LIMIT || limit == JobReason.PARTITION_CONFIG;
    return Behaviour.HELD_BACK_JOBS_ARE_JUDGED.in(release)
        && !(isTooLarge && Behaviour.TOO_LARGE_JOBS_ARE_NOT_JUDGED.in(release));
  }

  /** True if none of its partitions gives one job so many nodes (MaxNodes), so that it waits. */
  private static boolean isWiderThanAllowed(Change change, JobRequest request, QosId qos) {
    return request.partitions().stream()
        .map(name -> JobsPartition.of(change.state(), request, qos, change.partition(name)))
        .allMatch(partition -> request.minNodes() > partition.maxNodes());
  }

  /** What is said of a job whose owner may be in none of its partitions; null if he may. */
  static String allowGroupsText(Change change, JobRequest request) {
    String text = null;
    for (PartitionName name : request.partitions()) {
      text = PartitionLimits.allowGroupsText(request, change.partition(name));
      if (text == null) {
        return null;
      }
    }
    return text;
  }

  static Optional<JobRequest> withinMemory(Change change, JobRequest request, PartitionName name) {
    return MemoryLimits.within(request, change.partition(name), change.state());
  }

  /**
   * The job with the CPUs that MaxMemPerCPU adds for its memory, unless its partition does not take
   * it anyway. One for several partitions gets them where it starts.
   */
  static JobRequest shaped(Change change, JobRequest request, CountedFor whose) {
    PartitionName first = request.partitions().get(0);
    if (request.partitions().size() > 1 && change.follows(FitRule.MEMORY_IS_SHAPED_WHERE_IT_RUNS)) {
      return request;
    }
    if (change.follows(SubmissionRule.PARTITIONS_ADMIT_ALIKE)) {
      PartitionAdmission.Denial denial =
          new PartitionAdmission(change.state())
              .limits(
                  PartitionAdmission.Candidate.of(change.state(), request, whose),
                  JobsPartition.of(change.state(), request, whose.qos(), change.partition(first)));
      if (denial != null) {
        return request;
      }
    }
    boolean down =
        change.follows(FitRule.DOWN_PARTITIONS_ADD_NO_CPUS)
            && PartitionLimits.downReason(change.partition(first)) != null;
    return down ? request : withinMemory(change, request, first).orElse(request);
  }

  /** What keeps the job out of all its partitions; null if one of them takes it. */
  private static PartitionAdmission.Denial denial(
      Change change, JobRequest request, CountedFor whose) {
    boolean hasUsableQos =
        JobQos.choices(change.state(), request).stream()
            .anyMatch(qos ->
                denialWith(change, request, new CountedFor(whose.association(), qos)) == null);
    return hasUsableQos ? null : denialWith(change, request, whose);
  }

  private static PartitionAdmission.Denial denialWith(
      Change change, JobRequest request, CountedFor whose) {
    PartitionAdmission admission = new PartitionAdmission(change.state());
    PartitionAdmission.Candidate job =
        PartitionAdmission.Candidate.of(change.state(), request, whose);
    PartitionAdmission.Denial first = null;
    for (PartitionName name : request.partitions()) {
      PartitionAdmission.Denial denial =
          admission.denial(
              job, JobsPartition.of(change.state(), request, whose.qos(), change.partition(name)));
      if (denial == null
          || (denial.isForOthers() && !change.follows(SubmissionRule.PARTITIONS_ADMIT_ALIKE))) {
        return null;
      }
      first = first == null ? denial : first;
    }
    return first;
  }

  /**
   * False if EnforcePartLimits refuses the job for its memory: where it names several partitions,
   * all of them must have so much for a job, or any.
   */
  static boolean mayHaveMemory(Change change, JobRequest request) {
    if (change.config().enforcePartLimits() == 0 || checksMemoryLast(change, request)) {
      return true;
    }
    if (!change.follows(SubmissionRule.PARTITIONS_ADMIT_ALIKE)) {
      return withinMemory(change, request, request.partitions().get(0)).isPresent();
    }
    PartitionAdmission admission = new PartitionAdmission(change.state());
    return inEnough(change, request, name -> admission.hasMemory(request, change.partition(name)));
  }

  private static boolean checksMemoryLast(Change change, JobRequest request) {
    return !RequestFlag.MEMORY_GIVEN.isIn(request.bitFlags())
        && change.follows(SubmissionRule.DEFAULT_MEMORY_IS_ENFORCED_LAST);
  }

  /** Whether it is within all its partitions, or any, as EnforcePartLimits asks. */
  private static boolean inEnough(
      Change change, JobRequest request, Predicate<PartitionName> within) {
    return change.config().enforcePartLimits() == SubmissionCheck.ALL_LIMITS
        ? request.partitions().stream().allMatch(within)
        : request.partitions().stream().anyMatch(within);
  }
}
