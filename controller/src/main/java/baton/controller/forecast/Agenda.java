package baton.controller.forecast;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.Node;
import baton.controller.model.Partition;
import baton.controller.model.Reservation;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.model.job.DependencyExpression;
import baton.controller.model.job.DependencyTerm;
import baton.controller.rules.job.Dependencies;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.job.OverTimeLimit;
import baton.controller.rules.job.StartDeadline;
import baton.controller.rules.placement.SwitchWait;
import baton.controller.rules.preemption.PreemptionPolicy;
import baton.controller.rules.reservation.Reservations;
import baton.controller.scheduler.queue.CompleteWait;
import baton.protocol.type.NoVal;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** The next moment at which time alone may let a job start. */
final class Agenda {
  /**
   * After so long in which nothing else happens, more turns of a weekly reservation change nothing.
   */
  private static final Duration LONGEST_ROUND = Duration.ofDays(15);

  /** The step while jobs take turns under gang scheduling. */
  private static final Duration GANG_STEP = Duration.ofSeconds(30);

  private static final Duration YEAR = Duration.ofDays(365);

  private final ClusterState state;
  private final Instant origin;
  private final Instant now;
  private final List<Instant> firstStarts;
  private Instant next = Instant.MAX;

  /** The next moment other than a further turn of a reservation. */
  private Instant nextNew = Instant.MAX;

  /**
   * @param origin the real time, at which the rehearsal began
   * @param firstStarts when the reservations were to begin at that time
   */
  Agenda(ClusterState state, Instant origin, Instant now, List<Instant> firstStarts) {
    this.firstStarts = firstStarts;
    this.state = state;
    this.origin = origin;
    this.now = now;
  }

  /**
   * {@link Instant#MAX} if there is none.
   *
   * @param lastProgress when a job last started, or something {@linkplain #isNew new} happened
   * @param nextPreemption what the last plan says
   */
  Instant next(Instant lastProgress, Instant nextPreemption) {
    note(nextPreemption);
    note(CompleteWait.nextExpiry(state, now));
    for (Job job : state.index().subsets().timed().values()) {
      if (JobLifecycle.isRunning(job)) {
        noteEvenIfDue(end(job));
      }
    }
    for (Job job : state.pendingJobs()) {
      note(job.request().beginTime());
      note(job.request().deadline());
      StartDeadline.latestStart(job).ifPresent(latest -> note(latest.plusSeconds(1)));
      note(SwitchWait.end(job));
    }
    state.index().subsets().delayed().values().forEach(this::noteDelays);
    state.timedNodes().stream().map(Node::resumeAfter).forEach(this::noteEvenIfDue);
    if (!state.index().subsets().gangSuspended().isEmpty()) {
      note(now.plus(GANG_STEP));
    }
    firstStarts.forEach(this::note);
    noteReservations(false);
    nextNew = next;
    if (now.isBefore(lastProgress.plus(LONGEST_ROUND))) {
      noteReservations(true);
    }
    return next;
  }

  /** True if more happens at the {@link #next} moment than that a reservation repeats. */
  boolean isNew(Instant moment) {
    return moment.equals(nextNew);
  }

  private void noteReservations(boolean repeating) {
    for (Reservation one : state.reservations().values()) {
      if (Reservations.hasAny(one, ReservationFlag.REPEATING) == repeating) {
        noteTimes(one);
      }
    }
  }

  private void noteTimes(Reservation one) {
    if (Reservations.has(one, ReservationFlag.FLOATING)) {
      // with a duration it stays ahead for ever
      note(Reservations.longestGap(one).isEmpty() ? one.end() : null);
      return;
    }
    note(one.start());
    note(Reservations.isEndless(one) ? null : one.end());
    if (Reservations.has(one, ReservationFlag.PURGE_WHEN_IDLE)
        && Reservations.isActive(one, now)
        && !state.index().reserved().isWanted(one.name())) {
      // the timer first notes that it is idle
      Instant purged =
          one.idleSince() == null ? now : one.idleSince().plusSeconds(one.purgeAfterSeconds());
      noteEvenIfDue(purged);
    }
  }

  /** The jobs that have used their time by then. Victims of preemption are left to the timer. */
  List<Job> endingBy(Instant time) {
    return state.index().subsets().timed().values().stream()
        .filter(job -> JobLifecycle.isRunning(job) && !end(job).isAfter(time))
        .filter(job -> !PreemptionPolicy.isInGraceTime(state, job))
        .toList();
  }

  /** True if nothing says when it ends. The state has it end after a year. */
  boolean isUnlimited(Job job) {
    return job.timeLimitMinutes() == NoVal.INFINITE
        || job.endTime() == null
        || !end(job).isBefore(job.endTime().plus(YEAR));
  }

  /** A job that is past its limit already is taken to use all of OverTimeLimit. */
  private Instant end(Job job) {
    if (job.endTime() == null) {
      return origin.plus(YEAR);
    }
    if (job.endTime().isAfter(origin) || PreemptionPolicy.isInGraceTime(state, job)) {
      return job.endTime();
    }
    Partition partition = state.partitions().get(job.partition()).orElse(null);
    return job.endTime().plusSeconds(OverTimeLimit.seconds(state.config(), partition));
  }

  /** Dependencies such as {@code after:12+30}. */
  private void noteDelays(Job job) {
    for (DependencyTerm term : DependencyExpression.of(job.request().dependency()).terms()) {
      Dependencies.Known.of(state)
          .awaited(term)
          .map(Job::startTime)
          .ifPresent(start -> note(start.plus(Duration.ofMinutes(term.minutes()))));
    }
  }

  /** What is due already, the timer does in its next round. */
  private void noteEvenIfDue(Instant time) {
    note(time == null || time.isAfter(now) ? time : now.plusSeconds(1));
  }

  private void note(Instant time) {
    if (time != null && time.isAfter(now) && time.isBefore(next)) {
      next = time;
    }
  }
}
