package baton.controller.dispatch.dbd;

import baton.controller.clock.TimeSource;
import baton.protocol.message.MessageType;
import baton.protocol.message.TresCondition;
import baton.protocol.net.frame.Message;
import java.io.IOException;
import java.time.Duration;

/**
 * Notices that a session has ended while there is nothing to send. A slurmdbd that was restarted
 * tells of no change until the controller has registered again. For the agent's thread alone.
 */
final class SessionWatch {
  /** Cheap for slurmdbd, and it needs the database. */
  static final Message QUERY = new Message(MessageType.DBD_GET_TRES, TresCondition.DEFAULT);

  private static final long LOOK_NANOS = Duration.ofSeconds(1).toNanos();

  /** A host that lost its power has closed nothing: only a message finds that out. */
  private static final long ASK_NANOS = Duration.ofMinutes(1).toNanos();

  private static final long CONFIRM_NANOS = Duration.ofSeconds(15).toNanos();

  private final DbdSession session;
  private final TimeSource time;
  private long lookedNanos;
  private long askedNanos;
  private final long begunNanos;
  private boolean isConfirmed;

  SessionWatch(DbdSession session, TimeSource time) {
    this.session = session;
    this.time = time;
    this.lookedNanos = time.monotonicNanos();
    this.askedNanos = lookedNanos;
    this.begunNanos = lookedNanos;
  }

  /** Throws if the session is found to have ended. */
  void check() throws IOException {
    long now = time.monotonicNanos();
    if (now - lookedNanos < LOOK_NANOS) {
      return;
    }
    lookedNanos = now;
    if (!session.isOpen()) {
      throw new IOException("it has closed the connection");
    }
    if (now - askedNanos >= ASK_NANOS) {
      askedNanos = now;
      session.call(QUERY);
    }
  }

  /**
   * True once, when it is time to register a second time. A slurmdbd that was stalled may serve the
   * end of the last controller's connection after this one's registration, and so wipe that out.
   */
  boolean isToConfirm() {
    boolean isDue = !isConfirmed && time.monotonicNanos() - begunNanos >= CONFIRM_NANOS;
    isConfirmed |= isDue;
    return isDue;
  }
}
