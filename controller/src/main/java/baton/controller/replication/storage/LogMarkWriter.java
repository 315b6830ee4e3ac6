package baton.controller.replication.storage;

import baton.controller.clock.Background;
import baton.controller.fault.FaultHandler;
import baton.controller.replication.leadership.Promises;
import baton.controller.snapshot.DurableFile;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Writes the {@link LogMark}: before anything is acknowledged to a leader or told of what was
 * applied, before a vote leaves, and once a second. Thread-safe.
 */
public final class LogMarkWriter implements Promises, AutoCloseable {
  private static final long EVERY_MILLIS = 1000;

  private final Path root;
  private final RaftLog log;
  private final LongSupplier configuration;
  private final FaultHandler faults;

  /** Not a channel: that would close for good when a thread is interrupted that writes to it. */
  private final RandomAccessFile file;

  private final ScheduledExecutorService timer = Background.timer("log-mark");

  // guarded by this
  private LogMark written;
  private LogMark forced = LogMark.NONE;

  /** The last entry that may be on disk, whatever Ratis says: it is cutting off what follows. */
  private long kept = Long.MAX_VALUE;

  private boolean failed;
  private boolean closed;

  /**
   * @param configuration the log index of the group's latest configuration
   */
  public LogMarkWriter(Path root, RaftLog log, LongSupplier configuration, FaultHandler faults)
      throws IOException {
    this.root = root;
    this.log = log;
    this.configuration = configuration;
    this.faults = faults;
    this.written = LogMark.read(root).orElse(LogMark.NONE);
    this.file = new RandomAccessFile(root.resolve(LogMark.FILE).toFile(), "rw");
    var _ =
        timer.scheduleWithFixedDelay(this::all, EVERY_MILLIS, EVERY_MILLIS, TimeUnit.MILLISECONDS);
  }

  /**
   * The mark is forced, since a later write of the vote can leave Ratis' own file empty. That is
   * done once for a vote, though a candidate tells of its own for each member that it asks.
   */
  @Override
  public void voted() throws IOException {
    restoreConfiguration();
    synchronized (this) {
      if (closed) {
        throw new IOException("the replica has stopped");
      }
      LogMark now = present();
      if (!now.tellsTheSameMetadata(forced)) {
        note(now);
        file.getFD().sync();
        forced = now;
      }
    }
  }

  /** Notes how far the log is on disk; what was to be cut off is. */
  @Override
  public synchronized void appended() {
    kept = Long.MAX_VALUE;
    noteIndex();
  }

  /** Notes that before an entry is applied: what it replaced, if anything, is cut off. */
  public synchronized void applying(long index) {
    if (index > kept) {
      kept = Long.MAX_VALUE;
    }
    noteIndex();
  }

  /**
   * Entries are about to be cut off, from this one on: a leader that is no more had sent them, and
   * no majority has them. A mark that tells of them would make the log look damaged, so it is
   * forced for once.
   */
  public synchronized void cutting(long index) {
    kept = index - 1;
    if (written.index() > kept) {
      noteIndex();
      try {
        file.getFD().sync();
      } catch (IOException e) {
        failed(e);
      }
    }
  }

  private void noteIndex() {
    try {
      write(written.withIndex(onDisk()));
    } catch (IOException e) {
      failed(e);
    }
  }

  private long onDisk() {
    return Math.min(log.getFlushIndex(), kept);
  }

  private void all() {
    try {
      restoreConfiguration();
      synchronized (this) {
        note(present());
      }
    } catch (IOException | RuntimeException e) {
      failed(e);
    }
  }

  /**
   * Notes that, and what Ratis' files without a checksum hold. Ratis forces them and renames them,
   * but not the directory: with the power a vote could go that was told, and the mark be ahead.
   */
  private void note(LogMark now) throws IOException {
    if (!now.tellsTheSameMetadata(written)) {
      DurableFile.forceDirectory(current());
    }
    write(now);
  }

  private LogMark present() throws IOException {
    return LogMark.of(onDisk(), StoredMetadata.read(current()));
  }

  private Path current() {
    return root.resolve("current");
  }

  /**
   * On a full disk Ratis leaves {@code raft-meta.conf} empty, and does not write it again before
   * the next change. While the log still has that entry, it is put back. To be called without this
   * reconciler's lock: who cuts the log holds the log's, and waits for that one.
   */
  private void restoreConfiguration() throws IOException {
    Path current = current();
    try {
      var _ = StoredMetadata.read(current);
    } catch (DamagedDataException e) {
      LogEntryProto latest = latestConfiguration();
      if (latest == null) {
        throw e;
      }
      StoredMetadata.restore(current, latest.toByteArray());
    }
  }

  private LogEntryProto latestConfiguration() throws IOException {
    long index = configuration.getAsLong();
    return index < log.getStartIndex() || index >= log.getNextIndex() ? null : log.get(index);
  }

  private void write(LogMark now) throws IOException {
    if (closed || now.equals(written)) {
      return;
    }
    now.write(file);
    written = now;
    failed = false;
  }

  private synchronized void failed(Exception e) {
    if (!failed && !closed) {
      failed = true;
      faults.report("cannot record the last log position on disk", e);
    }
  }

  @Override
  public void close() {
    timer.shutdown();
    all();
    synchronized (this) {
      closed = true;
    }
    try {
      file.close();
    } catch (IOException e) {
      faults.report("cannot close the log mark file", e);
    }
  }
}
