package baton.shadow.compare;

import baton.controller.apply.StateMachine;
import baton.controller.command.ApplyPlan;
import baton.controller.command.JobStart;
import baton.controller.model.ClusterState;
import baton.controller.model.Effect;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobState;
import baton.controller.model.Node;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeResources;
import baton.controller.model.Reservation;
import baton.controller.model.collection.SortedTable;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.job.LaunchState;
import baton.controller.rules.gres.GresInventory;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.scheduler.Budget;
import baton.controller.scheduler.Scheduler;
import baton.protocol.type.JobId;
import baton.shadow.compare.estimate.ChangedRun;
import baton.shadow.compare.estimate.RuntimeEstimates;
import baton.shadow.compare.estimate.SchedulerLatency;
import baton.shadow.compare.estimate.Turnover;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * The cluster as it would be if Baton scheduled it: jobs come when they really come and run for as
 * long as they really run, but start where and when {@link Scheduler#plan} says. It begins with a
 * saved state and is carried on to each that follows, with all that happened between the two at its
 * own second.
 *
 * <p>How long a job runs is known once it has really ended. So states are played some time after
 * they were learnt. A job that starts here before slurmctld is known to have started it runs as
 * long as others like it do ({@link RuntimeEstimates}). Its nodes are free as soon after its end as
 * they are under slurmctld ({@link Turnover}). For one thread.
 */
public final class Replay {
  /** Jobs that still wait here after slurmctld has forgotten them must not fill the memory. */
  private static final int MOST_LATE = 20_000;

  /** slurmctld saves its jobs every five minutes, also when nothing changes. */
  private static final Duration LONGEST_SAVE_INTERVAL = Duration.ofMinutes(6);

  private final Map<JobId, ReplayedJob> tracks = new HashMap<>();
  private final ArrayTasks tasks = new ArrayTasks();
  private final RuntimeEstimates lengths = new RuntimeEstimates();
  private final Turnover turnover = new Turnover();
  private final StartOrder order = new StartOrder();
  private final Owners owners = new Owners();
  private final ReplayedPriorities priorities = new ReplayedPriorities();
  private ClusterState world;
  private Instant last;
  private ClusterState lastSaved;

  /** Whether a plan may find something to start that the one before did not. */
  private boolean isChanged = true;

  private Decisions decisions;

  /** Jobs that slurmctld had, or the replay, when the last state was played. */
  private Set<JobId> present = Set.of();

  /** Jobs that come between two states, by the moment from which on they could start. */
  private final TreeMap<Instant, List<Job>> arrivals = new TreeMap<>();

  private final TreeMap<Instant, List<JobId>> ends = new TreeMap<>();
  private final NavigableSet<Instant> moments = new TreeSet<>();

  /** The CPU time of jobs on both sides since the last state. */
  private final Map<Decisions.Member, Totals> used = new HashMap<>();

  /** The seconds that slurmctld has kept jobs suspended since the state before. */
  private final Map<JobId, Long> suspended = new HashMap<>();

  /**
   * @param before what was counted earlier
   */
  public Replay(Decisions before) {
    this.decisions = before;
  }

  /** Takes notice of what became of jobs, some of which may not have come here yet. */
  public void learn(Iterable<Job> real) {
    owners.learn(real);
    List<Job> ended = new ArrayList<>();
    List<Job> started = new ArrayList<>();
    for (Job job : real) {
      if (!JobLifecycle.isPending(job)) {
        ReplayedJob track = track(tasks.idOf(job));
        boolean hadStarted = track.hasStarted(job);
        Duration ran = track.learn(job);
        if (ran != null && !job.allocation().isEmpty()) {
          lengths.add(job, ran);
          ended.add(job);
        }
        if (!hadStarted && track.hasStarted(job)) {
          started.add(job);
        }
      }
    }
    turnover.learn(ended, started);
  }

  /**
   * All has been learnt, up to that moment. Jobs that still run then get an estimated length: one
   * that starts much earlier here would otherwise keep its nodes for the rest of the replay.
   */
  public void recordingEndsAt(Instant end) {
    Instant second = Instant.ofEpochSecond(end.getEpochSecond());
    tracks.values().forEach(track -> track.recordingEndsAt(second));
  }

  /**
   * Carries the replay on to the next saved state.
   *
   * @param saved the cluster as it was then
   * @param budgets one is shared by the moments before {@code when}, and fewer are planned for once
   *     it is spent. The plan at {@code when} gets another, or a long queue would never start.
   */
  public void play(ClusterState saved, Instant when, Supplier<Budget> budgets) {
    Instant now = Instant.ofEpochSecond(when.getEpochSecond());
    if (world != null && reservesBusyNodes(saved, now)) {
      beginAnew();
    }
    learn(saved.jobs().values());
    ClusterState real = priorities.follow(withGres(saved), now);
    SortedMap<JobId, Job> jobs = tasks.apart(real.jobs().values());
    noteSuspensions(jobs, now);
    if (world == null) {
      world = with(real, atFirst(jobs, now));
      moments.add(now);
    } else {
      countTheirs(jobs, now);
      Map<JobId, Job> next = carriedOn(jobs, now);
      dropImpossible(next, jobs, real, now, budgets.get());
      isChanged |= !isSameCluster(saved, lastSaved);
      world = real.toBuilder().jobsOf(withOnly(world, next)).steps(SortedTable.empty()).build();
      foresee(real, now);
    }
    pass(now, budgets);
    if (last != null) {
      world.jobs().values().stream().filter(Replay::holds).forEach(job -> countOurs(job, now));
      long cpus = real.groups().all().tres().cpus();
      decisions = decisions.and(Duration.between(last, now), cpus, used);
    }
    used.clear();
    last = now;
    lastSaved = saved;
    settle(jobs);
    if (present.size() - jobs.size() > MOST_LATE) {
      beginAnew();
    }
  }

  /**
   * Begins again if states are missing before one of that time. slurmctld may have run and
   * forgotten jobs meanwhile, so only Baton would seem to have worked.
   */
  public void skipGapBefore(Instant next) {
    if (last != null && next.isAfter(last.plus(LONGEST_SAVE_INTERVAL))) {
      beginAnew();
    }
  }

  /** slurmctld has reserved nodes that are free there. Baton would have chosen others. */
  private boolean reservesBusyNodes(ClusterState saved, Instant now) {
    for (Reservation one : saved.reservations().values()) {
      boolean isKnown =
          lastSaved
              .reservations()
              .get(one.name())
              .filter(old -> old.nodes().equals(one.nodes()))
              .isPresent();
      if (!isKnown && ChangedRun.isInTheWay(world, one, now)) {
        return true;
      }
    }
    return false;
  }

  /** What was counted stays, and the next state is the first again. */
  private void beginAnew() {
    decisions = decisions();
    world = null;
    last = null;
    present.forEach(id -> track(id).restart());
  }

  /** Whether what could start did so when the last of its jobs came or ended. */
  @SuppressWarnings("ReferenceEquality") // immutable: another reference is a change
  private static boolean isSameCluster(ClusterState one, ClusterState other) {
    return one.config() == other.config()
        && one.nodes() == other.nodes()
        && one.accounting() == other.accounting()
        && one.partitions().equals(other.partitions())
        && one.reservations().equals(other.reservations());
  }

  private ReplayedJob track(JobId id) {
    return tracks.computeIfAbsent(id, any -> new ReplayedJob());
  }

  /** A state of these jobs, to which nobody owes anything. */
  private static ClusterState with(ClusterState cluster, Map<JobId, Job> jobs) {
    return cluster.toBuilder()
        .jobs(SortedTable.copyOf(jobs))
        .effects(SortedTable.empty())
        .steps(SortedTable.empty())
        .build();
  }

  /** Few jobs change from one state to the next, so the others stay in the index. */
  @SuppressWarnings("ReferenceEquality") // immutable: the same reference is no change
  private static ClusterState withOnly(ClusterState before, Map<JobId, Job> jobs) {
    ClusterState state = before;
    for (Job old : before.jobs().values()) {
      Job next = jobs.get(old.id());
      if (next != old) {
        state = next == null ? state.without(old.id()) : state.with(next);
      }
    }
    return state;
  }

  private static boolean holds(Job job) {
    return !job.allocation().isEmpty() && !JobLifecycle.isFinished(job);
  }

  private static long cpus(Job job) {
    long cpus = 0;
    for (NodeAllocation share : job.allocation().get(0).nodes()) {
      cpus += NodeResources.heldBy(share).cpus();
    }
    return cpus;
  }

  private void noteSuspensions(Map<JobId, Job> jobs, Instant now) {
    suspended.clear();
    jobs.forEach((id, job) -> {
      ReplayedJob track = tracks.get(id);
      long seconds = track == null ? 0 : track.takeSuspendedSeconds(job, now);
      if (seconds > 0) {
        suspended.put(id, seconds);
      }
    });
  }

  /** What jobs had of CPUs under slurmctld since the state before. */
  private void countTheirs(Map<JobId, Job> jobs, Instant now) {
    jobs.forEach((id, job) -> {
      long seconds = job.allocation().isEmpty() ? 0 : track(id).ranWithin(last, now).toSeconds();
      seconds -= suspended.getOrDefault(id, 0L);
      if (seconds > 0) {
        count(job, seconds, 0);
      }
    });
  }

  /** What a job has had of CPUs in the replay since the state before. */
  private void countOurs(Job job, Instant until) {
    Instant from = last == null ? until : last;
    Instant start =
        job.startTime() != null && job.startTime().isAfter(from) ? job.startTime() : from;
    long seconds = Duration.between(start, until).toSeconds();
    // The replay follows slurmctld's suspensions, and its own plans may add some.
    long idle = suspended.getOrDefault(job.id(), 0L);
    if (JobLifecycle.isSuspended(job)
        && job.suspendTime() != null
        && !job.suspendTime().isBefore(start)) {
      idle = Math.max(idle, Duration.between(job.suspendTime(), until).toSeconds());
    }
    count(job, 0, idle == 0 ? seconds : Math.max(0, seconds - idle));
  }

  private void count(Job job, long theirSeconds, long ourSeconds) {
    long cpus = cpus(job);
    Totals more = Totals.ofCpuSeconds(theirSeconds * cpus, ourSeconds * cpus);
    priorities.charge(job, ourSeconds - theirSeconds);
    used.merge(Decisions.Member.of(owners.named(job)), more, Totals::plus);
  }

  private Map<JobId, Job> atFirst(Map<JobId, Job> real, Instant now) {
    TreeMap<JobId, Job> jobs = new TreeMap<>();
    real.forEach((id, job) -> {
      if (JobLifecycle.isPending(job)) {
        track(id).comes(owners.named(job), now, order.nextArrival());
        jobs.put(id, waiting(job));
      } else {
        track(id).wasThere(job, now);
        if (holds(job)) {
          jobs.put(id, job);
          endLater(id, now);
        }
      }
    });
    return jobs;
  }

  /** The jobs of the replay as the next state begins; others arrive on the way. */
  private Map<JobId, Job> carriedOn(Map<JobId, Job> real, Instant now) {
    Map<JobId, Job> jobs = new LinkedHashMap<>();
    for (Map.Entry<JobId, Job> one : real.entrySet()) {
      JobId id = one.getKey();
      Job job = one.getValue();
      ReplayedJob track = track(id);
      // a requeue ends the run on both sides
      Job own = track.isRequeued(job) ? null : world.jobs().get(id).orElse(null);
      if (own != null && holds(own)) {
        Job next = ChangedRun.of(own, job);
        boolean isSame = next.equals(own);
        isChanged |= !isSame;
        jobs.put(id, isSame ? own : next);
        endLater(id, last);
      } else if (!track.isDone(job) && !isCancelled(job)) {
        Job next = waiting(job);
        boolean isReleased = own != null && isHeld(own) && !isHeld(next);
        if (own == null || isReleased) {
          Instant when = arrival(job, track, isReleased, now);
          track.comes(next, when, order.nextArrival());
          arrivals.computeIfAbsent(when, any -> new ArrayList<>()).add(next);
          moments.add(when);
        } else {
          boolean isSame = next.equals(own);
          isChanged |= !isSame;
          jobs.put(id, isSame ? own : next);
        }
      }
    }
    for (Job own : world.jobs().values()) {
      // slurmctld has forgotten it, and it has not come to its end here
      if (!real.containsKey(own.id()) && track(own.id()).isLate(holds(own))) {
        jobs.put(own.id(), holds(own) ? own : priorities.of(own));
        if (holds(own)) {
          endLater(own.id(), last);
        }
      }
    }
    return jobs;
  }

  /**
   * A job that slurmctld has run may have missed its chance here: its reservation has ended, or its
   * node or account is gone. Its wait would grow for ever and say nothing about the scheduler.
   */
  private void dropImpossible(
      Map<JobId, Job> own, Map<JobId, Job> real, ClusterState cluster, Instant now, Budget budget) {
    List<Job> forgotten =
        own.values().stream()
            .filter(job -> JobLifecycle.isPending(job) && !real.containsKey(job.id()))
            .toList();
    for (Job job : forgotten) {
      if (budget.allowsAnother() && track(job.id()).isToCheck(now)) {
        ClusterState alone = with(cluster, Map.of(job.id(), job));
        if (Scheduler.starts(alone, now, Budget.unlimited()).isEmpty()) {
          own.remove(job.id());
          track(job.id()).leaveOut();
        }
      }
    }
  }

  /** Waits for a person or for another job; until when is not saved. */
  private static boolean isHeld(Job job) {
    return job.priority() == 0
        || (job.request().dependency() != null && !job.dependencySatisfied());
  }

  /** From when on it could start, between the state before and this one. */
  private Instant arrival(Job job, ReplayedJob track, boolean isReleased, Instant now) {
    Instant eligible = ReplayedJob.eligible(job);
    Instant when = eligible.isAfter(job.submitTime()) ? eligible : job.submitTime();
    if (isReleased && !when.isAfter(last)) {
      when = now;
    }
    if (track.hasStarted(job) && track.started().isBefore(when)) {
      when = track.started();
    }
    return when.isBefore(last) ? last : when.isAfter(now) ? now : when;
  }

  /** Ended without having run. */
  private static boolean isCancelled(Job job) {
    return JobLifecycle.isFinished(job) && (job.allocation().isEmpty() || job.startTime() == null);
  }

  private Job waiting(Job job) {
    Job before = asBeforeItsStart(owners.named(job));
    // slurmctld may forget at the start since when a job has aged
    boolean isForgotten = job.accrueTime() == null && !JobLifecycle.isPending(job);
    return priorities.of(
        isForgotten ? before.toBuilder().accrueTime(ReplayedJob.eligible(job)).build() : before);
  }

  /** A job as it was before slurmctld started it. */
  static Job asBeforeItsStart(Job job) {
    if (JobLifecycle.isPending(job)) {
      // a requeued job has its last nodes until they have cleaned up
      return job.allocation().isEmpty()
          ? job
          : job.toBuilder()
              .stateFlags(job.stateFlags() & ~JobFlag.COMPLETING.bit())
              .allocation(List.of())
              .completingNodes(List.of())
              .build();
    }
    return job.toBuilder()
        .state(JobState.PENDING)
        .stateFlags(0)
        .priority(Math.max(1, job.priority())) // it was held or suspended after its start
        .reason(JobReason.NONE)
        .stateDescription(null)
        .allocation(List.of())
        .startTime(null)
        .endTime(null)
        .batchHost(null)
        .completingNodes(List.of())
        .prologNodes(List.of())
        .launchState(LaunchState.NONE)
        .dependencySatisfied(true)
        .heldLicenses(null)
        .build();
  }

  /** It ends when it is known to, but not before that moment. */
  private void endLater(JobId id, Instant earliest) {
    Instant end = track(id).wouldLeave();
    if (end != null) {
      Instant when = end.isBefore(earliest) ? earliest : end;
      ends.computeIfAbsent(when, any -> new ArrayList<>()).add(id);
      moments.add(when);
    }
  }

  /** Time alone may let a job start. */
  private void foresee(ClusterState real, Instant now) {
    for (Reservation one : real.reservations().values()) {
      moments.add(one.start());
      moments.add(one.end());
    }
    for (Job job : world.jobs().values()) {
      if (job.request().beginTime() != null && JobLifecycle.isPending(job)) {
        moments.add(job.request().beginTime());
      }
    }
    moments.add(now);
    moments.headSet(last, false).clear();
  }

  /** Plans whenever something has changed, as a controller does. */
  private void pass(Instant until, Supplier<Budget> budgets) {
    Budget shared = budgets.get();
    while (!moments.isEmpty() && !moments.first().isAfter(until)) {
      Instant now = moments.pollFirst();
      isChanged |= !now.equals(until) || ends.containsKey(now) || arrivals.containsKey(now);
      end(now);
      arrive(now);
      if (isChanged && (now.equals(until) || shared.allowsAnother())) {
        plan(now, now.equals(until) ? budgets.get() : shared);
        isChanged = false;
      }
    }
    moments.clear();
    ends.clear();
  }

  /** Ends those whose time has come. */
  private void end(Instant now) {
    while (!ends.isEmpty() && !ends.firstKey().isAfter(now)) {
      for (JobId id : ends.pollFirstEntry().getValue()) {
        Job own = world.jobs().get(id).filter(Replay::holds).orElse(null);
        if (own != null) {
          countOurs(own, now);
          // its nodes were not in use while they were cleaned up
          count(own, 0, -track(id).turnover().toSeconds());
          track(id).leaves(now);
          world = world.without(id);
        }
      }
    }
  }

  private void arrive(Instant now) {
    while (!arrivals.isEmpty() && !arrivals.firstKey().isAfter(now)) {
      for (Job job : arrivals.pollFirstEntry().getValue()) {
        world = world.with(job);
      }
    }
  }

  /** Starts what can start. */
  private void plan(Instant now, Budget budget) {
    if (world.pendingJobs().isEmpty()) {
      return;
    }
    List<JobStart> starts = Scheduler.starts(world, now, budget);
    if (starts.isEmpty()) {
      return;
    }
    world = StateMachine.apply(world, ApplyPlan.builder().time(now).starts(starts).build()).next();
    for (Effect owed : List.copyOf(world.effects().values())) {
      world = world.without(owed.id());
    }
    for (JobStart start : starts) {
      Job job = world.jobs().get(start.jobId()).filter(Replay::holds).orElse(null);
      if (job != null) {
        ReplayedJob track = track(job.id());
        track.starts(job, now, lengths, turnover.next());
        compare(job, track);
        endLater(job.id(), now);
      }
    }
  }

  private void compare(Job job, ReplayedJob track) {
    track.settleGuess(job, lengths);
    Decisions.Decision both = track.decision(job);
    if (both != null) {
      decisions =
          decisions.and(
              both, order.add(track.arrival(), both), SchedulerLatency.of(world.config()));
    }
  }

  /**
   * Counts the jobs that slurmctld has started since they started here, whether or not they have
   * ended here, and forgets those that are gone on both sides.
   */
  private void settle(Map<JobId, Job> real) {
    real.forEach((id, job) -> compare(job, track(id)));
    Map<Decisions.Member, Totals> unmatched = new HashMap<>();
    for (JobId id : present) {
      if (!real.containsKey(id) && !world.jobs().contains(id)) {
        track(id).addIfUnmatched(last, unmatched);
        tracks.remove(id);
        tasks.forget(id);
      }
    }
    if (!unmatched.isEmpty()) {
      decisions = decisions.and(Duration.ZERO, 0, unmatched);
    }
    present = new HashSet<>(real.keySet());
    present.addAll(world.jobs().keys());
  }

  /** What both did until now. */
  public Decisions decisions() {
    if (last == null) {
      return decisions;
    }
    Map<Decisions.Member, Totals> unmatched = new HashMap<>();
    tracks.values().forEach(track -> track.addIfUnmatched(last, unmatched));
    return decisions.and(Duration.ZERO, 0, unmatched);
  }

  /** slurmctld knows of GPUs what its nodes told, and saves it not. */
  static ClusterState withGres(ClusterState saved) {
    ClusterState state = saved;
    for (Node node : saved.nodes().values()) {
      Node believed = GresInventory.believed(saved.config(), node);
      state = believed.equals(node) ? state : state.with(believed);
    }
    return state;
  }
}
