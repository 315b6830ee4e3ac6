package baton.controller.apply.outage;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.Partition;
import baton.controller.model.Reservation;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.job.OverTimeLimit;
import baton.controller.rules.reservation.Reservations;
import java.time.Instant;

/**
 * Running jobs whose time limit or reservation has ended, as after an outage of the controllers.
 */
public final class OverdueJobs {
  /** slurmstepd repeats a script's end every 15 s. slurmctld also checks no limit for so long. */
  private static final int REPORTED_WITHIN_SECONDS = 30;

  private OverdueJobs() {}

  /**
   * True while the nodes may still report that the jobs of a reservation, which ended without a
   * leader, have completed. A reboot may requeue such a job meanwhile, so this needs a reservation
   * whose end holds it.
   *
   * @param listeningSince since when nodes could reach this leader; null if unknown
   */
  public static boolean mayHaveCompleted(
      ClusterState state, Reservation over, Instant now, Instant listeningSince) {
    return listeningSince != null
        && Reservations.isClosed(over, listeningSince)
        && !Reservations.has(over, ReservationFlag.NO_HOLD_JOBS)
        && now.isBefore(listeningSince.plusSeconds(REPORTED_WITHIN_SECONDS))
        && !state.index().reserved().running(over.name()).isEmpty();
  }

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
