package baton.controller.replication;

import baton.controller.fault.FaultHandler;
import baton.controller.replication.group.ReplicationSettings;
import baton.controller.replication.state.ReplicatedState;
import baton.controller.replication.state.SnapshotCodec;
import baton.controller.replication.state.StateAt;
import baton.controller.replication.storage.ReplicaDisk;
import baton.controller.snapshot.BackupFile;
import baton.controller.snapshot.LogPosition;
import java.io.IOException;
import java.time.Duration;

/** Creates a single replica's data with an initial state, as if a leader had sent it a snapshot. */
public final class PlantedState {
  private static final Duration LEAD_WITHIN = Duration.ofMinutes(1);

  /** An empty replica's log has a few entries of Ratis': the state is later than these. */
  private static final long BEYOND = 100;

  private PlantedState() {}

  /**
   * Plants the state of a backup.
   *
   * @param settings of a replica that has never run in its directory
   * @throws IOException when it cannot be read or written; the directory is of no use then
   */
  public static <S, R, D> void plant(
      ReplicationSettings settings,
      ReplicatedState<S, R, D> replicated,
      S state,
      BackupFile contents,
      FaultHandler faults)
      throws IOException, InterruptedException {
    LogPosition last;
    try (Replicator<S, R, D> empty = Replicator.start(settings, replicated, faults)) {
      if (!empty.awaitLeading(LEAD_WITHIN)) {
        throw new IOException(settings.directory() + ": cannot create a Raft log there");
      }
      last = empty.stateAt().position();
    }
    LogPosition position = new LogPosition(Math.max(1, last.term()), last.index() + BEYOND);
    ReplicaDisk.plant(
        settings.groupDirectory(),
        new SnapshotCodec<>(replicated),
        settings.blobLimits(),
        new StateAt<>(state, position),
        contents,
        faults);
  }
}
