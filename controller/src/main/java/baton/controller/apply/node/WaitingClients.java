package baton.controller.apply.node;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.Reply;
import baton.controller.apply.job.Completion;
import baton.controller.apply.notice.ClientNotices;
import baton.controller.apply.step.Steps;
import baton.controller.command.ClientsGone;
import baton.controller.command.ClientsSeen;
import baton.controller.command.ClientsTold;
import baton.controller.command.NotifyJob;
import baton.controller.model.Effect;
import baton.controller.model.EffectId;
import baton.controller.model.EffectKind;
import baton.controller.model.Job;
import baton.controller.rules.access.Permission;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.error.SlurmError;
import baton.protocol.type.JobId;
import java.util.List;

/**
 * The sruns and sallocs that wait on a port of theirs: what they are owed when a job of theirs
 * starts, stops, or ends, and what came of telling them.
 *
 * <p>Source: srun_comm.c and agent.c of slurmctld 22.05.
 */
public final class WaitingClients {
  /** Wait status of an allocation that nobody was there to take: exit code 1. */
  private static final long ABANDONED_WAIT_STATUS = 1 << 8;

  private static final String SEEN = "recording a live client of job";

  private WaitingClients() {}

  public static Reply notify(Change change, NotifyJob command) {
    Job job = change.job(command.jobId());
    if (job == null) {
      return Reply.rejected(SlurmError.ESLURM_INVALID_JOB_ID);
    }
    if (!change.access(command.caller()).may(Permission.NOTIFY_JOB, job)) {
      return Reply.rejected(SlurmError.ESLURM_USER_ID_MISSING);
    }
    if (!JobLifecycle.isPending(job) && !JobLifecycle.isRunning(job)) {
      return Reply.rejected(SlurmError.ESLURM_ALREADY_DONE);
    }
    Effect.Builder text = Effect.builder().text(command.text());
    if (job.request().otherPort() != 0 && job.request().responseHost() != null) {
      ClientNotices.owe(change, job, EffectKind.CLIENT_MESSAGE, job.request().otherPort(), text);
      return Reply.ACCEPTED;
    }
    if (!job.request().batch() || !JobLifecycle.isRunning(job)) {
      return Reply.rejected(SlurmError.ESLURM_DISABLED);
    }
    change.owe(
        text.kind(EffectKind.NOTIFY_JOB)
            .jobId(job.id())
            .restartCount(job.restartCount())
            .nodes(List.of(job.batchHost())));
    return Reply.ACCEPTED;
  }

  public static Reply told(Change change, ClientsTold command) {
    command.effects().forEach(change::settle);
    change.each(
        "cleaning up after the lost client of effect",
        command.gone(),
        id -> id,
        id -> left(change, id));
    return change.accepted();
  }

  private static void left(Change change, EffectId id) {
    Effect effect = change.effect(id);
    Job job = effect == null ? null : change.job(effect.jobId());
    change.settle(id);
    if (job != null
        && effect.kind() == EffectKind.GRANT_ALLOCATION
        && job.restartCount() == effect.restartCount()
        && JobLifecycle.isRunningOrGangSuspended(job)) {
      Completion.complete(
          change, job, change.config().slurmUserUid(), false, ABANDONED_WAIT_STATUS);
    }
    if (job != null && effect.kind() == EffectKind.CLIENT_STEP_MISSING) {
      Steps.abandoned(change, job, effect);
    }
  }

  /** What the client would have told of its exit is not known: the highest of its steps stands. */
  public static Reply gone(Change change, ClientsGone command) {
    change.each("ending abandoned job", command.jobs(), id -> id, id -> gone(change, id));
    return change.accepted();
  }

  private static void gone(Change change, JobId id) {
    Job job = change.job(id);
    if (job != null
        && !job.request().batch()
        && JobLifecycle.isRunning(job)
        && change.stepsOf(id).isEmpty()) {
      Completion.complete(
          change, job, change.config().slurmUserUid(), false, job.derivedExitCode());
    }
  }

  public static Reply seen(Change change, ClientsSeen command) {
    change.each(SEEN, command.jobs(), id -> id, id -> seen(change, change.job(id)));
    return change.accepted();
  }

  private static void seen(Change change, Job job) {
    if (job != null && JobLifecycle.isRunning(job)) {
      change.put(job.toBuilder().clientSeen(change.now()));
    }
  }

  /** Silence counts from now on: until now, the controller did not ask or could not listen. */
  public static void listenAnew(Change change) {
    change.each(
        SEEN,
        List.copyOf(change.jobs().values()),
        Job::id,
        job -> {
          if (job.clientSeen() != null) {
            seen(change, job);
          }
        });
  }
}
