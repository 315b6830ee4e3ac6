package baton.controller.apply.step;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.JobRule;
import baton.controller.apply.change.Reply;
import baton.controller.apply.change.StepRule;
import baton.controller.command.CreateStep;
import baton.controller.model.Allocation;
import baton.controller.model.ClusterConfig;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.model.Node;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeResources;
import baton.controller.model.Partition;
import baton.controller.model.Step;
import baton.controller.model.StepKey;
import baton.controller.model.StepRequest;
import baton.controller.model.StepShare;
import baton.controller.model.flag.SelectTypeParameter;
import baton.controller.model.flag.StepFlag;
import baton.controller.model.flag.TaskDistribution;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.fit.RequiredNodes;
import baton.controller.rules.gres.GresRequest;
import baton.controller.rules.gres.StepGresCheck;
import baton.controller.rules.gres.StepTres;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.step.OpenTaskCount;
import baton.controller.rules.step.StepCpuRules;
import baton.controller.rules.step.StepPlacement;
import baton.controller.rules.step.StepResources;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Longs;
import baton.protocol.type.NoVal;
import baton.protocol.type.StepId;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * srun asks for a step. A step for which there is no room now leaves a record of its srun, which is
 * told to ask again when another step of the job ends.
 */
public final class StepCreation {
  private static final long INTERACTIVE = 0xfffffffaL;

  /** Refusals after which srun waits. */
  private static final Set<SlurmError> WAITS =
      Set.of(
          SlurmError.ESLURM_NODES_BUSY,
          SlurmError.ESLURM_PORTS_BUSY,
          SlurmError.ESLURM_INTERCONNECT_BUSY);

  private StepCreation() {}

  public static Reply create(Change change, CreateStep command) {
    Job job = change.job(command.jobId());
    SlurmError refusal = StepChecks.jobRefuses(change, job, command);
    if (refusal == null && has(command.request(), StepFlag.INTERACTIVE)) {
      return interactive(change, job, command);
    }
    if (refusal == null) {
      refusal = StepChecks.requestIsWrong(change, job, command);
    }
    if (refusal != null) {
      return Reply.rejected(refusal);
    }
    job = Steps.noteRequest(change, job);
    StepResources room =
        new StepResources(job, inTheWay(change, job), change::node, configFor(change, job));
    OpenTaskCount counted =
        change.follows(StepRule.OPEN_TASK_COUNTS_ARE_FILLED)
            ? OpenTaskCount.of(room, command.request())
            : new OpenTaskCount(command.request(), null);
    if (counted.refusal() != null) {
      SlurmError error =
          lacksGres(change, job, room, command.request())
              ? SlurmError.ESLURM_INVALID_GRES
              : counted.refusal();
      return refused(change, job, command, (int) job.nextStepNode(), error);
    }
    StepGresCheck.Checked checked = withGres(change, job, StepChecks.decided(counted.request()));
    if (checked.refusal() != null) {
      return new Reply.Rejected(checked.refusal(), checked.text());
    }
    StepRequest request = withoutChoiceOfNodes(change, job, checked.request());
    StepCpuRules cpus =
        change.follows(StepRule.STEP_CPUS_FOLLOW_THE_RELEASE)
            ? StepCpuRules.of(change.config(), command.request())
            : StepCpuRules.OLDEST;
    StepPlacement.OnNode place =
        StepPlacement.of(room, request, checked.gres(), cpus, KnownNames.of(change));
    SlurmError late = lateRefusal(change, place);
    if (late != null) {
      StepNumbers.take(change, job, request, place.nextNode());
      return new Reply.Accepted(late);
    }
    if (place.refusal() != null) {
      return refused(change, job, command, place.nextNode(), place.refusal());
    }
    ReservedPorts.Assignment ports = ReservedPorts.of(change, request, place.shares());
    if (ports.refusal() != null) {
      return refused(change, job, command, place.nextNode(), ports.refusal());
    }
    return add(change, job, command, request, place, ports);
  }

  /** The refusal of a step that uses up its id, as with slurmctld; null for none. */
  private static SlurmError lateRefusal(Change change, StepPlacement.OnNode place) {
    if (!place.numbered() || !change.follows(StepRule.LAYOUTS_ARE_REFUSED_WITH_AN_ID)) {
      return null;
    }
    if (place.refusal() != null) {
      return WAITS.contains(place.refusal()) ? null : place.refusal();
    }
    // A node without tasks never reports the step's end. slurmctld 22.05 crashes instead.
    return place.shares().stream().anyMatch(share -> share.taskIds().size() == 0)
        ? SlurmError.ESLURM_BAD_TASK_COUNT
        : null;
  }

