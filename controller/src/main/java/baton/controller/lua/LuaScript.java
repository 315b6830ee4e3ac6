package baton.controller.lua;

import baton.controller.clock.TimeSource;
import baton.controller.model.ClusterState;
import baton.controller.replication.group.FailureText;
import baton.controller.rules.setting.Settings;
import baton.protocol.buffer.WireText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A site's script, kept loaded in a Lua process. A changed file is loaded into a new process, which
 * replaces the old one only if the load succeeds. A dead process is replaced at the next call.
 *
 * <p>Calls block and run one at a time. Any thread but an event loop.
 */
public final class LuaScript implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LuaScript.class);

  /** Includes the start of a JVM on a busy host. */
  private static final Duration LOAD_LIMIT = Duration.ofSeconds(30);

  /** An unchanged file that failed is tried again, because a missing module may have arrived. */
  private static final Duration RETRY_PAUSE = Duration.ofSeconds(30);

  /** What Lua skips in a file but not in a string: a byte order mark and a {@code #!} line. */
  private static final Pattern PREAMBLE = Pattern.compile("\\A\\uFEFF?(#[^\\n]*)?");

  private final LuaPlugin plugin;
  private final LuaHost host;
  private final TimeSource time;
  private final LuaLog scriptLog;
  private final Path file;

  private volatile LuaProcess process;
  private volatile boolean closed;
  private volatile boolean reloadAsked;

  // guarded by this
  private Map<String, Object> triedAttributes;
  private Instant triedAt;
  private String problem;
  private String lastGoodSource;
  private LuaVersion version;

  /** Starts nothing before the first {@link #load} or {@link #call}. */
  public LuaScript(LuaPlugin plugin, LuaHost host, TimeSource time) {
    this.plugin = plugin;
    this.host = host;
    this.time = time;
    this.scriptLog = new LuaLog(LOG, time);
    this.file = host.slurmConf().resolveSibling(plugin.scriptName());
  }

  /** The version of Lua that last loaded the script; empty if none has. */
  public synchronized Optional<LuaVersion> version() {
    return Optional.ofNullable(version);
  }

  /** For lines that the script can cause at will. */
  public LuaLog log() {
    return scriptLog;
  }

  /** Makes the next call load the script and its modules again. Does not block. */
  public void reloadSoon() {
    reloadAsked = true;
  }

  /** Loads the file unless it is loaded. Returns why it cannot be loaded, if so. */
  public synchronized Optional<String> load(LuaCallbacks callbacks) {
    Map<String, Object> attributes = attributes();
    boolean isDue =
        problem == null ? !isRunning() : !time.now().isBefore(triedAt.plus(RETRY_PAUSE));
    if (isDue || reloadAsked || !attributes.equals(triedAttributes)) {
      reloadAsked = false;
      triedAttributes = attributes;
      problem = loadFile(callbacks).orElse(null);
      triedAt = time.now();
      if (problem != null) {
        String fallback = lastGoodSource == null ? "" : "; using the previous script";
        LOG.error("{}: {}{}", plugin, problem, fallback);
      }
    }
    return Optional.ofNullable(problem);
  }

  /**
   * Calls a global function of the script.
   *
   * @param limit after this time the process is killed, with all that it started
   */
  public synchronized LuaOutcome call(
      String function, List<?> arguments, LuaCallbacks callbacks, Duration limit) {
    Optional<String> failure = load(callbacks);
    if (!isRunning() && lastGoodSource != null) {
      failure = start(lastGoodSource, callbacks);
    }
    if (!isRunning()) {
      return new LuaOutcome.Unanswered(failure.orElse("the Lua process ended"));
    }
    List<Object> command = new ArrayList<>(List.of("call", function));
    command.addAll(arguments);
    LuaOutcome outcome = process.run(callbacks, limit, command.toArray());
    if (outcome instanceof LuaOutcome.Raised raised) {
      scriptLog.failed(plugin + ": " + function, raised.message());
    } else if (outcome instanceof LuaOutcome.Unanswered unanswered) {
      scriptLog.failed(plugin + ": " + function, unanswered.reason());
    }
    return outcome;
  }

  private boolean isRunning() {
    return process != null && process.isAlive();
  }

  /** Any change counts, so that all controllers also follow a restored older file. */
  private Map<String, Object> attributes() {
    try {
      return Files.readAttributes(file, "unix:lastModifiedTime,size,ino,mode,uid");
    } catch (IOException missing) {
      return Map.of();
    }
  }

  private Optional<String> loadFile(LuaCallbacks callbacks) {
    try {
      byte[] bytes = Files.readAllBytes(file);
      String source = WireText.decode(bytes, 0, bytes.length);
      return start(PREAMBLE.matcher(source).replaceFirst(""), callbacks);
    } catch (IOException unreadable) {
      return Optional.of("cannot read " + file + ": " + FailureText.of(unreadable));
    }
  }

  private Optional<String> start(String source, LuaCallbacks callbacks) {
    if (closed) {
      return Optional.of("the controller is stopping");
    }
    ClusterState state = callbacks.state();
    LuaVersion chosen = LuaVersion.of(source, plugin, Settings.PLUGIN_DIR.in(state.config()));
    LuaProcess next;
    try {
      next = LuaProcess.start(host, chosen, scriptLog);
    } catch (IOException cannotStart) {
      return Optional.of("cannot start Lua: " + FailureText.of(cannotStart));
    }
    LuaOutcome outcome =
        next.run(
            callbacks,
            LOAD_LIMIT,
            "load",
            SlurmTable.constants(state.config()),
            SlurmTable.functions(state.config()),
            plugin.prelude(),
            file.toString(),
            source,
            plugin.functions());
    next.deleteUnpacked();
    if (outcome instanceof LuaOutcome.Unanswered unanswered) {
      return Optional.of(file + ": " + unanswered.reason());
    }
    if (outcome instanceof LuaOutcome.Raised raised) {
      next.close();
      return Optional.of(raised.message());
    }
    stopProcess();
    process = next;
    if (closed) {
      stopProcess();
    }
    lastGoodSource = source;
    version = chosen;
    LOG.info("{}: loaded {} with Lua {}", plugin, file, chosen);
    return Optional.empty();
  }

  /** Ends the process and forgets the script. A later call loads it again. */
  public synchronized void unload() {
    stopProcess();
    triedAttributes = null;
    lastGoodSource = null;
  }

  private void stopProcess() {
    LuaProcess running = process;
    if (running != null) {
      running.close();
    }
  }

  /** Ends the process, and with it a call in progress. */
  @Override
  public void close() {
    closed = true;
    stopProcess();
  }
}
