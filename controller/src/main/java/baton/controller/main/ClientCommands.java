package baton.controller.main;

import baton.controller.apply.change.Delta;
import baton.controller.apply.change.Reply;
import baton.controller.apply.size.CommandSize;
import baton.controller.clock.TimeSource;
import baton.controller.command.Command;
import baton.controller.journal.ReplicatorLog;
import baton.controller.model.ClusterState;
import baton.controller.replication.Replicator;
import baton.controller.replication.proposal.CommitOutcome;
import baton.controller.report.RequestLog;
import baton.controller.rpc.handler.NotCommitted;
import baton.protocol.error.SlurmError;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Submits client commands to the log, or refuses them while space is low. Thread-safe. */
final class ClientCommands {
  private static final Reply NO_SPACE = Reply.rejected(SlurmError.ESLURM_WRITING_TO_FILE);
  private static final Reply TOO_LARGE = Reply.rejected(SlurmError.ESLURM_PATHNAME_TOO_LONG);

  private final Replicator<ClusterState, Reply, Delta> replicator;
  private final ReplicatorLog log;
  private final Supplier<Duration> patience;
  private final RequestLog requests = new RequestLog(TimeSource.system());

  /**
   * @param patience how long a client waits for its answer
   */
  ClientCommands(
      Replicator<ClusterState, Reply, Delta> replicator,
      ReplicatorLog log,
      Supplier<Duration> patience) {
    this.replicator = replicator;
    this.log = log;
    this.patience = patience;
  }

  /** Submits what a client asks for; it is answered where its credential can be made at once. */
  CompletionStage<Reply> submit(Command command, Executor answers) {
    if (replicator.isLeader() && !replicator.hasRoom()) {
      return CompletableFuture.completedStage(NO_SPACE);
    }
    // Rules of formats before 5 know no such limits, so no such entry may come into their logs.
    Reply excess = CommandSize.refusal(log.state(), command);
    if (excess != null) {
      return CompletableFuture.completedStage(excess);
    }
    return log.propose(command, patience.get(), answers)
        .thenCompose(ClientCommands::reply)
        .thenApply(reply -> {
          requests.write(command, reply);
          return reply;
        });
  }

  private static CompletionStage<Reply> reply(CommitOutcome<Reply> submission) {
    if (submission instanceof CommitOutcome.Committed<Reply> committed) {
      return CompletableFuture.completedStage(committed.reply());
    }
    return switch (((CommitOutcome.Refused<Reply>) submission).refusal()) {
      case NO_SPACE -> CompletableFuture.completedStage(NO_SPACE);
      case TOO_LARGE -> CompletableFuture.completedStage(TOO_LARGE);
      case OVERLOADED -> notCommitted("too many changes are waiting to be committed");
      case NOT_LEADER -> notCommitted("there is no leader");
      case STOPPED -> notCommitted("this controller is stopping");
      case UNDETERMINED -> notCommitted("the leader did not confirm it; it may yet take effect");
    };
  }

  private static CompletionStage<Reply> notCommitted(String why) {
    return CompletableFuture.failedStage(new NotCommitted(why));
  }
}
