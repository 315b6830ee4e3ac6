package baton.agent.slurm;

import baton.agent.group.Roster;
import baton.agent.host.Daemon;
import baton.agent.host.HostFacts;
import baton.agent.host.HostFile;
import baton.agent.host.HostPaths;
import baton.agent.host.PidFileDaemon;
import baton.agent.host.SystemdUnit;
import baton.agent.reconcile.Checks;
import baton.agent.reconcile.Reconciler;
import baton.controller.machine.HardwareFacts;
import baton.controller.machine.MachineWire;
import baton.controller.model.machine.ConfSource;
import baton.controller.model.machine.Machine;
import baton.controller.model.machine.MachineCheck;
import baton.controller.model.machine.MachineName;
import baton.controller.model.machine.MachineRole;
import baton.controller.model.machine.MeshRange;
import baton.controller.process.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Keeps slurmd running on nodes. In configless mode, slurmd fetches slurm.conf from the
 * controllers.
 */
public final class SlurmdReconciler implements Reconciler {
  private static final Duration LONGEST_SCRIPT = Duration.ofMinutes(30);
  private static final Duration WAKE_DRIVER_EVERY = Duration.ofMinutes(1);

  private final HostPaths paths;
  private final SlurmdReloads reloads = new SlurmdReloads();
  private final Supplier<String> confDigest;

  /** Empty until a controller has told it. */
  private String port = "";

  /** What slurmd has read. In memory too, or a full disk would restart it in every round. */
  private List<String> loaded = List.of();

  private long wokeDriverAtNanos = System.nanoTime() - WAKE_DRIVER_EVERY.toNanos();

  /**
   * @param confDigest which slurm.conf is in place: with another one slurmd reads it again
   */
  public SlurmdReconciler(HostPaths paths, Supplier<String> confDigest) {
    this.paths = paths;
    this.confDigest = confDigest;
  }

  @Override
  public String name() {
    return "slurmd";
  }

  /** Takes SlurmctldPort as a controller has told it. */
  public void controllersListenAt(String told) {
    port = told.matches("[1-9][0-9]{0,4}") ? told : port;
  }

  @Override
  public List<MachineCheck> keep(Roster roster) throws IOException {
    ConfSource source = roster.settings().source();
    if (!roster.has(MachineRole.NODE) || source == ConfSource.UNCHANGED) {
      return List.of();
    }
    boolean isFromControllers =
        source == ConfSource.CONTROLLERS && !roster.has(MachineRole.CONTROLLER);
    if (isFromControllers && port.isEmpty()) {
      return List.of(Checks.warning(name(), "waiting for a controller", null));
    }
    Daemon slurmd = daemon(isFromControllers ? servers(roster) : "");
    if (source == ConfSource.SITE) {
      return List.of(look(slurmd));
    }
    if (source == ConfSource.GROUP && !isNamed(roster)) {
      return List.of(Checks.warning(name(), "slurm.conf does not have this node yet", null));
    }
    Optional<MachineCheck> obstacle =
        source == ConfSource.GROUP ? obstacle(roster) : Optional.empty();
    if (obstacle.isPresent()) {
      return List.of(obstacle.get());
    }
    Optional<MachineCheck> unsettled = keepCurrent(slurmd, roster.self());
    if (unsettled.isPresent()) {
      return List.of(unsettled.get());
    }
    if (isFromControllers
        && slurmd.isRunning()
        && ConfReconciler.isGenerated(HostPaths.SLURM_CONF)) {
      // Not done here: without enable_configless, slurmd would not come back, and jobs would end.
      return List.of(
          Checks.warning(
              name(),
              "the agent's old slurm.conf overrides the one from the controllers",
              "remove " + HostPaths.SLURM_CONF + ", and restart slurmd"));
    }
    return List.of(look(slurmd));
  }

  /** What slurmd would die of at a start or a reload. One that runs is left alone meanwhile. */
  private Optional<MachineCheck> obstacle(Roster roster) throws IOException {
    String host = HostFacts.name();
    if (!host.equals(roster.self().value())) {
      return Optional.of(
          Checks.failed(
              name(),
              "the host name has changed to " + host,
              "change it back, or: baton agent remove "
                  + roster.self()
                  + "; baton agent add "
                  + host));
    }
    if (HardwareFacts.lacksGpus(roster.own().orElseThrow(), HostFacts.gpus().orElse(null))) {
      wakeDriver();
      return Optional.of(Checks.warning(name(), "waiting for the GPUs' device files", null));
    }
    return Optional.empty();
  }

  /**
   * NVIDIA's device files are made by the first program that needs them. The agent may make none.
   */
  private void wakeDriver() throws IOException {
    if (System.nanoTime() - wokeDriverAtNanos >= WAKE_DRIVER_EVERY.toNanos()
        && SystemdUnit.isInCharge()
        && Programs.isThere("nvidia-smi")) {
      wokeDriverAtNanos = System.nanoTime();
      Programs.run(
          "systemd-run", "--no-block", "--collect", "--unit=baton-nvidia-smi", "nvidia-smi", "-L");
    }
  }

