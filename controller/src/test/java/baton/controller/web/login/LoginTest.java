package baton.controller.web.login;

import static baton.controller.web.login.LoginSite.LOOPBACK;
import static baton.controller.web.login.LoginSite.PLAIN;
import static baton.controller.web.login.LoginSite.SLURM_PORT;
import static baton.controller.web.login.LoginSite.TLS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.http.HttpAnswer;
import baton.controller.http.HttpRequest;
import baton.controller.http.HttpStream;
import baton.controller.model.ClusterState;
import baton.controller.replication.identity.CertificateAuthority;
import baton.controller.replication.identity.MemberIdentity;
import baton.controller.web.ApiJson;
import baton.protocol.type.Bytes;
import com.auth0.jwt.JWT;
import com.auth0.jwt.algorithms.Algorithm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LoginTest {
  private static final String OWN_PAGE = "X-Requested-With: test";
  private static final String ALICE = "Authorization: None 2001:2001";

  @TempDir Path directory;
  private final LoginSite site = new LoginSite();

  @AfterEach
  void close() {
    site.close();
  }

  @Test
  void onlyAUserOfThisHostReadsWithoutLogin() throws IOException {
    assertEquals("uid 99", site.who(LOOPBACK));
    assertEquals("uid 99", site.who(LOOPBACK, "Host: [::1]:9000"));
    for (String header :
        List.of(
            "Host: rebound.example:8080",
            "Host: 127.0.0.1.example",
            "Host: localhost.example",
            "X-Forwarded-For: 192.0.2.1",
            "Forwarded: for=192.0.2.1",
            "Via: 1.1 proxy")) {
      assertEquals("status 401", site.who(LOOPBACK, header), header);
    }
    assertEquals("status 401", site.who(SLURM_PORT));
    assertEquals("status 401", site.who(TLS));
    assertEquals(401, site.ask(LOOPBACK, "POST /who", OWN_PAGE).status());
    for (Entrances closed : List.of(new Entrances(false, false), new Entrances(true, true))) {
      try (LoginSite other = new LoginSite(closed, ClusterState::empty)) {
        assertEquals("status 401", other.who(LOOPBACK));
        assertEquals("uid 7", other.who(LOOPBACK, bearer(other.token(7))));
      }
    }
  }

  @Test
  void otherHostsNeedTls() throws IOException {
    String token = site.token(2001);
    assertEquals("uid 2001", site.who(TLS, bearer(token)));
    assertEquals("status 403", site.who(PLAIN, bearer(token)));
    assertEquals("status 403", site.who(PLAIN, "Cookie: baton_session=" + token));
    assertEquals(403, logIn(PLAIN, token).status());
    Session told = session(PLAIN);
    assertEquals(List.of(), told.logins());
    assertTrue(told.notice().contains("--http-cert"), told.notice());
  }

  @Test
  void aCommandGetsATokenThatExpires() throws Exception {
    TokenEnvelope envelope = new TokenEnvelope();
    HttpAnswer answer = order(new TokenOrder(envelope.publicKey(), 60L), ALICE);
    String token = envelope.open(ApiJson.read(answer.body(), IssuedToken.class).sealedToken());
    assertFalse(LoginSite.text(answer).contains(token));
    site.time.pass(Duration.ofSeconds(59));
    assertEquals("uid 2001", site.who(TLS, bearer(token)));
    assertEquals(403, order(new TokenOrder(envelope.publicKey(), 60L), bearer(token)).status());
    site.time.pass(Duration.ofSeconds(1));
    assertEquals("status 401", site.who(TLS, bearer(token)));
    assertTrue(session(TLS, bearer(token)).notice().contains("expired"));
  }

  @Test
  void theSitesLimitsBindUsersButNotRoot() throws Exception {
    String key = new TokenEnvelope().publicKey();
    String root = "Authorization: None 0:0";
    site.configure(false, "max_token_lifespan=600");
    assertEquals(
        site.time.now().getEpochSecond() + 600,
        ApiJson.read(order(new TokenOrder(key, null), ALICE).body(), IssuedToken.class).expires());
    assertEquals(400, order(new TokenOrder(key, 601L), ALICE).status());
    assertEquals(200, order(new TokenOrder(key, 601L), root).status());
    assertEquals(400, order(new TokenOrder(key, Long.MAX_VALUE), root).status());
    assertEquals(400, order(new TokenOrder(key, 0L), root).status());
    assertEquals(400, order(new TokenOrder("no key", 1L), root).status());
    assertEquals(400, order(new TokenOrder(null, 1L), root).status());
    site.configure(false, "disable_token_creation");
    assertEquals(403, order(new TokenOrder(key, 1L), ALICE).status());
    assertEquals(200, order(new TokenOrder(key, 1L), root).status());
  }

  @Test
  void everyCharacterOfATokenCounts() throws IOException {
    String token = site.token(4_000_000_000L);
    assertEquals("uid 4000000000", site.who(TLS, bearer(token)));
    for (int i = 0; i < token.length(); i++) {
      StringBuilder changed = new StringBuilder(token);
      changed.setCharAt(i, token.charAt(i) == 'A' ? 'B' : 'A');
      assertEquals("status 401", site.who(TLS, bearer(changed.toString())));
      assertEquals("status 401", site.who(TLS, bearer(token.substring(0, i))));
    }
  }

  @Test
  void membersShareTokensUntilTheAuthorityIsReplaced() throws Exception {
    CertificateAuthority first =
        MemberIdentity.found(UUID.randomUUID(), "a", Map.of(), Instant.now()).authority();
    site.useSecrets(TokenSecrets.of(first));
    String token = bearer(site.token(2001));
    site.useSecrets(TokenSecrets.of(CertificateAuthority.of(first.fields())));
    assertEquals("uid 2001", site.who(TLS, token));
    CertificateAuthority next = first.next(Instant.now());
    site.useSecrets(TokenSecrets.of(next));
    assertEquals("uid 2001", site.who(TLS, token));
    site.useSecrets(TokenSecrets.of(next.settled()));
    assertEquals("status 401", site.who(TLS, token));
    site.useSecrets(List.of());
    assertEquals("status 503", site.who(TLS, token));
  }

  @Test
  void aSingleControllerKeepsItsSecret() throws IOException {
    Bytes secret = TokenSecrets.in(directory);
    assertEquals(secret, TokenSecrets.in(directory));
    assertEquals(
        PosixFilePermissions.fromString("rw-------"),
        Files.getPosixFilePermissions(directory.resolve("token.key")));
    Files.writeString(directory.resolve("token.key"), "");
    assertNotEquals(secret, TokenSecrets.in(directory));
    assertEquals(secret.length(), TokenSecrets.in(directory).length());
  }

  @Test
  void aCookieChangesNothingWithoutThePagesHeader() throws IOException {
    String token = site.token(0);
    HttpAnswer answer = logIn(TLS, token);
    assertEquals(
        "__Host-baton_session="
            + token
            + "; Path=/; Max-Age=3600; HttpOnly; SameSite=Strict; Secure",
        LoginSite.header(answer, "Set-Cookie"));
    String cookie = LoginSite.cookie(answer);
    long expires = site.time.now().getEpochSecond() + 3600;
    assertEquals(
        new Session(true, true, "root", 0L, "administrator", expires, List.of("token"), null),
        session(TLS, cookie));
    assertEquals(403, site.ask(TLS, "POST /who", cookie).status());
    assertEquals(200, site.ask(TLS, "POST /who", cookie, OWN_PAGE).status());
    assertEquals(403, site.ask(TLS, "DELETE /api/v1/session", cookie).status());
    assertEquals(403, site.ask(TLS, "POST /api/v1/session " + body(token)).status());
    HttpAnswer out = site.ask(TLS, "DELETE /api/v1/session", cookie, OWN_PAGE);
    assertTrue(LoginSite.header(out, "Set-Cookie").contains("=; Path=/; Max-Age=0;"));
  }

  @Test
  void badLoginsSetNoCookie() throws IOException {
    String token = site.token(2001);
    assertEquals(403, logIn(SLURM_PORT, token).status());
    assertEquals("status 401", site.who(SLURM_PORT, "Cookie: baton_session=" + token));
    assertEquals(401, logIn(TLS, token + "; Domain=example").status());
    assertEquals(401, logIn(TLS, "a.b.c").status());
    for (String body : List.of("", "null", "{}", "[1]", "{\"token\": {}}")) {
      assertEquals(400, site.ask(TLS, "POST /api/v1/session " + body, OWN_PAGE).status(), body);
    }
    assertEquals("uid 99", site.who(LOOPBACK, "Cookie: baton_session=of-another-cluster"));
  }

  @Test
  void slurmsTokensCountWhereTheyAreConfigured() throws IOException {
    Path key = Files.writeString(directory.resolve("jwt.key"), "secret");
    Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
    Instant end = site.time.now().plusSeconds(60);
    String jwt =
        JWT.create().withClaim("sun", "root").withExpiresAt(end).sign(Algorithm.HMAC256("secret"));
    site.configure(false, "jwt_key=" + key);
    assertEquals("status 401", site.who(TLS, bearer(jwt)));
    site.configure(true, "jwt_key=" + key);
    assertEquals("uid 0", site.who(TLS, bearer(jwt)));
    assertEquals("uid 0", site.who(SLURM_PORT, "X-SLURM-USER-TOKEN: " + jwt));
    assertEquals("uid 99", site.who(TLS, bearer(jwt), "X-SLURM-USER-NAME: no-such-user"));
    assertEquals("status 401", site.who(TLS, bearer(site.token(0)), "X-SLURM-USER-NAME: root"));
    assertEquals(403, order(new TokenOrder("", null), bearer(jwt)).status());
    String cookie = LoginSite.cookie(logIn(TLS, "SLURM_JWT=" + jwt));
    assertEquals(end.getEpochSecond(), session(TLS, cookie).expires());
    site.time.pass(Duration.ofSeconds(61));
    assertEquals("status 401", site.who(TLS, cookie));
  }

  @Test
  void aStreamEndsWithItsToken() throws Exception {
    site.api.get("/stream", call -> HttpAnswer.stream("text/event-stream", stream -> {}));
    HttpAnswer answer = site.ask(TLS, "GET /stream", bearer(site.token(2001)));
    site.time.pass(Duration.ofHours(1));
    CountDownLatch closed = new CountDownLatch(1);
    answer.stream().orElseThrow().accept(new SilentStream(closed));
    assertTrue(closed.await(2, TimeUnit.MINUTES));
  }

  private record SilentStream(CountDownLatch closed) implements HttpStream {
    @Override
    public void write(Bytes bytes) {}

    @Override
    public boolean isWritable() {
      return true;
    }

    @Override
    public void onWritable(Runnable callback) {}

    @Override
    public void onClose(Runnable callback) {}

    @Override
    public void close() {
      closed.countDown();
    }
  }

  private HttpAnswer order(TokenOrder order, String credential) throws IOException {
    String body = LoginSite.text(ApiJson.answer(order));
    return site.ask(SLURM_PORT, "POST /api/v1/tokens " + body, credential);
  }

  private HttpAnswer logIn(HttpRequest.Origin origin, String token) throws IOException {
    return site.ask(origin, "POST /api/v1/session " + body(token), OWN_PAGE);
  }

  private Session session(HttpRequest.Origin origin, String... headers) throws IOException {
    return ApiJson.read(site.ask(origin, "GET /api/v1/session", headers).body(), Session.class);
  }

  private static String body(String token) {
    return "{\"token\": \"" + token + "\"}";
  }

  private static String bearer(String token) {
    return "Authorization: Bearer " + token;
  }
}
