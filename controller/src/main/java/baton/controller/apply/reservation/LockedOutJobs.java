package baton.controller.apply.reservation;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.ReservationRule;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.Reservation;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.reservation.ReservationAccess;
import baton.protocol.type.Behaviour;

/** Jobs that a change of their reservation's users or accounts would shut out. */
final class LockedOutJobs {
  private LockedOutJobs() {}

  /** A job that waits or runs in the reservation, and could not use it any more; null for none. */
  static Job first(Change change, Reservation before, Reservation after) {
    if (!change.follows(ReservationRule.RESERVATIONS_STAY_OPEN_TO_THEIR_JOBS)
        || !Behaviour.RESERVATIONS_KEEP_THEIR_JOBS.in(EmulatedRelease.of(change.config()))) {
      return null;
    }
    ClusterState state = change.state();
    return state.index().reserved().naming(before.name()).stream()
        .map(change::job)
        .filter(job -> JobLifecycle.isPending(job) || JobLifecycle.isRunning(job))
        .filter(job -> ReservationAccess.isOpenTo(state, before, job.request()))
        .filter(job -> !ReservationAccess.isOpenTo(state, after, job.request()))
        .findFirst()
        .orElse(null);
  }
}
