package baton.controller.dispatch.dbd;

import baton.protocol.buffer.WireException;
import baton.protocol.message.PersistReturnCode;
import baton.protocol.net.frame.Message;
import baton.protocol.net.frame.PersistentMessage;
import baton.protocol.type.Bytes;
import baton.protocol.type.Release;
import java.io.Closeable;
import java.io.IOException;

/** An open connection to slurmdbd, which answers one message after the other. For one thread. */
public interface DbdSession extends Closeable {
  /** What is spoken on it. */
  Release release();

  /**
   * Sends a packed message and waits for its answer.
   *
   * @throws IOException if the connection is lost: whether the message came through is not known
   */
  Bytes call(Bytes message) throws IOException;

  /** False once the other side has closed it; nothing may be under way. */
  boolean isOpen();

  /** Ends it, and a call that waits; from any thread. Failures are of no interest then. */
  @Override
  void close();

  /** The same for a message that is not packed yet. */
  default Message call(Message message) throws IOException {
    try {
      return read(call(PersistentMessage.encode(message, release())));
    } catch (WireException unsayable) {
      throw new IOException(message.type() + " cannot be encoded for " + release(), unsayable);
    }
  }

  /** What a packed message says. */
  default Message read(Bytes message) throws IOException {
    try {
      return PersistentMessage.decode(message, release());
    } catch (WireException malformed) {
      throw new IOException("slurmdbd's answer cannot be read", malformed);
    }
  }

  /** Why an answer is not the one that was asked for. */
  static IOException refusal(Object question, Message answer) {
    String why = String.valueOf(answer.type());
    if (answer.body() instanceof PersistReturnCode told) {
      why = "error " + told.returnCode() + (told.comment() == null ? "" : ", " + told.comment());
    }
    return new IOException(question + " failed: slurmdbd returned " + why);
  }
}
