package baton.agent.host;

import baton.controller.process.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A daemon that systemd runs. */
public record SystemdUnit(String name) implements Daemon {
  private static final Logger LOG = LoggerFactory.getLogger(SystemdUnit.class);

  /** A controller with a long log takes minutes to start, and has no limit of its own. */
  private static final Duration PATIENCE = Duration.ofMinutes(6);

  private static final Path RUN = Path.of("/run/systemd/system");
  private static final long RELOAD_BYTES = 17L * 1024 * 1024;

  /** Of all units, since systemd reloads them together. */
  private static volatile boolean isReloadDue;

  /** Whether systemd runs this machine. */
  public static boolean isInCharge() {
    return Files.isDirectory(RUN);
  }

  @Override
  public boolean isRunning() throws IOException {
    return Programs.run("systemctl", "is-active", "--quiet", name).succeeded();
  }

  @Override
  public Optional<ProcessHandle> process() throws IOException {
    String pid =
        Programs.run("systemctl", "show", "--property=MainPID", "--value", name).output().strip();
    return pid.matches("[1-9][0-9]{0,8}")
        ? ProcessHandle.of(Long.parseLong(pid))
        : Optional.empty();
  }

  /**
   * It starts with the machine, too. Not {@code enable --now}: that reloads systemd first, which
   * refuses while /run is nearly full.
   */
  @Override
  public void start() throws IOException {
    Programs.Result enabled =
        Programs.run(PATIENCE, Map.of(), List.of("systemctl", "enable", name), "");
    Programs.require(PATIENCE, "systemctl", "start", name);
    if (!enabled.succeeded()) {
      LOG.warn("systemctl enable {}: {}", name, enabled.line());
    }
  }

  @Override
  public void stop() throws IOException {
    Programs.require(PATIENCE, "systemctl", "stop", name);
  }

  @Override
  public void restart() throws IOException {
    Programs.require(PATIENCE, "systemctl", "restart", name);
  }

  @Override
  public void reload() throws IOException {
    Programs.require(PATIENCE, "systemctl", "reload", name);
  }

  /** It no longer starts with the machine. A unit that is not installed is no error. */
  public void disable() throws IOException {
    if (Programs.run("systemctl", "is-enabled", "--quiet", name).succeeded()) {
      Programs.require("systemctl", "disable", name);
    }
  }

  /** The file with what the agent adds to the unit. */
  public Path dropIn() {
    return Path.of("/etc/systemd/system", name + ".service.d", "baton-agent.conf");
  }

  /** Keeps that file; an empty text removes it. */
  public void keepDropIn(String text) throws IOException {
    if (text.isEmpty()
        ? Files.deleteIfExists(dropIn())
        : HostFile.write(dropIn(), text, HostFile.PUBLIC)) {
      reloadUnits();
    } else if (isReloadDue) {
      // No exception: a daemon that does not run must start all the same.
      isReloadDue = !Programs.run("systemctl", "daemon-reload").succeeded();
    }
  }

  /** Fails if systemd would refuse {@link #reloadUnits}, as it does while /run is nearly full. */
  public static void requireRoomToReload() throws IOException {
    if (Files.getFileStore(RUN).getUsableSpace() < RELOAD_BYTES) {
      throw new IOException("/run is nearly full, so systemd cannot load a changed unit");
    }
  }

  /** Makes systemd read changed unit files. */
  public static void reloadUnits() throws IOException {
    isReloadDue = true;
    Programs.require("systemctl", "daemon-reload");
    isReloadDue = false;
  }
}
