package baton.controller.machine;

import baton.controller.model.machine.K3sSettings;
import baton.controller.model.machine.Machine;
import baton.controller.model.machine.MachineName;
import baton.controller.model.machine.MachineReport;
import baton.controller.model.machine.MachineRole;
import baton.controller.model.machine.Machines;
import baton.controller.report.Samples;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A snapshot of the K3s servers. Decides which changes are safe for Kubernetes' data. */
final class K3sServers {
  private static final Pattern VERSION = Pattern.compile("v1\\.([0-9]{1,4})");

  private final Machines machines;
  private final K3sSettings k3s;
  private final MachineReports reports;
  private final long nowNanos;

  K3sServers(Machines machines, MachineReports reports, long nowNanos) {
    this.machines = machines;
    this.k3s = machines.settings().k3s();
    this.reports = reports;
    this.nowNanos = nowNanos;
  }

  private List<MachineName> servers() {
    return machines.members().stream()
        .filter(machine -> machine.roles().has(MachineRole.K3S_SERVER))
        .map(Machine::name)
        .toList();
  }

  private Optional<MachineReport> report(MachineName name) {
    return reports
        .of(name)
        .filter(any -> reports.isHeard(name, nowNanos))
        .map(MachineReports.Heard::report);
  }

  private boolean isReady(MachineName name) {
    return report(name).stream()
        .flatMap(report -> report.checks().stream())
        .anyMatch(check ->
            MachineWire.K3S_CHECK.equals(check.name())
                && String.valueOf(check.detail()).startsWith(MachineWire.K3S_SERVING));
  }

  /** Whether Kubernetes' data is on that machine's disk. */
  boolean holdsData(MachineName name) {
    return k3s.server() != null && k3s.datastore() == 0 && servers().contains(name);
  }

  /** Whether it runs a member of etcd, also one that is just leaving. */
  boolean isNeededByEtcd(MachineName name) {
    return k3s.datastore() == 0 && isReady(name);
  }

  /** A ready server beside that one. */
  Optional<MachineName> other(MachineName name) {
    return servers().stream().filter(one -> !one.equals(name) && isReady(one)).findFirst();
  }

  /** Why a machine must not stop being a server; empty if it may. */
  Optional<String> refusalToLose(MachineName name) {
    return holdsData(name) && other(name).isEmpty()
        ? Optional.of(
            name
                + " holds Kubernetes' data, and no other server is ready. Give another machine the"
                + " role k3s-server and wait until baton agent status shows it as good. To give up"
                + " the data: --force")
        : Optional.empty();
  }

  /** Why a machine must not come back with an empty disk; empty if it may. */
  Optional<String> refusalToReplace(MachineName name) {
    long others = servers().stream().filter(one -> !one.equals(name) && isReady(one)).count();
    return holdsData(name) && others > 0 && !isQuorum(others)
        ? Optional.of(
            "etcd has no quorum without "
                + name
                + ". Remove its k3s-server role first (baton agent roles), and wait until its"
                + " server has stopped. To accept losing the quorum, use --force")
        : refusalToLose(name);
  }

  /** Why a change that restarts every server cannot complete now; empty if it can. */
  Optional<String> refusalToRestart() {
    List<String> down =
        servers().stream().filter(one -> !isReady(one)).map(MachineName::value).toList();
    return down.size() < servers().size() && restartCostsQuorum()
        ? Optional.of(
            "the K3s servers must restart for this, and etcd would lose its quorum. First start"
                + " these servers or remove their k3s-server role: "
                + Samples.of(down))
        : Optional.empty();
  }

  /** One or two servers that are all ready have no better moment. */
  private boolean restartCostsQuorum() {
    long ready = servers().stream().filter(this::isReady).count();
    return k3s.datastore() == 0 && ready < servers().size() && !isQuorum(ready - 1);
  }

  private boolean isQuorum(long count) {
    return 2 * count > servers().size();
  }

  /** The server that takes over from a first one without data. Without a quorum none is ready. */
  Optional<MachineName> successorOf(MachineName first) {
    return other(first).or(() -> servers().stream().filter(one -> !one.equals(first)).findFirst());
  }

  /** What an administrator should know about the number of servers. */
  Optional<String> warning() {
    int count = servers().size();
    return k3s.version() != null && k3s.datastore() == 0 && count > 0 && count % 2 == 0
        ? Optional.of(
            "K3s has %d servers. etcd needs a quorum, so they survive no more failures than %d would: use an odd number"
                .formatted(count, count - 1))
        : Optional.empty();
  }

