package baton.agent.slurm;

import baton.agent.group.Endpoint;
import baton.agent.group.LostGroups;
import baton.agent.group.Roster;
import baton.agent.host.Daemon;
import baton.agent.host.HostFile;
import baton.agent.host.HostPaths;
import baton.agent.host.PidFileDaemon;
import baton.agent.host.SystemdUnit;
import baton.agent.reconcile.Checks;
import baton.agent.reconcile.Reconciler;
import baton.controller.host.StartRefused;
import baton.controller.model.machine.ConfSource;
import baton.controller.model.machine.MachineCheck;
import baton.controller.model.machine.MachineRole;
import baton.controller.process.Programs;
import baton.controller.replication.control.ControlField;
import baton.controller.replication.control.GroupClient;
import baton.controller.replication.identity.MemberIdentity;
import baton.controller.replication.identity.PeerAddress;
import baton.controller.replication.storage.DamagedDataException;
import baton.controller.startup.ControllerOptions;
import baton.controller.startup.MungeTrust;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.Supplier;

/**
 * Keeps a controller running on machines with that role, and makes the leader reload slurm.conf
 * when it changes.
 */
public final class ControllerReconciler implements Reconciler {
  public static final int PORT = 6900;

  private static final String HTTP = "127.0.0.1:8080";
  private static final Duration RELOAD_RETRY = Duration.ofSeconds(15);
  private static final Duration RELOAD_OVERDUE = Duration.ofMinutes(2);
  private static final String HEAD = "# Written by Baton's agent.";
  private static final int READY_MILLIS = 3000;

  private final HostPaths paths;
  private final List<String> baton;
  private final Supplier<String> confDigest;
  private final Supplier<List<String>> controllers;
  private final LostGroups lost;
  private String read;
  private String lastReloaded = "";
  private long lastReloadNanos;
  private long lastCurrentNanos = System.nanoTime();

  /** The name of the member here that the group has removed; empty for none. */
  private String removed = "";

  /**
   * @param baton how the baton command is run
   * @param confDigest which slurm.conf is in place
   * @param controllers where the control endpoint of those is that run
   */
  public ControllerReconciler(
      HostPaths paths,
      List<String> baton,
      Supplier<String> confDigest,
      Supplier<List<String>> controllers,
      LostGroups lost) {
    this.paths = paths;
    this.lost = lost;
    this.baton = List.copyOf(baton);
    this.confDigest = confDigest;
    this.controllers = controllers;
  }

  @Override
  public String name() {
    return "controller";
  }

  /**
   * The slurm.conf that the controller here was told to read, while it leads; else null. Only
   * controllers of earlier versions use it.
   */
  public String confInForce() {
    return read;
  }

  @Override
  public List<MachineCheck> keep(Roster roster) throws IOException {
    read = null;
    Path memberFile = paths.data().resolve(MemberIdentity.FILE);
    // where slurm.conf is the site's, so are the controllers
    boolean isOurs = roster.settings().source() == ConfSource.GROUP;
    // but one that the agent has set up would still found an empty cluster
    boolean isGuarded = isOurs || hasWrittenConf();
    Path mayJoin = paths.run().resolve("controller-may-join");
    if (SystemdUnit.isInCharge()) {
      new SystemdUnit("baton").keepDropIn(isGuarded ? conditions(memberFile, mayJoin) : "");
    }
    if (Files.exists(memberFile)) {
      Files.deleteIfExists(mayJoin);
    }
    Optional<MemberIdentity> member = member();
    if (member.isPresent() && lost.contains(member.get().authority().known())) {
      retire();
      return List.of(
          Checks.failed(
              name(), "is stopped: its data is from before a restore", "empty " + paths.data()));
    }
    if (isOurs && member.isPresent() && isRemoved(member.get(), roster)) {
      retire();
      return roster.has(MachineRole.CONTROLLER)
          ? List.of(
              Checks.failed(
                  name(),
                  "is stopped: it was removed from the group",
                  "remove its controller role (baton agent roles), or empty "
                      + paths.data()
                      + " to let it join again"))
          : List.of();
    }
    if (!roster.has(MachineRole.CONTROLLER)
        || !(isOurs || (isGuarded && !Files.exists(memberFile)))) {
      return List.of();
    }
    if (member.isPresent() && hasLostAddress(member.get())) {
      return List.of(
          Checks.failed(
              name(),
              "this machine no longer has the controller's address " + member.get().address(),
              "restore that address, or run baton cluster remove "
                  + member.get().id()
                  + " on another controller"));
    }
    return run(roster, memberFile, mayJoin);
  }

  /** A large cluster needs more than one round for a reload. */
  private void reload(Daemon controller, String digest) throws IOException {
    long now = System.nanoTime();
    if (!digest.equals(lastReloaded) || now - lastReloadNanos > RELOAD_RETRY.toNanos()) {
      controller.reload();
      lastReloaded = digest;
      lastReloadNanos = now;
    }
  }

