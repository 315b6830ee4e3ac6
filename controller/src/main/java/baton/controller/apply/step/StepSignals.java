package baton.controller.apply.step;

import static baton.controller.model.job.SignalNumbers.SIGKILL;

import baton.controller.apply.change.AccountingRule;
import baton.controller.apply.change.Change;
import baton.controller.apply.change.Effects;
import baton.controller.apply.change.Reply;
import baton.controller.apply.change.StepRule;
import baton.controller.command.SignalJob;
import baton.controller.model.Effect;
import baton.controller.model.EffectKind;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.model.Node;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeName;
import baton.controller.model.Step;
import baton.controller.model.StepKey;
import baton.controller.model.StepShare;
import baton.controller.model.flag.KillFlag;
import baton.controller.model.flag.StepFlag;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.access.Permission;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.setting.SchedulerParameters;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Behaviour;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import baton.protocol.type.StepId;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/**
 * What the nodes and the srun of a step are told: signals, that it is over, that srun may ask
 * again.
 *
 * <p>Source of the behaviour: 22.05 src/slurmctld/step_mgr.c, srun_comm.c.
 */
public final class StepSignals {

  private static final long OUT_OF_MEMORY_STATUS = 253;

  private StepSignals() {}

  /** scancel JOB.STEP. */
  public static Reply signal(Change change, SignalJob command) {
    Job job = change.job(command.jobId());
    if (job == null) {
      return Reply.rejected(SlurmError.ESLURM_INVALID_JOB_ID);
    }
    if (!change.access(command.caller()).may(Permission.SIGNAL_STEP, job)) {
      return Reply.rejected(
          Behaviour.STEPS_ARE_SIGNALLED_LIKE_JOBS.in(EmulatedRelease.of(change.config()))
              ? SlurmError.ESLURM_ACCESS_DENIED
              : SlurmError.ESLURM_USER_ID_MISSING);
    }
    if (JobLifecycle.isFinished(job)) {
      return Reply.rejected(SlurmError.ESLURM_ALREADY_DONE);
    }
    if (!JobLifecycle.isRunning(job)) {
      return Reply.rejected(SlurmError.ESLURM_TRANSITION_STATE_NO_UPDATE);
    }
    boolean all = KillFlag.FULL_JOB.isIn(command.flags());
    boolean found = false;
    for (Step step : change.stepsOf(job.id())) {
      boolean meant = all || step.stepId() == command.stepId();
      if (meant && step.state() != JobState.PENDING) {
        found = true;
        signal(change, command, step);
      }
    }
    if (!found && isImplied(job, command.stepId())) {
      signalImplied(change, command, job);
      found = true;
    } else if (!found && job.hasStepManager()) {
      ManagerNotices.signal(change, job, command);
      found = true;
    }
    return found ? Reply.ACCEPTED : Reply.rejected(SlurmError.ESLURM_INVALID_JOB_ID);
  }

  private static void signal(Change change, SignalJob command, Step step) {
    Step.Builder next = step.toBuilder();
    if (KillFlag.OUT_OF_MEMORY.isIn(command.flags())) {
      next.exitCode(OUT_OF_MEMORY_STATUS);
    }
    if (command.signal() == SIGKILL) {
      // srun answers the notice with a kill of its own
      if (step.requesterUid().value() == NoVal.NO_VAL
          || !change.follows(AccountingRule.RECORDS_NAME_WHO_CANCELLED)) {
        next.requesterUid(command.caller().uid());
      }
      tell(change, step, EffectKind.CLIENT_JOB_COMPLETE, 0);
    }
    if (KillFlag.NO_SIGNAL_FAILURE.isIn(command.flags())
        && change.follows(StepRule.ABORTS_MAY_SUCCEED)) {
      long flags = step.request().flags() | StepFlag.NO_SIGNAL_FAILURE.bit();
      next.request(step.request().toBuilder().flags(flags).build());
    }
    change.put(next.build());
    owe(change, next.build(), EffectKind.SIGNAL_JOB, command.signal());
  }

  /** The batch script and the extern step have no record. */
  private static boolean isImplied(Job job, long stepId) {
    return (stepId == StepId.BATCH.value() && job.request().batch())
        || (stepId == StepId.EXTERN.value() && !job.allocation().isEmpty());
  }

  private static void signalImplied(Change change, SignalJob command, Job job) {
    List<NodeName> all =
        job.allocation().get(0).nodes().stream().map(NodeAllocation::node).toList();
    boolean batch = command.stepId() == StepId.BATCH.value();
    Effect.Builder signal = Effect.builder().stepId(command.stepId()).signal(command.signal());
    Effects.oweSignal(change, job, batch ? List.of(job.batchHost()) : all, signal);
  }

