package baton.agent.k3s;

import baton.agent.group.Roster;
import baton.agent.host.HostPaths;
import baton.agent.reconcile.Checks;
import baton.agent.reconcile.Reconciler;
import baton.controller.clock.Pause;
import baton.controller.machine.MachineWire;
import baton.controller.machine.Secrets;
import baton.controller.model.machine.GroupSecret;
import baton.controller.model.machine.K3sSettings;
import baton.controller.model.machine.MachineCheck;
import baton.controller.model.machine.MachineRole;
import baton.protocol.type.Bytes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Keeps K3s running on machines with a K3s role, with the configured version and token. Upgrades
 * and etcd member restarts proceed one machine at a time. {@link #keep} blocks and is for one
 * thread; the other methods are thread-safe.
 */
public final class K3sReconciler implements Reconciler {

  private static final int REMOVAL_LOOKS = 100;
  private static final int LOOK_MILLIS = 200;
  private static final String SEE_LOG = "if this persists, see journalctl -u k3s";

  /** While another member restarts, etcd may elect a leader, and no server is ready. */
  private static final long ELECTION_NANOS = Duration.ofSeconds(30).toNanos();

  private final K3sService service;
  private final Supplier<String> meshDevice;
  private final KubeNodes nodes = new KubeNodes();
  private final Map<String, GroupSecret> secrets = new ConcurrentHashMap<>();
  private volatile List<GroupSecret> wants = List.of();
  private volatile List<String> podNodes = List.of();
  private volatile String version;
  private long memberAtNanos = System.nanoTime() - ELECTION_NANOS;

  /**
   * @param meshDevice the interface of the mesh
   */
  public K3sReconciler(HostPaths paths, Supplier<String> meshDevice) {
    this.service = new K3sService(paths);
    this.meshDevice = meshDevice;
  }

  @Override
  public String name() {
    return MachineWire.K3S_CHECK;
  }

  /** The secrets that it needs to go on. */
  public List<GroupSecret> wants() {
    return wants;
  }

  /** Takes a secret that came from the group. */
  public void take(String name, long generation, Bytes secret) {
    secrets.put(
        name, GroupSecret.builder().name(name).generation(generation).sealed(secret).build());
  }

  /** The version that runs; null for none. */
  public String version() {
    return version;
  }

  /** Machines that run pods, if the first server is here. */
  public List<String> podNodes() {
    return podNodes;
  }

  @Override
  public List<MachineCheck> keep(Roster roster) throws IOException {
    K3sSettings k3s = roster.settings().k3s();
    Optional<K3sInstance> last = service.last();
    boolean hasRole = roster.has(MachineRole.K3S_SERVER) || roster.has(MachineRole.K3S_AGENT);
    if (last.isPresent()
        && (!hasRole || (last.get().isServer() && !roster.has(MachineRole.K3S_SERVER)))) {
      leave(last.get(), roster);
      last = Optional.empty();
    }
    if (!roster.has(MachineRole.K3S_SERVER)) {
      secrets.remove(Secrets.K3S_TOKEN);
      service.deleteServerToken();
    }
    if (!hasRole
        || k3s.version() == null
        || k3s.server() == null
        || !roster.machines().contains(k3s.server())) {
      wants = List.of();
      return List.of();
    }
    wants = missing(k3s, roster);
    String device = meshDevice.get();
    if (!wants.isEmpty() || device.isEmpty()) {
      return List.of(
          Checks.warning(
              name(),
              "waiting for " + (device.isEmpty() ? "the mesh" : "the cluster's token"),
              "if this persists after baton restore, run baton agent set --k3s-token-file"));
    }
    Optional<String> token =
        Optional.ofNullable(secrets.get(Secrets.K3S_TOKEN)).map(K3sReconciler::text);
    if (last.isEmpty() && service.hasForeignData(token)) {
      return List.of(
          Checks.failed(
              name(),
              "this machine has the data of another K3s",
              "run systemctl disable --now k3s and k3s-killall.sh, then move /var/lib/rancher/k3s away"));
    }
    if (token.isPresent()) {
      service.saveServerToken(token.get());
    }
    return run(roster, device, last);
  }

  private List<MachineCheck> run(Roster roster, String device, Optional<K3sInstance> last)
      throws IOException {
    K3sSettings k3s = roster.settings().k3s();
    boolean isRunning = last.isPresent() && service.isRunning(last.get());
    boolean keepsVersion =
        !roster.changesK3s()
            && (isRunning
                || (last.isPresent() && K3sService.program(last.get().version()).isPresent()));
    String next = keepsVersion ? last.get().version() : k3s.version();
    Optional<Path> program =
        keepsVersion ? Optional.of(Path.of(last.get().program())) : K3sService.program(next);
    if (program.isEmpty()) {
      version = isRunning ? last.get().version() : null;
      MachineCheck missing =
          Checks.failed(
              name(),
              "version " + next + " is not installed",
              "install it at " + K3sService.place(next));
      return isRunning && managesNodes(roster)
          ? List.of(missing, keepNodes(roster, new Kubectl(last.get().program())))
          : List.of(missing);
    }
    boolean isServer = K3sConf.isServer(roster);
    String conf = K3sConf.of(roster, device, datastore(k3s, isServer));
    K3sInstance wanted = K3sInstance.of(program.get(), next, isServer, conf);
    Kubectl kubectl = new Kubectl(wanted.program());
    boolean isReady = isRunning && last.get().isServer() && kubectl.isReady();
    boolean isMember = isReady && k3s.datastore() == 0 && service.hasEtcd();
    boolean isCurrent = isRunning && last.get().equals(wanted);
    if (!isCurrent
        && isMember
        && next.equals(last.get().version())
        && K3sConf.differsOnlyInJoining(service.conf(), conf)) {
      // the first server may be down, so a restart could cost the quorum
      service.configure(wanted, conf);
      isCurrent = true;
    }
    memberAtNanos = isMember ? System.nanoTime() : memberAtNanos;
    boolean awaitsTurn =
        isMember
            ? !roster.changesK3s()
            : isRunning && System.nanoTime() - memberAtNanos < ELECTION_NANOS;
    if (!isCurrent && !awaitsTurn) {
      // the version stays as it was until the next round, so no other machine gets a turn meanwhile
      restart(last, wanted, conf, k3s);
      version = isRunning ? version : next;
      return List.of(Checks.warning(name(), "starting as " + wanted.mode() + " " + next, SEE_LOG));
    }
    version = isCurrent ? next : last.orElseThrow().version() + MachineWire.K3S_RESTART_DUE;
    if (isServer && !isReady) {
      return List.of(Checks.warning(name(), "the server is not ready", SEE_LOG));
    }
    String detail = (isServer ? MachineWire.K3S_SERVING : "agent ") + next;
    List<MachineCheck> checks = new ArrayList<>();
    checks.add(
        k3s.version().equals(version)
            ? Checks.good(name(), detail)
            : Checks.warning(name(), detail + ", waiting for its turn to restart", null));
    if (managesNodes(roster)) {
      checks.add(keepNodes(roster, kubectl));
    }
    return Collections.unmodifiableList(checks);
  }

  /** A roster from the disk does not tell where jobs run. */
  private static boolean managesNodes(Roster roster) {
    return K3sConf.isServer(roster)
        && roster.self().equals(roster.settings().k3s().server())
        && !roster.leader().isEmpty();
  }

  private void restart(Optional<K3sInstance> last, K3sInstance wanted, String conf, K3sSettings k3s)
      throws IOException {
    if (last.isPresent() && service.isRunning(last.get())) {
      service.requireRoom(wanted); // an outdated K3s is better than one that cannot start again
    }
    // without a last one, the installer of K3s may have started the unit
    if (last.isPresent() || service.isRunning(wanted)) {
      service.stop(last.orElse(wanted));
    }
    if (k3s.datastore() > 0
        && service.hasEtcd()
        && !service.conf().contains("datastore-endpoint:")) {
      service.setDataAside();
    }
    String agentToken = text(secrets.get(Secrets.K3S_AGENT_TOKEN));
    service.start(
        wanted,
        conf,
        wanted.isServer() ? text(secrets.get(Secrets.K3S_TOKEN)) : agentToken,
        agentToken);
  }

  /** A member leaves etcd while it still counts for the quorum; K3s removes it with its node. */
  private void leave(K3sInstance last, Roster roster) throws IOException {
    boolean leavesEtcd =
        last.isServer() && service.hasEtcd() && !roster.with(MachineRole.K3S_SERVER).isEmpty();
    Kubectl kubectl = new Kubectl(last.program());
    if (leavesEtcd && service.isEtcdMember()) {
      service.resume(last);
      // K3s then removes the member, and says so on the disk
      kubectl.attempt("delete node " + roster.self() + " --ignore-not-found --wait=false");
      for (int i = 0; i < REMOVAL_LOOKS && service.isEtcdMember(); i++) {
        Pause.ofMillis(LOOK_MILLIS);
      }
      if (service.isEtcdMember()) {
        throw new IOException(
            MachineWire.K3S_SERVING
                + last.version()
                + " has not left etcd yet. Only if the other servers are ready without it:"
                + " move /var/lib/rancher/k3s/server away");
      }
    }
    service.stop(last);
    if (!roster.has(MachineRole.K3S_AGENT)) {
      Containers.stopAll();
    }
    if (leavesEtcd) {
      service.setDataAside();
    }
    service.forget();
    version = null;
  }

  /** A node that runs a job loses its pods, where it is not to run both. */
  private MachineCheck keepNodes(Roster roster, Kubectl kubectl) {
    try {
      for (KubeNode node : kubectl.nodes()) {
        for (String command : nodes.commands(node, roster, System.nanoTime())) {
          kubectl.run(command);
        }
      }
      List<String> withPods =
          roster.settings().k3s().exclusive().isEmpty() ? List.of() : kubectl.podNodes();
      podNodes = PodNodes.reportable(withPods);
      List<String> shared = new ArrayList<>();
      for (String name : withPods) {
        // a pod has its own time to end, however long kubectl waits for it
        if (roster.jobNodes().contains(name)
            && !kubectl
                .attempt(
                    "drain "
                        + name
                        + " --ignore-daemonsets --delete-emptydir-data --force --timeout=3s")
                .succeeded()) {
          shared.add(name);
        }
      }
      if (podNodes.size() < withPods.size()) {
        return Checks.failed(
            MachineWire.K3S_NODES_CHECK,
            "only " + podNodes.size() + " of " + withPods.size() + " nodes with pods refuse jobs",
            "run pods on fewer nodes, or give jobs and pods separate machines");
      }
      return shared.isEmpty()
          ? Checks.good(MachineWire.K3S_NODES_CHECK, "in sync with the machines")
          : Checks.warning(
              MachineWire.K3S_NODES_CHECK,
              "pods still run beside jobs on " + String.join(" ", shared),
              "the agent retries the drain. If this persists, check for a PodDisruptionBudget");
    } catch (IOException e) {
      return Checks.failed(MachineWire.K3S_NODES_CHECK, String.valueOf(e.getMessage()), SEE_LOG);
    }
  }

  private List<GroupSecret> missing(K3sSettings k3s, Roster roster) {
    List<GroupSecret> missing = new ArrayList<>();
    boolean mayServe = K3sConf.isServer(roster) || roster.has(MachineRole.K3S_SERVER);
    if (mayServe && !secrets.containsKey(Secrets.K3S_TOKEN)) {
      missing.add(GroupSecret.builder().name(Secrets.K3S_TOKEN).build());
    }
    GroupSecret ofAgents = secrets.get(Secrets.K3S_AGENT_TOKEN);
    if (ofAgents == null || ofAgents.generation() != Secrets.agentToken(k3s)) {
      missing.add(
          GroupSecret.builder()
              .name(Secrets.K3S_AGENT_TOKEN)
              .generation(Secrets.agentToken(k3s))
              .build());
    }
    GroupSecret datastore = secrets.get(Secrets.K3S_DATASTORE);
    if (k3s.datastore() > 0
        && K3sConf.isServer(roster)
        && (datastore == null || datastore.generation() != k3s.datastore())) {
      missing.add(
          GroupSecret.builder().name(Secrets.K3S_DATASTORE).generation(k3s.datastore()).build());
    }
    return missing;
  }

  private Optional<String> datastore(K3sSettings k3s, boolean isServer) {
    return isServer && k3s.datastore() > 0
        ? Optional.of(text(secrets.get(Secrets.K3S_DATASTORE)))
        : Optional.empty();
  }

  private static String text(GroupSecret secret) {
    return new String(secret.sealed().toByteArray(), StandardCharsets.UTF_8);
  }
}
