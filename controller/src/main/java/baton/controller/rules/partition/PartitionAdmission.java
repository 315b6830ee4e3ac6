package baton.controller.rules.partition;

import baton.controller.model.ClusterState;
import baton.controller.model.CountedFor;
import baton.controller.model.Format;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.Partition;
import baton.controller.model.flag.LiftedLimit;
import baton.controller.model.flag.RequestFlag;
import baton.controller.model.resource.Tres;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.fit.MemoryLimits;
import baton.controller.rules.fit.PartitionMemory;
import baton.controller.rules.fit.RequiredNodes;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Behaviour;
import baton.protocol.type.NoVal;
import baton.protocol.type.Uid;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Whether a job may use a partition, and if not, why: slurmctld's checks, in its order. Whoever
 * submits, changes, starts or foretells a job asks here, so that batch jobs, allocations and
 * heterogeneous jobs get one answer.
 *
 * <p>It belongs to one state.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/job_mgr.c, job_limits_check(), and
 * node_scheduler.c, select_nodes().
 */
public final class PartitionAdmission {
  /** All that can keep a job out, in the order in which it is looked at. */
  private static final List<Check> CHECKS =
      List.of(
          PartitionAdmission::limits,
          PartitionAdmission::state,
          PartitionAdmission::usage,
          PartitionAdmission::memory,
          PartitionAdmission::accountAndQos,
          PartitionAdmission::groups);

  private final ClusterState state;
  private final boolean explainsAllowGroups;

  /** SubmissionRule.CHECKS_KEEP_SLURMS_ORDER. */
  private final boolean keepsOrder;

  public PartitionAdmission(ClusterState state) {
    this.state = state;
    this.keepsOrder = state.facts().format().atLeast(Format.V5);
    this.explainsAllowGroups =
        Behaviour.JOBS_OUTSIDE_ALLOW_GROUPS_MAY_QUEUE.in(EmulatedRelease.of(state.config()));
  }

  /** One reason to keep a job out; null if it is none. */
  private interface Check {
    Denial of(PartitionAdmission admission, Candidate job, Partition partition);
  }

  /**
   * Who wants to use a partition.
   *
   * @param timeLimitMinutes the limit in force; NO_VAL for none
   * @param whose whom the job counts for
   * @param superUser whether root or SlurmUser asks
   * @param queued whether it was accepted earlier; only a new job is raised to MinNodes
   */
  public record Candidate(
      JobRequest request,
      long timeLimitMinutes,
      CountedFor whose,
      boolean superUser,
      boolean queued) {
    /** A job that waits. */
    public static Candidate of(ClusterState state, Job job) {
      return new Candidate(
          job.request(),
          job.timeLimitMinutes(),
          CountedFor.of(job),
          isSuperUser(state, job.request().userId()),
          true);
    }

    /** A job that is being submitted. */
    public static Candidate of(ClusterState state, JobRequest request, CountedFor whose) {
      return new Candidate(
          request, request.timeLimitMinutes(), whose, isSuperUser(state, request.userId()), false);
    }

    private static boolean isSuperUser(ClusterState state, Uid owner) {
      return owner.equals(Uid.ROOT)
          || (owner.equals(state.config().slurmUserUid())
              && state.facts().format().atLeast(Format.V5));
    }

    public Candidate withTimeLimit(long minutes) {
      return new Candidate(request, minutes, whose, superUser, queued);
    }
  }

  /**
   * What keeps a job out of a partition.
   *
   * @param reason what it waits for
   * @param error the same for a client whose job is refused for it
   */
  public record Denial(JobReason reason, SlurmError error) {
    /** True if the partition is not for its account or QOS, whatever it asks for. */
    public boolean isForOthers() {
      return PartitionAdmission.isForOthers(error);
    }
  }

  /** The same of the error alone; null is none. */
  public static boolean isForOthers(SlurmError error) {
    return error == SlurmError.ESLURM_INVALID_ACCOUNT || error == SlurmError.ESLURM_INVALID_QOS;
  }

  /**
   * True if slurmctld gets as far as fitting a waiting job's memory to the partition. It checks the
   * account, the QOS and in newer releases the groups only afterwards. It stops at MaxTime even if
   * an operator's limit lets the job pass.
   */
  public boolean fitsMemory(Job job, Partition partition) {
    Job plain =
        (job.liftedLimits() & LiftedLimit.TIME) == 0
            ? job
            : job.toBuilder().liftedLimits(job.liftedLimits() & ~LiftedLimit.TIME).build();
    Denial denial = denial(Candidate.of(state, job), JobsPartition.of(state, plain, partition));
    return denial == null
        || denial.isForOthers()
        || (explainsAllowGroups
            && denial.error() == SlurmError.ESLURM_JOB_MISSING_REQUIRED_PARTITION_GROUP);
  }

