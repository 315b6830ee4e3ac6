package baton.controller.scheduler;

import baton.controller.model.Allocation;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.Partition;
import baton.controller.model.Reservation;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.reservation.Reservations;
import baton.controller.scheduler.select.ReferencePool;
import baton.controller.scheduler.select.ReferenceSelection;
import baton.protocol.type.Behaviour;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Conservative backfill: every job that waits, in order of priority, is given the earliest place
 * that takes nothing from the jobs before it, as far as time limits tell. One whose place is free
 * now starts. Lives within one planning.
 */
final class ReferenceTimetable {
  /** Moments that are tried for one job; beyond them it is left without an expectation. */
  private static final int MOST_MOMENTS = 60;

  private final ReferencePool pool;
  private final Instant now;
  private final Duration window;
  private final boolean freeNodesFirst;

  /** When what is held now, or promised, becomes free. */
  private final TreeSet<Instant> changes = new TreeSet<>();

  /** No job of the shape can begin before this. */
  private final Map<RequestShape, Instant> notBefore = new HashMap<>();

  private int tried;

  /**
   * @param window how far ahead a place is looked for
   */
  ReferenceTimetable(ClusterState snapshot, ReferencePool pool, Instant now, Duration window) {
    this.pool = pool;
    this.now = now;
    this.window = window;
    this.freeNodesFirst =
        Behaviour.BACKFILL_PREFERS_FREE_NODES.in(EmulatedRelease.of(snapshot.config()));
    for (Job job : snapshot.jobs().values()) {
      boolean holds =
          JobLifecycle.isRunning(job)
              || JobLifecycle.isSuspended(job)
              || JobLifecycle.isCompleting(job);
      if (holds) {
        changes.add(pool.endOf(job.id()));
      }
    }
    for (Reservation reservation : snapshot.reservations().values()) {
      Reservations.Span span = Reservations.span(reservation, now);
      Stream.of(span.start(), span.end()).filter(now::isBefore).forEach(changes::add);
    }
    if (!snapshot.index().fences().isEmpty()) {
      changes.add(now.plusSeconds(1));
    }
  }

  /** Notes that a job was started by the plan itself. */
  void started(Job job, Partition partition, Allocation allocation) {
    keep(job, partition, allocation, now);
  }

  void keep(Job job, Partition partition, Allocation allocation, Instant start) {
    Instant end = start.plus(RequestShape.time(job, partition));
    pool.promise(job, partition, allocation, start, end);
    changes.add(end);
  }

  /** Tries each moment for all components of a heterogeneous job; null if none will do. */
  BackfillSchedule.Together together(HetPlacement run, List<Job> components) {
    for (Instant moment = now;
        moment != null && !moment.isAfter(now.plus(window));
        moment = changes.higher(moment)) {
      Instant start = moment;
      List<HetPlacement.ComponentStart> places =
          run.places(
              components,
              (job, where) ->
                  ReferenceSelection.find(
                      pool.during(start, start.plus(RequestShape.time(job, where))), job, where));
      if (!places.isEmpty()) {
        return new BackfillSchedule.Together(places, start);
      }
    }
    return null;
  }

  /** The earliest place of a job in a partition, kept for it; null if there is none in sight. */
  BackfillSchedule.PlannedStart place(Job job, Partition partition) {
    RequestShape shape = RequestShape.of(job, partition);
    Instant earliest = notBefore.getOrDefault(shape, now);
    long seconds = RequestShape.time(job, partition).toSeconds();
    int moments = 0;
    Instant moment = earliest;
    while (moment != null && moments < MOST_MOMENTS) {
      moments++;
      tried++;
      Instant end = moment.plusSeconds(seconds);
      Allocation allocation = ReferenceSelection.find(pool.during(moment, end), job, partition);
      if (allocation != null) {
        allocation = preferred(job, partition, allocation, moment, end);
        notBefore.put(shape, moment);
        pool.promise(job, partition, allocation, moment, end);
        changes.add(end);
        return new BackfillSchedule.PlannedStart(partition, allocation, moment);
      }
      moment = changes.higher(moment);
      if (moment != null && moment.isAfter(now.plus(window))) {
        moment = null;
      }
    }
    notBefore.put(shape, now.plus(window).plus(window));
    return null;
  }

  /**
   * Where slurmctld up to 24.05 expects a job: on what is free now already, if that does, though
   * lighter nodes will be free when it begins.
   */
  private Allocation preferred(
      Job job, Partition partition, Allocation found, Instant start, Instant end) {
    if (!freeNodesFirst || !start.isAfter(now)) {
      return found;
    }
    tried++;
    Allocation free = ReferenceSelection.find(pool.besidesWhatRuns(start, end), job, partition);
    return free == null ? found : free;
  }

  /** How often a place was looked for. */
  int tried() {
    return tried;
  }

  /** True if a job of this shape cannot have a place in sight. */
  boolean isHopeless(Job job, Partition partition) {
    Instant earliest = notBefore.get(RequestShape.of(job, partition));
    return earliest != null && earliest.isAfter(now.plus(window));
  }
}
