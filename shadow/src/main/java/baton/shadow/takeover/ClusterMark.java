package baton.shadow.takeover;

import baton.importer.state.ClusterName;
import baton.importer.write.FileOwner;
import baton.shadow.preflight.TakeoverMark;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * Keeps slurmctld from starting on a StateSaveLocation whose cluster runs elsewhere. Every release
 * first compares the file {@code clustername} with slurm.conf, and exits with both names if they
 * differ. So the name in that file says what runs the cluster.
 */
final class ClusterMark {
  /** Why slurmctld must not start. */
  enum Reason {
    /** A takeover is under way, or ended on the way: the last that was saved counts. */
    MOVING(TakeoverMark.MOVING.ending()),
    /** The controllers run the cluster. */
    ELSEWHERE(TakeoverMark.TAKEN.ending());

    private final String ending;

    Reason(String ending) {
      this.ending = ending;
    }
  }

  /** slurmctld must read it, whatever this command's umask is. */
  private static final Set<PosixFilePermission> PUBLIC =
      PosixFilePermissions.fromString("rw-r--r--");

  private final Path directory;

  /**
   * @param directory the StateSaveLocation
   */
  ClusterMark(Path directory) {
    this.directory = directory;
  }

  /**
   * Marks it.
   *
   * @param cluster its name, for a directory that has none yet
   */
  void set(Reason reason, String cluster) throws IOException {
    ClusterName now = read().orElse(new ClusterName(cluster, OptionalInt.empty()));
    String marked = plain(now.name()) + reason.ending;
    if (!now.name().equals(marked)) {
      write(new ClusterName(marked, now.id()));
    }
  }

  /** Why it is marked; empty if it is not. */
  Optional<Reason> reason() throws IOException {
    Optional<ClusterName> now = read();
    return Arrays.stream(Reason.values())
        .filter(reason -> now.isPresent() && now.get().name().endsWith(reason.ending))
        .findFirst();
  }

  /** Takes the mark away; does nothing if there is none. */
  void clear() throws IOException {
    Optional<ClusterName> now = read();
    if (now.isPresent() && reason().isPresent()) {
      write(new ClusterName(plain(now.get().name()), now.get().id()));
    }
  }

  private static String plain(String name) {
    for (Reason reason : Reason.values()) {
      if (name.endsWith(reason.ending)) {
        return name.substring(0, name.length() - reason.ending.length());
      }
    }
    return name;
  }

  private Optional<ClusterName> read() throws IOException {
    try {
      byte[] bytes = Files.readAllBytes(directory.resolve(ClusterName.FILE));
      Optional<ClusterName> name = ClusterName.parse(bytes);
      if (name.isEmpty()) {
        throw new IOException(
            directory.resolve(ClusterName.FILE) + " does not contain a valid cluster name");
      }
      return name;
    } catch (NoSuchFileException none) {
      return Optional.empty();
    }
  }

  /** On disk when this returns, whole or not at all. */
  private void write(ClusterName name) throws IOException {
    Path file = directory.resolve(ClusterName.FILE);
    Path next = directory.resolve(ClusterName.FILE + ".next");
    try {
      Files.write(next, name.bytes());
    } catch (IOException noRoom) {
      Files.deleteIfExists(next);
      if (!Files.exists(file) || Files.size(file) < name.bytes().length) {
        throw noRoom;
      }
      // a mark that is taken away leaves a shorter name, which needs no room
      try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
        channel.write(ByteBuffer.wrap(name.bytes()), 0);
        channel.truncate(name.bytes().length);
        channel.force(true);
      }
      return;
    }
    FileOwner.of(Files.exists(file) ? file : directory).give(next);
    Files.setPosixFilePermissions(next, PUBLIC);
    force(next);
    Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    force(directory);
  }

  private static void force(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }
}
