package baton.controller.replication.storage;

import baton.controller.fault.Failure;
import baton.controller.fault.FaultHandler;
import baton.controller.model.BlobId;
import baton.controller.replication.state.SnapshotCodec;
import baton.controller.replication.state.StateAt;
import baton.controller.snapshot.BackupFile;
import baton.controller.snapshot.BlobFiles;
import baton.controller.snapshot.BlobStore;
import baton.controller.snapshot.Digests;
import baton.controller.snapshot.LogPosition;
import baton.controller.snapshot.SnapshotDamagedException;
import baton.controller.snapshot.SnapshotFile;
import baton.controller.snapshot.SnapshotStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.statemachine.SnapshotInfo;

/**
 * The snapshots and blobs of one replica, in the directory that Ratis replaces as a whole when the
 * leader sends a snapshot: whatever a snapshot needs is below it.
 *
 * <p>Snapshots are taken one at a time; all else may be called from any thread.
 */
public final class ReplicaDisk<S> implements AutoCloseable {
  private static final String PACKS = "packs";

  /** Where versions of Baton look for blobs that do not know packs. */
  private static final String FILES = "blobs";

  /** Where Ratis lets a group's state machine keep its files. */
  static final String DIRECTORY = "sm";

  private final SnapshotCodec<S> codec;
  private final SnapshotStore snapshots;
  private final BlobStore blobs;
  private final BlobFiles files;
  private final DiskSpace space;
  private final Optional<StateAt<S>> loaded;

  private volatile SnapshotOffer offer;

  private ReplicaDisk(
      Path directory,
      SnapshotCodec<S> codec,
      SnapshotStore snapshots,
      BlobStore blobs,
      BlobFiles files,
      Optional<StateAt<S>> loaded)
      throws IOException {
    this.codec = codec;
    this.snapshots = snapshots;
    this.blobs = blobs;
    this.files = files;
    this.loaded = loaded;
    this.space = DiskSpace.of(directory, this::bytesForSnapshots);
  }

  /**
   * Opens the directory, and reads the newest snapshot that is whole.
   *
   * @param alone whether nobody has another copy: then a damaged blob is the loss of that blob
   * @throws DamagedDataException when no snapshot is whole, or what a snapshot names is not
   */
  public static <S> ReplicaDisk<S> open(
      Path directory,
      SnapshotCodec<S> codec,
      BlobStore.Limits limits,
      boolean alone,
      FaultHandler faults)
      throws IOException {
    SnapshotStore snapshots = new SnapshotStore(directory, faults);
    List<SnapshotFile> whole;
    try {
      whole = snapshots.openAll();
    } catch (SnapshotDamagedException e) {
      throw new DamagedDataException(directory, e.getMessage());
    }
    Optional<StateAt<S>> loaded =
        whole.isEmpty() ? Optional.empty() : Optional.of(codec.read(whole.get(0)));
    BlobFiles files = new BlobFiles(directory.resolve(FILES), limits.maxBlobBytes());
    BlobStore blobs = new BlobStore(directory.resolve(PACKS), limits, faults);
    try {
      new BlobCheck(blobs, files, alone, faults).check(whole);
      ReplicaDisk<S> disk = new ReplicaDisk<>(directory, codec, snapshots, blobs, files, loaded);
      if (loaded.isPresent()) {
        disk.offer(loaded.get());
      }
      return disk;
    } catch (IOException | RuntimeException e) {
      blobs.close();
      throw e;
    }
  }

  /**
   * Gives a replica that does not run a snapshot, as a leader would. As then, its log begins anew
   * behind that.
   *
   * @param group the directory of its group
   */
  public static <S> void plant(
      Path group,
      SnapshotCodec<S> codec,
      BlobStore.Limits limits,
      StateAt<S> at,
      BackupFile contents,
      FaultHandler faults)
      throws IOException {
    try (ReplicaDisk<S> disk =
        open(group.resolve(DIRECTORY), codec, limits, /* alone= */ true, faults)) {
      contents.contents(
          limits.maxBlobBytes(),
          content -> disk.blobs.put(BlobStore.idOf(content), content, at.position().index()));
      var _ = disk.write(at);
    }
    StoredLog.drop(group);
  }

  public BlobStore blobs() {
    return blobs;
  }

  public DiskSpace space() {
    return space;
  }

  /** Returns what the newest snapshot held when the directory was opened. */
  public Optional<StateAt<S>> loaded() {
    return loaded;
  }

  /**
   * Writes a snapshot with all that it names; on disk when this returns.
   *
   * @return parts that a bug has made odd, and that are in it all the same
   */
  List<Failure> write(StateAt<S> at) throws IOException {
    blobs.force();
    Set<BlobId> names = codec.blobs(at.state());
    if (!codec.knowsPacks(at.state())) {
      files.write(names, blobs);
    }
    List<Failure> odd = new ArrayList<>();
    snapshots.write(at.position(), codec.sections(at.state(), odd::addAll));
    blobs.needed(names, at.position().index());
    return odd;
  }

  /**
   * Lets go of what is older than the newest snapshots, but for one that is being sent: who is
   * behind could never catch up if that went before it has it.
   *
   * @param newest the last that was written
   * @param count how many are kept
   * @return the positions of those that are left, newest first
   */
  List<LogPosition> tidy(StateAt<S> newest, int count) throws IOException {
    SnapshotOffer sent = offer;
    boolean held = sent != null && sent.isBeingSent() && space.room() == DiskSpace.Room.ENOUGH;
    snapshots.keepNewest(count, held ? sent.position() : newest.position());
    List<LogPosition> kept = snapshots.positions();
    blobs.collect(kept.getLast().index());
    if (!held) {
      offer(newest);
    }
    blobs.deleteReplaced(offer.paths());
    return kept;
  }

  private void offer(StateAt<S> newest) throws IOException {
    List<FileInfo> list = new ArrayList<>();
    Path snapshot = snapshots.pathOf(newest.position());
    list.add(new FileInfo(snapshot, MD5Hash.newInstance(Digests.md5(snapshot))));
    if (codec.knowsPacks(newest.state())) {
      for (BlobStore.Pack pack : blobs.packs()) {
        list.add(new FileInfo(pack.path(), MD5Hash.newInstance(pack.md5())));
      }
      files.delete();
    } else {
      files.retain(blobs::has);
      for (BlobId id : codec.blobs(newest.state())) {
        list.add(new SnapshotOffer.BlobFile(id, files));
      }
    }
    offer = new SnapshotOffer(newest.position(), list);
  }

  /**
   * Returns what Ratis sends to a replica that is too far behind, the blobs included; null when
   * there is no snapshot.
   *
   * @param checking where it is read again when it begins to be sent
   * @param onDamage told when it is not what was written
   */
  public SnapshotInfo offered(Executor checking, Consumer<DamagedDataException> onDamage) {
    SnapshotOffer now = offer;
    return now == null ? null : now.info(checking, onDamage);
  }

  /** Two snapshots, and what is copied of blobs. */
  private long bytesForSnapshots() {
    SnapshotOffer now = offer;
    try {
      long snapshot = now == null ? 0 : Files.size(snapshots.pathOf(now.position()));
      return 2 * snapshot + blobs.bytesToCollect();
    } catch (IOException gone) {
      return blobs.bytesToCollect();
    }
  }

  @Override
  public void close() {
    blobs.close();
  }
}
