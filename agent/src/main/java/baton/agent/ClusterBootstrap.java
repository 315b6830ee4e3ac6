package baton.agent;

import baton.agent.group.Endpoint;
import baton.agent.group.Roster;
import baton.agent.host.Daemon;
import baton.agent.host.HostFacts;
import baton.agent.host.HostFile;
import baton.agent.host.HostPaths;
import baton.agent.munge.MungeReconciler;
import baton.agent.slurm.ConfReconciler;
import baton.agent.slurm.ControllerReconciler;
import baton.agent.slurm.SlurmFiles;
import baton.agent.slurm.SlurmctldGuard;
import baton.controller.host.StartRefused;
import baton.controller.model.collection.SortedTable;
import baton.controller.model.machine.ConfSource;
import baton.controller.model.machine.Machine;
import baton.controller.model.machine.MachineName;
import baton.controller.model.machine.MachineRole;
import baton.controller.model.machine.MachineRoles;
import baton.controller.model.machine.MachineSettings;
import baton.controller.replication.control.ControlField;
import baton.controller.replication.control.GroupClient;
import baton.controller.startup.MungeTrust;
import java.io.IOException;
import java.net.BindException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Sets up a new cluster's first machine: munge, a one-node slurm.conf and a controller. */
public final class ClusterBootstrap {
  private static final int SLURMCTLD_PORT = 6817;
  private static final int TRIES = 120;
  private static final long PAUSE_MILLIS = 500;

  private final AgentOptions options;
  private final Consumer<String> say;

  /**
   * @param say told what is done
   */
  public ClusterBootstrap(AgentOptions options, Consumer<String> say) {
    this.options = options;
    this.say = say;
  }

  /**
   * Whether a controller of the site is here already, or its data. One that was begun here and came
   * to no end is none: it is gone on with.
   */
  public static boolean hasController(Path data) throws IOException {
    return Files.exists(data.resolve("member"))
        && !ConfReconciler.isGenerated(HostPaths.SLURM_CONF);
  }

  /**
   * Starts a controller here that runs a cluster of this machine alone.
   *
   * @param settings the cluster's name, its mesh, and lines of the site
   * @return where its control endpoint is
   */
  public String begin(MachineSettings settings)
      throws AgentRefused, IOException, InterruptedException {
    String host = HostFacts.name();
    if (!MachineName.isLegal(host)) {
      throw new AgentRefused("this machine needs a host name: hostnamectl set-hostname NAME");
    }
    String address =
        options
            .endpoint()
            .or(ClusterBootstrap::ownAddress)
            .orElseThrow(() ->
                new AgentRefused("cannot find this machine's network address: specify --endpoint"));
    requireNoCluster(host);
    MungeReconciler.begin(options.paths());
    say.accept("munge is running");
    writeConf(settings, host, address);
    SlurmctldGuard.shutOut();
    String control = Endpoint.of(address, ControllerReconciler.PORT);
    ControllerReconciler.writeConf(
        options.paths(), host, host + "=" + control, ControllerReconciler.installedSlurm());
    Daemon controller = ControllerReconciler.daemon(options.paths(), options.baton());
    if (!controller.isRunning()) {
      controller.start();
    }
    awaitLeader(control, controller);
    say.accept("the controller is running");
    return control;
  }

  /** A slurm.conf of this machine alone would end the jobs of all others. */
  private static void requireNoCluster(String host) throws AgentRefused, IOException {
    if (SlurmctldGuard.isRunning()) {
      throw new AgentRefused(
          "slurmctld runs here. To keep its cluster: baton takeover, then baton agent found. To start"
              + " a new one: systemctl disable --now slurmctld");
    }
    boolean isGenerated = ConfReconciler.isGenerated(HostPaths.SLURM_CONF);
    if (!isGenerated && (isInUse(SLURMCTLD_PORT) || isInUse(ControllerReconciler.PORT))) {
      throw new AgentRefused(
          "a controller listens here, and a new cluster would kill its jobs. To keep its"
              + " cluster, set its data directory in "
              + HostPaths.BATON_CONF
              + ". To start a new one, stop it");
    }
    boolean hasOthers =
        isGenerated
            && HostFile.read(HostPaths.SLURM_CONF)
                .lines()
                .anyMatch(line ->
                    line.matches("NodeName=\\S+ NodeAddr=.*")
                        && !line.startsWith("NodeName=" + host + " "));
    if (hasOthers) {
      throw new AgentRefused(
          HostPaths.SLURM_CONF
              + " belongs to a cluster with other machines, whose jobs would be killed. To"
              + " recover it, run baton restore on one of them. To start a new cluster, remove"
              + " the file");
    }
  }

  private static boolean isInUse(int port) throws IOException {
    try {
      new ServerSocket(port).close();
      return false;
    } catch (BindException taken) {
      return true;
    }
  }

  private static Optional<String> ownAddress() {
    try {
      return HostFacts.address();
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** A node comes in with the agent: until then the configuration has none. */
  private void writeConf(MachineSettings settings, String host, String address) throws IOException {
    MachineName name = MachineName.of(host);
    Machine own =
        Machine.builder()
            .name(name)
            .host(1)
            .endpoint(address)
            .roles(MachineRoles.of(MachineRole.CONTROLLER, MachineRole.NODE))
            .facts(HostFacts.processors().orElse(null))
            .build();
    // the mesh comes with the agent: the controller would look for others there in vain
    MachineSettings all = settings.toBuilder().source(ConfSource.GROUP).mesh(null).build();
    Roster roster =
        new Roster(
            name,
            all,
            SortedTable.<MachineName, Machine>empty().with(name, own),
            0,
            true,
            host,
            List.of(),
            false,
            List.of());
    Map<String, String> files = SlurmFiles.of(roster);
    ConfReconciler.check(files, options.paths(), ControllerReconciler.installedSlurm());
    ConfReconciler.write(files, HostPaths.SLURM_CONF.getParent());
  }

  private void awaitLeader(String control, Daemon controller)
      throws IOException, InterruptedException {
    for (int i = 0; i < TRIES; i++) {
      if (!controller.isRunning()) {
        break;
      }
      try (MungeTrust trust = MungeTrust.of(HostPaths.SLURM_CONF)) {
        Map<String, String> status =
            GroupClient.ask(
                List.of(control), Map.of(ControlField.OPERATION, ControlField.STATUS), trust);
        if (!status.getOrDefault("leader", "").isEmpty()) {
          return;
        }
      } catch (IOException starting) {
        Thread.sleep(PAUSE_MILLIS);
      } catch (StartRefused refused) {
        throw new IOException(String.join("; ", refused.lines()), refused);
      }
    }
    throw new IOException(
        "the controller failed to start: see "
            + options.paths().log().resolve("controller.log")
            + " or journalctl -u baton");
  }
}
