package baton.shadow.preflight;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.auth.JwtSettings;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TokenKeysCheckTest {
  @TempDir Path stateSaveLocation;

  @Test
  void aSiteWithoutTokensNeedsNoKey() {
    assertEquals(List.of(), verdicts(false, ""));
  }

  @Test
  void aMissingKeyGivesAWarning() {
    assertEquals(List.of(Verdict.WARN), verdicts(true, ""));
  }

  @Test
  void aKeyMustBePrivate() throws IOException {
    writeKey("rw-r--r--");
    assertEquals(List.of(Verdict.WARN), verdicts(true, ""));
    writeKey("rw-------");
    assertEquals(List.of(Verdict.GO), verdicts(true, ""));
  }

  @Test
  void identitiesFromTokensGiveAWarning() throws IOException {
    writeKey("rw-------");
    assertEquals(List.of(Verdict.GO, Verdict.WARN), verdicts(true, "use_jwt_client_ids"));
  }

  private void writeKey(String mode) throws IOException {
    Path key = Files.writeString(stateSaveLocation.resolve(JwtSettings.DEFAULT_KEY), "secret");
    Files.setPosixFilePermissions(key, PosixFilePermissions.fromString(mode));
  }

  private List<Verdict> verdicts(boolean isEnabled, String parameters) {
    JwtSettings settings =
        new JwtSettings(
            isEnabled,
            parameters,
            stateSaveLocation.toString(),
            Uid.ROOT,
            Duration.ofSeconds(10),
            Release.V26_05);
    return new TokenKeysCheck(settings).look().stream().map(Finding::verdict).toList();
  }
}
