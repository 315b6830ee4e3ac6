package baton.controller.scheduler;

import baton.controller.lifecycle.limit.StartLimits;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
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
final class HetTurns {
  private final Instant now;
  private final HetRun run;
  private final Timetable timetable;
  private final Places places;
  private final Allowance allowance;
  private final Starts starts;
  private final Waits waits;

  private final Set<JobId> hadTurn = new HashSet<>();

  /** What the first turn found, by leader, until the second one. */
  private final Map<JobId, HetRun.Answer> open = new HashMap<>();

  HetTurns(
      Instant now,
      HetRun run,
      Timetable timetable,
      Places places,
      Allowance allowance,
      Starts starts,
      Waits waits) {
    this.now = now;
    this.run = run;
    this.timetable = timetable;
    this.places = places;
    this.allowance = allowance;
    this.starts = starts;
    this.waits = waits;
  }

  /**
   * Starts all components if no job in front waits for their nodes. The job has its turn with the
   * component that ranks highest: later jobs in that one's partition would starve it otherwise.
   *
   * @return true if the job is due a turn in backfill
   */
  boolean first(Job component, Front front, boolean backfill) {
    if (!hadTurn.add(component.hetJobId())) {
      return false;
    }
    HetRun.Answer answer =
        run.find(
            component,
            front::overlaps,
            (job, where) -> timetable.findNow(job, where, front.named()));
    if (!answer.places().isEmpty()) {
      start(answer.places());
      return false;
    }
    front.block(answer);
    if (backfill && !answer.open().isEmpty()) {
      open.put(component.hetJobId(), answer);
      return true;
    }
    tell(answer);
    return false;
  }

  /** Starts all components in a gap of the timetable, or keeps the earliest places for them. */
  void again(Job component) {
    HetRun.Answer answer = open.remove(component.hetJobId());
    List<Job> components = answer.components();
    JobReason limit =
        components.stream()
            .map(job -> allowance.refusal(job, run.partitionsOf(job).get(0)))
            .filter(Objects::nonNull)
            .findFirst()
            .orElse(null);
    if (limit != null) {
      components.forEach(job -> waits.put(job, limit, null));
      return;
    }
    Timetable.Together found = places.together(run, components, allowance.mayReserve(component));
    if (found == null) {
      tell(answer);
    } else if (found.start().isAfter(now)) {
      keep(found, answer.reason());
    } else if (start(found.places())) {
      places.countStart();
    }
  }

  /** Keeps later places, unless a limit forbids one of them. */
  private void keep(Timetable.Together found, JobReason reason) {
    Optional<JobReason> limit =
        found.places().stream()
            .map(place -> allowance.refusal(place.job(), place.partition(), place.allocation()))
            .filter(Objects::nonNull)
            .findFirst();
    for (HetRun.Place place : found.places()) {
      if (limit.isPresent()) {
        waits.put(place.job(), limit.get(), null);
      } else {
        timetable.keep(place.job(), place.partition(), place.allocation(), found.start());
        waits.put(place.job(), reason, null, found.start(), Waits.nodes(place.allocation()), null);
      }
    }
  }

  /** False if limits do not let them start together. */
  private boolean start(List<HetRun.Place> found) {
    JobReason limit =
        allowance.startedTogether(
            found.stream()
                .map(one -> new StartLimits.Start(one.job(), one.partition(), one.allocation()))
                .toList());
    for (HetRun.Place place : found) {
      if (limit == null) {
        timetable.started(place.job(), place.partition(), place.allocation());
        starts.add(place.job(), place.partition(), place.allocation(), false);
      } else {
        waits.put(place.job(), limit, null);
      }
    }
    return limit == null;
  }

  private void tell(HetRun.Answer answer) {
    for (Job job : answer.components()) {
      if (Eligibility.isWaiting(job) && answer.reason() != JobReason.NONE) {
        JobReason reason = reasonOf(job, answer.reason());
        boolean isHeld = job.priority() == 0 && reason == job.reason();
        waits.put(job, reason, isHeld ? job.stateDescription() : null);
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
