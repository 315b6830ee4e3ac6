package baton.controller.auth.sack;

import baton.controller.clock.Background;
import baton.protocol.type.Uid;
import com.sun.jna.LastErrorException;
import com.sun.security.auth.module.UnixSystem;
import java.io.IOException;
import java.net.ConnectException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves at slurmctld's sack socket whenever nobody else does. Clients know no other path, and a
 * controller that stands by shares its host with slurmctld, which replaces the socket as it starts.
 */
public final class SackSocket implements AutoCloseable {
  public static final Path PATH = Path.of("/run/slurmctld/sack.socket");

  private static final Logger LOG = LoggerFactory.getLogger(SackSocket.class);
  private static final long LOOK_MILLIS = 250;

  private final Path path;
  private final SackRequests requests;
  private final ScheduledExecutorService timer = Background.timer("sack-watch");

  // guarded by this
  private SackListener listener;
  private Object ownFile;
  private boolean wasServed;
  private boolean warned;
  private boolean closed;

  public SackSocket(Path path, SackRequests requests) {
    this.path = path;
    this.requests = requests;
  }

  /** Creates the socket's directory for SlurmUser, if it is missing and this process is root's. */
  public static void prepareDirectory(Uid slurmUser) throws IOException {
    Path directory = PATH.getParent();
    if (new UnixSystem().getUid() == 0 && !Files.exists(directory, LinkOption.NOFOLLOW_LINKS)) {
      Files.createDirectories(directory);
      Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
      Files.setAttribute(directory, "unix:uid", (int) slurmUser.value(), LinkOption.NOFOLLOW_LINKS);
    }
  }

  public void start() {
    look();
    var _ =
        timer.scheduleWithFixedDelay(this::look, LOOK_MILLIS, LOOK_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** Takes the path at the second look that finds it unserved: slurmctld may be about to bind. */
  synchronized void look() {
    if (closed) {
      return;
    }
    boolean isServed = isOwn() || isAnothers();
    if (!isServed && !wasServed) {
      isServed = take();
    }
    wasServed = isServed;
  }

  private boolean take() {
    stopListening();
    try {
      Files.deleteIfExists(path);
      listener = new SackListener(path, requests);
      ownFile = file();
      warned = false;
      LOG.info("auth/slurm: programs on this host get their tokens at {}", path);
      return true;
    } catch (IOException | LastErrorException failed) {
      if (!warned) {
        LOG.warn(
            "auth/slurm: cannot listen at {} ({}). Slurm's commands fail on this host unless sackd"
                + " or slurmd runs here. Create the directory and give it to SlurmUser.",
            path,
            failed.getMessage());
      }
      warned = true;
      return false;
    }
  }

  /** The kernel keeps a bound socket's inode, so no other file can have its number. */
  private boolean isOwn() {
    try {
      return listener != null && file().equals(ownFile);
    } catch (IOException gone) {
      return false;
    }
  }

  private Object file() throws IOException {
    return Files.readAttributes(path, BasicFileAttributes.class).fileKey();
  }

  private boolean isAnothers() {
    try (SocketChannel probe = SocketChannel.open(StandardProtocolFamily.UNIX)) {
      probe.configureBlocking(false);
      probe.connect(UnixDomainSocketAddress.of(path));
      return true;
    } catch (ConnectException abandoned) {
      return false;
    } catch (IOException missingOrBusy) {
      return Files.exists(path);
    }
  }

  private void stopListening() {
    if (listener != null) {
      listener.close();
      listener = null;
    }
  }

  /** The file stays, since it may be another's by now. */
  @Override
  public synchronized void close() {
    closed = true;
    timer.shutdownNow();
    stopListening();
  }
}
