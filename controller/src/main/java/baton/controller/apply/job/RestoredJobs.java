package baton.controller.apply.job;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.ClusterRule;
import baton.controller.apply.change.Reply;
import baton.controller.command.RestoreCluster;
import baton.controller.model.Effect;
import baton.controller.model.EffectKind;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.LaunchState;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.machine.Machines;
import baton.controller.rules.job.BackedUpRuns;
import baton.controller.rules.job.Cron;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.job.LaunchLifecycle;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.util.List;

/**
 * Jobs of a state that comes from a backup. What waited then may have run since, and what ran may
 * have ended: no script is started that may have been started before, and nothing is killed that
 * the state merely does not know.
 */
public final class RestoredJobs {
  private RestoredJobs() {}

  /** The cluster goes on from a backup. */
  public static Reply restored(Change change, RestoreCluster command) {
    long next =
        Math.min(change.facts().nextJobId().value() + command.idsSkipped(), NoVal.NO_VAL - 1);
    change.put(change.facts().toBuilder().nextJobId(JobId.of(next)).lastIdInDoubt(next - 1));
    boolean sparesMore = change.follows(ClusterRule.RESTORES_SPARE_LATER_RUNS);
    if (sparesMore) {
      change.put(change.facts().toBuilder().restoredAt(change.now()));
    }
    for (Job job : List.copyOf(change.jobs().values())) {
      if (JobLifecycle.isPending(job)) {
        // those of scrontab run again and again by their nature; who is held already stays so
        if (!Cron.isOf(job) && (job.priority() != 0 || (sparesMore && !isHeldByHand(job)))) {
          hold(change, job, BackedUpRuns.IN_DOUBT);
        } else if (!Cron.isOf(job) && sparesMore) {
          change.put(job.toBuilder().stateDescription(BackedUpRuns.IN_DOUBT));
        }
      } else if (JobLifecycle.isRunning(job) || JobLifecycle.isSuspended(job)) {
        goOn(change, job);
      }
    }
    for (Node node : List.copyOf(change.nodes().values())) {
      change.put(node.toBuilder().registrationOwed(true).build());
    }
    if (!command.keepsMachines()) {
      // their secrets are sealed with the key of the group that is lost
      change.put(Machines.NONE);
    }
    return Reply.ACCEPTED;
  }

  /** Other holds, such as BadConstraints, can end without a release. */
  private static boolean isHeldByHand(Job job) {
    return job.reason() == JobReason.HELD_BY_USER || job.reason() == JobReason.HELD_BY_ADMIN;
  }

  static void hold(Change change, Job job, String why) {
    change.put(
        job.toBuilder()
            .priority(0)
            .prioritySetByAdmin(true)
            .reason(JobReason.HELD_BY_ADMIN)
            .stateDescription(why)
            .accrueTime(null));
  }

  /** If its nodes do not know it any more it has ended, and is not queued again. */
  private static void goOn(Change change, Job job) {
    for (Effect effect : List.copyOf(change.effectsOf(job.id()))) {
      if (effect.kind() == EffectKind.LAUNCH_BATCH) {
        change.settle(effect.id());
      }
    }
    Job.Builder next = job.toBuilder().request(job.request().toBuilder().requeue(false).build());
    next.restored(change.follows(ClusterRule.RESTORES_SPARE_LATER_RUNS));
    if (LaunchLifecycle.isUnanswered(job)) {
      next.launchState(LaunchState.ACCEPTED).launchAnswerTime(change.now());
    }
    change.put(next);
  }

  /**
   * Whether a node may run a job that the state does not know, knows elsewhere, or that waits to be
   * released.
   */
  public static boolean mayRunUnknown(Change change, JobId id, NodeName node) {
    Job job = change.job(id);
    return id.value() <= change.facts().lastIdInDoubt()
        && (job == null
            || BackedUpRuns.mayHaveMovedTo(change.facts(), job, node)
            || BackedUpRuns.IN_DOUBT.equals(job.stateDescription())
            || UnsavedWork.BEGUN.equals(job.stateDescription()));
  }
}
