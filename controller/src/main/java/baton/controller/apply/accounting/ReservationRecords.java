package baton.controller.apply.accounting;

import baton.controller.apply.change.AccountingRule;
import baton.controller.apply.change.Change;
import baton.controller.model.Reservation;
import baton.controller.model.ReservationName;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.accounting.ClusterRecords;
import baton.controller.rules.tres.ReservedTres;
import baton.protocol.message.DbdReservation;
import baton.protocol.message.MessageType;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Release;
import java.time.Instant;
import java.util.Objects;

/** Tells slurmdbd what became of reservations. */
final class ReservationRecords {
  private final Change change;

  ReservationRecords(Change change) {
    this.change = change;
  }

  /** All that there is now is told, as slurmdbd may not know it. */
  void tellAnew(Reservation reservation) {
    if (!isFloating(reservation)) {
      add(reservation);
    }
  }

  /** A record's node indexes refer to the cluster's node list at the record's start. */
  void nodeListChanged(Reservation reservation) {
    if (!isFloating(reservation)) {
      boolean hasBegun = reservation.start().isBefore(change.now());
      modify(reservation, hasBegun ? begun(reservation, change.now()) : reservation);
    }
  }

  void changed(ReservationName name) {
    Reservation before = change.before().reservations().get(name).orElse(null);
    Reservation now = change.reservations().get(name).orElse(null);
    boolean silent = isReplacement(before, now) && !tellsOfReplacements(now);
    if (isFloating(before) || isFloating(now) || silent) {
      return;
    }
    if (now == null && before != null) {
      boolean keeps = change.follows(AccountingRule.RESERVATIONS_KEEP_THEIR_RECORDS);
      tell(
          MessageType.DBD_REMOVE_RESV,
          keeps
              ? ClusterRecords.reservationOver(change.state(), before, endOf(before))
              : ClusterRecords.reservation(change.state(), before, null));
    } else if (before == null && now != null) {
      addNew(now);
    } else if (before != null && (before.id() != now.id() || comesAgain(before, now))) {
      if (before.skipped() && comesAgain(before, now)) {
        tell(
            MessageType.DBD_REMOVE_RESV,
            ClusterRecords.reservationOver(change.state(), before, change.now()));
      }
      add(begun(now, null)); // its next time
    } else if (before != null && (isOther(before, now) || isAtOtherTimes(before, now))) {
      modify(before, begun(now, recordStart(before, now)));
    }
  }

  private boolean tellsOfReplacements(Reservation reservation) {
    Release release = EmulatedRelease.of(change.config());
    return Behaviour.REPLACED_NODES_ARE_TOLD.in(release)
        || ((reservation.flags() & ReservationFlag.REPLACING) != 0
            && Behaviour.REPLACING_RESERVATIONS_ARE_TOLD.in(release)
            && change.follows(AccountingRule.RESERVATIONS_KEEP_THEIR_RECORDS));
  }

  /** One whose jobs overran it is removed after its end. */
  private Instant endOf(Reservation removed) {
    Instant end = removed.end();
    return end != null && end.isBefore(change.now()) ? end : change.now();
  }

  /** slurmdbd tells records apart by number and start, so the number may stay. */
  private boolean comesAgain(Reservation before, Reservation now) {
    return (before.flags() & ReservationFlag.REPEATING) != 0
        && (before.skipped() || !before.end().isAfter(change.now()))
        && now.start().isAfter(before.start())
        && change.follows(AccountingRule.REPEATED_RESERVATIONS_GET_RECORDS);
  }

  /** It got other nodes for those that were down or in use; who names nodes keeps them. */
  private boolean isReplacement(Reservation before, Reservation now) {
    if (before == null
        || now == null
        || ReservationFlag.NAMED_NODES.isIn(now.flags())
        || before.nodes().size() != now.nodes().size()) {
      return false;
    }
    Reservation.Builder undone = now.toBuilder().nodes(before.nodes());
    if (!before.nodes().equals(now.nodes())
        && change.follows(AccountingRule.MOVED_CORES_COUNT_AS_REPLACED_NODES)) {
      undone.cores(before.cores()); // no update may move cores, so a plan did
    }
    return before.equals(undone.build());
  }

  /** It never begins: it is always so long ahead. */
  private boolean isFloating(Reservation reservation) {
    return reservation != null
        && ReservationFlag.FLOATING.isIn(reservation.flags())
        && change.follows(AccountingRule.RESERVATIONS_KEEP_THEIR_RECORDS);
  }

  /** What others had until now stays in the record that ends: another one begins. */
  private Instant recordStart(Reservation before, Reservation now) {
    if (!change.follows(AccountingRule.RESERVATIONS_KEEP_THEIR_RECORDS)
        || !before.start().equals(now.start())) {
      return null;
    }
    return isOther(before, now) && now.start().isBefore(change.now())
        ? change.now()
        : before.recordStart();
  }

  private Reservation begun(Reservation now, Instant recordStart) {
    if (Objects.equals(now.recordStart(), recordStart)) {
      return now;
    }
    Reservation next = now.toBuilder().recordStart(recordStart).build();
    change.put(next);
    return next;
  }

  /** True if its record would say something else of what is reserved, or for whom. */
  private boolean isOther(Reservation before, Reservation now) {
    return before.flags() != now.flags()
        || !before.nodes().equals(now.nodes())
        || !before.cores().equals(now.cores())
        || !Objects.equals(before.accounts(), now.accounts())
        || !Objects.equals(before.users(), now.users())
        || (!(Objects.equals(before.groups(), now.groups()) && hasSameLicenses(before, now))
            && change.follows(AccountingRule.RESERVATIONS_KEEP_THEIR_RECORDS))
        || !Objects.equals(before.comment(), now.comment());
  }

  /** A record has only the licenses of AccountingStorageTRES. */
  private boolean hasSameLicenses(Reservation before, Reservation now) {
    return Objects.equals(before.licenses(), now.licenses())
        || Objects.equals(
            ReservedTres.of(change.state(), before).byNumber(),
            ReservedTres.of(change.state(), now).byNumber());
  }

  private static boolean isAtOtherTimes(Reservation before, Reservation now) {
    return !before.start().equals(now.start()) || !before.end().equals(now.end());
  }

  /** slurmdbd must not count the time before a forced start as reserved: other jobs ran then. */
  private void addNew(Reservation made) {
    DbdReservation record = ClusterRecords.reservation(change.state(), made, null);
    if (ReservationFlag.FORCE_START.isIn(made.flags()) && made.start().isBefore(change.now())) {
      record = record.toBuilder().forceStartTime(change.now().getEpochSecond()).build();
    }
    tell(MessageType.DBD_ADD_RESV, record);
  }

  private void add(Reservation reservation) {
    tell(MessageType.DBD_ADD_RESV, ClusterRecords.reservation(change.state(), reservation, null));
  }

  private void modify(Reservation before, Reservation now) {
    tell(
        MessageType.DBD_MODIFY_RESV,
        ClusterRecords.reservation(change.state(), now, ClusterRecords.startOfRecord(before)));
  }

  private void tell(MessageType type, DbdReservation record) {
    DbdQueue.tell(change, type, record);
  }
}
