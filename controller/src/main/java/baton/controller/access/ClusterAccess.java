package baton.controller.access;

import baton.controller.command.ChangeOwnership;
import baton.controller.command.Command;
import baton.controller.command.HoldMove;
import baton.controller.command.ImportState;
import baton.controller.command.RestoreCluster;
import baton.controller.model.BlobId;
import baton.controller.model.ClusterState;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Gives migration commands access to the cluster state, through {@link RunningControllers} or a
 * {@link StoppedController}. Blocks; not thread-safe.
 */
public interface ClusterAccess extends AutoCloseable {

  /** The state now, with all that was acknowledged before. */
  ClusterState state() throws IOException;

  /**
   * The state after the next pause of a wait. Each fetch copies the whole state, so the pauses
   * double from half a second: 30 seconds take seven fetches.
   *
   * @param began when the wait did, by {@link System#nanoTime}
   */
  default ClusterState laterState(long began, Duration within)
      throws IOException, InterruptedException {
    long waited = System.nanoTime() - began;
    long pause = Math.max(Duration.ofMillis(500).toNanos(), waited);
    Thread.sleep(Duration.ofNanos(Math.min(pause, within.toNanos() - waited)));
    return state();
  }

  /**
   * Carries out an {@link ImportState}, {@link ChangeOwnership}, {@link HoldMove} or {@link
   * RestoreCluster}; their time is set here.
   *
   * @return why it was refused; empty if it was done
   * @throws IOException if it is not known to be done
   */
  Optional<String> carryOut(Command command) throws IOException;

  /** Content that the state names; empty if it is not there. */
  Optional<byte[]> blob(BlobId id) throws IOException;

  @Override
  void close() throws IOException;

  /**
   * The command at another time.
   *
   * @throws IllegalArgumentException if it is none of those that move a cluster
   */
  static Command at(Instant time, Command command) {
    if (command instanceof ImportState part) {
      return part.toBuilder().time(time).build();
    }
    if (command instanceof ChangeOwnership change) {
      return change.toBuilder().time(time).build();
    }
    if (command instanceof HoldMove hold) {
      return hold.toBuilder().time(time).build();
    }
    if (command instanceof RestoreCluster restored) {
      return restored.toBuilder().time(time).build();
    }
    throw new IllegalArgumentException(
        command.getClass().getSimpleName() + " is not an administrator command");
  }
}
