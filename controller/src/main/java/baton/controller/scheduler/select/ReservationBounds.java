package baton.controller.scheduler.select;

import baton.controller.model.ClusterState;
import baton.controller.model.JobRequest;
import baton.controller.model.Reservation;
import baton.controller.rules.LruCache;
import baton.controller.rules.reservation.ReservedNodes;
import baton.controller.scheduler.profile.ResourceProfile.Region;
import java.time.Instant;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;

/**
 * Where and until when a job can start in the reservations that it names. Without these bounds, a
 * search for its slot would try a selection whenever any other node of the partition is free.
 */
final class ReservationBounds {
  private static final int MOST = 1024;

  private final ClusterState state;
  private final LruCache<Key, Bounds> known = new LruCache<>(MOST);

  /** The job starts on nodes of {@code region}, and no later than {@code lastStart}. */
  record Bounds(Region region, Instant lastStart) {}

  private record Key(Region region, String reservations) {}

  ReservationBounds(ClusterState state) {
    this.state = state;
  }

  /** {@code region} has the nodes that the job could get if nothing were reserved. */
  Bounds of(JobRequest request, Region region) {
    return request.reservation() == null
        ? new Bounds(region, Instant.MAX)
        : known.get(new Key(region, request.reservation()), () -> narrowed(request, region));
  }

  private Bounds narrowed(JobRequest request, Region region) {
    List<Reservation> confining = ReservedNodes.confining(state, request);
    if (confining.isEmpty()) {
      return new Bounds(region, Instant.MAX);
    }
    BitSet nodes = new BitSet();
    confining.stream()
        .flatMap(one -> one.nodes().stream())
        .mapToInt(state.order()::indexOf)
        .filter(place -> place >= 0)
        .forEach(nodes::set);
    nodes.and(region.nodes());
    Instant end =
        confining.stream().map(Reservation::end).max(Comparator.naturalOrder()).orElseThrow();
    return new Bounds(new Region(nodes), end);
  }
}
