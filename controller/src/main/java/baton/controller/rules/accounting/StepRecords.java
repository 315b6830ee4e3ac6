package baton.controller.rules.accounting;

import baton.controller.model.Allocation;
import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeName;
import baton.controller.model.NodeResources;
import baton.controller.model.Step;
import baton.controller.model.StepRequest;
import baton.controller.model.StepShare;
import baton.controller.model.StepUsage;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.resource.GresKind;
import baton.controller.model.resource.Tres;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.gres.GresCounts;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.node.NodeLists;
import baton.controller.rules.tres.OtherTres;
import baton.protocol.message.DbdStepComplete;
import baton.protocol.message.DbdStepStart;
import baton.protocol.message.StepId;
import baton.protocol.type.Behaviour;
import baton.protocol.type.NoVal;
import baton.protocol.type.Uid;
import baton.protocol.type.WireTimes;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * What slurmdbd is told of steps; of the batch script and the external step too, which have no
 * record in the state.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/plugins/accounting_storage/slurmdbd,
 * src/slurmctld/step_mgr.c.
 */
public final class StepRecords {
  private static final long EXTERN = baton.protocol.type.StepId.EXTERN.value();
  private static final long BATCH = baton.protocol.type.StepId.BATCH.value();
  private static final long INTERACTIVE = baton.protocol.type.StepId.INTERACTIVE.value();

  private static final Uid NOBODY = Uid.of(NoVal.INFINITE);

  private StepRecords() {}

  /** A step of srun has begun, or its limit has changed. */
  public static DbdStepStart start(ClusterState state, Job job, Step step) {
    StepRequest request = step.request();
    List<NodeName> nodes = step.shares().stream().map(StepShare::node).toList();
    return begun(state, job, step.stepId(), nodes)
        .stepId(id(job, step.stepId(), step.hetComponent()))
        .name(step.name())
        .nodeList(step.nodeList())
        .container(request.container())
        .startTime(WireTimes.seconds(step.startTime()))
        .cpuFrequencyMin(request.cpuFrequencyMin())
        .cpuFrequencyMax(request.cpuFrequencyMax())
        .cpuFrequencyGovernor(request.cpuFrequencyGovernor())
        .workDirectory(request.workDir())
        .standardError(request.standardError())
        .standardInput(request.standardInput())
        .standardOutput(request.standardOutput())
        .submitLine(request.submitLine())
        .taskDistribution(step.taskDistribution())
        .taskCount(step.taskCount())
        .timeLimit(step.timeLimitMinutes())
        .allocatedTres(
            tresText(
                state, step.stepId(), held(state, step), OtherTres.of(state.accounting(), step)))
        .build();
  }

  /**
   * sacct shows mem=0 for a step without memory, except for the extern step, which copies the job.
   */
  private static String tresText(ClusterState state, long stepId, Tres tres, OtherTres others) {
    boolean alwaysMemory = stepId != EXTERN && state.facts().format().atLeast(Format.V5);
    return TresNumbers.ofStep(tres, others, alwaysMemory);
  }

  /** The shell of salloc asks for no CPUs, and has those of the job on its node. */
  private static Tres held(ClusterState state, Step step) {
    boolean isShell = step.stepId() == INTERACTIVE && state.facts().format().atLeast(Format.V5);
    return isShell
        ? Tres.sum(step.shares(), share -> NodeResources.heldBy(share).counted())
        : NodeResources.heldBy(step);
  }

  /** A step of srun has ended. slurmdbd records one without an exit code as cancelled. */
  public static DbdStepComplete complete(ClusterState state, Job job, Step step, Instant now) {
    return ended(state, job, now)
        .stepId(endId(state, job, step))
        .startTime(WireTimes.seconds(step.startTime()))
        .exitCode(step.exitCode())
        .requestUserId(requester(step.requesterUid()))
        .state((int) step.state().value())
        .taskCount(step.taskCount())
        .usage(StepUsages.told(step.usage()))
        .build();
  }

  /** Who cancelled a job or step. sacct would show NO_VAL as a user. */
  static Uid requester(Uid stored) {
    return stored.value() == NoVal.NO_VAL ? NOBODY : stored;
  }

  /** A job's script begins with the job, on one of its nodes. */
  public static DbdStepStart batchStart(ClusterState state, Job job) {
    List<NodeAllocation> held =
        job.allocation().get(0).nodes().stream()
            .filter(share -> share.node().equals(job.batchHost()))
            .toList();
    return derived(state, job, BATCH, "batch", held).container(job.request().container()).build();
  }

