package baton.controller.dispatch.jobcomp;

import java.io.IOException;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** JobCompLoc of jobcomp/elasticsearch. Its credentials appear in no message. */
final class ElasticsearchUrl {
  private static final Pattern PARTS =
      Pattern.compile(
          "(?<scheme>(?i:https?)://)?((?<user>[^/?#]*)@)?(?<host>[^/?#@]+)"
              + "(?<path>[^?#]*)(?<query>\\?[^#]*)?(#.*)?");

  private final String base;
  private final String query;
  private final String credentials;

  private ElasticsearchUrl(String base, String query, String credentials) {
    this.base = base;
    this.query = query;
    this.credentials = credentials;
  }

  /** Like curl, it takes a URL without a scheme for HTTP. */
  static ElasticsearchUrl parse(String text) throws IOException {
    Matcher parts = PARTS.matcher(text);
    try {
      if (parts.matches() && !parts.group("path").startsWith("//")) {
        String scheme = Objects.requireNonNullElse(parts.group("scheme"), "http://");
        String user = parts.group("user");
        ElasticsearchUrl url =
            new ElasticsearchUrl(
                scheme + parts.group("host") + parts.group("path"),
                Objects.requireNonNullElse(parts.group("query"), ""),
                user == null
                    ? null
                    : URLDecoder.decode(user.replace("+", "%2B"), StandardCharsets.UTF_8));
        if (url.of("0").getHost() != null) {
          return url;
        }
      }
    } catch (IllegalArgumentException withThePassword) {
      // reported below, without the text
    }
    throw new IOException("JobCompLoc is not a valid HTTP or HTTPS URL");
  }

  boolean takesIds() {
    return base.endsWith("/_doc") || base.endsWith("/_doc/");
  }

  /** Where a document goes. A data stream takes ids only with {@code op_type=create}. */
  URI of(String id) {
    if (!takesIds()) {
      return URI.create(base + query);
    }
    String creates =
        query.contains("op_type=") ? "" : (query.isEmpty() ? "?" : "&") + "op_type=create";
    return URI.create(base + (base.endsWith("/") ? "" : "/") + id + query + creates);
  }

  /** The value of that header, if the URL has a user. */
  Optional<String> authorization() {
    return Optional.ofNullable(credentials)
        .map(given -> given.contains(":") ? given : given + ":")
        .map(both ->
            "Basic " + Base64.getEncoder().encodeToString(both.getBytes(StandardCharsets.UTF_8)));
  }

  @Override
  public String toString() {
    return base;
  }
}
