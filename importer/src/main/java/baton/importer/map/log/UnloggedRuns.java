package baton.importer.map.log;

import static baton.importer.map.log.LoggedRuns.fault;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.rules.job.Cron;
import baton.controller.rules.job.DoubtfulHolds;
import baton.controller.rules.job.JobLifecycle;
import baton.importer.state.Fault;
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
      } else if (LoggedRuns.awaitsLaunch(job) && !job.mayBeUnsent()) {
        next = next.with(LoggedRuns.markedAsLaunched(saved, job, told));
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

  /**
   * Holds them all because the log has a gap. Nobody could know of that in time to ask for it.
   *
   * @param told hears why, if any job is affected
   */
  public static ClusterState holdFor(String gap, ClusterState saved, Consumer<Fault> told) {
    if (saved.jobs().values().stream().anyMatch(UnloggedRuns::isOpen)) {
      told.accept(
          fault(
              "slurmctld did not shut down cleanly, and %s. Any waiting job may have run"
                  .formatted(gap)));
    }
    return hold(saved, told);
  }

  /** For files that look like a clean shutdown, which a log with a gap cannot confirm. */
  public static Optional<Fault> doubt(LoggedRuns logged) {
    return logged
        .gap()
        .filter(gap -> !logged.showsShutdown())
        .map(gap ->
            fault(
                gap
                    + ". A crash of slurmctld may go unnoticed, and a job that it started after"
                    + " that save may run again. --hold-pending assumes a crash"));
  }

  /** Names the risk of not holding them; empty if there are none. */
  public static Optional<Fault> warning(ClusterState saved, LoggedRuns logged) {
    List<Job> open = saved.jobs().values().stream().filter(UnloggedRuns::isOpen).toList();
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

  private static boolean isOpen(Job job) {
    return isPending(job) || (LoggedRuns.awaitsLaunch(job) && !job.mayBeUnsent());
  }

  private static boolean isPending(Job job) {
    return JobLifecycle.isPending(job) && job.request().batch() && job.priority() != 0;
  }
}
