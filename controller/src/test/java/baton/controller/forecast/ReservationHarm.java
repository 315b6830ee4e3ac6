package baton.controller.forecast;

import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeResources;
import baton.controller.model.Reservation;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.model.resource.Licenses;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.license.ClusterLicenses;
import baton.controller.rules.reservation.Reservations;
import baton.controller.rules.setting.Settings;
import baton.controller.scheduler.Plan;
import baton.protocol.type.JobId;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Fails if a job takes what is reserved for others, or if a reservation ends or holds a job too
 * early. It does not use {@code ReservedNodes}.
 */
final class ReservationHarm implements TimedCluster.Observer {
  private static final String LICENSE = "cad";

  /** Jobs that started in a reservation. They may outlast it, and then name none. */
  private final Set<JobId> guests = new HashSet<>();

  @Override
  public void planned(ClusterState before, Plan plan, ClusterState after, Instant now) {
    boolean moves =
        !plan.replacements().isEmpty()
            || plan.starts().stream().anyMatch(start -> !start.replacements().isEmpty());
    for (Job job : after.jobs().values()) {
      if (JobLifecycle.isActive(job) && JobLifecycle.isPending(before.jobs().require(job.id()))) {
        Reservation own = own(after, job);
        if (own != null) {
          guests.add(job.id());
          checkGuest(after, job, own, moves);
        } else {
          guests.remove(job.id());
          checkOutsider(after, job, now);
        }
        checkLicenses(before, job, now);
      }
    }
  }

  private static void checkGuest(ClusterState state, Job job, Reservation own, boolean moves) {
    Instant now = job.startTime();
    boolean flexible = Reservations.has(own, ReservationFlag.FLEXIBLE);
    check(own.users().equals(job.request().userName()), job, "has no right to", own);
    // as in slurmctld, the second of the end still counts
    boolean isInTime = Reservations.isActive(own, now) || now.equals(own.end());
    check(flexible || isInTime, job, "starts outside the time of", own);
    if (moves) {
      return;
    }
    check(
        flexible
            || Reservations.has(own, ReservationFlag.ANY_NODES)
            || shares(job).stream().allMatch(share -> isInside(share, own)),
        job,
        "starts outside",
        own);
    // as in slurmctld, only whole nodes are kept from the jobs of other reservations
    for (Reservation other : state.reservations().values()) {
      if (other.id() != own.id()
          && other.cores().isEmpty()
          && !Reservations.hasAny(own, ReservationFlag.OVERLAPPING)) {
        check(!runsInto(job, other, now), job, "starts into", other);
      }
    }
  }

  private static void checkOutsider(ClusterState state, Job job, Instant now) {
    for (Reservation one : state.reservations().values()) {
      check(!runsInto(job, one, now), job, "starts without access into", one);
    }
  }

  private static void checkLicenses(ClusterState before, Job job, Instant now) {
    long needed = licenses(job.heldLicenses());
    if (needed == 0) {
      return;
    }
    needed += before.index().licenses().get(LICENSE).orElse(0L);
    for (Reservation other : before.reservations().values()) {
      if (!Reservations.isNamedBy(other, job.request())
          && Reservations.span(other, now).overlaps(now, job.endTime())) {
        needed += licenses(other.licenses());
        check(needed <= ClusterLicenses.all(before).of(LICENSE), job, "takes licenses of", other);
      }
    }
  }

  @Override
  public void rests(ClusterState state, Instant now) {
    for (Job job : state.jobs().values()) {
      if (JobLifecycle.isRunning(job) && !guests.contains(job.id()) && !isDelayed(state, job)) {
        for (Reservation one : state.reservations().values()) {
          boolean tolerates =
              Reservations.hasAny(one, ReservationFlag.IGNORE_JOBS, ReservationFlag.FLOATING);
          check(tolerates || !runsInto(job, one, now), job, "runs into", one);
        }
      }
    }
  }

  /** As in slurmctld, suspension, a boot or a grace time moves a job's end past a reservation. */
  private static boolean isDelayed(ClusterState state, Job job) {
    return job.suspendTime() != null
        || job.preemptTime() != null
        || state.config().parameters().stream().anyMatch(one -> one.name().equals("SuspendTime"));
  }

  @Override
  public void timePassed(ClusterState before, ClusterState after, Instant now) {
    for (Job job : before.jobs().values()) {
      Reservation own = own(before, job);
      Job next = after.jobs().get(job.id()).orElse(job);
      if (JobLifecycle.isRunning(job) && job.endTime().isAfter(now)) {
        boolean isOver =
            own != null
                && !Reservations.has(own, ReservationFlag.FLEXIBLE)
                && !own.end().plus(Settings.RESV_OVER_RUN.in(before.config())).isAfter(now);
        check(
            isOver || JobLifecycle.isActive(next) || HetGroups.isComponent(job),
            job,
            "is ended early in",
            own);
      } else if (JobLifecycle.isPending(job) && job.priority() > 0 && next.priority() == 0) {
        check(
            next.reason() == JobReason.RESERVATION_DELETED
                && !own.end().isAfter(now)
                && !Reservations.hasAny(own, ReservationFlag.REPEATING)
                && !Reservations.has(own, ReservationFlag.NO_HOLD_JOBS),
            job,
            "is held by",
            own);
      }
    }
  }

  private static boolean runsInto(Job job, Reservation one, Instant now) {
    return Reservations.span(one, now).overlaps(now, job.endTime())
        && shares(job).stream().anyMatch(share -> touches(share, one));
  }

  private static boolean touches(NodeAllocation share, Reservation one) {
    return one.cores().isEmpty()
        ? one.nodes().contains(share.node())
        : one.cores().stream()
            .filter(part -> part.node().equals(share.node()))
            .anyMatch(part -> NodeResources.heldBy(part).overlaps(NodeResources.heldBy(share)));
  }

  private static boolean isInside(NodeAllocation share, Reservation one) {
    return one.nodes().contains(share.node())
        && one.cores().stream()
            .filter(part -> part.node().equals(share.node()))
            .map(part -> NodeResources.heldBy(part).cores())
            .allMatch(
                cores -> NodeResources.heldBy(share).cores().andNot(cores).cardinality() == 0);
  }

  private static List<NodeAllocation> shares(Job job) {
    return job.allocation().get(0).nodes();
  }

  private static long licenses(String text) {
    return text == null ? 0 : Licenses.parse(text).orElse(Licenses.NONE).of(LICENSE);
  }

  private static Reservation own(ClusterState state, Job job) {
    return Reservations.find(state.reservations(), job.request().reservation()).orElse(null);
  }

  private static void check(boolean holds, Job job, String fault, Reservation one) {
    assertTrue(holds, () -> "job %s %s %s".formatted(job.id(), fault, one));
  }
}
