package baton.shadow.forecast;

import baton.controller.apply.StateMachine;
import baton.controller.apply.change.Outcome;
import baton.controller.apply.reservation.ReservationTimes;
import baton.controller.command.BatchScriptCompleted;
import baton.controller.command.Caller;
import baton.controller.command.Command;
import baton.controller.command.EpilogCompleted;
import baton.controller.command.JobAllocationCompleted;
import baton.controller.command.LaunchesSending;
import baton.controller.command.TimePassed;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Effect;
import baton.controller.model.EffectKind;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobState;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.Reservation;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.rules.gres.GresInventory;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.reservation.Reservations;
import baton.controller.scheduler.Budget;
import baton.controller.scheduler.Plan;
import baton.controller.scheduler.Scheduler;
import baton.protocol.type.Gid;
import baton.protocol.type.JobId;
import baton.protocol.type.Uid;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * What would become of a cluster's jobs if Baton had them from now on: those that wait start when
 * there is room, and each ends well when its time limit is up. A job that could start some day, and
 * does not, shows here. For one thread.
 */
public final class Forecast {
  private static final Caller ROOT =
      Caller.builder().uid(Uid.ROOT).gid(Gid.of(0)).operator(true).superUser(true).build();

  /** No job is looked at for longer: what ends later has no limit. */
  private static final Duration HORIZON = Duration.ofDays(366);

  /** After so long without a start or an end, further repeats of reservations change nothing. */
  private static final Duration LONGEST_REPEAT = Duration.ofDays(8);

  /** A reservation or a deadline may end a job before its limit. */
  private static final Set<JobState> IN_TIME =
      EnumSet.of(JobState.TIMEOUT, JobState.DEADLINE, JobState.PREEMPTED);

  /** What has no part in it: nothing answers. */
  private static final Set<String> UNHEARD =
      Set.of("PrologSlurmctld", "EpilogSlurmctld", "SuspendProgram", "ResumeProgram");

  private static final long POWER =
      NodeFlag.POWERED_DOWN.bit()
          | NodeFlag.POWERING_DOWN.bit()
          | NodeFlag.POWER_DOWN.bit()
          | NodeFlag.POWERING_UP.bit()
          | NodeFlag.POWER_UP.bit();

  private final ClusterState begin;
  private final Instant from;
  private final Map<JobId, String> strange = new TreeMap<>();
  private final Map<JobReason, List<JobId>> left = new EnumMap<>(JobReason.class);
  private final Set<JobId> ended = new HashSet<>();
  private final Map<JobId, Instant> starts = new HashMap<>();
  private ClusterState world;
  private Instant now;

  /** When a job last started or ended. */
  private Instant lastProgress;

  /**
   * What was seen.
   *
   * @param started jobs that waited and came to run
   * @param until the moment to which it was looked ahead
   * @param whole whether nothing more would happen afterwards
   * @param strange jobs that would not start, or not end as they should, with the reason
   * @param left the other jobs that would not start, by their reason
   * @param planned jobs for which slurmctld has planned a start, and that came to run
   */
  public record Outlook(
      int started,
      Instant until,
      boolean whole,
      Map<JobId, String> strange,
      Map<JobReason, List<JobId>> left,
      List<Planned> planned) {}

  /**
   * When a job would start, if each ends when its time limit is up.
   *
   * @param theirs as slurmctld's backfill scheduler has planned it
   * @param ours as Baton would start it
   */
  public record Planned(JobId job, Instant theirs, Instant ours) {
    private static final Duration RESOLUTION = Duration.ofMinutes(2);
    private static final int PART = 10;

    /** Below 0 if it would start earlier, above if later; 0 for about the same time. */
    public int compare(Instant from) {
      Duration shift = Duration.between(theirs, ours);
      Duration wait = Duration.between(from, theirs).dividedBy(PART);
      Duration usual = wait.compareTo(RESOLUTION) > 0 ? wait : RESOLUTION;
      return shift.abs().compareTo(usual) <= 0 ? 0 : shift.isNegative() ? -1 : 1;
    }
  }

  private Forecast(ClusterState taken, Instant from) {
    this.begin = taken;
    this.from = from;
    this.now = from;
    this.lastProgress = from;
    this.world = heard(taken);
  }

  /**
   * Looks ahead.
   *
   * @param taken the cluster, as Baton has just taken it over
   * @param budgets one for the simulation, and one for the jobs that have not started in it
   */
  public static Outlook of(ClusterState taken, Instant from, Supplier<Budget> budgets) {
    return new Forecast(taken, from).play(budgets);
  }

