package baton.importer.map;

import baton.controller.model.ClusterConfig;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.model.Node;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeName;
import baton.controller.model.NodeResources;
import baton.controller.model.Step;
import baton.controller.model.StepRequest;
import baton.controller.model.StepShare;
import baton.controller.model.StepUsage;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.flag.StepFlag;
import baton.controller.model.job.LaunchState;
import baton.controller.model.resource.Resources;
import baton.controller.rules.accounting.StepUsages;
import baton.controller.rules.fit.BatchFeatures;
import baton.controller.rules.job.ExternalStep;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.node.NodeLifecycle;
import baton.protocol.message.StepLayout;
import baton.protocol.state.SavedStep;
import baton.protocol.type.BitString;
import baton.protocol.type.Longs;
import baton.protocol.type.NoVal;
import baton.protocol.type.StepId;
import baton.protocol.type.Uid;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Makes a step of what slurmctld saved of it. The batch script and the extern step have no record
 * in the model: they follow from their job.
 */
final class StepImport {
  private static final long ALL_BUT_PER_CPU = Long.MAX_VALUE;

  private final SavedGres gres;
  private final Instant savedAt;

  /**
   * @param savedAt when the state was saved
   */
  StepImport(SavedGres gres, Instant savedAt) {
    this.gres = gres;
    this.savedAt = savedAt;
  }

  /** True for a step that the model keeps a record of. */
  static boolean isKept(SavedStep saved) {
    boolean followsFromJob =
        saved.stepId() == StepId.BATCH.value() || saved.stepId() == StepId.EXTERN.value();
    return !followsFromJob && saved.layout() != null && saved.layout().present() != 0;
  }

  /**
   * The step.
   *
   * @throws Unmappable if it is on nodes that its job does not hold, or contradicts itself
   */
  Step of(Job job, SavedStep saved) {
    StepLayout layout = saved.layout();
    boolean exited = saved.exitCode() != NoVal.NO_VAL;
    return Step.builder()
        .jobId(job.id())
        .stepId(saved.stepId())
        .hetComponent(saved.stepHetComponent())
        .request(request(job, saved))
        .state(state(saved))
        .name(Conversion.TEXT.read(saved.name()))
        .network(Conversion.TEXT.read(saved.network()))
        .startTime(Conversion.TIME.read(saved.startTime()))
        .timeLimitMinutes(saved.timeLimit())
        .shares(shares(job, saved))
        .nodeList(layout.nodeList())
        .taskCount(layout.taskCount())
        .taskDistribution(layout.taskDistribution())
        .cpusPerTask(saved.cpusPerTask())
        .cpuCount(saved.cpuCount())
        .memoryForAll(isMemoryForAll(saved))
        .memory(saved.minMemoryPerNode())
        .protocolVersion(saved.startProtocolVersion())
        .exitedNodes(exited ? saved.exitNodes() : BitString.EMPTY)
        .exitCode(saved.exitCode())
        .usage(usage(saved))
        .requesterUid(Uid.of(NoVal.NO_VAL))
        .suspendedSeconds(saved.totalSuspendTime())
        // its srun may have been heard just then
        .lastActive(savedAt)
        .reservedPorts(Conversion.TEXT.read(saved.reservedPorts()))
        .build();
  }

  /** What it used on the nodes where it has ended; null while there is none. */
  static StepUsage usage(SavedStep saved) {
    return saved.exitCode() == NoVal.NO_VAL ? null : StepUsages.of(saved.accounting());
  }

  /**
   * The job with a node for its script. slurmctld picks that only at the launch with --batch, and
   * in 26.05 for every job whose nodes boot.
   */
  static Job withHost(Job job, Map<NodeName, Node> nodes) {
    if (job.batchHost() != null || job.allocation().isEmpty() || !JobLifecycle.isActive(job)) {
      return job;
    }
    List<NodeName> held =
        job.allocation().get(0).nodes().stream().map(NodeAllocation::node).toList();
    if (job.request().batchFeatures() == null) {
      boolean waits = JobLifecycle.isConfiguring(job) || HetGroups.isComponent(job);
      return waits && !held.isEmpty() ? job.toBuilder().batchHost(held.get(0)).build() : job;
    }
    NodeName host =
        BatchFeatures.host(
            job.request(),
            held,
            name ->
                nodes.containsKey(name) ? NodeLifecycle.activeFeatures(nodes.get(name)) : Set.of());
    return job.toBuilder().batchHost(host).build();
  }

