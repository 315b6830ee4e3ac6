package baton.controller.http;

import baton.protocol.type.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A response.
 *
 * @param status the HTTP status
 * @param type the {@code Content-Type}
 * @param headers further headers
 * @param stream writes the body instead of {@code body}. It is called once, on a network thread
 */
public record HttpAnswer(
    int status,
    String type,
    Bytes body,
    List<Map.Entry<String, String>> headers,
    Optional<Consumer<HttpStream>> stream) {
  public static final int OK = 200;
  public static final int NO_CONTENT = 204;
  public static final int SEE_OTHER = 303;
  public static final int NOT_MODIFIED = 304;
  public static final int BAD_REQUEST = 400;
  public static final int UNAUTHORIZED = 401;
  public static final int FORBIDDEN = 403;
  public static final int NOT_FOUND = 404;
  public static final int NOT_ALLOWED = 405;
  public static final int CONFLICT = 409;
  public static final int GONE = 410;
  public static final int TOO_MANY_REQUESTS = 429;
  public static final int FAULT = 500;
  public static final int UNAVAILABLE = 503;
  public static final int UNCONFIRMED = 504;

  public static HttpAnswer of(int status, String type, Bytes body) {
    return new HttpAnswer(status, type, body, List.of(), Optional.empty());
  }

  public static HttpAnswer of(String type, Bytes body) {
    return of(OK, type, body);
  }

  /** An answer whose body is written over time. */
  public static HttpAnswer stream(String type, Consumer<HttpStream> writer) {
    return new HttpAnswer(OK, type, Bytes.EMPTY, List.of(), Optional.of(writer));
  }

  public static HttpAnswer html(String page) {
    return text(OK, "text/html; charset=utf-8", page);
  }

  /** Metrics in Prometheus' text format. */
  public static HttpAnswer metrics(String scrape) {
    return text(OK, "text/plain; version=0.0.4; charset=utf-8", scrape);
  }

  /** Text that tells a load balancer to look elsewhere. */
  public static HttpAnswer unavailable(String lines) {
    return text(UNAVAILABLE, lines);
  }

  public static HttpAnswer text(String lines) {
    return text(OK, lines);
  }

  public static HttpAnswer text(int status, String lines) {
    return text(status, "text/plain; charset=utf-8", lines);
  }

  private static HttpAnswer text(int status, String type, String text) {
    return of(status, type, Bytes.owning(text.getBytes(StandardCharsets.UTF_8)));
  }

  public HttpAnswer withHeader(String name, String value) {
    List<Map.Entry<String, String>> all = new ArrayList<>(headers);
    all.add(Map.entry(name, value));
    return new HttpAnswer(status, type, body, List.copyOf(all), stream);
  }
}
