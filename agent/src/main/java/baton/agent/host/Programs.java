package baton.agent.host;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Runs local programs with no shell, no input, and no secrets in arguments. */
public final class Programs {
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final int LONGEST_OUTPUT = 1 << 20;

  private Programs() {}

  /**
   * How a program ended, and what it said.
   *
   * @param errors what it said to standard error
   */
  public record Result(int exitCode, String output, String errors) {
    public boolean succeeded() {
      return exitCode == 0;
    }

    /** What it said, in one line. */
    public String line() {
      return (output + errors).strip().replaceAll("\\s*\\n\\s*", "; ");
    }
  }

  /**
   * Runs a program to its end.
   *
   * @throws IOException when it is not there, or takes more than half a minute
   */
  public static Result run(String... command) throws IOException {
    return run(Map.of(), List.of(command));
  }

  public static Result run(Map<String, String> environment, List<String> command)
      throws IOException {
    return run(PATIENCE, environment, command);
  }

  private static Result run(
      Duration patience, Map<String, String> environment, List<String> command) throws IOException {
    Path output = outputFile(".out");
    Path errors = outputFile(".err");
    try {
      ProcessBuilder builder =
          new ProcessBuilder(command)
              .redirectInput(Path.of("/dev/null").toFile())
              .redirectOutput(output.toFile())
              .redirectError(errors.toFile());
      prepare(builder, environment);
      Process process = builder.start();
      if (!process.waitFor(patience.toSeconds(), TimeUnit.SECONDS)) {
        process.destroyForcibly();
        throw new IOException(command.get(0) + " timed out and was killed");
      }
      return new Result(process.exitValue(), read(output), read(errors));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("stopped");
    } finally {
      Files.delete(output);
      Files.delete(errors);
    }
  }

  /** Jobs fill /tmp, and the output of every program would look empty then. */
  private static Path outputFile(String suffix) throws IOException {
    Path run = HostPaths.DEBIAN.run();
    return Files.isWritable(run)
        ? Files.createTempFile(run, "baton-", suffix)
        : Files.createTempFile("baton-", suffix);
  }

  private static String read(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return new String(in.readNBytes(LONGEST_OUTPUT), StandardCharsets.UTF_8);
    }
  }

  /**
   * Runs a program that must succeed.
   *
   * @throws IOException with what it said, if it does not
   */
  public static String require(String... command) throws IOException {
    return require(PATIENCE, command);
  }

  /** The same for one that may take longer. */
  static String require(Duration patience, String... command) throws IOException {
    Result result = run(patience, Map.of(), List.of(command));
    if (!result.succeeded()) {
      throw new IOException(String.join(" ", command) + ": " + result.line());
    }
    return result.output();
  }

  static void prepare(ProcessBuilder builder, Map<String, String> environment) {
    Map<String, String> all = builder.environment();
    all.remove("NOTIFY_SOCKET");
    all.put("LC_ALL", "C");
    all.merge("PATH", "/usr/sbin:/sbin", (path, more) -> path + ":" + more);
    all.putAll(environment);
  }

  /** Whether a program can be found. */
  public static boolean isThere(String name) {
    for (String directory :
        (System.getenv().getOrDefault("PATH", "") + ":/usr/sbin:/sbin:/usr/local/bin")
            .split(":", -1)) {
      if (!directory.isEmpty() && Files.isExecutable(Path.of(directory, name))) {
        return true;
      }
    }
    return false;
  }
}
