package baton.controller.auth.slurm;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.auth.SignedToken;
import baton.controller.dispatch.HandTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class KeyRingTest {
  private static final String DEFAULT = ",\"use\":\"default\"";

  @TempDir Path directory;

  private final HandTime time = new HandTime();

  @Test
  void theKeySetGoesBeforeTheKeyFileAndItsDefaultSigns() throws IOException {
    TestTokens.write(directory.resolve("slurm.key"), TestTokens.KEY);
    assertEquals("a", signer(read(key("a", ""), key("b", ""))));
    assertEquals("b", signer(read(key("a", ""), key("b", DEFAULT))));
  }

  @Test
  void everyListedKeyVerifiesUntilItExpires() throws IOException {
    String token = sign(read(key("b", "")));
    assertFalse(read(key("a", "")).isValidFor(TestTokens.SLURM, token));
    SlurmTokens both = read(key("a", ""), key("b", ",\"exp\":" + time.now().getEpochSecond()));
    assertTrue(both.isValidFor(TestTokens.SLURM, token));
    time.pass(Duration.ofSeconds(1));
    assertFalse(both.isValidFor(TestTokens.SLURM, token));
  }

  @Test
  void withoutAReloadNoKeySignsThatNodesMayLack() throws IOException {
    SlurmTokens tokens = read(key("a", ""));
    assertEquals("a", signerAfter(tokens, key("b", "")));
    assertEquals("a", signerAfter(tokens, key("a", ""), key("b", DEFAULT)));
    assertEquals("b", signerAfter(tokens, key("b", "")));
  }

  @Test
  void aKeyFileGivesWayToAKeySetThatHasItsKey() throws IOException {
    SlurmTokens tokens = TestTokens.withKey(directory, "a".repeat(32), time);
    String ofNewKey = sign(read(key("b", "")));
    write(key("a", ""), key("b", DEFAULT));
    tokens.ring().refresh(time.now());
    assertTrue(tokens.isValidFor(TestTokens.SLURM, ofNewKey));
    assertEquals("a", signer(tokens));
  }

  @Test
  void anotherSecretUnderTheSameIdWaitsForARestart() throws IOException {
    SlurmTokens tokens = read(key("a", ""));
    write(key("b", "").replace("\"kid\":\"b\"", "\"kid\":\"a\""));
    tokens.ring().refresh(time.now());
    assertTrue(tokens.isValidFor(TestTokens.SLURM, sign(tokens)));
  }

  @Test
  void aBadFileIsNamedAndTheOldKeysStay() throws IOException {
    SlurmTokens tokens = read(key("a", ""));
    Map<String, String> faults =
        Map.of(
            "",
            "has no key",
            "{",
            "is not valid JSON",
            "{\"kid\":7}",
            "has a key without",
            "{\"kid\":\"a\",\"kty\":[]}",
            "has a key a without",
            key("a", ",\"exp\":{}"),
            "is not a time",
            key("a", "") + "," + key("a", ""),
            "two keys with the kid a",
            key("a", DEFAULT) + "," + key("b", DEFAULT),
            "more than one default key",
            key("a", "").replace("HS256", "RS256"),
            "has a key a without",
            key("a", "").replaceFirst("\"k\":\"[^\"]*", "\"k\":\"c2hvcnQ"),
            "less than 16 bytes");
    for (Map.Entry<String, String> fault : faults.entrySet()) {
      write(fault.getKey());
      tokens.ring().reload();
      String problem = tokens.ring().problem().orElseThrow();
      assertTrue(problem.contains(fault.getValue()), problem);
      assertEquals("a", signer(tokens));
    }
  }

  @Test
  void aKeyThatAllCanReadIsNotUsed() throws IOException {
    Path file = Files.writeString(directory.resolve("slurm.key"), TestTokens.KEY);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
    SlurmTokens tokens = TestTokens.in(directory, time);
    assertTrue(tokens.ring().problem().orElseThrow().contains("open to other users"));
    assertTrue(tokens.sign(tokens.own(TokenContext.AUTH, Claims.ANYONE)).isEmpty());
  }

  private static String key(String id, String more) {
    String secret = Base64.getUrlEncoder().encodeToString(id.repeat(32).getBytes(US_ASCII));
    return "{\"alg\":\"HS256\",\"kty\":\"oct\",\"kid\":\"%s\",\"k\":\"%s\"%s}"
        .formatted(id, secret, more);
  }

  private void write(String... keys) throws IOException {
    TestTokens.write(
        directory.resolve("slurm.jwks"), "{\"keys\":[" + String.join(",", keys) + "]}");
  }

  private SlurmTokens read(String... keys) throws IOException {
    write(keys);
    return TestTokens.in(directory, time);
  }

  private String signerAfter(SlurmTokens tokens, String... keys) throws IOException {
    write(keys);
    tokens.ring().refresh(time.now());
    return signer(tokens);
  }

  private static String sign(SlurmTokens tokens) {
    return tokens.sign(tokens.own(TokenContext.AUTH, Claims.ANYONE)).orElseThrow();
  }

  private static String signer(SlurmTokens tokens) {
    return SignedToken.parse(sign(tokens)).orElseThrow().keyId().orElseThrow();
  }
}
