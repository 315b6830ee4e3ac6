package baton.migration;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The Debian package, on a clean system with systemd. */
final class PackageIT {
  @BeforeAll
  static void startEngine() throws IOException, InterruptedException {
    Engine.start();
  }

  @AfterAll
  static void stopEngine() throws IOException, InterruptedException {
    Engine.stop();
  }

  @Test
  void itIsInstalledTakesAClusterOverAndIsRemoved() throws IOException, InterruptedException {
    Process check =
        new ProcessBuilder("timeout", "20m", "../bin/e2e/package-check")
            .redirectErrorStream(true)
            .start();
    String said = new String(check.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    System.out.println(said);
    assertEquals(0, check.waitFor(), said);
  }
}