  /** Owes something to each node of a step. */
  static void owe(Change change, Step step, EffectKind kind, int signal) {
    owe(change, step, kind, signal, step.shares().stream().map(StepShare::node).toList());
  }

  static void owe(Change change, Step step, EffectKind kind, int signal, List<NodeName> nodes) {
    Job job = change.job(step.jobId());
    change.owe(
        Effect.builder()
            .kind(kind)
            .jobId(job.id())
            .stepId(step.stepId())
            .hetComponent(step.hetComponent())
            .restartCount(job.restartCount())
            .signal(signal)
            .flags(mayBeKilled(change, step) ? KillFlag.NO_SIGNAL_FAILURE.bit() : 0)
            .nodes(nodes));
  }

  /** True if a signal that ends the step's tasks is no failure. */
  static boolean mayBeKilled(Change change, Step step) {
    return StepFlag.NO_SIGNAL_FAILURE.isIn(step.request().flags())
        && change.follows(StepRule.ABORTS_MAY_SUCCEED);
  }

  /** The job ends: each srun hears of it. */
  public static void jobEnds(Change change, Job job) {
    ManagerNotices.jobEnds(change, job);
    for (Step step : change.stepsOf(job.id())) {
      if (step.state() != JobState.PENDING) {
        tell(change, step, EffectKind.CLIENT_JOB_COMPLETE, 0);
      }
    }
  }

  /** Each srun with tasks on a node hears that it has failed: it would wait for them for ever. */
  public static void nodesFailed(Change change, Job job, Set<NodeName> nodes) {
    if (!JobLifecycle.isRunning(job) || !change.follows(StepRule.STEPS_GET_OVER_LOST_NODES)) {
      return;
    }
    nodes.forEach(node -> ManagerNotices.nodeFailed(change, job, node));
    for (Step step : change.stepsOf(job.id())) {
      for (StepShare share : step.shares()) {
        if (nodes.contains(share.node())) {
          tell(change, step, EffectKind.CLIENT_NODE_FAIL, 0, share.node().value());
        }
      }
    }
  }

  /** A step has ended: some of those that wait may have room now; nobody knows which. */
  static void wake(Change change, JobId jobId) {
    Job job = change.job(jobId);
    if (!JobLifecycle.isRunning(job)) {
      return;
    }
    int count = SchedulerParameters.STEP_RETRY_COUNT.in(change.config()).intValue();
    long age = SchedulerParameters.STEP_RETRY_TIME_SECONDS.in(change.config());
    Instant old = change.now().minusSeconds(age);
    List<Step> waiting =
        change.stepsOf(jobId).stream()
            .filter(step -> step.state() == JobState.PENDING)
            .sorted(Comparator.comparing(Step::lastActive))
            .toList();
    for (int i = 0; i < waiting.size(); i++) {
      Step step = waiting.get(i);
      if (i < count || !step.lastActive().isAfter(old)) {
        tryAgain(change, step);
        change.removeStep(StepKey.of(step));
      }
    }
  }

  /** srun is to ask for its step again: signal 0. */
  static void tryAgain(Change change, Step step) {
    tell(change, step, EffectKind.CLIENT_STEP_SIGNAL, 0);
  }

  /** A node does not know the step. */
  static void missing(Change change, Step step, NodeName node) {
    tell(change, step, EffectKind.CLIENT_STEP_MISSING, 0, node.value());
  }

  private static void tell(Change change, Step step, EffectKind kind, int signal) {
    tell(change, step, kind, signal, null);
  }

  private static void tell(Change change, Step step, EffectKind kind, int signal, String text) {
    String host = step.request().host();
    Job job = change.job(step.jobId());
    if (host == null || host.isEmpty() || step.request().port() == 0) {
      return;
    }
    Node node = change.node(NodeName.of(host));
    boolean waits = step.state() == JobState.PENDING;
    change.owe(
        Effect.builder()
            .kind(kind)
            .jobId(job.id())
            .stepId(step.stepId())
            .hetComponent(waits ? NoVal.NO_VAL : step.hetComponent())
            .restartCount(job.restartCount())
            .signal(signal)
            .text(text)
            .host(node == null ? host : node.definition().address())
            .port(step.request().port())
            .userId(job.request().userId())
            .protocolVersion(step.protocolVersion()));
  }
}
