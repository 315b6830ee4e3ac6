package baton.controller.forecast;

import baton.controller.apply.StateMachine;
import baton.controller.apply.change.Outcome;
import baton.controller.apply.job.Completion;
import baton.controller.apply.reservation.ReservationTimes;
import baton.controller.command.BatchLaunchAnswered;
import baton.controller.command.Caller;
import baton.controller.command.ClientsSeen;
import baton.controller.command.Command;
import baton.controller.command.EffectAnswered;
import baton.controller.command.EpilogCompleted;
import baton.controller.command.JobAllocationCompleted;
import baton.controller.command.LaunchesSending;
import baton.controller.command.NodeResponse;
import baton.controller.command.NodesResponded;
import baton.controller.command.Occurrence;
import baton.controller.command.PrologCompleted;
import baton.controller.command.RepeatReservations;
import baton.controller.command.ScriptEnded;
import baton.controller.command.TimePassed;
import baton.controller.model.ClusterState;
import baton.controller.model.Effect;
import baton.controller.model.Job;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.Reservation;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.node.PlannedOutage;
import baton.controller.rules.reservation.Reservations;
import baton.protocol.type.JobId;
import baton.protocol.type.Uid;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;

/**
 * A private copy of the state, with a world around it in which nothing fails or takes time: nodes
 * answer at once, and prologs and epilogs succeed. It speaks to the state in the commands that the
 * leader's workers would commit.
 */
final class IdealCluster {
  private static final Caller ROOT =
      Caller.builder().uid(Uid.ROOT).operator(true).superUser(true).build();

  /** With one of these, a node that is down does not answer, or takes no jobs if it does. */
  private static final List<NodeFlag> STAYS_OUT =
      List.of(
          NodeFlag.NO_RESPOND,
          NodeFlag.POWERED_DOWN,
          NodeFlag.POWERING_DOWN,
          NodeFlag.DRAIN,
          NodeFlag.FAIL);

  private static final Duration YEAR = Duration.ofDays(365);

  private record Epilog(JobId job, List<NodeName> nodes) {}

  private final Deque<Epilog> epilogs = new ArrayDeque<>();
  private final Timing timing;
  private final Instant origin;
  private final ZoneId zone;
  private final Work work;
  private ClusterState state;
  private Instant now;

  IdealCluster(ClusterState state, Instant now, ZoneId zone, Work work, Timing timing) {
    this.timing = timing;
    this.state = state;
    this.origin = now;
    this.now = now;
    this.zone = zone;
    this.work = work;
  }

  ClusterState state() {
    return state;
  }

  Instant now() {
    return now;
  }

  void apply(Command command) {
    Outcome outcome = StateMachine.apply(state, command);
    if (!Objects.equals(state.facts().prioritiesAt(), outcome.next().facts().prioritiesAt())) {
      work.ranked(state);
    }
    state = outcome.next();
    work.changed(outcome.delta().jobs().size() + outcome.delta().touchedNodes().size());
  }

  /** Goes to a later time, at which these jobs end well. */
  void advance(Instant time, List<Job> ending) {
    now = time;
    for (Job job : ending) {
      if (work.isSpent()) {
        return;
      }
      end(job.id());
    }
    keepClientsAlive();
    repeatReservations();
    prolongReservations();
    List<NodeResponse> resumed =
        state.timedNodes().stream()
            .filter(node -> PlannedOutage.isResumedInTime(node) && !node.resumeAfter().isAfter(now))
            .map(node -> NodeResponse.builder().node(node.name()).build())
            .toList();
    apply(TimePassed.builder().time(now).listeningSince(origin).build());
    // PURGE_COMP may just have ended a turn
    repeatReservations();
    if (!resumed.isEmpty()) {
      apply(NodesResponded.builder().time(now).nodes(resumed).build());
    }
    state = InstantPower.poweredDown(state, work);
  }

