package baton.controller.replication.storage;

import baton.controller.fault.FaultHandler;
import baton.controller.fault.Quarantine;
import baton.controller.replication.group.ReplicationSettings;
import baton.controller.replication.state.StateAt;
import baton.controller.snapshot.LogPosition;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Takes snapshots on a thread of its own: the state is a value, so applying goes on meanwhile. The
 * order is blobs, snapshot, then what is older: at any moment a crash finds a snapshot, its blobs,
 * and the log after it.
 *
 * <p>While none can be taken the log stays, and grows: no state is lost by that, and none differs
 * from that of the others.
 */
public final class SnapshotTaker<S> {

  /** Nothing new to report to Ratis. */
  private static final long NOTHING = -1;

  /** While no snapshot can be taken, the log says so as often. */
  private static final long TOLD_AGAIN_NANOS = TimeUnit.MINUTES.toNanos(10);

  private final ReplicationSettings settings;
  private final ReplicaDisk<S> disk;
  private final Supplier<StateAt<S>> current;
  private final ExecutorService executor;
  private final FaultHandler faults;
  private final Quarantine quarantine;

  // guarded by this
  private CompletableFuture<LogPosition> running;
  private long appliedSince;
  private long dueAfter;
  private long toReport = NOTHING;
  private long reported;
  private LogPosition newest;
  private boolean stopped;
  private int failures;
  private long toldNanos;

  /**
   * @param newest the position of the newest snapshot on disk
   * @param quarantine told of what a bug has made odd in the state
   */
  public SnapshotTaker(
      ReplicationSettings settings,
      ReplicaDisk<S> disk,
      LogPosition newest,
      Supplier<StateAt<S>> current,
      ExecutorService executor,
      FaultHandler faults,
      Quarantine quarantine) {
    this.settings = settings;
    this.disk = disk;
    this.newest = newest;
    this.current = current;
    this.executor = executor;
    this.faults = faults;
    this.quarantine = quarantine;
    // Ratis knows of the one that was loaded, and takes no lower index; that one lets the log go.
    this.reported = newest.index() - 1;
    this.dueAfter = settings.snapshotCommands();
  }

  /** So many commands more were applied, those of the log that are applied again at a start too. */
  public synchronized void applied(int commands) {
    appliedSince += commands;
  }

  /**
   * Called by Ratis when it thinks that a snapshot is due: begins one when it is, and returns the
   * index up to which the log may go. That is the index of the oldest snapshot kept, so that a
   * damaged newest one can be made up for; {@link #NOTHING} while that has not changed.
   */
  public synchronized long poll() {
    if (running == null && appliedSince >= dueAfter && !stopped) {
      var _ = begin();
    }
    if (toReport <= reported) {
      return NOTHING;
    }
    reported = toReport;
    return reported;
  }

  /**
   * Takes a snapshot of the current state or a later one; after the one that is being taken, when
   * that is of an earlier state.
   */
  public CompletableFuture<LogPosition> request() {
    return request(current.get().position());
  }

  private synchronized CompletableFuture<LogPosition> request(LogPosition wanted) {
    if (running == null) {
      return begin();
    }
    return running
        .handle((taken, failure) -> taken != null && taken.compareTo(wanted) >= 0)
        .thenCompose(
            enough -> enough ? CompletableFuture.completedFuture(newest()) : request(wanted));
  }

  private CompletableFuture<LogPosition> begin() {
    CompletableFuture<LogPosition> begun = new CompletableFuture<>();
    running = begun;
    executor.execute(() -> take(begun));
    return begun;
  }

  /** Takes no more: the directory is about to be replaced by what the leader has sent. */
  public synchronized void stop() {
    stopped = true;
  }

  private synchronized boolean isStopped() {
    return stopped;
  }

  /** Returns the position of the newest snapshot on disk. */
  public synchronized LogPosition newest() {
    return newest;
  }

  private void take(CompletableFuture<LogPosition> result) {
    restartCount();
    StateAt<S> at = current.get();
    try {
      if (isStopped()) {
        throw new IOException("a snapshot from the leader supersedes it");
      }
      if (at.position().compareTo(newest()) > 0) {
        quarantine.failed(disk.write(at));
      }
      taken(at.position(), disk.tidy(at, settings.snapshotsKept()));
      result.complete(at.position());
    } catch (IOException | RuntimeException | StackOverflowError e) {
      if (isToBeTold()) {
        faults.report(
            "no snapshot could be taken at "
                + at.position()
                + " ("
                + e.getMessage()
                + "). The log grows until a retry succeeds",
            e);
      }
      result.completeExceptionally(e);
    }
  }

  private synchronized void taken(LogPosition position, List<LogPosition> kept) {
    running = null;
    newest = position;
    failures = 0;
    dueAfter = settings.snapshotCommands();
    if (kept.size() >= settings.snapshotsKept()) {
      toReport = kept.getLast().index();
    }
  }

  private synchronized void restartCount() {
    appliedSince = 0;
  }

  /** Returns how many could not be taken since the last that was. */
  public synchronized int failures() {
    return failures;
  }

  /** Notes that one could not be taken, and whether that is news. */
  private synchronized boolean isToBeTold() {
    running = null;
    dueAfter = Math.max(1, settings.snapshotCommands() / 8);
    if (stopped) {
      return false;
    }
    failures++;
    long now = System.nanoTime();
    boolean isNews = failures == 1 || now - toldNanos > TOLD_AGAIN_NANOS;
    toldNanos = isNews ? now : toldNanos;
    return isNews;
  }
}
