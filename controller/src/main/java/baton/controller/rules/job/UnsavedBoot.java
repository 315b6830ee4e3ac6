package baton.controller.rules.job;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.Node;
import baton.controller.rules.node.NodeLifecycle;
import java.time.Instant;

/** A node that slurmctld may have woken for a job after its last save. */
public final class UnsavedBoot {
  private UnsavedBoot() {}

  /**
   * Whether a node counts as off only because slurmctld died before it saved the node again. It
   * saves nothing when it wakes a node for a job, nor when that comes up, and a step saves only
   * jobs.
   *
   * @param boot null if unknown; a configuring job waits for one after its start
   */
  public static boolean mayBeAwake(ClusterState state, Node node, Instant boot) {
    Instant taken = state.facts().unsavedAt();
    return taken != null
        && NodeLifecycle.isOff(node)
        && node.registration().isEmpty()
        && state.holdingsOn(node.name()).stream()
            .flatMap(holding -> state.jobs().get(holding.jobId()).stream())
            .anyMatch(job -> mayHaveWoken(job, taken, boot));
  }

  private static boolean mayHaveWoken(Job job, Instant taken, Instant boot) {
    Instant start = job.startTime();
    if (start == null) {
      // the backfill scheduler clears it for a requeued job that is still completing
      return job.restartInDoubt();
    }
    return !start.isAfter(taken)
        && (!JobLifecycle.isConfiguring(job) || boot == null || !boot.isBefore(start));
  }
}
