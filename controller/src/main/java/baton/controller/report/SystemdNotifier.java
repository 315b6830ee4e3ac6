package baton.controller.report;

import com.sun.jna.Library;
import com.sun.jna.Native;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports readiness and status to systemd through NOTIFY_SOCKET, as sd_notify(3) describes. Polls
 * once a second on its own thread.
 */
public final class SystemdNotifier implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SystemdNotifier.class);
  private static final long LOOK_MILLIS = 1000;
  private static final int FAMILY_UNIX = 1;
  private static final int DATAGRAM = 2;
  private static final int NO_SIGNAL = 0x4000;

  /** The functions of the C library: Java has no datagrams to a path. */
  interface LibC extends Library {
    int socket(int family, int type, int protocol);

    long sendto(int socket, byte[] message, long length, int flags, byte[] address, int size);

    int close(int socket);
  }

  /**
   * What a controller does.
   *
   * @param isStarted whether its start is done: it serves, or can only wait for others
   * @param text for people, one line
   */
  public record Status(boolean isStarted, String text) {}

  private final String socket;
  private final Supplier<Status> status;
  private final LibC library = Native.load("c", LibC.class);
  private final Thread thread = new Thread(this::follow, "systemd");
  private boolean started;
  private String said = "";

  /**
   * @param socket as NOTIFY_SOCKET has it: a path, or a name that begins with @
   * @param status asked again and again; may block for a moment
   */
  public SystemdNotifier(String socket, Supplier<Status> status) {
    this.socket = socket;
    this.status = status;
    thread.setDaemon(true);
  }

  /** Begins to tell. */
  public void start() {
    thread.start();
  }

  private void follow() {
    try {
      while (true) {
        tellNow();
        Thread.sleep(LOOK_MILLIS);
      }
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    }
  }

  /** systemd waits for the end of the start: a bug in a status line must not be in its way. */
  private void tellNow() {
    try {
      tell(status.get());
    } catch (RuntimeException e) {
      LOG.warn("cannot report this controller's status to systemd", e);
    }
  }

  /** Tells what is new. */
  synchronized void tell(Status now) {
    StringBuilder news = new StringBuilder();
    if (now.isStarted() && !started) {
      news.append("READY=1\n");
    }
    if (!now.text().equals(said)) {
      news.append("STATUS=").append(now.text().replace('\n', ' ')).append('\n');
    }
    if (!news.isEmpty() && send(news.toString())) {
      started |= now.isStarted();
      said = now.text();
    }
  }

  private boolean send(String message) {
    byte[] name = socket.getBytes(StandardCharsets.UTF_8);
    if (name[0] == '@') {
      name[0] = 0; // a name without a file
    }
    byte[] address =
        ByteBuffer.allocate(Short.BYTES + name.length)
            .order(ByteOrder.nativeOrder())
            .putShort((short) FAMILY_UNIX)
            .put(name)
            .array();
    byte[] bytes = message.getBytes(StandardCharsets.UTF_8);
    int descriptor = library.socket(FAMILY_UNIX, DATAGRAM, 0);
    if (descriptor < 0) {
      return false;
    }
    try {
      long sent =
          library.sendto(descriptor, bytes, bytes.length, NO_SIGNAL, address, address.length);
      if (sent != bytes.length) {
        LOG.debug("cannot notify systemd: {}", message);
      }
      return sent == bytes.length;
    } finally {
      library.close(descriptor);
    }
  }

  /** Says that the service ends, and nothing more. */
  @Override
  public void close() {
    thread.interrupt();
    send("STOPPING=1\nSTATUS=ends\n");
  }
}
