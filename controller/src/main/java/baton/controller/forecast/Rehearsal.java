package baton.controller.forecast;

import baton.controller.apply.reservation.ReservationTimes;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.Reservation;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.rules.Instants;
import baton.controller.rules.job.Dependencies;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.limit.ExceededLimit.Measure;
import baton.controller.rules.limit.StartLimits;
import baton.controller.rules.preemption.PreemptionPolicy;
import baton.controller.rules.reservation.Reservations;
import baton.controller.scheduler.Budget;
import baton.controller.scheduler.Plan;
import baton.controller.scheduler.Scheduler;
import baton.protocol.type.JobId;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Plays one future, cycle by cycle, until a job starts. Used once. */
final class Rehearsal {
  /** Turns of a plan between two looks at the bound. */
  private static final int TURNS_PER_PART = 100;

  /**
   * A plan of the starts alone is cheap on a full cluster, but cannot be interrupted. If a job at
   * the end of the queue has room, it searches on behalf of all before it.
   */
  static final int MOST_WAITING_IN_ONE_GO = 20_000;

  /** How far decay is followed when nothing else happens. */
  private static final Duration LONGEST_DECAY = Duration.ofDays(365);

  private static final Duration LONGEST_TIMER = Duration.ofDays(365);

  private enum Cycle {
    STARTED_TARGET,
    CHANGED,
    QUIET,
    OUT_OF_WORK
  }

  private final IdealCluster cluster;
  private final Target target;
  private final Instant origin;
  private final Work work;
  private final Timing timing;
  private final boolean limitsRunMinutes;
  private final boolean awaitsDecay;
  private final StartLimits.Prospect prospect;

  /** Jobs that end at this moment, with a cycle after each. */
  private final Deque<JobId> leaving = new ArrayDeque<>();

  /** Until then, a second passes after each of those cycles. */
  private Instant ticksUntil = Instant.MIN;

  private boolean pinged;

  /** Whether a node has come into service, at a time that is not known. */
  private boolean nodeReturned;

  /** When each reservation begins for the first time. */
  private final List<Instant> firstStarts;

  private Instant lastProgress;
  private Instant nextPreemption = Instant.MAX;

  /** Whether anything has been assumed yet. */
  private boolean assumes;

  /** The jobs without a time limit that have ended, whether they were in the way or not. */
  private final Set<JobId> unlimited = new HashSet<>();

  /** The jobs that ended when time last passed. */
  private final Set<JobId> endedLast = new HashSet<>();

  Rehearsal(ClusterState state, Target target, Instant now, ZoneId zone, Work work, Timing timing) {
    this.timing = timing;
    this.cluster = new IdealCluster(state, now, zone, work, timing);
    this.target = target;
    this.origin = now;
    this.firstStarts =
        state.reservations().values().stream()
            .filter(one -> !Reservations.has(one, ReservationFlag.FLOATING))
            .map(Reservation::start)
            .toList();
    this.lastProgress = now;
    this.work = work;
    this.prospect = GradualLimits.onIdleNodes(state, now);
    this.limitsRunMinutes = GradualLimits.countRunningJobs(state);
    this.awaitsDecay =
        target.waiting(state).filter(job -> GradualLimits.awaitsDecay(state, job, now)).isPresent();
  }

  static boolean hasLongQueue(ClusterState state) {
    return state.pendingJobs().size() > MOST_WAITING_IN_ONE_GO;
  }

  /**
   * @param latest a later start is of no interest, and is {@link Certainty#UNKNOWN}
   */
  Forecast until(Instant latest) {
    while (target
        .waiting(cluster.state())
        .filter(job -> !Dependencies.isHeldOrHopeless(job))
        .isPresent()) {
      Cycle cycle = cycle();
      if (cycle == Cycle.STARTED_TARGET) {
        return started();
      }
      if (cycle == Cycle.OUT_OF_WORK) {
        return unfinished(cluster.now());
      }
      boolean freed = cluster.settle();
      assumes |= freed;
      if (cycle == Cycle.QUIET && !freed && !work.isSpent()) {
        if (cluster.finishPowerChanges()) {
          nodeReturned = true;
        } else if (!pingDownNodes() && !endNext() && !advance(latest)) {
          break;
        }
      }
    }
    return Forecast.UNKNOWN;
  }

