package baton.controller.replication.storage;

import baton.controller.clock.Background;
import baton.controller.fault.FaultHandler;
import baton.controller.snapshot.DurableFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;

/**
 * Does for a snapshot from the leader what Ratis 3.3.0 leaves out. Ratis writes the files below
 * {@code tmp/snapshot-REQUEST}, renames {@code sm} to {@code sm.tmpTIME}, the new directory to
 * {@code sm}, and deletes the old one. It forces nothing of that to disk, does not look after what
 * is left of one that did not come to its end, and finds no state at all when it is killed between
 * the two renames.
 *
 * <p>Thread-safe.
 */
public final class ReceivedSnapshot implements AutoCloseable {
  private static final String ARRIVING = "tmp";
  private static final String REPLACED = ReplicaDisk.DIRECTORY + ".tmp";
  private static final long LOOK_SECONDS = 10;

  /** When nothing has come for so long, no more will. */
  private static final Duration GIVEN_UP = Duration.ofMinutes(10);

  private final Path group;
  private final Forcing disk;
  private final FaultHandler faults;
  private final ScheduledExecutorService timer = Background.timer("received-snapshots");

  /** How much of each file is on disk. */
  private final Map<Path, Long> forced = new HashMap<>();

  /** Brings what was written to disk. */
  @FunctionalInterface
  public interface Forcing {
    /** That of this machine. */
    Forcing TO_DISK =
        path -> {
          if (Files.isDirectory(path)) {
            DurableFile.forceDirectory(path);
            return;
          }
          try (FileChannel channel = FileChannel.open(path, StandardOpenOption.WRITE)) {
            channel.force(true);
          }
        };

    /** Returns when a file's content, or the names in a directory, are on disk. */
    void force(Path path) throws IOException;
  }

  /**
   * @param group the directory of a group
   */
  public ReceivedSnapshot(Path group, Forcing disk, FaultHandler faults) {
    this.group = group;
    this.disk = disk;
    this.faults = faults;
    var _ = timer.scheduleWithFixedDelay(this::look, LOOK_SECONDS, LOOK_SECONDS, TimeUnit.SECONDS);
  }

  /**
   * Brings a directory in order in which a process died: the state that was there is put back when
   * the new one had not taken its place, and what else is left of either is deleted.
   */
  public static void settle(Path group) throws IOException {
    if (!Files.isDirectory(group)) {
      return;
    }
    Path state = group.resolve(ReplicaDisk.DIRECTORY);
    for (Path replaced : directories(group, REPLACED)) {
      if (Files.exists(state)) {
        DurableFile.deleteTree(replaced);
      } else {
        Files.move(replaced, state, StandardCopyOption.ATOMIC_MOVE);
        DurableFile.forceDirectory(group);
      }
    }
    DurableFile.deleteTree(group.resolve(ARRIVING));
  }

  /** Returns the directories whose names begin so, the latest first. */
  private static List<Path> directories(Path parent, String prefix) throws IOException {
    List<Path> found = new ArrayList<>();
    try (DirectoryStream<Path> all = Files.newDirectoryStream(parent, prefix + "*")) {
      all.forEach(found::add);
    }
    Map<Path, FileTime> times = new HashMap<>();
    for (Path one : found) {
      times.put(one, lastChange(one));
    }
    found.sort(Comparator.comparing(times::get).reversed());
    return found;
  }

  /** A piece has come and is about to be acknowledged. */
  public synchronized void force(InstallSnapshotRequestProto piece) throws IOException {
    Path arriving =
        group.resolve(ARRIVING).resolve("snapshot-" + piece.getSnapshotChunk().getRequestId());
    for (FileChunkProto chunk : piece.getSnapshotChunk().getFileChunksList()) {
      Path file = Path.of(ReplicaDisk.DIRECTORY).relativize(Path.of(chunk.getFilename()));
      try {
        force(arriving.resolve(file));
      } catch (NoSuchFileException e) {
        forced.remove(arriving.resolve(file)); // it was the last piece, and all is in its place
      }
    }
    if (piece.getSnapshotChunk().getDone()) {
      disk.force(group);
    }
  }

  private void force(Path file) throws IOException {
    long bytes = Files.size(file);
    if (forced.getOrDefault(file, -1L) != bytes) {
      disk.force(file);
      forced.put(file, bytes);
    }
  }

  /** All has come, and is about to take its place. */
  public synchronized void force() throws IOException {
    Path arriving = group.resolve(ARRIVING);
    if (!Files.isDirectory(arriving)) {
      return;
    }
    try (Stream<Path> all = Files.walk(arriving)) {
      for (Path one : (Iterable<Path>) all::iterator) {
        if (Files.isDirectory(one)) {
          disk.force(one);
        } else {
          force(one);
        }
      }
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    forced.clear();
  }

  /** It has taken its place. */
  public synchronized void installed() throws IOException {
    disk.force(group);
    DurableFile.deleteTree(group.resolve(ARRIVING));
    forced.clear();
  }

  private void look() {
    try {
      deleteGivenUp(Instant.now());
    } catch (IOException | RuntimeException e) {
      faults.report("cannot delete leftover files of a snapshot from the leader", e);
    }
  }

  /** Deletes what was begun before the latest, and that too when nothing comes any more. */
  synchronized void deleteGivenUp(Instant now) throws IOException {
    Path arriving = group.resolve(ARRIVING);
    if (!Files.isDirectory(arriving)) {
      return;
    }
    List<Path> all = directories(arriving, "snapshot-");
    boolean underWay =
        !all.isEmpty() && lastChange(all.get(0)).toInstant().isAfter(now.minus(GIVEN_UP));
    for (Path one : underWay ? all.subList(1, all.size()) : all) {
      DurableFile.deleteTree(one);
      forced.keySet().removeIf(file -> file.startsWith(one));
    }
  }

  /** When something was last made in a directory or those in it. */
  private static FileTime lastChange(Path directory) throws IOException {
    FileTime latest = Files.getLastModifiedTime(directory);
    try (DirectoryStream<Path> all = Files.newDirectoryStream(directory, Files::isDirectory)) {
      for (Path one : all) {
        FileTime time = Files.getLastModifiedTime(one);
        latest = time.compareTo(latest) > 0 ? time : latest;
      }
    }
    return latest;
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
