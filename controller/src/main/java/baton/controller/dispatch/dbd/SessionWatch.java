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
  private static final long LOOK_NANOS = Duration.ofSeconds(1).toNanos();

  /** A host that lost its power has closed nothing: only a message finds that out. */
  private static final long ASK_NANOS = Duration.ofMinutes(1).toNanos();

  private final DbdSession session;
  private final TimeSource time;
  private long lookedNanos;
  private long askedNanos;

  SessionWatch(DbdSession session, TimeSource time) {
    this.session = session;
    this.time = time;
    this.lookedNanos = time.monotonicNanos();
    this.askedNanos = lookedNanos;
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
      session.call(new Message(MessageType.DBD_GET_TRES, TresCondition.DEFAULT));
    }
  }
}
