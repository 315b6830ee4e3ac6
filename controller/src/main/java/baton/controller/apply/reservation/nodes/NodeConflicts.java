package baton.controller.apply.reservation.nodes;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.ReservationRule;
import baton.controller.model.Holding;
import baton.controller.model.Job;
import baton.controller.model.NodeName;
import baton.controller.model.Reservation;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.reservation.ReservationOverlap;
import baton.controller.rules.reservation.Reservations;
import baton.controller.rules.reservation.ReservedNodes;
import baton.protocol.error.SlurmError;
import java.util.List;

/** Finds the jobs and other reservations that keep a reservation from having a node. */
public final class NodeConflicts {
  private NodeConflicts() {}

  /** Why the reservation cannot have its nodes; null if it can. */
  public static SlurmError refusal(Change change, Reservation wanted) {
    SlurmError overlap = overlap(change, wanted);
    if (overlap != null) {
      return overlap;
    }
    boolean ignores = Reservations.has(wanted, ReservationFlag.IGNORE_JOBS);
    return !ignores && isUsed(change, wanted, wanted.nodes()) ? SlurmError.ESLURM_NODES_BUSY : null;
  }

  /** Refuses nodes that another reservation has as a whole; null if none has. */
  public static SlurmError overlap(Change change, Reservation wanted) {
    return !Reservations.hasAny(wanted, ReservationFlag.OVERLAPPING)
            && overlapping(change, wanted, wanted.nodes(), ReservationFlag.OVERLAPPING) != null
        ? SlurmError.ESLURM_RESERVATION_OVERLAP
        : null;
  }

  /** Another reservation that has one of the nodes at that time; null for none. */
  private static Reservation overlapping(
      Change change, Reservation wanted, List<NodeName> nodes, long unlessFlags) {
    for (Reservation other : change.reservations().values()) {
      if (counts(change, wanted, other, unlessFlags)
          && Reservations.hasAny(other, nodes)
          && ReservationOverlap.meet(change.state(), wanted, other, change.now())) {
        return other;
      }
    }
    return null;
  }

  /**
   * @param unlessFlags a reservation with one of these does not count
   */
  static boolean counts(Change change, Reservation wanted, Reservation other, long unlessFlags) {
    return other.id() != wanted.id()
        && (Reservations.hasWholeNodes(other)
            || !change.follows(ReservationRule.PARTS_ARE_RESERVED))
        && !Reservations.hasAny(other, unlessFlags);
  }

  /** Whether a job, other than its own, runs on one of the nodes beyond its start. */
  private static boolean isUsed(Change change, Reservation wanted, List<NodeName> nodes) {
    for (NodeName name : nodes) {
      for (Holding holding : change.holdingsOn(name)) {
        if (isInTheWay(change, wanted, holding)) {
          return true;
        }
      }
    }
    return false;
  }

  /** True if a job from outside the reservation still runs when it begins. */
  static boolean isInTheWay(Change change, Reservation wanted, Holding holding) {
    Job job = change.job(holding.jobId());
    return JobLifecycle.isRunning(job)
        && job.endTime().isAfter(Reservations.span(wanted, change.now()).start())
        && !Reservations.isNamedBy(wanted, job.request());
  }

  /**
   * Whether neither a job nor a reservation that allows no overlap has a node when this one holds.
   */
  public static boolean isFreeFor(Change change, Reservation one, NodeName name) {
    List<NodeName> nodes = List.of(name);
    boolean used =
        Reservations.has(one, ReservationFlag.REPLACE)
            ? !change.holdingsOn(name).isEmpty()
            : !Reservations.has(one, ReservationFlag.IGNORE_JOBS) && isUsed(change, one, nodes);
    if (!change.follows(ReservationRule.COUNTED_NODES_MAY_OVERLAP)) {
      return !used && overlapping(change, one, nodes, 0) == null;
    }
    return !used
        && (Reservations.hasAny(one, ReservationFlag.OVERLAPPING)
            || overlapping(change, one, nodes, ReservedNodes.sharingFlags(change.config()))
                == null);
  }
}
