package baton.controller.scheduler;

import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.Partition;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.StartDeadline;
import baton.controller.rules.limit.NodeLimit;
import baton.controller.scheduler.CycleContext.Held;
import baton.controller.scheduler.queue.ArrayRun;
import baton.controller.scheduler.queue.Eligibility;
import baton.controller.scheduler.queue.JobQueue;
import baton.controller.scheduler.queue.RequestShape;
import baton.controller.scheduler.select.ExpectedTimes;
import baton.protocol.type.Behaviour;
import java.time.Instant;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;

/**
 * The second pass of a cycle. It plans a start for the jobs that {@link MainScheduler} left
 * waiting, and starts those that delay no job in front of them.
 */
final class BackfillScheduler {
  /** Tasks that start of an array that arrives during a plan. */
  private static final int MOST_OF_ARRAY = 20;

  private final ClusterConfig config;
  private final Instant now;
  private final BackfillSchedule schedule;
  private final BackfillLimits places;
  private final PartitionFilter partitionFilter;
  private final LimitsAndLicenses limits;
  private final ArrayRun arrays;
  private final PlannedStarts starts;
  private final PlannedPreemptions preemptions;
  private final HetBackfill hetTurns;
  private final Map<Held, JobReason> heldBack;
  private final PendingJobs waiting;
  private final ClusterState snapshot;

  /** The limits that forbade the places that this pass has found. */
  private final Map<Held, JobReason> forbidden = new HashMap<>();

  BackfillScheduler(CycleContext cycle, PendingJobs waiting) {
    this.config = cycle.config;
    this.now = cycle.now;
    this.schedule = cycle.schedule;
    this.places = cycle.places;
    this.partitionFilter = cycle.partitionFilter;
    this.limits = cycle.limits;
    this.arrays = cycle.arrays;
    this.starts = cycle.starts;
    this.preemptions = cycle.preemptions;
    this.hetTurns = cycle.hetTurns;
    this.heldBack = cycle.heldBack;
    this.waiting = waiting;
    this.snapshot = cycle.snapshot;
  }

  /**
   * Gives a job that found nothing now a place in the timetable of one partition; of an array
   * several tasks get one, and the first that must wait tells for how long.
   */
  void settle(JobQueue.Entry entry) {
    Job job = entry.job();
    if (HetGroups.isComponent(job)) {
      hetTurns.again(job, preemptions);
      return;
    }
    PendingJob behind = waiting.find(job);
    boolean more = !starts.has(job);
    if (more
        && schedule.lacksLicenses(entry.asked(), entry.partition(), now)
        && Behaviour.BACKFILL_BLAMES_LICENSES.in(EmulatedRelease.of(config))) {
      behind.denied(JobReason.LICENSES, null);
    }
    boolean reserves = limits.mayReserve(job) && SlotPolicy.allowsSlot(config, entry, behind);
    boolean preempts = preemptions.considers(entry);
    while (more
        && !preemptions.hasClaim(job)
        && !arrays.isFull(job)
        && limits.refusal(entry) == null) {
      OptionalLong gap = gap(entry);
      BackfillSchedule.PlannedStart place =
          place(gap.isPresent() ? entry.shortened(gap.getAsLong()) : entry, reserves && !preempts);
      if (place == null) {
        break;
      }
      if (place.start().equals(now)) {
        places.countStart();
        // limits on TRES minutes may have admitted only its --time-min
        long counted = limits.countedMinutes(job, place.partition(), place.allocation());
        starts.add(
            job,
            place.partition(),
            place.allocation(),
            entry.prefers(),
            Math.min(gap.orElse(0), counted));
        limits.started(job, place.partition(), place.allocation());
        more = arrays.hasNext(job);
      } else {
        behind.reserve(place);
      }
      more = more && wantsMoreSlots(behind);
    }
    if (preempts && !starts.has(job) && places.allows(job, entry.partition())) {
      settlePreemptor(entry, reserves);
    }
    if (more
        && reserves
        && !preemptions.hasClaim(job)
        && !arrays.isFull(job)
        && SlotPolicy.plansHeldJobs(config)) {
      keepSlotIfHeld(entry, behind);
    }
  }

  private boolean wantsMoreSlots(PendingJob behind) {
    Job job = behind.job();
    return JobArrays.isUnsplit(job)
        && behind.reserved() < SlotPolicy.arraySlots(config, job, arrays);
  }

  /** The most minutes for which a job can start now, if that is between --time-min and --time. */
  private OptionalLong gap(JobQueue.Entry entry) {
    if (!mayShorten(entry) || !hasPlaceNow(shortest(entry)) || hasPlaceNow(entry)) {
      return OptionalLong.empty();
    }
    long fits = entry.job().request().timeMinMinutes();
    long tooLong = RequestShape.time(entry.asked(), entry.partition()).toMinutes();
    while (tooLong - fits > 1) {
      long minutes = (fits + tooLong) / 2;
      if (hasPlaceNow(entry.shortened(minutes))) {
        fits = minutes;
      } else {
        tooLong = minutes;
      }
    }
    return OptionalLong.of(fits);
  }

  private boolean mayShorten(JobQueue.Entry entry) {
    return ExpectedTimes.mayBeShortened(snapshot, entry.job())
        && entry.job().request().timeMinMinutes()
            < RequestShape.time(entry.asked(), entry.partition()).toMinutes();
  }

  private JobQueue.Entry shortest(JobQueue.Entry entry) {
    return mayShorten(entry) ? entry.shortened(entry.job().request().timeMinMinutes()) : entry;
  }

  private boolean hasPlaceNow(JobQueue.Entry entry) {
    return places.placeNow(entry.asked(), entry.partition()) != null;
  }

