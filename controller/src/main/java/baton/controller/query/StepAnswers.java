package baton.controller.query;

import baton.controller.fault.Failures;
import baton.controller.model.Allocation;
import baton.controller.model.ClusterState;
import baton.controller.model.HeldGres;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.model.Node;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeName;
import baton.controller.model.NodeResources;
import baton.controller.model.Partition;
import baton.controller.model.Step;
import baton.controller.model.StepRequest;
import baton.controller.model.StepShare;
import baton.controller.model.flag.CpuBindFlag;
import baton.controller.model.job.LaunchState;
import baton.controller.model.resource.GresKind;
import baton.controller.rules.SelectPlugin;
import baton.controller.rules.gres.GresNeed;
import baton.controller.rules.gres.GresRequest;
import baton.controller.rules.gres.StepTres;
import baton.controller.rules.job.ExternalStep;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.node.NodeLists;
import baton.controller.rules.setting.Settings;
import baton.controller.rules.step.StepManagers;
import baton.controller.rules.tres.OtherTres;
import baton.controller.rules.tres.TresText;
import baton.protocol.message.JobStepInfo;
import baton.protocol.message.JobStepInfoResponse;
import baton.protocol.message.NodeTasks;
import baton.protocol.message.StepId;
import baton.protocol.message.StepLayout;
import baton.protocol.message.StepManagerJob;
import baton.protocol.type.HostList;
import baton.protocol.type.JobId;
import baton.protocol.type.Longs;
import baton.protocol.type.NoVal;
import baton.protocol.type.RunLengths;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Steps as {@code squeue -s}, {@code scontrol show step} and sattach see them: those that srun made
 * or waits for, the batch script, and the extern step where jobs have one.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/step_mgr.c.
 */
public final class StepAnswers {
  private static final long BATCH = baton.protocol.type.StepId.BATCH.value();
  private static final long EXTERN = baton.protocol.type.StepId.EXTERN.value();
  private static final int BIND_TO = 0x1e;

  private StepAnswers() {}

  /**
   * The steps of all jobs, or of one.
   *
   * @param jobId NO_VAL for all jobs; 0, which is the array of those that are in none, for all but
   *     tasks of arrays
   * @param stepId NO_VAL for all steps
   * @param failures takes jobs whose steps cannot be shown
   * @return empty if there is no such job; one that the asker may not see has no steps
   */
  public static Optional<JobStepInfoResponse> of(
      ClusterState state, Requester requester, JobId jobId, long stepId, Failures failures) {
    Visibility visibility = new Visibility(state, requester);
    boolean all = jobId.value() == NoVal.NO_VAL;
    boolean found = all || jobId.value() == 0;
    List<JobStepInfo> steps = new ArrayList<>();
    List<StepManagerJob> managed = new ArrayList<>();
    for (Job job : JobAnswers.listed(all ? state.jobs().values() : named(state, jobId))) {
      try {
        found = true;
        if (visibility.showsSteps(job)) {
          if (!all) { // or each squeue -s would ask a node of every job
            StepManagers.of(job).ifPresent(node -> managed.add(managedOn(node, job)));
          }
          for (Step step : steps(state, job)) {
            if (stepId == NoVal.NO_VAL || stepId == step.stepId()) {
              steps.add(info(state, requester, job, step));
            }
          }
        }
      } catch (RuntimeException | StackOverflowError cause) {
        failures.add("showing the steps of job", job.id(), job, cause);
      }
    }
    return found
        ? Optional.of(
            JobStepInfoResponse.builder()
                .stepCount(steps.size())
                .lastUpdate(requester.asOf().getEpochSecond())
                .steps(steps)
                .stepManagerJobs(managed.isEmpty() ? null : managed)
                .build())
        : Optional.empty();
  }

  private static StepManagerJob managedOn(NodeName node, Job job) {
    return StepManagerJob.builder()
        .sluid(job.sluid().value())
        .jobId(job.id())
        .stepManager(node.value())
        .build();
  }

