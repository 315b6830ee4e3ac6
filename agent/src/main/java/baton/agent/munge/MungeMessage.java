package baton.agent.munge;

import baton.controller.host.LocalSockets;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A munge 0.5 request or response: magic (u32), version, type and retry count (u8 each), length
 * (u32), then the body. A response body begins with a status.
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record MungeMessage(byte[] head, byte[] body) {
  private static final int MAGIC = 0x00606d4b;
  private static final int HEAD_BYTES = 11;
  private static final int TYPE_AT = 5;
  private static final int LENGTH_AT = 7;
  private static final int LONGEST = 4 << 20;
  private static final int DECODE = 4;
  private static final int INVALID = 14;

  static MungeMessage readFrom(int socket) throws IOException {
    byte[] head = LocalSockets.read(socket, HEAD_BYTES);
    ByteBuffer fields = ByteBuffer.wrap(head);
    int length = fields.getInt(LENGTH_AT);
    if (fields.getInt(0) != MAGIC || length < 0 || length > LONGEST) {
      throw new IOException("received an invalid munge message");
    }
    return new MungeMessage(head, LocalSockets.read(socket, length));
  }

  void writeTo(int socket) throws IOException {
    byte[] all = java.util.Arrays.copyOf(head, head.length + body.length);
    System.arraycopy(body, 0, all, head.length, body.length);
    LocalSockets.write(socket, all);
  }

  /** Whether a credential is to be opened; else one is to be made. */
  boolean isDecode() {
    return head[TYPE_AT] == DECODE;
  }

  /** Whether an answer says that the credential was made with another key. */
  boolean isOfAnotherKey() {
    return body.length > 0 && body[0] == INVALID;
  }
}
