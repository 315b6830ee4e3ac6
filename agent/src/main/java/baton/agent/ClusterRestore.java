package baton.agent;

import baton.agent.group.AgentIdentity;
import baton.agent.group.Endpoint;
import baton.agent.group.LostGroups;
import baton.agent.group.Roster;
import baton.agent.group.RosterFile;
import baton.agent.host.HostPaths;
import baton.agent.munge.MungeReconciler;
import baton.agent.slurm.ConfReconciler;
import baton.agent.slurm.ControllerReconciler;
import baton.controller.machine.RestoredMachines;
import baton.controller.model.ClusterState;
import baton.controller.model.machine.ConfSource;
import baton.controller.model.machine.K3sSettings;
import baton.controller.model.machine.Machine;
import baton.controller.model.machine.MachineOrders;
import baton.controller.model.machine.MachineRole;
import baton.controller.model.machine.MachineSettings;
import baton.controller.model.machine.Machines;
import baton.controller.replication.control.ControlClient;
import baton.controller.replication.identity.MemberIdentity;
import baton.controller.replication.identity.MemberName;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import javax.net.ssl.SSLSocket;

/**
 * Makes a surviving machine the first controller of a restored cluster (ADR 0063). Jobs come from
 * the backup. Machines and keys come from this machine, which knows them as they are now.
 */
public final class ClusterRestore {
  private static final Duration ANSWER_WITHIN = Duration.ofSeconds(3);

  private final Path state;
  private final AgentIdentity identity;
  private final MemberIdentity member;
  private final Machines machines;

  private ClusterRestore(
      Path state, AgentIdentity identity, MemberIdentity member, Machines machines) {
    this.state = state;
    this.identity = identity;
    this.member = member;
    this.machines = machines;
  }

  /** Whether that is the data directory of the controller on a machine with an agent. */
  public static boolean isFor(Path data, HostPaths paths) throws IOException {
    return data.toAbsolutePath().normalize().equals(paths.data())
        && AgentIdentity.load(paths.state()).isPresent();
  }

  /**
   * Prepares it, and changes nothing.
   *
   * @throws AgentRefused if a controller is left, or this machine knows too little
   */
  public static ClusterRestore of(AgentOptions options, ClusterState backup)
      throws AgentRefused, IOException {
    Path state = options.paths().state();
    AgentIdentity identity = AgentIdentity.load(state).orElseThrow();
    Roster roster = RosterFile.load(state, identity.name());
    Machine own = usable(roster, backup);
    for (String address : identity.controllers()) {
      if (answers(address)) {
        throw new AgentRefused(
            "a controller answers at "
                + address
                + ". If baton status shows a group, its state is newer than any backup. If it has no"
                + " data, stop it and the agent on its host, and restore again");
      }
    }
    String id = own.name().value();
    MemberIdentity member =
        MemberIdentity.found(
                UUID.randomUUID(),
                MemberName.next(id),
                Map.of(id, Endpoint.of(own.endpoint(), ControllerReconciler.PORT)),
                Instant.now())
            .asAdmitted();
    Machine controller =
        Machines.isController(own)
            ? own
            : own.toBuilder()
                .roles(own.roles().with(MachineRole.CONTROLLER))
                .controllerSince(Instant.now())
                .build();
    Machines machines =
        RestoredMachines.of(
            RestoredMachines.withSiteLines(
                roster.settings(), roster.machines().values(), backup.machines()),
            roster.machines().values().stream()
                .map(one -> one.equals(own) ? controller : fenced(one))
                .toList(),
            MungeReconciler.keysInPlace(options.paths(), roster.settings().mungeKeys()),
            member.authorityKey().orElseThrow());
    return new ClusterRestore(state, identity, member, machines);
  }

  /** A former controller's machine is off the mesh until its agent reports to the new group. */
  private static Machine fenced(Machine machine) {
    return machine.roles().has(MachineRole.CONTROLLER)
        ? machine.toBuilder().meshKey(null).nextMeshKey(null).build()
        : machine;
  }

  private static Machine usable(Roster roster, ClusterState backup) throws AgentRefused {
    Machine own = roster.own().orElse(null);
    MachineSettings then = backup.machines().settings();
    boolean isBehind =
        own != null
            && then.version() > roster.knows()
            && backup
                .machines()
                .get(own.name())
                .filter(old -> own.sealing().equals(old.sealing()))
                .isPresent();
    if (own == null || isBehind) {
      throw new AgentRefused(
          "this machine has missed changes to the cluster. Restore on one that was up until the"
              + " controllers were lost");
    }
    if (own.endpoint() == null) {
      throw new AgentRefused(
          "other machines cannot reach this one. Restore on one that is not behind address translation");
    }
    if (RestoredMachines.replacesSiteConf(
        roster.settings(), roster.machines().values(), backup.machines())) {
      throw new AgentRefused(
          "the backup's cluster used your own slurm.conf, but these agents generate one. On each"
              + " machine, stop baton-agent, delete /var/lib/baton-agent and put slurm.conf back."
              + " Then restore, and run baton agent found last");
    }
    String cluster = roster.settings().clusterName();
    if (then.clusterName() != null && !then.clusterName().equals(cluster)) {
      throw new AgentRefused(
          "the backup is from cluster "
              + then.clusterName()
              + ", but this machine belongs to "
              + cluster);
    }
    return own;
  }

  private static boolean answers(String address) {
    try (SSLSocket socket = ControlClient.connect(address, Optional.empty(), ANSWER_WITHIN)) {
      return socket.isConnected();
    } catch (SocketTimeoutException slow) {
      return true;
    } catch (IOException gone) {
      return false;
    }
  }

  /** The only member of the new group. */
  public MemberIdentity member() {
    return member;
  }

  /** What takes the place of the backup's machines. */
  public Machines machines() {
    return machines;
  }

  /** Whether the agents run the controllers; else the site does. */
  public boolean startsController() {
    return machines.settings().source() == ConfSource.GROUP;
  }

  private Roster roster() {
    return Roster.of(identity.name())
        .with(
            MachineOrders.builder()
                .settings(machines.settings().toBuilder().secrets(List.of()).build())
                .machines(machines.members())
                .members(machines.members().size())
                .build());
  }

  /** Writes the controller's configuration. The agent must be stopped. */
  public void configure(HostPaths paths, String slurmVersion) throws IOException {
    if (startsController()) {
      new ConfReconciler(paths, () -> List.of(member.address())).restore(roster(), slurmVersion);
      ControllerReconciler.writeConf(
          paths, member.id(), member.id() + "=" + member.address(), slurmVersion);
    }
  }

  /** The data directory is complete: lets this machine's agent know the new group. */
  public void finish() throws IOException {
    LostGroups lost = new LostGroups(state);
    lost.add(identity.authority());
    lost.save();
    RosterFile.save(state, roster());
    identity.told(member.authority().known(), List.of(member.address())).save(state);
  }

  /** What is left for the administrator to do. */
  public Optional<String> advice() {
    K3sSettings k3s = machines.settings().k3s();
    return k3s.version() == null
        ? Optional.empty()
        : Optional.of(
            "K3s keeps running, but the controllers lack its secrets. On a k3s-server, run:"
                + " baton agent set --k3s-token-file /etc/rancher/k3s/server-token"
                + (k3s.datastore() > 0 ? " --k3s-datastore-file FILE" : ""));
  }
}