  /**
   * Whether not even one task could have its GRES. slurmctld checks that before it counts tasks.
   */
  private static boolean lacksGres(Change change, Job job, StepResources room, StepRequest open) {
    StepRequest one = StepChecks.decided(open.toBuilder().taskCount(1).cpuCount(1).build());
    StepGresCheck.Checked checked = withGres(change, job, one);
    SlurmError refusal = checked.refusal();
    if (refusal == null && !checked.gres().isNone()) {
      refusal =
          StepPlacement.of(
                  room,
                  checked.request(),
                  checked.gres(),
                  StepCpuRules.OLDEST,
                  KnownNames.of(change))
              .refusal();
    }
    return refusal == SlurmError.ESLURM_INVALID_GRES;
  }

  private static List<Step> inTheWay(Change change, Job job) {
    boolean withLaunchers = !change.follows(StepRule.LAUNCHERS_LEAVE_NODES_IDLE);
    return change.stepsOf(job.id()).stream()
        .filter(step -> withLaunchers || !has(step.request(), StepFlag.EXTERNAL_LAUNCHER))
        .toList();
  }

  /** What the step asks for of generic resources, and the counts that follow from it. */
  private static StepGresCheck.Checked withGres(Change change, Job job, StepRequest asked) {
    if (!change.follows(JobRule.GRES_ARE_COUNTED)) {
      return new StepGresCheck.Checked(asked, GresRequest.NONE);
    }
    StepRequest inForm = StepTres.inForm(EmulatedRelease.of(change.config()), asked);
    StepRequest inForce = StepTres.inForce(job.request(), inForm);
    if (change.follows(StepRule.STEPS_INHERIT_NO_UNKNOWN_GRES)) {
      inForce = StepTres.withoutZeros(inForce);
    }
    Allocation held = job.allocation().get(0);
    boolean isWhole =
        held.wholeNode() == 1 && change.follows(StepRule.STEPS_MAY_USE_ALL_GRES_OF_WHOLE_NODES);
    Supplier<GresRequest> allowed =
        () -> isWhole ? GresRequest.ofWholeNodes(held) : GresRequest.of(job.request());
    return StepGresCheck.of(change.config(), allowed, inForce);
  }

  /** For a job that began while memory was not given out, it still is not. */
  private static ClusterConfig configFor(Change change, Job job) {
    ClusterConfig config = change.config();
    int parameters = config.selectTypeParameters();
    boolean given =
        job.allocation().get(0).nodes().stream()
            .anyMatch(share -> NodeResources.heldBy(share).memoryMiB() > 0);
    return given
            || !SelectTypeParameter.CR_MEMORY.isIn(parameters)
            || !change.follows(StepRule.UNCOUNTED_MEMORY_LIMITS_NO_STEPS)
        ? config
        : config.toBuilder()
            .selectTypeParameters(parameters & ~SelectTypeParameter.CR_MEMORY.bit())
            .build();
  }

  private static boolean has(StepRequest request, StepFlag flag) {
    return flag.isIn(request.flags());
  }

  /**
   * A step that found nodes and was refused after that has moved the job's round on all the same.
   */
  private static Reply refused(
      Change change, Job job, CreateStep command, int nextNode, SlurmError refusal) {
    StepRequest request = command.request();
    boolean moves = nextNode != job.nextStepNode();
    if (moves) {
      change.put(job.toBuilder().nextStepNode(nextNode));
    }
    boolean listens = request.host() != null && !request.host().isEmpty() && request.port() != 0;
    if (!WAITS.contains(refusal) || !listens) {
      return moves ? new Reply.Accepted(refusal) : Reply.rejected(refusal);
    }
    change.put(
        Step.builder()
            .jobId(job.id())
            .stepId(StepId.PENDING.value())
            .waiter(waiter(change, request))
            .request(request)
            .state(JobState.PENDING)
            .cpuCount(request.taskCount())
            .taskCount(request.taskCount())
            .taskDistribution(TaskDistribution.UNKNOWN)
            .protocolVersion(protocolVersion(change, job, command))
            .lastActive(change.now())
            .build());
    return new Reply.Accepted(refusal);
  }

  /** Nodes that were booted together give out the same process ids. */
  private static long waiter(Change change, StepRequest request) {
    if (request.host() == null || !change.follows(StepRule.WAITERS_ARE_OF_THEIR_HOSTS)) {
      return request.srunPid();
    }
    // host names differ in the low bits of their hash, which process ids fill
    return request.srunPid() ^ Integer.toUnsignedLong(Integer.reverse(request.host().hashCode()));
  }

