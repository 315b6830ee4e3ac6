package baton.controller.apply.reservation;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.ReservationRule;
import baton.controller.command.ReservationChanges;
import baton.controller.model.Reservation;
import baton.controller.rules.EmulatedRelease;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Behaviour;
import java.util.function.Consumer;

/**
 * Who a reservation is for after a change of it.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/reservation.c.
 */
final class ChangedAccessLists {
  private enum Kind {
    USERS,
    ACCOUNTS
  }

  private ChangedAccessLists() {}

  static SlurmError take(Change change, ReservationChanges wanted, Reservation.Builder next) {
    Reservation before = next.build();
    if (!take(change, before.accounts(), wanted.accounts(), Kind.ACCOUNTS, next::accounts)) {
      return SlurmError.ESLURM_INVALID_ACCOUNT;
    }
    if (wanted.groups() != null) {
      next.groups(ReservationUpdates.orNull(wanted.groups())).memberIds(wanted.memberIds());
      if (!wanted.groups().isEmpty() && wanted.memberIds().isEmpty()) {
        return SlurmError.ESLURM_GROUP_ID_MISSING;
      }
    }
    if (!take(change, before.users(), wanted.users(), Kind.USERS, next::users)) {
      return SlurmError.ESLURM_USER_ID_MISSING;
    }
    if (next.build().users() != null && next.build().groups() != null) {
      return SlurmError.ESLURM_RESERVATION_USER_GROUP;
    }
    SlurmError refusal = AllowedJobs.change(change, wanted, next);
    if (refusal != null) {
      return refusal;
    }
    Reservation now = next.build();
    String qos = ReservationUpdates.orNull(now.qos());
    boolean nobody = now.users() == null && now.accounts() == null && now.groups() == null;
    return nobody && !AllowedJobs.areNamed(change, qos, now.allowedPartitions())
        ? SlurmError.ESLURM_RESERVATION_EMPTY
        : null;
  }

  /** Changes a list of users or accounts; false if that is refused. */
  private static boolean take(
      Change change, String before, String asked, Kind kind, Consumer<String> setter) {
    if (asked == null) {
      return true;
    }
    if (!change.follows(ReservationRule.RESERVATIONS_ARE_CHECKED_IN_FULL)) {
      setter.accept(NameList.changed(before, asked));
      return true;
    }
    String meant = NameList.meant(asked);
    if (meant == null) {
      return false;
    }
    boolean stays = Behaviour.RESERVED_EXCEPTIONS_STAY.in(EmulatedRelease.of(change.config()));
    boolean except =
        stays ? NameList.staysExceptions(before, meant) : NameList.becomesExceptions(before, meant);
    if (stays) {
      setter.accept(NameList.changed(before, meant, except));
    } else if (kind == Kind.ACCOUNTS) {
      setter.accept(NameList.changedForNamedOnly(before, meant));
    } else {
      setter.accept(NameList.changedAsIfAllowed(before, meant));
    }
    boolean mustBeThere = kind == Kind.ACCOUNTS || areAlike(change);
    return !mustBeThere || NameList.hasAllThatGo(before, meant, except);
  }

  private static boolean areAlike(Change change) {
    return change.follows(ReservationRule.RESERVATIONS_ARE_CHECKED_IN_FULL)
        && Behaviour.RESERVED_NAMES_CHANGE_ALIKE.in(EmulatedRelease.of(change.config()));
  }
}
