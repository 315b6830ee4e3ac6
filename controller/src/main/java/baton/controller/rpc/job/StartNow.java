package baton.controller.rpc.job;

import baton.controller.apply.StateMachine;
import baton.controller.apply.change.Outcome;
import baton.controller.apply.change.Reply;
import baton.controller.apply.reservation.ReservationTimes;
import baton.controller.command.SubmitJob;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.scheduler.ImmediateStart;
import baton.protocol.error.SlurmError;
import java.util.List;

/**
 * Finds a place for an allocation before it is submitted, so that one log entry accepts and starts
 * it (docs/adr/0030): it is submitted to a copy of the state, and what could start it there goes
 * along with the submission. Pure; any thread.
 */
public final class StartNow {
  private StartNow() {}

  /**
   * The submission with what was found, or with the reason why nothing was. Where a bug shows, it
   * goes as it is: the log refuses it and has the cause, or takes it and leaves its start to plans.
   */
  public static SubmitJob with(ClusterState state, SubmitJob asked) {
    SubmitJob plain =
        asked.toBuilder().starts(List.of()).hindrance(0).preemptions(List.of()).build();
    try {
      return found(state, plain);
    } catch (RuntimeException bug) {
      return plain;
    }
  }

  private static SubmitJob found(ClusterState state, SubmitJob plain) {
    Outcome outcome = StateMachine.apply(state, plain.toBuilder().immediate(false).build());
    if (plain.immediate() && outcome.reply() instanceof Reply.JobFailed failed) {
      Job unfit = outcome.next().jobs().require(failed.jobId());
      SlurmError first =
          ImmediateStart.errorBefore(failed.error(), outcome.next(), unfit, plain.time());
      return first == null ? plain : plain.toBuilder().hindrance(first.wireNumber()).build();
    }
    if (!(outcome.reply() instanceof Reply.JobAccepted accepted)) {
      return plain;
    }
    Job job = outcome.next().jobs().require(accepted.jobId());
    ClusterState next = ReservationTimes.untilRepeated(outcome.next(), plain.time());
    ImmediateStart.Decision answer =
        ImmediateStart.decide(next, job, plain.time(), !plain.immediate());
    if (answer.start() != null) {
      return plain.toBuilder().starts(List.of(answer.start())).build();
    }
    return plain.toBuilder()
        .hindrance(answer.hindrance().wireNumber())
        .preemptions(answer.preemptions())
        .build();
  }
}