  /** Its end, which never tells what the whole job consumed. */
  public static DbdStepComplete batchComplete(
      ClusterState state, Job job, long waitStatus, StepUsage usage, Instant now) {
    return ended(state, job, now)
        .allocatedJobTres(null)
        .stepId(id(job, BATCH, NoVal.NO_VAL))
        .startTime(WireTimes.seconds(job.startTime()))
        .exitCode(waitStatus)
        .state((int) (JobState.RUNNING.value() | JobFlag.COMPLETING.bit()))
        .taskCount(1)
        .usage(StepUsages.told(usage))
        .build();
  }

  /** The step that holds what users start on the job's nodes from outside. */
  public static DbdStepStart externStart(ClusterState state, Job job) {
    return derived(state, job, EXTERN, "extern", job.allocation().get(0).nodes()).build();
  }

  /** Its end, on all nodes. */
  public static DbdStepComplete externComplete(
      ClusterState state, Job job, long waitStatus, StepUsage usage, Instant now) {
    return ended(state, job, now)
        .stepId(id(job, EXTERN, NoVal.NO_VAL))
        .startTime(WireTimes.seconds(job.startTime()))
        .exitCode(waitStatus)
        .state((int) JobState.RUNNING.value())
        .taskCount(job.allocation().get(0).nodes().size())
        .usage(StepUsages.told(usage))
        .build();
  }

  private static DbdStepStart.Builder derived(
      ClusterState state, Job job, long stepId, String name, List<NodeAllocation> held) {
    List<NodeName> nodes = held.stream().map(NodeAllocation::node).toList();
    Tres tres = NodeResources.heldBy(Allocation.builder().nodes(held).build());
    Map<GresKind, Long> gres = GresCounts.held(held.stream().map(NodeAllocation::gres).toList());
    return begun(state, job, stepId, nodes)
        .name(name)
        .nodeList(NodeLists.ofJob(state, job, nodes))
        .startTime(WireTimes.seconds(job.startTime()))
        .cpuFrequencyMin(0)
        .cpuFrequencyMax(0)
        .cpuFrequencyGovernor(0)
        .timeLimit(NoVal.INFINITE)
        .taskCount(nodes.size())
        .allocatedTres(tresText(state, stepId, tres, OtherTres.of(state.accounting(), gres)));
  }

  private static DbdStepStart.Builder begun(
      ClusterState state, Job job, long stepId, List<NodeName> nodes) {
    return DbdStepStart.builder()
        .stepId(id(job, stepId, NoVal.NO_VAL))
        .databaseIndex(recordIndex(state, job))
        .associationId(job.associationId().value())
        .jobSubmitTime(WireTimes.seconds(JobRecords.submitted(job)))
        .nodeIndexes(ClusterRecords.indexes(state, nodes))
        .nodeCount(nodes.size());
  }

  /** Once the job has ended it may be the last step that tells what the job consumed. */
  private static DbdStepComplete.Builder ended(ClusterState state, Job job, Instant now) {
    boolean whole = JobLifecycle.isFinished(job) && job.consumedJoules() != NoVal.NO_VAL64;
    return DbdStepComplete.builder()
        .allocatedJobTres(whole ? JobRecords.held(state, job) : null)
        .databaseIndex(recordIndex(state, job))
        .associationId(job.associationId().value())
        .jobSubmitTime(WireTimes.seconds(JobRecords.submitted(job)))
        .requestUserId(NOBODY)
        .endTime(now.getEpochSecond());
  }

  private static long recordIndex(ClusterState state, Job job) {
    boolean isFirst =
        job.resizeTime() != null
            && !job.sluid().isNone()
            && state.facts().format().atLeast(Format.V5)
            && Behaviour.STEPS_STAY_IN_THE_FIRST_RECORD.in(EmulatedRelease.of(state.config()));
    return isFirst ? job.sluid().value() : JobRecords.index(state, job);
  }

  /** slurmdbd 26.05 finds a step by this SLUID, and a resized job has a record of another. */
  private static StepId endId(ClusterState state, Job job, Step step) {
    StepId id = id(job, step.stepId(), step.hetComponent());
    boolean isOfLaterRecord =
        job.resizeTime() != null
            && step.startTime() != null
            && !step.startTime().isBefore(job.resizeTime())
            && !job.sluid().isNone()
            && state.facts().format().atLeast(Format.V5);
    return isOfLaterRecord ? id.toBuilder().sluid(recordIndex(state, job)).build() : id;
  }

  private static StepId id(Job job, long stepId, long hetComponent) {
    return StepId.builder()
        .sluid(job.sluid().value())
        .jobId(job.id())
        .stepId(stepId)
        .stepHetComponent(hetComponent)
        .build();
  }
}
