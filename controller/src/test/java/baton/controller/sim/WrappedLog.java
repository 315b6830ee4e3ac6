package baton.controller.sim;

import baton.controller.apply.change.Reply;
import baton.controller.command.Command;
import baton.controller.journal.ClusterLog;
import baton.controller.model.BlobId;
import baton.controller.model.ClusterState;
import baton.controller.model.machine.ControllerProcess;
import baton.controller.replication.proposal.CommitOutcome;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** A controller's log, for those who are shown something else of it. */
abstract class WrappedLog implements ClusterLog {
  final ClusterLog log;

  WrappedLog(ClusterLog log) {
    this.log = log;
  }

  @Override
  public CompletionStage<CommitOutcome<Reply>> submit(Command command) {
    return log.submit(command);
  }

  @Override
  public CompletionStage<CommitOutcome<Reply>> propose(Command command, Duration patience) {
    return log.propose(command, patience);
  }

  @Override
  public boolean mayAct(Runnable then) {
    return log.mayAct(then);
  }

  @Override
  public ClusterState state() {
    return log.state();
  }

  @Override
  public boolean isLeader() {
    return log.isLeader();
  }

  @Override
  public Instant now() {
    return log.now();
  }

  @Override
  public ControllerProcess self() {
    return log.self();
  }

  @Override
  public CompletionStage<Boolean> hasEnded(ControllerProcess process) {
    return log.hasEnded(process);
  }

  @Override
  public long lostConnections() {
    return log.lostConnections();
  }

  @Override
  public Optional<byte[]> blob(BlobId id) throws IOException {
    return log.blob(id);
  }
}
