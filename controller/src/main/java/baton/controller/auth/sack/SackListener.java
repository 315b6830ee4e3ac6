package baton.controller.auth.sack;

import baton.controller.host.LocalSockets;
import baton.protocol.type.Gid;
import baton.protocol.type.Uid;
import com.sun.jna.LastErrorException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Accepts connections at one bound socket, and gives each a thread. */
final class SackListener implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SackListener.class);

  /** More wait in the kernel's backlog. */
  private static final int MOST_CONNECTIONS = 512;

  /** More are closed, so that one user's silent connections cannot shut out the others. */
  private static final int MOST_OF_A_USER = 128;

  private static final Duration PAUSE = Duration.ofMillis(100);

  private final SackRequests requests;
  private final int listening;
  private final Semaphore room = new Semaphore(MOST_CONNECTIONS);
  private final Map<Uid, Integer> open = new ConcurrentHashMap<>();
  private final ExecutorService threads = Executors.newCachedThreadPool(SackListener::thread);
  private volatile boolean closed;

  /** Listens at a path, at which nothing may be yet. */
  SackListener(Path path, SackRequests requests) throws IOException {
    this.requests = requests;
    this.listening = LocalSockets.listenAt(path.toString());
    try {
      Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwxrwxrwx"));
    } catch (IOException gone) {
      LocalSockets.close(listening);
      throw gone;
    }
    threads.execute(this::accept);
  }

  private static Thread thread(Runnable work) {
    Thread thread = new Thread(work, "sack");
    thread.setDaemon(true);
    return thread;
  }

  private void accept() {
    while (!closed) {
      room.acquireUninterruptibly();
      try {
        int socket = LocalSockets.next(listening);
        threads.execute(() -> serve(socket));
      } catch (LastErrorException failed) {
        room.release();
        LockSupport.parkNanos(PAUSE.toNanos()); // out of descriptors, or closed
      }
    }
    LocalSockets.close(listening);
    threads.shutdown();
  }

  private void serve(int socket) {
    try {
      LocalSockets.Peer peer = LocalSockets.peer(socket);
      Uid user = Uid.of(Integer.toUnsignedLong(peer.uid()));
      try {
        if (open.merge(user, 1, Integer::sum) <= MOST_OF_A_USER) {
          requests.answer(socket, user, Gid.of(Integer.toUnsignedLong(peer.gid())));
        }
      } finally {
        open.computeIfPresent(user, (same, count) -> count == 1 ? null : count - 1);
      }
    } catch (IOException | RuntimeException failed) {
      LOG.debug("sack: {}", failed.getMessage());
    } finally {
      room.release();
      LocalSockets.close(socket);
    }
  }

  @Override
  public void close() {
    LocalSockets.stopListening(listening);
    closed = true; // only now may the descriptor be closed, and its number reused
  }
}
