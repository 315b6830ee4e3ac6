package baton.controller.apply.node;

import static baton.controller.apply.node.ReportedWork.isAfter;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.LaunchRule;
import baton.controller.apply.job.JobLaunch;
import baton.controller.apply.job.LaunchResults;
import baton.controller.apply.job.Requeueing;
import baton.controller.model.Effect;
import baton.controller.model.Job;
import baton.controller.model.NodeName;
import baton.controller.model.NodeRegistration;
import baton.controller.model.flag.PrologFlag;
import baton.controller.model.job.LaunchState;
import baton.controller.rules.job.DeferredLaunch;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.job.LaunchLifecycle;
import baton.controller.rules.job.UnseenScript;
import baton.controller.rules.setting.Settings;
import baton.protocol.type.StepId;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;

/**
 * Requeues a job whose script waits for a prolog that nobody will report (PrologFlags=DeferBatch).
 * Only the slurmd that took the order reports, and from 23.11 a reconfiguration replaces it.
 *
 * <p>The script was never sent, so --no-requeue does not matter. A repeated order would not do: the
 * new slurmd remembers the job, and reports success whatever became of the prolog.
 */
final class DroppedPrologs {
  /** A new slurmd may take an order just before it dates its start. */
  private static final long STARTING_SECONDS = 2;

  private static final long MOST_ASKED_PER_PING = 50;

  /** slurmctld's interval with SlurmdTimeout=0. */
  private static final long PING_SECONDS = 100;

  private DroppedPrologs() {}

  /** Nodes have answered an order for a prolog. */
  static void ordered(Change change, Effect order, Set<NodeName> takers) {
    Job job = change.job(order.jobId());
    // a later time would hide the restart that was noted
    if (job == null || !waits(change, job) || job.prologDropped()) {
      return;
    }
    // nor may an order that is repeated for a node that has reported hide another's restart
    if (job.prologNodes().stream().noneMatch(takers::contains)) {
      return;
    }
    // an imported script must first be shown to be unsent
    if (job.prologOrderTime() != null || !LaunchLifecycle.isOwedSinceImport(job)) {
      change.put(job.toBuilder().prologOrderTime(change.now()));
    }
  }

  /**
   * A node rejects credentials, so it takes no order and does not go down. A script that waits for
   * it is given as long as for a silent node.
   */
  static void rejected(Change change, NodeName node) {
    int timeout = change.config().slurmdTimeoutSeconds();
    ReportedWork.checkJobsOn(
        change,
        node,
        job -> {
          if (timeout > 0
              && waits(change, job)
              && JobLifecycle.isRunningOrGangSuspended(job)
              && !LaunchLifecycle.isOwedSinceImport(job)
              && job.prologNodes().contains(node)
              && JobLaunch.owesProlog(change, job, node)
              && isAfter(change.now().minusSeconds(timeout), job.launchTime())) {
            Requeueing.afterFailedProlog(change, LaunchResults.abandon(change, job));
          }
        });
  }

  static void check(Change change, NodeRegistration said) {
    if (!DeferredLaunch.isOn(change.config())) {
      return;
    }
    ReportedWork.checkJobsOn(
        change,
        said.node(),
        job -> {
          if (waits(change, job)) {
            check(change, job, said);
          }
        });
  }

  private static void check(Change change, Job job, NodeRegistration said) {
    if (!JobLifecycle.isRunningOrGangSuspended(job)) {
      // A suspended job has no priority, so a requeue would leave it held. Note the restart,
      // because an order that another node takes later would hide it.
      if (job.prologOrderTime() != null && isDropped(change, job, said)) {
        change.put(job.toBuilder().prologDropped(true));
      }
    } else if (job.prologOrderTime() == null) {
      if (showsImportUnsent(change, job, said)) {
        change.put(job.toBuilder().prologOrderTime(change.now()));
      }
    } else if (isDropped(change, job, said)) {
      Requeueing.afterFailedProlog(change, job);
    }
  }

  private static boolean waits(Change change, Job job) {
    return change.follows(LaunchRule.PROLOGS_END_WITH_THEIR_SLURMD)
        && (job.launchState() == LaunchState.OWED || awaitsComponents(job))
        && JobLifecycle.isActive(job)
        && DeferredLaunch.waits(change.config(), job);
  }

  /** A leader's prologs may begin before its script is owed. An import's script may be sent. */
  private static boolean awaitsComponents(Job job) {
    return HetGroups.isLeader(job)
        && LaunchLifecycle.isHeldBack(job)
        && job.launchAnswerTime() == null;
  }

  /**
   * slurmctld may have saved the wait of a script that it has sent. Only a slurmd that has run
   * since the job's start can rule that out.
   */
  private static boolean showsImportUnsent(Change change, Job job, NodeRegistration said) {
    return LaunchLifecycle.isOwedSinceImport(job)
        && change.facts().unsavedAt() == null
        && said.node().equals(job.batchHost())
        && said.slurmdStartTime() != null
        && isAfter(job.launchAnswerTime(), SlurmdStarts.latest(change, said))
        && said.runningSteps().stream()
            .noneMatch(
                step -> step.jobId().equals(job.id()) && step.stepId() == StepId.BATCH.value());
  }

  /** A noted restart does not suffice, because its node may have reported or left the job. */
  private static boolean isDropped(Change change, Job job, NodeRegistration said) {
    return (startedAfterOrders(change, job, said) || isOverdueAfterRestart(change, job, said))
        && job.prologNodes().contains(said.node())
        && !JobLaunch.owesProlog(change, job, said.node());
  }

  private static boolean startedAfterOrders(Change change, Job job, NodeRegistration said) {
    return isAfter(
        SlurmdStarts.earliest(change, said), job.prologOrderTime().plusSeconds(STARTING_SECONDS));
  }

  /**
   * If slurmd restarted around the order, nothing shows which of the two took it, and the prolog
   * may only be slow. The job therefore waits until slurmctld would have given it up too.
   */
  private static boolean isOverdueAfterRestart(Change change, Job job, NodeRegistration said) {
    Instant start = SlurmdStarts.likely(change, said);
    Instant due =
        job.prologOrderTime()
            .plus(UnseenScript.preparation(change.config()))
            .plus(registrationRound(change));
    return isAfter(start, job.startTime().minusSeconds(STARTING_SECONDS))
        && change.now().isAfter(due)
        && !mayShowOnBatchHost(change, job, said);
  }

  /** slurmctld keeps a job while its batch host lists any step of it, even the external one. */
  private static boolean mayShowOnBatchHost(Change change, Job job, NodeRegistration said) {
    return said.node().equals(job.batchHost())
        ? said.runningSteps().stream().anyMatch(step -> step.jobId().equals(job.id()))
        : PrologFlag.CONTAIN.isIn(change.config().prologFlags());
  }

  /**
   * How long slurmctld needs at most to ask every node for its jobs. Source: 22.05-26.05
   * src/slurmctld/ping_nodes.c, ping_nodes.
   */
  private static Duration registrationRound(Change change) {
    long width = Settings.TREE_WIDTH.in(change.config());
    long nodesPerPing = Math.max(1, Math.min(MOST_ASKED_PER_PING, width));
    long pings =
        Math.max(
            ReportedWork.PINGS_TO_REGISTRATION, change.state().nodes().size() / nodesPerPing + 1);
    int timeout = change.config().slurmdTimeoutSeconds();
    return Duration.ofSeconds(pings * (timeout == 0 ? PING_SECONDS : Math.max(1, timeout / 3)));
  }
}
