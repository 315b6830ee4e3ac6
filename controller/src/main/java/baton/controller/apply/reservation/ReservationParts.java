package baton.controller.apply.reservation;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.Reply;
import baton.controller.apply.change.ReservationRule;
import baton.controller.apply.reservation.nodes.NodeConflicts;
import baton.controller.command.ReservationChanges;
import baton.controller.model.Reservation;
import baton.controller.model.ReservedCores;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.SelectPlugin;
import baton.controller.rules.reservation.Reservations;
import baton.controller.rules.reservation.ReservedNodes;
import baton.controller.rules.tres.TresOption;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Behaviour;
import baton.protocol.type.NoVal;
import java.util.List;

/** Reservations of cores and generic resources: the leader has looked for them. */
final class ReservationParts {
  private ReservationParts() {}

  static boolean areAskedFor(Change change, ReservationChanges wanted) {
    return change.follows(ReservationRule.PARTS_ARE_RESERVED) && TresOption.isForParts(wanted);
  }

  /** Why cores cannot be counted in this cluster; null if they can, or are not. */
  static Reply refusalOfCores(Change change, ReservationChanges wanted) {
    boolean refused =
        wanted.coreCount() != NoVal.NO_VAL
            && SelectPlugin.isLinear(change.config())
            && change.follows(ReservationRule.RESERVATIONS_ARE_CHECKED_IN_FULL)
            && Behaviour.RESERVED_CORES_NEED_CONS_TRES.in(EmulatedRelease.of(change.config()));
    return refused
        ? new Reply.Rejected(
            SlurmError.ESLURM_NOT_SUPPORTED, "CoreCnt only supported with cons_tres.")
        : null;
  }

  /** Gives a reservation its parts, unless others have reserved them in the meantime. */
  static SlurmError reserve(Change change, ReservationChanges wanted, Reservation.Builder made) {
    SlurmError refusal = ReservationCreation.usualPartition(change, made);
    boolean named = !made.build().nodes().isEmpty();
    if (refusal == null && named) {
      refusal = NodeConflicts.overlap(change, made.build());
    }
    if (refusal != null) {
      return refusal;
    }
    List<ReservedCores> parts = wanted.parts();
    long ofGres = wanted.gres() == null ? 0 : ReservationFlag.GRES.bit();
    made.features(ReservationUpdates.orNull(wanted.features()))
        .nodes(parts.stream().map(ReservedCores::node).toList())
        .cores(parts)
        .flags(made.build().flags() | ofGres);
    boolean counted = wanted.coreCount() != NoVal.NO_VAL;
    return parts.isEmpty() || !areLeft(change, made.build(), counted)
        ? SlurmError.ESLURM_NODES_BUSY
        : null;
  }

  private static boolean areLeft(Change change, Reservation wanted, boolean counted) {
    boolean shares =
        Reservations.hasAny(wanted, ReservationFlag.MAINTENANCE, ReservationFlag.OVERLAP);
    boolean exist = wanted.nodes().stream().allMatch(name -> change.node(name) != null);
    ReservedNodes left =
        change.follows(ReservationRule.COUNTED_NODES_MAY_OVERLAP)
            ? ReservedNodes.withShared(change.state(), wanted, change.now())
            : ReservedNodes.besides(change.state(), wanted, change.now());
    return exist && (shares || (counted ? left : left.withoutCores()).leaves(wanted.cores()));
  }
}
