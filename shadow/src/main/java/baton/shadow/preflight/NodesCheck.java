package baton.shadow.preflight;

import baton.controller.conf.SlurmConf;
import baton.controller.conf.node.ConfiguredNode;
import baton.controller.conf.node.ConfiguredNodeState;
import baton.controller.model.flag.NodeFlag;
import baton.controller.startup.ControllerOptions;
import baton.protocol.message.NodeInfo;
import baton.protocol.message.NodeInfoResponse;
import baton.protocol.type.HostList;
import baton.protocol.type.Release;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Checks that node addresses resolve, and what slurmctld reports of the nodes. Contacts no node.
 */
public final class NodesCheck implements Check {
  private static final String NAME = "nodes";
  private static final long DOWN = 1;
  private static final long MOST_SKEW_SECONDS = 5;

  /** A name service that fails may take seconds for each name. */
  private static final int MOST_UNKNOWN = 10;

  private static final Set<ConfiguredNodeState> WITHOUT_ADDRESS =
      EnumSet.of(ConfiguredNodeState.FUTURE, ConfiguredNodeState.CLOUD);

  private final SlurmConf conf;
  private final Optional<NodeInfoResponse> answer;

  /**
   * @param answer of the running slurmctld, if it gave one
   */
  public NodesCheck(SlurmConf conf, Optional<NodeInfoResponse> answer) {
    this.conf = conf;
    this.answer = answer;
  }

  @Override
  public List<Finding> look() {
    List<Finding> findings = new ArrayList<>(List.of(names()));
    answer.ifPresent(told -> {
      List<NodeInfo> nodes = told.nodes().stream().filter(node -> node.nodeName() != null).toList();
      findings.addAll(releases(nodes));
      findings.addAll(states(nodes, told.lastUpdate()));
    });
    return findings;
  }

  private Finding names() {
    List<String> unknown = new ArrayList<>();
    int looked = 0;
    for (ConfiguredNode node : conf.nodes()) {
      if (unknown.size() == MOST_UNKNOWN) {
        break;
      }
      if (!WITHOUT_ADDRESS.contains(node.line().state())) {
        looked++;
        if (!isKnown(node.address())) {
          unknown.add(node.name());
        }
      }
    }
    return unknown.isEmpty()
        ? Finding.go(NAME, "node addresses checked: " + looked + ", all resolved")
        : Finding.noGo(
            NAME,
            "this host cannot resolve " + list(unknown) + " (" + looked + " checked)",
            "Baton could not reach them, and would requeue their jobs as lost.",
            "Put them into /etc/hosts or DNS, or set NodeAddr.");
  }

  private static boolean isKnown(String address) {
    try {
      return InetAddress.getByName(address) != null;
    } catch (UnknownHostException unknown) {
      return false;
    }
  }

  private static List<Finding> releases(List<NodeInfo> nodes) {
    Map<String, List<String>> byVersion = new TreeMap<>();
    for (NodeInfo node : nodes) {
      if (node.version() != null && !node.version().isEmpty()) {
        byVersion.computeIfAbsent(node.version(), any -> new ArrayList<>()).add(node.nodeName());
      }
    }
    List<Finding> findings = new ArrayList<>();
    byVersion.forEach((version, names) ->
        findings.add(
            ControllerOptions.releaseOf(version).isPresent()
                ? Finding.go(NAME, "slurmd " + version + " on " + list(names))
                : Finding.noGo(
                    NAME,
                    "slurmd " + version + " on " + list(names),
                    "Baton supports only slurmd "
                        + Release.OLDEST
                        + " to "
                        + Release.NEWEST
                        + ". Jobs on these nodes would be lost.",
                    "Install a supported slurmd release on these nodes first.")));
    return findings;
  }

  private List<Finding> states(List<NodeInfo> nodes, long nowSeconds) {
    Set<String> configured =
        conf.nodes().stream().map(ConfiguredNode::name).collect(Collectors.toSet());
    List<Finding> findings = new ArrayList<>();
    named(nodes, node -> !configured.contains(node.nodeName()) && !isDynamic(node))
        .ifPresent(names ->
            findings.add(
                Finding.noGo(
                    NAME,
                    "not in slurm.conf: " + names,
                    "They were taken out of slurm.conf: jobs on these would be left behind.",
                    "Give them NodeName lines first.")));
    named(nodes, NodesCheck::isSilent)
        .ifPresent(names ->
            findings.add(
                Finding.warn(
                    NAME,
                    "down or not answering: " + names,
                    "Baton keeps their state. No job starts on them, and it is"
                        + " unknown which jobs still run there.",
                    "Before the takeover, fix these nodes or make sure that no jobs"
                        + " run on them.")));
    named(nodes, node -> node.slurmdStartTime() > nowSeconds + MOST_SKEW_SECONDS)
        .ifPresent(names ->
            findings.add(
                Finding.warn(
                    NAME,
                    "slurmd start time is in the future: " + names,
                    "Munge rejects credentials dated in the future, so these nodes"
                        + " cannot talk to Baton.",
                    "Synchronize the clocks of all hosts with NTP.")));
    return findings;
  }

  /** Made by scontrol, or come by itself: it is taken over with all others. */
  private static boolean isDynamic(NodeInfo node) {
    return NodeFlag.DYNAMIC_NORM.isIn(node.nodeState());
  }

  private static boolean isSilent(NodeInfo node) {
    return (node.nodeState() & NodeFlag.BASE_STATE) == DOWN
        || NodeFlag.NO_RESPOND.isIn(node.nodeState());
  }

  private static Optional<String> named(List<NodeInfo> nodes, Predicate<NodeInfo> which) {
    List<String> names = nodes.stream().filter(which).map(NodeInfo::nodeName).toList();
    return names.isEmpty() ? Optional.empty() : Optional.of(list(names));
  }

  private static String list(List<String> names) {
    return HostList.of(names).ranged();
  }
}