  private Outlook play(Supplier<Budget> budgets) {
    Budget budget = budgets.get();
    Instant next = from;
    while (next != null && budget.allowsAnother()) {
      now = next;
      endJobs();
      apply(TimePassed.builder().time(now).build());
      repeatReservations();
      plan();
      noteStarts();
      noteEnds();
      next = next();
    }
    boolean isWhole = noteThoseThatWait(next == null, budgets.get()) && next == null;
    long started =
        begin.jobs().values().stream()
            .filter(JobLifecycle::isPending)
            .filter(job -> starts.containsKey(JobArrays.isPart(job) ? job.arrayJobId() : job.id()))
            .count();
    return new Outlook((int) started, now, isWhole, Map.copyOf(strange), left, planned());
  }

  private void repeatReservations() {
    for (Reservation first : world.reservations().values()) {
      Reservation one = first;
      while (ReservationTimes.isRepeatDue(one, now)) {
        Reservations.Span next = Reservations.next(one, one.end(), ZoneId.systemDefault());
        one = ReservationTimes.repeated(one, next.start(), next.end());
        world = world.with(one);
      }
    }
  }

  private void plan() {
    Plan part = Scheduler.plan(world, now, Budget.unlimited());
    apply(part.toCommand(now));
    while (!part.complete()) {
      part = part.sequel().goOn(Budget.unlimited());
      apply(part.toCommand(now));
    }
  }

  /** An array starts with the first of its tasks. */
  private void noteStarts() {
    for (Job job : world.jobs().values()) {
      if (JobLifecycle.isRunningOrGangSuspended(job) && now.equals(job.startTime())) {
        starts.putIfAbsent(JobArrays.isPart(job) ? job.arrayJobId() : job.id(), now);
        lastProgress = now;
      }
    }
  }

  /**
   * The time that slurmctld saves for a waiting array is that of the last task that it has planned.
   * It plans only some, so from then on its plan says nothing.
   */
  private List<Planned> planned() {
    Instant horizon =
        begin.pendingJobs().stream()
            .filter(JobArrays::isUnsplit)
            .map(Job::expectedStart)
            .filter(Objects::nonNull)
            .min(Instant::compareTo)
            .orElse(Instant.MAX);
    List<Planned> planned = new ArrayList<>();
    for (Job job : begin.jobs().values()) {
      // components start together, when the last of them has its place
      Instant theirs =
          HetGroups.withOthers(begin, job).stream()
              .map(Job::expectedStart)
              .filter(Objects::nonNull)
              .max(Instant::compareTo)
              .orElse(null);
      Instant ours = starts.get(job.id());
      if (JobLifecycle.isPending(job)
          && theirs != null
          && theirs.isBefore(horizon)
          && ours != null) {
        planned.add(new Planned(job.id(), theirs.isBefore(from) ? from : theirs, ours));
      }
    }
    return planned;
  }

  /** Nodes are as slurm.conf and their states say, powered up, and heard unless they are down. */
  private static ClusterState heard(ClusterState taken) {
    ClusterConfig config =
        taken.config().toBuilder()
            .parameters(
                taken.config().parameters().stream()
                    .filter(one -> !UNHEARD.contains(one.name()))
                    .toList())
            .build();
    ClusterState state = taken.toBuilder().config(config).build();
    for (Node node : taken.nodes().values()) {
      Node believed = GresInventory.believed(config, node);
      boolean isNew = believed.baseState() == NodeState.UNKNOWN;
      state =
          state.with(
              believed.toBuilder()
                  .baseState(isNew ? NodeState.IDLE : believed.baseState())
                  .flags(
                      believed.flags()
                          & ~(POWER | NodeFlag.NO_RESPOND.bit() | NodeFlag.REBOOT_REQUESTED.bit()))
                  .build());
    }
    return state;
  }

  private Outcome apply(Command command) {
    Outcome outcome = StateMachine.apply(world, command);
    world = outcome.next();
    return outcome;
  }

  private void endJobs() {
    for (Job job : world.jobs().values()) {
      boolean runs = JobLifecycle.isRunning(job) && job.preemptTime() == null;
      if (runs && job.endTime() != null && !job.endTime().isAfter(now)) {
        end(job);
      }
    }
    for (Job job : world.jobs().values()) {
      for (NodeName node : job.completingNodes()) {
        apply(EpilogCompleted.builder().time(now).jobId(job.id()).node(node).build());
      }
    }
  }

