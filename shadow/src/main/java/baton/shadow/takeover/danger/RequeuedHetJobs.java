package baton.shadow.takeover.danger;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.preemption.PreemptionPolicy;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Release;
import java.util.List;
import java.util.Optional;

/**
 * Heterogeneous jobs that are being requeued, or that the handback would requeue. The srun of the
 * old run asks to kill its step as it dies, and some slurmctlds then cancel the whole job.
 */
public final class RequeuedHetJobs {
  private RequeuedHetJobs() {}

  public static Optional<Danger> of(ClusterState state, Release slurmctld) {
    if (!Behaviour.STEP_KILLS_END_HET_JOBS.in(slurmctld)) {
      return Optional.empty();
    }
    PreemptionPolicy preemption = PreemptionPolicy.of(state);
    List<String> jobs =
        state.jobs().values().stream()
            .filter(HetGroups::isComponent)
            .filter(job -> isBeingRequeued(job) || preemption.isUnsafeToHandBack(job))
            .map(job -> job.id().toString())
            .toList();
    return Danger.ifAny(
        jobs,
        "slurmctld could cancel a heterogeneous job that is being requeued",
        "run scontrol requeue if it is preempted, and wait until it has left COMPLETING");
  }

  private static boolean isBeingRequeued(Job job) {
    return JobLifecycle.isPending(job) && JobLifecycle.isCompleting(job);
  }
}
