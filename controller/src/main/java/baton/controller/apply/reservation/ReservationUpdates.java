package baton.controller.apply.reservation;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.Reply;
import baton.controller.apply.change.ReservationRule;
import baton.controller.apply.reservation.nodes.NodeConflicts;
import baton.controller.apply.reservation.nodes.ReplacedNodes;
import baton.controller.apply.reservation.nodes.ReservationNodes;
import baton.controller.apply.reservation.nodes.StoredReservations;
import baton.controller.command.ReservationChanges;
import baton.controller.command.UpdateReservation;
import baton.controller.model.Job;
import baton.controller.model.NodeName;
import baton.controller.model.PartitionName;
import baton.controller.model.Reservation;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.access.Permission;
import baton.controller.rules.reservation.ReservationAccess;
import baton.controller.rules.reservation.Reservations;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Behaviour;
import baton.protocol.type.NoVal;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Reservations changed by hand: slurmctld's checks, in its order.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/reservation.c.
 */
public final class ReservationUpdates {
  /** How far times may lie in the past. */
  static final long YEAR_MINUTES = 365L * 24 * 60;

  private ReservationUpdates() {}

  public static Reply update(Change change, UpdateReservation command) {
    if (!change.access(command.caller()).may(Permission.MANAGE_RESERVATIONS)) {
      return Reply.rejected(SlurmError.ESLURM_USER_ID_MISSING);
    }
    ReservationChanges wanted = command.changes();
    long asked = wanted.flags() == NoVal.NO_VAL64 ? 0 : wanted.flags();
    boolean ofCores =
        ReservationNodes.isGiven(wanted.coreCount())
            && !change.follows(ReservationRule.PARTS_ARE_RESERVED);
    boolean adapts =
        (asked & ChangedFlags.ADAPTING) != 0 && !change.follows(ReservationRule.RESERVATIONS_ADAPT);
    if (adapts || ofCores) {
      return new Reply.Rejected(
          SlurmError.ESLURM_NOT_SUPPORTED,
          "flags REPLACE, REPLACE_DOWN and MAGNETIC of reservations are not honoured yet");
    }
    return command.create()
        ? ReservationCreation.create(change, wanted, asked & ChangedFlags.ofNew(change))
        : change(change, wanted, asked);
  }

  static void others(ReservationChanges wanted, Reservation.Builder next) {
    set(wanted.burstBuffer(), next::burstBuffer);
    set(wanted.comment(), next::comment);
    if (wanted.maxStartDelaySeconds() != NoVal.NO_VAL) {
      next.maxStartDelaySeconds(wanted.maxStartDelaySeconds());
    }
    if (wanted.purgeAfterSeconds() != NoVal.NO_VAL) {
      next.purgeAfterSeconds(wanted.purgeAfterSeconds());
    }
  }

  private static Reply change(Change change, ReservationChanges wanted, long asked) {
    Reservation before =
        wanted.name() == null
            ? null
            : Reservations.find(change.reservations(), wanted.name()).orElse(null);
    if (before == null) {
      return Reply.rejected(SlurmError.ESLURM_RESERVATION_INVALID);
    }
    if (wanted.groupsBefore() != null && !wanted.groupsBefore().equals(before.groups())) {
      return Reply.ACCEPTED;
    }
    Reply refusal = refusalOfRequest(change, before, wanted, asked);
    return refusal != null ? refusal : changeAndStore(change, before, wanted, asked);
  }

