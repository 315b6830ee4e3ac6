package baton.controller.apply.reservation;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.JobRule;
import baton.controller.apply.change.ReservationRule;
import baton.controller.command.ReservationChanges;
import baton.controller.model.Reservation;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.model.resource.Licenses;
import baton.controller.rules.license.ClusterLicenses;
import baton.controller.rules.reservation.Reservations;
import baton.protocol.error.SlurmError;
import baton.protocol.type.NoVal;
import java.time.Instant;
import java.util.Map;

/**
 * Licences that a reservation is given: no more than others leave at that time.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/reservation.c.
 */
final class ReservedLicenses {
  private ReservedLicenses() {}

  /** Gives a new one its licences; says why not, or null. */
  static SlurmError set(Change change, ReservationChanges wanted, Reservation.Builder made) {
    return take(change, wanted, made, made.build().start(), made.build().end());
  }

  /**
   * Null leaves them, an empty text gives them up. slurmctld goes by the times that the change
   * names: without a start, no other reservation counts.
   */
  static SlurmError change(Change change, ReservationChanges wanted, Reservation.Builder next) {
    long nodes =
        wanted.nodeCount() == NoVal.NO_VAL ? next.build().nodes().size() : wanted.nodeCount();
    if ("".equals(wanted.licenses())
        && nodes == 0
        && change.follows(ReservationRule.RESERVATIONS_ARE_CHECKED_IN_FULL)) {
      return SlurmError.ESLURM_INVALID_LICENSES;
    }
    return take(
        change,
        wanted,
        next,
        wanted.start() == null ? Instant.MAX : wanted.start(),
        wanted.end() == null ? Instant.MAX : wanted.end());
  }

  private static SlurmError take(
      Change change,
      ReservationChanges wanted,
      Reservation.Builder next,
      Instant from,
      Instant until) {
    if (wanted.licenses() == null) {
      return null;
    }
    String licenses = ClusterLicenses.withServers(change.state(), wanted.licenses());
    next.licenses(ReservationUpdates.orNull(licenses));
    if (licenses.isEmpty()) {
      return null;
    }
    Licenses asked =
        change.follows(JobRule.LICENSES_ARE_COUNTED)
            ? ClusterLicenses.asked(change.state(), licenses, true).orElse(null)
            : null;
    boolean fit =
        asked != null
            && (!change.follows(ReservationRule.RESERVATIONS_ARE_CHECKED_IN_FULL)
                || (!asked.anyOne() && areLeft(change, wanted.name(), asked, from, until)));
    return fit ? null : SlurmError.ESLURM_INVALID_LICENSES;
  }

  private static boolean areLeft(
      Change change, String name, Licenses asked, Instant from, Instant until) {
    Licenses all = ClusterLicenses.all(change.state());
    for (Map.Entry<String, Long> one : asked.counts().entrySet()) {
      long sum = one.getValue();
      for (Reservation other : change.reservations().values()) {
        boolean counts =
            other.licenses() != null
                && !other.name().value().equals(name)
                && other.end().isAfter(from)
                && (other.start().isBefore(until)
                    || Reservations.has(other, ReservationFlag.FLOATING));
        if (counts) {
          sum += Licenses.parse(other.licenses()).orElse(Licenses.NONE).of(one.getKey());
        }
      }
      if (sum > all.of(one.getKey())) {
        return false;
      }
    }
    return true;
  }
}
