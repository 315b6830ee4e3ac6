package baton.controller.rules.reservation;

import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.Reservation;
import baton.controller.model.flag.RequestFlag;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.rules.EmulatedRelease;
import baton.protocol.type.Behaviour;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/**
 * Reservations that draw in jobs which may use them and name none. Such a job has the reservation's
 * name while it runs there, and gives it up when it is queued again.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/reservation.c, job_scheduler.c.
 */
public final class MagneticReservations {
  private final List<Reservation> all = new ArrayList<>();

  private final ClusterState state;

  private MagneticReservations(ClusterState state) {
    this.state = state;
  }

  public static MagneticReservations of(ClusterState state) {
    MagneticReservations found = new MagneticReservations(state);
    if (state.facts().format().atLeast(Format.V5)) {
      for (Reservation one : state.reservations().values()) {
        if (Reservations.has(one, ReservationFlag.MAGNETIC)) {
          found.all.add(one);
        }
      }
      found.all.sort(Comparator.comparing(Reservation::start));
    }
    return found;
  }

  /** The cluster as if no reservation drew jobs in. */
  public static ClusterState without(ClusterState state) {
    ClusterState next = state;
    for (Reservation one : of(state).all) {
      next =
          next.with(one.toBuilder().flags(one.flags() & ~ReservationFlag.MAGNETIC.bit()).build());
    }
    return next;
  }

  public boolean isEmpty() {
    return all.isEmpty();
  }

  /**
   * The job as it would run in each reservation that draws it in, the earliest first.
   *
   * @param end when its time limit would end it if it started now
   */
  public List<Job> drawn(Job job, Instant end) {
    JobRequest request = job.request();
    if (all.isEmpty() || request.reservation() != null) {
      return List.of();
    }
    List<Job> drawn = new ArrayList<>();
    for (Reservation one : all) {
      if (ReservationAccess.isOpenTo(state, one, request) && lastsUntil(one, end)) {
        drawn.add(drawn(job, one.name().value()));
      }
    }
    return Collections.unmodifiableList(drawn);
  }

  /** Those that repeat, and would draw in a job of this length when they next begin. */
  public List<Reservation> drawingNextTime(JobRequest request, Duration time) {
    return all.stream()
        .filter(one -> Reservations.hasAny(one, ReservationFlag.REPEATING))
        .filter(one -> ReservationAccess.isOpenTo(state, one, request))
        .filter(one -> lastsUntil(one, one.start().plus(time)))
        .toList();
  }

  private boolean lastsUntil(Reservation reservation, Instant end) {
    return !end.isAfter(reservation.end())
        || Reservations.has(reservation, ReservationFlag.FLEXIBLE)
        || !Behaviour.ATTRACTED_JOBS_MUST_FIT.in(EmulatedRelease.of(state.config()));
  }

  /** A job as it runs in a reservation without having named it. */
  public static Job drawn(Job job, String name) {
    long flags = job.request().bitFlags() | RequestFlag.MAGNETIC.bit();
    JobRequest request = job.request().toBuilder().reservation(name).bitFlags(flags).build();
    return job.toBuilder().request(request).build();
  }

  /** The reservation that drew a job in; null for none. */
  public static String of(JobRequest request) {
    return RequestFlag.MAGNETIC.isIn(request.bitFlags()) ? request.reservation() : null;
  }

  /** What a job asked for itself. */
  public static JobRequest left(JobRequest request) {
    return !RequestFlag.MAGNETIC.isIn(request.bitFlags())
        ? request
        : request.toBuilder()
            .reservation(null)
            .bitFlags(request.bitFlags() & ~RequestFlag.MAGNETIC.bit())
            .build();
  }
}
