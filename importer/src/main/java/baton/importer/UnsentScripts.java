package baton.importer;

import baton.controller.apply.crash.UnsavedLaunches;
import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.Holding;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.Node;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.job.LaunchState;
import baton.controller.rules.job.DeferredLaunch;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.job.LaunchLifecycle;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.setting.Settings;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Predicate;

/**
 * Batch jobs that slurmctld had begun, and whose script it may not have sent. It saves neither when
 * it sends one, nor whether it has.
 */
final class UnsentScripts {
  /** How long one waits at most for a thread that sends it, on a busy cluster. */
  private static final Duration QUEUED = Duration.ofSeconds(30);

  /** slurmctld of 26.05 ends PrologSlurmctld when it ends, and saves a little later. */
  private static final Duration ENDING = Duration.ofSeconds(5);

  private UnsentScripts() {}

  /**
   * A slurmctld that is told to end sends nothing from then on, and saves its jobs after that. What
   * it held back for prologs was not sent. Nor was what became ready by its end: 26.05 ends
   * PrologSlurmctld first, and takes that for over. Anything else that it had begun just then may
   * still have waited for a thread: it runs again if its node does not show it, also where its user
   * wants no second run.
   *
   * <p>Source: 22.05-26.05 src/slurmctld/agent.c, controller.c.
   */
  static ClusterState afterGoodOrder(ClusterState state, Instant savedAt) {
    boolean hasProlog = !Settings.PROLOG_SLURMCTLD.in(state.config()).isEmpty();
    ClusterState next = state;
    for (Job job : state.jobs().values()) {
      boolean isSent = countsAsSent(job);
      if (isSent && DeferredLaunch.isHeld(state.config(), job)) {
        next = next.with(job.toBuilder().launchState(LaunchState.OWED).build());
      } else if (isSent && hasProlog && isWithin(ENDING, job, savedAt)) {
        next = next.with(job.toBuilder().launchState(LaunchState.SENDING).build());
      }
    }
    return toBeSeen(next, savedAt, _ -> false);
  }

  /**
   * Nodes must show the scripts of jobs that began just before slurmctld saved last, or that waited
   * for prologs then. This sends nothing by itself, and so is safe however slurmctld ended.
   *
   * @param hasEnded whether a script is known to have run, so that its absence leaves no doubt
   */
  static ClusterState toBeSeen(ClusterState state, Instant savedAt, Predicate<Job> hasEnded) {
    ClusterState next = state;
    for (Job job : state.jobs().values()) {
      if (countsAsSent(job)
          && (isWithin(QUEUED, job, savedAt) || job.reason() == JobReason.PROLOG)
          && !hasEnded.test(job)) {
        next = next.with(job.toBuilder().unseen(true).build());
      }
    }
    return next;
  }

  private static boolean countsAsSent(Job job) {
    return job.launchState() == LaunchState.ACCEPTED
        && JobLifecycle.isRunningOrGangSuspended(job)
        && job.launchAnswerTime() != null;
  }

  private static boolean isWithin(Duration time, Job job, Instant savedAt) {
    return !job.launchAnswerTime().plus(time).isBefore(savedAt);
  }

  /**
   * It does not save when a job's nodes have become ready: one that died may have sent the script
   * since. Its node is asked. With {@code --batch} that may be any of the job's nodes, so the job
   * waits until all have registered.
   *
   * @param died false if it has probably ended in good order
   */
  static ClusterState afterDeath(ClusterState state, boolean died) {
    // the old format would drop the mark, and launch the script without looking for it
    boolean waits = died && state.facts().format().atLeast(Format.V5);
    ClusterState next = state;
    for (Job job : state.jobs().values()) {
      if (!mayBeReadySince(state, job)) {
        continue;
      }
      if (waits && UnsavedLaunches.possibleHosts(job).size() > 1) {
        next = next.with(job.toBuilder().mayBeUnsent(true).build());
      } else {
        next =
            next.with(
                job.toBuilder()
                    .launchState(LaunchState.SENDING)
                    .stateFlags(
                        job.stateFlags()
                            & ~(JobFlag.CONFIGURING.bit() | JobFlag.POWER_UP_NODE.bit()))
                    .build());
      }
    }
    return next;
  }

  /** The script of a heterogeneous job waits for all components, whichever is ready last. */
  private static boolean mayBeReadySince(ClusterState state, Job job) {
    if (!JobLifecycle.isRunningOrGangSuspended(job)
        || HetGroups.isFollower(job)
        || !LaunchLifecycle.isHeldBack(job)) {
      return false;
    }
    List<Job> awaited =
        HetGroups.withOthers(state, job).stream()
            .filter(one -> JobLifecycle.isActive(one) && JobLifecycle.isConfiguring(one))
            .toList();
    return !awaited.isEmpty() && awaited.stream().allMatch(one -> hasEnoughNodesUp(state, one));
  }

  /**
   * slurmctld waits only for the batch host unless a job is marked to wait for all nodes. It marks
   * every job that starts on a node which is off or boots, so this rarely differs from Baton.
   *
   * <p>Source: 22.05-26.05 src/slurmctld/job_mgr.c, test_job_nodes_ready; job_scheduler.c.
   */
  private static boolean hasEnoughNodesUp(ClusterState state, Job job) {
    boolean awaitsAll = job.request().waitAllNodes() == 1 || job.request().batchFeatures() != null;
    return Holding.heldBy(job).stream()
        .flatMap(held -> state.nodes().get(held.node()).stream())
        .noneMatch(node -> isInTheWay(node, awaitsAll || node.name().equals(job.batchHost())));
  }

  private static boolean isInTheWay(Node node, boolean mustBeUp) {
    return NodeLifecycle.hasAny(node, NodeFlag.POWERED_DOWN, NodeFlag.POWERING_DOWN)
        || (mustBeUp && NodeLifecycle.has(node, NodeFlag.POWERING_UP));
  }
}
