package baton.controller.http;

import baton.protocol.type.Bytes;

/**
 * The body of an answer that has no end, such as server-sent events. No method blocks. A client
 * that stops reading is disconnected. Thread-safe; callbacks run on a network thread.
 */
public interface HttpStream {
  /** Queues bytes. The caller keeps the queue short by waiting for {@link #isWritable}. */
  void write(Bytes bytes);

  /** False while the client has much left to read, and after the stream has closed. */
  boolean isWritable();

  /** Calls back whenever the stream becomes writable again. */
  void onWritable(Runnable callback);

  /** Calls back once when the stream has closed, also if it is closed already. */
  void onClose(Runnable callback);

  /** Ends the body after the bytes written so far. */
  void close();
}
