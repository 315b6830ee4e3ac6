package baton.dist.client;

import baton.controller.web.ApiJson;
import baton.protocol.type.Bytes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/**
 * A server-sent event.
 *
 * @param id where the stream would resume after it; empty if the server has named no place yet
 * @param name its type
 */
public record ServerEvent(String id, String name, String data) {
  /** Parses the data as JSON. */
  public <T> T as(Class<T> type) throws IOException {
    return ApiJson.read(Bytes.owning(data.getBytes(StandardCharsets.UTF_8)), type);
  }
}