  /**
   * What slurmd has read is kept on disk: systemd starts it before the agent has the new files.
   *
   * @return a warning if the reload must wait, or if slurmd has just started and may exit again
   */
  private Optional<MachineCheck> keepCurrent(Daemon slurmd, MachineName self) throws IOException {
    Path file = paths.state().resolve("slurmd");
    if (loaded.isEmpty() && Files.exists(file)) {
      loaded = HostFile.readLines(file);
    }
    String digest = confDigest.get();
    boolean isRunning = slurmd.isRunning();
    boolean isCurrent =
        digest.isEmpty()
            || (loaded.contains(digest)
                && !reloads.wasLost(pid -> ProcessHandle.of(pid).isPresent()));
    if (isRunning ? isCurrent : reloads.maySoonRun(System.nanoTime())) {
      reloads.cancelWait();
      return Optional.empty();
    }
    if (isRunning
        && ((isCompleting(self) && reloads.keepWaiting(System.nanoTime())) || runsScript(slurmd))) {
      return Optional.of(
          Checks.warning(
              MachineWire.RELOAD_CHECK, "will reload once no job is starting or ending", null));
    }
    String atStart =
        digest.isEmpty() ? "" : SlurmdSetup.readAtStart(HostFile.read(HostPaths.SLURM_CONF), self);
    boolean isReload = isRunning && loaded.contains(atStart);
    if (!isRunning) {
      HostFile.directory(Path.of("/var/log/slurm"), "rwxr-xr-x", "slurm");
      HostFile.directory(Path.of("/var/lib/slurm/slurmd"), "rwxr-xr-x", null);
      slurmd.start();
      reloads.started();
    } else if (isReload) {
      slurmd.process().ifPresent(process -> reloads.signalled(process.pid(), System.nanoTime()));
      slurmd.reload();
    } else {
      slurmd.restart();
      reloads.started();
    }
    loaded = List.of(digest, atStart);
    HostFile.write(file, digest + "\n" + atStart + "\n", HostFile.SECRET);
    return isReload
        ? Optional.empty()
        : Optional.of(
            Checks.warning(name(), "has just been started", "if this persists, check its log"));
  }

  /**
   * A restart abandons launches that wait for their prolog, and from 23.11 so does a reload. Only
   * scripts stay children of slurmd, since slurmstepd detaches. A zombie has no command line.
   */
  private static boolean runsScript(Daemon slurmd) throws IOException {
    Instant hungSince = Instant.now().minus(LONGEST_SCRIPT);
    return slurmd.process().stream()
        .flatMap(ProcessHandle::children)
        .map(ProcessHandle::info)
        .anyMatch(child ->
            child.commandLine().isPresent()
                && child.startInstant().filter(hungSince::isAfter).isEmpty());
  }

  /**
   * A reloading slurmd waits for the jobs that it is terminating, and launches no step meanwhile.
   */
  private static boolean isCompleting(MachineName self) throws IOException {
    return Programs.run(
            "timeout", "3", "sinfo", "-ah", "-n", self.value(), "-O", "StateComplete:200")
        .output()
        .contains("completing");
  }

  private MachineCheck look(Daemon slurmd) throws IOException {
    return slurmd.isRunning()
        ? Checks.good(name(), "runs")
        : Checks.failed(name(), "is not running", "check its log, then start it");
  }

  /** slurmd refuses to start on a machine that slurm.conf does not name. */
  private static boolean isNamed(Roster roster) throws IOException {
    return Files.exists(HostPaths.SLURM_CONF)
        && HostFile.read(HostPaths.SLURM_CONF).contains("NodeName=" + roster.self() + " ");
  }

  private String servers(Roster roster) {
    List<String> servers = new ArrayList<>();
    for (Machine controller : roster.with(MachineRole.CONTROLLER)) {
      servers.add(MeshRange.address(roster.settings(), controller) + ":" + port);
    }
    return String.join(",", servers);
  }

  private Daemon daemon(String servers) throws IOException {
    if (SystemdUnit.isInCharge()) {
      SystemdUnit unit = new SystemdUnit("slurmd");
      unit.keepDropIn(
          servers.isEmpty()
              ? ""
              : SlurmdSetup.dropIn(
                  Programs.require("systemctl", "cat", "slurmd"),
                  unit.dropIn().toString(),
                  servers));
      return unit;
    }
    List<String> command = new ArrayList<>(List.of("slurmd"));
    if (!servers.isEmpty()) {
      command.addAll(List.of("--conf-server", servers));
    }
    return new PidFileDaemon(
        name(), command, Map.of(), Path.of("/run/slurmd.pid"), true, paths.log().resolve("slurmd"));
  }
}