  /** Whether a waiting job may start in a partition, with the time limit that it gets there. */
  public boolean admits(Job job, Partition partition) {
    Partition its = JobsPartition.of(state, job, partition);
    Candidate candidate =
        Candidate.of(state, job).withTimeLimit(JobsPartition.timeLimitMinutes(job, its));
    return denial(candidate, its) == null;
  }

  /**
   * The first thing that keeps a job out; null if it may use the partition.
   *
   * @param partition as it is for this job ({@link JobsPartition}); null for one that is gone
   */
  public Denial denial(Candidate job, Partition partition) {
    if (partition == null) {
      return new Denial(JobReason.PARTITION_CONFIG, SlurmError.ESLURM_INVALID_PARTITION_NAME);
    }
    for (Check check : CHECKS) {
      Denial denial = check.of(this, job, partition);
      if (denial != null) {
        return denial;
      }
    }
    return null;
  }

  /**
   * Why a job is refused that comes in, or is to go there; null if it is not. It may still have to
   * wait.
   *
   * @param enforced whether EnforcePartLimits is set; if not, only who may come in matters, and the
   *     caller passes the rest over
   */
  public SlurmError refusal(Candidate job, Partition partition, boolean enforced) {
    Denial denial = limits(job, partition);
    if (enforced && (denial == null || followsNamedNodes(denial, job, partition))) {
      String mandatory = RequiredNodes.mandatory(state, job.request());
      if (!PartitionLimits.hasAll(state, partition, mandatory)) {
        return SlurmError.ESLURM_REQUESTED_NODES_NOT_IN_PARTITION;
      }
    }
    if (denial != null) {
      return denial.error();
    }
    return enforced ? refusalByLists(job, partition) : null;
  }

  /** MinNodes, MaxNodes and MaxTime are checked after --nodelist, the partition's size before. */
  private boolean followsNamedNodes(Denial denial, Candidate job, Partition partition) {
    return keepsOrder
        && denial.reason() != JobReason.PARTITION_CONFIG
        && job.request().minNodes() <= state.totalsOf(partition.name()).tres().nodes();
  }

  /** Groups, accounts and QOS. Their order at a submission is not that for a pending job. */
  public SlurmError refusalByLists(Candidate job, Partition partition) {
    Denial denial = accountAndQos(job, partition);
    SlurmError error = denial == null ? null : denial.error();
    boolean qosFirst =
        !keepsOrder || Behaviour.QOS_LISTS_ARE_CHECKED_FIRST.in(EmulatedRelease.of(state.config()));
    if (qosFirst && error == SlurmError.ESLURM_INVALID_QOS) {
      return error;
    }
    Denial groups = groups(job, partition);
    if (groups != null) {
      return groups.error();
    }
    return AllowedAccounts.accountReason(state, partition, job.whose()) == null
        ? error
        : SlurmError.ESLURM_INVALID_ACCOUNT;
  }

  /**
   * True if EnforcePartLimits keeps a job out for its group, account or QOS. slurmctld checks that
   * after size and time, before the partition's state, and does not say which list it was.
   */
  public boolean isBarredByLists(Candidate job, Partition partition) {
    return state.config().enforcePartLimits() != 0
        && limits(job, partition) == null
        && refusalByLists(job, partition) != null;
  }

  /**
   * True if slurmctld finds this only when it comes to select the job's nodes: the access lists,
   * without EnforcePartLimits. Any other denial keeps the job out of the partition's queue.
   */
  public boolean isFoundLate(Denial denial) {
    boolean byGroups = denial.error() == SlurmError.ESLURM_JOB_MISSING_REQUIRED_PARTITION_GROUP;
    return state.config().enforcePartLimits() == 0
        && (denial.isForOthers() || (byGroups && checksGroupsLast()));
  }

  /** True if the partition admits the job, or what excludes it {@link #isFoundLate}. */
  public boolean isQueuedIn(Candidate job, Partition partition) {
    Denial denial = denial(job, partition);
    return denial == null || isFoundLate(denial);
  }

  /** From 23.02, AllowGroups is not among the {@link #limits}. */
  private boolean checksGroupsLast() {
    return keepsOrder && explainsAllowGroups;
  }

  private Denial groups(Candidate job, Partition partition) {
    return checksGroupsLast() && PartitionLimits.isOutsideAllowGroups(job.request(), partition)
        ? new Denial(
            JobReason.PARTITION_CONFIG, SlurmError.ESLURM_JOB_MISSING_REQUIRED_PARTITION_GROUP)
        : null;
  }

  /** Who may come in, how large a job may be and how long. */
  public Denial limits(Candidate job, Partition partition) {
    Tres size = state.totalsOf(partition.name()).tres();
    SlurmError refusal =
        PartitionLimits.refusal(
            sized(job, partition),
            job.superUser(),
            job.timeLimitMinutes(),
            partition,
            size,
            !checksGroupsLast());
    return refusal == null ? null : new Denial(PartitionLimits.reason(refusal), refusal);
  }

