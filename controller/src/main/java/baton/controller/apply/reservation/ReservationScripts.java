package baton.controller.apply.reservation;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.ReservationRule;
import baton.controller.model.ClusterState;
import baton.controller.model.Effect;
import baton.controller.model.EffectKind;
import baton.controller.model.Reservation;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.rules.reservation.Reservations;
import baton.controller.rules.setting.Setting;
import baton.controller.rules.setting.Settings;
import baton.protocol.type.JobId;
import java.time.Instant;
import java.util.List;

/**
 * Queues ResvProlog and ResvEpilog, once for each occurrence of a reservation. A deleted
 * reservation gets no epilog.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/reservation.c.
 */
final class ReservationScripts {
  private ReservationScripts() {}

  static boolean areDue(ClusterState state, Reservation one, Instant now) {
    return ReservationRule.RESERVATIONS_RUN_SCRIPTS.holdsIn(state)
        && (isPrologDue(one, now) || isEpilogDue(one, now));
  }

  /** slurmctld stores the offset of a floating reservation as its start, which is long past. */
  private static boolean isPrologDue(Reservation one, Instant now) {
    return !one.prologRan()
        && (!one.start().isAfter(now) || Reservations.has(one, ReservationFlag.FLOATING));
  }

  private static boolean isEpilogDue(Reservation one, Instant now) {
    return !one.epilogRan() && !(one.skipped() ? one.start() : one.end()).isAfter(now);
  }

  /** Queues the scripts that are due. The caller stores the returned reservation. */
  static Reservation queueDue(Change change, Reservation one) {
    if (!areDue(change.state(), one, change.now())) {
      return one;
    }
    Reservation.Builder next = one.toBuilder();
    if (isPrologDue(one, change.now())) {
      next.prologRan(true);
      // One that began before format 5 may have had its prolog from slurmctld.
      if (!one.begun()) {
        queue(change, Settings.RESV_PROLOG, one);
      }
    }
    if (isEpilogDue(one, change.now())) {
      next.epilogRan(true);
      queue(change, Settings.RESV_EPILOG, one);
    }
    return next.build();
  }

  private static void queue(Change change, Setting<String> script, Reservation one) {
    String path = script.in(change.config());
    if (!path.isEmpty()) {
      change.owe(
          Effect.builder()
              .kind(EffectKind.RUN_RESERVATION_SCRIPT)
              .jobId(JobId.of(0))
              .text(path)
              .arguments(List.of(one.name().value())));
    }
  }
}
