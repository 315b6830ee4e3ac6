package baton.controller.query;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.accounting.QosId;
import baton.controller.model.flag.RequestFlag;
import baton.controller.rules.AccountingSettings;
import baton.controller.rules.PriorityPlugin;
import baton.controller.rules.accounting.JobQos;
import baton.controller.rules.fit.Constraints;
import baton.controller.rules.fit.ImplicitNodes;
import baton.controller.rules.fit.PartitionMemory;
import baton.controller.rules.fit.RequiredNodes;
import baton.controller.rules.gres.GpuDefaults;
import baton.controller.rules.job.ExternalStep;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.job.MailAddress;
import baton.controller.rules.node.NodeLists;
import baton.controller.rules.partition.JobsPartition;
import baton.controller.rules.partition.PartitionAdmission;
import baton.controller.rules.partition.ShownSharing;
import baton.controller.rules.partition.TierOrder;
import baton.controller.rules.preemption.PreemptionPolicy;
import baton.controller.rules.priority.Multifactor;
import baton.protocol.message.JobInfo;
import baton.protocol.message.MultiCoreData;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Gid;
import baton.protocol.type.JobId;
import baton.protocol.type.Longs;
import baton.protocol.type.NoVal;
import baton.protocol.type.WireTimes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * One job as {@code squeue} and {@code scontrol show job} of the asker's release see it. What the
 * wire has no word for stays as the record has it by default.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/job_mgr.c, src/common/job_record.c.
 */
public final class JobView {
  private static final int MULTI_CORE_PRESENT = 0xff;
  private static final long SIGNAL_OF_STATUS = 0x7f;

  /** The reasons of a job that a partition keeps out of its queue. */
  private static final Set<JobReason> UNQUEUED =
      Set.of(
          JobReason.PARTITION_CONFIG,
          JobReason.PARTITION_DOWN,
          JobReason.PARTITION_INACTIVE,
          JobReason.PARTITION_NODE_LIMIT,
          JobReason.PARTITION_TIME_LIMIT);

  private final ClusterState state;
  private final Job job;
  private final JobRequest request;
  private final Partition partition;
  private final Requester requester;

  private JobView(ClusterState state, Job job, Requester requester) {
    this.state = state;
    this.job = job;
    this.partition = currentPartition(state, job);
    JobRequest fitted = fitted(state, job);
    this.request =
        isHeldSinceSubmission(job) ? fitted : GpuDefaults.in(state.config(), partition, fitted);
    this.requester = requester;
  }

  /** Each pass of slurmctld leaves a job in its last partition, if none of them queues it. */
  private static Partition currentPartition(ClusterState state, Job job) {
    Partition stored = state.partitions().get(job.partition()).orElse(null);
    if (job.request().partitions().size() < 2
        || !JobLifecycle.isPending(job)
        || job.priority() == 0
        || !UNQUEUED.contains(job.reason())) {
      return stored;
    }
    PartitionAdmission admission = new PartitionAdmission(state);
    PartitionAdmission.Candidate candidate = PartitionAdmission.Candidate.of(state, job);
    List<Partition> all =
        TierOrder.tried(job).stream()
            .flatMap(name -> state.partitions().get(name).stream())
            .sorted(TierOrder.PARTITIONS)
            .toList();
    boolean isQueued =
        all.stream()
            .anyMatch(one -> admission.isQueuedIn(candidate, JobsPartition.of(state, job, one)));
    return isQueued || all.isEmpty() ? stored : all.getLast();
  }

  /**
   * slurmctld applies the GPU defaults when it first selects nodes, which a hold prevents. Only a
   * later hold marks the priority as set by hand, and that mark survives a migration.
   */
  private static boolean isHeldSinceSubmission(Job job) {
    boolean isHeld =
        job.request().priorityAsked() == 0
            || job.reason() == JobReason.HELD_BY_USER
            || job.reason() == JobReason.HELD_BY_ADMIN;
    return job.priority() == 0
        && isHeld
        && !job.prioritySetByAdmin()
        && job.restartCount() == 0
        && job.allocation().isEmpty();
  }

  /**
   * The CPUs that MaxMemPerCPU adds are stored only at the start if a job has several partitions,
   * or if the limit has changed. The same holds for a new default memory. slurmctld shows those of
   * the last partition whose limits and state admit the job.
   */
  private static JobRequest fitted(ClusterState state, Job job) {
    JobRequest asked = job.request();
    Partition last = lastPartition(state, job);
    JobRequest raised = last == null ? asked : PartitionMemory.in(state, last, asked);
    boolean moreCpus =
        raised.cpusPerTask() != asked.cpusPerTask()
            || raised.minCpusPerNode() != asked.minCpusPerNode();
    boolean otherMemory =
        raised.memoryMiB() != asked.memoryMiB() || raised.memoryPerCpu() != asked.memoryPerCpu();
    return (isTried(job) ? moreCpus || otherMemory : moreCpus && asked.partitions().size() > 1)
            && new PartitionAdmission(state).fitsMemory(job, last)
        ? raised
        : asked;
  }