  private void end(Job job) {
    ended.add(job.id());
    if (job.request().batch()) {
      apply(
          LaunchesSending.builder()
              .time(now)
              .effects(
                  world.effects().values().stream()
                      .filter(effect -> effect.kind() == EffectKind.LAUNCH_BATCH)
                      .filter(effect -> job.id().equals(effect.jobId()))
                      .map(Effect::id)
                      .toList())
              .build());
      apply(
          BatchScriptCompleted.builder()
              .time(now)
              .caller(ROOT)
              .jobId(job.id())
              .node(job.batchHost())
              .build());
    } else {
      apply(JobAllocationCompleted.builder().time(now).caller(ROOT).jobId(job.id()).build());
    }
    if (world.jobs().get(job.id()).filter(JobLifecycle::isRunning).isPresent()) {
      world = world.without(job.id()); // it waits for something that nobody plays here
    }
  }

  /** Those that ended by themselves, and not because their time was up. */
  private void noteEnds() {
    for (Job job : world.jobs().values()) {
      Job before = begin.jobs().get(job.id()).orElse(null);
      boolean lived = before != null && !JobLifecycle.isFinished(before);
      boolean isOver = JobLifecycle.isFinished(job) && ended.add(job.id());
      lastProgress = isOver ? now : lastProgress;
      boolean endedWithLeader = HetGroups.isFollower(job) && job.state() == JobState.COMPLETE;
      // a predecessor that should have ended otherwise is named itself
      boolean waitedInVain = job.reason() == JobReason.DEPENDENCY_NEVER_SATISFIED;
      boolean missedDeadline = job.state() == JobState.DEADLINE && job.allocation().isEmpty();
      if (lived && isOver && (waitedInVain || missedDeadline)) {
        left.computeIfAbsent(job.reason(), any -> new ArrayList<>()).add(job.id());
      }
      if (lived && isOver && !IN_TIME.contains(job.state()) && !waitedInVain && !endedWithLeader) {
        strange.put(job.id(), "would end as " + job.state() + " (" + job.reason() + ")");
      }
    }
  }

  /**
   * @param isOver whether the forecast has come to its end, so that none of them has its turn later
   * @return whether there was time for all of them
   */
  private boolean noteThoseThatWait(boolean isOver, Budget budget) {
    UnstartedJobs unstarted = new UnstartedJobs(heard(begin), from, world, now);
    for (Job job : world.jobs().values()) {
      Job before = begin.jobs().get(job.id()).orElse(null);
      boolean waits = before != null && JobLifecycle.isPending(before) && before.priority() != 0;
      if (!waits || !JobLifecycle.isPending(job)) {
        continue;
      }
      if (!budget.allowsAnother()) {
        return false;
      }
      Optional<JobReason> obstacle = unstarted.obstacle(before);
      if (obstacle.filter(one -> UnstartedJobs.isRuledOut(one, before)).isPresent()) {
        strange.put(
            job.id(),
            "would never start ("
                + obstacle.get()
                + ")"
                + (obstacle.get() == JobReason.RESERVATION
                    ? ": check that its owner may still use the reservation"
                    : ""));
      } else if (obstacle.isPresent() || isOver) {
        left.computeIfAbsent(
                obstacle.orElseGet(() -> unstarted.reason(job)), any -> new ArrayList<>())
            .add(job.id());
      }
    }
    return true;
  }

  /** When something happens next; null if nothing does. */
  private Instant next() {
    List<Instant> times = new ArrayList<>();
    for (Job job : world.jobs().values()) {
      if (JobLifecycle.isRunning(job)) {
        times.add(job.endTime());
      } else if (JobLifecycle.isPending(job)) {
        times.add(job.request().beginTime());
        times.add(job.eligibleTime());
      }
      if (!job.completingNodes().isEmpty()) {
        times.add(now.plusSeconds(1));
      }
    }
    for (Reservation one : world.reservations().values()) {
      boolean isIdle =
          world.pendingJobs().isEmpty() || now.isAfter(lastProgress.plus(LONGEST_REPEAT));
      if (!isIdle || !Reservations.hasAny(one, ReservationFlag.REPEATING)) {
        times.add(one.start());
        times.add(one.end());
      }
    }
    return times.stream()
        .filter(time -> time != null && time.isAfter(now) && time.isBefore(from.plus(HORIZON)))
        .min(Instant::compareTo)
        .orElse(null);
  }
}
