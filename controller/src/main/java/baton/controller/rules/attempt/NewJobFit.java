package baton.controller.rules.attempt;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.Partition;
import baton.controller.rules.fit.Feasibility;
import baton.controller.rules.fit.Feasibility.Infeasible;
import baton.controller.rules.fit.ReservationFit;
import baton.controller.rules.limit.NodeRanges;
import baton.controller.rules.reservation.Reservations;
import java.time.Instant;

/** Whether a new job could ever run in a partition, given its reservation and its node limits. */
public final class NewJobFit {
  private NewJobFit() {}

  /** Why it never can; null if it can. Any job fits a reservation that has not begun. */
  public static Infeasible misfit(ClusterState state, Job job, Partition partition, Instant now) {
    JobRequest request = job.request();
    Infeasible unfit =
        Reservations.namesOf(request).isEmpty()
            ? new Feasibility(state).check(request, partition)
            : new ReservationFit(state, now).ofNew(job, partition);
    return unfit == null && Reservations.haveBegun(state.reservations(), request, now)
        ? NodeRanges.misfit(state, job, partition)
        : unfit;
  }
}
