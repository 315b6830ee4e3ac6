package baton.controller.replication.storage;

import baton.controller.model.BlobId;
import baton.controller.snapshot.BlobFiles;
import baton.controller.snapshot.Digests;
import baton.controller.snapshot.LogPosition;
import baton.controller.snapshot.SnapshotDamagedException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The snapshot for members that are too far behind. Its file list is built in advance, since Ratis
 * requests it on the heartbeat thread.
 *
 * <p>Ratis does not say when it is done. But it asks for the list with each piece that it sends: a
 * member for which nobody has asked for a while has what it wanted, or was given up.
 */
final class SnapshotOffer {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotOffer.class);

  /** After the last piece a member asks for the log that follows the snapshot. */
  private static final long SILENCE_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** Who is slower than this begins again, with a newer one. */
  private static final long LONGEST_NANOS = TimeUnit.MINUTES.toNanos(30);

  private final LogPosition position;
  private final List<FileInfo> files;

  // guarded by this
  private boolean asked;
  private long firstAsked;
  private long lastAsked;
  private boolean checked;
  private long lastChecked;

  SnapshotOffer(LogPosition position, List<FileInfo> files) {
    this.position = position;
    this.files = files;
  }

  LogPosition position() {
    return position;
  }

  Set<Path> paths() {
    return files.stream().map(FileInfo::getPath).collect(Collectors.toSet());
  }

  /** Tells whether a member may be in the middle of it. */
  synchronized boolean isBeingSent() {
    long now = System.nanoTime();
    return asked && now - lastAsked < SILENCE_NANOS && now - firstAsked < LONGEST_NANOS;
  }

  private synchronized void ask() {
    lastAsked = System.nanoTime();
    firstAsked = asked ? firstAsked : lastAsked;
    asked = true;
  }

  /**
   * Whether the files are to be read again for a member that begins to be sent them. While it
   * cannot be reached Ratis begins anew without a pause.
   */
  private synchronized boolean isCheckDue() {
    long now = System.nanoTime();
    if (checked && now - lastChecked < SILENCE_NANOS) {
      return false;
    }
    checked = true;
    lastChecked = now;
    return true;
  }

  /**
   * Returns it as Ratis wants it; each such value is sent once.
   *
   * @param checking where all files are read again when it begins to be sent: a member refuses what
   *     does not match its digest, and would be sent the same for ever
   * @param onDamage told when a file is not what was written
   */
  SnapshotInfo info(Executor checking, Consumer<DamagedDataException> onDamage) {
    TermIndex termIndex = TermIndex.valueOf(position.term(), position.index());
    return new SnapshotInfo() {
      private boolean begun;

      @Override
      public TermIndex getTermIndex() {
        return termIndex;
      }

      @Override
      public synchronized List<FileInfo> getFiles() {
        ask();
        if (!begun && isCheckDue()) {
          checking.execute(() -> check(onDamage));
        }
        begun = true;
        return files;
      }

      @Override
      public String toString() {
        return "snapshot " + position;
      }
    };
  }

  private void check(Consumer<DamagedDataException> onDamage) {
    for (FileInfo file : files) {
      try {
        if (!MD5Hash.newInstance(Digests.md5(file.getPath())).equals(file.getFileDigest())) {
          onDamage.accept(
              new DamagedDataException(
                  file.getPath(), "its content has changed since it was written"));
          return;
        }
      } catch (IOException | UncheckedIOException e) {
        if (e.getCause() instanceof SnapshotDamagedException damage) {
          onDamage.accept(new DamagedDataException(file.getPath(), damage.getMessage()));
        } else {
          LOG.info("{} is not offered any more, or cannot be read: {}", this, e.toString());
        }
        return;
      }
    }
  }

  @Override
  public String toString() {
    return "snapshot " + position;
  }

  /**
   * The file of one blob. There may be hundreds of thousands, so each is read only when its turn
   * comes.
   */
  static final class BlobFile extends FileInfo {
    private final BlobId id;
    private final BlobFiles files;
    private volatile MD5Hash digest;

    BlobFile(BlobId id, BlobFiles files) {
      super(files.pathOf(id), null);
      this.id = id;
      this.files = files;
    }

    @Override
    public MD5Hash getFileDigest() {
      if (digest == null) {
        try {
          if (files.read(id).isEmpty()) {
            throw new SnapshotDamagedException("blob " + id + " is gone");
          }
          digest = MD5Hash.newInstance(Digests.md5(getPath()));
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      }
      return digest;
    }
  }
}
