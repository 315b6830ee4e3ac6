package baton.agent.host;

import baton.controller.clock.Pause;
import baton.controller.process.Programs;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A daemon of a machine without systemd, known by its pid file. The agent may be restarted
 * meanwhile, and finds it again.
 *
 * @param command how it is started
 * @param pidFile written by the daemon or by the agent
 * @param forks whether the command returns when the daemon runs
 */
public record PidFileDaemon(
    String name,
    List<String> command,
    Map<String, String> environment,
    Path pidFile,
    boolean forks,
    Path log)
    implements Daemon {
  private static final Duration ENDS_WITHIN = Duration.ofSeconds(30);
  private static final Duration STARTS_WITHIN = Duration.ofSeconds(10);
  private static final int PAUSE_MILLIS = 20;
  private static final int LOOKS = 10;
  private static final int LONGEST_LINE = 1 << 16;

  public PidFileDaemon {
    command = List.copyOf(command);
    environment = Map.copyOf(environment);
  }

  @Override
  public Optional<ProcessHandle> process() throws IOException {
    Optional<ProcessHandle> recorded = recorded();
    return recorded.isPresent() || !forks ? recorded : unrecorded();
  }

  /**
   * A daemon that forks runs on if it cannot write its pid file, and a second one could not bind
   * its port. A young process may yet write the file, and may not handle signals so far.
   */
  private Optional<ProcessHandle> unrecorded() {
    Instant latest = Instant.now().minus(STARTS_WITHIN);
    try (Stream<ProcessHandle> all = ProcessHandle.allProcesses()) {
      return all.filter(this::runsCommand)
          .filter(this::isTrusted)
          .filter(process -> process.info().startInstant().filter(latest::isAfter).isPresent())
          .filter(process -> process.parent().filter(this::runsCommand).isEmpty())
          .findFirst();
    }
  }

  /** A job or a container can give its processes any name. */
  private boolean isTrusted(ProcessHandle process) {
    String user = process.info().user().orElse("");
    try {
      return (user.equals(System.getProperty("user.name")) || command.contains("--reuid=" + user))
          && namespaceDepth(process) == namespaceDepth(ProcessHandle.current());
    } catch (IOException gone) {
      return false;
    }
  }

  /** Not the link in ns, which needs CAP_SYS_PTRACE for another user's process. */
  private static long namespaceDepth(ProcessHandle process) throws IOException {
    return HostFile.readLines(Path.of("/proc", Long.toString(process.pid()), "status")).stream()
        .filter(line -> line.startsWith("NSpid:"))
        .flatMapToInt(String::chars)
        .filter(character -> character == '\t')
        .count();
  }

  private boolean runsCommand(ProcessHandle process) {
    try {
      List<String> words = List.of(commandLine(process).split("\0", -1));
      List<String> own = command.subList(programIndex(), command.size());
      // The last word is empty, because each one ends with a zero byte.
      return words.size() == own.size() + 1
          && ("/" + words.get(0)).endsWith("/" + marker())
          && words.subList(1, own.size()).equals(own.subList(1, own.size()));
    } catch (IOException gone) {
      return false;
    }
  }

  private Optional<ProcessHandle> recorded() throws IOException {
    if (!Files.isReadable(pidFile)) {
      return Optional.empty();
    }
    String text = HostFile.read(pidFile).strip();
    if (!text.matches("[0-9]{1,9}")) {
      return Optional.empty();
    }
    return ProcessHandle.of(Long.parseLong(text)).filter(ProcessHandle::isAlive).filter(this::isIt);
  }

  /**
   * Numbers are given again: it must be this program. One that just becomes it has no name, or a
   * part of one.
   */
  private boolean isIt(ProcessHandle process) {
    try {
      for (int i = 0; i < LOOKS; i++) {
        if (commandLine(process).contains(marker())) {
          return true;
        }
        Pause.ofMillis(PAUSE_MILLIS);
      }
      return false;
    } catch (IOException gone) {
      return false;
    }
  }

  /** In one read: of a program that becomes another between two, each would give a piece. */
  private static String commandLine(ProcessHandle process) throws IOException {
    Path file = Path.of("/proc", Long.toString(process.pid()), "cmdline");
    try (InputStream in = Files.newInputStream(file)) {
      byte[] line = new byte[LONGEST_LINE];
      int length = in.read(line);
      return length <= 0 ? "" : new String(line, 0, length, StandardCharsets.UTF_8);
    }
  }

  private String marker() {
    return Path.of(command.get(programIndex())).getFileName().toString();
  }

  /** Where the daemon's own command begins, after setpriv and its options. */
  private int programIndex() {
    int index = 0;
    while (command.get(index).equals("setpriv") || command.get(index).startsWith("--")) {
      index++;
    }
    return index;
  }

  @Override
  public boolean isRunning() throws IOException {
    return process().isPresent();
  }

  @Override
  public void start() throws IOException {
    Files.createDirectories(log.getParent());
    if (!Files.exists(log)) {
      Files.createFile(log);
    }
    // it tells of everybody's jobs
    Files.setPosixFilePermissions(log, PosixFilePermissions.fromString(HostFile.SECRET));
    List<String> all = new ArrayList<>();
    if (!forks) {
      all.add("setsid");
    }
    all.addAll(command);
    ProcessBuilder builder =
        new ProcessBuilder(all)
            .redirectErrorStream(true)
            .redirectInput(Path.of("/dev/null").toFile())
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    Programs.prepare(builder, environment);
    Process process = builder.start();
    try {
      if (forks) {
        awaitFork(process);
      } else {
        record(process);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("stopped");
    }
  }

  /** Without its pid file, each round would start another one. */
  private void record(Process process) throws IOException {
    try {
      HostFile.write(pidFile, process.pid() + "\n", HostFile.PUBLIC);
    } catch (IOException unwritable) {
      process.destroyForcibly();
      throw unwritable;
    }
  }

  private void awaitFork(Process process) throws IOException, InterruptedException {
    if (!process.waitFor(ENDS_WITHIN.toSeconds(), TimeUnit.SECONDS)) {
      process.destroyForcibly();
      throw new IOException(name + " did not start in time: see " + log);
    }
    if (process.exitValue() != 0) {
      throw new IOException(
          name + " failed to start (exit code " + process.exitValue() + "): " + lastLine());
    }
    long end = System.nanoTime() + STARTS_WITHIN.plusSeconds(1).toNanos();
    while (recorded().isEmpty() && System.nanoTime() - end < 0) {
      Thread.sleep(PAUSE_MILLIS);
    }
    if (!isRunning()) {
      throw new IOException(name + " exited right after starting: " + lastLine());
    }
  }

  private String lastLine() throws IOException {
    List<String> lines = HostFile.readLines(log);
    return lines.isEmpty() ? "its log is empty" : lines.getLast();
  }

  @Override
  public void stop() throws IOException {
    Optional<ProcessHandle> process = process();
    if (process.isEmpty()) {
      return;
    }
    process.get().destroy();
    long end = System.nanoTime() + ENDS_WITHIN.toNanos();
    while (process.get().isAlive()) {
      if (System.nanoTime() - end > 0) {
        process.get().destroyForcibly();
      }
      Pause.ofMillis(PAUSE_MILLIS);
    }
  }

  @Override
  public void reload() throws IOException {
    Optional<ProcessHandle> process = process();
    if (process.isPresent()) {
      Programs.require("kill", "-HUP", Long.toString(process.get().pid()));
    }
  }
}
