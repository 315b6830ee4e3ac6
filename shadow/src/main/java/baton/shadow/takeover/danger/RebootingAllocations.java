package baton.shadow.takeover.danger;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.node.ChangeableFeatures;
import java.util.List;
import java.util.Optional;

/**
 * Allocations of salloc and srun whose nodes reboot for their features. A starting slurmctld may
 * forget the reboot and report the nodes as ready. Batch jobs are safe: they return as pending.
 */
public final class RebootingAllocations {
  private RebootingAllocations() {}

  public static Optional<Danger> of(ClusterState state) {
    List<String> jobs =
        state.nodes().values().stream()
            .filter(node -> ChangeableFeatures.isRebooting(state, node))
            .flatMap(node -> state.holdingsOn(node.name()).stream())
            .map(holding -> state.jobs().require(holding.jobId()))
            .filter(job -> !job.request().batch() && !JobLifecycle.isFinished(job))
            .map(Job::id)
            .distinct()
            .sorted()
            .map(Object::toString)
            .toList();
    return Danger.ifAny(
        jobs,
        "salloc or srun waits for nodes to reboot, and could fail under slurmctld",
        "wait until the job is no longer CONFIGURING, or cancel it");
  }
}
