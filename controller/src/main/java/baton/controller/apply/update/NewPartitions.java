package baton.controller.apply.update;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.JobUpdateRule;
import baton.controller.apply.change.SubmissionRule;
import baton.controller.apply.job.PartitionOrder;
import baton.controller.apply.submission.PartitionChoice;
import baton.controller.apply.submission.SubmissionCheck;
import baton.controller.command.JobChanges;
import baton.controller.model.CountedFor;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.rules.AccountingSettings;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.access.Access;
import baton.controller.rules.access.Permission;
import baton.controller.rules.fit.PartitionMemory;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.job.PartitionList;
import baton.controller.rules.partition.JobsPartition;
import baton.controller.rules.partition.PartitionAdmission;
import baton.controller.rules.partition.PartitionLimits;
import baton.controller.rules.partition.ShownSharing;
import baton.controller.rules.partition.TierOrder;
import baton.controller.rules.priority.FifoOrder;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Behaviour;
import baton.protocol.type.NoVal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A job's update: other partitions, and whether they take the job. */
final class NewPartitions {
  private NewPartitions() {}

  static SlurmError change(
      Change change,
      Access caller,
      Job job,
      JobChanges wanted,
      Job.Builder next,
      JobRequest.Builder request) {
    List<PartitionName> names = new ArrayList<>();
    if (wanted.partitions() != null) {
      for (String text : wanted.partitions().split(",", -1)) {
        if (text.isEmpty()) {
          return SlurmError.ESLURM_INVALID_PARTITION_NAME;
        }
        names.add(PartitionName.of(text));
      }
    }
    if (names.isEmpty() || names.equals(listed(change, job))) {
      return null;
    }
    if (!JobLifecycle.isPending(job)) {
      return SlurmError.ESLURM_JOB_NOT_PENDING;
    }
    PartitionChoice.Choice choice = PartitionChoice.partitions(change, names);
    if (choice.refusal() != null) {
      return choice.refusal();
    }
    List<PartitionName> ordered = ordered(change, choice.names());
    if (!change.follows(JobUpdateRule.UPDATES_ARE_JUDGED_AS_A_WHOLE)) {
      SlurmError refusal =
          SubmissionCheck.admitted(
              change, caller, job.request(), CountedFor.of(job), choice.names(), true);
      if (refusal != null) {
        return refusal;
      }
      if (ordered.size() > 1 && isBarred(change, job, ordered.get(0))) {
        return SlurmError.ESLURM_REQUESTED_PART_CONFIG_UNAVAILABLE;
      }
    }
    request.partitions(ordered).partitionGiven(true);
    boolean isLeftWithOne =
        ordered.size() == 1
            && PartitionChoice.isList(names)
            && change.follows(SubmissionRule.NEW_JOBS_TRY_EACH_PARTITION);
    if (isLeftWithOne) {
      PartitionList.keep(next, ordered);
    } else {
      PartitionList.forget(next);
    }
    // Listing them leaves slurmctld at the last, whose defaults the job shows.
    boolean endsAtLast =
        change.follows(SubmissionRule.NEW_JOBS_TRY_EACH_PARTITION)
            && Behaviour.WAITING_JOBS_END_IN_THE_LAST_PARTITION.in(
                EmulatedRelease.of(change.config()));
    next.partition(ordered.get(endsAtLast ? ordered.size() - 1 : 0));
    return null;
  }

  /** The list that is no change. That of a started job begins with the partition where it runs. */
  private static List<PartitionName> listed(Change change, Job job) {
    List<PartitionName> names = job.request().partitions();
    return JobLifecycle.isPending(job)
            || !change.follows(JobUpdateRule.UPDATES_ARE_JUDGED_AS_A_WHOLE)
        ? names
        : Stream.concat(Stream.of(job.partition()), names.stream()).distinct().toList();
  }

  /**
   * Why its partitions refuse a job that gets other ones, another association or another QOS; null
   * if they do not.
   *
   * @param moved the job with those three
   * @param resized its request with the new size; time and memory are changed later
   */
  static SlurmError admitted(
      Change change,
      Access caller,
      Job job,
      JobChanges wanted,
      Job.Builder moved,
      JobRequest.Builder resized) {
    if (!change.follows(JobUpdateRule.UPDATES_ARE_JUDGED_AS_A_WHOLE)
        || caller.may(Permission.FAVOUR_JOBS)
        || !AccountingSettings.enforcesLimits(change.config())) {
      return null;
    }
    Job next = moved.build();
    JobRequest sized = resized.build();
    if (!NewAssociation.isMoved(job, next.toBuilder().request(sized).build())) {
      return null;
    }
    JobRequest.Builder request =
        sized.toBuilder()
            .timeLimitMinutes(JobFields.or(wanted.timeLimitMinutes(), sized.timeLimitMinutes()))
            .timeMinMinutes(JobFields.or(wanted.timeMinMinutes(), sized.timeMinMinutes()))
            .deadline(wanted.deadline());
    if (wanted.memoryMiB() != NoVal.NO_VAL64) {
      request.memoryMiB(wanted.memoryMiB()).memoryPerCpu(wanted.memoryPerCpu());
    }
    // A job may still name a partition that a reconfiguration has taken away.
    List<PartitionName> names =
        sized.partitions().stream().filter(name -> change.partition(name) != null).toList();
    return names.isEmpty()
        ? null
        : SubmissionCheck.admitted(
            change, caller, request.build(), CountedFor.of(next), names, true);
  }

