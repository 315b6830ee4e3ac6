package baton.controller.apply.reservation;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.Reply;
import baton.controller.apply.change.ReservationRule;
import baton.controller.model.Reservation;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.reservation.Reservations;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Behaviour;

/**
 * A reservation repeats in one way at most, and not at all if it floats.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/reservation.c.
 */
final class RepeatFlags {
  private static final String ONE =
      " multiple reoccurring flags. Please specify only one reoccurring flag";

  private RepeatFlags() {}

  /** Why a reservation with these flags cannot be made; null if it can. */
  static Reply refusalOfNew(Change change, long flags) {
    return areChecked(change) && Long.bitCount(flags & ReservationFlag.REPEATING) > 1
        ? refused("Reservation has" + ONE)
        : null;
  }

  /** What is said of a new one that floats and repeats. */
  static Reply floating(Change change) {
    return refused(
        areChecked(change)
            ? "Reservation request has mutually exclusive flags."
                + " Repeating floating reservations are not supported."
            : null);
  }

  /** Why a reservation cannot get these flags; null if it can. */
  static Reply refusal(Change change, Reservation before, long asked) {
    long wanted = asked & ReservationFlag.REPEATING;
    if (wanted == 0 || !areChecked(change)) {
      return null;
    }
    if (Reservations.has(before, ReservationFlag.FLOATING)) {
      return refused("Cannot add a reoccurring flag to a floating reservation");
    }
    long kept = before.flags() & ReservationFlag.REPEATING & ~(asked >> 1);
    boolean again =
        kept == wanted
            && Behaviour.REPEATING_MAY_BE_SAID_AGAIN.in(EmulatedRelease.of(change.config()));
    return (kept != 0 && !again) || Long.bitCount(wanted) > 1
        ? refused("Cannot update reservation to have" + ONE)
        : null;
  }

  private static boolean areChecked(Change change) {
    return change.follows(ReservationRule.RESERVATIONS_ARE_CHECKED_IN_FULL)
        && Behaviour.RESERVATIONS_REPEAT_IN_ONE_WAY.in(EmulatedRelease.of(change.config()));
  }

  private static Reply refused(String text) {
    return new Reply.Rejected(SlurmError.ESLURM_NOT_SUPPORTED, text);
  }
}