  /** Nodes that power up, power down or reboot are done with it. False if there are none. */
  boolean finishPowerChanges() {
    if (InstantPower.isAwaited(state)) {
      state = InstantPower.booted(InstantPower.poweredDown(state, work), now, work);
      return true;
    }
    List<Node> due = InstantReturns.due(state);
    for (Node node : due) {
      state = state.with(InstantReturns.returned(node, now));
      work.changed(0);
    }
    return !due.isEmpty();
  }

  /** The state at a later time if no job ends. This cluster stays as it is. */
  ClusterState stateAt(Instant time) {
    IdealCluster later = new IdealCluster(state, origin, zone, work, timing);
    later.advance(time, List.of());
    return later.state;
  }

  /** A second passes, too short for a timer to notice. */
  void tick() {
    now = now.plusSeconds(1);
  }

  /** Keeps the timer from ending these jobs, up to that time. */
  void spare(List<Job> jobs, Instant time) {
    for (Job job : jobs) {
      if (job.endTime() != null && !job.endTime().isAfter(time)) {
        state = state.with(job.toBuilder().endTime(time.plusSeconds(1)).build());
        work.changed(0);
      }
    }
  }

  /** The job ends well now, unless it has ended. */
  void end(JobId id) {
    Job job = state.jobs().get(id).filter(JobLifecycle::isRunning).orElse(null);
    if (job == null) {
      return;
    }
    // A release would end these too, and a timeout would fail the job's afterok dependents.
    List<Job> staying = outliving(job);
    staying.forEach(component -> setLeader(component.id(), JobId.of(0)));
    apply(JobAllocationCompleted.builder().time(now).caller(ROOT).jobId(id).build());
    staying.forEach(component -> setLeader(component.id(), id));
  }

  /** The components that run on when this job has used its time. */
  private List<Job> outliving(Job job) {
    if (!Completion.mayBeOutlived(state, job) || job.endTime() == null) {
      return List.of();
    }
    return HetGroups.components(state, job).stream()
        .filter(JobLifecycle::isActive)
        .filter(one -> one.endTime() == null || one.endTime().isAfter(job.endTime()))
        .toList();
  }

  private void setLeader(JobId component, JobId leader) {
    state = state.with(state.jobs().require(component).toBuilder().hetJobId(leader).build());
    work.changed(0);
  }

  /** Nodes that are down but alive answer a ping. True if ReturnToService has brought one back. */
  boolean pingDownNodes() {
    List<NodeResponse> answers =
        state.nodes().values().stream()
            .filter(NodeLifecycle::isDown)
            .filter(node -> STAYS_OUT.stream().noneMatch(flag -> NodeLifecycle.has(node, flag)))
            .map(node -> NodeResponse.builder().node(node.name()).build())
            .toList();
    if (answers.isEmpty() || state.config().returnToService() == 0) {
      return false;
    }
    apply(NodesResponded.builder().time(now).nodes(answers).build());
    return answers.stream()
        .anyMatch(answer -> !NodeLifecycle.isDown(state.nodes().require(answer.node())));
  }

  /** Carries out what is owed, and what follows from that. True if it has freed anything. */
  boolean settle() {
    boolean freed = false;
    while (!state.effects().isEmpty() && !work.isSpent()) {
      Effect effect = state.effects().values().iterator().next();
      freed |= carryOut(effect);
      state = state.without(effect.id());
    }
    return freed;
  }

  private boolean carryOut(Effect effect) {
    switch (effect.kind()) {
      case LAUNCH_BATCH -> launch(effect);
      case LAUNCH_PROLOG -> endPrologs(effect);
      case RUN_PROLOG -> apply(ScriptEnded.builder().time(now).effectId(effect.id()).build());
      case RUN_EPILOG -> {
        apply(ScriptEnded.builder().time(now).effectId(effect.id()).build());
        return true;
      }
      case TERMINATE_JOB, KILL_TIME_LIMIT, KILL_PREEMPTED -> {
        endEpilogs(effect);
        return true;
      }
      case ABORT_JOB -> {
        apply(
            EffectAnswered.builder().time(now).effectId(effect.id()).nodes(effect.nodes()).build());
        return true;
      }
      default -> work.changed(0); // no start depends on its answer
    }
    return false;
  }

