package baton.controller.auth;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import baton.controller.clock.TimeSource;
import baton.protocol.auth.AuthPlugin;
import baton.protocol.auth.AuthRefusal;
import baton.protocol.auth.AuthSection;
import baton.protocol.auth.Caller;
import baton.protocol.auth.Verified;
import baton.protocol.auth.VerifyOutcome;
import baton.protocol.type.Gid;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import com.auth0.jwt.JWT;
import com.auth0.jwt.JWTCreator;
import com.auth0.jwt.algorithms.Algorithm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.interfaces.RSAPrivateKey;
import java.security.interfaces.RSAPublicKey;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JwtAuthenticatorTest {
  private static final Algorithm KEY = Algorithm.HMAC256("secret\n");
  private static final Map<String, Long> USERS =
      Map.of("root", 0L, "slurm", 64L, "alice", 2001L, "bob", 2002L);

  @TempDir Path directory;
  private final CompletableFuture<Void> outageEnds = new CompletableFuture<>();
  private volatile JwtSettings settings;
  private final JwtAuthenticator tokens =
      new JwtAuthenticator(() -> settings, TimeSource.system(), this::user);

  @BeforeEach
  void writeKey() throws IOException {
    write(JwtSettings.DEFAULT_KEY, "secret\n", "rw-------");
    configure(true, "", Release.V26_05, Duration.ofMinutes(1));
  }

  @AfterEach
  void close() {
    outageEnds.complete(null);
    tokens.close();
  }

  @Test
  void anIssuedTokenNamesItsUser() {
    String token = tokens.issue("alice", Duration.ofHours(1)).toCompletableFuture().join().get();
    assertEquals("2001", verdict(token, null));
    assertEquals("2001", verdict(token, "alice"));
  }

  @Test
  void onlyRootAndSlurmUserActForOthers() {
    assertEquals("2002", verdict(of("root").sign(KEY), "bob"));
    assertEquals("2002", verdict(of("slurm").sign(KEY), "bob"));
    assertEquals("INVALID", verdict(of("alice").sign(KEY), "root"));
    assertEquals("INVALID", verdict(of("stranger").sign(KEY), "root"));
  }

  @Test
  void anUnknownUserIsNobody() {
    assertEquals("99", verdict(of("stranger").sign(KEY), null));
  }

  @Test
  void badTokensAreRefused() {
    assertEquals("EXPIRED", verdict(of("root").withExpiresAt(Instant.EPOCH).sign(KEY), null));
    assertEquals("EXPIRED", verdict(JWT.create().withClaim("sun", "root").sign(KEY), null));
    for (String token :
        List.of(
            "",
            "a.b.c",
            "e30.e30.",
            "bnVsbA.bnVsbA.",
            of("root").sign(KEY) + "!",
            of("root").sign(Algorithm.none()),
            of("root").sign(Algorithm.HMAC256("secret")),
            of("root").sign(Algorithm.HMAC512("secret\n")),
            unexpired().sign(KEY))) {
      assertEquals("INVALID", verdict(token, null), token);
    }
  }

  @Test
  void tokensNeedAuthAltTypes() {
    configure(false, "", Release.V26_05, Duration.ofMinutes(1));
    assertEquals("UNKNOWN_PLUGIN", verdict(of("root").sign(KEY), null));
  }

  @Test
  void aKeySetServesOnlyRs256AndReplacesTheDefaultKey() throws Exception {
    KeyPair pair = KeyPairGenerator.getInstance("RSA").generateKeyPair();
    byte[] modulus = ((RSAPublicKey) pair.getPublic()).getModulus().toByteArray();
    String keys =
        "{\"keys\":[{\"kty\":\"EC\",\"kid\":\"0\"},{\"kty\":\"RSA\",\"kid\":\"1\",\"e\":\"AQAB\",\"n\":\"%s\"}]}"
            .formatted(Base64.getUrlEncoder().encodeToString(modulus));
    configure("jwks=" + write("jwks", keys, "rw-r--r--"), Release.V26_05);
    Algorithm rsa = Algorithm.RSA256(null, (RSAPrivateKey) pair.getPrivate());
    Algorithm publicAsSecret = Algorithm.HMAC256(pair.getPublic().getEncoded());
    assertEquals("2001", verdict(of("alice").withKeyId("1").sign(rsa), null));
    assertEquals("INVALID", verdict(of("alice").withKeyId("2").sign(rsa), null));
    assertEquals("INVALID", verdict(of("alice").sign(rsa), null));
    assertEquals("INVALID", verdict(of("alice").withKeyId("1").sign(publicAsSecret), null));
    assertEquals("INVALID", verdict(of("alice").sign(KEY), null));
  }

  @Test
  void aKeyOpenToOthersIsRefusedFrom2311() throws IOException {
    Path key = write("open", "secret\n", "rw-r--r--");
    configure("jwt_key=" + key, Release.V23_02);
    assertEquals("0", verdict(of("root").sign(KEY), null));
    configure("jwt_key=" + key, Release.V23_11);
    assertEquals("INVALID", verdict(of("root").sign(KEY), null));
    assertEquals(
        List.of(key + " is open to other users (rw-r--r--)"), JwtKeys.read(settings).problems());
    assertFalse(tokens.issue("root", Duration.ofHours(1)).toCompletableFuture().join().isPresent());
  }

  @Test
  void aNewKeyRevokesOldTokens() throws IOException {
    assertEquals("0", verdict(of("root").sign(KEY), null));
    write(JwtSettings.DEFAULT_KEY, "another", "rw-------");
    tokens.reloadKeys();
    assertEquals("INVALID", verdict(of("root").sign(KEY), null));
  }

  @Test
  void claimedIdsCountOnlyWhereTheSiteSaysSo() {
    String token =
        of("alice")
            .withClaim("uid", 7)
            .withClaim("gid", 7)
            .withClaim("id", Map.of("name", "carol", "gecos", "C", "dir", "/", "shell", "/bin/sh"))
            .sign(KEY);
    assertEquals("2001", verdict(token, null));
    configure("use_jwt_client_ids", Release.V26_05);
    assertEquals("7", verdict(token, "carol"));
    assertEquals("INVALID", verdict(token, "root"));
    assertEquals("2002", verdict(of("bob").sign(KEY), null));
    configure("use_jwt_client_ids_only", Release.V26_05);
    assertEquals("INVALID", verdict(of("bob").sign(KEY), null));
  }

  @Test
  void aHangingLookUpFailsOnlyItsOwnRequests() {
    configure(true, "", Release.V26_05, Duration.ofMillis(20));
    assertEquals("UNAVAILABLE", verdict(of("slow").sign(KEY), null));
    configure("", Release.V26_05);
    assertEquals("2001", verdict(of("alice").sign(KEY), null));
  }

  private Optional<Caller> user(String name) {
    if (name.equals("slow")) {
      outageEnds.join();
    }
    return Optional.ofNullable(USERS.get(name))
        .map(id -> new Caller(Uid.of(id), Gid.of(id), Optional.empty()));
  }

  private void configure(String parameters, Release release) {
    configure(true, parameters, release, Duration.ofMinutes(1));
  }

  private void configure(boolean enabled, String parameters, Release release, Duration timeout) {
    settings =
        new JwtSettings(enabled, parameters, directory.toString(), Uid.of(64), timeout, release);
  }

  private Path write(String name, String content, String mode) throws IOException {
    Path file = Files.writeString(directory.resolve(name), content, UTF_8);
    return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(mode));
  }

  private static JWTCreator.Builder unexpired() {
    return JWT.create().withExpiresAt(Instant.now().plus(Duration.ofHours(1)));
  }

  private static JWTCreator.Builder of(String user) {
    return unexpired().withClaim("sun", user);
  }

  /** The caller's uid, or the reason for the refusal. */
  private String verdict(String token, String user) {
    AuthSection section = new AuthSection(AuthPlugin.JWT, token, Optional.ofNullable(user));
    VerifyOutcome outcome = tokens.verify(section, 0, List.of()).toCompletableFuture().join();
    return outcome instanceof Verified verified
        ? verified.caller().uid().toString()
        : ((AuthRefusal) outcome).reason().name();
  }
}
