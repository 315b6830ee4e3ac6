package baton.importer.map;

import baton.controller.fault.Failures;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeResources;
import baton.controller.model.Step;
import baton.controller.model.StepKey;
import baton.controller.model.StepRequest;
import baton.controller.model.StepShare;
import baton.controller.model.flag.PrologFlag;
import baton.controller.model.flag.StepFlag;
import baton.controller.model.job.LaunchState;
import baton.controller.model.resource.Resources;
import baton.controller.model.resource.Tres;
import baton.controller.query.StepAnswers;
import baton.controller.query.WireGres;
import baton.controller.rules.SelectPlugin;
import baton.controller.rules.accounting.StepUsages;
import baton.controller.rules.gres.StepTres;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.job.LaunchLifecycle;
import baton.controller.rules.node.NodeCapacity;
import baton.controller.rules.tres.OtherTres;
import baton.controller.rules.tres.TresText;
import baton.protocol.message.NodeTasks;
import baton.protocol.message.StepLayout;
import baton.protocol.state.SavedStep;
import baton.protocol.type.Behaviour;
import baton.protocol.type.BitString;
import baton.protocol.type.HostList;
import baton.protocol.type.Longs;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import baton.protocol.type.RunLengths;
import baton.protocol.type.StepId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The steps of a job that runs: those that were saved and are still there, with what changed, then
 * those that came since. The batch script and the extern step follow from their job.
 */
final class StepExport {
  private static final long NO_SWITCH = 100;
  private static final long UNCOUNTED = StepFlag.OVERLAP.bit() | StepFlag.EXTERNAL_LAUNCHER.bit();

  private static final FactTable<SavedStep, SavedStep.Builder, Step, Step.Builder> TABLE =
      new FactTable<SavedStep, SavedStep.Builder, Step, Step.Builder>()
          .add(
              SavedStep::timeLimit,
              SavedStep.Builder::timeLimit,
              Step::timeLimitMinutes,
              Step.Builder::timeLimitMinutes)
          .add(
              SavedStep::totalSuspendTime,
              SavedStep.Builder::totalSuspendTime,
              Step::suspendedSeconds,
              Step.Builder::suspendedSeconds)
          .add(
              saved -> saved.exitCode() == NoVal.NO_VAL ? BitString.EMPTY : saved.exitNodes(),
              SavedStep.Builder::exitNodes,
              Step::exitedNodes,
              Step.Builder::exitedNodes)
          .add(
              SavedStep::exitCode,
              SavedStep.Builder::exitCode,
              Step::exitCode,
              Step.Builder::exitCode)
          .add(
              StepImport::usage,
              (saved, usage) -> saved.accounting(StepUsages.told(usage)),
              Step::usage,
              Step.Builder::usage);

  private final ClusterState state;
  private final Release release;
  private final SavedTresIds tres;
  private final Failures failures;
  private final StepImport mapper;

  /**
   * @param failures is told of steps that are not written whole
   */
  StepExport(ClusterState state, Release release, SavedTresIds tres, Failures failures) {
    this.state = state;
    this.release = release;
    this.tres = tres;
    this.failures = failures;
    this.mapper = new StepImport(new SavedGres(state.config()), state.facts().now());
  }

