package baton.controller.leader;

import baton.controller.apply.change.Delta;
import baton.controller.apply.reservation.ReservationTimes;
import baton.controller.clock.TimeSource;
import baton.controller.clock.WakeSignal;
import baton.controller.clock.Worker;
import baton.controller.command.ApplyPlan;
import baton.controller.command.Command;
import baton.controller.command.JobStart;
import baton.controller.command.JobWait;
import baton.controller.fault.Failure;
import baton.controller.fault.Quarantine;
import baton.controller.journal.ClusterLog;
import baton.controller.journal.Submitter;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.Ownership;
import baton.controller.replication.state.StateAt;
import baton.controller.replication.state.StateFollower;
import baton.controller.rules.AccountingSettings;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.placement.SwitchWait;
import baton.controller.scheduler.Budget;
import baton.controller.scheduler.Plan;
import baton.controller.scheduler.Scheduler;
import baton.controller.scheduler.SchedulerStatistics;
import baton.controller.scheduler.queue.CompleteWait;
import baton.protocol.type.JobId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;

/**
 * Plans on the leader whenever something changed that a plan depends on, or a begin time has come;
 * one plan at a time, off the writer's thread. What came in meanwhile is planned for together.
 *
 * <p>A long plan is made in parts, each of which is put before the state at once, and goes on until
 * every job had its turn. {@link PlanPacing} decides when the next one begins. A job that comes in
 * between starts at once on what the last plan had no use for, unless the limits that this plan has
 * counted have changed. Where limits are enforced, it waits for the end of a plan that is under
 * way.
 */
public final class SchedulerWorker implements Worker, StateFollower<ClusterState, Delta> {
  private static final String TASK = "planning";
  private static final String QUEUE = "the queue";
  private static final long PART_NANOS = Duration.ofMillis(10).toNanos();
  private static final long NANOS_PER_MICRO = 1000;
  private static final long AFTER_FAILURE_NANOS = Duration.ofMinutes(1).toNanos();

  /** A plan is outdated when more than this share of all nodes has become idle. */
  private static final double OUTDATING_SHARE = 0.05;

  /** More that came in at once are left to the next plan. */
  private static final int MOST_ARRIVED = 1000;

  /** The scheduler: a pure function. */
  @FunctionalInterface
  public interface Planner {
    Plan plan(ClusterState snapshot, Instant now, Budget budget);
  }

  private final ClusterLog log;
  private final Planner planner;
  private final TimeSource time;
  private final WakeSignal wakeSignal;
  private final Quarantine quarantine;
  private final PlanningFaults faults;
  private final Submitter submitter;
  private volatile boolean changed = true;
  private boolean underWay;
  private boolean isPlanNext;
  private Instant nextBegin;
  private final PlanPacing pacing;

  /** Whether only quick plans have seen the latest changes. */
  private boolean needsFullPlan;

  /** Whether some job was passed over since the last plan began, and when that was. */
  private boolean hasFailed;

  private long failedNanos;

  /** The plan that is being made; null between two. */
  private PlanInProgress round;

  /** How the last whole plan goes on; null if there was none since this controller leads. */
  private Plan.Sequel last;

  private final LimitChanges limitChanges = new LimitChanges();

  /** How many changes of limits the last whole plan knew. */
  private long knownLimitChanges;

  private final Set<JobId> arrived = ConcurrentHashMap.newKeySet();
  private final LongAdder plans = new LongAdder();
  private final AtomicReference<SchedulerStatistics> figures =
      new AtomicReference<>(SchedulerStatistics.NONE);
  private volatile long lastPlanNanos;

  public SchedulerWorker(
      ClusterLog log,
      Planner planner,
      TimeSource time,
      WakeSignal wakeSignal,
      Quarantine quarantine) {
    this.log = log;
    this.planner = planner;
    this.time = time;
    this.wakeSignal = wakeSignal;
    this.quarantine = quarantine;
    this.faults = new PlanningFaults(quarantine);
    this.submitter = new Submitter(log, wakeSignal);
    this.pacing = new PlanPacing(time.monotonicNanos());
  }

  @Override
  public String roleName() {
    return "scheduler";
  }

  /** A plan that is being made, with what its parts so far did. */
  private static final class PlanInProgress {
    final ClusterState state;
    final Instant now;
    final long limitChanges;
    final boolean isQuick;
    Plan.Sequel sequel;
    long nanos;
    int examined;
    int tried;
    int backfilled;

