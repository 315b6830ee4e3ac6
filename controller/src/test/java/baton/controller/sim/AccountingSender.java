package baton.controller.sim;

import baton.controller.apply.change.Reply;
import baton.controller.clock.Worker;
import baton.controller.command.Command;
import baton.controller.dispatch.dbd.DbdAgent;
import baton.controller.dispatch.dbd.Slurmdbd;
import baton.controller.journal.ClusterLog;
import baton.controller.journal.WorkerContext;
import baton.controller.replication.proposal.CommitOutcome;
import baton.controller.snapshot.LogPosition;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Production's {@link DbdAgent} in the simulation's one thread. That agent blocks until a command
 * is committed. Here it is told so at once, and is not called again before the log has answered. If
 * the log refuses, it loses its connection, as it does in production.
 */
final class AccountingSender implements Worker {
  private final DbdAgent agent;
  private int outstanding;

  AccountingSender(ControllerLife life, ClusterLog log, Slurmdbd slurmdbd) {
    this.agent =
        new DbdAgent(
            new WorkerContext(new AnsweredAtOnce(log), life.clock(), life.quarantine()),
            slurmdbd,
            name -> OptionalLong.empty(),
            () -> 6817,
            () -> life.fatal("too many messages wait for slurmdbd", null),
            Runnable::run);
  }

  @Override
  public String roleName() {
    return agent.roleName();
  }

  @Override
  public int doWork() {
    return outstanding > 0 ? 0 : agent.doWork();
  }

  private final class AnsweredAtOnce extends WrappedLog {
    AnsweredAtOnce(ClusterLog log) {
      super(log);
    }

    @Override
    public CompletionStage<CommitOutcome<Reply>> submit(Command command) {
      outstanding++;
      var _ = log.submit(command).thenAccept(this::answered);
      return CompletableFuture.completedStage(
          new CommitOutcome.Committed<>(LogPosition.BEFORE_FIRST, Reply.ACCEPTED));
    }

    private void answered(CommitOutcome<Reply> outcome) {
      outstanding--;
      if (!(outcome instanceof CommitOutcome.Committed<Reply>)) {
        agent.onClose();
      }
    }
  }
}
