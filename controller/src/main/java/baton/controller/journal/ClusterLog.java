package baton.controller.journal;

import baton.controller.apply.change.Reply;
import baton.controller.command.Command;
import baton.controller.model.BlobId;
import baton.controller.model.ClusterState;
import baton.controller.model.machine.ControllerProcess;
import baton.controller.replication.proposal.CommitOutcome;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The replicated cluster as the rest of a controller uses it. Any thread may call. */
public interface ClusterLog {
  /**
   * Submits a command for this replica to carry out while it leads. The stage never fails: what
   * becomes of the command is a value. It completes on a thread that must not be held up.
   */
  CompletionStage<CommitOutcome<Reply>> submit(Command command);

  /**
   * As {@link #submit}, for whoever leads: what clients and nodes ask for, at whichever replica.
   *
   * @param patience how long it may wait for a leader
   */
  CompletionStage<CommitOutcome<Reply>> propose(Command command, Duration patience);

  /** The latest state that was applied here. */
  ClusterState state();

  /**
   * Whether this replica leads, has seen all that was committed before, and the cluster is these
   * controllers' to run.
   */
  boolean isLeader();

  /**
   * Whether this replica leads and has proven it a moment ago, so that what it has committed may be
   * acted upon in the world (ADR 0035). If not, it is being proven.
   *
   * @param then run when it has been, from any thread; not when this returns true
   */
  boolean mayAct(Runnable then);

  /**
   * The time for a command: in whole seconds, as Slurm counts, and never before that of an earlier
   * command, whichever controller's clock that had ({@link ClusterClock}).
   */
  Instant now();

  /** The process that this is, as the log names it where it says who sends a launch. */
  ControllerProcess self();

  /**
   * Whether a controller's process has certainly ended, and with it the connections that it had.
   * The stage never fails: what cannot be found out is false.
   */
  CompletionStage<Boolean> hasEnded(ControllerProcess process);

  /**
   * Counts the connections from other controllers that have ended. It grows at once when one
   * crashes, and within a minute when its host goes silent. It may also grow without either.
   */
  default long lostConnections() {
    return 0;
  }

  /** The content of a blob that the state names; empty when this replica does not have it. */
  Optional<byte[]> blob(BlobId id) throws IOException;
}
