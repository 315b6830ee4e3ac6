package baton.controller.startup;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.protocol.auth.AuthInfo;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A controller without munged. */
final class MungeTrustTest {
  @Test
  void itSaysThatItWaitsForMunged(@TempDir Path directory) {
    String socket = directory.resolve("socket").toString();
    List<String> said = new ArrayList<>();
    try (MungeTrust munge = new MungeTrust(AuthInfo.parse("socket=" + socket, Map.of()), 0)) {
      assertThrows(
          InterruptedException.class,
          () ->
              munge.await(words -> {
                said.add(words);
                Thread.currentThread().interrupt();
              }));
    }
    assertTrue(said.get(0).startsWith("waits for munged: "), said::toString);
    assertTrue(said.get(0).contains(socket), said::toString);
  }
}