  /** All steps of a job, those that follow from the job alone first. */
  private static List<Step> steps(ClusterState state, Job job) {
    List<Step> steps = new ArrayList<>();
    boolean holds = JobLifecycle.isActive(job);
    if ((!holds && !JobLifecycle.isCompleting(job)) || job.allocation().isEmpty()) {
      return steps;
    }
    if (ExternalStep.isMade(state.config())) {
      steps.add(derived(job, EXTERN, "extern", job.allocation().get(0).nodes()));
    }
    // the script of a heterogeneous job runs in its first component
    boolean has = !HetGroups.isComponent(job) || HetGroups.isLeader(job);
    boolean script = has && job.request().batch() && job.launchState() != LaunchState.ENDED;
    if (script && holds) {
      steps.add(inContainer(job, derived(job, BATCH, "batch", ofScript(job))));
    }
    steps.addAll(state.stepsOf(job.id()));
    return steps;
  }

  /** What a job holds on the node that runs its script, which need not be its first. */
  public static List<NodeAllocation> ofScript(Job job) {
    List<NodeAllocation> held = job.allocation().get(0).nodes();
    return held.stream()
        .filter(share -> share.node().equals(job.batchHost()))
        .findFirst()
        .map(List::of)
        .orElse(held.subList(0, 1));
  }

  private static Step inContainer(Job job, Step script) {
    StepRequest.Builder request = script.request().toBuilder();
    return script.toBuilder()
        .request(
            request
                .container(job.request().container())
                .containerId(job.request().containerId())
                .build())
        .build();
  }

  private static Step derived(Job job, long stepId, String name, List<NodeAllocation> nodes) {
    List<StepShare> shares = new ArrayList<>();
    for (NodeAllocation held : nodes) {
      shares.add(StepShare.builder().node(held.node()).taskIds(Longs.of(shares.size())).build());
    }
    return Step.builder()
        .jobId(job.id())
        .stepId(stepId)
        .request(nothingAsked().build())
        .state(JobState.RUNNING)
        .name(name)
        .startTime(job.startTime())
        .suspendedSeconds(suspendedSeconds(job))
        .shares(shares)
        .taskCount(shares.size())
        .protocolVersion(job.request().submitProtocolVersion())
        .build();
  }

  private static StepRequest.Builder nothingAsked() {
    return StepRequest.builder().cpuFrequencyMin(0).cpuFrequencyMax(0).cpuFrequencyGovernor(0);
  }

  /** All that slurmctld keeps of a pending step's request: srun sends the rest again. */
  private static StepRequest ofClient(StepRequest asked) {
    return nothingAsked()
        .host(asked.host())
        .srunPid(asked.srunPid())
        .submitLine(asked.submitLine())
        .workDir(asked.workDir())
        .standardError(asked.standardError())
        .standardInput(asked.standardInput())
        .standardOutput(asked.standardOutput())
        .build();
  }

  /** For how long a job was suspended, without a suspension that still lasts. */
  private static long suspendedSeconds(Job job) {
    if (job.suspendTime() == null || job.startTime() == null) {
      return 0;
    }
    long passed = job.suspendTime().getEpochSecond() - job.startTime().getEpochSecond();
    return Math.max(0, passed - job.beforeSuspendSeconds());
  }

