package baton.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs the scripts of the end-to-end tests. A person can run each of them as well; it cleans up
 * after itself, and what it prints is the evidence.
 */
final class Scripts {
  private static final Path TOP = Path.of("").toAbsolutePath().getParent();

  private Scripts() {}

  /**
   * Makes what all share, unless it is there: clusters of other releases, and the class archive.
   * Some eighty controllers are started, and with the archive each takes half the processor time.
   */
  static void prepare() throws Exception {
    run(20, "bin/lib/roots");
    run(10, "bin/lib/class-archive");
  }

  static void run(long minutes, String... words) throws Exception {
    play(minutes, words).assertDone();
  }

  /** What became of a script: its exit code, and all that it said. */
  record Outcome(int status, String said) {
    void assertDone() {
      assertEquals(0, status, () -> tail(said));
    }
  }

  static Outcome play(long minutes, String... words) throws Exception {
    List<String> command = new ArrayList<>(List.of(words));
    command.set(0, TOP.resolve(words[0]).toString());
    Path output = Files.createTempFile("baton-e2e", ".log");
    Instant begun = Instant.now();
    try {
      Process process =
          new ProcessBuilder(command)
              .directory(TOP.toFile())
              .redirectErrorStream(true)
              .redirectOutput(output.toFile())
              .start();
      boolean ended = process.waitFor(minutes, TimeUnit.MINUTES);
      if (!ended) {
        process.destroy();
        process.waitFor(1, TimeUnit.MINUTES);
      }
      String said = Files.readString(output);
      long seconds = Duration.between(begun, Instant.now()).toSeconds();
      // bin/test tells them once more at its end
      System.out.println(said + "seconds: " + seconds + " " + String.join(" ", words) + "\n");
      assertTrue(ended, () -> words[0] + " did not end within " + minutes + " minutes");
      return new Outcome(process.exitValue(), said);
    } finally {
      Files.deleteIfExists(output);
    }
  }

  /** What a script found wrong, wherever it said so, and its last lines. */
  private static String tail(String said) {
    List<String> lines = said.lines().toList();
    int last = Math.max(0, lines.size() - 25);
    Stream<String> wrong = lines.subList(0, last).stream().filter(line -> line.contains("WRONG"));
    return Stream.concat(lines.subList(last, lines.size()).stream(), wrong)
        .collect(Collectors.joining("\n"));
  }
}
