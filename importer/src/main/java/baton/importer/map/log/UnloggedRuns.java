package baton.importer.map.log;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.rules.job.Cron;
import baton.controller.rules.job.DoubtfulHolds;
import baton.controller.rules.job.JobLifecycle;
import baton.importer.state.Fault;
import baton.importer.state.StateFormats;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The scripts that a crashed slurmctld may have started without a trace. Any waiting one may be
 * among them: an unsaved end of another job frees nodes, limits and dependencies (ADR 0061).
 */
public final class UnloggedRuns {
  private UnloggedRuns() {}

  /**
   * Holds them all. A crontab's job waits for its next time.
   *
   * @param told hears how many they are
   */
  public static ClusterState hold(ClusterState saved, Consumer<Fault> told) {
    ClusterState next = saved;
    for (Job job : saved.jobs().values()) {
      if (isPending(job)) {
        next = next.with(LoggedRuns.held(job, DoubtfulHolds.BEGUN));
      } else if (LoggedRuns.awaitsLaunch(job)) {
        next = next.with(job.toBuilder().mayBeUnsent(true).build());
      }
    }
    long held = saved.jobs().values().stream().filter(j -> isPending(j) && !Cron.isOf(j)).count();
    if (held > 0) {
      told.accept(
          fault(
              "%d pending jobs or arrays are held with the reason \"%s\". Release those that left no output"
                  .formatted(held, DoubtfulHolds.BEGUN)));
    }
    return next;
  }

  /** Names the risk of not holding them; empty if there are none. */
  public static Optional<Fault> warning(ClusterState saved, LoggedRuns logged) {
    List<Job> open =
        saved.jobs().values().stream()
            .filter(job -> isPending(job) || (LoggedRuns.awaitsLaunch(job) && !job.mayBeUnsent()))
            .toList();
    String gap =
        logged.isEmpty()
            ? "SlurmctldLogFile shows no job's start or end"
            : "its log may lack starts, as after a power failure";
    return open.isEmpty()
        ? Optional.empty()
        : Optional.of(
            fault(
                ("slurmctld did not shut down cleanly, and %s. %d waiting jobs or arrays are not"
                        + " held. If it started one that has ended or whose node is silent, that"
                        + " one runs twice. --hold-pending holds them all")
                    .formatted(gap, open.size())));
  }

  private static boolean isPending(Job job) {
    return JobLifecycle.isPending(job) && job.request().batch() && job.priority() != 0;
  }

  private static Fault fault(String reason) {
    return Fault.of(StateFormats.JOBS.fileName(), reason);
  }
}
