package baton.controller.apply.step;

import static baton.controller.model.job.SignalNumbers.SIGKILL;

import baton.controller.apply.accounting.StepEnds;
import baton.controller.apply.change.Change;
import baton.controller.apply.change.JobRule;
import baton.controller.apply.change.Reply;
import baton.controller.apply.change.StepRule;
import baton.controller.command.StepCompleted;
import baton.controller.command.UpdateStep;
import baton.controller.model.ClusterState;
import baton.controller.model.Effect;
import baton.controller.model.EffectKind;
import baton.controller.model.Holding;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.model.NodeName;
import baton.controller.model.RunningStep;
import baton.controller.model.Step;
import baton.controller.model.StepKey;
import baton.controller.model.StepShare;
import baton.controller.model.flag.StepFlag;
import baton.controller.rules.access.Permission;
import baton.controller.rules.accounting.StepUsages;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.preemption.PreemptionPolicy;
import baton.protocol.error.SlurmError;
import baton.protocol.type.BitString;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import baton.protocol.type.StepId;
import java.time.Instant;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/** What becomes of steps: their nodes report the end, limits change, jobs end around them. */
public final class Steps {
  /** Wait status of a step that ran out of memory; it outranks any other. */
  private static final long OUT_OF_MEMORY = 253;

  private static final long SIGNAL_BITS = 0x7f;
  private static final long KILLED = 9;

  private Steps() {}

  /** Returns the job as active now. Its salloc may be dead, or behind a firewall. */
  static Job noteRequest(Change change, Job job) {
    if (job.clientSeen() == null
        || change.config().inactiveLimitSeconds() == 0
        || !change.follows(JobRule.ALLOCATIONS_IN_USE_ARE_NOT_INACTIVE)) {
      return job;
    }
    change.put(job.toBuilder().clientSeen(change.now()));
    return change.job(job.id());
  }

  public static Reply completed(Change change, StepCompleted command) {
    Job job = change.job(command.jobId());
    if (job == null) {
      return Reply.rejected(SlurmError.ESLURM_INVALID_JOB_ID);
    }
    boolean ended =
        change.follows(StepRule.STEPS_END_AFTER_A_REQUEUE) && JobLifecycle.isCompleting(job);
    if (JobLifecycle.isPending(job) && !ended) {
      return Reply.rejected(SlurmError.ESLURM_JOB_PENDING);
    }
    if (command.stepId() == StepId.EXTERN.value()) {
      StepEnds.externEnded(change, job, command);
      return Reply.ACCEPTED;
    }
    Step step = change.step(new StepKey(job.id(), command.stepId(), command.hetComponent(), 0));
    if (step == null || step.state() == JobState.PENDING) {
      return Reply.rejected(SlurmError.ESLURM_INVALID_JOB_ID);
    }
    int nodes = step.shares().size();
    if (command.firstNode() > command.lastNode() || command.lastNode() >= nodes) {
      return Reply.rejected(SlurmError.EINVAL);
    }
    BitSet exited = exited(step);
    if (StepEnds.isRepeated(change, exited, command)) {
      return Reply.ACCEPTED;
    }
    exited.set((int) command.firstNode(), (int) command.lastNode() + 1);
    boolean forgiven = StepSignals.mayBeKilled(change, step) && isBySignal(command.waitStatus());
    goOnOrEnd(
        change,
        job,
        step.toBuilder()
            .exitedNodes(BitString.of(nodes, exited))
            .exitCode(forgiven ? 0 : worse(step.exitCode(), command.waitStatus()))
            .usage(StepUsages.plus(step.usage(), command.usage()))
            .lastActive(change.now())
            .build());
    return Reply.ACCEPTED;
  }

  private static boolean isBySignal(long waitStatus) {
    return (waitStatus & SIGNAL_BITS) != 0 && waitStatus != OUT_OF_MEMORY;
  }

  /** A step ends when it has exited on all of its nodes. */
  private static void goOnOrEnd(Change change, Job job, Step step) {
    if (exited(step).cardinality() < step.shares().size()) {
      change.put(step);
    } else {
      end(change, job, step);
      StepSignals.wake(change, job.id());
    }
  }

