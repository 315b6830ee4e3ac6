package baton.controller.journal;

import baton.controller.apply.change.Delta;
import baton.controller.apply.change.Reply;
import baton.controller.clock.TimeSource;
import baton.controller.command.Command;
import baton.controller.model.BlobId;
import baton.controller.model.ClusterState;
import baton.controller.model.machine.ControllerProcess;
import baton.controller.replication.Replicator;
import baton.controller.replication.proposal.CommitOutcome;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** A {@link ClusterLog} over a {@link Replicator}, which it does not close. */
public final class ReplicatorLog implements ClusterLog {
  private final Replicator<ClusterState, Reply, Delta> replicator;
  private final ClusterClock clock;

  public ReplicatorLog(Replicator<ClusterState, Reply, Delta> replicator, TimeSource time) {
    this.replicator = replicator;
    this.clock = new ClusterClock(time);
  }

  @Override
  public CompletionStage<CommitOutcome<Reply>> submit(Command command) {
    return replicator.submit(CommandCodec.encode(command, state()));
  }

  @Override
  public CompletionStage<CommitOutcome<Reply>> propose(Command command, Duration patience) {
    return replicator.propose(CommandCodec.encode(command, state()), patience);
  }

  /**
   * Submits a command for whoever leads.
   *
   * @param patience how long it may wait for a leader
   * @param executor where the answer is completed, unless that refuses
   */
  public CompletionStage<CommitOutcome<Reply>> propose(
      Command command, Duration patience, Executor executor) {
    return replicator.propose(CommandCodec.encode(command, state()), patience, executor);
  }

  @Override
  public ClusterState state() {
    return replicator.state();
  }

  @Override
  public boolean isLeader() {
    return leads() && state().facts().ownership().runs();
  }

  /** Whether this replica leads, whoever runs the cluster. */
  public boolean leads() {
    return replicator.isLeader();
  }

  @Override
  public boolean mayAct(Runnable then) {
    return replicator.mayAct(then);
  }

  @Override
  public Instant now() {
    return clock.timeAfter(state());
  }

  /** Returns the source of {@link #now}. */
  public ClusterClock clock() {
    return clock;
  }

  @Override
  public ControllerProcess self() {
    return replicator.process();
  }

  @Override
  public CompletionStage<Boolean> hasEnded(ControllerProcess process) {
    return replicator.hasEnded(process);
  }

  @Override
  public long lostConnections() {
    return replicator.lostConnections();
  }

  @Override
  public Optional<byte[]> blob(BlobId id) throws IOException {
    return replicator.blob(id);
  }
}
