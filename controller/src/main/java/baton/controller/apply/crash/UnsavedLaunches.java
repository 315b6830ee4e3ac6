package baton.controller.apply.crash;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.ClusterRule;
import baton.controller.model.ClusterFacts;
import baton.controller.model.ClusterState;
import baton.controller.model.Holding;
import baton.controller.model.Job;
import baton.controller.model.NodeName;
import baton.controller.model.job.LaunchState;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.job.LaunchLifecycle;
import java.time.Instant;
import java.util.List;

/**
 * Scripts that were still held back when a slurmctld last saved its jobs. It may have sent them
 * before it crashed, so Baton asks the nodes first (ADR 0061).
 */
public final class UnsavedLaunches {
  private UnsavedLaunches() {}

  /**
   * True for a script that is still held back, in a run that slurmctld started. The boot or the
   * suspension that it waits for may have ended after the last save.
   */
  public static boolean mayBeLaunched(Change change, Job job) {
    return mayBeLaunched(change.facts(), job)
        && change.follows(ClusterRule.SHOWN_SCRIPTS_ARE_LAUNCHED);
  }

  /** The same outside a command, whatever the log's format is. */
  public static boolean mayBeLaunched(ClusterFacts facts, Job job) {
    Instant taken = facts.unsavedAt();
    return taken != null
        && JobLifecycle.isActive(job)
        && LaunchLifecycle.isHeldBack(job)
        && !job.startTime().isAfter(taken);
  }

  /**
   * True if the import has found that a script which is still held back may have been sent, and
   * have ended. It is never launched. It is looked for instead, and held if it is missing.
   *
   * @param job any component
   */
  public static boolean mayHaveRun(Change change, Job job) {
    Job leader = HetGroups.isFollower(job) ? change.job(job.hetJobId()) : job;
    return leader != null
        && leader.mayBeUnsent()
        && JobLifecycle.isActive(leader)
        && LaunchLifecycle.isHeldBack(leader)
        && change.follows(ClusterRule.SHOWN_SCRIPTS_ARE_LAUNCHED);
  }

  /** True while Baton asks a node for such a script. A null job has none. */
  public static boolean isLookedFor(Change change, Job leader) {
    return leader != null
        && leader.mayBeUnsent()
        && leader.unseen()
        && leader.launchState() == LaunchState.SENDING
        && JobLifecycle.isActive(leader)
        && change.facts().unsavedAt() != null
        && change.follows(ClusterRule.SHOWN_SCRIPTS_ARE_LAUNCHED);
  }

  /** Where slurmctld may have sent such a script. Features decide, and may have changed since. */
  public static List<NodeName> possibleHosts(Job job) {
    return job.request().batchFeatures() == null
        ? List.of(job.batchHost())
        : Holding.heldBy(job).stream().map(Holding::node).toList();
  }

  /** True while a node that could show such a script has not registered. */
  public static boolean awaitsHost(Change change, Job job) {
    return HetGroups.withOthers(change.state(), job).stream()
        .filter(one -> !HetGroups.isFollower(one) && mayBeLaunched(change, one))
        .anyMatch(leader -> hasUnregisteredHost(change.state(), leader));
  }

  /** True while one of a script's {@link #possibleHosts} has not registered. */
  public static boolean hasUnregisteredHost(ClusterState state, Job leader) {
    return possibleHosts(leader).stream()
        .flatMap(name -> state.nodes().get(name).stream())
        .anyMatch(host -> host.registration().isEmpty());
  }

  /**
   * The job after a node has told of its script. With {@code --batch}, slurmctld may have chosen
   * the host after its last save, and the import has guessed.
   */
  public static Job withHost(Change change, Job job, NodeName node) {
    boolean isGuessed =
        job.request().batchFeatures() != null
            && change.facts().unsavedAt() != null
            && change.follows(ClusterRule.SHOWN_SCRIPTS_ARE_LAUNCHED)
            && (job.unseen() || mayBeLaunched(change, job));
    if (isGuessed
        && change.holdingsOn(node).stream().anyMatch(held -> held.jobId().equals(job.id()))) {
      change.put(job.toBuilder().batchHost(node));
    }
    return change.job(job.id());
  }
}