    PlanInProgress(long limitChanges, ClusterState state, Instant now, boolean isQuick) {
      this.limitChanges = limitChanges;
      this.isQuick = isQuick;
      this.state = state;
      this.now = now;
    }

    void add(Plan part, long took) {
      sequel = part.sequel();
      nanos += took;
      examined += part.examined();
      tried += part.tried();
      backfilled += part.backfilled();
    }
  }

  @Override
  public int doWork() {
    int done = submitter.takeUp();
    boolean closes = log.state().facts().ownership() == Ownership.CLOSING;
    if (closes) {
      // whoever got an allocation now might not hear of it before slurmctld has the cluster
      changed = true;
    }
    if (closes || !log.isLeader()) {
      round = null;
      last = null;
      faults.clear();
      return done;
    }
    if (underWay) {
      return done;
    }
    if (round != null && !round.isQuick) {
      reviewFullPlan();
    }
    if (CompleteWait.isRunning(log.state(), log.now())) {
      last = null;
      // a plan in progress goes on, or a busy cluster might never reach its backfill
      if (round == null && CompleteWait.holdsScheduler(log.state(), log.now())) {
        return done;
      }
    }
    boolean rests = !pacing.allowsFullPlan(time.monotonicNanos());
    // two plans at a time would each give out all that a limit allows
    boolean usesLast =
        round == null ? rests : !AccountingSettings.enforcesLimits(round.state.config());
    boolean hasArrivals = last != null && !arrived.isEmpty() && usesLast;
    // they take turns, or a stream of submissions would put off every plan
    boolean isPlanning = (!hasArrivals || isPlanNext) && (round != null || beginIfDue());
    if (!isPlanning && !hasArrivals) {
      return done;
    }
    isPlanNext = !isPlanning;
    if (isPlanning) {
      plan();
    } else {
      startArrived();
    }
    return done + 1;
  }

  private boolean beginIfDue() {
    Instant now = log.now();
    long nanos = time.monotonicNanos();
    boolean begun = nextBegin != null && !nextBegin.isAfter(now);
    boolean again = hasFailed && nanos - failedNanos >= AFTER_FAILURE_NANOS;
    boolean isQuick = !pacing.allowsFullPlan(nanos);
    boolean isNeeded = changed || begun || again || (needsFullPlan && !isQuick);
    if (!isNeeded || pacing.restNanos(nanos) > 0 || quarantine.holds(TASK, QUEUE, null)) {
      return false;
    }

    changed = false;
    needsFullPlan = isQuick;
    arrived.clear();
    round =
        new PlanInProgress(
            limitChanges.count(),
            ReservationTimes.untilRepeated(faults.without(log.state()), now),
            now,
            isQuick);
    hasFailed = faults.areLeftOut();
    failedNanos = nanos;
    if (!isQuick) {
      pacing.fullPlanBegan(nanos);
    }
    return true;
  }

  /** When a wide job ends, its nodes must not idle until a long plan has finished. */
  private void reviewFullPlan() {
    long nanos = time.monotonicNanos();
    if (!pacing.takeReview(nanos)) {
      return;
    }
    ClusterState then = round.state;
    ClusterState now = log.state();
    long freed =
        now.order().names().stream()
            .filter(node -> now.holdingsOn(node).isEmpty() && !then.holdingsOn(node).isEmpty())
            .count();
    boolean isOutdated = freed > OUTDATING_SHARE * now.order().size();
    if (isOutdated && pacing.mayDropFullPlan()) {
      count(round);
      pacing.fullPlanDropped(nanos, round.nanos);
      round = null;
      last = null;
      changed = true;
    } else if (isOutdated || (changed && pacing.isBackfillOver(nanos))) {
      round.sequel.endBackfill();
    }
  }

  @Override
  public long restNanos() {
    long left = pacing.restNanos(time.monotonicNanos());
    return changed && !underWay && left > 0 ? left : Long.MAX_VALUE;
  }

  /** Makes the next part of the plan. */
  private void plan() {
    long start = time.monotonicNanos();
    Budget budget = () -> time.monotonicNanos() - start < PART_NANOS;
    Plan part;
    try {
      Planner kind = round.isQuick ? Scheduler::quickPlan : planner;
      part =
          round.sequel == null
              ? kind.plan(round.state, round.now, budget)
              : round.sequel.goOn(budget);
    } catch (RuntimeException | StackOverflowError cause) {
      abandon(cause);
      return;
    }
    PlanInProgress made = round;
    round.add(part, time.monotonicNanos() - start);
    if (round.isQuick && last != null && outdatesLast(part)) {
      last = null;
    }
    if (part.complete()) {
      finish();
    }
    look(made, part.failures());
    submit(part, made.state);
  }