  /** The checks that do not need the changed reservation; null if all pass. */
  private static Reply refusalOfRequest(
      Change change, Reservation before, ReservationChanges wanted, long asked) {
    Reply ofCores = ReservationParts.refusalOfCores(change, wanted);
    if (ofCores != null) {
      return ofCores;
    }
    boolean inFull = change.follows(ReservationRule.RESERVATIONS_ARE_CHECKED_IN_FULL);
    boolean moves = ReservationNodes.isChanged(wanted) || (inFull && wanted.nodeCount() == 0);
    boolean ofParts = !before.cores().isEmpty() && moves;
    if (ofParts || ReservationNodes.isGiven(wanted.coreCount())) {
      boolean says =
          Behaviour.CORE_RESERVATIONS_SAY_WHAT_STAYS.in(EmulatedRelease.of(change.config()));
      return new Reply.Rejected(
          SlurmError.ESLURM_CORE_RESERVATION_UPDATE,
          says ? "Updating core/node TRES not supported for core-based reservations" : null);
    }
    Reply ofFlags = RepeatFlags.refusal(change, before, asked);
    if (ofFlags == null) {
      ofFlags = ReplacedNodes.refusalOfFlags(change, before, asked);
    }
    if (ofFlags != null) {
      return ofFlags;
    }
    SlurmError ofPartition = partitionNodes(change, before, wanted, asked);
    if (ofPartition != null) {
      return Reply.rejected(ofPartition);
    }
    if (ReservationFlag.FLOATING.isIn(asked)) {
      return Reply.rejected(SlurmError.ESLURM_INVALID_TIME_VALUE);
    }
    boolean skips = ReservationFlag.SKIP.isIn(asked);
    if (skips && !Reservations.hasAny(before, ReservationFlag.REPEATING)) {
      return Reply.rejected(SlurmError.ESLURM_RESERVATION_NO_SKIP);
    }
    if (inFull
        && "".equals(wanted.partition())
        && Behaviour.RESERVATIONS_KEEP_THEIR_PARTITION.in(EmulatedRelease.of(change.config()))) {
      return new Reply.Rejected(
          SlurmError.ESLURM_INVALID_PARTITION_NAME, "Reservation partition cannot be removed");
    }
    return null;
  }

  private static Reply changeAndStore(
      Change change, Reservation before, ReservationChanges wanted, long asked) {
    Reservation.Builder next =
        before.toBuilder().flags(ChangedFlags.applied(change, before.flags(), asked));
    others(wanted, next);
    if ("".equals(wanted.features())
        && change.follows(ReservationRule.RESERVED_FEATURES_ARE_CLEARED)) {
      next.features(null);
    }
    SlurmError refusal = changedPartition(change, wanted, next);
    if (refusal == null) {
      refusal = ReservedLicenses.change(change, wanted, next);
    }
    if (refusal == null && wanted.features() != null && !wanted.features().isEmpty()) {
      refusal = SlurmError.ESLURM_NOT_SUPPORTED;
    }
    if (refusal == null) {
      refusal = ChangedAccessLists.take(change, wanted, next);
    }
    if (refusal == null) {
      refusal = ChangedTimes.take(change, wanted, asked, next);
    }
    if (refusal != null) {
      return Reply.rejected(refusal);
    }
    Reply ofNodes = ReplacedNodes.refusalOfNodes(change, next.build(), wanted);
    if (ofNodes != null) {
      return ofNodes;
    }
    refusal = changedNodes(change, wanted, next);
    if (refusal != null) {
      return Reply.rejected(refusal);
    }
    // neither a deleted account nor a job stops the refresh of group members
    if (wanted.groupsBefore() == null
        && !ReservationAccess.isForKnown(change.state(), next.build())) {
      return Reply.rejected(SlurmError.ESLURM_INVALID_ACCOUNT);
    }
    Job lockedOut =
        wanted.groupsBefore() == null ? LockedOutJobs.first(change, before, next.build()) : null;
    if (lockedOut != null) {
      return new Reply.Rejected(
          SlurmError.ESLURM_RESERVATION_BUSY,
          "Reservation update rejected because of JobId=" + lockedOut.id());
    }
    boolean inFull = change.follows(ReservationRule.RESERVATIONS_ARE_CHECKED_IN_FULL);
    if (inFull && next.build().nodes().isEmpty() && needsNodes(next.build())) {
      return Reply.rejected(SlurmError.ESLURM_RESERVATION_INVALID);
    }
    boolean skips = ReservationFlag.SKIP.isIn(asked);
    if (skips && ReservationTimes.isUsed(change, before)) {
      return Reply.rejected(SlurmError.ESLURM_RESERVATION_BUSY);
    }
    StoredReservations.put(change, next.skipped(skips).build());
    return Reply.ACCEPTED;
  }

