package baton.agent.host;

import baton.controller.snapshot.DurableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;

/** Files that are there whole or as they were, never in part, and never readable by more. */
public final class HostFile {
  /** For their owner alone. */
  public static final String SECRET = "rw-------";

  /** For all to read. */
  public static final String PUBLIC = "rw-r--r--";

  private static final Path MOUNTS = Path.of("/proc/self/mounts");
  private static final int PROBE_BYTES = 64 * 1024;

  private HostFile() {}

  /**
   * Writes a file if it is not so already.
   *
   * @param mode as ls writes it
   * @param owner who owns it, and whose group; null for this process' user
   * @return whether it was otherwise before
   */
  public static boolean write(Path file, byte[] content, String mode, String owner)
      throws IOException {
    if (has(file, content)) {
      return false;
    }
    Files.createDirectories(file.toAbsolutePath().getParent());
    Path temporary = temporaryOf(file);
    Files.deleteIfExists(temporary);
    try (FileChannel channel =
        FileChannel.open(
            temporary,
            EnumSet.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(SECRET)))) {
      ByteBuffer buffer = ByteBuffer.wrap(content);
      while (buffer.hasRemaining()) {
        channel.write(buffer);
      }
      channel.force(true);
    }
    if (owner != null) {
      give(temporary, owner);
    }
    Files.setPosixFilePermissions(temporary, PosixFilePermissions.fromString(mode));
    try {
      Files.move(
          temporary, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    } catch (FileSystemException refused) {
      Files.delete(temporary);
      if (!isMountPoint(file)) {
        throw refused;
      }
      Files.write(file, content);
    }
    // The group may commit a key as soon as this returns, so the rename must survive a power cut.
    DurableFile.forceDirectory(file.toAbsolutePath().getParent());
    return true;
  }

  /** In containers some files of /etc are mounts, which cannot be replaced. */
  private static boolean isMountPoint(Path file) throws IOException {
    String field = " " + file.toAbsolutePath().getParent().toRealPath().resolve(file.getFileName());
    return readLines(MOUNTS).stream().anyMatch(mount -> mount.contains(field + " "));
  }

  /** Fails unless the directory takes a few small files. */
  public static void requireRoom(Path directory) throws IOException {
    Path probe = directory.resolve("baton-probe");
    try {
      write(probe, new byte[PROBE_BYTES], SECRET, null);
    } finally {
      Files.deleteIfExists(temporaryOf(probe));
      Files.deleteIfExists(probe);
    }
  }

  private static Path temporaryOf(Path file) {
    return file.resolveSibling("." + file.getFileName() + ".new");
  }

  public static boolean write(Path file, String content, String mode) throws IOException {
    return write(file, content.getBytes(StandardCharsets.UTF_8), mode, null);
  }

  /** A file's text. Damaged bytes do not throw, so the caller can repair or name the file. */
  public static String read(Path file) throws IOException {
    return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
  }

  /** As {@link #read}, line by line. */
  public static List<String> readLines(Path file) throws IOException {
    return read(file).lines().toList();
  }

  /** Whether a file is there with just that content. */
  public static boolean has(Path file, byte[] content) throws IOException {
    return Files.isRegularFile(file) && Arrays.equals(Files.readAllBytes(file), content);
  }

  /** Gives a file to a user and the group of the same name. */
  public static void give(Path file, String owner) throws IOException {
    var users = file.getFileSystem().getUserPrincipalLookupService();
    PosixFileAttributeView view = Files.getFileAttributeView(file, PosixFileAttributeView.class);
    view.setGroup(users.lookupPrincipalByGroupName(owner));
    view.setOwner(users.lookupPrincipalByName(owner));
  }

  /** Makes a directory with a mode and an owner, or leaves the one that is there. */
  public static void directory(Path directory, String mode, String owner) throws IOException {
    if (Files.isDirectory(directory)) {
      return;
    }
    Files.createDirectories(directory);
    if (owner != null) {
      give(directory, owner);
    }
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString(mode));
  }
}
