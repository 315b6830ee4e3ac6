package baton.controller.apply.job;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.Effects;
import baton.controller.apply.change.JobRule;
import baton.controller.apply.change.LaunchRule;
import baton.controller.apply.change.NodeRule;
import baton.controller.apply.change.Reply;
import baton.controller.apply.change.RequeueOption;
import baton.controller.apply.health.Draining;
import baton.controller.apply.outage.LostCompletions;
import baton.controller.command.BatchLaunchAnswered;
import baton.controller.command.KillRepeated;
import baton.controller.command.LaunchDoubted;
import baton.controller.command.LaunchLost;
import baton.controller.command.LaunchesSending;
import baton.controller.command.PrologCompleted;
import baton.controller.model.Effect;
import baton.controller.model.EffectKind;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobState;
import baton.controller.model.NodeName;
import baton.controller.model.job.LaunchState;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.job.DoubtfulHolds;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.job.LaunchLifecycle;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Behaviour;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** What nodes answer to launches, prologs and signals. */
public final class LaunchResults {
  /** Wait status that slurmctld records for a launch that a node refused: exit code 1. */
  private static final long REFUSED_WAIT_STATUS = 1 << 8;

  private LaunchResults() {}

  public static Reply sending(Change change, LaunchesSending command) {
    change.each(
        "recording the dispatch of launch",
        command.effects(),
        id -> id,
        id -> {
          Effect effect = change.effect(id);
          Job job = effect == null ? null : change.job(effect.jobId());
          if (job != null && job.launchState() == LaunchState.OWED) {
            Job.Builder sent = job.toBuilder().launchState(LaunchState.SENDING);
            if (change.follows(LaunchRule.INTERRUPTED_LAUNCHES_MAY_HAVE_RUN)) {
              sent.launchAnswerTime(null); // an import's time would mark it as slurmctld's launch
            }
            change.put(sent);
            if (command.sender() != null) {
              change.put(effect.toBuilder().sender(command.sender()).build());
            }
          }
        });
    // whoever sends must know which have no mark: they could start twice
    return change.accepted();
  }

  /** The first to doubt counts: who leads later goes on from there. */
  public static Reply doubted(Change change, LaunchDoubted command) {
    Job job = inDoubt(change, change.effect(command.effectId()));
    if (job != null && (job.launchDoubtTime() == null || command.cutOff())) {
      boolean isFirst = job.launchDoubtTime() == null;
      change.put(
          job.toBuilder()
              .launchDoubtTime(isFirst ? change.now() : job.launchDoubtTime())
              .nothingLate(job.nothingLate() || command.cutOff()));
    }
    return Reply.ACCEPTED;
  }

  /** The message before may come when the job runs again: it waits longer for its next run. */
  public static Reply killRepeated(Change change, KillRepeated command) {
    Effect effect = change.effect(command.effectId());
    Job job = effect == null ? null : change.job(effect.jobId());
    if (job != null && job.nothingLate()) {
      change.put(job.toBuilder().nothingLate(false));
    }
    return Reply.ACCEPTED;
  }

  /** The running job whose launch this is, sent or not, and not answered; null if there is none. */
  private static Job inDoubt(Change change, Effect effect) {
    Job job = effect == null ? null : change.job(effect.jobId());
    return job != null
            && job.launchState() == LaunchState.SENDING
            && JobLifecycle.isRunningOrGangSuspended(job)
        ? job
        : null;
  }

  /**
   * Ends an attempt that may or may not have reached its node: the kill revokes its credential
   * there, so that it can never start later, and only then is the job queued again.
   */
  public static Reply lost(Change change, LaunchLost command) {
    Effect effect = change.effect(command.effectId());
    Job job = isUnmarked(change, effect) ? change.job(effect.jobId()) : inDoubt(change, effect);
    if (job == null || UnsavedWork.holdIfUnsent(change, job)) {
      return Reply.ACCEPTED;
    }
    if (LostCompletions.mayHaveCompleted(change, job)) {
      Requeueing.holdInDoubt(change, job, DoubtfulHolds.UNREPORTED);
      return Reply.ACCEPTED;
    }
    Job again = NextRun.counted(change, abandon(change, job)).build();
    JobEnd.end(change, again, JobState.PENDING, EffectKind.TERMINATE_JOB);
    return Reply.ACCEPTED;
  }

  /** Notes, in all components, that a run is given up because its script has not started. */
  public static Job abandon(Change change, Job job) {
    if (!change.follows(NodeRule.REJECTING_NODES_KEEP_THEIR_JOBS)
        || LaunchLifecycle.isOwedSinceImport(job)) { // slurmctld may have sent its script
      return job;
    }
    HetGroups.withOthers(change.state(), job).stream()
        // one that waits again would carry the note into its next run
        .filter(one -> JobLifecycle.isActive(one) || JobLifecycle.isCompleting(one))
        .forEach(one -> change.put(one.toBuilder().abandonTime(change.now())));
    return change.job(job.id());
  }