  /** The last full plan has neither counted these starts, nor kept nodes for a new job in front. */
  private boolean outdatesLast(Plan quick) {
    return !quick.isEmpty() || !last.jobsInFront().containsAll(quick.sequel().jobsInFront());
  }

  /** A plan that cannot be made at all: some record is at fault, and all is planned without it. */
  private void abandon(Throwable cause) {
    PlanInProgress made = round;
    round = null;
    last = null;
    changed = true;
    failed();
    boolean found =
        faults.find(made.state, seen -> fault(seen, made.now, Budget.ofJobs(0)))
            || faults.find(made.state, seen -> fault(seen, made.now, Budget.unlimited()));
    if (!found) {
      quarantine.failed(TASK, QUEUE, null, cause);
    }
  }

  /**
   * Jobs for which planning threw are passed over. If it throws for a plain job as well, it is the
   * fault of some other record, and they are planned for again without it.
   */
  private void look(PlanInProgress made, List<Failure> failures) {
    if (failures.isEmpty()) {
      return;
    }
    failed();
    Failure first = failures.get(0);
    boolean isKnown = quarantine.remembers(first.task(), first.subject());
    Job job = made.state.jobs().get((JobId) first.subject()).orElse(null);
    if (!isKnown && job != null) {
      ClusterState plain = PlanningFaults.withPlainJob(made.state, job);
      if (faults.find(plain, seen -> fault(seen, made.now, Budget.unlimited()))) {
        changed = true;
        return;
      }
    }
    quarantine.failed(failures);
  }

  /** The next plan comes soon, though nothing may change: a bug may depend on the time. */
  private void failed() {
    hasFailed = true;
    failedNanos = time.monotonicNanos();
  }

  /** What planning throws with such a state; null for nothing. */
  private Throwable fault(ClusterState seen, Instant now, Budget budget) {
    try {
      List<Failure> failures = planner.plan(seen, now, budget).failures();
      return failures.isEmpty() ? null : failures.get(0).cause();
    } catch (RuntimeException | StackOverflowError cause) {
      return cause;
    }
  }

  private void finish() {
    PlanInProgress made = round;
    round = null;
    nextBegin = nextBegin(made.state, made.now);
    if (nextBegin == null || made.sequel.nextPreemption().isBefore(nextBegin)) {
      nextBegin = made.sequel.nextPreemption();
    }
    if (made.isQuick) {
      pacing.quickPlanEnded(time.monotonicNanos(), made.nanos);

      return;
    }
    lastPlanNanos = made.nanos;
    plans.increment();
    count(made);
    last = made.sequel;
    knownLimitChanges = made.limitChanges;
    pacing.fullPlanEnded(time.monotonicNanos(), made.nanos);
  }

  private void startArrived() {
    List<JobId> jobs = new ArrayList<>(arrived);
    jobs.forEach(arrived::remove);
    if (round != null) {
      // news of a job can come late; both plans would start tasks of an array up to its throttle
      jobs.removeIf(round.state.jobs()::contains);
    }
    if (limitChanges.count() != knownLimitChanges) {
      return; // the next plan has them
    }
    ClusterState state = log.state();
    Plan part;
    try {
      part = last.add(state, jobs);
    } catch (RuntimeException | StackOverflowError cause) {
      // the next plan has them, and will find out
      last = null;
      changed = true;
      return;
    }
    quarantine.failed(part.failures());
    submit(part, state);
  }

  private void submit(Plan part, ClusterState state) {
    if (!part.isEmpty()) {
      underWay = true;
      Command command = part.toCommand(log.now());
      submitter.submit(
          command,
          (committed, without) -> {
            planned(committed);
            leaveOut(state, without, command);
          },
          why -> submitApart(part, state));
    }
  }

  /** A bug keeps these from being started: the nodes that they were to get are for others. */
  private void leaveOut(ClusterState state, List<?> jobs, Command command) {
    for (Object one : jobs) {
      failed();
      if (one instanceof JobId id) {
        changed = true;
        state.jobs().get(id).ifPresent(job -> faults.leaveOut(job, Submitter.failure(command)));
      }
    }
  }

