package baton.controller.rules.job;

import baton.controller.model.Job;
import java.util.Set;

/** Holds on jobs that may have run already. Releasing such a job can run it twice. */
public final class DoubtfulHolds {
  public static final String BEGUN = "slurmctld may have started it before it died";

  public static final String LOGGED = "slurmctld started it before it died";

  public static final String UNSENT =
      "slurmctld may have run it before it ended; release it if it has not";

  public static final String INTERRUPTED =
      "it may have run while its node was out of contact; release it if it has not";

  public static final String UNREPORTED =
      "it may have completed while its node was out of contact; release it if it has not";

  private static final Set<String> ALL =
      Set.of(BEGUN, LOGGED, UNSENT, INTERRUPTED, UNREPORTED, BackedUpRuns.IN_DOUBT);

  private DoubtfulHolds() {}

  /** Whether the job is held for a start that a crashed slurmctld may not have saved. */
  public static boolean isForUnsavedStart(Job job) {
    return isOn(job)
        && (BEGUN.equals(job.stateDescription()) || LOGGED.equals(job.stateDescription()));
  }

  public static boolean isOn(Job job) {
    return job.priority() == 0
        && job.stateDescription() != null
        && ALL.contains(job.stateDescription());
  }
}
