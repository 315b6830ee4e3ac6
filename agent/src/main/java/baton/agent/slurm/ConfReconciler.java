package baton.agent.slurm;

import baton.agent.group.Roster;
import baton.agent.host.HostFile;
import baton.agent.host.HostPaths;
import baton.agent.reconcile.Checks;
import baton.agent.reconcile.Reconciler;
import baton.controller.conf.SlurmConf;
import baton.controller.conf.topology.TopologyFiles;
import baton.controller.host.StartRefused;
import baton.controller.model.machine.ConfSource;
import baton.controller.model.machine.MachineCheck;
import baton.controller.model.machine.MachineRole;
import baton.controller.model.machine.SiteFiles;
import baton.controller.process.Programs;
import baton.controller.snapshot.Digests;
import baton.controller.startup.ControllerOptions;
import baton.controller.startup.LoadedConfiguration;
import baton.controller.startup.SlurmVersion;
import baton.protocol.type.Release;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Writes slurm.conf and the files beside it if the agents manage them. New files must pass the
 * controller's validation before they replace the old ones.
 */
public final class ConfReconciler implements Reconciler {
  /** A retry cannot help until somebody changes the site's lines. */
  private static final class InvalidConf extends IOException {
    InvalidConf(String faults) {
      super("the new slurm.conf is invalid and was not applied: " + faults);
    }
  }

  private final HostPaths paths;
  private final Supplier<List<String>> endpoints;
  private String digest = "";
  private String digestOnDisk = "";
  private SlurmConf checked;
  private Optional<MachineCheck> unguarded = Optional.empty();

  /**
   * @param endpoints the controllers, as HOST:PORT
   */
  public ConfReconciler(HostPaths paths, Supplier<List<String>> endpoints) {
    this.endpoints = endpoints;
    this.paths = paths;
  }

  @Override
  public String name() {
    return "slurm.conf";
  }

  /** SHA-256 of the slurm.conf that is in place; empty while the group has none for it. */
  public String digest() {
    return digest;
  }

  /**
   * The same, also for an older text with new controllers. That may lack nodes, so it is for slurmd
   * alone.
   */
  public String digestOnDisk() {
    return digestOnDisk;
  }

  @Override
  public List<MachineCheck> keep(Roster roster) throws IOException {
    if (roster.settings().source() != ConfSource.GROUP) {
      digest = "";
      digestOnDisk = "";
      return List.of();
    }
    Map<String, String> files;
    try {
      files = SlurmFiles.of(roster);
    } catch (IllegalStateException nothingToWrite) {
      return List.of(
          Checks.failed(name(), nothingToWrite.getMessage(), "baton agent add NAME --roles ..."));
    }
    String next = Digests.sha256Hex(files.get("slurm.conf").getBytes(StandardCharsets.UTF_8));
    Optional<MachineCheck> hosts = keepHosts(roster);
    if (!next.equals(digest)) {
      // a leader must not load the outdated file, which may lack nodes that run jobs
      digest = "";
      // the first machines may be controllers alone, and a cluster without nodes does not start
      if (!SlurmFiles.hasNodes(roster) && Files.exists(HostPaths.SLURM_CONF)) {
        return List.of(Checks.good(name(), "unchanged until a machine has the role node"));
      }
      try {
        checked = check(files, paths, emulated(roster, paths));
        if (roster.has(MachineRole.NODE)) {
          requirePluginFiles(checked);
        }
      } catch (InvalidConf invalid) {
        updateControllers(files);
        String advice =
            "correct your lines, and run baton agent set --conf-lines FILE or set-file again";
        return List.of(Checks.failed(name(), invalid.getMessage(), advice));
      } catch (IOException unusable) {
        updateControllers(files);
        throw unusable;
      }
      unguarded = guard(roster);
    }
    // in every round, since slurmd cannot start from a damaged file
    write(files, HostPaths.SLURM_CONF.getParent());
    digest = next;
    digestOnDisk = next;
    if (unguarded.isPresent()) {
      unguarded = guard(roster);
    }
    return List.of(
        unguarded
            .or(() -> hosts)
            .orElse(Checks.good(name(), roster.machines().size() + " machines")));
  }

  /** Slurm does without the names, so a failure holds up no slurm.conf. */
  private Optional<MachineCheck> keepHosts(Roster roster) {
    try {
      HostsFile.write(Path.of("/etc/hosts"), SlurmFiles.hosts(roster, endpoints.get()));
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of(
          Checks.warning(name(), "cannot write /etc/hosts: " + e.getMessage(), null));
    }
  }

  /** slurmctld starts only on a SlurmctldHost. A failure is told, and holds up no slurm.conf. */
  private Optional<MachineCheck> guard(Roster roster) {
    try {
      if (roster.has(MachineRole.CONTROLLER)) {
        SlurmctldGuard.markIfEmpty(checked);
      }
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of(
          Checks.warning(
              name(),
              "cannot mark StateSaveLocation against slurmctld: " + e.getMessage(),
              "make it writable by root, and keep slurmctld disabled"));
    }
  }

  /**
   * Writes the files for a restored controller. Nobody can correct unusable lines without one.
   *
   * @param version the Slurm version that it will emulate
   */
  public void restore(Roster roster, String version) throws IOException {
    Map<String, String> files = SlurmFiles.of(roster);
    try {
      checked = check(files, paths, version);
    } catch (IOException unusable) {
      updateControllers(files);
      return;
    }
    write(files, HostPaths.SLURM_CONF.getParent());
  }

