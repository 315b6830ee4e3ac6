package baton.agent.munge;

import baton.controller.clock.Background;
import baton.controller.host.LocalSockets;
import com.sun.jna.LastErrorException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Semaphore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves munged's socket during key rotation and forwards to two munged, one per key. Credentials
 * of either key are valid. The file {@link #USE_NEW} selects the key for new ones.
 *
 * <p>It runs as a separate process, so it survives an agent restart.
 */
public final class MungeRelay {
  /** Beside the sockets: while it is there, new credentials are made with the new key. */
  static final String USE_NEW = "use-new";

  /** Another name of the socket at which the relay answers. */
  static final String OWN = "relay";

  private static final Logger LOG = LoggerFactory.getLogger(MungeRelay.class);
  private static final int AT_ONCE = 256;

  private final String oldSocket;
  private final String newSocket;
  private final Path useNew;
  private final Path ownName;
  private final Semaphore room = new Semaphore(AT_ONCE);
  private final ExecutorService threads = Background.threads("munge-relay");

  /**
   * @param directory where the sockets of both munged are, {@code old} and {@code new}
   */
  public MungeRelay(Path directory) {
    this.oldSocket = directory.resolve("old").toString();
    this.newSocket = directory.resolve("new").toString();
    this.useNew = directory.resolve(USE_NEW);
    this.ownName = directory.resolve(OWN);
  }

  /**
   * Takes the place of what listens at a path, without a moment in which nobody does, and answers
   * there for ever.
   */
  public void serve(Path place) throws IOException {
    Path own = place.resolveSibling("baton-relay");
    Files.deleteIfExists(own);
    Files.deleteIfExists(ownName);
    int listening = LocalSockets.listenAt(own.toString());
    Files.setPosixFilePermissions(own, PosixFilePermissions.fromString("rwxrwxrwx"));
    Files.createLink(ownName, own);
    Files.move(own, place, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    while (true) {
      room.acquireUninterruptibly();
      int client = LocalSockets.next(listening);
      threads.execute(() -> {
        try {
          answer(client);
        } catch (IOException | LastErrorException e) {
          LOG.warn("cannot relay a munge request: {}", e.getMessage());
        } finally {
          LocalSockets.close(client);
          room.release();
        }
      });
    }
  }

  private void answer(int client) throws IOException {
    LocalSockets.Peer peer = LocalSockets.peer(client);
    MungeMessage question = MungeMessage.readFrom(client);
    boolean usesNew = Files.exists(useNew);
    String first = usesNew ? newSocket : oldSocket;
    MungeMessage answer = ask(peer, first, question);
    if (question.isDecode() && answer.isOfAnotherKey()) {
      MungeMessage other = ask(peer, usesNew ? oldSocket : newSocket, question);
      answer = other.isOfAnotherKey() ? answer : other;
    }
    answer.writeTo(client);
  }

  private static MungeMessage ask(LocalSockets.Peer peer, String socket, MungeMessage question)
      throws IOException {
    int munged = LocalSockets.connectAs(peer, socket);
    try {
      question.writeTo(munged);
      return MungeMessage.readFrom(munged);
    } finally {
      LocalSockets.close(munged);
    }
  }
}
