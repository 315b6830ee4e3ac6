package baton.controller.apply.reservation;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.ReservationRule;
import baton.controller.command.PartitionChanges;
import baton.controller.model.Reservation;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.rules.reservation.Reservations;
import java.util.function.Predicate;

/**
 * The updates at which a PART_NODES reservation takes its partition's nodes.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/reservation.c.
 */
public final class PartitionReservations {
  private PartitionReservations() {}

  /** If the update sets the partition's nodes, its PART_NODES reservations take them. */
  public static void partitionUpdated(Change change, PartitionChanges wanted) {
    if (!change.follows(ReservationRule.PART_NODES_FOLLOW_NODE_CHANGES)) {
      ReservationTimes.reconfigured(change);
    } else if (wanted.nodes() != null) {
      followPartitions(change, one -> wanted.name().equals(one.partition()));
    }
  }

  /** A PART_NODES reservation that was given another partition now takes that one's nodes. */
  public static void nodesUpdated(Change change) {
    if (change.follows(ReservationRule.PART_NODES_FOLLOW_NODE_CHANGES)) {
      followPartitions(change, one -> one.partition() != null);
    }
  }

  private static void followPartitions(Change change, Predicate<Reservation> affected) {
    change.each(
        "updating reservation",
        change.reservations().values().stream()
            .filter(one -> Reservations.has(one, ReservationFlag.PARTITION_NODES))
            .filter(affected)
            .toList(),
        Reservation::name,
        one -> ReservationTimes.reconfigured(change, one));
  }
}
