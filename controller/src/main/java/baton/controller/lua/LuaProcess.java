package baton.controller.lua;

import static java.nio.charset.StandardCharsets.UTF_8;

import baton.controller.process.ProcessTree;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One running {@link Interpreter}. One thread gives it commands; any thread may close it. */
final class LuaProcess implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LuaProcess.class);
  private static final int MOST_OUTPUT_LINE_BYTES = 4096;
  private static final String OUT_OF_MEMORY = "not enough memory";

  /** A small JVM that says nothing on standard output and leaves no files when it crashes. */
  private static final List<String> JVM_OPTIONS =
      List.of(
          "--enable-native-access=ALL-UNNAMED",
          "-Xmx32m",
          "-Xss8m",
          "-Xlog:disable",
          "-XX:+DisplayVMOutputToStderr",
          "-XX:+UseSerialGC",
          "-XX:TieredStopAtLevel=1",
          "-XX:-UsePerfData",
          "-XX:+SuppressFatalErrorMessage",
          "-XX:-CreateCoredumpOnCrash");

  private final Process process;
  private final LuaChannel channel;
  private final Path unpacked;
  private final LuaLog log;
  private volatile boolean closed;

  private LuaProcess(Process process, Path unpacked, LuaLog log) {
    this.process = process;
    this.log = log;
    this.unpacked = unpacked;
    this.channel = new LuaChannel(process.getInputStream(), process.getOutputStream());
  }

  static LuaProcess start(LuaHost host, LuaVersion version, LuaLog log) throws IOException {
    // The binding would otherwise load its library from a predictable path in /tmp.
    Path unpacked = Files.createTempDirectory(host.scratch(), "lua-");
    ProcessBuilder program = new ProcessBuilder(commandLine(host, version, unpacked));
    Map<String, String> environment = program.environment();
    environment.keySet().removeAll(List.of("NOTIFY_SOCKET", "JAVA_TOOL_OPTIONS"));
    environment.put("SLURM_CONF", host.slurmConf().toString());
    LuaProcess started;
    try {
      started = new LuaProcess(host.starter().start(program), unpacked, log);
    } catch (IOException cannotStart) {
      Files.delete(unpacked);
      throw cannotStart;
    }
    Thread output = new Thread(started::logOutput, "lua-output");
    output.setDaemon(true);
    output.start();
    var _ = started.process.onExit().thenRun(started::close);
    return started;
  }

  private static List<String> commandLine(LuaHost host, LuaVersion version, Path unpacked) {
    List<String> words = new ArrayList<>();
    words.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    words.addAll(JVM_OPTIONS);
    words.add("-Djava.io.tmpdir=" + unpacked);
    words.add("-Djna.tmpdir=" + unpacked);
    words.add(
        "-Djna.boot.library.path="
            + System.getProperty("jna.boot.library.path", unpacked.toString()));
    words.addAll(List.of("-cp", System.getProperty("java.class.path")));
    words.add(Interpreter.class.getName());
    words.add(Long.toString(ProcessHandle.current().pid()));
    words.add(version.name());
    words.add(Long.toString(host.memoryMiB()));
    host.user()
        .ifPresent(user -> words.addAll(List.of(user.name(), Long.toString(user.uid().value()))));
    return words;
  }

  boolean isAlive() {
    return !closed && process.isAlive();
  }

  /** Sends a command and serves the script until it ends. Without an answer, the process ends. */
  LuaOutcome run(LuaCallbacks callbacks, Duration limit, Object... command) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    var _ =
        done.orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS)
            .exceptionally(late -> {
              // All timeouts of the JVM share this thread, and the kill reads all of /proc.
              new Thread(this::close, "lua-timeout").start();
              return null;
            });
    try {
      channel.send(command);
      return serve(callbacks);
    } catch (IOException broken) {
      close();
      return new LuaOutcome.Unanswered(
          done.isCompletedExceptionally()
              ? "the script ran for more than " + limit.toSeconds() + " s"
              : "the Lua process ended" + detail(broken));
    } catch (RuntimeException bug) {
      close();
      throw bug;
    } finally {
      done.complete(null);
    }
  }

  private static String detail(IOException broken) {
    return broken instanceof EOFException ? "" : ": " + broken.getMessage();
  }

  private LuaOutcome serve(LuaCallbacks callbacks) throws IOException {
    while (true) {
      List<Object> message = channel.receive();
      switch ((String) message.get(0)) {
        case "returned" -> {
          return new LuaOutcome.Returned((Double) message.get(1));
        }
        case "raised" -> {
          if (message.get(1).equals(OUT_OF_MEMORY)) {
            throw new IOException(OUT_OF_MEMORY);
          }
          return new LuaOutcome.Raised((String) message.get(1));
        }
        case "log" -> log.logged(((Double) message.get(1)).intValue(), (String) message.get(2));
        case "error" -> log.error((String) message.get(1));
        default -> reply(callbacks, message);
      }
    }
  }

  private void reply(LuaCallbacks callbacks, List<Object> request) throws IOException {
    try {
      channel.send(true, answer(callbacks, request));
    } catch (LuaError error) {
      channel.send(false, error.getMessage());
    }
  }

  private static Object answer(LuaCallbacks callbacks, List<Object> request) {
    String name = (String) request.get(1);
    return switch ((String) request.get(0)) {
      case "read" ->
          callbacks.read(new LuaRecord(name, (String) request.get(2)), (String) request.get(3));
      case "write" ->
          callbacks.write(
              new LuaRecord(name, (String) request.get(2)),
              (String) request.get(3),
              new AssignedValue(
                  (String) request.get(4), (String) request.get(5), (Double) request.get(6)));
      case "slurm" -> SlurmTable.call(name, request.get(2), callbacks.state());
      default -> callbacks.answer(name, request.subList(2, request.size()));
    };
  }

  /** Logs what the script and its programs print. */
  private void logOutput() {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    try (InputStream output = process.getErrorStream()) {
      for (int next = output.read(); next >= 0; next = output.read()) {
        if (next != '\n') {
          line.write(next);
        }
        if (next == '\n' || line.size() == MOST_OUTPUT_LINE_BYTES) {
          log.printed(line.toString(UTF_8));
          line.reset();
        }
      }
    } catch (IOException ended) {
      LOG.debug("lua output ends: {}", ended.getMessage());
    }
  }

  /** Deletes the unpacked libraries, which a process that has answered once no longer needs. */
  void deleteUnpacked() {
    try (Stream<Path> files = Files.walk(unpacked)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    } catch (IOException stays) {
      LOG.warn("cannot delete {}: {}", unpacked, stays.toString());
    }
  }

  /** Kills the process and all that it started. */
  @Override
  public synchronized void close() {
    if (closed) {
      return;
    }
    closed = true;
    ProcessTree.kill(process);
    // Members of its process group may have lost their parents.
    LibC.INSTANCE.kill((int) -process.pid(), LibC.SIGKILL);
  }
}