  private static Reply add(
      Change change,
      Job job,
      CreateStep command,
      StepRequest request,
      StepPlacement.OnNode place,
      ReservedPorts.Assignment ports) {
    Partition partition = change.partition(job.partition());
    long limit = request.timeLimitMinutes();
    boolean limited = limit != NoVal.NO_VAL && limit != NoVal.INFINITE && limit != 0;
    boolean tooLong = limited && partition != null && limit > partition.maxTimeMinutes();
    if (tooLong && change.config().enforcePartLimits() != 0) {
      return Reply.rejected(SlurmError.ESLURM_INVALID_TIME_LIMIT);
    }
    long number = StepNumbers.take(change, job, request, place.nextNode());
    change.removeStep(
        new StepKey(job.id(), StepId.PENDING.value(), NoVal.NO_VAL, waiter(change, request)));
    Step step =
        Step.builder()
            .jobId(job.id())
            .stepId(number)
            .hetComponent(request.hetComponent())
            .request(request)
            .state(JobState.RUNNING)
            .name(orElse(request.name(), job.request().name()))
            .network(orElse(request.network(), job.request().network()))
            .startTime(change.now())
            .timeLimitMinutes(limited ? limit : NoVal.INFINITE)
            .shares(place.shares())
            .nodeList(place.nodeList())
            .taskCount(place.taskCount())
            .taskDistribution(request.taskDistribution())
            .cpusPerTask(place.cpusPerTask())
            .cpuCount(place.cpuCount())
            .memoryForAll(place.memoryForAll())
            .memory(place.memory())
            .protocolVersion(lowest(change, place.shares(), command.protocolVersion()))
            .lastActive(change.now())
            .reservedPorts(ports.text())
            .build();
    change.put(step);
    if (ports.last() != 0) {
      change.put(change.facts().toBuilder().lastReservedPort(ports.last()));
    }
    return new Reply.StepCreated(step);
  }

  private static String orElse(String asked, String ofJob) {
    return asked == null || asked.isEmpty() ? ofJob : asked;
  }

  private static int protocolVersion(Change change, Job job, CreateStep command) {
    List<StepShare> nodes =
        job.allocation().get(0).nodes().stream()
            .map(share -> StepShare.builder().node(share.node()).build())
            .toList();
    return lowest(change, nodes, command.protocolVersion());
  }

  private static int lowest(Change change, List<StepShare> shares, int ofClient) {
    int lowest = ofClient;
    for (StepShare share : shares) {
      Node node = change.node(share.node());
      if (node != null) {
        lowest = Math.min(lowest, NodeLifecycle.protocolVersion(node).orElse(lowest));
      }
    }
    return lowest;
  }

  /** The shell of salloc: one task on the job's first node, beside everything else. */
  private static Reply interactive(Change change, Job job, CreateStep command) {
    StepKey key = StepKey.of(job.id(), INTERACTIVE);
    if (change.step(key) != null) {
      return Reply.rejected(SlurmError.ESLURM_DUPLICATE_STEP_ID);
    }
    Allocation allocation = job.allocation().get(0);
    NodeAllocation first = allocation.nodes().get(0);
    List<StepShare> shares =
        List.of(
            NodeResources.stepShare(first.node(), NodeResources.heldBy(first))
                .taskIds(Longs.of(0))
                .build());
    Step step =
        Step.builder()
            .jobId(job.id())
            .stepId(INTERACTIVE)
            .request(command.request())
            .state(JobState.RUNNING)
            .name("interactive")
            .startTime(job.startTime())
            .shares(shares)
            .nodeList(first.node().value())
            .taskCount(1)
            .protocolVersion(lowest(change, shares, command.protocolVersion()))
            .lastActive(change.now())
            .build();
    change.put(step);
    return new Reply.StepCreated(step);
  }

  /** srun repeats --nodelist for its step, also if the job was to get only some of these nodes. */
  private static StepRequest withoutChoiceOfNodes(Change change, Job job, StepRequest asked) {
    boolean repeats =
        change.follows(StepRule.STEPS_MAY_REPEAT_A_CHOICE_OF_NODES)
            && asked.nodes() != null
            && asked.nodes().equals(RequiredNodes.written(job.request()))
            && TaskDistribution.base(asked.taskDistribution()) != TaskDistribution.ARBITRARY
            && !RequiredNodes.of(job.request()).any().isEmpty();
    return repeats ? asked.toBuilder().nodes(null).build() : asked;
  }
}
