package baton.controller.replication.storage;

import baton.controller.fault.FaultHandler;
import baton.controller.model.BlobId;
import baton.controller.replication.state.SnapshotCodec;
import baton.controller.snapshot.BlobFiles;
import baton.controller.snapshot.BlobStore;
import baton.controller.snapshot.SnapshotDamagedException;
import baton.controller.snapshot.SnapshotFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Checks at startup that every blob in a snapshot exists. */
final class BlobCheck {
  private final BlobStore blobs;
  private final BlobFiles files;
  private final boolean alone;
  private final FaultHandler faults;
  private boolean taken;

  /**
   * @param files what an earlier version has left, or one that leads has sent
   * @param alone whether nobody has another copy: then what is lost is reported, and no more
   */
  BlobCheck(BlobStore blobs, BlobFiles files, boolean alone, FaultHandler faults) {
    this.blobs = blobs;
    this.files = files;
    this.alone = alone;
    this.faults = faults;
  }

  void check(List<SnapshotFile> snapshots) throws IOException {
    for (Path pack : blobs.damaged()) {
      DamagedDataException damage =
          new DamagedDataException(pack, "its content has changed since it was written");
      if (!alone) {
        throw damage;
      }
      faults.report(
          "a pack of job scripts and environments is damaged; keeping the readable part", damage);
    }
    blobs.salvage();
    Set<BlobId> all = new HashSet<>();
    for (SnapshotFile snapshot : snapshots) {
      Set<BlobId> names = SnapshotCodec.readBlobs(snapshot);
      for (BlobId id : names) {
        if (all.add(id) && !blobs.has(id)) {
          take(id, snapshot.position().index());
        }
      }
      blobs.needed(names, snapshot.position().index());
    }
    if (taken) {
      blobs.force();
    }
    files.retain(all::contains); // of others nobody knows whether they were forced to disk
  }

  private void take(BlobId id, long snapshot) throws IOException {
    try {
      Optional<byte[]> content = files.read(id);
      if (content.isEmpty()) {
        throw new SnapshotDamagedException("blob " + id + " is gone");
      }
      blobs.put(id, content.get(), snapshot);
      taken = true;
    } catch (SnapshotDamagedException e) {
      lost(new DamagedDataException(files.pathOf(id), e.getMessage()));
    }
  }

  private void lost(DamagedDataException damage) throws DamagedDataException {
    if (!alone) {
      throw damage;
    }
    faults.report("a job script or environment is lost", damage);
  }
}
