package baton.dist.client;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Reads server-sent events. An event that the connection cuts short is dropped, with its id. */
final class EventReader {
  private static final int MOST_EVENT_BYTES = 16 << 20;

  private final InputStream in;
  private String lastId;
  private int eventBytes;

  EventReader(InputStream in, String lastId) {
    this.in = new BufferedInputStream(in);
    this.lastId = lastId;
  }

  /** Where to resume. Events without data move it too. */
  String lastId() {
    return lastId;
  }

  /** Blocks, and throws when the stream ends. */
  ServerEvent next() throws IOException {
    while (true) {
      String id = lastId;
      String name = "message";
      List<String> data = new ArrayList<>();
      eventBytes = 0;
      for (String line = line(); !line.isEmpty(); line = line()) {
        String[] field = line.split(": ?", 2);
        String value = field.length > 1 ? field[1] : "";
        switch (field[0]) {
          case "id" -> id = value;
          case "event" -> name = value;
          case "data" -> data.add(value);
          default -> {} // a comment, or advice for browsers
        }
      }
      lastId = id;
      if (!data.isEmpty()) {
        return new ServerEvent(id, name, String.join("\n", data));
      }
    }
  }

  private String line() throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0) {
        throw new EOFException("the controller ended the stream");
      }
      if (++eventBytes > MOST_EVENT_BYTES) {
        throw new IOException("an event is too long");
      }
      if (next != '\r') {
        line.write(next);
      }
    }
    return line.toString(StandardCharsets.UTF_8);
  }
}