  /**
   * The steps that slurmctld is to know.
   *
   * @param was those that were saved of the same run of the job
   */
  List<SavedStep> of(Job now, List<SavedStep> was) {
    List<SavedStep> steps = new ArrayList<>();
    boolean active = JobLifecycle.isActive(now);
    if (now.allocation().isEmpty() || !(active || JobLifecycle.isCompleting(now))) {
      return steps;
    }
    Map<StepKey, Step> known = new HashMap<>();
    for (Step step : state.stepsOf(now.id())) {
      // srun asks again for one that waits
      if (step.state() != JobState.PENDING) {
        known.put(StepKey.of(step), step);
      }
    }
    // slurmctld drops the end of a script that it has no step for
    boolean script =
        HetGroups.hasScript(now)
            && (active ? now.launchState() != LaunchState.ENDED : LaunchLifecycle.awaitsEnd(now));
    // slurmctld would tell its end once more, over the record that has its usage
    boolean externIsOver = !active && hasExternEnded(now);
    boolean extern = PrologFlag.CONTAIN.isIn(state.config().prologFlags()) && !externIsOver;
    for (SavedStep saved : was) {
      if (saved.stepId() == StepId.BATCH.value()) {
        if (script) {
          steps.add(saved);
        }
        script = false;
      } else if (saved.stepId() == StepId.EXTERN.value()) {
        if (!externIsOver) {
          steps.add(withEnds(now, saved));
        }
        extern = false;
      } else {
        Step step =
            known.remove(new StepKey(now.id(), saved.stepId(), saved.stepHetComponent(), 0));
        if (step != null) {
          steps.add(orElse(step, "changes of step ", () -> update(now, step, saved), saved));
        }
      }
    }
    List<NodeAllocation> held = now.allocation().get(0).nodes();
    if (extern) {
      steps.add(withEnds(now, derived(now, StepId.EXTERN, "extern", held)));
    }
    if (script) {
      steps.add(derived(now, StepId.BATCH, "batch", StepAnswers.ofScript(now)));
    }
    for (Step step : state.stepsOf(now.id())) {
      if (known.containsKey(StepKey.of(step))) {
        SavedStep bare = made(now, step);
        steps.add(orElse(step, "resources of step ", () -> withResources(now, step, bare), bare));
      }
    }
    return steps;
  }

  /** slurmctld counts a step's time from the job's last suspension or resumption, and adds this. */
  static SavedStep paused(Job job, SavedStep step) {
    boolean isWholeRun =
        step.stepId() == StepId.BATCH.value() || step.stepId() == StepId.EXTERN.value();
    long before =
        isWholeRun
            ? job.beforeSuspendSeconds()
            : Conversion.TIME.write(job.suspendTime()) - step.startTime() - step.totalSuspendTime();
    return step.toBuilder().preSuspendTime(Math.max(0, before)).build();
  }

  private static boolean hasExternEnded(Job job) {
    return job.externExited() != null
        && job.externExited().cardinality() >= job.externExited().size();
  }

  /** The extern step with the nodes that have ended it, and what it used there. */
  private static SavedStep withEnds(Job job, SavedStep extern) {
    BitString exited = job.externExited();
    // a job that has shrunk numbers its nodes otherwise than the step
    if (exited == null
        || !JobLifecycle.isCompleting(job)
        || exited.size() != extern.layout().nodeCount()
        || hasExternEnded(job)) {
      return extern;
    }
    SavedStep.Builder saved =
        extern.toBuilder()
            .exitCode(extern.exitCode() == NoVal.NO_VAL ? 0 : extern.exitCode())
            .exitNodes(exited);
    if (!Objects.equals(job.externUsage(), StepImport.usage(extern))) {
      saved.accounting(StepUsages.told(job.externUsage()));
    }
    return saved.build();
  }

  /**
   * Those whose resources slurmctld gives back to the job when they end. What another one was saved
   * as using would stay in use, and later steps would wait for it until the job ends.
   */
  List<Step> counted(Job job) {
    return counted(state, job);
  }

  /** The same, with as many CPUs as slurmctld takes off their job's when they end. */
  List<Step> asFreed(Job job) {
    if (!Behaviour.STEPS_FREE_WHOLE_CORES.in(release)) {
      return counted(job);
    }
    return counted(job).stream()
        .map(step ->
            step.toBuilder()
                .shares(step.shares().stream().map(share -> inCores(job, share)).toList())
                .build())
        .toList();
  }

  private StepShare inCores(Job job, StepShare share) {
    long threads =
        state
            .nodes()
            .get(share.node())
            .map(node -> NodeCapacity.cpusOfCore(node.definition()))
            .orElse(1);
    if (share.cpuCount() % threads == 0) {
      return share;
    }
    long held =
        job.allocation().stream()
            .flatMap(allocation -> allocation.nodes().stream())
            .filter(one -> one.node().equals(share.node()))
            .mapToLong(NodeAllocation::cpuCount)
            .sum();
    long rounded = Math.min(held, (share.cpuCount() + threads - 1) / threads * threads);
    return share.toBuilder().cpuCount(Math.max(share.cpuCount(), rounded)).build();
  }

