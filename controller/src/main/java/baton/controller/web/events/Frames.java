package baton.controller.web.events;

import baton.controller.web.ApiJson;
import java.nio.charset.StandardCharsets;

/** Server-sent events as bytes. JSON has no line break, so one line holds the data. */
final class Frames {
  /** How soon a browser reconnects, in milliseconds. */
  static final byte[] RETRY = "retry: 1000\n\n".getBytes(StandardCharsets.UTF_8);

  private Frames() {}

  static byte[] of(String event, Object data) {
    return frame("", event, data);
  }

  /** An event after which a client may resume at {@code position}. */
  static byte[] at(Position position, String event, Object data) {
    return frame("id: " + position + "\n", event, data);
  }

  private static byte[] frame(String id, String event, Object data) {
    String json = new String(ApiJson.write(data).toByteArray(), StandardCharsets.UTF_8);
    return (id + "event: " + event + "\ndata: " + json + "\n\n").getBytes(StandardCharsets.UTF_8);
  }
}