  private static BitSet exited(Step step) {
    return step.exitedNodes() == null ? new BitSet() : step.exitedNodes().toBitSet();
  }

  private static long worse(long known, long told) {
    return known == NoVal.NO_VAL || told == OUT_OF_MEMORY || told > known ? told : known;
  }

  /** The step's record goes; what it leaves is the exit code. */
  private static void end(Change change, Job job, Step step) {
    StepEnds.ended(change, job, step);
    change.removeStep(StepKey.of(step));
    boolean worse =
        step.exitCode() == OUT_OF_MEMORY
            || (step.exitCode() != NoVal.NO_VAL && step.exitCode() > job.derivedExitCode());
    if (worse) {
      change.put(change.job(job.id()).toBuilder().derivedExitCode(step.exitCode()));
    }
  }

  public static Reply update(Change change, UpdateStep command) {
    Job job = change.job(command.jobId());
    if (job == null) {
      return Reply.rejected(SlurmError.ESLURM_INVALID_JOB_ID);
    }
    if (!change.access(command.caller()).may(Permission.CHANGE_STEP, job)) {
      return Reply.rejected(SlurmError.ESLURM_USER_ID_MISSING);
    }
    boolean all = command.stepId() == NoVal.NO_VAL;
    boolean found = all;
    for (Step step : change.stepsOf(job.id())) {
      if (all ? step.state() == JobState.RUNNING : step.stepId() == command.stepId()) {
        found = true;
        if (all || command.timeLimitMinutes() != 0) {
          change.put(step.toBuilder().timeLimitMinutes(command.timeLimitMinutes()).build());
        }
      }
    }
    return found ? Reply.ACCEPTED : Reply.rejected(SlurmError.ESLURM_INVALID_JOB_ID);
  }

  /** True if a step has run for as long as it may; the leader asks before it speaks. */
  public static boolean isDue(ClusterState state, Step step, Job job, Instant now) {
    return step.state() == JobState.RUNNING
        && step.timeLimitMinutes() != NoVal.INFINITE
        && step.timeLimitMinutes() != NoVal.NO_VAL
        && JobLifecycle.isRunning(job)
        && !step.startTime()
            .plusSeconds(step.suspendedSeconds() + step.timeLimitMinutes() * 60)
            .isAfter(now)
        && !(PreemptionPolicy.isInGraceTime(state, job)
            && StepRule.STEPS_GET_THE_WHOLE_GRACE_TIME.holdsIn(state));
  }

  /** A step's time is up: its nodes end it as they end a job. */
  public static void timeOut(Change change, Step step) {
    change.put(step.toBuilder().state(JobState.TIMEOUT).build());
    StepSignals.owe(change, step, EffectKind.KILL_STEP_TIME_LIMIT, 0);
  }

  /**
   * Nodes were taken from a running job: for its steps they have ended, and with them the whole
   * step, unless the step is to outlive nodes.
   *
   * @param failed false when they were given up rather than lost
   */
  public static void nodesLost(Change change, Job job, Set<NodeName> gone, boolean failed) {
    boolean someEnded = false;
    for (Step step : change.stepsOf(job.id())) {
      List<NodeName> all = step.shares().stream().map(StepShare::node).toList();
      List<NodeName> lost = all.stream().filter(gone::contains).toList();
      if (!mayBeLost(change, step) || lost.isEmpty()) {
        continue;
      }
      int nodes = all.size();
      BitSet exited = exited(step);
      IntStream.range(0, nodes).filter(n -> gone.contains(all.get(n))).forEach(exited::set);
      Step left =
          step.toBuilder()
              .exitedNodes(BitString.of(nodes, exited))
              .exitCode(worse(step.exitCode(), KILLED))
              .build();
      change.put(left);
      boolean whole = failed && !StepFlag.NO_KILL.isIn(step.request().flags());
      StepSignals.owe(change, step, EffectKind.TERMINATE_STEP, SIGKILL, whole ? all : lost);
      if (exited.cardinality() >= nodes && change.follows(StepRule.STEPS_GET_OVER_LOST_NODES)) {
        end(change, change.job(job.id()), left);
        someEnded = true;
      }
    }
    if (someEnded) {
      StepSignals.wake(change, job.id());
    }
  }

