package baton.controller.forecast;

import static org.junit.jupiter.api.Assertions.assertFalse;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeName;
import baton.controller.model.NodeResources;
import baton.controller.model.Reservation;
import baton.controller.model.ReservedCores;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.model.resource.Resources;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.priority.FifoOrder;
import baton.controller.rules.reservation.MagneticReservations;
import baton.controller.rules.reservation.Reservations;
import baton.controller.scheduler.Budget;
import baton.controller.scheduler.Plan;
import baton.controller.scheduler.Scheduler;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Fails if a job waits, or is held, although its reservation has room for it. It has room if the
 * same job would start there without a reservation.
 */
final class ReservationWaits implements TimedCluster.Observer {
  @Override
  public void planned(ClusterState before, Plan plan, ClusterState after, Instant now) {
    for (Job job : before.pendingJobs()) {
      Job next = after.jobs().require(job.id());
      if (job.priority() > 0 && next.priority() == 0) {
        Reservations.namedBy(after.reservations(), job.request())
            .forEach(own -> check(hasRoom(after, job, own, now), next, "is held in", own));
      }
    }
  }

  @Override
  public void rests(ClusterState state, Instant now) {
    for (Reservation one : state.reservations().values()) {
      for (Job job : state.pendingJobs()) {
        boolean wants = Reservations.isNamedBy(one, job.request()) || attracts(one, job, now);
        if (wants
            && job.priority() > 0
            && Reservations.isActive(one, now)
            && hasRoom(state, job, one, now)) {
          check(!starts(QueueRun.alone(state, job), now), job, "cannot start in", one);
          check(!hasRival(state, job, one), job, "waits in", one);
        }
      }
    }
  }

  private static boolean attracts(Reservation one, Job job, Instant now) {
    return Reservations.has(one, ReservationFlag.MAGNETIC)
        && job.request().reservation() == null
        && one.users().equals(job.request().userName())
        && !now.plusSeconds(60 * job.timeLimitMinutes()).isAfter(one.end());
  }

  /** Jobs in reservations come before all others, except in the order of sched/builtin. */
  private static boolean hasRival(ClusterState state, Job job, Reservation own) {
    return FifoOrder.applies(state)
        || job.request().reservation() == null
        || state.pendingJobs().stream()
            .filter(other -> !other.id().equals(job.id()) && other.priority() > 0)
            .flatMap(other -> wanted(state, other))
            .anyMatch(theirs ->
                job.request().licenses() != null
                    || !confines(own)
                    || !confines(theirs)
                    || Reservations.hasAny(theirs, own.nodes()));
  }

  private static Stream<Reservation> wanted(ClusterState state, Job job) {
    return state.reservations().values().stream()
        .filter(one ->
            job.request().reservation() == null
                ? Reservations.has(one, ReservationFlag.MAGNETIC)
                : Reservations.isNamedBy(one, job.request()));
  }

  private static boolean confines(Reservation one) {
    return !Reservations.hasAny(one, ReservationFlag.FLEXIBLE, ReservationFlag.ANY_NODES);
  }

  /** Turns the reservation inside out: it keeps the job from all that it does not have. */
  private static boolean hasRoom(ClusterState state, Job job, Reservation own, Instant now) {
    ClusterState plain = MagneticReservations.without(QueueRun.alone(state, job));
    plain = plain.without(own.name());
    JobRequest.Builder request = job.request().toBuilder().reservation(null);
    // as in slurmctld, ANY_NODES does not help a job that is larger than the reservation
    if (!own.nodes().isEmpty() && !Reservations.has(own, ReservationFlag.FLEXIBLE)) {
      request.excludedNodes(excluded(state, job, own));
      if (!own.cores().isEmpty()) {
        List<ReservedCores> rest = own.cores().stream().map(part -> besides(state, part)).toList();
        plain = plain.with(own.toBuilder().cores(rest).flags(0).licenses(null).build());
      }
    }
    plain = plain.with(job.toBuilder().request(request.build()).build());
    return !HetGroups.isComponent(job) && starts(plain, now);
  }

  private static boolean starts(ClusterState state, Instant now) {
    return !Scheduler.starts(state, now, Budget.unlimited()).isEmpty();
  }

  private static String excluded(ClusterState state, Job job, Reservation own) {
    String names =
        Stream.concat(
                Stream.ofNullable(job.request().excludedNodes()),
                state.order().names().stream()
                    .filter(node -> !own.nodes().contains(node))
                    .map(NodeName::value))
            .collect(Collectors.joining(","));
    return names.isEmpty() ? null : names;
  }

  private static ReservedCores besides(ClusterState state, ReservedCores part) {
    Resources whole = NodeResources.offeredBy(state.nodes().require(part.node()));
    return NodeResources.reserved(
        part.node(), Resources.ofCores(whole.cores().andNot(NodeResources.heldBy(part).cores())));
  }

  private static void check(boolean isFault, Job job, String fault, Reservation one) {
    assertFalse(isFault, () -> "job %s (%s) %s %s".formatted(job.id(), job.reason(), fault, one));
  }
}