  static List<Step> counted(ClusterState state, Job job) {
    return state.stepsOf(job.id()).stream()
        .filter(step -> step.stepId() != StepId.INTERACTIVE.value())
        .filter(step -> (step.request().flags() & UNCOUNTED) == 0)
        .toList();
  }

  /** slurmctld ends a step that it is not told of. */
  private SavedStep orElse(Step step, String part, Supplier<SavedStep> whole, SavedStep rest) {
    try {
      return whole.get();
    } catch (RuntimeException | StackOverflowError thrown) {
      failures.add(JobExport.WITHOUT + part + step.stepId(), step.jobId(), step, thrown);
      return rest;
    }
  }

  private SavedStep update(Job job, Step now, SavedStep was) {
    SavedStep.Builder saved = was.toBuilder();
    TABLE.update(now, was, saved);
    BitString cores = cores(job, now);
    if (was.cores() != null && was.cores().size() != cores.size()) {
      saved.cores(cores); // the job has other nodes
    }
    int nodes = job.allocation().isEmpty() ? 0 : job.allocation().get(0).nodes().size();
    if (nodes > 0 && was.gresAllocated().stream().anyMatch(one -> one.nodeCount() != nodes)) {
      saved.gresAllocated(WireGres.ofStep(job.allocation().get(0), now));
    }
    if (Behaviour.STEPS_SAVE_CPUS.in(release) && was.cpuAllocationValues().size() == 0) {
      cpus(now, saved);
    }
    if (isMisread(job, now, was)) {
      cpus(now, saved);
      if (was.cores() != null && was.cores().size() > 0) {
        saved.cores(cores);
      }
      if (!was.memoryAllocated().isEmpty()) {
        saved.memoryAllocated(memory(now));
      }
      if (!was.gresAllocated().isEmpty()) {
        saved.gresAllocated(WireGres.ofStep(job.allocation().get(0), now));
      }
    }
    return saved.build();
  }

  /** True if its record says something else where the job's nodes stand as they do now. */
  private boolean isMisread(Job job, Step now, SavedStep was) {
    try {
      return !mapper.shares(job, was).equals(now.shares());
    } catch (Unmappable e) {
      return false; // it names a node that the job has lost: no order makes that right
    }
  }

  /** What it has of its nodes in the table's order, which need not be that of its layout. */
  private Stream<Resources> held(Step step) {
    return step.shares().stream()
        .sorted(Comparator.comparingInt(share -> state.order().indexOf(share.node())))
        .map(NodeResources::heldBy);
  }

  private Longs memory(Step step) {
    return Longs.copyOf(held(step).map(Resources::memoryMiB).toList());
  }

  private void cpus(Step step, SavedStep.Builder saved) {
    RunLengths cpus = new RunLengths();
    held(step).forEachOrdered(share -> cpus.add(share.cpus()));
    saved.cpuAllocationValues(cpus.ints(0)).cpuAllocationRepetitions(cpus.repetitions());
  }

  /** A step without record in the model: a task on each of its nodes. */
  private SavedStep derived(Job job, StepId id, String name, List<NodeAllocation> nodes) {
    List<NodeTasks> tasks = new ArrayList<>();
    for (NodeAllocation ignored : nodes) {
      tasks.add(NodeTasks.builder().taskIds(Longs.of(tasks.size())).build());
    }
    Tres held = Tres.sum(nodes, share -> NodeResources.heldBy(share).counted());
    int version = job.request().submitProtocolVersion();
    return SavedStep.builder()
        .stepId(id.value())
        .state((int) JobState.RUNNING.value())
        .startProtocolVersion(version)
        .timeLimit(NoVal.INFINITE)
        .cpuFrequencyMin(0)
        .cpuFrequencyMax(0)
        .cpuFrequencyGovernor(0)
        .startTime(Conversion.TIME.write(job.startTime()))
        .preSuspendTime(job.beforeSuspendSeconds())
        .name(name)
        .layout(
            StepLayout.builder()
                .present(1)
                .nodeList(HostList.of(nodes.stream().map(n -> n.node().value()).toList()).ranged())
                .nodeCount(nodes.size())
                .startProtocolVersion(version)
                .taskCount(nodes.size())
                .tasks(tasks)
                .build())
        .selectPluginId(SelectPlugin.idOf(state.config()))
        .tresAllocated(tres.of(held, OtherTres.NONE))
        .build();
  }

