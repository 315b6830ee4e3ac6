package baton.controller.rules.reservation;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.Partition;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.job.OverTimeLimit;
import java.time.Instant;

/**
 * Running jobs whose time limit or reservation has ended, as after an outage of the controllers.
 */
public final class OverdueJobs {
  private OverdueJobs() {}

  /** True if that had happened by {@code time}. Some of these may still overrun a reservation. */
  public static boolean isOverdue(ClusterState state, Job job, Instant time) {
    if (!JobLifecycle.isRunning(job)) {
      return false;
    }
    Partition partition = state.partitions().get(job.partition()).orElse(null);
    return OverTimeLimit.hasPassed(state.config(), partition, job, time)
        || Reservations.namedBy(state.reservations(), job.request())
            .anyMatch(one -> Reservations.isClosed(one, time));
  }
}