  /**
   * A node listed what runs there, and some steps that should be are not: their sruns are told, who
   * can look whether that is so, and end the step.
   *
   * @param known steps made before this must be in the list
   * @param boot when the node booted, if that was after its last registration
   */
  public static void notSeen(
      Change change,
      NodeName node,
      List<RunningStep> alive,
      Instant known,
      Optional<Instant> boot) {
    for (Holding holding : change.holdingsOn(node)) {
      change.each(
          "checking a node's report of step",
          change.stepsOf(holding.jobId()),
          StepKey::of,
          step -> {
            boolean old = step.lastActive() != null && step.lastActive().isBefore(known);
            if (((old && mayBeLost(change, step) && isOn(step, node))
                    || boot.filter(time -> predatesBoot(step, node, time)).isPresent())
                && alive.stream().noneMatch(there -> isSame(there, step))) {
              StepSignals.missing(change, step, node);
            }
          });
    }
  }

  /**
   * A node does not know the step, and its srun is not there to be told: for that node it is over.
   * So ends a step whose srun never had the answer, since the controller died before it.
   */
  public static void abandoned(Change change, Job job, Effect missing) {
    StepKey key = new StepKey(job.id(), missing.stepId(), missing.hetComponent(), 0);
    Step step = change.step(key);
    boolean goesOn =
        change.follows(StepRule.LOST_STEPS_ALWAYS_END)
            ? JobLifecycle.isActive(job)
            : JobLifecycle.isRunning(job);
    if (step != null && mayBeLost(change, step) && goesOn) {
      endOn(change, job, step, missing.text());
    }
  }

  /** A step keeps its CPUs after its time limit, until each node has reported its end. */
  private static boolean mayBeLost(Change change, Step step) {
    return step.state() == JobState.RUNNING
        || (step.state() == JobState.TIMEOUT && change.follows(StepRule.LOST_STEPS_ALWAYS_END));
  }

  private static void endOn(Change change, Job job, Step step, String node) {
    int nodes = step.shares().size();
    int number = step.shares().stream().map(share -> share.node().value()).toList().indexOf(node);
    if (number < 0) {
      return;
    }
    BitSet exited = exited(step);
    exited.set(number);
    goOnOrEnd(change, job, step.toBuilder().exitedNodes(BitString.of(nodes, exited)).build());
  }

  /**
   * Ends a rebooted node's part of a job's steps. Only srun knows whether tasks still ran there, so
   * it decides about the other nodes. It reports no end, so the step would keep its CPUs.
   */
  public static void rebooted(Change change, JobId id, NodeName node, Instant boot) {
    for (Step step : change.stepsOf(id)) {
      if (predatesBoot(step, node, boot)) {
        StepSignals.missing(change, step, node);
        endOn(change, change.job(id), step, node.value());
      }
    }
  }

  /** Whether a step has not ended on a node, and began before that node booted. */
  public static boolean predatesBoot(Step step, NodeName node, Instant boot) {
    return step.state() == JobState.RUNNING
        && isOn(step, node)
        && step.startTime() != null
        && step.startTime().isBefore(boot);
  }

  private static boolean isOn(Step step, NodeName node) {
    int number = step.shares().stream().map(StepShare::node).toList().indexOf(node);
    return number >= 0 && !exited(step).get(number);
  }

  private static boolean isSame(RunningStep there, Step step) {
    return there.jobId().equals(step.jobId()) && there.stepId() == step.stepId();
  }

  /** The job's nodes have cleaned up: its steps are gone. */
  public static void endAll(Change change, Job job) {
    for (Step step : change.stepsOf(job.id())) {
      if (step.state() == JobState.PENDING) {
        StepSignals.tryAgain(change, step);
        change.removeStep(StepKey.of(step));
      } else {
        end(change, change.job(job.id()), step);
      }
    }
  }
}