  /** slurmctld gives the ports of a step to others unless it finds their number too. */
  private static int portCount(Step step) {
    return step.reservedPorts() == null
        ? 0
        : Conversion.nodes("p[" + step.reservedPorts() + "]").size();
  }

  private SavedStep made(Job job, Step step) {
    StepRequest asked = StepTres.inForce(job.request(), step.request());
    boolean switched = Behaviour.STEPS_SAVE_A_SWITCH.in(release);
    SavedStep.Builder saved =
        SavedStep.builder()
            .stepId(step.stepId())
            .stepHetComponent(step.hetComponent())
            .srunPid(asked.srunPid())
            .port(asked.port())
            .cpusPerTask(step.cpusPerTask())
            .container(asked.container())
            .containerId(asked.containerId())
            .state((int) step.state().value())
            .startProtocolVersion(step.protocolVersion())
            .flags(step.memoryForAll() ? asked.flags() | StepFlag.ALL_MEMORY.bit() : asked.flags())
            .cpuCount(step.cpuCount())
            .minMemoryPerNode(step.memory())
            .exitCode(step.exitCode())
            .exitNodes(step.exitCode() == NoVal.NO_VAL ? null : step.exitedNodes())
            .accounting(StepUsages.told(step.usage()))
            .cores(cores(job, step))
            .timeLimit(step.timeLimitMinutes())
            .cpuFrequencyMin(asked.cpuFrequencyMin())
            .cpuFrequencyMax(asked.cpuFrequencyMax())
            .cpuFrequencyGovernor(asked.cpuFrequencyGovernor())
            .startTime(Conversion.TIME.write(step.startTime()))
            .totalSuspendTime(step.suspendedSeconds())
            .host(asked.host())
            .reservedPorts(step.reservedPorts())
            .reservedPortCount(portCount(step))
            .name(step.name())
            .network(step.network())
            .layout(StepAnswers.layout(step))
            .hasSwitch(switched ? 1 : 0)
            .switchPluginId(switched ? NO_SWITCH : 0)
            .selectPluginId(SelectPlugin.idOf(state.config()))
            .memoryAllocated(memory(step));
    asked(asked, saved);
    cpus(step, saved);
    return saved.build();
  }

  /** With what is counted of it, and its generic resources. */
  private SavedStep withResources(Job job, Step step, SavedStep saved) {
    Tres held = NodeResources.heldBy(step);
    OtherTres others = OtherTres.of(state.accounting(), step);
    SavedStep.Builder counted =
        saved.toBuilder()
            .tresAllocated(tres.of(held, others))
            .tresAllocatedFormatted(TresText.ofStep(held, others));
    if (step.stepId() == StepId.INTERACTIVE.value()) {
      // its node gives it the devices of the job
      return counted.build();
    }
    return counted
        .gresRequested(GresExport.requested(job, step))
        .gresAllocated(WireGres.ofStep(job.allocation().get(0), step))
        .build();
  }

  private static void asked(StepRequest asked, SavedStep.Builder saved) {
    saved
        .cpusPerTres(asked.cpusPerTres())
        .memoryPerTres(asked.memoryPerTres())
        .workDirectory(asked.workDir())
        .standardInput(asked.standardInput())
        .standardError(asked.standardError())
        .standardOutput(asked.standardOutput())
        .submitLine(asked.submitLine())
        .tresBind(asked.tresBind())
        .tresFrequency(asked.tresFrequency())
        .tresPerStep(asked.tresPerStep())
        .tresPerNode(asked.tresPerNode())
        .tresPerSocket(asked.tresPerSocket())
        .tresPerTask(asked.tresPerTask());
  }

  /** Its cores among those of all nodes of the job. */
  private BitString cores(Job job, Step step) {
    List<BitString> cores = new ArrayList<>();
    for (NodeAllocation held : job.allocation().get(0).nodes()) {
      int size = AllocationExport.coreCount(state, held);
      Resources used = Resources.NONE;
      for (StepShare share : step.shares()) {
        used = share.node().equals(held.node()) ? used.plus(NodeResources.heldBy(share)) : used;
      }
      cores.add(used.cores().part(0, size));
    }
    return BitString.joined(cores);
  }
}
