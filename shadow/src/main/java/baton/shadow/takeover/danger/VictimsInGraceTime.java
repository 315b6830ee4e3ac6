package baton.shadow.takeover.danger;

import baton.controller.model.ClusterState;
import baton.controller.rules.preemption.PreemptionPolicy;
import java.util.List;
import java.util.Optional;

/** Preempted jobs whose grace time cannot safely continue under slurmctld. */
public final class VictimsInGraceTime {
  private VictimsInGraceTime() {}

  public static Optional<Danger> of(ClusterState state) {
    List<String> jobs =
        state.jobs().values().stream()
            .filter(PreemptionPolicy.of(state)::isUnsafeToHandBack)
            .map(job -> job.id().toString())
            .toList();
    return Danger.ifAny(
        jobs,
        "if slurmctld requeues a preempted job at the end of its grace time, it repeats"
            + " the next run too",
        "resume the job if it is suspended and wait until its EndTime, or run scontrol requeue");
  }
}