  /** The job with what was heard of the ends of those steps that follow from it. */
  static Job withEnds(Job job, List<SavedStep> saved, ClusterConfig config) {
    if (job.allocation().isEmpty()) {
      return job;
    }
    Job.Builder next = job.toBuilder();
    if (JobLifecycle.isCompleting(job) && find(saved, StepId.BATCH).isPresent()) {
      next.launchState(LaunchState.ACCEPTED); // slurmctld still waited for the script's end
    }
    int nodes = job.allocation().get(0).nodes().size();
    SavedStep extern = find(saved, StepId.EXTERN).orElse(null);
    if (extern == null && JobLifecycle.isCompleting(job) && ExternalStep.isMade(config)) {
      // its end was told, and must not be told again without its usage
      next.externExited(BitString.ofIndices(nodes, IntStream.range(0, nodes).toArray()));
    } else if (extern != null && extern.exitCode() != NoVal.NO_VAL) {
      // a job that has shrunk numbers its nodes otherwise than the step
      boolean fits = extern.exitNodes() != null && extern.exitNodes().size() == nodes;
      next.externExited(fits ? extern.exitNodes() : null).externUsage(usage(extern));
    }
    return next.build();
  }

  private static Optional<SavedStep> find(List<SavedStep> steps, StepId id) {
    return steps.stream().filter(step -> step.stepId() == id.value()).findFirst();
  }

  /** slurmctld notes the job's memory in the place of the step's then, and sets a flag. */
  private static boolean isMemoryForAll(SavedStep saved) {
    return StepFlag.ALL_MEMORY.isIn(saved.flags())
        || (saved.minMemoryPerNode() & ALL_BUT_PER_CPU) == 0;
  }

  private static JobState state(SavedStep saved) {
    try {
      return JobState.of(saved.state() & JobFlag.BASE_STATE);
    } catch (IllegalArgumentException e) {
      throw new Unmappable("has a step in unknown state " + saved.state());
    }
  }

  private static StepRequest request(Job job, SavedStep saved) {
    return StepRequest.builder()
        .stepId(saved.stepId())
        .hetComponent(saved.stepHetComponent())
        .userId(job.request().userId())
        .minNodes(saved.layout().nodeCount())
        .maxNodes(saved.layout().nodeCount())
        .cpuCount(saved.cpuCount())
        .taskCount(saved.layout().taskCount())
        .memory(saved.minMemoryPerNode())
        .timeLimitMinutes(saved.timeLimit())
        .taskDistribution(saved.layout().taskDistribution())
        .port(saved.port())
        .host(Conversion.TEXT.read(saved.host()))
        .srunPid(saved.srunPid())
        .reservedPortCount(saved.reservedPortCount())
        .flags(flags(saved))
        .name(Conversion.TEXT.read(saved.name()))
        .network(Conversion.TEXT.read(saved.network()))
        .container(Conversion.TEXT.read(saved.container()))
        .containerId(Conversion.TEXT.read(saved.containerId()))
        .cpuFrequencyMin(saved.cpuFrequencyMin())
        .cpuFrequencyMax(saved.cpuFrequencyMax())
        .cpuFrequencyGovernor(saved.cpuFrequencyGovernor())
        .cpusPerTres(Conversion.TEXT.read(saved.cpusPerTres()))
        .memoryPerTres(Conversion.TEXT.read(saved.memoryPerTres()))
        .tresBind(Conversion.TEXT.read(saved.tresBind()))
        .tresFrequency(Conversion.TEXT.read(saved.tresFrequency()))
        .tresPerStep(Conversion.TEXT.read(saved.tresPerStep()))
        .tresPerNode(Conversion.TEXT.read(saved.tresPerNode()))
        .tresPerSocket(Conversion.TEXT.read(saved.tresPerSocket()))
        .tresPerTask(Conversion.TEXT.read(saved.tresPerTask()))
        .submitLine(Conversion.TEXT.read(saved.submitLine()))
        .workDir(Conversion.TEXT.read(saved.workDirectory()))
        .standardError(Conversion.TEXT.read(saved.standardError()))
        .standardInput(Conversion.TEXT.read(saved.standardInput()))
        .standardOutput(Conversion.TEXT.read(saved.standardOutput()))
        .build();
  }

