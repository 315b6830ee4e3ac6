package baton.agent.k3s;

import baton.agent.host.Daemon;
import baton.agent.host.HostFile;
import baton.agent.host.HostPaths;
import baton.agent.host.PidFileDaemon;
import baton.agent.host.SystemdUnit;
import baton.controller.process.Programs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The K3s process of this machine, and its files. Blocks; for one thread. */
final class K3sService {
  private static final Path PROGRAMS = Path.of("/usr/local/bin");
  private static final Path CONFIG = Path.of("/etc/rancher/k3s/config.yaml");
  private static final Path SERVER_TOKEN = CONFIG.resolveSibling("server-token");
  private static final Path UNIT = Path.of("/etc/systemd/system/k3s.service");
  private static final Path DATA = Path.of("/var/lib/rancher/k3s/server");

  /**
   * K3s writes a changed agent token here, but not to its datastore, and refuses its next start
   * because the file is newer. Without the file it restores it, and applies the token again.
   */
  static final Path PASSWORDS = DATA.resolve("cred/passwd");

  private final HostPaths paths;
  private final Path runningFile;

  K3sService(HostPaths paths) {
    this.paths = paths;
    this.runningFile = paths.state().resolve("k3s");
  }

  /** Where a version is to be put. */
  static Path place(String version) {
    return PROGRAMS.resolve("k3s-" + version);
  }

  /** Versions may lie side by side, so that all machines have the next one before it is wanted. */
  static Optional<Path> program(String version) throws IOException {
    if (Files.isExecutable(place(version))) {
      return Optional.of(place(version));
    }
    Path plain = PROGRAMS.resolve("k3s");
    return Files.isExecutable(plain)
            && Programs.run(plain.toString(), "--version")
                .output()
                .startsWith("k3s version " + version + " ")
        ? Optional.of(plain)
        : Optional.empty();
  }

  /** What was started last. */
  Optional<K3sInstance> last() throws IOException {
    return K3sInstance.read(runningFile);
  }

  boolean isRunning(K3sInstance running) throws IOException {
    return daemon(running).isRunning();
  }

  /** Whether this machine has the data of a member of etcd. */
  boolean hasEtcd() {
    return Files.isDirectory(DATA.resolve("db/etcd/member"));
  }

  /**
   * Whether another Kubernetes has its data here, as after the installer of K3s has run.
   *
   * @param token the cluster's server token, if this machine has it
   */
  boolean hasForeignData(Optional<String> token) throws IOException {
    if (!Files.exists(DATA.resolve("db")) || conf().startsWith(K3sConf.HEAD)) {
      return false;
    }
    Path file = DATA.resolve("token");
    String stored = Files.exists(file) ? HostFile.read(file).strip() : "";
    return token.filter(stored::endsWith).isEmpty();
  }

  /** A restore needs this token, and a server that stands by runs with the agents' token. */
  void saveServerToken(String token) throws IOException {
    HostFile.directory(CONFIG.getParent(), "rwxr-xr-x", null);
    HostFile.write(SERVER_TOKEN, token + "\n", HostFile.SECRET);
  }

  void deleteServerToken() throws IOException {
    Files.deleteIfExists(SERVER_TOKEN);
  }

  /** K3s prefers data on its disk to its options, so a former server's must be out of the way. */
  void setDataAside() throws IOException {
    if (Files.exists(DATA)) {
      Files.move(DATA, DATA.resolveSibling("server.until-" + Instant.now().getEpochSecond()));
    }
  }

  /** K3s leaves a tombstone when its member of etcd has been removed. */
  boolean isEtcdMember() {
    return hasEtcd() && !Files.exists(DATA.resolve("db/etcd/tombstone"));
  }

  /** Its config.yaml; empty if there is none. */
  String conf() throws IOException {
    return Files.exists(CONFIG) ? HostFile.read(CONFIG) : "";
  }

  void configure(K3sInstance wanted, String conf) throws IOException {
    Path copy = CONFIG.resolveSibling("config.yaml.before-agent");
    if (!conf().isEmpty() && !conf().startsWith(K3sConf.HEAD) && !Files.exists(copy)) {
      Files.copy(CONFIG, copy);
    }
    HostFile.write(CONFIG, conf, HostFile.SECRET);
    HostFile.write(runningFile, wanted.text(), HostFile.SECRET);
  }

  /** Fails if {@link #start} would fail for lack of disk space. */
  void requireRoom(K3sInstance wanted) throws IOException {
    HostFile.directory(CONFIG.getParent(), "rwxr-xr-x", null);
    HostFile.requireRoom(CONFIG.getParent());
    HostFile.requireRoom(paths.state());
    HostFile.requireRoom(paths.run());
    if (SystemdUnit.isInCharge()
        && !HostFile.has(UNIT, wanted.unit().getBytes(StandardCharsets.UTF_8))) {
      SystemdUnit.requireRoomToReload();
    }
  }

  /** Starts it, and does not wait until it is ready. */
  void start(K3sInstance wanted, String conf, String token, String agentToken) throws IOException {
    HostFile.directory(CONFIG.getParent(), "rwxr-xr-x", null);
    if (wanted.isServer()) {
      Files.deleteIfExists(PASSWORDS);
      HostFile.write(Path.of(K3sConf.AGENT_TOKEN_FILE), agentToken + "\n", HostFile.SECRET);
    }
    HostFile.write(Path.of(K3sConf.TOKEN_FILE), token + "\n", HostFile.SECRET);
    configure(wanted, conf);
    if (SystemdUnit.isInCharge()) {
      // the installer of K3s leaves a unit that would run a second one
      SystemdUnit installers = new SystemdUnit("k3s-agent");
      installers.disable();
      if (installers.isRunning()) {
        installers.stop();
      }
    }
    daemon(wanted).start();
  }

  /** Starts it as it was configured, unless it runs. */
  void resume(K3sInstance last) throws IOException {
    if (!isRunning(last)) {
      Files.deleteIfExists(PASSWORDS);
      daemon(last).start();
    }
  }

  void stop(K3sInstance running) throws IOException {
    daemon(running).stop();
  }

  /** It is stopped, and stays so after a reboot. */
  void forget() throws IOException {
    if (SystemdUnit.isInCharge()) {
      new SystemdUnit("k3s").disable();
    }
    Files.deleteIfExists(runningFile);
  }

  private Daemon daemon(K3sInstance running) throws IOException {
    if (SystemdUnit.isInCharge()) {
      if (HostFile.write(UNIT, running.unit(), HostFile.PUBLIC)) {
        SystemdUnit.reloadUnits();
      }
      return new SystemdUnit("k3s");
    }
    return new PidFileDaemon(
        "k3s",
        List.of(running.program(), running.mode()),
        Map.of(),
        paths.run().resolve("k3s.pid"),
        false,
        paths.log().resolve("k3s.log"));
  }
}
