package baton.controller.web.oidc;

import baton.controller.auth.JwtKeys;
import baton.controller.auth.KeyFile;
import baton.controller.auth.SignedToken;
import baton.controller.auth.UnusableKey;
import baton.controller.clock.TimeSource;
import baton.controller.startup.WebOptions;
import baton.controller.web.ApiJson;
import baton.protocol.type.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URL;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/** Talks to the OpenID Connect provider. Calls block; thread-safe. */
public final class Provider {
  private static final int TIMEOUT_MILLIS = 10_000;
  private static final int MAX_ANSWER_BYTES = 1 << 20;
  private static final Duration DISCOVERY_KEPT_FOR = Duration.ofMinutes(10);

  private final WebOptions.Oidc options;
  private final URI callback;
  private final TimeSource time;
  private volatile Kept kept;

  record Discovery(String issuer, URI authorizationEndpoint, URI tokenEndpoint, URI jwksUri) {}

  private record Kept(Discovery discovery, long nanos) {}

  record Grant(String idToken) {}

  record KeySet(List<Key> keys) {}

  record Key(String n, String e) {}

  Provider(WebOptions.Oidc options, URI callback, TimeSource time) {
    this.options = options;
    this.callback = callback;
    this.time = time;
  }

  /** Whether secrets may go there: with TLS, or within this host. */
  public static boolean isSafe(URI url) {
    return url != null
        && url.getHost() != null
        && ("https".equals(url.getScheme())
            || ("http".equals(url.getScheme())
                && List.of("localhost", "127.0.0.1", "[::1]").contains(url.getHost())));
  }

  /** Where the browser logs in. */
  String loginUrl(Attempt attempt) throws IOException {
    URI endpoint = discovery().authorizationEndpoint();
    return endpoint.toASCIIString()
        + (endpoint.getRawQuery() == null ? "?" : "&")
        + form(
            Map.of(
                "response_type", "code",
                "scope", "openid profile",
                "client_id", options.clientId(),
                "redirect_uri", callback.toString(),
                "state", attempt.state(),
                "nonce", attempt.nonce(),
                "code_challenge", attempt.challenge(),
                "code_challenge_method", "S256"));
  }

  /** Exchanges the code for an ID token, and returns its claims if it is meant for this attempt. */
  Map<String, Object> claims(Attempt attempt, String code) throws IOException {
    Discovery discovery = discovery();
    Grant grant = redeem(discovery.tokenEndpoint(), attempt, code);
    SignedToken token =
        SignedToken.parse(Objects.requireNonNullElse(grant.idToken(), ""))
            .orElseThrow(() -> new IOException("the provider sent no ID token"));
    // Logins are rare, so the keys are fetched each time, and a rotation needs no care.
    KeySet set = read(open(discovery.jwksUri()), KeySet.class);
    require(
        set.keys() != null && set.keys().stream().anyMatch(key -> hasSigned(key, token)),
        "is not signed with RS256 by a key of the provider");
    Map<String, Object> claims = token.claims();
    String client = options.clientId();
    Object audience = claims.get("aud");
    require(discovery.issuer().equals(claims.get("iss")), "is from another issuer");
    require(
        (client.equals(audience) || (audience instanceof List<?> all && all.contains(client)))
            && client.equals(claims.getOrDefault("azp", client)),
        "is for another client");
    require(!token.isExpired(time.now()), "has expired");
    require(attempt.nonce().equals(claims.get("nonce")), "is for another login");
    return claims;
  }

  private static boolean hasSigned(Key key, SignedToken token) {
    return key != null
        && key.n() != null
        && key.e() != null
        && JwtKeys.rs256(key.n(), key.e()).filter(token::isSignedBy).isPresent();
  }

  private static void require(boolean holds, String otherwise) throws IOException {
    if (!holds) {
      throw new IOException("the ID token " + otherwise);
    }
  }

  private Grant redeem(URI endpoint, Attempt attempt, String code) throws IOException {
    HttpURLConnection connection = open(endpoint);
    Map<String, String> fields =
        new HashMap<>(
            Map.of(
                "grant_type",
                "authorization_code",
                "code",
                code,
                "redirect_uri",
                callback.toString(),
                "code_verifier",
                attempt.verifier()));
    // Never both: Okta takes the id in the form for a second credential, and refuses.
    if (options.secretFile().isPresent()) {
      connection.setRequestProperty("Authorization", clientCredential());
    } else {
      fields.put("client_id", options.clientId());
    }
    byte[] body = form(fields).getBytes(StandardCharsets.US_ASCII);
    connection.setRequestProperty("Content-Type", "application/x-www-form-urlencoded");
    connection.setDoOutput(true);
    try (OutputStream out = connection.getOutputStream()) {
      out.write(body);
    }
    return read(connection, Grant.class);
  }

  private String clientCredential() throws IOException {
    try {
      byte[] file = KeyFile.bytes(options.secretFile().orElseThrow(), KeyFile.ANY_BY_OTHERS);
      String secret = new String(file, StandardCharsets.UTF_8).strip();
      String pair = escaped(options.clientId()) + ":" + escaped(secret);
      return "Basic " + Base64.getEncoder().encodeToString(pair.getBytes(StandardCharsets.UTF_8));
    } catch (UnusableKey unusable) {
      throw new IOException(unusable.getMessage(), unusable);
    }
  }

  private Discovery discovery() throws IOException {
    Kept known = kept;
    long now = time.monotonicNanos();
    if (known != null && now - known.nanos() < DISCOVERY_KEPT_FOR.toNanos()) {
      return known.discovery();
    }
    String issuer = options.issuer().toString();
    URI url = URI.create(issuer.replaceFirst("/$", "") + "/.well-known/openid-configuration");
    Discovery found = read(open(url), Discovery.class);
    if (!issuer.equals(found.issuer())) {
      throw new IOException(url + " names an issuer that is not exactly --oidc-issuer");
    }
    if (!isSafe(found.authorizationEndpoint())
        || !isSafe(found.tokenEndpoint())
        || !isSafe(found.jwksUri())) {
      throw new IOException(url + " lacks an endpoint, or names one without https");
    }
    kept = new Kept(found, now);
    return found;
  }

  private static HttpURLConnection open(URI url) throws IOException {
    HttpURLConnection connection = (HttpURLConnection) url.toURL().openConnection();
    connection.setConnectTimeout(TIMEOUT_MILLIS);
    connection.setReadTimeout(TIMEOUT_MILLIS);
    connection.setInstanceFollowRedirects(false);
    connection.setRequestProperty("Accept", "application/json");
    return connection;
  }

  private static <T> T read(HttpURLConnection connection, Class<T> type) throws IOException {
    try {
      if (connection.getResponseCode() != HttpURLConnection.HTTP_OK) {
        throw new IOException(connection.getURL() + " answered " + connection.getResponseCode());
      }
      try (InputStream in = connection.getInputStream()) {
        return parse(connection.getURL(), in.readNBytes(MAX_ANSWER_BYTES), type);
      }
    } finally {
      connection.disconnect();
    }
  }

  private static <T> T parse(URL source, byte[] answer, Class<T> type) throws IOException {
    try {
      return ApiJson.read(Bytes.owning(answer), type);
    } catch (IOException malformed) {
      // Its message quotes the answer, which may hold tokens.
      throw new IOException(source + " did not answer with the expected JSON");
    }
  }

  private static String form(Map<String, String> fields) {
    return fields.entrySet().stream()
        .map(field -> field.getKey() + "=" + escaped(field.getValue()))
        .collect(Collectors.joining("&"));
  }

  private static String escaped(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8);
  }
}
