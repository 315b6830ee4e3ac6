package baton.controller.scheduler.select;

import baton.controller.model.Allocation;
import baton.controller.model.Job;
import baton.controller.model.Partition;
import baton.controller.model.topology.UnitIndex;
import baton.controller.rules.placement.ExclusiveBlocks;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Keeps preemptors to the rooms that were cleared for them (ADR 0064). One that moved into
 * another's room could leave it no place, and so cost more victims. Lives within one planning.
 */
final class ClearedRooms {
  private final PlannedNodes nodes;

  /** The nodes of all rooms, and those of more than one; null until a preemptor has to wait. */
  private BitSet cleared;

  private BitSet shared;

  ClearedRooms(PlannedNodes nodes) {
    this.nodes = nodes;
  }

  /**
   * Selects in the job's own room. While jobs are still leaving that, selects outside other rooms.
   *
   * @param select selects the job's nodes from a pool, or returns null
   * @param anywhere the selection for a job whose rooms no longer suit it
   */
  Allocation allocate(
      NodePool pool,
      Job job,
      Partition partition,
      Function<NodePool, Allocation> select,
      Supplier<Allocation> anywhere) {
    for (Allocation room : job.clearedRooms()) {
      Allocation own = select.apply(pool.within(room));
      if (own != null) {
        return own;
      }
    }
    if (pool.isNow()) {
      NodePool soon = pool.withoutLeavingJobs();
      for (Allocation room : job.clearedRooms()) {
        if (select.apply(soon.within(room)) != null) {
          BitSet closed = clearedForOthers(job, partition, room);
          closed.or(pool.closed());
          return select.apply(pool.without(closed));
        }
      }
    }
    return anywhere.get();
  }

  /** The nodes on which a job would be in the way of these preemptors. */
  BitSet closedTo(Job job, Partition partition, List<Job> preemptors) {
    BitSet rooms = new BitSet();
    for (Job preemptor : preemptors) {
      preemptor.clearedRooms().forEach(room -> rooms.or(placesOf(preemptor, room)));
    }
    return withExclusiveBlocks(job, partition, rooms);
  }

  /** The nodes of all rooms, as a copy. */
  private BitSet all() {
    if (cleared == null) {
      collect();
    }
    return (BitSet) cleared.clone();
  }

  private BitSet clearedForOthers(Job job, Partition partition, Allocation own) {
    BitSet others = all();
    others.andNot(withExclusiveBlocks(job, partition, nodes.placesOf(own)));
    others.or(shared);
    return withExclusiveBlocks(job, partition, others);
  }

  private void collect() {
    cleared = new BitSet();
    shared = new BitSet();
    for (Job job : nodes.snapshot().pendingJobs()) {
      for (Allocation room : job.clearedRooms()) {
        BitSet places = placesOf(job, room);
        places.stream().filter(cleared::get).forEach(shared::set);
        cleared.or(places);
      }
    }
  }

  private BitSet placesOf(Job job, Allocation room) {
    Partition partition =
        nodes.snapshot().partitions().get(job.partition()).orElse(Partition.DEFAULT);
    return withExclusiveBlocks(job, partition, nodes.placesOf(room));
  }

  /** Extends nodes to their whole blocks if the job shares none. */
  private BitSet withExclusiveBlocks(Job job, Partition partition, BitSet places) {
    UnitIndex blocks = ExclusiveBlocks.of(nodes.snapshot(), job.request(), partition);
    BitSet all = (BitSet) places.clone();
    if (blocks != null) {
      places.stream()
          .flatMap(place -> Arrays.stream(blocks.unitsOf(place)))
          .distinct()
          .forEach(block -> all.or(blocks.nodesOf(block)));
    }
    return all;
  }
}
