package baton.shadow.compare.estimate;

import baton.controller.model.Allocation;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.model.Reservation;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.reservation.Reservations;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** Does to a job that runs in the replay what people have done to the real one since its start. */
public final class ChangedRun {
  private ChangedRun() {}

  /** The replay's job, extended, suspended, resumed or shrunk as the real one is. */
  public static Job of(Job own, Job real) {
    if (!JobLifecycle.isActive(real)) {
      return own.state() == JobState.RUNNING
          ? own
          : own.toBuilder().state(JobState.RUNNING).build();
    }
    Job.Builder next = own.toBuilder().state(real.state()).gangRole(real.gangRole());
    if (own.startTime() != null && real.startTime() != null && real.endTime() != null) {
      // the real end has moved by extensions, and by the time that the job was suspended
      Duration allowed = Duration.between(real.startTime(), real.endTime());
      next.endTime(own.startTime().plus(allowed));
    }
    if (real.resizeTime() != null && !real.allocation().isEmpty()) {
      Allocation held = own.allocation().get(0);
      int nodes = Math.min(held.nodes().size(), real.allocation().get(0).nodes().size());
      next.allocation(List.of(held.toBuilder().nodes(held.nodes().subList(0, nodes)).build()));
    }
    return next.build();
  }

  /** True if a reservation takes a node from a job of the replay that does not belong to it. */
  public static boolean isInTheWay(ClusterState replay, Reservation reservation, Instant now) {
    Reservations.Span span = Reservations.span(reservation, now);
    return reservation.nodes().stream()
        .flatMap(node -> replay.holdingsOn(node).stream())
        .map(held -> replay.jobs().require(held.jobId()))
        .filter(job -> !reservation.name().value().equals(job.request().reservation()))
        .anyMatch(job -> job.endTime() != null && span.overlaps(now, job.endTime()));
  }
}