  /** The partition to which a pending job's request is fitted for showing; null for none. */
  private static Partition lastPartition(ClusterState state, Job job) {
    List<PartitionName> names = TierOrder.tried(job);
    if (!JobLifecycle.isPending(job) || names.isEmpty()) {
      return null;
    }
    if (!isTried(job)) {
      return state.partitions().get(job.partition()).orElse(null);
    }
    if (names.size() == 1) {
      return state.partitions().get(names.get(0)).orElse(null);
    }
    List<PartitionName> likeliestFirst = new ArrayList<>(names);
    if (job.reason() == JobReason.ARRAY_TASK_LIMIT) {
      // slurmctld tries no other partition once a start has filled an array's throttle. The record
      // does not say where that task started, and the first is the most likely.
      likeliestFirst.sort(TierOrder.names(state));
    } else {
      Collections.reverse(likeliestFirst);
    }
    // A partition that bars the job leaves the request as the one before has fitted it.
    PartitionAdmission admission = new PartitionAdmission(state);
    return likeliestFirst.stream()
        .flatMap(name -> state.partitions().get(name).stream())
        .filter(partition -> admission.fitsMemory(job, partition))
        .findFirst()
        .orElse(null);
  }

  /** False while slurmctld's schedulers skip a pending job before they look at its partitions. */
  private static boolean isTried(Job job) {
    return job.priority() != 0
        && job.request().dependency() == null
        && job.reason() != JobReason.BEGIN_TIME;
  }

  /** How a job looks to an asker. */
  public static JobInfo of(ClusterState state, Job job, Requester requester) {
    return of(state, job, requester, new LargestNodes(state));
  }

  /** How one job of many looks to an asker. */
  public static JobInfo of(
      ClusterState state, Job job, Requester requester, LargestNodes largestNodes) {
    JobView view = new JobView(state, job, requester);
    JobInfo.Builder info = JobInfo.builder();
    view.identity(info);
    view.standing(info);
    view.reason(info);
    new JobTimes(state.config(), job, view.partition, requester.now()).fill(info);
    info.preemptableTime(WireTimes.seconds(PreemptionPolicy.of(state).shownEligibleTime(job)));
    view.texts(info);
    view.paths(info);
    view.demands(info);
    new JobShape(state, job, view.request, requester, largestNodes).fill(info);
    if (requester.detail()) {
      info.jobResources(
          JobHoldings.used(state, job, JobHoldings.of(state, job, requester.release())));
    } else {
      info.gresDetail(JobInfo.DEFAULT.gresDetail());
    }
    return info.build();
  }

  /**
   * That a job is there, and in which state: for one of whom no more can be told. Programs that
   * wait for a job take it for ended when squeue does not show it.
   */
  public static JobInfo brief(Job job, Requester requester) {
    return JobInfo.builder()
        .jobId(job.id())
        .arrayJobId(job.arrayJobId() == null ? JobId.of(0) : job.arrayJobId())
        .arrayTaskId(job.arrayTaskId())
        .userId(job.request().userId())
        .groupId(job.request().groupId() == null ? Gid.of(0) : job.request().groupId())
        .jobName(job.request().name())
        .partition(job.partition() == null ? null : job.partition().value())
        .jobState(JobLifecycle.shownState(job))
        .stateReason(job.reason().value())
        .showFlags(requester.showFlags())
        .build();
  }

  private void identity(JobInfo.Builder info) {
    info.jobId(job.id())
        .sluid(job.sluid().value())
        .arrayJobId(job.arrayJobId() == null ? JobId.of(0) : job.arrayJobId())
        .arrayTaskId(job.arrayTaskId())
        .arrayTaskString(JobArrays.isUnsplit(job) ? pendingTasks() : null)
        .arrayMaxTasks(job.arrayThrottle())
        .hetJobId(HetGroups.leaderOf(job))
        .hetJobOffset(job.hetOffset())
        .hetJobIdSet(job.hetJobIds())
        .userId(request.userId())
        .groupId(request.groupId() == null ? Gid.of(0) : request.groupId())
        .cluster(state.config().clusterName())
        .jobName(request.name())
        .account(request.account())
        .associationId(job.associationId().value())
        .wckey(request.wckey())
        .allocNode(request.submitHost())
        .allocSid(request.submitSessionId())
        .startProtocolVersion(request.submitProtocolVersion())
        .showFlags(requester.showFlags());
  }

  /** None are left of an array whose pending tasks were cancelled one by one. */
  private String pendingTasks() {
    return job.arrayPendingTasks().cardinality() == 0 ? null : job.arrayPendingTasks().toHex();
  }

