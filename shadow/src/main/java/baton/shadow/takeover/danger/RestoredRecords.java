package baton.shadow.takeover.danger;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.rules.AccountingSettings;
import baton.controller.rules.job.BackedUpRuns;
import baton.controller.rules.job.JobLifecycle;
import java.util.List;
import java.util.Optional;

/**
 * Jobs of a restored backup whose records in slurmdbd are truer than the state. slurmctld reports
 * the end of each job that it loads as ended, and of each that is cancelled later.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/job_mgr.c.
 */
final class RestoredRecords {
  private static final int MOST_NAMED = 10;

  private RestoredRecords() {}

  static Optional<Danger> of(ClusterState state) {
    if (state.facts().restoredAt() == null || !AccountingSettings.recordsJobs(state.config())) {
      return Optional.empty();
    }
    List<String> jobs =
        state.jobs().values().stream()
            .filter(job -> BackedUpRuns.isKnownBetter(state.facts(), job) || isUnconfirmed(job))
            .map(job -> job.id().toString())
            .toList();
    if (jobs.isEmpty()) {
      return Optional.empty();
    }
    String named =
        String.join(", ", jobs.subList(0, Math.min(jobs.size(), MOST_NAMED)))
            + (jobs.size() > MOST_NAMED ? " and more" : "");
    return Optional.of(
        new Danger(
            List.of(),
            "slurmctld would overwrite the accounting records of these restored jobs: " + named,
            "release or cancel those that are held, cancel those that sacct shows as ended, and"
                + " wait until squeue -t all no longer shows the ended ones (MinJobAge)"));
  }

  /** It may have ended since the backup. slurmctld would end it again at its time limit. */
  private static boolean isUnconfirmed(Job job) {
    return job.restored() && !JobLifecycle.isFinished(job);
  }
}