  /** A restarted job's launch is marked only once its node has said that the last run is gone. */
  private static boolean isUnmarked(Change change, Effect effect) {
    Job job = effect == null ? null : change.job(effect.jobId());
    return change.follows(JobRule.UNMARKED_LAUNCHES_CAN_BE_GIVEN_UP)
        && job != null
        && effect.kind() == EffectKind.LAUNCH_BATCH
        && job.launchState() == LaunchState.OWED
        && job.restartCount() > 0
        && JobLifecycle.isRunningOrGangSuspended(job);
  }

  public static Reply launchAnswered(Change change, BatchLaunchAnswered command) {
    Effect effect = change.effect(command.effectId());
    if (effect == null) {
      // the launch is settled: its job has ended, or was seen on its node
      return Reply.ACCEPTED;
    }
    Job job = change.job(effect.jobId());
    change.settle(effect.id());
    if (job == null) {
      return Reply.ACCEPTED;
    }
    long code = command.returnCode();
    if (code == 0 || code == SlurmError.ESLURM_DUPLICATE_JOB_ID.number()) {
      // a registration that is on its way may be older than this: it has a grace from here on
      change.put(job.toBuilder().launchState(LaunchState.ACCEPTED).launchAnswerTime(change.now()));
      return Reply.ACCEPTED;
    }
    if (!job.allocation().isEmpty() && !JobLifecycle.isFinished(job)) {
      launchFailed(change, job, code);
    }
    return Reply.ACCEPTED;
  }

  /** The node will not run the script: requeue held if its prolog failed, else the job fails. */
  private static void launchFailed(Change change, Job job, long code) {
    if (code == SlurmError.ESLURMD_PROLOG_FAILED.number() && RequeueOption.allows(change, job)) {
      Job held =
          job.toBuilder()
              .restartCount(NextRun.nextCount(change, job))
              .priority(0)
              .reason(JobReason.HELD_BY_USER)
              .stateDescription("launch failed requeued held")
              .build();
      JobEnd.end(change, held, JobState.PENDING, EffectKind.TERMINATE_JOB);
      return;
    }
    if (code == SlurmError.ESLURMD_CREDENTIAL_REVOKED.number()
        && job.restartCount() > 0
        && change.follows(LaunchRule.STARTING_RUNS_OUTLIVE_LATE_REPORTS)) {
      FailedLaunch.revoked(change, job);
      return;
    }
    if (code == SlurmError.ESLURMD_CREDENTIAL_REVOKED.number()
        && FailedLaunch.requeueIfRevokedByProlog(change, job)) {
      return;
    }
    Job failed =
        job.toBuilder()
            .launchState(LaunchState.ENDED)
            .exitCode(REFUSED_WAIT_STATUS)
            .reason(JobReason.LAUNCH_FAILURE)
            .build();
    JobEnd.end(change, failed, JobState.FAILED, EffectKind.TERMINATE_JOB);
  }

  public static Reply prologCompleted(Change change, PrologCompleted command) {
    Job job = change.job(command.jobId());
    if (job == null) {
      return Reply.rejected(SlurmError.ESLURM_INVALID_JOB_ID);
    }
    Set<NodeName> nodes = new HashSet<>(command.moreNodes());
    nodes.add(command.node());
    List<NodeName> left = job.prologNodes().stream().filter(node -> !nodes.contains(node)).toList();
    if (left.size() != job.prologNodes().size()) {
      boolean over = left.isEmpty() && job.reason() == JobReason.PROLOG;
      change.put(job.toBuilder().prologNodes(left).reason(over ? JobReason.NONE : job.reason()));
    }
    for (Effect effect : change.effectsOf(job.id())) {
      if (effect.kind() == EffectKind.LAUNCH_PROLOG) {
        Effects.answeredBy(change, effect, nodes);
      }
    }
    if (command.returnCode() != 0 && FailedLaunch.mayFail(change, job)) {
      Draining.afterFailedLaunch(change, command.node(), "Prolog error");
      if (change.follows(JobRule.FAILED_LAUNCHES_HOLD_JOBS)) {
        // its slurmd asks for the requeue next, or for the end of a job that is not to be requeued
        if (Behaviour.FAILED_PROLOGS_HAVE_EXIT_CODES.in(EmulatedRelease.of(change.config()))) {
          change.put(change.job(job.id()).toBuilder().exitCode(command.returnCode()));
        }
        if (change.follows(LaunchRule.PROLOGS_END_WITH_THEIR_SLURMD)) {
          change.put(change.job(job.id()).toBuilder().prologFailureTime(change.now()));
        }
        if (left.size() != job.prologNodes().size()) {
          FailedLaunch.prologFailed(change, change.job(job.id()), command.node());
        }
      } else if (job.request().batch()) {
        launchFailed(change, change.job(job.id()), SlurmError.ESLURMD_PROLOG_FAILED.number());
      }
      // an allocation is ended by its slurmd, which tells the user why and then kills the job
    }
    return Reply.ACCEPTED;
  }
}
