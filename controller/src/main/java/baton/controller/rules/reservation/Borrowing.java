package baton.controller.rules.reservation;

import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.Job;
import baton.controller.model.Reservation;
import baton.controller.model.flag.KillFlag;

/** MaxStartDelay: which jobs may use a reservation's nodes until its own jobs need them. */
public final class Borrowing {
  private Borrowing() {}

  /** True for a job with {@code --signal=R:}, whether or not its mode lets it be preempted. */
  public static boolean yieldsToReservations(ClusterState state, Job job) {
    return KillFlag.RESERVATION.isIn(job.request().warnFlags())
        && state.facts().format().atLeast(Format.V5);
  }

  /** True if a job that has not named a reservation may run on its nodes. */
  public static boolean mayBorrow(ClusterState state, Job job, Reservation reservation) {
    return reservation.maxStartDelaySeconds() != 0
        && job.request().warnTimeSeconds() <= reservation.maxStartDelaySeconds()
        && yieldsToReservations(state, job);
  }
}
