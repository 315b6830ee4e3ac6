package baton.controller.apply.reservation;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.ReservationRule;
import baton.controller.command.ReservationChanges;
import baton.controller.model.Reservation;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.model.resource.Counts;
import baton.controller.rules.Instants;
import baton.protocol.error.SlurmError;
import baton.protocol.type.NoVal;
import java.time.Duration;
import java.time.Instant;

/** When a reservation begins and ends after a change of it. */
final class ChangedTimes {
  private static final long LATE_SECONDS = 60;

  /** A duration above this is UNLIMITED, or what {@code Duration-=} has left of it. */
  private static final long NEARLY_UNLIMITED_MINUTES = NoVal.INFINITE - Integer.MAX_VALUE / 60;

  private ChangedTimes() {}

  static SlurmError take(
      Change change, ReservationChanges wanted, long asked, Reservation.Builder next) {
    Instant now = change.now();
    Instant earliest = now.minusSeconds(LATE_SECONDS);
    if (wanted.start() != null) {
      boolean floats =
          ReservationFlag.FLOATING.isIn(next.flags())
              && change.follows(ReservationRule.RESERVATIONS_ARE_CHECKED_IN_FULL);
      if (floats || !next.build().start().isAfter(now)) {
        return SlurmError.ESLURM_RSV_ALREADY_STARTED;
      }
      if (wanted.start().isBefore(earliest)) {
        return SlurmError.ESLURM_INVALID_TIME_VALUE;
      }
      next.start(wanted.start());
      long minutes = next.build().durationMinutes();
      if (minutes != NoVal.NO_VAL) {
        next.end(wanted.start().plusSeconds(seconds(change, minutes)));
      }
    }
    if (wanted.end() != null) {
      if (wanted.end().isBefore(earliest)) {
        return SlurmError.ESLURM_INVALID_TIME_VALUE;
      }
      next.end(wanted.end()).durationMinutes(NoVal.NO_VAL);
    }
    if (wanted.durationMinutes() != NoVal.NO_VAL) {
      long minutes = minutes(length(change, next.build()), wanted.durationMinutes(), asked);
      Instant end = next.build().start().plusSeconds(seconds(change, minutes));
      next.durationMinutes(minutes).end(Instants.later(now, end));
    }
    Reservation changed = next.build();
    return changed.start().isBefore(changed.end()) ? null : SlurmError.ESLURM_INVALID_TIME_VALUE;
  }

  /** slurmctld counts the seconds in 32 bits, which makes UNLIMITED 136 years. */
  private static long seconds(Change change, long minutes) {
    boolean wraps =
        minutes > NEARLY_UNLIMITED_MINUTES
            && change.follows(ReservationRule.MOVED_DURATIONS_HAVE_32_BITS);
    return wraps ? (60 * minutes) & NoVal.INFINITE : 60 * minutes;
  }

  /** In minutes. One that was given its end has no duration. */
  private static long length(Change change, Reservation one) {
    return one.durationMinutes() == NoVal.NO_VAL
            && change.follows(ReservationRule.LENGTHS_FOLLOW_FROM_ENDS)
        ? Duration.between(one.start(), one.end()).toMinutes()
        : one.durationMinutes();
  }

  private static long minutes(long before, long given, long asked) {
    if (given == NoVal.INFINITE) {
      return ReservationUpdates.YEAR_MINUTES;
    }
    if (ReservationFlag.LONGER.isIn(asked)) {
      return Counts.kept(before + given);
    }
    return ReservationFlag.SHORTER.isIn(asked) ? Math.max(0, before - given) : given;
  }
}
