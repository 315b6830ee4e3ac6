package baton.controller.rules.reservation;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.Reservation;
import baton.controller.model.ReservationName;
import baton.controller.rules.LruCache;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;

/**
 * {@link ReservedNodes#of} for the jobs of one plan. Jobs that meet the same reservations share the
 * result, which costs a pass over the reserved nodes. Not for sharing between threads.
 */
public final class ReservedNodesCache {
  /** Each result may hold all nodes of the cluster. */
  private static final int MOST = 64;

  private final ClusterState state;
  private final Instant now;
  private final LruCache<Key, ReservedNodes> known = new LruCache<>(MOST);

  /** The job's own reservation is null if it has none. */
  private record Key(ReservationName own, PartitionName partition, List<ReservationName> met) {}

  public ReservedNodesCache(ClusterState state, Instant now) {
    this.state = state;
    this.now = now;
  }

  /** What reservations leave to a job that runs from {@code from} until {@code end}. */
  public ReservedNodes of(Job job, Partition partition, Instant from, Instant end) {
    Instant until = ReservedNodes.until(state, partition, from, end);
    if (job.request().reservation() != null) {
      return ReservedNodes.chosen(state, job, partition, from)
          .map(mine -> inside(mine, partition, from, until))
          .orElse(ReservedNodes.UNUSABLE);
    }
    return state.reservations().isEmpty()
        ? ReservedNodes.NONE
        : outside(ReservedNodes.closedTo(state, job), one -> meets(one, from, until), partition);
  }

  private ReservedNodes inside(Reservation mine, Partition partition, Instant from, Instant until) {
    List<Reservation> met = ReservedNodes.obstacles(state, mine, now, from, until);
    return known.get(
        new Key(mine.name(), partition.name(), names(met)),
        () -> ReservedNodes.inside(state, mine, partition, met));
  }

  /** A floating reservation will have moved by then, so no job can be planned behind its end. */
  private boolean meets(Reservation one, Instant from, Instant until) {
    return ReservedNodes.holdsNodes(one, now, from, until)
        || ReservedNodes.holdsNodes(one, from, from, until);
  }

  /**
   * What reservations without an end leave to a job of this length. Like slurmctld, plans count on
   * the end of one that repeats.
   */
  public ReservedNodes forGood(Job job, Partition partition, Duration time) {
    return lasting(job, partition, time, one -> false);
  }

  /** The same, also without those that repeat too often for a job of this length. */
  public ReservedNodes inAnyGap(Job job, Partition partition, Duration time) {
    return lasting(job, partition, time, one -> Reservations.leavesNoGap(one, time));
  }

  private ReservedNodes lasting(
      Job job, Partition partition, Duration time, Predicate<Reservation> alsoInTheWay) {
    if (job.request().reservation() != null) {
      return ReservedNodes.withinOwn(state, job.request());
    }
    Instant until = ReservedNodes.until(state, partition, now, now.plus(time));
    return outside(
        ReservedNodes.closedTo(state, job),
        one ->
            alsoInTheWay.test(one)
                || ((Reservations.isEndless(one) || ReservedNodes.endFloats(one))
                    && ReservedNodes.holdsNodes(one, now, now, until)),
        partition);
  }

  private ReservedNodes outside(
      Collection<Reservation> closed, Predicate<Reservation> inTheWay, Partition partition) {
    List<Reservation> met = closed.stream().filter(inTheWay).toList();
    Key key = new Key(null, partition.name(), names(met));
    return known.get(key, () -> ReservedNodes.outside(met, partition));
  }

  private static List<ReservationName> names(List<Reservation> reservations) {
    return reservations.stream().map(Reservation::name).toList();
  }
}
