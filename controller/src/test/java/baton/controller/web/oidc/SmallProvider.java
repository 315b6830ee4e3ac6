package baton.controller.web.oidc;

import baton.controller.clock.TimeSource;
import baton.controller.http.HttpAnswer;
import baton.controller.http.HttpEndpoint;
import baton.controller.http.HttpRequest;
import baton.controller.web.ApiJson;
import com.auth0.jwt.JWT;
import com.auth0.jwt.JWTCreator;
import com.auth0.jwt.algorithms.Algorithm;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.interfaces.RSAPrivateKey;
import java.security.interfaces.RSAPublicKey;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;

/** An OpenID Connect provider on loopback, for the client {@code baton} and a public client. */
final class SmallProvider implements AutoCloseable {
  static final String SECRET = "secret";
  static final String PUBLIC_CLIENT = "public";

  private static final Base64.Encoder BASE64 = Base64.getUrlEncoder().withoutPadding();

  private final KeyPair keys = newKeys();
  private final TimeSource time;
  private final HttpEndpoint endpoint;
  private final Map<String, Code> codes = new ConcurrentHashMap<>();

  private record Code(String challenge, String redirect, String idToken) {}

  SmallProvider(TimeSource time) throws Exception {
    this.time = time;
    endpoint =
        HttpEndpoint.start(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            request -> CompletableFuture.completedStage(answer(request)));
  }

  URI issuer() {
    return URI.create("http://127.0.0.1:" + endpoint.address().getPort());
  }

  /**
   * Plays the user's login, and returns the target to which the browser is sent back.
   *
   * @param sign finishes a correct ID token, given the provider's key
   */
  String logIn(String url, String user, BiFunction<JWTCreator.Builder, Algorithm, String> sign) {
    Map<String, List<String>> asked = new QueryStringDecoder(url).parameters();
    JWTCreator.Builder token =
        JWT.create()
            .withIssuer(issuer().toString())
            .withAudience(asked.get("client_id").get(0))
            .withExpiresAt(time.now().plusSeconds(60))
            .withClaim("nonce", asked.get("nonce").get(0))
            .withClaim("login", user);
    String code = UUID.randomUUID().toString();
    String redirect = asked.get("redirect_uri").get(0);
    String signed = sign.apply(token, Algorithm.RSA256(null, (RSAPrivateKey) keys.getPrivate()));
    codes.put(code, new Code(asked.get("code_challenge").get(0), redirect, signed));
    return URI.create(redirect).getPath() + "?code=" + code + "&state=" + asked.get("state").get(0);
  }

  private HttpAnswer answer(HttpRequest request) {
    String modulus =
        BASE64.encodeToString(((RSAPublicKey) keys.getPublic()).getModulus().toByteArray());
    return switch (request.path()) {
      case "/.well-known/openid-configuration" ->
          ApiJson.answer(
              Map.of(
                  "issuer", issuer(),
                  "authorization_endpoint", issuer() + "/login",
                  "token_endpoint", issuer() + "/token",
                  "jwks_uri", issuer() + "/keys"));
      case "/keys" ->
          ApiJson.answer(
              Map.of("keys", List.of(Map.of("kty", "EC"), Map.of("n", modulus, "e", "AQAB"))));
      default -> redeem(request);
    };
  }

  private HttpAnswer redeem(HttpRequest request) {
    String body = new String(request.body().toByteArray(), StandardCharsets.UTF_8);
    Map<String, List<String>> form = new QueryStringDecoder(body, false).parameters();
    Code code = codes.remove(form.get("code").get(0));
    boolean valid =
        code != null
            && code.challenge().equals(sha256(form.get("code_verifier").get(0)))
            && code.redirect().equals(form.get("redirect_uri").get(0))
            && knowsClient(request, form);
    return valid
        ? ApiJson.answer(Map.of("id_token", code.idToken()))
        : ApiJson.answer(HttpAnswer.BAD_REQUEST, Map.of("error", "invalid_grant"));
  }

  /** Like Okta, it refuses a client that is named both in the header and in the form. */
  private static boolean knowsClient(HttpRequest request, Map<String, List<String>> form) {
    byte[] client = ("baton:" + SECRET).getBytes(StandardCharsets.UTF_8);
    String basic = "Basic " + Base64.getEncoder().encodeToString(client);
    return request
        .header("Authorization")
        .map(given -> given.equals(basic) && !form.containsKey("client_id"))
        .orElse(List.of(PUBLIC_CLIENT).equals(form.get("client_id")));
  }

  private static String sha256(String text) {
    try {
      return BASE64.encodeToString(
          MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.US_ASCII)));
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError(e);
    }
  }

  static KeyPair newKeys() throws NoSuchAlgorithmException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
    generator.initialize(1024);
    return generator.generateKeyPair();
  }

  @Override
  public void close() {
    endpoint.close();
  }
}
