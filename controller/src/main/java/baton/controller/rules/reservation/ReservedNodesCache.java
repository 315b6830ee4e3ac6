package baton.controller.rules.reservation;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.Reservation;
import baton.controller.model.ReservationName;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * {@link ReservedNodes#of} for many jobs in one state. Jobs that meet the same reservations share
 * the result, which costs a pass over the reserved nodes. Not for sharing between threads.
 */
public final class ReservedNodesCache {
  /** Each result may hold all nodes of the cluster. */
  private static final int MOST = 64;

  private final ClusterState state;
  private final Instant now;
  private final Map<Key, ReservedNodes> known = new HashMap<>();

  private record Key(PartitionName partition, List<ReservationName> reservations) {}

  public ReservedNodesCache(ClusterState state, Instant now) {
    this.state = state;
    this.now = now;
  }

  /** What reservations leave to a job that runs from {@code from} until {@code end}. */
  public ReservedNodes of(Job job, Partition partition, Instant from, Instant end) {
    return ReservedNodes.of(state, job, partition, now, from, end, met -> outside(met, partition));
  }

  private ReservedNodes outside(List<Reservation> met, Partition partition) {
    if (known.size() > MOST) {
      known.clear();
    }
    Key key = new Key(partition.name(), met.stream().map(Reservation::name).toList());
    return known.computeIfAbsent(key, unknown -> ReservedNodes.outside(met, partition));
  }
}
