package baton.controller.apply.submission;

import baton.controller.apply.accounting.JobAssociation;
import baton.controller.apply.change.Change;
import baton.controller.apply.change.FitRule;
import baton.controller.apply.change.JobRule;
import baton.controller.apply.change.NamedNodes;
import baton.controller.apply.change.SubmissionRule;
import baton.controller.model.CountedFor;
import baton.controller.model.JobRequest;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.accounting.QosId;
import baton.controller.model.flag.KillFlag;
import baton.controller.model.flag.PrologFlag;
import baton.controller.model.resource.Counts;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.access.Access;
import baton.controller.rules.access.Permission;
import baton.controller.rules.accounting.JobQos;
import baton.controller.rules.fit.ExtraConstraint;
import baton.controller.rules.fit.RequiredNodes;
import baton.controller.rules.job.GenericResources;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.license.ClusterLicenses;
import baton.controller.rules.partition.JobsPartition;
import baton.controller.rules.partition.PartitionAdmission;
import baton.controller.rules.placement.ArbitraryLayout;
import baton.controller.rules.reservation.ReservationAccess;
import baton.controller.rules.setting.SchedulerParameters;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Behaviour;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Whether a request makes sense, and whether a partition lets it in: slurmctld's checks, in order.
 */
public final class SubmissionCheck {

  /** EnforcePartLimits=ALL. */
  static final int ALL_LIMITS = 1;

  private SubmissionCheck() {}

  /** Checks that need no partition; null if all is well. */
  static SlurmError before(Change change, JobRequest asked) {
    SlurmError refusal =
        FeatureCheck.checksFeaturesFirst(change)
            ? FeatureCheck.constraints(change, Defaults.withNormalFeatures(asked))
            : FeatureCheck.changeableFeatures(change, asked.features(), asked.prefer());
    if (refusal != null) {
      return refusal;
    }
    BitSet tasks = tasks(change, asked);
    if (tasks == null) {
      return SlurmError.ESLURM_INVALID_ARRAY;
    }
    boolean forwards = PrologFlag.X11.isIn(change.config().prologFlags());
    if (asked.x11() != 0 && (asked.batch() || !forwards)) {
      return SlurmError.ESLURM_X11_NOT_AVAIL;
    }
    if (asked.requiredNodes() != null && NamedNodes.hosts(asked.requiredNodes()) == null) {
      return SlurmError.ESLURM_INVALID_NODE_NAME;
    }
    return jobCount(change, Math.max(1, tasks.cardinality()));
  }

  private static SlurmError jobCount(Change change, int more) {
    Release release = EmulatedRelease.of(change.config());
    boolean byRelease = change.follows(SubmissionRule.MAX_JOB_COUNT_FOLLOWS_THE_RELEASE);
    int spare = byRelease && Behaviour.MAX_JOB_COUNT_IS_REACHED.in(release) ? 0 : 1;
    if (change.jobCount() + more <= change.config().maxJobCount() - spare) {
      return null;
    }
    return byRelease && Behaviour.MAX_JOB_COUNT_IS_NAMED.in(release)
        ? SlurmError.ESLURM_MAX_JOB_COUNT
        : SlurmError.EAGAIN;
  }

  /** The tasks of the array that is asked for: empty for a plain job, null if refused. */
  static BitSet tasks(Change change, JobRequest asked) {
    if (asked.arrayIndexes() == null || asked.arrayIndexes().isEmpty()) {
      return new BitSet();
    }
    if (asked.script() == null || change.config().maxArraySize() == 0) {
      return null;
    }
    BitSet tasks = JobArrays.tasks(asked.arrayIndexes(), change.config().maxArraySize());
    long most = SchedulerParameters.MAX_ARRAY_TASKS.in(change.config());
    boolean tooMany = tasks != null && tasks.cardinality() > most;
    return tooMany ? null : tasks;
  }

  /** The request with the counts that follow from others. */
  static JobRequest sized(Change change, JobRequest written) {
    JobRequest asked = NamedNodes.withoutGaps(change, written);
    JobRequest.Builder full = asked.toBuilder();
    boolean mayChoose = Behaviour.NAMED_NODES_ARE_A_CHOICE.in(EmulatedRelease.of(change.config()));
    int named =
        asked.requiredNodes() == null || (mayChoose && asked.minNodes() != NoVal.NO_VAL)
            ? 0
            : NamedNodes.hosts(asked.requiredNodes()).unique().size();
    long minNodes = Math.max(named, asked.minNodes());
    long minCpus = Math.max(named, asked.minCpus());
    int cpusPerTask = asked.cpusPerTask() == NoVal.NO_VAL16 ? 1 : Math.max(1, asked.cpusPerTask());
    long tasks = asked.taskCount();
    if (asked.tasksPerNode() > 0 && tasks == NoVal.NO_VAL) {
      tasks = Counts.kept(asked.tasksPerNode() * minNodes);
    }
    if (!asked.overcommit() && tasks != NoVal.NO_VAL && tasks > minCpus) {
      minCpus = Counts.kept(tasks * cpusPerTask);
    }
    int perNode = Math.max(1, asked.minCpusPerNode());
    if (asked.tasksPerNode() > 0 && !asked.overcommit() && tasks != NoVal.NO_VAL && tasks > 1) {
      perNode = Math.max(perNode, Math.min(0xffff, cpusPerTask * asked.tasksPerNode()));
    }
    return full.minNodes(minNodes)
        .minCpus(minNodes == 0 ? minCpus : Math.max(minCpus, 1))
        .taskCount(tasks)
        .minCpusPerNode(Math.max(perNode, cpusPerTask))
        .build();
  }