  private List<MachineCheck> run(Roster roster, Path memberFile, Path mayJoin) throws IOException {
    Daemon controller = daemon(paths, baton);
    if (!controller.isRunning()) {
      if (!Files.exists(HostPaths.SLURM_CONF)) {
        return List.of(Checks.warning(name(), "waiting for slurm.conf", null));
      }
      if (!Files.exists(memberFile)) {
        if (roster.leader().isEmpty()) {
          return List.of(
              Checks.failed(
                  name(),
                  "has no data, and no other controller answers",
                  "if all controllers are lost, run baton restore FILE --data " + paths.data()));
        }
        prepare(roster);
        HostFile.write(mayJoin, "", HostFile.SECRET);
      }
      controller.start();
    } else {
      renewInvitation(roster);
    }
    boolean leads =
        roster.leader().equals(member().map(MemberIdentity::id).orElse(roster.self().value()));
    String digest = confDigest.get();
    boolean isOutdated = !digest.isEmpty() && !digest.equals(roster.settings().confInForce());
    if (leads && isOutdated && member().filter(ControllerReconciler::isListening).isPresent()) {
      reload(controller, digest);
      read = digest;
    }
    if (!isOutdated || roster.leader().isEmpty()) {
      lastCurrentNanos = System.nanoTime();
    } else if (System.nanoTime() - lastCurrentNanos > RELOAD_OVERDUE.toNanos()) {
      return List.of(
          Checks.warning(
              name(),
              "this machine's slurm.conf is not the active one",
              "check the agent, its version and the controller's log on " + roster.leader()));
    }
    return List.of(
        isReady()
            ? Checks.good(name(), leads ? "leads" : "follows")
            : Checks.warning(
                name(), "is not ready", "it may be starting; see baton status, and its log"));
  }

  /**
   * A controller that has lost its data must not found an empty cluster at boot: jobs would end.
   */
  private String conditions(Path memberFile, Path mayJoin) {
    return """
    # Written by Baton's agent: without data, a controller starts only to join the others.
    [Unit]
    ConditionPathExists=|%s
    ConditionPathExists=|%s
    ConditionPathExists=|!%s
    """
        .formatted(memberFile, mayJoin, paths.state().resolve("identity"));
  }

  /**
   * Where the administrator has its figures served elsewhere, that it runs is all that is known.
   */
  private boolean isReady() throws IOException {
    if (!paths.settings().value("http").equals(Optional.of(HTTP))) {
      return true;
    }
    HttpURLConnection page =
        (HttpURLConnection) URI.create("http://" + HTTP + "/readyz").toURL().openConnection();
    page.setConnectTimeout(READY_MILLIS);
    page.setReadTimeout(READY_MILLIS);
    try {
      return page.getResponseCode() == HttpURLConnection.HTTP_OK;
    } catch (IOException starting) {
      return false;
    } finally {
      page.disconnect();
    }
  }

  private static String address(Roster roster) {
    return Endpoint.of(roster.own().orElseThrow().endpoint(), PORT);
  }

  private Map<String, String> invite(Roster roster, MungeTrust trust) throws IOException {
    return GroupClient.ask(
        controllers.get(),
        Map.of(
            ControlField.OPERATION,
            ControlField.ADD,
            ControlField.ID,
            roster.self().value(),
            ControlField.ADDRESS,
            address(roster)),
        trust);
  }

  /** Only the leader knows an invitation, so a failover during the join loses it. */
  private void renewInvitation(Roster roster) throws IOException {
    if (roster.leader().isEmpty()
        || member().filter(own -> own.admitted() || own.founder()).isPresent()) {
      return;
    }
    try (MungeTrust trust = MungeTrust.of(HostPaths.SLURM_CONF)) {
      // It is refused once the group has this member.
      var _ = invite(roster, trust);
    } catch (StartRefused refused) {
      throw new IOException(String.join("; ", refused.lines()), refused);
    }
  }

  /** One more controller: the others let it in, since it has the cluster's key for munge. */
  private void prepare(Roster roster) throws IOException {
    String own = roster.self().value();

    try (MungeTrust trust = MungeTrust.of(HostPaths.SLURM_CONF)) {
      Map<String, String> answer = invite(roster, trust);
      if (!ControlField.DONE.equals(answer.get(ControlField.OUTCOME))) {
        throw new IOException(
            "cannot add this controller to the group: " + answer.get(ControlField.WHY));
      }
      Map<String, String> members =
          GroupClient.ask(
              controllers.get(), Map.of(ControlField.OPERATION, ControlField.STATUS), trust);
      // after a handback, the StateSaveLocation may be that of a slurmctld which runs the cluster
      if ("active".equals(members.get("phase"))) {
        SlurmctldGuard.shutOut();
      }
      StringJoiner peers = new StringJoiner(",");
      for (int i = 0; members.containsKey("member." + i + ".id"); i++) {
        peers.add(
            members.get("member." + i + ".id") + "=" + members.get("member." + i + ".address"));
      }
      writeConf(
          paths,
          own,
          peers.add(own + "=" + address(roster)).toString(),
          versionOf(members.getOrDefault("release", ""), installedSlurm()));
    } catch (StartRefused refused) {
      throw new IOException(String.join("; ", refused.lines()), refused);
    }
  }