  /** Why PART_NODES cannot be set; null if it can, or is not asked for. */
  private static SlurmError partitionNodes(
      Change change, Reservation before, ReservationChanges wanted, long asked) {
    boolean judged =
        ReservationFlag.PARTITION_NODES.isIn(asked)
            && change.follows(ReservationRule.PART_NODES_ARE_OF_A_PARTITION);
    if (judged && before.partition() == null && wanted.partition() == null) {
      return SlurmError.ESLURM_INVALID_PARTITION_NAME;
    }
    if (judged && !"ALL".equalsIgnoreCase(wanted.nodes())) {
      return SlurmError.ESLURM_INVALID_NODE_NAME;
    }
    return judged && ((before.flags() | asked) & ReservationFlag.REPLACING) != 0
        ? SlurmError.ESLURM_NOT_SUPPORTED
        : null;
  }

  private static SlurmError changedPartition(
      Change change, ReservationChanges wanted, Reservation.Builder next) {
    if (wanted.partition() == null) {
      return null;
    }
    if (wanted.partition().isEmpty()) {
      next.partition(null);
      return null;
    }
    PartitionName name = PartitionName.of(wanted.partition());
    next.partition(name);
    return change.partition(name) == null ? SlurmError.ESLURM_INVALID_PARTITION_NAME : null;
  }

  private static SlurmError changedNodes(
      Change change, ReservationChanges wanted, Reservation.Builder next) {
    Reservation draft = next.build();
    if (wanted.nodes() != null && !wanted.nodes().isEmpty()) {
      List<NodeName> named = ReservationNodes.changed(change, draft, wanted.nodes());
      if (named == null) {
        return SlurmError.ESLURM_INVALID_NODE_NAME;
      }
      if (named.isEmpty() && ReservationNodes.hasSign(wanted.nodes()) && needsNodes(draft)) {
        return SlurmError.ESLURM_RESERVATION_INVALID;
      }
      long flags = draft.flags();
      boolean ofPartition = change.partition(draft.partition()) != null;
      next.nodes(named)
          .flags(
              ChangedFlags.named(
                  ofPartition ? flags : flags & ~ReservationFlag.PARTITION_NODES.bit(),
                  wanted.nodes()));
    }
    boolean counted =
        change.follows(ReservationRule.RESERVATIONS_ARE_CHECKED_IN_FULL)
            ? wanted.nodeCount() != NoVal.NO_VAL
            : orNull(wanted.nodes()) == null && ReservationNodes.isGiven(wanted.nodeCount());
    SlurmError refusal = counted ? resized(change, wanted.nodeCount(), next) : null;
    return refusal == null ? NodeConflicts.refusal(change, next.build()) : refusal;
  }

  /** Only one that grows needs a partition. */
  private static SlurmError resized(Change change, long count, Reservation.Builder next) {
    Reservation draft = next.build();
    if (count > draft.nodes().size()
        || !change.follows(ReservationRule.RESERVATIONS_ARE_CHECKED_IN_FULL)) {
      SlurmError refusal = ReservationCreation.usualPartition(change, next);
      if (refusal != null) {
        return refusal;
      }
    }
    next.flags(
        draft.flags() & ~(ReservationFlag.PARTITION_NODES.bit() | ReservationFlag.ALL_NODES.bit()));
    List<NodeName> chosen =
        ReservationNodes.resized(change, next.build(), count, /* byCores= */ true);
    if (chosen == null) {
      return ReservationNodes.shortage(change, next.build(), count);
    }
    next.nodes(new ArrayList<>(chosen));
    if (change.follows(ReservationRule.GROWTH_MAY_LEAVE_NO_PARTITION)
        && !Behaviour.GROWN_RESERVATIONS_NAME_A_PARTITION.in(EmulatedRelease.of(change.config()))) {
      next.partition(draft.partition());
    }
    return null;
  }

  private static boolean needsNodes(Reservation one) {
    return !Reservations.has(one, ReservationFlag.ANY_NODES)
        || (one.licenses() == null && one.burstBuffer() == null);
  }

  static String orNull(String text) {
    return text == null || text.isEmpty() ? null : text;
  }

  /** Null leaves a text, an empty one clears it. */
  private static void set(String wanted, Consumer<String> setter) {
    if (wanted != null) {
      setter.accept(orNull(wanted));
    }
  }
}
