package baton.controller.apply.step;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.JobRule;
import baton.controller.apply.change.StepRule;
import baton.controller.command.CreateStep;
import baton.controller.model.EffectKind;
import baton.controller.model.Job;
import baton.controller.model.StepRequest;
import baton.controller.model.flag.TaskDistribution;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.access.Permission;
import baton.controller.rules.gres.GresRequest;
import baton.controller.rules.job.GenericResources;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.job.OverTimeLimit;
import baton.controller.rules.tres.TresPerTask;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Behaviour;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import java.time.Instant;
import java.util.stream.Stream;

/** Whether a job may have a step at all, before nodes are looked for. A refusal of null is none. */
final class StepChecks {
  private static final int LONGEST_TEXT = 1024;

  private StepChecks() {}

  static SlurmError jobRefuses(Change change, Job job, CreateStep command) {
    StepRequest request = command.request();
    if (job == null) {
      return SlurmError.ESLURM_INVALID_JOB_ID;
    }
    boolean forOther = !command.caller().uid().equals(request.userId());
    if (forOther && !change.access(command.caller()).may(Permission.CREATE_STEP_FOR_OTHERS)) {
      return SlurmError.ESLURM_USER_ID_MISSING;
    }
    if (!request.userId().equals(job.request().userId())) {
      return SlurmError.ESLURM_ACCESS_DENIED;
    }
    if (request.stepId() != NoVal.NO_VAL && isTaken(change, job, request)) {
      return SlurmError.ESLURM_DUPLICATE_STEP_ID;
    }
    if (JobLifecycle.isSuspended(job)) {
      return SlurmError.ESLURM_DISABLED;
    }
    if (JobLifecycle.isPending(job)) {
      return SlurmError.ESLURM_DUPLICATE_JOB_ID;
    }
    Instant last =
        job.endTime() == null
            ? null
            : job.endTime()
                .plusSeconds(
                    OverTimeLimit.seconds(change.config(), change.partition(job.partition())));
    boolean late = last != null && !last.isAfter(change.now()) && !JobLifecycle.isConfiguring(job);
    if (JobLifecycle.isFinished(job) || job.allocation().isEmpty() || late) {
      return SlurmError.ESLURM_ALREADY_DONE;
    }
    boolean isPrepared =
        change.effectsOf(job.id()).stream()
            .noneMatch(effect -> effect.kind() == EffectKind.RUN_PROLOG);
    return isPrepared || !change.follows(StepRule.STEPS_AWAIT_THE_CONTROLLERS_PROLOG)
        ? null
        : SlurmError.ESLURM_PROLOG_RUNNING;
  }

  private static boolean isTaken(Change change, Job job, StepRequest request) {
    return change.stepsOf(job.id()).stream()
        .filter(step -> step.stepId() == request.stepId())
        .anyMatch(step ->
            step.hetComponent() == request.hetComponent() || step.hetComponent() == NoVal.NO_VAL);
  }

  static SlurmError requestIsWrong(Change change, Job job, CreateStep command) {
    StepRequest request = command.request();
    int threads = request.threadsPerCore();
    if (threads != NoVal.NO_VAL16 && threads > job.request().threadsPerCore()) {
      return SlurmError.ESLURM_BAD_THREAD_PER_CORE;
    }
    if (!TaskDistribution.isKnown(decided(request).taskDistribution())) {
      return SlurmError.ESLURM_BAD_DIST;
    }
    if (change.follows(StepRule.TRES_OF_TASKS_NEED_THEIR_FORM)
        && hasUnknownForm(change, job, command)) {
      return SlurmError.ESLURM_INVALID_TRES;
    }
    if (!change.follows(JobRule.GRES_ARE_COUNTED) && asksForDevices(request)) {
      return SlurmError.ESLURM_INVALID_GRES;
    }
    if (isLong(request.host()) || isLong(request.name()) || isLong(request.network())) {
      return SlurmError.ESLURM_PATHNAME_TOO_LONG;
    }
    if (job.nextStepId() >= change.config().maxStepCount()) {
      return SlurmError.ESLURM_STEP_LIMIT;
    }
    return request.taskCount() < 1 ? SlurmError.ESLURM_BAD_TASK_COUNT : null;
  }

  /** srun inherits the text of its job, so the client that submitted the job counts too. */
  private static boolean hasUnknownForm(Change change, Job job, CreateStep command) {
    String tres = command.request().tresPerTask();
    if (tres == null) {
      return false;
    }
    boolean knowsSlashes =
        Behaviour.GRES_ARE_ASKED_WITH_SLASHES.in(EmulatedRelease.of(change.config()))
            || Stream.of(command.protocolVersion(), job.request().submitProtocolVersion())
                .flatMap(version -> Release.of(version).stream())
                .anyMatch(Behaviour.GRES_ARE_ASKED_WITH_SLASHES::in);
    return (!knowsSlashes && TresPerTask.lacksColon(tres))
        || GresRequest.lacksPrefix(tres, knowsSlashes);
  }

  /** Before they were counted, nobody could have any. */
  private static boolean asksForDevices(StepRequest request) {
    return GenericResources.areAsked(request.tresPerStep())
        || GenericResources.areAsked(request.tresPerNode())
        || GenericResources.areAsked(request.tresPerSocket())
        || GenericResources.areAsked(request.tresPerTask());
  }

  private static boolean isLong(String text) {
    return text != null && text.length() > LONGEST_TEXT;
  }

  /** srun leaves the distribution open when it asks for all memory. */
  static StepRequest decided(StepRequest request) {
    long base = TaskDistribution.base(request.taskDistribution());
    boolean noMemory =
        (request.memory() & Long.MAX_VALUE) == 0 || request.memory() == NoVal.NO_VAL64;
    if (base != TaskDistribution.UNKNOWN || !noMemory) {
      return request;
    }
    long block = TaskDistribution.withBase(request.taskDistribution(), TaskDistribution.BLOCK);
    return request.toBuilder().taskDistribution(block).build();
  }
}