  static SlurmError requiredNodes(Change change, JobRequest asked) {
    SlurmError unknown = NamedNodes.known(change, asked.requiredNodes());
    if (unknown != null) {
      return unknown;
    }
    return asked.maxNodes() != 0 && asked.minNodes() > asked.maxNodes()
        ? SlurmError.ESLURM_INVALID_NODE_COUNT
        : null;
  }

  /** Needs the final request, because a partition's MinNodes may exceed the listed nodes. */
  static SlurmError arbitraryList(Change change, JobRequest request) {
    return change.follows(FitRule.ARBITRARY_LISTS_ARE_KEPT)
        ? ArbitraryLayout.refusal(request, change.state())
        : null;
  }

  /**
   * Checks against the partitions; limits bind only where EnforcePartLimits says so.
   *
   * @param queued true for a job that is moved; only a new one is raised to MinNodes
   */
  public static SlurmError admitted(
      Change change,
      Access caller,
      JobRequest request,
      CountedFor whose,
      List<PartitionName> names,
      boolean queued) {
    boolean enforced = change.config().enforcePartLimits() != 0;
    boolean all = change.config().enforcePartLimits() == ALL_LIMITS;
    boolean together = change.follows(SubmissionRule.PARTITIONS_ADMIT_ALIKE);
    // With several partitions one that does not let the job in keeps it waiting there only.
    boolean tolerant =
        !enforced
            && (names.size() > 1
                || (together && request.partitions().stream().distinct().count() > 1));
    boolean hidesError =
        together
            && !all
            && !Behaviour.DENYING_PARTITIONS_GIVE_THE_ERROR.in(EmulatedRelease.of(change.config()));
    List<QosId> choices = enforced ? JobQos.choices(change.state(), request) : List.of();
    SlurmError last = null;
    boolean any = false;
    for (PartitionName name : PartitionChoice.asChecked(change, names)) {
      SlurmError refusal = refusal(change, caller, request, whose, name, queued);
      for (int i = 0; refusal == null && i < choices.size(); i++) {
        refusal =
            refusal(
                change,
                caller,
                request,
                new CountedFor(whose.association(), choices.get(i)),
                name,
                queued);
      }
      if (!together && PartitionAdmission.isForOthers(refusal)) {
        refusal = null;
      }
      if (isBarred(change, refusal) && !tolerant) {
        return any && hidesError ? SlurmError.ESLURM_PARTITION_NOT_AVAIL : refusal;
      }
      if (refusal != null && all) {
        return refusal;
      }
      any |= refusal == null;
      last = refusal == null ? last : refusal;
    }
    if (enforced && !any) {
      return last;
    }
    return WidestLimits.refusal(change, request, whose.qos(), names);
  }

  private static SlurmError refusal(
      Change change,
      Access caller,
      JobRequest request,
      CountedFor whose,
      PartitionName name,
      boolean queued) {
    PartitionAdmission.Candidate job =
        new PartitionAdmission.Candidate(
            request,
            request.timeLimitMinutes(),
            whose,
            caller.may(Permission.USE_ROOT_ONLY_PARTITIONS),
            queued);
    Partition partition =
        JobsPartition.of(change.state(), request, whose.qos(), change.partition(name));
    return new PartitionAdmission(change.state())
        .refusal(job, partition, change.config().enforcePartLimits() != 0);
  }

  /** True if the owner may not come in at all, whatever the job asks for. */
  private static boolean isBarred(Change change, SlurmError refusal) {
    return refusal == SlurmError.ESLURM_ACCESS_DENIED
        || refusal == SlurmError.ESLURM_USER_ID_MISSING
        || (refusal == SlurmError.ESLURM_JOB_MISSING_REQUIRED_PARTITION_GROUP
            && !Behaviour.JOBS_OUTSIDE_ALLOW_GROUPS_MAY_QUEUE.in(
                EmulatedRelease.of(change.config())));
  }

