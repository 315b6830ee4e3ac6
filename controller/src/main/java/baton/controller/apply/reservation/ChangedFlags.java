package baton.controller.apply.reservation;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.ReservationRule;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.rules.EmulatedRelease;
import baton.protocol.type.Behaviour;

/** Which flags of a reservation a request sets and clears. */
final class ChangedFlags {
  /** Flags that are kept as they are asked for. */
  private static final long SETTABLE =
      ReservationFlag.MAINTENANCE.bit()
          | ReservationFlag.FLEXIBLE.bit()
          | ReservationFlag.OVERLAP.bit()
          | ReservationFlag.IGNORE_JOBS.bit()
          | ReservationFlag.REPEATING
          | ReservationFlag.STATIC.bit()
          | ReservationFlag.ANY_NODES.bit()
          | ReservationFlag.PARTITION_NODES.bit()
          | ReservationFlag.FLOATING.bit()
          | ReservationFlag.PURGE_WHEN_IDLE.bit()
          | ReservationFlag.NO_HOLD_JOBS.bit();

  /** What earlier formats refuse. */
  static final long ADAPTING = ReservationFlag.REPLACING | ReservationFlag.MAGNETIC.bit();

  /** Those that another bit of a change, the next one, clears. */
  private static final long CLEARABLE =
      ReservationFlag.MAINTENANCE.bit()
          | ReservationFlag.FLEXIBLE.bit()
          | ReservationFlag.IGNORE_JOBS.bit()
          | ReservationFlag.REPEATING
          | ReservationFlag.STATIC.bit()
          | ReservationFlag.ANY_NODES.bit()
          | ReservationFlag.PARTITION_NODES.bit();

  private ChangedFlags() {}

  /** What the flags say about where nodes come from. */
  static long named(long flags, String nodes) {
    boolean all = nodes.equalsIgnoreCase("ALL");
    long kept = all ? flags : flags & ~ReservationFlag.PARTITION_NODES.bit();
    boolean ofCluster = all && !ReservationFlag.PARTITION_NODES.isIn(kept);
    return (kept & ~ReservationFlag.ALL_NODES.bit())
        | ReservationFlag.NAMED_NODES.bit()
        | (ofCluster ? ReservationFlag.ALL_NODES.bit() : 0);
  }

  /** The flags that a new reservation may have. No update sets or clears FORCE_START. */
  static long ofNew(Change change) {
    boolean mayForce =
        change.follows(ReservationRule.STARTS_MAY_BE_FORCED)
            && Behaviour.RESERVATIONS_MAY_HAVE_BEGUN.in(EmulatedRelease.of(change.config()));
    return settable(change) | (mayForce ? ReservationFlag.FORCE_START.bit() : 0);
  }

  static long settable(Change change) {
    long adapting = change.follows(ReservationRule.RESERVATIONS_ADAPT) ? ADAPTING : 0;
    return SETTABLE | adapting | userDelete(change) | ofParts(change);
  }

  /** How parts of nodes are meant, in the words that the release knows. */
  private static long ofParts(Change change) {
    if (!change.follows(ReservationRule.PARTS_ARE_RESERVED)) {
      return 0;
    }
    return Behaviour.RESERVATIONS_CHOOSE_AS_JOBS.in(EmulatedRelease.of(change.config()))
        ? ReservationFlag.PER_NODE.bit()
        : ReservationFlag.FIRST_CORES.bit();
  }

  /** The flag, where Slurm knows it. */
  private static long userDelete(Change change) {
    boolean known =
        change.follows(ReservationRule.RESERVATIONS_CAN_BE_THEIR_USERS)
            && Behaviour.USERS_MAY_DELETE_RESERVATIONS.in(EmulatedRelease.of(change.config()));
    return known ? ReservationFlag.USER_DELETE.bit() : 0;
  }

  static long applied(Change change, long before, long asked) {
    long magnetic =
        change.follows(ReservationRule.RESERVATIONS_ADAPT) ? ReservationFlag.MAGNETIC.bit() : 0;
    long cleared = (asked >> 1) & (CLEARABLE | magnetic | userDelete(change)) & ~asked;
    long down = ReservationFlag.REPLACE.isIn(asked) ? ReservationFlag.REPLACE_DOWN.bit() : 0;
    long set = asked & settable(change) & ~(ReservationFlag.FLOATING.bit() | down);
    long flags = (before & ~cleared) | set;
    return ReservationFlag.KEEP_WHEN_IDLE.isIn(asked)
        ? flags & ~ReservationFlag.PURGE_WHEN_IDLE.bit()
        : flags;
  }
}