  private static JobStepInfo info(ClusterState state, Requester requester, Job job, Step step) {
    boolean waits = step.state() == JobState.PENDING;
    StepRequest asked = waits ? ofClient(step.request()) : step.request();
    // the script and the extern step have all of the job, and have asked for nothing
    boolean follows = step.stepId() == BATCH || step.stepId() == EXTERN;
    // a numbered step has inherited at its creation, unless it asked for --gres=none
    boolean settled = waits || follows || step.stepId() < NoVal.NO_VAL - 4;
    StepRequest tres = settled ? asked : StepTres.inForce(job.request(), asked);
    List<NodeName> nodes =
        waits
            ? job.allocation().stream()
                .map(Allocation::nodes)
                .flatMap(List::stream)
                .map(NodeAllocation::node)
                .toList()
            : step.shares().stream().map(StepShare::node).toList();
    return JobStepInfo.builder()
        .arrayJobId(job.arrayJobId() == null ? JobId.of(0) : job.arrayJobId())
        .arrayTaskId(job.arrayTaskId())
        .stepId(
            StepId.builder()
                .sluid(job.sluid().value())
                .jobId(job.id())
                .stepId(step.stepId())
                .stepHetComponent(step.hetComponent())
                .build())
        .userId(job.request().userId())
        .numCpus(step.cpuCount())
        .cpuFrequencyMin(asked.cpuFrequencyMin())
        .cpuFrequencyMax(asked.cpuFrequencyMax())
        .cpuFrequencyGovernor(asked.cpuFrequencyGovernor())
        .numTasks(step.taskCount())
        .taskDistribution(step.taskDistribution())
        .timeLimit(step.timeLimitMinutes())
        .state(step.state().value())
        .srunPid(asked.srunPid())
        .startTime(waits ? 0 : step.startTime().getEpochSecond())
        .runTime(runTime(requester, job, step))
        .cluster(state.config().clusterName())
        .container(asked.container())
        .containerId(asked.containerId())
        .partition(job.partition().value())
        .srunHost(asked.host())
        .nodeList(step.nodeList() == null ? NodeLists.text(state.order(), nodes) : step.nodeList())
        .stepName(step.name())
        .reservedPorts(step.reservedPorts())
        .network(step.network())
        .nodeIndexes(NodeLists.bits(state.order(), nodes))
        .selectPluginId(SelectPlugin.idOf(state.config()))
        .tresAllocated(tres(state, step))
        .startProtocolVersion(step.protocolVersion())
        .cpusPerTres(asked.cpusPerTres())
        .memoryPerTres(asked.memoryPerTres())
        .jobName(job.request().name())
        .workDir(asked.workDir())
        .standardError(asked.standardError())
        .standardInput(asked.standardInput())
        .standardOutput(asked.standardOutput())
        .submitLine(asked.submitLine())
        .tresBind(asked.tresBind())
        .tresFrequency(asked.tresFrequency())
        .tresPerStep(tres.tresPerStep())
        .tresPerNode(tres.tresPerNode())
        .tresPerSocket(tres.tresPerSocket())
        .tresPerTask(tres.tresPerTask())
        .build();
  }

  private static String tres(ClusterState state, Step step) {
    boolean numbered = step.stepId() < NoVal.NO_VAL - 4;
    if (!numbered || step.state() == JobState.PENDING) {
      return null;
    }
    return TresText.ofStep(NodeResources.heldBy(step), OtherTres.of(state.accounting(), step));
  }

  private static long runTime(Requester requester, Job job, Step step) {
    if (step.startTime() == null) {
      return 0;
    }
    boolean suspended = job.state() == JobState.SUSPENDED && job.suspendTime() != null;
    Instant until = suspended ? job.suspendTime() : requester.now();
    long seconds = until.getEpochSecond() - step.startTime().getEpochSecond();
    return Math.max(0, seconds - step.suspendedSeconds());
  }

  /** Where the tasks of a step are; empty if the job has no such step. */
  public static Optional<StepLayout> layout(
      ClusterState state, Job job, long stepId, long hetComponent) {
    return find(state, job, stepId, hetComponent).map(StepAnswers::layout);
  }

  private static Optional<Step> find(ClusterState state, Job job, long stepId, long hetComponent) {
    return steps(state, job).stream()
        .filter(step -> step.stepId() == stepId)
        .filter(step -> hetComponent == NoVal.NO_VAL || step.hetComponent() == hetComponent)
        .findFirst();
  }