  /**
   * How submissions were refused whose account or QOS partitions do not let in, before that was
   * asked of each partition with all else ({@link SubmissionRule#PARTITIONS_ADMIT_ALIKE}).
   */
  static SlurmError guest(Change change, JobAssociation standing, List<PartitionName> names) {
    int enforced = change.config().enforcePartLimits();
    if (enforced == 0 || change.follows(SubmissionRule.PARTITIONS_ADMIT_ALIKE)) {
      return null;
    }
    CountedFor whose = new CountedFor(standing.association(), standing.qos());
    PartitionAdmission admission = new PartitionAdmission(change.state());
    SlurmError last = null;
    int out = 0;
    for (PartitionName name : names) {
      PartitionAdmission.Denial denial = admission.accountAndQos(whose, change.partition(name));
      out += denial == null ? 0 : 1;
      last = denial == null ? last : denial.error();
    }
    boolean refused = enforced == ALL_LIMITS ? out > 0 : out == names.size();
    return refused ? last : null;
  }

  /** Checks that come once the request has its defaults. */
  static SlurmError completed(Change change, JobRequest request) {
    if (KillFlag.RESERVATION.isIn(request.warnFlags())
        && change.follows(SubmissionRule.YIELDING_JOBS_WANT_PREEMPTION)
        && Behaviour.YIELDING_JOBS_WANT_PREEMPTION.in(EmulatedRelease.of(change.config()))
        && change.config().preemptMode() == 0) {
      return SlurmError.ESLURM_PREEMPTION_REQUIRED;
    }
    return RunnableCheck.mayHaveMemory(change, request)
        ? null
        : SlurmError.ESLURM_INVALID_TASK_MEMORY;
  }

  /** Checks that come once the partitions are known. */
  static SlurmError after(Change change, JobRequest request) {
    if (request.batch() && request.script() == null) {
      return SlurmError.ESLURM_JOB_SCRIPT_MISSING;
    }
    boolean licensed = request.licenses() != null && !request.licenses().isEmpty();
    boolean mayExceed =
        SchedulerParameters.ALLOW_ZERO_LIC.in(change.config())
            && change.follows(SubmissionRule.VALIDATION_MAY_BE_RELAXED);
    if (licensed
        && (!change.follows(JobRule.LICENSES_ARE_COUNTED)
            || ClusterLicenses.asked(change.state(), request.licenses(), !mayExceed).isEmpty())) {
      return SlurmError.ESLURM_INVALID_LICENSES;
    }
    if (SamplingIntervals.areTooLong(change.config(), request)) {
      return SlurmError.ESLURMD_INVALID_ACCT_FREQ;
    }
    return gres(change, request);
  }

  static SlurmError excludedNodes(Change change, JobRequest request) {
    SlurmError unknown = NamedNodes.known(change, request.excludedNodes());
    if (unknown != null) {
      return unknown;
    }
    String mandatory = RequiredNodes.mandatory(change.state(), request);
    if (request.excludedNodes() != null && mandatory != null) {
      Set<String> excluded = new HashSet<>(NamedNodes.hosts(request.excludedNodes()).hosts());
      for (String host : NamedNodes.hosts(mandatory).hosts()) {
        if (excluded.contains(host)) {
          return SlurmError.ESLURM_INVALID_NODE_NAME;
        }
      }
    }
    return null;
  }

  private static SlurmError gres(Change change, JobRequest request) {
    if (change.follows(JobRule.GRES_ARE_COUNTED)) {
      return RequestedGres.check(change, request).refusal();
    }
    boolean asked =
        GenericResources.areAsked(request.tresPerNode())
            || GenericResources.areAsked(request.tresPerJob())
            || GenericResources.areAsked(request.tresPerSocket())
            || GenericResources.areAsked(request.tresPerTask());
    return asked ? SlurmError.ESLURM_INVALID_GRES : null;
  }

  /** Checks that come after the dependency's. */
  static SlurmError last(Change change, JobRequest request) {
    SlurmError refusal =
        FeatureCheck.checksFeaturesFirst(change) ? null : FeatureCheck.constraints(change, request);
    refusal = refusal == null ? extra(change, request.extra()) : refusal;
    if (refusal != null) {
      return refusal;
    }
    boolean placed =
        change.follows(JobRule.SCRIPTS_RUN_BY_FEATURES)
            && request.batchFeatures() != null
            && FeatureCheck.hasValidBatchFeatures(change, request);
    if (request.batchFeatures() != null && !placed) {
      return SlurmError.ESLURM_BATCH_CONSTRAINT;
    }
    return ReservationAccess.refusal(change.state(), request);
  }

  /** Why a job may not have this {@code --extra}; null if it may. */
  public static SlurmError extra(Change change, String extra) {
    boolean isChecked =
        extra != null
            && ExtraConstraint.isEnabled(change.config())
            && change.follows(SubmissionRule.EXTRA_IS_VALIDATED);
    return isChecked && ExtraConstraint.parse(extra).isEmpty()
        ? SlurmError.ESLURM_INVALID_EXTRA
        : null;
  }
}