  /** Gives a later place to a job that a limit or license holds. It never starts the job. */
  private void keepSlotIfHeld(JobQueue.Entry entry, PendingJob behind) {
    JobReason limit = limits.refusal(entry);
    if (limit == null) {
      Held alike = Held.of(entry);
      limit = forbidden.getOrDefault(alike, heldBack.get(alike));
    }
    if (limit == null
        || !SlotPolicy.allowsSlotDespite(config, limit)
        || !places.keepsLater(entry.job(), entry.partition())) {
      return;
    }
    BackfillSchedule.PlannedStart place = places.place(entry.asked(), entry.partition());
    // nodes that are only cleaning up count as free: that is when smaller jobs would slip in
    if (place != null
        && !place.start().isAfter(now.plusSeconds(1))
        && limit != JobReason.LICENSES) {
      behind.denied(limit, null);
      place = schedule.postpone(entry.asked(), entry.partition(), limit);
    }
    if (place != null && place.start().isAfter(now)) {
      schedule.keep(entry.asked(), place.partition(), place.allocation(), place.start());
      behind.reserve(place);
    }
  }

  /** Claims room now, or keeps the earliest place that preemption can clear later. */
  private void settlePreemptor(JobQueue.Entry entry, boolean reserves) {
    Job job = entry.job();
    Partition partition = entry.partition();
    Optional<BackfillSchedule> outlook = preemptions.outlook(entry);
    if (outlook.map(view -> view.mayHaveRoomNow(entry.asked(), partition)).orElse(true)) {
      preemptions.claimAll(entry, new BitSet());
    }
    PendingJob behind = waiting.find(job);
    boolean more =
        reserves
            && !preemptions.hasClaim(job)
            && !arrays.isFull(job)
            && limits.refusal(entry) == null
            && limits.nodeLimit(entry) == null;
    while (more) {
      BackfillSchedule.PlannedStart place =
          keep(entry, () -> places.place(entry.asked(), partition, outlook.orElse(schedule)));
      if (place == null || !place.start().isAfter(now)) {
        return;
      }
      behind.reserve(place);
      more = wantsMoreSlots(behind);
    }
  }

  boolean mayStartNow(JobQueue.Entry entry) {
    try {
      return HetGroups.isComponent(entry.job())
          || schedule.mayHaveRoomNow(shortest(entry).asked(), entry.partition());
    } catch (RuntimeException | StackOverflowError cause) {
      return true; // its turn deals with the failure
    }
  }

  /**
   * Starts a job that arrived during the cycle, if it delays no planned job. If only a slot has
   * kept it from an earlier choice, the next plan decides: {@link MainScheduler} knows no slots,
   * and may give it that MAGNETIC reservation, partition or preferred feature.
   *
   * @param missed the job's earlier turns that have found no place; this one is added
   */
  void startIfReady(JobQueue.Entry entry, List<JobQueue.Entry> missed) {
    Job job = entry.job();
    boolean ready =
        !HetGroups.isComponent(job)
            && !preemptions.hasClaim(job)
            && !starts.has(job)
            && !StartDeadline.isMissed(job, now)
            && Eligibility.reason(config, job, now) == null
            && partitionFilter.of(job, entry.partition()) == null
            && limits.refusal(entry) == null;
    if (ready
        && missed.stream()
            .noneMatch(turn -> schedule.hasRoomAtThisMoment(turn.asked(), turn.partition()))) {
      startAmongOthers(job, entry);
      missed.add(entry);
    }
  }

  private void startAmongOthers(Job job, JobQueue.Entry entry) {
    boolean more = !arrays.isFull(job);
    for (int i = 0; more && i < MOST_OF_ARRAY; i++) {
      BackfillSchedule.PlannedStart place = place(entry, false);
      more = place != null;
      if (more) {
        starts.add(job, place.partition(), place.allocation(), entry.prefers());
        limits.started(job, place.partition(), place.allocation());
        more = arrays.hasNext(job) && !arrays.isFull(job) && limits.refusal(entry) == null;
      }
    }
  }

  /**
   * Keeps a place in the timetable; null for none. A place that limits forbid is left to others.
   *
   * @param later whether one will do that begins later; none does for a job at a limit on nodes
   */
  private BackfillSchedule.PlannedStart place(JobQueue.Entry entry, boolean later) {
    return keep(entry, () -> find(entry, later));
  }

  private BackfillSchedule.PlannedStart keep(
      JobQueue.Entry entry, Supplier<BackfillSchedule.PlannedStart> search) {
    JobReason limit = forbidden.isEmpty() ? null : forbidden.get(Held.of(entry));
    if (limit == null) {
      BackfillSchedule.PlannedStart place = search.get();
      if (place == null) {
        return null;
      }
      limit = limits.refusal(entry.job(), place.partition(), place.allocation());
      if (limit == null) {
        schedule.keep(entry.asked(), place.partition(), place.allocation(), place.start());
        return place;
      }
      forbidden.put(Held.of(entry), limit);
    }
    waiting.of(entry.job()).limited(limit);
    return null;
  }

  private BackfillSchedule.PlannedStart find(JobQueue.Entry entry, boolean later) {
    NodeLimit reached = limits.nodeLimit(entry);
    if (reached == null) {
      return later
          ? places.place(entry.asked(), entry.partition())
          : places.placeNow(entry.asked(), entry.partition());
    }
    Held alike = Held.of(entry);
    BackfillSchedule.PlannedStart place =
        heldBack.containsKey(alike)
            ? null
            : places.placeNow(entry.asked(), entry.partition(), reached.others());
    if (place == null) {
      heldBack.putIfAbsent(alike, reached.reason());
    }
    return place;
  }
}
