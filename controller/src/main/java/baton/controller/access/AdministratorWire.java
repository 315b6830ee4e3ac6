package baton.controller.access;

import baton.controller.model.BlobId;
import baton.protocol.buffer.WireException;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * The wire format of administrator requests and replies; big-endian.
 *
 * <p>Questions: kind (u8), then for {@link #CARRY_OUT} a command as in the log; for {@link
 * #READ_STATE} the reading's number (u64, 0 begins one) and where to go on (u64); for {@link
 * #READ_BLOB} the blob's name.
 *
 * <p>Answers: 1 (u8) or, if that was refused, 0 and why; behind the 1 for {@link #READ_STATE} the
 * reading's number (u64), all of its bytes (u64), and the next ones, of a snapshot in zlib's
 * format; for {@link #READ_BLOB} the content.
 */
public final class AdministratorWire {
  static final byte CARRY_OUT = 1;
  static final byte READ_STATE = 2;
  static final byte READ_BLOB = 3;

  /** Why a blob is not read that is not there. */
  static final String NO_BLOB = "there is no such blob";

  /** Begins the answer to a command that may or may not be in the log: that is no refusal of it. */
  static final String NOT_COMMITTED = "it could not be committed: ";

  /** Why a controller says nothing of the state: it may be behind the others. */
  static final String NOT_CURRENT = "no majority of the controllers answers";

  private static final byte REFUSED = 0;
  private static final byte DONE = 1;

  private AdministratorWire() {}

  /** A piece of a state that is read. */
  record Piece(long reading, long total, ByteBuffer bytes) {}

  public static byte[] carryOut(byte[] command) {
    return ByteBuffer.allocate(1 + command.length).put(CARRY_OUT).put(command).array();
  }

  static byte[] readState(long reading, long offset) {
    return ByteBuffer.allocate(1 + 2 * Long.BYTES)
        .put(READ_STATE)
        .putLong(reading)
        .putLong(offset)
        .array();
  }

  static byte[] readBlob(BlobId id) {
    byte[] name = id.value().getBytes(StandardCharsets.US_ASCII);
    return ByteBuffer.allocate(1 + name.length).put(READ_BLOB).put(name).array();
  }

  public static byte[] done() {
    return new byte[] {DONE};
  }

  public static byte[] done(byte[] content) {
    return ByteBuffer.allocate(1 + content.length).put(DONE).put(content).array();
  }

  public static byte[] done(long reading, long total, ByteBuffer bytes) {
    return ByteBuffer.allocate(1 + 2 * Long.BYTES + bytes.remaining())
        .put(DONE)
        .putLong(reading)
        .putLong(total)
        .put(bytes)
        .array();
  }

  public static byte[] refused(String why) {
    byte[] text = String.valueOf(why).getBytes(StandardCharsets.UTF_8);
    return ByteBuffer.allocate(1 + text.length).put(REFUSED).put(text).array();
  }

  /** Why it was refused; empty if it was not. */
  static Optional<String> refusal(byte[] answer) throws IOException {
    if (answer.length == 0 || (answer[0] != DONE && answer[0] != REFUSED)) {
      throw new IOException("the controller's reply is malformed");
    }
    return answer[0] == DONE
        ? Optional.empty()
        : Optional.of(text(ByteBuffer.wrap(answer, 1, answer.length - 1)));
  }

  static Piece piece(byte[] answer) throws IOException {
    try {
      ByteBuffer in = ByteBuffer.wrap(answer, 1, answer.length - 1);
      return new Piece(in.getLong(), in.getLong(), in.slice());
    } catch (BufferUnderflowException e) {
      throw new IOException("the controller's reply is truncated", e);
    }
  }

  static String text(ByteBuffer bytes) {
    return StandardCharsets.UTF_8.decode(bytes).toString();
  }

  /** True for what a question that nobody should send leads to. */
  static boolean isWrong(RuntimeException e) {
    return e instanceof WireException
        || e instanceof BufferUnderflowException
        || e instanceof IllegalArgumentException;
  }
}
