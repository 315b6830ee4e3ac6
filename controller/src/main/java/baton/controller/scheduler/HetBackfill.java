package baton.controller.scheduler;

import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.rules.limit.StartLimits;
import baton.protocol.type.JobId;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * The turns of heterogeneous jobs. All components start at one moment, each in a partition of its
 * own choice, and backfill keeps places for them at one moment too. Lives within one planning.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/plugins/sched/backfill/backfill.c.
 */
final class HetBackfill {
  private final Instant now;
  private final HetPlacement run;
  private final BackfillSchedule schedule;
  private final BackfillLimits places;
  private final LimitsAndLicenses limits;
  private final PlannedStarts starts;
  private final PendingReport pendingReport;

  private final Set<JobId> hadTurn = new HashSet<>();

  /** What the first turn found, by leader, until the second one. */
  private final Map<JobId, HetPlacement.Attempt> open = new HashMap<>();

  HetBackfill(
      Instant now,
      HetPlacement run,
      BackfillSchedule schedule,
      BackfillLimits places,
      LimitsAndLicenses limits,
      PlannedStarts starts,
      PendingReport pendingReport) {
    this.now = now;
    this.run = run;
    this.schedule = schedule;
    this.places = places;
    this.limits = limits;
    this.starts = starts;
    this.pendingReport = pendingReport;
  }

  /**
   * Starts all components if no job in front waits for their nodes. The job has its turn with the
   * component that ranks highest: later jobs in that one's partition would starve it otherwise.
   *
   * @return true if the job is due a turn in backfill
   */
  boolean first(Job component, BlockedPartitions blocked, boolean backfill) {
    if (!hadTurn.add(component.hetJobId())) {
      return false;
    }
    HetPlacement.Attempt answer =
        run.find(
            component,
            blocked::overlaps,
            (job, where) -> schedule.findNow(job, where, blocked.named()));
    if (!answer.places().isEmpty()) {
      start(answer.places());
      return false;
    }
    blocked.block(answer);
    if (backfill && !answer.open().isEmpty()) {
      open.put(component.hetJobId(), answer);
      return true;
    }
    tell(answer);
    return false;
  }

  /** Reports the jobs that got no second turn. */
  void tellRest() {
    open.values().forEach(this::tell);
  }

  /** Starts all components in a gap of the timetable, or keeps the earliest places for them. */
  void again(Job component) {
    HetPlacement.Attempt answer = open.remove(component.hetJobId());
    List<Job> components = answer.components();
    JobReason limit =
        components.stream()
            .map(job -> limits.refusal(job, run.partitionsOf(job).get(0)))
            .filter(Objects::nonNull)
            .findFirst()
            .orElse(null);
    if (limit != null) {
      components.forEach(job -> pendingReport.put(job, limit, null));
      return;
    }
    BackfillSchedule.Together found =
        places.together(run, components, limits.mayReserve(component));
    if (found == null) {
      tell(answer);
    } else if (found.start().isAfter(now)) {
      keep(found, answer.reason());
    } else if (start(found.places())) {
      places.countStart();
    }
  }

  /** Keeps later places, unless a limit forbids one of them. */
  private void keep(BackfillSchedule.Together found, JobReason reason) {
    Optional<JobReason> limit =
        found.places().stream()
            .map(place -> limits.refusal(place.job(), place.partition(), place.allocation()))
            .filter(Objects::nonNull)
            .findFirst();
    for (HetPlacement.ComponentStart place : found.places()) {
      if (limit.isPresent()) {
        pendingReport.put(place.job(), limit.get(), null);
      } else {
        schedule.keep(place.job(), place.partition(), place.allocation(), found.start());
        pendingReport.put(
            place.job(),
            reason,
            null,
            found.start(),
            PendingReport.nodes(place.allocation()),
            null);
      }
    }
  }

  /** False if limits do not let them start together. */
  private boolean start(List<HetPlacement.ComponentStart> found) {
    JobReason limit =
        limits.startedTogether(
            found.stream()
                .map(one -> new StartLimits.Start(one.job(), one.partition(), one.allocation()))
                .toList());
    for (HetPlacement.ComponentStart place : found) {
      if (limit == null) {
        schedule.started(place.job(), place.partition(), place.allocation());
        starts.add(place.job(), place.partition(), place.allocation(), false);
      } else {
        pendingReport.put(place.job(), limit, null);
      }
    }
    return limit == null;
  }

  private void tell(HetPlacement.Attempt answer) {
    for (Job job : answer.components()) {
      if (Eligibility.isWaiting(job) && answer.reason() != JobReason.NONE) {
        JobReason reason = reasonOf(job, answer.reason());
        boolean isHeld = job.priority() == 0 && reason == job.reason();
        pendingReport.put(job, reason, isHeld ? job.stateDescription() : null);
      }
    }
  }

  /**
   * A component that could start, were it not for another, waits for what that one holds up. Any
   * other keeps its own reason: that of a hold tells who may release it.
   */
  private JobReason reasonOf(Job component, JobReason ofAll) {
    JobReason own = Eligibility.reason(component, now);
    if (own != null) {
      return own;
    }
    boolean notYet = ofAll == JobReason.HELD_BY_USER || ofAll == JobReason.HELD_BY_ADMIN;
    return notYet ? JobReason.RESOURCES : ofAll;
  }
}
