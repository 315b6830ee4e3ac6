package baton.controller.apply.job;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.JobRule;
import baton.controller.apply.change.JobUpdateRule;
import baton.controller.apply.change.LaunchRule;
import baton.controller.apply.change.Reply;
import baton.controller.apply.change.Transitions;
import baton.controller.command.SuspendJob;
import baton.controller.model.Effect;
import baton.controller.model.EffectKind;
import baton.controller.model.GangRole;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.model.Node;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeName;
import baton.controller.model.Step;
import baton.controller.rules.access.Permission;
import baton.controller.rules.job.DeferredLaunch;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.job.LaunchLifecycle;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.node.SystemCores;
import baton.protocol.error.SlurmError;
import baton.protocol.type.NoVal;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * Stopping a job's processes and letting them go on. A stopped job keeps its memory and gives its
 * cores to others; when it goes on it has them back, even if others still run there, as in
 * slurmctld. The time that it was stopped does not count against its limit.
 */
public final class Suspension {
  private Suspension() {}

  public static Reply change(Change change, SuspendJob command) {
    Job job = change.job(command.jobId());
    if (job == null) {
      return Reply.rejected(SlurmError.ESLURM_INVALID_JOB_ID);
    }
    if (!change.access(command.caller()).may(Permission.SUSPEND_JOB, job)) {
      return Reply.rejected(SlurmError.ESLURM_ACCESS_DENIED);
    }
    if (JobLifecycle.isPending(job)) {
      return Reply.rejected(SlurmError.ESLURM_JOB_PENDING);
    }
    if (JobLifecycle.isFinished(job)) {
      return Reply.rejected(SlurmError.ESLURM_ALREADY_DONE);
    }
    return command.resume() ? resume(change, job) : suspend(change, job);
  }

  private static Reply suspend(Change change, Job job) {
    if (GangRole.isWaiting(job)) {
      change.put(job.toBuilder().priority(0)); // it keeps its cores, and gets no more turns
    } else if (!JobLifecycle.isSuspended(job)) {
      stopProcesses(change, job, job.toBuilder().priority(0).gangRole(GangRole.NONE).gangPlace(0));
    } else if (isReleased(change, job)) {
      change.put(job.toBuilder().priority(0));
    }
    return Reply.ACCEPTED;
  }

  /** {@code scontrol release} gives a suspended job a priority, without resuming it. */
  private static boolean isReleased(Change change, Job job) {
    return job.priority() != 0 && change.follows(JobUpdateRule.SUSPENSIONS_FOLLOW_SLURMS_ORDER);
  }

  /** Suspends a running job. {@code next} is the job with the caller's own changes. */
  public static void stopProcesses(Change change, Job job, Job.Builder next) {
    Instant since = job.suspendTime() != null ? job.suspendTime() : job.startTime();
    long ranSeconds = Math.max(0, Duration.between(since, change.now()).toSeconds());
    change.put(
        Transitions.bring(change, SuspendRepeats.begin(change, next), JobState.SUSPENDED)
            .beforeSuspendSeconds(job.beforeSuspendSeconds() + ranSeconds));
    tell(change, job, EffectKind.SUSPEND_JOB, EffectKind.RESUME_JOB);
  }

  private static Reply resume(Change change, Job job) {
    if (change.follows(JobUpdateRule.SPECIALIZED_JOBS_RESUME_ALONE)
        && meetsSpecializedJob(change, job)) {
      return Reply.rejected(SlurmError.ESLURM_NODES_BUSY);
    }
    if (!JobLifecycle.isSuspended(job)) {
      return Reply.rejected(SlurmError.ESLURM_JOB_NOT_SUSPENDED);
    }
    for (NodeName name : nodes(job)) {
      Node node = change.node(name);
      if (node == null || NodeLifecycle.isDown(node)) {
        return Reply.rejected(SlurmError.SLURM_ERROR);
      }
    }
    if (!GangRole.isWaiting(job)) {
      Job.Builder next = job.toBuilder();
      resumeProcesses(change, job, isReleased(change, job) ? next : Priorities.renew(change, next));
    } else if (job.priority() == 0) {
      change.put(Priorities.renew(change, job.toBuilder())); // it awaits its turn
    }
    askAboutPrologs(change, job);
    return Reply.ACCEPTED;
  }

