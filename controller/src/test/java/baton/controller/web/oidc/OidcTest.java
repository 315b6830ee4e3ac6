package baton.controller.web.oidc;

import static baton.controller.web.login.LoginSite.TLS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.http.HttpAnswer;
import baton.controller.startup.WebOptions;
import baton.controller.web.login.LoginSite;
import baton.protocol.auth.Caller;
import baton.protocol.type.Gid;
import baton.protocol.type.Uid;
import com.auth0.jwt.JWTCreator;
import com.auth0.jwt.algorithms.Algorithm;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.interfaces.RSAPrivateKey;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OidcTest {
  private static final String BEGIN = "GET /api/v1/session/oidc";
  private static final Map<String, Long> USERS = Map.of("root", 0L, "alice", 2001L, "4711", 2002L);

  @TempDir Path directory;
  private final LoginSite site = new LoginSite();
  private SmallProvider provider;

  private void start(boolean allowsRoot) throws Exception {
    Path secret = Files.writeString(directory.resolve("secret"), SmallProvider.SECRET + "\n");
    Files.setPosixFilePermissions(secret, PosixFilePermissions.fromString("rw-------"));
    start("baton", Optional.of(secret), allowsRoot);
  }

  private void start(String client, Optional<Path> secret, boolean allowsRoot) throws Exception {
    provider = new SmallProvider(site.time);
    new OidcEndpoints(
            new WebOptions.Oidc(provider.issuer(), client, secret, "login", allowsRoot),
            URI.create("https://baton.example"),
            site.entrances,
            site.tokens,
            name ->
                Optional.ofNullable(USERS.get(name))
                    .map(id -> new Caller(Uid.of(id), Gid.of(id), Optional.empty())),
            site.time)
        .register(site.api);
  }

  @AfterEach
  void close() {
    provider.close();
    site.close();
  }

  @Test
  void theClaimNamesALocalUserButNotRoot() throws Exception {
    start(false);
    assertEquals("uid 2001", logIn("alice", JWTCreator.Builder::sign));
    for (String name : List.of("root", "stranger", "2001", "", "alice\n")) {
      assertEquals("status 403", logIn(name, JWTCreator.Builder::sign), name);
    }
  }

  @Test
  void aPublicClientNamesItselfInTheForm() throws Exception {
    start(SmallProvider.PUBLIC_CLIENT, Optional.empty(), false);
    assertEquals("uid 2001", logIn("alice", JWTCreator.Builder::sign));
  }

  @Test
  void aLoginNameMayBeANumber() throws Exception {
    start(SmallProvider.PUBLIC_CLIENT, Optional.empty(), false);
    assertEquals("uid 2002", logIn("4711", JWTCreator.Builder::sign));
  }

  @Test
  void aSiteMayAllowRoot() throws Exception {
    start(true);
    assertEquals("uid 0", logIn("root", JWTCreator.Builder::sign));
  }

  @Test
  void anIdTokenMustBeForThisLogin() throws Exception {
    start(false);
    Algorithm otherKey =
        Algorithm.RSA256(null, (RSAPrivateKey) SmallProvider.newKeys().getPrivate());
    List<BiFunction<JWTCreator.Builder, Algorithm, String>> wrong =
        List.of(
            (token, key) -> token.withIssuer("https://other.example").sign(key),
            (token, key) -> token.withAudience("other").sign(key),
            (token, key) -> token.withClaim("azp", "other").sign(key),
            (token, key) -> token.withClaim("nonce", "other").sign(key),
            (token, key) -> token.withExpiresAt(site.time.now().minusSeconds(1)).sign(key),
            (token, key) -> token.sign(otherKey),
            (token, key) -> token.sign(Algorithm.none()),
            (token, key) -> "no token");
    for (int i = 0; i < wrong.size(); i++) {
      assertEquals("status 503", logIn("alice", wrong.get(i)), "case " + i);
    }
  }

  @Test
  void onlyTheBrowserThatBeganFinishesAndOnlyOnce() throws Exception {
    start(false);
    HttpAnswer begun = site.ask(TLS, BEGIN);
    String back =
        "GET "
            + provider.logIn(
                LoginSite.header(begun, "Location"), "alice", JWTCreator.Builder::sign);
    assertEquals(403, site.ask(TLS, back).status());
    assertEquals(403, site.ask(TLS, back, LoginSite.cookie(site.ask(TLS, BEGIN))).status());
    HttpAnswer done = site.ask(TLS, back, LoginSite.cookie(begun));
    assertEquals("https://baton.example/", LoginSite.header(done, "Location"));
    assertEquals(503, site.ask(TLS, back, LoginSite.cookie(begun)).status());
    assertEquals(403, site.ask(LoginSite.PLAIN, BEGIN).status());
  }

  @Test
  void aProviderMayStartALoginWithItsOwnParameters() throws Exception {
    start(false);
    assertEquals(HttpAnswer.SEE_OTHER, site.ask(TLS, BEGIN + "?iss=provider").status());
  }

  private String logIn(String user, BiFunction<JWTCreator.Builder, Algorithm, String> sign)
      throws IOException {
    HttpAnswer begun = site.ask(TLS, BEGIN);
    String back = provider.logIn(LoginSite.header(begun, "Location"), user, sign);
    HttpAnswer done = site.ask(TLS, "GET " + back, LoginSite.cookie(begun));
    return done.status() == HttpAnswer.SEE_OTHER
        ? site.who(TLS, LoginSite.cookie(done))
        : "status " + done.status();
  }
}
