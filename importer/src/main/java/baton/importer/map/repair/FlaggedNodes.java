package baton.importer.map.repair;

import baton.controller.model.NodeName;
import baton.controller.model.NodeOrder;
import baton.controller.model.Partition;
import baton.controller.model.Reservation;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.rules.reservation.Reservations;
import java.util.List;
import java.util.Optional;

/**
 * The nodes of reservations with ALL_NODES or PART_NODES. slurmctld builds them anew at each start,
 * and the list that it saves lacks later changes of dynamic nodes.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/reservation.c.
 */
public final class FlaggedNodes {
  private FlaggedNodes() {}

  /**
   * The nodes that its flags stand for; empty if its saved list counts.
   *
   * @param partition the reservation's; null for none
   */
  public static Optional<List<NodeName>> of(
      Reservation one, Partition partition, NodeOrder cluster) {
    if (partition != null && Reservations.has(one, ReservationFlag.PARTITION_NODES)) {
      return Optional.of(partition.members());
    }
    return Reservations.has(one, ReservationFlag.ALL_NODES)
        ? Optional.of(cluster.names())
        : Optional.empty();
  }
}