  /** Everything that keeps a job out of a partition that exists. */
  public List<Denial> denials(Candidate job, Partition partition) {
    Tres size = state.totalsOf(partition.name()).tres();
    Stream<Denial> limits =
        PartitionLimits.refusals(
                sized(job, partition),
                job.superUser(),
                job.timeLimitMinutes(),
                partition,
                size,
                !checksGroupsLast())
            .map(refusal -> new Denial(PartitionLimits.reason(refusal), refusal));
    return Stream.concat(limits, CHECKS.stream().map(check -> check.of(this, job, partition)))
        .filter(Objects::nonNull)
        .distinct()
        .toList();
  }

  /** The request as the partition's limits count it. */
  private JobRequest sized(Candidate job, Partition partition) {
    JobRequest request = job.request();
    // before, CPUs that MaxMemPerCPU has added counted as asked for
    boolean asked = request.addedCpus() > 0 && state.facts().format().atLeast(Format.V5);
    if (asked) {
      long cpus = Math.max(1, request.minCpus() - request.addedCpus());
      request = request.toBuilder().minCpus(cpus).build();
    }
    if (!job.queued() && takesMinNodes(request, partition) && !enforcesMinNodes(request)) {
      request = request.toBuilder().minNodes(partition.minNodes()).build();
    }
    return request;
  }

  /**
   * True if a job without --nodes is refused, instead of being raised to MinNodes. Clients send the
   * length of a --nodelist as the job's least nodes, which every release enforces.
   */
  private boolean enforcesMinNodes(JobRequest request) {
    return state.config().enforcePartLimits() != 0
        && (request.requiredNodes() != null
            || Behaviour.MIN_NODES_MUST_BE_ASKED_FOR.in(EmulatedRelease.of(state.config())));
  }

  /** True if it names fewer nodes than MinNodes, or none, and may have so many. */
  public boolean takesMinNodes(JobRequest request, Partition partition) {
    long least = partition.minNodes();
    if (request.minNodes() >= least || !state.facts().format().atLeast(Format.V5)) {
      return false;
    }
    // it is raised to the least that any of its partitions wants
    if (request.partitions().stream()
        .flatMap(name -> state.partitions().get(name).stream())
        .anyMatch(other -> other.minNodes() < least)) {
      return false;
    }
    boolean isOpen =
        request.maxNodes() == 0 || RequestFlag.IMPLICIT_MAX_NODES.isIn(request.bitFlags());
    boolean tasksAllow =
        request.taskCount() == NoVal.NO_VAL
            || request.taskCount() >= least
            || !Behaviour.TASKS_MUST_COVER_MIN_NODES.in(EmulatedRelease.of(state.config()));
    return tasksAllow
        && (isOpen || (request.maxNodes() >= least && state.config().enforcePartLimits() == 0));
  }

  private Denial state(Candidate job, Partition partition) {
    JobReason down = PartitionLimits.downReason(partition);
    return down == null ? null : new Denial(down, SlurmError.ESLURM_PARTITION_DOWN);
  }

  /** AccountingRule.THRESHOLDS_BAR_JOBS. */
  private Denial usage(Candidate job, Partition partition) {
    return keepsOrder && UsageThreshold.holds(state, job.whose())
        ? new Denial(JobReason.QOS_USAGE_THRESHOLD, SlurmError.ESLURM_QOS_THRES)
        : null;
  }

  /** Whether the partition gives a job as much memory as it asks for, or gets there by default. */
  public boolean hasMemory(JobRequest asked, Partition partition) {
    JobRequest request = PartitionMemory.withDefault(state, partition, asked);
    return MemoryLimits.within(request, partition, state).isPresent();
  }

  private Denial memory(Candidate job, Partition partition) {
    return hasMemory(job.request(), partition)
        ? null
        : new Denial(JobReason.MAX_MEMORY_PER_LIMIT, SlurmError.ESLURM_INVALID_TASK_MEMORY);
  }

  private Denial accountAndQos(Candidate job, Partition partition) {
    return accountAndQos(job.whose(), partition);
  }

  /** AllowAccounts, AllowQos and their opposites. */
  public Denial accountAndQos(CountedFor whose, Partition partition) {
    JobReason reason = AllowedAccounts.reason(state, partition, whose);
    return reason == null ? null : new Denial(reason, AllowedAccounts.error(reason));
  }

  /** What is said besides of a job that waits; null for nothing. */
  public String text(Denial denial, Candidate job, Partition partition) {
    return switch (denial.reason()) {
      case QOS_NOT_ALLOWED -> AllowedAccounts.qosText(state, partition, job.whose());
      case ACCOUNT_NOT_ALLOWED -> AllowedAccounts.accountText(state, partition, job.whose());
      case PARTITION_CONFIG ->
          explainsAllowGroups
                  && denial.error() == SlurmError.ESLURM_JOB_MISSING_REQUIRED_PARTITION_GROUP
              ? PartitionLimits.allowGroupsText(job.request(), partition)
              : null;
      default -> null;
    };
  }
}