  /**
   * A slurmd may have restarted during the suspension, and dropped a prolog that the script waits
   * for. Only a registration shows that, and the next routine one may be half an hour away.
   */
  private static void askAboutPrologs(Change change, Job job) {
    if (change.follows(LaunchRule.PROLOGS_END_WITH_THEIR_SLURMD)
        && HetGroups.hasScript(job)
        && DeferredLaunch.waits(change.config(), job)) {
      for (NodeName name : job.prologNodes()) {
        change.put(change.node(name).toBuilder().registrationOwed(true).build());
      }
    }
  }

  /**
   * Two running jobs cannot both choose a node's specialized cores. As in slurmctld, a job that
   * already runs counts against itself.
   */
  private static boolean meetsSpecializedJob(Change change, Job job) {
    return SystemCores.areAskedBy(job.request())
        && nodes(job).stream()
            .flatMap(node -> change.state().holdingsOn(node).stream())
            .map(holding -> change.job(holding.jobId()))
            .anyMatch(
                other -> JobLifecycle.isRunning(other) && SystemCores.areAskedBy(other.request()));
  }

  /** Resumes a suspended job. {@code next} is the job with the caller's own changes. */
  public static void resumeProcesses(Change change, Job job, Job.Builder next) {
    Transitions.bring(change, SuspendRepeats.begin(change, next), JobState.RUNNING);
    if (job.timeLimitMinutes() != NoVal.INFINITE && job.preemptTime() == null) {
      long leftSeconds = job.timeLimitMinutes() * 60 - usedSeconds(change, job);
      next.endTime(change.now().plusSeconds(leftSeconds));
    }
    boolean catchesUp = change.follows(JobRule.SUSPENDED_JOBS_LOSE_NOTHING);
    if (catchesUp && job.clientSeen() != null) {
      next.clientSeen(change.now()); // nobody has asked its client meanwhile
    }
    change.put(next);
    long stoodSeconds = Duration.between(job.suspendTime(), change.now()).toSeconds();
    if (GangRole.isWaiting(job)) {
      stoodSeconds = Math.max(0, stoodSeconds); // a plan's time may precede the last slice
    }
    for (Step step : change.stepsOf(job.id())) {
      if (step.state() == JobState.RUNNING) {
        long seconds = step.suspendedSeconds() + stoodSeconds;
        change.put(step.toBuilder().suspendedSeconds(seconds).build());
      }
    }
    tell(change, job, EffectKind.RESUME_JOB, EffectKind.SUSPEND_JOB);
    if (catchesUp && JobLifecycle.isConfiguring(job)) {
      JobLaunch.configured(change, change.job(job.id()));
    }
  }

  /**
   * How much of its limit a suspended job has used. Its end time shows that, because it was set
   * when the wait for the launch ended. A new limit may distort the end time, so the result stays
   * between the job's run time and the same without the wait.
   */
  private static long usedSeconds(Change change, Job job) {
    long ran = job.beforeSuspendSeconds();
    if (!change.follows(JobRule.TIME_WAITS_FOR_NODES)) {
      return ran;
    }
    long left = Duration.between(job.suspendTime(), job.endTime()).toSeconds();
    long waited = LaunchLifecycle.waitForLaunch(change.state(), job).toSeconds();
    long least = Math.max(0, ran - waited);
    return Math.max(least, Math.min(ran, job.timeLimitMinutes() * 60 - left));
  }

  /** Tells a job's nodes its state again. This replaces an order that some have not answered. */
  static void repeatOrder(Change change, Job job) {
    EffectKind kind =
        JobLifecycle.isSuspended(job) ? EffectKind.SUSPEND_JOB : EffectKind.RESUME_JOB;
    tell(change, job, kind, kind);
  }

  /** The last word is owed; an earlier one that was not heard yet is void. */
  private static void tell(Change change, Job job, EffectKind kind, EffectKind before) {
    for (Effect effect : change.effectsOf(job.id())) {
      if (effect.kind() == before) {
        change.settle(effect.id());
      }
    }
    change.owe(
        Effect.builder()
            .kind(kind)
            .jobId(job.id())
            .restartCount(job.restartCount())
            .nodes(nodes(job)));
  }

  private static List<NodeName> nodes(Job job) {
    return job.allocation().get(0).nodes().stream().map(NodeAllocation::node).toList();
  }
}
