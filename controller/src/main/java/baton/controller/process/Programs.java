package baton.controller.process;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Runs local programs with no shell and no secrets in arguments. */
public final class Programs {
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final int LONGEST_OUTPUT = 8 << 20;
  private static final int DRAIN_MILLIS = 20;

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
   * @throws IOException when it is not there, prints too much, or takes more than half a minute
   */
  public static Result run(String... command) throws IOException {
    return run(Map.of(), List.of(command));
  }

  public static Result run(Map<String, String> environment, List<String> command)
      throws IOException {
    return run(PATIENCE, environment, command, "");
  }

  /**
   * Uses pipes, because on a full disk every program would seem to print nothing. A daemon that the
   * program forks must not keep them: they are closed when the program ends.
   */
  public static Result run(
      Duration patience, Map<String, String> environment, List<String> command, String input)
      throws IOException {
    ProcessBuilder builder = new ProcessBuilder(command);
    prepare(builder, environment);
    Process process = builder.start();
    try (InputStream out = process.getInputStream();
        InputStream err = process.getErrorStream()) {
      feed(process, input);
      ByteArrayOutputStream output = new ByteArrayOutputStream();
      ByteArrayOutputStream errors = new ByteArrayOutputStream();
      long end = System.nanoTime() + patience.toNanos();
      boolean hasEnded = false;
      while (!hasEnded) {
        if (System.nanoTime() - end > 0) {
          throw new IOException(command.get(0) + " timed out and was killed");
        }
        hasEnded = process.waitFor(DRAIN_MILLIS, TimeUnit.MILLISECONDS);
        drain(out, output);
        drain(err, errors);
      }
      if (output.size() == LONGEST_OUTPUT) {
        throw new IOException(command.get(0) + " printed more than Baton can read (8 MiB)");
      }
      return new Result(
          process.exitValue(),
          output.toString(StandardCharsets.UTF_8),
          errors.toString(StandardCharsets.UTF_8));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("stopped");
    } finally {
      process.toHandle().destroyForcibly();
    }
  }

  /** On its own thread, because a program that hangs would block a long input for ever. */
  private static void feed(Process process, String input) throws IOException {
    if (input.isEmpty()) {
      process.getOutputStream().close();
      return;
    }
    Thread writer =
        new Thread(
            () -> {
              try (OutputStream in = process.getOutputStream()) {
                in.write(input.getBytes(StandardCharsets.UTF_8));
              } catch (IOException ended) {
                // its exit code says why
              }
            },
            "program-input");
    writer.setDaemon(true);
    writer.start();
  }

  /** Never blocks. Discards what exceeds the limit, so that the program can go on. */
  private static void drain(InputStream pipe, ByteArrayOutputStream kept) throws IOException {
    byte[] bytes = pipe.readNBytes(pipe.available());
    kept.write(bytes, 0, Math.min(bytes.length, LONGEST_OUTPUT - kept.size()));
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
  public static String require(Duration patience, String... command) throws IOException {
    return outputOf(run(patience, Map.of(), List.of(command), ""), command);
  }

  /** The same for one that reads this text from its standard input. */
  public static String requireWithInput(String input, String... command) throws IOException {
    return outputOf(run(PATIENCE, Map.of(), List.of(command), input), command);
  }

  private static String outputOf(Result result, String... command) throws IOException {
    if (!result.succeeded()) {
      throw new IOException(String.join(" ", command) + ": " + result.line());
    }
    return result.output();
  }

  public static void prepare(ProcessBuilder builder, Map<String, String> environment) {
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
