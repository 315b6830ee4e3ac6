package baton.controller.machine;

import baton.controller.apply.change.Reply;
import baton.controller.command.Command;
import baton.controller.journal.ClusterLog;
import baton.controller.replication.control.ControlReplies;
import baton.controller.replication.proposal.CommitOutcome;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Commits machine commands and waits for the result. Thread-safe; blocks. */
record MachineLog(ClusterLog log) {
  private static final Duration COMMIT_WITHIN = Duration.ofSeconds(10);

  /** Commits a command, and answers with what became of it. */
  Map<String, String> answer(Command command) throws IOException {
    return submit(command).map(ControlReplies::refused).orElseGet(ControlReplies::done);
  }

  /**
   * Puts a command through the log.
   *
   * @return why it was refused
   * @throws IOException when it is not known whether it was carried out
   */
  Optional<String> submit(Command command) throws IOException {
    try {
      CommitOutcome<Reply> outcome =
          log.submit(command)
              .toCompletableFuture()
              .get(COMMIT_WITHIN.toSeconds(), TimeUnit.SECONDS);
      if (outcome instanceof CommitOutcome.Committed<Reply> committed) {
        return committed.reply() instanceof Reply.Rejected rejected
            ? Optional.of(rejected.text())
            : Optional.empty();
      }
      throw new IOException(
          "the controllers did not confirm the change: check baton status and try again");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("stopped");
    } catch (ExecutionException | TimeoutException e) {
      throw new IOException(
          "the controllers did not confirm the change: check baton status and try again", e);
    }
  }
}