  /** True if the job still waits when nothing is left to happen, and would really do so. */
  boolean leavesWaiting() {
    ClusterState before = cluster.state();
    if (!comesToStandstill(before)) {
      return false;
    }
    // The agenda does not know every timer, so let all of them expire.
    cluster.advance(cluster.now().plus(LONGEST_TIMER), List.of());
    cluster.settle();
    lastProgress = cluster.now();
    return comesToStandstill(before);
  }

  private boolean comesToStandstill(ClusterState before) {
    return until(Instant.MAX).certainty() == Certainty.UNKNOWN
        && target
            .waiting(cluster.state())
            .filter(job -> !Dependencies.isHeldOrHopeless(job))
            .filter(new Standstill(before, cluster.state(), cluster.now(), work)::holds)
            .isPresent();
  }

  private Cycle cycle() {
    ClusterState before = ReservationTimes.untilRepeated(cluster.state(), cluster.now());
    if (!work.beginCycle(before)) {
      return Cycle.OUT_OF_WORK;
    }
    boolean changed = false;
    for (Plan part = firstPart(before, cluster.now()); part != null; part = nextPart(part)) {
      work.planned(part, before);
      if (!work.affords(part)) {
        return Cycle.OUT_OF_WORK;
      }
      if (!part.isEmpty()) {
        cluster.apply(part.toCommand(cluster.now()));
      }
      if (part.starts().stream().anyMatch(one -> target.isStarted(one, before, cluster.state()))) {
        return Cycle.STARTED_TARGET;
      }
      changed |= !part.starts().isEmpty() || !part.preemptions().isEmpty();
      if (part.complete()) {
        nextPreemption = part.sequel().nextPreemption();
        lastProgress = changed ? cluster.now() : lastProgress;
        return changed ? Cycle.CHANGED : Cycle.QUIET;
      }
    }
    return Cycle.OUT_OF_WORK;
  }

  private static Plan firstPart(ClusterState state, Instant time) {
    return PreemptionPolicy.of(state).isEnabled() || hasLongQueue(state)
        ? Scheduler.plan(state, time, Budget.ofJobs(TURNS_PER_PART))
        : Scheduler.planOfStarts(state, time);
  }

  /** Null if the bound on work is hit. */
  private Plan nextPart(Plan part) {
    work.backfilled(TURNS_PER_PART - part.examined());
    return work.isSpent() ? null : part.sequel().goOn(Budget.ofJobs(TURNS_PER_PART));
  }

  /** How many of the {@link GradualLimits} that this future follows hold the target. */
  private long gradualLimits(ClusterState state, Instant time) {
    return target.waiting(state).stream()
        .flatMap(job -> GradualLimits.exceeded(state, job, time, prospect))
        .filter(one -> one == Measure.PROMISED_MINUTES || (awaitsDecay && one.isSpent()))
        .count();
  }

  /**
   * What a cycle at a later time would do if nothing happened until then. It is not applied. A
   * limit of the target that has lifted is a change too: the job may have fitted into a gap that
   * has closed by then.
   *
   * @param limitsNow see {@link #gradualLimits}
   */
  private Cycle cycleAt(Instant time, long limitsNow) {
    if (work.isSpent()) {
      return Cycle.OUT_OF_WORK;
    }
    ClusterState state =
        ReservationTimes.untilRepeated(awaitsDecay ? cluster.stateAt(time) : cluster.state(), time);
    if (!work.beginCycle(state)) {
      return Cycle.OUT_OF_WORK;
    }
    if (limitsNow > 0 && gradualLimits(state, time) < limitsNow) {
      return Cycle.CHANGED;
    }
    for (Plan part = firstPart(state, time); part != null; part = nextPart(part)) {
      work.planned(part, state);
      if (!part.starts().isEmpty() || !part.preemptions().isEmpty()) {
        return Cycle.CHANGED;
      }
      if (part.complete()) {
        return Cycle.QUIET;
      }
    }
    return Cycle.OUT_OF_WORK;
  }

