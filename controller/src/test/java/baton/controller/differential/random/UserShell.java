package baton.controller.differential.random;

import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A user's shell in a test cluster. It stays open, because entering the cluster costs as much as
 * most clients do.
 */
final class UserShell implements AutoCloseable {
  private static final int TIMEOUT_SECONDS = 45;

  /** scancel retries for 95 seconds if slurmctld asks it to, as for an array with pending tasks. */
  private static final int SIGNAL_TIMEOUT_SECONDS = 95 + TIMEOUT_SECONDS;

  private static final long MAX_OUTPUT_BYTES = 1 << 20;

  private static final String KILLED = "137";

  /** What a command printed, and its exit code. */
  record Output(String out, String err, int status) {}

  private final Process shell;
  private final Path out;
  private final Path err;

  /**
   * @param launcher the command that starts the shell
   * @param captures the path prefix of two files that the user can write
   */
  UserShell(List<String> launcher, Path captures) throws IOException {
    this.shell =
        new ProcessBuilder(launcher).redirectError(ProcessBuilder.Redirect.DISCARD).start();
    this.out = Path.of(captures + ".out");
    this.err = Path.of(captures + ".err");
  }

  /** Kills a command that hangs, and throws. */
  Output run(String command) throws IOException {
    String quoted = command.replace("'", "'\\''");
    Writer input = shell.outputWriter(StandardCharsets.UTF_8);
    input.write("(eval '" + quoted + "') >" + out + " 2>" + err + " </dev/null; echo $?\n");
    input.flush();
    boolean signals = command.startsWith("scancel ") && command.contains(" --signal=");
    int seconds = signals ? SIGNAL_TIMEOUT_SECONDS : TIMEOUT_SECONDS;
    CompletableFuture<Void> watchdog =
        CompletableFuture.runAsync(
            this::kill, CompletableFuture.delayedExecutor(seconds, TimeUnit.SECONDS));
    String status = shell.inputReader(StandardCharsets.UTF_8).readLine();
    watchdog.cancel(false);
    if (status == null || status.equals(KILLED)) {
      throw new IOException("hung or was killed, with output in " + out + ": " + command);
    }
    return new Output(read(out), read(err), Integer.parseInt(status));
  }

  /** Kills the shell too: a stopped one would never report the end of its command. */
  private void kill() {
    shell.descendants().forEach(ProcessHandle::destroyForcibly);
    shell.toHandle().destroyForcibly();
  }

  /** Not {@code readString}: clients cut columns in the middle of a character. */
  private static String read(Path file) throws IOException {
    // On a full disk, both sides would print nothing and agree.
    if (Files.size(file) > MAX_OUTPUT_BYTES || file.toFile().getUsableSpace() < MAX_OUTPUT_BYTES) {
      throw new IOException(file + " is larger than 1 MiB, or its disk is full");
    }
    return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
  }

  @Override
  public void close() {
    shell.destroyForcibly();
  }
}
