package baton.migration;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assumptions;

/** The Docker engine of the tests in containers. */
final class Engine {
  private Engine() {}

  /** Where a machine lets no Docker engine run, that is said, and the test counts as not run. */
  static void start() throws IOException, InterruptedException {
    String said = run("start");
    Assumptions.assumeTrue(said.endsWith("ready"), said);
    run("clean");
  }

  static void stop() throws IOException, InterruptedException {
    run("stop");
  }

  private static String run(String verb) throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder("scripts/engine", verb)
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    process.waitFor(10, TimeUnit.MINUTES);
    return said.strip();
  }
}