  private void standing(JobInfo.Builder info) {
    int batch = 1 + job.batchFailures();
    Longs priorities = priorities();
    info.jobState(JobLifecycle.shownState(job))
        .batchFlag(request.batch() ? batch : 0)
        .restartCount(job.restartCount())
        .priority(job.priority())
        .nice(request.nice())
        .siteFactor(request.siteFactor())
        .exitCode(job.exitCode())
        .derivedExitCode(job.derivedExitCode())
        .batchHost(name(job.batchHost()))
        // a requeued job stores its last run's failed node until it starts again
        .failedNode(
            job.restartCount() > 0 && job.allocation().isEmpty() ? null : name(job.failedNode()))
        .partition(partitionText())
        .priorityArray(priorities)
        .priorityArrayNames(priorities.size() == 0 ? null : askedPartitions())
        .bitFlags(bitFlags())
        .requeue(request.requeue() ? 1 : 0)
        .reboot(request.reboot() ? 1 : 0);
  }

  /** A job that a signal ended; that may be shown as a failed launch. */
  private void reason(JobInfo.Builder info) {
    int signal = (int) (job.exitCode() & SIGNAL_OF_STATUS);
    boolean raised =
        job.state() == JobState.FAILED && job.reason() == JobReason.LAUNCH_FAILURE && signal != 0;
    if (raised && Behaviour.RAISED_SIGNALS_ARE_REASONS.in(requester.release())) {
      info.stateReason(JobReason.RAISED_SIGNAL.value())
          .stateDescription("RaisedSignal:" + signal + "(" + SignalText.of(signal) + ")");
    } else {
      info.stateReason(job.reason().value()).stateDescription(job.stateDescription());
    }
  }

  private long bitFlags() {
    long flags = request.bitFlags();
    if (ImplicitNodes.apply(request, requester.release())) {
      flags |= RequestFlag.IMPLICIT_MAX_NODES.bit();
    }
    if (!request.partitionGiven()) {
      flags |= RequestFlag.PARTITION_ASSIGNED.bit();
    }
    // slurmctld takes every job for dependent until it has looked, which it does not while it is
    // held
    boolean untried = job.priority() == 0 && job.eligibleTime() == null;
    if (JobLifecycle.isPending(job) && (request.dependency() != null || untried)) {
      flags |= RequestFlag.DEPENDENT.bit();
    }
    if (JobLifecycle.isActive(job)) {
      return flags | RequestFlag.WAS_RUNNING.bit();
    }
    // The flag needs a step that outlives its job. With slurmdbd, only the extern step does.
    boolean hadSteps =
        AccountingSettings.isOn(state.config())
            ? ExternalStep.isMade(state.config())
            : request.batch() || job.nextStepId() > 0;
    boolean ran = JobLifecycle.isFinished(job) && !job.allocation().isEmpty();
    return ran && hadSteps ? flags | RequestFlag.USAGE_ADDED_UP.bit() : flags;
  }

  private String partitionText() {
    if (!JobLifecycle.isPending(job)) {
      return job.partition() == null ? null : job.partition().value();
    }
    return askedPartitions();
  }

  private String askedPartitions() {
    return request.partitions().stream().map(PartitionName::value).collect(Collectors.joining(","));
  }

  /** Of a job for several partitions its priority in each; empty where there is only one. */
  private Longs priorities() {
    List<PartitionName> names = request.partitions();
    if (names.size() < 2 || !PriorityPlugin.isMultifactor(state.config())) {
      return Longs.of();
    }
    Multifactor factors = Multifactor.of(state);
    boolean fixed = job.priority() == 0 || job.prioritySetByAdmin() || job.partition() == null;
    ToLongFunction<PartitionName> now =
        name -> factors.priority(job, state.partitions().get(name).orElse(null), requester.now());
    // once it has started its priority stands, and so do the distances between its partitions
    long since =
        fixed || JobLifecycle.isPending(job)
            ? 0
            : now.applyAsLong(job.partition()) - job.priority();
    return Longs.of(
        names.stream()
            .mapToLong(name -> fixed ? job.priority() : Math.max(1, now.applyAsLong(name) - since))
            .toArray());
  }