  /** Where the tasks of a step are. */
  public static StepLayout layout(Step step) {
    List<NodeTasks> tasks = new ArrayList<>();
    List<String> names = new ArrayList<>();
    for (StepShare share : step.shares()) {
      tasks.add(NodeTasks.builder().taskIds(share.taskIds()).build());
      names.add(share.node().value());
    }
    String nodes = step.nodeList();
    RunLengths cpusPerTask = cpusOfDevices(step);
    return StepLayout.builder()
        .present(1)
        .nodeList(nodes == null ? HostList.of(names).ranged() : nodes)
        .nodeCount(tasks.size())
        .startProtocolVersion(step.protocolVersion())
        .taskCount(step.taskCount())
        .taskDistribution(step.taskDistribution())
        .tasks(tasks)
        .cpusPerTaskValues(cpusPerTask.ints(0))
        .cpusPerTaskRepetitions(cpusPerTask.repetitions())
        .build();
  }

  /**
   * CPUs of a task on each node, where they come with its GPUs. Empty for any other step: slurmd
   * prefers these numbers to srun's own, and binds the tasks by them.
   */
  private static RunLengths cpusOfDevices(Step step) {
    List<GresNeed> needs = GresRequest.of(step.request()).orElse(GresRequest.NONE).needs();
    long each = needs.stream().mapToLong(GresNeed::cpusEach).max().orElse(0);
    RunLengths runs = new RunLengths();
    if (each == 0 || step.cpusPerTask() != 0) {
      return runs;
    }
    for (StepShare share : step.shares()) {
      long gpus =
          share.gres().stream()
              .filter(held -> GresKind.isGpu(held.name()))
              .mapToLong(HeldGres::count)
              .sum();
      runs.add(Math.max(1, gpus * each / Math.max(1, share.taskIds().size())));
    }
    return runs;
  }

  /** The nodes of a step, or of the whole job for NO_VAL; empty if the job has no such step. */
  public static Optional<String> nodes(
      ClusterState state, Job job, long stepId, long hetComponent) {
    if (stepId == NoVal.NO_VAL) {
      return Optional.ofNullable(
          NodeLists.text(
              state.order(),
              job.allocation().get(0).nodes().stream().map(NodeAllocation::node).toList()));
    }
    return layout(state, job, stepId, hetComponent).map(StepLayout::nodeList);
  }

  /**
   * How tasks bind to CPUs when srun does not say: as the job, its nodes, its partition, or the
   * cluster.
   */
  public static long defaultCpuBind(ClusterState state, Job job) {
    int ofJob = job.request().cpuBindType();
    if (ofJob == NoVal.NO_VAL16) {
      ofJob = 0;
    }
    if ((ofJob & BIND_TO) != 0) {
      return ofJob;
    }
    List<Long> ofNodes =
        job.allocation().get(0).nodes().stream()
            .flatMap(share -> state.nodes().get(share.node()).stream())
            .map(Node::definition)
            .map(definition -> definition.cpuBind())
            .filter(bind -> bind != 0)
            .distinct()
            .toList();
    long ofPartition = state.partitions().get(job.partition()).map(Partition::cpuBind).orElse(0L);
    long otherwise = ofPartition == 0 ? Settings.CPU_BIND.in(state.config()) : ofPartition;
    return (ofJob & CpuBindFlag.VERBOSE.bit()) | (ofNodes.size() == 1 ? ofNodes.get(0) : otherwise);
  }

  /** The records that an id stands for, by their own ids. */
  private static Collection<Job> named(ClusterState state, JobId id) {
    if (id.value() == 0) {
      return state.jobs().values().stream().filter(job -> !JobArrays.isPart(job)).toList();
    }
    SortedSet<JobId> records = new TreeSet<>(state.arrays().tasksOf(id));
    records.add(id);
    return records.stream().flatMap(record -> state.jobs().get(record).stream()).toList();
  }
}
