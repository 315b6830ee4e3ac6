package baton.importer.unsupported;

import baton.controller.model.ClusterState;
import baton.controller.model.flag.RequestFlag;
import baton.controller.rules.job.JobLifecycle;
import baton.importer.state.Fault;
import baton.importer.state.StateFormats;
import java.util.List;

/**
 * Allocations of salloc and srun that slurmctld has granted with a step manager, but not launched.
 * The client already knows the manager's node, and Baton would start none there.
 */
public final class PromisedStepManagers {
  private PromisedStepManagers() {}

  public static List<Fault> of(ClusterState state) {
    return state.jobs().values().stream()
        .filter(
            job -> JobLifecycle.isRunningOrGangSuspended(job) && JobLifecycle.isConfiguring(job))
        .filter(job ->
            !job.request().batch() && RequestFlag.STEPS_MADE_ON_NODE.isIn(job.request().bitFlags()))
        .map(job ->
            Fault.of(
                StateFormats.JOBS.fileName(),
                "job "
                    + job.id()
                    + " is CONFIGURING and has no step manager yet, so its steps would fail under Baton"))
        .toList();
  }
}