  /**
   * Why its partition would not start an updated job; null if that is no error. As with slurmctld
   * the update stands, so that a user can repair a job in several steps.
   */
  static JobReason bar(Change change, Job before, Job updated) {
    // A job that was given whole nodes counts all their CPUs against MaxMemPerNode.
    Job job =
        JobLifecycle.isPending(updated)
            ? updated
            : updated.toBuilder()
                .request(ShownSharing.of(change.state(), updated).request())
                .build();
    Partition partition = change.partition(judging(change, before, job));
    if (partition == null) {
      return null;
    }
    PartitionAdmission admission = new PartitionAdmission(change.state());
    PartitionAdmission.Candidate candidate = PartitionAdmission.Candidate.of(change.state(), job);
    Partition effective = JobsPartition.of(change.state(), job, partition);
    if (admission.isBarredByLists(candidate, effective)) {
      return JobReason.PARTITION_CONFIG;
    }
    PartitionAdmission.Denial denial = admission.denial(candidate, effective);
    boolean barred =
        denial != null
            && switch (denial.reason()) {
              case PARTITION_CONFIG -> isBarred(change, job, partition.name());
              case PARTITION_INACTIVE, QOS_USAGE_THRESHOLD, MAX_MEMORY_PER_LIMIT -> true;
              default -> false;
            };
    return barred ? denial.reason() : null;
  }

  /**
   * slurmctld checks an update only against the partition that it last visited for the job. Its
   * schedulers visit all in which the job is queued, and under {@link FifoOrder} the others too.
   */
  private static PartitionName judging(Change change, Job before, Job job) {
    List<PartitionName> names = TierOrder.tried(job);
    Instant begin = before.request().beginTime();
    boolean isQueued =
        JobLifecycle.isPending(job)
            && before.priority() != 0
            && before.dependencySatisfied()
            && (begin == null || !begin.isAfter(change.now()));
    if (names.size() < 2 || !isQueued || !names.equals(TierOrder.tried(before))) {
      return job.partition();
    }
    boolean visitsAll = FifoOrder.applies(change.state());
    return names.stream()
        .filter(name -> visitsAll || isQueuedIn(change, before, name))
        .reduce((earlier, later) -> later)
        .orElse(names.getLast());
  }

  private static boolean isQueuedIn(Change change, Job job, PartitionName name) {
    Partition partition = change.partition(name);
    return partition != null
        && new PartitionAdmission(change.state())
            .isQueuedIn(
                PartitionAdmission.Candidate.of(change.state(), job),
                JobsPartition.of(change.state(), job, partition));
  }

  /** True if a partition does not take a job that is moved there; too long a job may wait. */
  private static boolean isBarred(Change change, Job job, PartitionName name) {
    Partition partition = JobsPartition.of(change.state(), job, change.partition(name));
    PartitionAdmission.Denial denial =
        new PartitionAdmission(change.state())
            .limits(PartitionAdmission.Candidate.of(change.state(), job), partition);
    // An owner who is not in the groups of a partition may be no bar to naming it.
    boolean strangerWaits =
        Behaviour.JOBS_OUTSIDE_ALLOW_GROUPS_MAY_QUEUE.in(EmulatedRelease.of(change.config()))
            && !change.follows(SubmissionRule.CHECKS_KEEP_SLURMS_ORDER)
            && PartitionLimits.isOutsideAllowGroups(job.request(), partition);
    return denial != null && denial.reason() == JobReason.PARTITION_CONFIG && !strangerWaits;
  }

  /**
   * Any update gives a pending job its partition's current default memory and MaxMemPerCPU. A job
   * that the partition does not take keeps the CPUs that it was given before.
   */
  static void fitMemory(Change change, Job.Builder next) {
    Job job = next.build();
    Partition partition = change.partition(job.partition());
    if (!change.follows(JobUpdateRule.UPDATED_JOBS_TAKE_DEFAULT_MEMORY)
        || partition == null
        || !JobLifecycle.isPending(job)) {
      return;
    }
    if (!new PartitionAdmission(change.state()).fitsMemory(job, partition)) {
      Job stored = change.job(job.id());
      partition =
          stored.request().originalSize() == null ? null : change.partition(stored.partition());
    }
    if (partition != null) {
      next.request(PartitionMemory.in(change.state(), partition, job.request()));
    }
  }

  /** A change may put them in the order in which they are tried: by PriorityTier. */
  private static List<PartitionName> ordered(Change change, List<PartitionName> names) {
    // Older formats ordered them from an earlier release on.
    Behaviour orders =
        change.follows(JobUpdateRule.UPDATES_ARE_JUDGED_AS_A_WHOLE)
            ? Behaviour.CHANGED_PARTITIONS_ARE_ORDERED
            : Behaviour.WAITING_JOBS_END_IN_THE_LAST_PARTITION;
    return orders.in(EmulatedRelease.of(change.config()))
        ? PartitionOrder.byTier(change, names)
        : names;
  }
}