  private void launch(Effect effect) {
    apply(LaunchesSending.builder().time(now).effects(List.of(effect.id())).build());
    for (NodeName host : effect.nodes()) {
      apply(
          BatchLaunchAnswered.builder()
              .time(now)
              .effectId(effect.id())
              .jobId(effect.jobId())
              .restartCount(effect.restartCount())
              .node(host)
              .build());
    }
  }

  private void endPrologs(Effect effect) {
    if (!effect.nodes().isEmpty()) {
      apply(
          PrologCompleted.builder()
              .time(now)
              .jobId(effect.jobId())
              .node(effect.nodes().get(0))
              .moreNodes(effect.nodes().subList(1, effect.nodes().size()))
              .build());
    }
  }

  private void endEpilogs(Effect effect) {
    List<NodeName> nodes = new ArrayList<>(effect.nodes());
    if (nodes.isEmpty()) {
      return;
    }
    switch (timing.nodes()) {
      case TOGETHER -> {
        endEpilogs(effect.jobId(), nodes);
        return;
      }
      case FIRST_AHEAD -> endEpilogs(effect.jobId(), List.of(nodes.remove(0)));
      case LAST_AHEAD -> epilogs.add(new Epilog(effect.jobId(), List.of(nodes.removeLast())));
    }
    if (!nodes.isEmpty()) {
      epilogs.add(new Epilog(effect.jobId(), nodes));
    }
  }

  /** Frees more nodes of a job that has ended. False if there are none. */
  boolean endNextEpilog() {
    Epilog next = epilogs.poll();
    if (next != null) {
      endEpilogs(next.job(), next.nodes());
    }
    return next != null;
  }

  private void endEpilogs(JobId job, List<NodeName> nodes) {
    apply(
        EpilogCompleted.builder()
            .time(now)
            .jobId(job)
            .node(nodes.get(0))
            .moreNodes(nodes.subList(1, nodes.size()))
            .build());
  }

  /** Else InactiveLimit would end the allocations of srun and salloc. */
  private void keepClientsAlive() {
    if (state.config().inactiveLimitSeconds() != 0) {
      List<JobId> interactive =
          state.index().subsets().timed().values().stream()
              .filter(job -> JobLifecycle.isRunning(job) && !job.request().batch())
              .map(Job::id)
              .toList();
      apply(ClientsSeen.builder().time(now).jobs(interactive).build());
    }
  }

  /** The state has a reservation without an end last a year. It is meant to last until deleted. */
  private void prolongReservations() {
    for (Reservation one : state.reservations().values()) {
      if (Reservations.isEndless(one) && one.end().isBefore(now.plus(YEAR))) {
        state = state.with(one.toBuilder().end(now.plus(YEAR)).build());
      }
    }
  }

  private void repeatReservations() {
    List<Occurrence> occurrences =
        state.reservations().values().stream()
            .filter(one -> ReservationTimes.isRepeatDue(one, now))
            .map(this::nextOccurrence)
            .toList();
    if (!occurrences.isEmpty()) {
      apply(RepeatReservations.builder().time(now).occurrences(occurrences).build());
    }
  }

  /** The {@link Agenda} skips turns that change nothing, so several may have passed. */
  private Occurrence nextOccurrence(Reservation one) {
    Reservation last = one;
    do {
      Instant ended = last.end().isBefore(now) ? last.end() : now;
      Reservations.Span next = Reservations.next(last, ended, zone);
      last = last.toBuilder().start(next.start()).end(next.end()).build();
    } while (!last.end().isAfter(now));
    return Occurrence.builder().reservationId(one.id()).start(last.start()).end(last.end()).build();
  }
}