  private void texts(JobInfo.Builder info) {
    boolean isPending = JobLifecycle.isPending(job);
    info.adminComment(request.adminComment())
        .comment(request.comment())
        .extra(request.extra())
        .network(request.network())
        .mcsLabel(request.mcsLabel())
        .burstBuffer(request.burstBuffer())
        .container(request.container())
        .containerAgain(request.container())
        .containerId(request.containerId())
        .licenses(request.licenses())
        .licensesAllocated(job.allocation().isEmpty() ? null : job.heldLicenses())
        .reservation(request.reservation())
        .dependency(request.dependency())
        .qos(qos(isPending))
        .features(isPending ? request.features() : Constraints.inForce(job))
        .prefer(isPending ? request.prefer() : null)
        .batchFeatures(request.batchFeatures())
        .clusterFeatures(request.clusterFeatures())
        .mailType(request.mailType())
        .mailUser(MailAddress.of(state.config(), request))
        .selinuxContext(request.selinuxContext())
        .cronSpec(request.cronSpecification())
        .cpusPerTres(request.cpusPerTres())
        .memoryPerTres(request.memoryPerTres())
        .tresBind(request.tresBind())
        .tresFrequency(request.tresFrequency())
        .tresPerJob(request.tresPerJob())
        .tresPerNode(request.tresPerNode())
        .tresPerSocket(request.tresPerSocket())
        .tresPerTask(request.tresPerTask())
        .ntasksPerTres(request.tasksPerGpu() == NoVal.NO_VAL16 ? 0 : request.tasksPerGpu());
  }

  /** A pending job may show the text that it asked with, in its own spelling. */
  private String qos(boolean isPending) {
    String asked = request.qos();
    boolean showsAsked = isPending && Behaviour.ASKED_QOS_IS_SHOWN.in(requester.release());
    if ((showsAsked && asked != null && !asked.isEmpty()) || (isPending && JobQos.isList(asked))) {
      return asked;
    }
    String name = JobQos.name(state, job);
    name = name == null && (showsAsked || !job.qosId().equals(QosId.NONE)) ? asked : name;
    // Where QOS exist, slurmctld sends an empty name for a job that has none.
    return name == null && !state.accounting().qos().isEmpty() ? "" : name;
  }

  private void paths(JobInfo.Builder info) {
    info.workDir(request.workDir())
        .standardError(request.standardError())
        .standardInput(request.standardInput())
        .standardOutput(JobArrays.standardOutput(job, requester.release()))
        .submitLine(request.submitLine())
        .command(command());
  }

  /** With its arguments, where they are shown. */
  private String command() {
    if (request.arguments().isEmpty()) {
      return request.command();
    }
    return Behaviour.ARGUMENTS_ARE_SHOWN.in(requester.release())
        ? String.join(" ", request.arguments())
        : request.arguments().get(0);
  }

  private void demands(JobInfo.Builder info) {
    int perTask = request.cpusPerTask() == NoVal.NO_VAL16 ? 1 : request.cpusPerTask();
    info.contiguous(request.contiguous() ? 1 : 0)
        .coreSpec(request.coreSpecialization())
        .cpusPerTask(perTask)
        .minCpusPerNode(request.minCpusPerNode())
        .minTemporaryDisk(request.minTmpDiskMiB())
        .ntasksPerNode(request.tasksPerNode())
        .oomKillStep(request.oomKillStep())
        .cpuFrequencyMin(request.cpuFrequencyMin())
        .cpuFrequencyMax(request.cpuFrequencyMax())
        .cpuFrequencyGovernor(request.cpuFrequencyGovernor())
        .segmentSize(request.segmentSize())
        .requestedSwitches(request.nodeSwitches())
        .waitForSwitches(request.waitForSwitchesSeconds())
        .delayBoot(request.delayBootSeconds())
        .profile(request.profile())
        .scheduledNodeList(job.expectedNodes())
        .requiredNodes(RequiredNodes.written(request))
        .requiredNodeIndexes(NodeLists.bits(state.order(), request.requiredNodes()))
        .excludedNodes(request.excludedNodes())
        .excludedNodeIndexes(NodeLists.bits(state.order(), request.excludedNodes()))
        .multiCore(multiCore());
    shares(info);
  }

  private void shares(JobInfo.Builder info) {
    ShownSharing sharing = ShownSharing.of(state, job);
    info.shared(sharing.shared())
        .oversubscribe(sharing.oversubscribe())
        .exclusive(sharing.exclusive());
  }

  private MultiCoreData multiCore() {
    return MultiCoreData.builder()
        .mark(MULTI_CORE_PRESENT)
        .boardsPerNode(orZero(request.boardsPerNode()))
        .socketsPerBoard(orZero(request.socketsPerBoard()))
        .socketsPerNode(request.socketsPerNode())
        .coresPerSocket(request.coresPerSocket())
        .threadsPerCore(request.threadsPerCore())
        .ntasksPerBoard(orZero(request.tasksPerBoard()))
        .ntasksPerSocket(request.tasksPerSocket())
        .ntasksPerCore(request.tasksPerCore())
        .planeSize(orZero(request.planeSize()))
        .build();
  }

  private static int orZero(int value) {
    return value == NoVal.NO_VAL16 ? 0 : value;
  }

  private static String name(NodeName node) {
    return node == null ? null : node.value();
  }
}
