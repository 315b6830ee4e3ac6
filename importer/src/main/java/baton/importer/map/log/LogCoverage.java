package baton.importer.map.log;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.rules.job.JobLifecycle;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;

/** Whether what was read of a log is unbroken since slurmctld last saved its jobs. */
final class LogCoverage {
  /** slurmctld logs a start within this time. */
  private static final Duration LOGGING = Duration.ofSeconds(10);

  private final Instant savedAt;
  private boolean exists;
  private boolean hasTimes;

  /** The latest time before the save at which the log was written. */
  private Instant reached = Instant.EPOCH;

  /** The first thing that is missing behind that; null if nothing is. */
  private String hole;

  LogCoverage(Instant savedAt) {
    this.savedAt = savedAt;
  }

  /**
   * Takes the next line.
   *
   * @param isFirstOfRun true for slurmctld's start, which may have saved in the same second
   */
  void line(String text, Instant time, boolean isFirstOfRun) {
    exists = true;
    if (!time.equals(Instant.EPOCH)) {
      hasTimes = true;
      if (time.isBefore(savedAt) || (isFirstOfRun && time.equals(savedAt))) {
        reach(time);
      }
    }
    // a file system leaves zeros for blocks that it had not written at a power failure
    if (text.indexOf(0) >= 0) {
      lack("some of its lines are overwritten with zeros");
    }
  }

  void skipped(Instant until, String why) {
    exists = true;
    if (until.isBefore(savedAt)) {
      reach(until);
    } else {
      lack(why);
    }
  }

  private void reach(Instant time) {
    if (!time.isBefore(reached)) {
      reached = time;
      hole = null;
    }
  }

  private void lack(String why) {
    hole = hole == null ? why : hole;
  }

  /** Why the log may lack runs since the save. Empty also if there is no log at all. */
  Optional<String> gap(ClusterState saved) {
    if (!exists || hole != null) {
      return Optional.ofNullable(hole);
    } else if (reached.equals(Instant.EPOCH)) {
      return Optional.of(hasTimes ? "its older lines were not found" : "its lines have no times");
    }
    // an older line proves nothing if the log has lost what followed, or is another host's
    return saved.jobs().values().stream()
        .filter(this::isMissed)
        .findFirst()
        .map(job -> "it lacks even the saved start of job " + job.id());
  }

  private boolean isMissed(Job job) {
    Instant start = Objects.requireNonNullElse(job.startTime(), Instant.EPOCH);
    return JobLifecycle.isActive(job)
        && start.isAfter(reached.plus(LOGGING))
        && start.isBefore(savedAt.minus(LOGGING));
  }
}