  /**
   * The server that others join through. It changes only to one that has the data already.
   *
   * @param hasLeader whether the leading controller runs on a machine
   */
  Optional<MachineName> first(Predicate<MachineName> hasLeader) {
    List<MachineName> servers = servers();
    Optional<MachineName> now = Optional.ofNullable(k3s.server()).filter(servers::contains);
    Optional<MachineName> alive =
        now.filter(one -> report(one).isPresent() || !reports.hasHeardAll(nowNanos));
    Optional<MachineName> best =
        k3s.followsLeader()
            ? servers.stream()
                .filter(hasLeader)
                .findFirst()
                .or(() -> alive)
                .or(() -> servers.stream().filter(one -> report(one).isPresent()).findFirst())
            : alive.or(() -> other(k3s.server()));
    return best.or(() -> now).or(() -> servers.stream().findFirst());
  }

  /** One machine at a time, servers first, and none while that could cost etcd its quorum. */
  boolean mayRestart(Machine machine) {
    // First, because every report comes here and listing the servers reads all machines.
    if (!isBehind(machine)) {
      reports.endK3sTurn(machine.name());
      return false;
    }
    List<MachineName> servers =
        k3s.followsLeader() ? Stream.ofNullable(k3s.server()).toList() : servers();
    boolean isServer = servers.contains(machine.name());
    if (!isServer) {
      reports.endK3sTurn(machine.name());
    }
    if (isServer && !isReady(machine.name())) {
      return mayCorrectVersion(machine, servers);
    }
    List<Machine> members = machines.members();
    boolean isOneStarting =
        servers.stream()
            .anyMatch(one ->
                !isReady(one) && (report(one).isPresent() || !reports.hasHeardAll(nowNanos)));
    boolean isOneLeaving =
        members.stream()
            .anyMatch(one -> !servers.contains(one.name()) && isNeededByEtcd(one.name()));
    boolean costsQuorum = isServer && restartCostsQuorum();
    // A kubelet must not be newer than the servers, and silent ones may still be behind.
    boolean areAllDown = servers.stream().noneMatch(this::isReady);
    if (isOneStarting || isOneLeaving || costsQuorum || areAllDown) {
      return false;
    }
    boolean isNext =
        members.stream()
            .filter(this::isBehind)
            .min(
                Comparator.comparing((Machine other) -> !servers.contains(other.name()))
                    .thenComparingLong(Machine::host))
            .filter(next -> next.name().equals(machine.name()))
            .isPresent();
    return isServer ? reports.takeK3sTurn(machine.name(), isNext, nowNanos) : isNext;
  }

  /** For a server that is not ready. Later ones may lack the quorum only because of it. */
  private boolean mayCorrectVersion(Machine machine, List<MachineName> servers) {
    return !running(machine).equals(Optional.of(k3s.version() + MachineWire.K3S_RESTART_DUE))
        && servers.stream()
            .flatMap(one -> machines.get(one).stream())
            .allMatch(one -> one.host() >= machine.host() || isReady(one.name()));
  }

  private boolean isBehind(Machine machine) {
    return running(machine).filter(version -> !version.equals(k3s.version())).isPresent();
  }

  private Optional<String> running(Machine machine) {
    return report(machine.name()).map(MachineReport::k3sVersion);
  }

  /** Why these settings would harm a Kubernetes that has run; empty if they would not. */
  Optional<String> refusalToSet(Map<String, String> request) {
    if (k3s.server() == null) {
      return Optional.empty();
    }
    boolean isLost =
        k3s.datastore() > 0
            && machines.settings().secrets().stream()
                .noneMatch(one -> one.name().equals(Secrets.K3S_DATASTORE));
    if (request.containsKey(MachineWire.K3S_DATASTORE) && !isLost) {
      return Optional.of(
          "K3s does not migrate its data to another datastore: Kubernetes would start empty. If"
              + " you intend that, or only the password or address has changed, use --force");
    }
    String wanted = request.get(MachineWire.K3S_VERSION);
    if (wanted == null || wanted.equals(k3s.version())) {
      return Optional.empty();
    }
    // a version that has started nowhere, such as a mistyped one, binds nobody
    List<String> running =
        machines.members().stream().flatMap(one -> running(one).stream()).toList();
    return (running.isEmpty() ? List.of(k3s.version()) : running)
        .stream()
            .filter(from -> minor(wanted) < minor(from) || minor(wanted) > minor(from) + 1)
            .findFirst()
            .map(from ->
                ("K3s is at %s and can change only to the same or the next minor release. To"
                        + " set %s anyway, use --force")
                    .formatted(from, wanted));
  }

  private static int minor(String version) {
    Matcher parts = VERSION.matcher(version);
    return parts.lookingAt() ? Integer.parseInt(parts.group(1)) : 0;
  }
}
