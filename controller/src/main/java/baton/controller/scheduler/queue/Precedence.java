package baton.controller.scheduler.queue;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.reservation.Borrowing;
import baton.controller.rules.reservation.Reservations;
import baton.protocol.type.Behaviour;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * Which waiting jobs go before one new allocation, by reservation, partition and priority.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/job_mgr.c, _top_priority().
 */
public final class Precedence {
  private final ClusterState snapshot;
  private final Job job;
  private final boolean keepsQueueOrder;
  private final Set<PartitionName> higher = new HashSet<>();
  private final Set<PartitionName> equal = new HashSet<>();
  private final Set<PartitionName> overlapping = new HashSet<>();

  public Precedence(ClusterState snapshot, Job job, Partition own) {
    this.snapshot = snapshot;
    this.job = job;
    this.keepsQueueOrder =
        Behaviour.ALLOCATIONS_KEEP_QUEUE_ORDER.in(EmulatedRelease.of(snapshot.config()));
    List<Partition> wanted = keepsQueueOrder ? JobQueue.byTier(snapshot, job) : List.of(own);
    int tier = wanted.getLast().priorityTier();
    for (Partition other : snapshot.partitions().values()) {
      if (other.priorityTier() >= tier) {
        (other.priorityTier() > tier ? higher : equal).add(other.name());
      }
      if (wanted.stream().anyMatch(one -> snapshot.overlap(one.name(), other.name()))) {
        overlapping.add(other.name());
      }
    }
  }

  /** Called for each pending job, so the cheap tests come first. */
  public boolean isAhead(Job other) {
    String mine = job.request().reservation();
    String theirs = other.request().reservation();
    if (mine != null && theirs == null) {
      return false;
    }
    if (!keepsQueueOrder) {
      boolean isHigher = other.priority() > job.priority();
      return (Objects.equals(mine, theirs) || borrowsFrom(other))
          ? isHigher
          : mine != null && ranksBefore(List.of(other.partition()), isHigher);
    }
    List<PartitionName> names = other.request().partitions();
    if (mine == null && theirs != null) {
      return hasAny(overlapping, names) && (usesUnreservedNodes(other) || borrowsFrom(other));
    }
    return ranksBefore(names, other.priority() >= job.priority())
        && ((usesUnreservedNodes(job) && usesUnreservedNodes(other))
            || !Collections.disjoint(
                Reservations.namesOf(job.request()), Reservations.namesOf(other.request())));
  }

  private boolean ranksBefore(List<PartitionName> names, boolean byPriority) {
    return (hasAny(higher, names) || (byPriority && hasAny(equal, names)))
        && hasAny(overlapping, names);
  }

  private static boolean hasAny(Set<PartitionName> some, List<PartitionName> names) {
    return !some.isEmpty() && !Collections.disjoint(some, names);
  }

  private boolean usesUnreservedNodes(Job any) {
    return any.request().reservation() == null
        || Reservations.namedBy(snapshot.reservations(), any.request())
            .anyMatch(one ->
                Reservations.hasAny(one, ReservationFlag.FLEXIBLE, ReservationFlag.ANY_NODES));
  }

  private boolean borrowsFrom(Job other) {
    return Borrowing.yieldsToReservations(snapshot, job)
        && Reservations.namedBy(snapshot.reservations(), other.request())
            .anyMatch(one -> Borrowing.mayBorrow(snapshot, job, one));
  }
}