  /** An external launcher is saved with all cores of its job, and keeps no other step from them. */
  private static long flags(SavedStep saved) {
    boolean isLauncher = StepFlag.EXTERNAL_LAUNCHER.isIn(saved.flags());
    return isLauncher ? saved.flags() | StepFlag.OVERLAP.bit() : saved.flags();
  }

  /**
   * What it has on each node, in the order of its layout.
   *
   * @throws Unmappable as {@link #of} does
   */
  List<StepShare> shares(Job job, SavedStep saved) {
    StepLayout layout = saved.layout();
    List<NodeName> names = Conversion.nodes(layout.nodeList());
    if (names.size() != layout.tasks().size() || job.allocation().isEmpty()) {
      throw new Unmappable(
          "has step " + saved.stepId() + " with tasks on other nodes than it names");
    }
    List<NodeAllocation> held = job.allocation().get(0).nodes();
    // tasks stand in the order of the layout, CPUs and memory in that of the job's nodes
    int[] places = names.stream().mapToInt(name -> placeOf(name, held)).toArray();
    int[] counting = Arrays.stream(places).sorted().toArray();
    if (Arrays.stream(places).allMatch(place -> place < 0) && !names.isEmpty()) {
      throw new Unmappable(
          "has step " + saved.stepId() + " on " + names.get(0) + ", which it does not hold");
    }
    List<StepShare> shares = new ArrayList<>();
    for (int i = 0; i < names.size(); i++) {
      int place = places[i];
      Longs tasks = layout.tasks().get(i).taskIds();
      if (place < 0) {
        // the job has lost that node, and the step runs on (--no-kill)
        shares.add(NodeResources.stepShare(names.get(i), Resources.NONE).taskIds(tasks).build());
        continue;
      }
      // where a lost node stood among the job's is not saved: most layouts have the same order
      int rank = counting[0] < 0 ? i : Arrays.binarySearch(counting, place);
      boolean counted = saved.memoryAllocated().size() == names.size();
      shares.add(
          NodeResources.stepShare(
                  names.get(i),
                  new Resources(
                      cores(saved, held, place),
                      cpus(job, saved, rank, tasks.size(), held, place),
                      counted ? saved.memoryAllocated().get(rank) : 0))
              .taskIds(tasks)
              .gres(gres.ofStep(saved.gresAllocated(), place, held.get(place)))
              .build());
    }
    return shares;
  }

  private static int placeOf(NodeName node, List<NodeAllocation> held) {
    for (int i = 0; i < held.size(); i++) {
      if (held.get(i).node().equals(node)) {
        return i;
      }
    }
    return -1;
  }

  /** Its cores stand among those of the job's nodes; a step that has none of its own uses all. */
  private static BitString cores(SavedStep saved, List<NodeAllocation> held, int place) {
    BitString ofNode = NodeResources.heldBy(held.get(place)).cores();
    if (saved.cores() == null || saved.cores().size() == 0) {
      return ofNode;
    }
    int first = 0;
    for (NodeAllocation before : held.subList(0, place)) {
      first += NodeResources.heldBy(before).cores().size();
    }
    return saved.cores().part(first, ofNode.size());
  }

  /** Up to 23.02 it is not saved: as many as slurmctld frees at the end of the step. */
  private static int cpus(
      Job job, SavedStep saved, int node, int tasks, List<NodeAllocation> held, int place) {
    int from = 0;
    for (int run = 0; run < saved.cpuAllocationValues().size(); run++) {
      from += (int) Math.min(Integer.MAX_VALUE - from, saved.cpuAllocationRepetitions().get(run));
      if (node < from) {
        return saved.cpuAllocationValues().get(run);
      }
    }
    Resources ofJob = NodeResources.heldBy(held.get(place));
    if (StepFlag.WHOLE.isIn(saved.flags())) {
      return ofJob.cpus();
    }
    long cpus = (long) tasks * Math.max(1, saved.cpusPerTask());
    int threads = Math.max(1, ofJob.cpus() / Math.max(1, ofJob.cores().cardinality()));
    int used = job.request().threadsPerCore();
    if (used != 0 && used < threads) {
      cpus = (cpus + used - 1) / used * threads;
    }
    return (int) Math.min(ofJob.cpus(), cpus);
  }
}