  /**
   * Writes what a controller is told, where an administrator has not.
   *
   * @param peers as of {@code --peers}
   * @param version the Slurm version to emulate
   */
  public static void writeConf(HostPaths paths, String id, String peers, String version)
      throws IOException {
    StringBuilder text = new StringBuilder(256);
    text.append(HEAD + " Each key is an option of `baton controller`.\ndata: ")
        .append(paths.data())
        .append("\nid: ")
        .append(id)
        .append("\npeers: ")
        .append(peers)
        .append("\nstandby: false\nhttp: " + HTTP + "\n");
    // of a release that Baton does not know, the controller chooses the nearest and says so
    if (ControllerOptions.releaseOf(version).isPresent()) {
      text.append("slurm-version: ").append(version).append('\n');
    }
    if (Files.exists(HostPaths.BATON_CONF)
        && !HostFile.read(HostPaths.BATON_CONF).contentEquals(text)) {
      // it may have settings of the site
      Files.copy(
          HostPaths.BATON_CONF,
          Path.of(HostPaths.BATON_CONF + ".old"),
          StandardCopyOption.REPLACE_EXISTING);
    }
    HostFile.write(HostPaths.BATON_CONF, text.toString(), HostFile.PUBLIC);
  }

  /** The version of this machine's slurmd; empty without one. */
  public static String installedSlurm() throws IOException {
    return Programs.isThere("slurmd")
        ? Programs.run("slurmd", "-V").output().strip().replaceFirst(".* ", "")
        : "";
  }

  /** A new controller must emulate the group's release, or slurmdbd may refuse it as the leader. */
  static String versionOf(String release, String installed) {
    return installed.startsWith(release) ? installed : release + ".0";
  }

  /** The controller of this machine. */
  public static Daemon daemon(HostPaths paths, List<String> baton) {
    if (SystemdUnit.isInCharge()) {
      return new SystemdUnit("baton");
    }
    List<String> command = new ArrayList<>(baton);
    command.add("controller");
    return new PidFileDaemon(
        "controller",
        command,
        Map.of("BATON_CONF", HostPaths.BATON_CONF.toString()),
        Path.of("/run/baton-controller.pid"),
        false,
        paths.log().resolve("controller.log"));
  }

  /**
   * Whether a controller with that data directory belongs to a cluster that exists already. It must
   * found no group then: an empty one would kill the jobs of all nodes.
   */
  public static boolean mayOnlyJoin(Path data, HostPaths paths) throws IOException {
    return data.normalize().equals(paths.data())
        && Files.exists(paths.state().resolve("identity"))
        && hasWrittenConf();
  }

  private static boolean hasWrittenConf() throws IOException {
    return Files.exists(HostPaths.BATON_CONF)
        && HostFile.read(HostPaths.BATON_CONF).startsWith(HEAD);
  }

  /**
   * SIGHUP kills a JVM that has just started. The controller handles it before it opens its port.
   */
  private static boolean isListening(MemberIdentity member) {
    try (Socket socket = new Socket()) {
      socket.connect(PeerAddress.resolve(member.address()), READY_MILLIS);
      return true;
    } catch (IOException starting) {
      return false;
    }
  }

  private static boolean hasLostAddress(MemberIdentity member) throws IOException {
    InetAddress address = PeerAddress.resolve(member.address()).getAddress();
    return address != null
        && !address.isLoopbackAddress()
        && NetworkInterface.getByInetAddress(address) == null;
  }

  private void retire() throws IOException {
    Daemon controller = daemon(paths, baton);
    controller.stop();
    if (controller instanceof SystemdUnit unit) {
      unit.disable();
    }
  }

  /** Only the leader's word counts, and it is asked only while the controller here is down. */
  private boolean isRemoved(MemberIdentity member, Roster roster) throws IOException {
    if (member.name().equals(removed)) {
      return true;
    }
    if (!member.admitted()
        || roster.leader().isEmpty()
        || roster.leader().equals(member.id())
        || daemon(paths, baton).isRunning()) {
      return false;
    }
    try (MungeTrust trust = MungeTrust.of(HostPaths.SLURM_CONF)) {
      Map<String, String> status =
          GroupClient.ask(
              controllers.get(), Map.of(ControlField.OPERATION, ControlField.STATUS), trust);
      if (roster.leader().equals(status.get("answered-by"))
          && roster.leader().equals(status.get("leader"))
          && !status.containsValue(member.name())) {
        removed = member.name();
      }
      return member.name().equals(removed);
    } catch (IOException | StartRefused unknown) {
      return false;
    }
  }

  private Optional<MemberIdentity> member() throws IOException {
    try {
      return MemberIdentity.load(paths.data());
    } catch (DamagedDataException damaged) {
      return Optional.empty(); // the controller deals with that
    }
  }
}
