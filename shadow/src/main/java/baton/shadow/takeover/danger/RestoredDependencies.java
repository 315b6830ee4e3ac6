package baton.shadow.takeover.danger;

import baton.controller.model.ClusterState;
import baton.controller.rules.job.Dependencies;
import baton.controller.rules.job.JobLifecycle;
import java.util.List;
import java.util.Optional;

/**
 * Jobs that still wait for an outcome which a restore has lost. Baton leaves the decision to a
 * person (ADR 0055). slurmctld takes the guessed outcome for the true one.
 */
final class RestoredDependencies {
  private RestoredDependencies() {}

  static Optional<Danger> of(ClusterState state) {
    if (state.facts().restoredAt() == null) {
      return Optional.empty();
    }
    Dependencies.Known known = Dependencies.Known.of(state);
    List<String> jobs =
        state.jobs().values().stream()
            .filter(
                job -> JobLifecycle.isPending(job) && Dependencies.awaitsLostOutcome(known, job))
            .map(job -> job.id().toString())
            .toList();
    return Danger.ifAny(
        jobs,
        "it depends on a restored job whose outcome is unknown, and slurmctld would start or cancel it on a guess",
        "release the job that it awaits if that has not run, or else change the dependency or cancel the job");
  }
}
