package baton.controller.host;

import com.sun.jna.Library;
import com.sun.jna.Native;
import com.sun.security.auth.module.UnixSystem;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hides the data directory from other users: it holds job scripts, environments and keys. slurmctld
 * protects StateSaveLocation file by file. Here libraries create most files, so the restriction
 * applies to the whole process.
 */
public final class PrivateFiles {
  private static final Logger LOG = LoggerFactory.getLogger(PrivateFiles.class);
  private static final int OTHERS = 0077;
  private static final Set<PosixFilePermission> OWNERS =
      PosixFilePermissions.fromString("rwx------");

  /** The function of the C library, which knows the mask of the whole process. */
  private interface LibC extends Library {
    int umask(int mask);
  }

  private static final LibC LIBRARY = Native.load("c", LibC.class);

  /** What programs are started with, since what they make may be for others. */
  private static int inherited = -1;

  private PrivateFiles() {}

  /**
   * Makes the directory if it is not there, takes it and all in it from other users, and lets this
   * process make nothing that they can read from now on. Says so if they could.
   *
   * @throws StartRefused when this process cannot write there
   */
  public static void keep(Path directory) throws StartRefused {
    try {
      make(directory);
      hideNewFiles();
      requireOwn(directory);
      Tightening all = new Tightening();
      Files.walkFileTree(directory.toRealPath(), all);
      all.tell(directory);
    } catch (IOException e) {
      throw refused(directory + " cannot be used: " + reason(e));
    }
    if (!Files.isWritable(directory) || !Files.isExecutable(directory)) {
      throw refused(
          ("%s cannot be written by %s because it belongs to %s. Change its owner to %s"
                  + " (chown -R), or use another directory")
              .formatted(directory, user(), owner(directory), user()));
    }
  }

  /** Makes the directory, if it is not there, for its owner alone. */
  static void make(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      Files.createDirectories(directory.toAbsolutePath().getParent());
      Files.createDirectory(directory, PosixFilePermissions.asFileAttribute(OWNERS));
    }
  }

  /**
   * Refuses a directory that all users write to: taken from them, the machine would not work.
   *
   * @throws StartRefused when it is one
   */
  static void requireOwn(Path directory) throws StartRefused, IOException {
    int mode = (Integer) Files.getAttribute(directory, "unix:mode");
    if ((mode & 01000) != 0 || directory.toRealPath().getParent() == null) {
      throw refused(directory + " is shared by all users: use a dedicated subdirectory");
    }
  }

  private static synchronized void hideNewFiles() {
    int before = LIBRARY.umask(OTHERS);
    if (inherited < 0) {
      inherited = before;
    }
  }

  /**
   * Starts a program with the mask that this process was started with, as slurmctld does: what a
   * PrologSlurmctld makes may be for the job's user. A file that another thread makes meanwhile can
   * have a wider mode; the directory's own keeps it from others.
   */
  public static synchronized Process start(ProcessBuilder program) throws IOException {
    if (inherited < 0) {
      return program.start();
    }
    int own = LIBRARY.umask(inherited);
    try {
      return program.start();
    } finally {
      LIBRARY.umask(own);
    }
  }

  /** Who this process is by now. */
  private static String user() {
    return new UnixSystem().getUsername();
  }

  private static String owner(Path directory) {
    try {
      return Files.getOwner(directory).getName();
    } catch (IOException unknown) {
      return "another user";
    }
  }

  private static String reason(IOException e) {
    return e.getClass().getSimpleName().replace("Exception", "") + ": " + e.getMessage();
  }

  private static StartRefused refused(String line) {
    return new StartRefused(false, List.of(line));
  }

  /** Takes from others what they could read, and counts it. */
  private static final class Tightening extends SimpleFileVisitor<Path> {
    private int taken;
    private int left;
    private Path firstLeft;

    @Override
    public FileVisitResult preVisitDirectory(Path path, BasicFileAttributes attributes) {
      return visitFile(path, attributes);
    }

    @Override
    public FileVisitResult visitFile(Path path, BasicFileAttributes attributes) {
      if (attributes.isSymbolicLink()) {
        return FileVisitResult.CONTINUE;
      }
      try {
        Set<PosixFilePermission> present = Files.getPosixFilePermissions(path);
        Set<PosixFilePermission> kept = EnumSet.copyOf(OWNERS);
        kept.retainAll(present);
        if (!kept.equals(present)) {
          Files.setPosixFilePermissions(path, kept);
          taken++;
        }
      } catch (IOException | UnsupportedOperationException notOurs) {
        left++;
        firstLeft = firstLeft == null ? path : firstLeft;
      }
      return FileVisitResult.CONTINUE;
    }

    /** What another user's process removes or hides meanwhile is not ours to read either. */
    @Override
    public FileVisitResult visitFileFailed(Path path, IOException failure) {
      return FileVisitResult.CONTINUE;
    }

    void tell(Path directory) {
      if (taken > 0) {
        LOG.warn("{}: removed other users' access to {} files and directories", directory, taken);
      }
      if (left > 0) {
        LOG.warn(
            "{}: cannot restrict {} files and directories that belong to another user"
                + " ({}): chown them to {}",
            directory,
            left,
            firstLeft,
            user());
      }
    }
  }
}