  /** While the site's lines are unusable, the old slurm.conf must still follow the controllers. */
  private void updateControllers(Map<String, String> files) throws IOException {
    if (isGenerated(HostPaths.SLURM_CONF)) {
      String old = HostFile.read(HostPaths.SLURM_CONF);
      String text = SlurmFiles.withControllersOf(files.get("slurm.conf"), old);
      HostFile.write(HostPaths.SLURM_CONF, text, HostFile.PUBLIC);
      digestOnDisk = Digests.sha256Hex(text.getBytes(StandardCharsets.UTF_8));
    }
  }

  /** Whether an agent wrote that file. A site's own file may be in any encoding. */
  public static boolean isGenerated(Path file) throws IOException {
    return Files.exists(file)
        && Files.readString(file, StandardCharsets.ISO_8859_1).startsWith(SlurmFiles.HEAD);
  }

  /** Puts files into a directory, each under its name. A file of the site is kept as a copy. */
  public static void write(Map<String, String> files, Path directory) throws IOException {
    for (Map.Entry<String, String> file : files.entrySet()) {
      Path path = directory.resolve(file.getKey());
      Path copy = directory.resolve(file.getKey() + ".before-agent");
      if (Files.exists(path) && !Files.exists(copy) && !isGenerated(path)) {
        Files.copy(path, copy);
      }
      HostFile.write(path, file.getValue(), HostFile.PUBLIC);
    }
    for (String name : SiteFiles.NAMES) {
      if (!files.containsKey(name) && isGenerated(directory.resolve(name))) {
        Files.delete(directory.resolve(name));
      }
    }
  }

  /** Writes the files as they would be in {@code installed}, with those that the site put there. */
  static void stage(Map<String, String> files, Path installed, Path trial) throws IOException {
    for (String name : SiteFiles.NAMES) {
      Files.deleteIfExists(trial.resolve(name));
      if (!files.containsKey(name) && !isGenerated(installed.resolve(name))) {
        Files.createSymbolicLink(trial.resolve(name), installed.resolve(name)); // may dangle
      }
    }
    write(files, trial);
  }

  /** A controller only warns of a plugin's missing file, but slurmd exits. */
  static void requirePluginFiles(SlurmConf conf) throws IOException {
    if (conf.topologies().stream().anyMatch(TopologyFiles::needsConf)) {
      require(conf, TopologyFiles.CONF);
    }
    if (conf.featureHelpers() != null) {
      require(conf, SiteFiles.HELPERS);
    }
  }

  private static void require(SlurmConf conf, String name) throws InvalidConf {
    if (!Files.exists(conf.file().resolveSibling(name))) {
      throw new InvalidConf(
          "slurmd needs " + name + "; run baton agent set-file " + name + " FILE");
    }
  }

  /**
   * The Slurm version that this machine's controller emulates; empty if nothing names one. A former
   * controller's files stay behind, and may name an earlier release.
   */
  static String emulated(Roster roster, HostPaths paths) throws IOException {
    if (!roster.has(MachineRole.CONTROLLER)) {
      return "";
    }
    Optional<String> set = paths.settings().value("slurm-version");
    return set.isPresent() ? set.get() : SlurmVersion.rememberedIn(paths.data()).orElse("");
  }

  /**
   * Validates the files in a directory of their own.
   *
   * @param emulated the Slurm version of this machine's controller; empty without one
   * @throws IOException if a controller or the installed Slurm would refuse them
   */
  public static SlurmConf check(Map<String, String> files, HostPaths paths, String emulated)
      throws IOException {
    Path trial = paths.run().resolve("conf");
    HostFile.directory(paths.run(), "rwx------", null);
    Files.createDirectories(trial);
    stage(files, HostPaths.SLURM_CONF.getParent(), trial);
    try {
      Path file = trial.resolve("slurm.conf");
      SlurmConf conf = read(file, emulated, ControllerReconciler.installedSlurm());
      LoadedConfiguration.requireMunge(conf);
      checkWithSlurm(file);
      return conf;
    } catch (StartRefused refused) {
      throw new InvalidConf(String.join("; ", refused.lines()));
    }
  }

  /**
   * Reads it as this machine's controller would. Other machines are not told the cluster's release,
   * and refuse only what no release from their slurmd's on allows.
   *
   * @param emulated the version of this machine's controller; empty without one
   * @param installed the version of this machine's slurmd; empty without one
   */
  static SlurmConf read(Path file, String emulated, String installed) throws StartRefused {
    Optional<Release> release = ControllerOptions.releaseOf(emulated);
    if (release.isPresent()) {
      return LoadedConfiguration.quietly(file, release.get());
    }
    Release unknown =
        installed.compareTo(Release.OLDEST.label()) < 0 ? Release.OLDEST : Release.NEWEST;
    return LoadedConfiguration.ofAnyRelease(
        file, ControllerOptions.releaseOf(installed).orElse(unknown));
  }

  /**
   * A controller only warns of an unknown key, but slurmd exits. This command contacts no daemon.
   */
  private static void checkWithSlurm(Path file) throws IOException {
    if (Programs.isThere("scontrol")) {
      Programs.Result parsed =
          Programs.run(
              Map.of("SLURM_CONF", file.toString()),
              List.of("scontrol", "show", "hostnames", "node"));
      if (!parsed.succeeded()) {
        throw new InvalidConf(parsed.line());
      }
    }
  }
}
