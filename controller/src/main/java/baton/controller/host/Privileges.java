package baton.controller.host;

import baton.controller.clock.TimeSource;
import baton.controller.conf.SlurmUser;
import baton.controller.dispatch.credential.NameService;
import baton.controller.replication.group.FailureText;
import baton.protocol.type.Gid;
import com.sun.jna.Library;
import com.sun.jna.Native;
import com.sun.security.auth.module.UnixSystem;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drops from root to SlurmUser, as slurmctld does. This is required: clients create credentials
 * that only SlurmUser may decode.
 */
public final class Privileges {
  private static final Logger LOG = LoggerFactory.getLogger(Privileges.class);

  /** The functions of the C library; glibc and musl change all threads of the process. */
  private interface LibC extends Library {
    int initgroups(String user, int group);

    int setgid(int group);

    int setuid(int user);
  }

  private Privileges() {}

  /**
   * Becomes SlurmUser, if root started this process.
   *
   * @throws StartRefused when that fails
   */
  public static void become(SlurmUser user) throws StartRefused {
    become(user, groupOf(user));
  }

  /**
   * Gives the data directory to SlurmUser and becomes him, if root started this process.
   *
   * @throws StartRefused when that fails
   */
  public static void become(SlurmUser user, Path data) throws StartRefused {
    become(user, groupOf(user), data);
  }

  private static long groupOf(SlurmUser user) {
    return new NameService(TimeSource.system()).groupOf(user.uid()).map(Gid::value).orElse(0L);
  }

  /**
   * Gives the data directory to SlurmUser and becomes him, if root started this process.
   *
   * @param group his group
   * @throws StartRefused when that fails
   */
  public static void become(SlurmUser user, long group, Path data) throws StartRefused {
    if (new UnixSystem().getUid() == 0) {
      try {
        PrivateFiles.make(data);
        PrivateFiles.requireOwn(data);
        give(data.toRealPath(), user.uid().value(), group);
      } catch (IOException e) {
        throw refused(
            data + ": cannot make it a directory of " + user.name() + ": " + FailureText.of(e));
      }
    }
    become(user, group);
  }

  private static void become(SlurmUser user, long group) throws StartRefused {
    long current = new UnixSystem().getUid();
    if (current == user.uid().value()) {
      return;
    }
    if (current != 0) {
      LOG.warn(
          "running as uid {}, but SlurmUser is {}: client credentials may be rejected",
          current,
          user);
      return;
    }
    LibC library = Native.load("c", LibC.class);
    if (library.initgroups(user.name(), (int) group) != 0
        || library.setgid((int) group) != 0
        || library.setuid((int) user.uid().value()) != 0
        || new UnixSystem().getUid() != user.uid().value()) {
      throw refused("cannot become SlurmUser " + user.name());
    }
  }

  /** Gives a directory and all in it to SlurmUser, if this process is root's. */
  public static void leave(SlurmUser user, long group, Path data) throws IOException {
    if (new UnixSystem().getUid() == 0) {
      give(data.toRealPath(), user.uid().value(), group);
    }
  }

  private static StartRefused refused(String line) {
    return new StartRefused(false, List.of(line));
  }

  private static void give(Path directory, long user, long group) throws IOException {
    Files.walkFileTree(
        directory,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path path, BasicFileAttributes attributes)
              throws IOException {
            return visitFile(path, attributes);
          }

          @Override
          public FileVisitResult visitFile(Path path, BasicFileAttributes attributes)
              throws IOException {
            Files.setAttribute(path, "unix:uid", (int) user, LinkOption.NOFOLLOW_LINKS);
            Files.setAttribute(path, "unix:gid", (int) group, LinkOption.NOFOLLOW_LINKS);
            return FileVisitResult.CONTINUE;
          }
        });
  }
}
