package baton.controller.rpc.cluster;

import baton.controller.apply.StateMachine;
import baton.controller.apply.change.Outcome;
import baton.controller.apply.change.Reply;
import baton.controller.command.UpdateReservation;
import baton.controller.model.ClusterState;
import baton.controller.rules.reservation.ReservationOverlap;
import baton.controller.rules.reservation.Reservations;
import baton.protocol.type.NoVal;
import java.time.ZoneId;

/**
 * Overlaps of reservations that depend on which days are weekdays. The time zone is a fact of this
 * host, so {@code apply} cannot find them: the command is tried on a copy of the state.
 */
final class LocalDays {
  private LocalDays() {}

  /** True if the command keeps or names nodes, and some reservation goes by the days. */
  static boolean matter(ClusterState state, UpdateReservation command) {
    long flags = command.changes().flags();
    boolean chooses =
        command.create()
            ? command.changes().nodes() == null
            : command.changes().nodeCount() != NoVal.NO_VAL;
    return !chooses
        && ((flags != NoVal.NO_VAL64 && (flags & ReservationOverlap.BY_DAYS) != 0)
            || state.reservations().values().stream()
                .anyMatch(one -> Reservations.hasAny(one, ReservationOverlap.BY_DAYS)));
  }

  /** True if the command would be carried out, and its reservation then overlap another. */
  static boolean overlap(ClusterState state, UpdateReservation command, ZoneId zone) {
    Outcome outcome = StateMachine.apply(state, command);
    String name =
        outcome.reply() instanceof Reply.ReservationMade made
            ? made.name()
            : outcome.reply().equals(Reply.ACCEPTED) ? command.changes().name() : null;
    return Reservations.find(outcome.next().reservations(), name)
        .filter(one -> ReservationOverlap.isInTheWay(outcome.next(), one, command.time(), zone))
        .isPresent();
  }
}