  /**
   * The agenda's next moment, or an earlier one at which one of the {@link GradualLimits} lifts.
   */
  private Instant nextMoment(Agenda agenda, Instant latest) {
    Instant next = agenda.next(lastProgress, nextPreemption);
    if (!awaitsDecay && (!limitsRunMinutes || next.equals(Instant.MAX))) {
      return next;
    }
    Instant horizon = next.equals(Instant.MAX) ? origin.plus(LONGEST_DECAY) : next;
    Instant end = Instants.earlier(horizon, latest);
    long limitsNow = gradualLimits(cluster.state(), cluster.now());
    // without work left, the search ends near the present: no start is skipped unseen
    Instant lifted =
        GradualLimits.firstStart(
            cluster.now(), end, time -> cycleAt(time, limitsNow) != Cycle.QUIET);
    return Instants.earlier(lifted, next);
  }

  /** True if a node has returned. It really does at its next ping, whose time is not known. */
  private boolean pingDownNodes() {
    if (pinged) {
      return false;
    }
    pinged = true;
    boolean returned = cluster.pingDownNodes();
    nodeReturned |= returned;
    return returned;
  }

  /** False if no more jobs or epilogs end at this moment. */
  private boolean endNext() {
    if (!cluster.endNextEpilog()) {
      if (leaving.isEmpty()) {
        return false;
      }
      cluster.end(leaving.remove());
    }
    if (cluster.now().isBefore(ticksUntil)) {
      cluster.tick();
    }
    cluster.settle();
    return true;
  }

  /** False if nothing more happens in time. */
  private boolean advance(Instant latest) {
    Agenda agenda = new Agenda(cluster.state(), origin, cluster.now(), firstStarts);
    Instant next = nextMoment(agenda, latest);
    if (next.equals(Instant.MAX) || next.isAfter(latest)) {
      return false;
    }
    if (agenda.isNew(next)) {
      lastProgress = next;
    }
    List<Job> ending = agenda.endingBy(next.plus(timing.close()));
    endedLast.clear();
    for (Job job : ending) {
      lastProgress = next;
      // a task's own id may exist in this future alone
      JobId id = JobArrays.isPart(job) ? job.arrayJobId() : job.id();
      endedLast.add(id);
      if (agenda.isUnlimited(job)) {
        unlimited.add(id);
      }
    }
    assumes = true;
    if (timing.isExact() || ending.isEmpty()) {
      cluster.advance(next, ending);
    } else {
      Instant shifted = next.plus(timing.shift());
      Instant time = shifted.isBefore(cluster.now()) ? cluster.now() : shifted;
      ending.stream().sorted(timing.order()).map(Job::id).forEach(leaving::add);
      ticksUntil = time.plus(timing.spread());
      cluster.spare(ending, ticksUntil);
      cluster.advance(time, List.of());
      endNext();
    }
    cluster.settle();
    return true;
  }

  private Forecast started() {
    if (!unlimited.isEmpty()) {
      return new Forecast(Certainty.DEPENDS_ON_UNLIMITED_JOB, null, unlimitedInTheWay(), null);
    }
    if (nodeReturned) {
      return Forecast.at(Certainty.OPEN, cluster.now());
    }
    return Forecast.at(
        assumes ? Certainty.IF_LIMITS_ARE_USED : Certainty.NEXT_CYCLE, cluster.now());
  }

  /** Null if it may be any of several: a user may cancel the job that is named. */
  private JobId unlimitedInTheWay() {
    Set<JobId> suspects =
        endedLast.size() == 1 && unlimited.containsAll(endedLast) ? endedLast : unlimited;
    return suspects.size() == 1 ? suspects.iterator().next() : null;
  }

  /**
   * What backfill's last plan says.
   *
   * @param bound where the bound on work was hit
   */
  private Forecast unfinished(Instant bound) {
    Instant planned = target.waiting(cluster.state()).map(Job::expectedStart).orElse(null);
    if (planned != null && !planned.isBefore(cluster.now()) && unlimited.isEmpty()) {
      return new Forecast(Certainty.BACKFILL_PLAN, planned, null, bound);
    }
    return new Forecast(Certainty.BEYOND_BOUND, null, null, bound);
  }
}
