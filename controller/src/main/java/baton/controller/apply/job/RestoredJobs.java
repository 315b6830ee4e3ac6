package baton.controller.apply.job;

import baton.controller.apply.accounting.UsageCount;
import baton.controller.apply.change.Change;
import baton.controller.apply.change.ClusterRule;
import baton.controller.apply.change.Reply;
import baton.controller.command.RestoreCluster;
import baton.controller.model.Effect;
import baton.controller.model.EffectKind;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobState;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.job.LaunchState;
import baton.controller.model.machine.Machines;
import baton.controller.model.resource.Counts;
import baton.controller.rules.job.BackedUpRuns;
import baton.controller.rules.job.Cron;
import baton.controller.rules.job.DoubtfulHolds;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.job.LaunchLifecycle;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Jobs of a state that comes from a backup. What waited then may have run since, and what ran may
 * have ended: no script is started that may have been started before, and nothing is killed that
 * the state merely does not know.
 */
public final class RestoredJobs {
  /** Nodes know a job only by its id, so these could hit a later run. */
  private static final Set<EffectKind> OLD_ORDERS =
      EnumSet.of(
          EffectKind.ABORT_JOB,
          EffectKind.SIGNAL_JOB,
          EffectKind.SUSPEND_JOB,
          EffectKind.LAUNCH_PROLOG,
          EffectKind.RUN_PROLOG,
          EffectKind.RUN_EPILOG);

  /** A job skips one in this many of the step ids that MaxStepCount leaves it. */
  private static final int STEP_ID_SHARE = 4;

  private RestoredJobs() {}

  /** The cluster goes on from a backup. */
  public static Reply restored(Change change, RestoreCluster command) {
    long next =
        Math.min(change.facts().nextJobId().value() + command.idsSkipped(), NoVal.NO_VAL - 1);
    change.put(change.facts().toBuilder().nextJobId(JobId.of(next)).lastIdInDoubt(next - 1));
    boolean sparesMore = change.follows(ClusterRule.RESTORES_SPARE_LATER_RUNS);
    if (sparesMore) {
      change.put(change.facts().toBuilder().restoredAt(change.now()));
      UsageCount.skipUntilNow(change);
      requeueUnlaunched(change);
      dropOldOrders(change);
      markArrays(change);
    }
    for (Job job : List.copyOf(change.jobs().values())) {
      if (JobLifecycle.isPending(job)) {
        // those of scrontab run again and again by their nature; who is held already stays so
        if (!Cron.isOf(job) && (job.priority() != 0 || (sparesMore && !isHeldByHand(job)))) {
          hold(change, job, BackedUpRuns.IN_DOUBT);
        } else if (!Cron.isOf(job) && sparesMore) {
          change.put(job.toBuilder().stateDescription(BackedUpRuns.IN_DOUBT));
        } else if (sparesMore) {
          change.put(job.toBuilder().cronDue(true));
        }
      } else if (JobLifecycle.isActive(job)) {
        goOn(change, sparesMore ? asIfLaunched(change, job) : job);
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

  /**
   * Ids and submit times would not identify them later: ids wrap, and a requeue renews the time.
   */
  private static void markArrays(Change change) {
    List<Job> records = change.jobs().values().stream().filter(JobArrays::isPart).toList();
    Set<JobId> unfinished =
        records.stream()
            .filter(job -> !JobLifecycle.isFinished(job))
            .map(Job::arrayJobId)
            .collect(Collectors.toSet());
    records.stream()
        .filter(job -> unfinished.contains(job.arrayJobId()))
        .forEach(job -> change.put(job.toBuilder().arrayRestored(true)));
  }

  /**
   * A script that no node had accepted yet may or may not have run, like that of a pending job. A
   * suspended job may have been resumed since.
   */
  private static void requeueUnlaunched(Change change) {
    List<Job> unlaunched =
        change.jobs().values().stream()
            .filter(job -> JobLifecycle.isActive(job) && !HetGroups.isFollower(job))
            .filter(job -> LaunchLifecycle.isHeldBack(job) || LaunchLifecycle.isUnanswered(job))
            .flatMap(job -> HetGroups.withOthers(change.state(), job).stream())
            .filter(JobLifecycle::isActive)
            .toList();
    for (Job job : unlaunched) {
      JobEnd.requeue(change, NextRun.again(change, job).build(), JobState.NODE_FAIL);
    }
  }

  /** The lost controllers have carried them out. A completing job may turn pending here. */
  private static void dropOldOrders(Change change) {
    for (Effect effect : List.copyOf(change.state().effects().values())) {
      if (OLD_ORDERS.contains(effect.kind())) {
        change.settle(effect.id());
      }
    }
    for (Job job : List.copyOf(change.jobs().values())) {
      JobEnd.epilogRan(change, job);
      JobEnd.cleanedUp(change, job, Set.copyOf(job.completingNodes()));
    }
  }

  /** The job has got its nodes since the backup, and may have started steps. */
  private static Job asIfLaunched(Change change, Job job) {
    long skipped = Math.max(0, change.config().maxStepCount() - job.nextStepId()) / STEP_ID_SHARE;
    Job.Builder next =
        job.toBuilder()
            .nextStepId(Counts.kept(job.nextStepId() + skipped))
            .stateFlags(
                job.stateFlags() & ~(JobFlag.CONFIGURING.bit() | JobFlag.POWER_UP_NODE.bit()))
            .prologNodes(List.of())
            .unseen(false)
            .mayBeUnsent(false)
            .completionDoubtTime(null)
            .reason(job.reason() == JobReason.PROLOG ? JobReason.NONE : job.reason());
    // What runs under the id of a scrontab job may be a later run.
    if (JobLifecycle.isConfiguring(job) || Cron.isOf(job)) {
      next.endTime(JobLaunch.endFromNow(change, job)).launchTime(change.now());
    }
    return next.build();
  }

  /** Other holds, such as BadConstraints, can end without a release. */
  static boolean isHeldByHand(Job job) {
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
   * Nodes report a heterogeneous component only while it has a step, so a node that shows the
   * leader confirms all. Else slurmdbd would not learn of their cancellation.
   */
  public static void confirmComponents(Change change, Job shown) {
    if (shown.restored() && HetGroups.isLeader(shown) && JobLifecycle.isActive(shown)) {
      HetGroups.components(change.state(), shown).stream()
          .filter(component -> component.restored() && JobLifecycle.isActive(component))
          .forEach(component -> change.put(component.toBuilder().restored(false)));
    }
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
            || BackedUpRuns.isCronInDoubt(change.facts(), job, change.node(node))
            || UnsavedWork.mayRunAgainOn(change, job, node)
            || BackedUpRuns.IN_DOUBT.equals(job.stateDescription())
            || DoubtfulHolds.BEGUN.equals(job.stateDescription()));
  }
}