  /** A plan that a bug keeps from being carried out goes job by job: all but one will start. */
  private void submitApart(Plan part, ClusterState state) {
    Map<JobId, Decision> decisions = new LinkedHashMap<>();
    part.starts().forEach(one -> decision(decisions, state, one.jobId()).starts().add(one));
    part.waits().forEach(one -> decision(decisions, state, one.jobId()).waits().add(one));
    if (decisions.isEmpty()) { // it was about nodes of reservations alone
      underWay = false;
      failed();
      return;
    }
    int[] open = {decisions.size()};
    submitter.submitAll(
        List.copyOf(decisions.values()),
        Decision::job,
        some ->
            ApplyPlan.builder()
                .time(log.now())
                .starts(some.stream().flatMap(one -> one.starts().stream()).toList())
                .waits(some.stream().flatMap(one -> one.waits().stream()).toList())
                .build(),
        (some, committed) -> {
          open[0] -= some.size();
          underWay = open[0] > 0;
          changed |= !committed;
        },
        (one, cause) -> {
          open[0]--;
          underWay = open[0] > 0;
          changed = true;
          failed();
          state.jobs().get(one.job()).ifPresent(job -> faults.leaveOut(job, cause));
        });
  }

  /** What a plan has for one job; components of a heterogeneous one start together. */
  private record Decision(JobId job, List<JobStart> starts, List<JobWait> waits) {}

  private static Decision decision(Map<JobId, Decision> decisions, ClusterState state, JobId id) {
    JobId whole =
        state.jobs().get(id).filter(HetGroups::isComponent).map(HetGroups::leaderOf).orElse(id);
    return decisions.computeIfAbsent(
        whole, job -> new Decision(job, new ArrayList<>(), new ArrayList<>()));
  }

  private void count(PlanInProgress whole) {
    long waiting = whole.state.pendingJobs().size();
    figures.updateAndGet(sofar ->
        sofar.and(
            whole.now,
            whole.nanos / NANOS_PER_MICRO,
            waiting,
            whole.examined,
            whole.tried,
            whole.backfilled));
  }

  private void planned(boolean committed) {
    underWay = false;
    if (!committed) {
      changed = true;
      pacing.commitFailed(time.monotonicNanos());
    }
  }

  private static Instant nextBegin(ClusterState state, Instant now) {
    Instant next = CompleteWait.nextExpiry(state, now);
    for (Job job : state.pendingJobs()) {
      next = sooner(next, job.request().beginTime(), now);
      next = sooner(next, SwitchWait.end(job), now);
    }
    return next;
  }

  private static Instant sooner(Instant known, Instant time, Instant now) {
    return time != null && time.isAfter(now) && (known == null || time.isBefore(known))
        ? time
        : known;
  }

  /** What it did, for sdiag. Any thread. */
  public SchedulerStatistics figures() {
    return figures.get();
  }

  /** Begins to count anew. Any thread. */
  public void resetStatistics() {
    figures.updateAndGet(SchedulerStatistics::reset);
  }

  /** Full plans made so far. */
  public long plans() {
    return plans.sum();
  }

  /** How long the last plan took. */
  public long lastPlanNanos() {
    return lastPlanNanos;
  }

  @Override
  public void loaded(StateAt<ClusterState> current) {
    limitChanges.loaded(current.state());
    wake();
  }

  @Override
  public void changed(StateAt<ClusterState> current, List<Delta> deltas) {
    boolean matters = limitChanges.changed(current.state(), deltas);
    for (Delta delta : deltas) {
      matters |=
          !onlyNewAndHeld(current.state(), delta)
              || !delta.touchedNodes().isEmpty()
              || !delta.reservations().isEmpty()
              || delta.usages();
    }
    if (matters) {
      wake();
    }
  }

  /**
   * A job that came in held is in nobody's way, and no plan has a word for it. Others that came in
   * are noted.
   */
  private boolean onlyNewAndHeld(ClusterState state, Delta delta) {
    boolean only = true;
    for (JobId id : delta.jobs()) {
      Job job = state.jobs().get(id).orElse(null);
      boolean isNew = job != null && job.version() == 1;
      if (isNew && !isHeld(job) && arrived.size() < MOST_ARRIVED) {
        arrived.add(id);
      }
      only &= isNew && isHeld(job);
    }
    return only;
  }

  private static boolean isHeld(Job job) {
    return JobLifecycle.isPending(job)
        && job.priority() == 0
        && job.reason() == JobReason.HELD_BY_USER;
  }

  @Override
  public void leading(long term) {
    wake();
  }

  private void wake() {
    changed = true;
    wakeSignal.ring();
  }
}
