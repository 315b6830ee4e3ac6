package baton.controller.forecast;

import baton.controller.apply.StateMachine;
import baton.controller.apply.change.Outcome;
import baton.controller.apply.reservation.ReservationTimes;
import baton.controller.command.BatchLaunchAnswered;
import baton.controller.command.Caller;
import baton.controller.command.ClientsSeen;
import baton.controller.command.Command;
import baton.controller.command.EffectAnswered;
import baton.controller.command.EpilogCompleted;
import baton.controller.command.JobAllocationCompleted;
import baton.controller.command.LaunchesSending;
import baton.controller.command.Occurrence;
import baton.controller.command.PrologCompleted;
import baton.controller.command.RepeatReservations;
import baton.controller.command.ScriptEnded;
import baton.controller.command.TimePassed;
import baton.controller.model.ClusterState;
import baton.controller.model.Effect;
import baton.controller.model.Job;
import baton.controller.model.NodeName;
import baton.controller.model.Reservation;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.reservation.Reservations;
import baton.protocol.type.JobId;
import baton.protocol.type.Uid;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;

/**
 * A private copy of the state, with a world around it in which nothing fails or takes time: nodes
 * answer at once, and prologs and epilogs succeed. It speaks to the state in the commands that the
 * leader's workers would commit.
 */
final class IdealCluster {
  private static final Caller ROOT =
      Caller.builder().uid(Uid.ROOT).operator(true).superUser(true).build();

  private final Instant origin;
  private final ZoneId zone;
  private final Work work;
  private ClusterState state;
  private Instant now;

  IdealCluster(ClusterState state, Instant now, ZoneId zone, Work work) {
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
      apply(JobAllocationCompleted.builder().time(now).caller(ROOT).jobId(job.id()).build());
    }
    keepClientsAlive();
    repeatReservations();
    apply(TimePassed.builder().time(now).listeningSince(origin).build());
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
    if (!effect.nodes().isEmpty()) {
      apply(
          EpilogCompleted.builder()
              .time(now)
              .jobId(effect.jobId())
              .node(effect.nodes().get(0))
              .moreNodes(effect.nodes().subList(1, effect.nodes().size()))
              .build());
    }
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

  private Occurrence nextOccurrence(Reservation one) {
    Reservations.Span next = Reservations.next(one, now, zone);
    return Occurrence.builder().reservationId(one.id()).start(next.start()).end(next.end()).build();
  }
}
