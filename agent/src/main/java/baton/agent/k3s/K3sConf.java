package baton.agent.k3s;

import baton.agent.group.Roster;
import baton.controller.model.machine.K3sSettings;
import baton.controller.model.machine.Machine;
import baton.controller.model.machine.MachineName;
import baton.controller.model.machine.MachineRole;
import baton.controller.model.machine.MeshRange;
import java.util.List;
import java.util.Optional;

/** What K3s is told on a machine: its config.yaml, whose keys are its options. Pure. */
final class K3sConf {
  static final String HEAD = "# Written by Baton's agent.\n";
  static final String TOKEN_FILE = "/etc/rancher/k3s/token";
  static final String AGENT_TOKEN_FILE = "/etc/rancher/k3s/agent-token";
  static final String TAINT_KEY = "node-role.kubernetes.io/control-plane";
  private static final int PORT = 6443;

  private K3sConf() {}

  /** Whether this machine runs a server; else it runs an agent. */
  static boolean isServer(Roster roster) {
    return roster.settings().k3s().followsLeader()
        ? roster.self().equals(roster.settings().k3s().server())
        : roster.has(MachineRole.K3S_SERVER);
  }

  /**
   * The text.
   *
   * @param device the interface of the mesh, for pods to reach each other by
   * @param datastore where the state is kept, with the password for it; empty for K3s' own
   */
  static String of(Roster roster, String device, Optional<String> datastore) {
    K3sSettings k3s = roster.settings().k3s();
    StringBuilder text = new StringBuilder(HEAD);
    if (k3s.agentTokens() > 0) {
      // K3s reads it when it starts: another text has it started anew
      text.append("# The token of agents was changed ")
          .append(k3s.agentTokens())
          .append(" times.\n");
    }
    line(text, "node-name", roster.self().value());
    line(text, "node-ip", address(roster, roster.self()));
    line(text, "flannel-iface", device);
    line(text, "token-file", TOKEN_FILE);
    if (!isServer(roster)) {
      line(text, "server", url(roster, k3s.server()));
      return text.toString();
    }
    line(text, "agent-token-file", AGENT_TOKEN_FILE);
    line(text, "write-kubeconfig-mode", "0600");
    if (!roster.has(MachineRole.K3S_AGENT)) {
      line(text, "node-taint", TAINT_KEY + ":NoSchedule");
    }
    List<Machine> servers = roster.with(MachineRole.K3S_SERVER);
    if (datastore.isPresent()) {
      line(text, "datastore-endpoint", datastore.get());
    } else if (roster.self().equals(k3s.server())) {
      // several servers keep the state among them, one alone in a file
      text.append(servers.size() > 1 ? "cluster-init: true\n" : "");
    } else {
      line(text, "server", url(roster, k3s.server()));
    }
    return text.toString();
  }

  /** Whether two texts are the same to a server that is a member of etcd already. */
  static boolean differsOnlyInJoining(String one, String other) {
    String joining = "(?m)^(server|cluster-init|node-taint):.*\\n";
    return one.replaceAll(joining, "").equals(other.replaceAll(joining, ""));
  }

  private static String url(Roster roster, MachineName server) {
    return "https://" + address(roster, server) + ":" + PORT;
  }

  private static String address(Roster roster, MachineName name) {
    return MeshRange.address(roster.settings(), roster.machines().require(name));
  }

  /** Within quotes, as a password may hold anything. */
  private static void line(StringBuilder text, String key, String value) {
    text.append(key).append(": \"");
    text.append(value.replace("\\", "\\\\").replace("\"", "\\\"")).append("\"\n");
  }
}
