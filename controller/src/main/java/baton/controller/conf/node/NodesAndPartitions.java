package baton.controller.conf.node;

import baton.controller.conf.text.ConfEntry;
import baton.controller.conf.text.ConfSection;
import baton.controller.conf.text.ConfTable;
import baton.protocol.conf.ConfProblems;
import baton.protocol.type.HostList;
import baton.protocol.type.HostListException;
import baton.protocol.type.Release;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** The lines of slurm.conf that define nodes and partitions, taken together. */
public record NodesAndPartitions(
    List<ConfiguredNode> nodes,
    List<PartitionLine> partitions,
    List<DownNodesLine> downNodes,
    List<NodeSetLine> nodeSets) {

  /**
   * Reads them.
   *
   * @param nodeOrder of slurmctld's node table, in which all else counts nodes
   */
  public static NodesAndPartitions read(
      ConfTable table,
      ConfProblems problems,
      Path file,
      int slurmdPort,
      boolean noRootJobs,
      Release release,
      Function<List<ConfiguredNode>, Comparator<String>> nodeOrder) {

    List<ConfiguredNode> nodes =
        new NodeLines(problems, slurmdPort).read(table.entries(ConfSection.NODE));
    nodes.sort(Comparator.comparing(ConfiguredNode::name, nodeOrder.apply(nodes)));
    if (nodes.isEmpty() && table.setting("MaxNodeCount") == null && !problems.refused()) {
      problems.error(
          file, "no node is defined; add NodeName lines, or MaxNodeCount for dynamic nodes");
    }
    List<NodeSetLine> sets = new ArrayList<>();
    for (ConfEntry entry : table.entries(ConfSection.NODE_SET)) {
      sets.add(
          new NodeSetLine(entry.name(), entry.own("Feature"), entry.own("Nodes"), entry.line()));
    }
    NodeNames names = new NodeNames(problems, nodes, sets);
    List<PartitionLine> partitions =
        new PartitionLines(problems, names, noRootJobs, release)
            .read(table.entries(ConfSection.PARTITION));
    if (partitions.isEmpty()) {
      problems.error(file, "no partition is defined; add PartitionName lines");
    } else if (partitions.stream().noneMatch(PartitionLine::isDefault)) {
      problems.warning(file, "no partition has Default=YES; jobs must name one");
    }
    return new NodesAndPartitions(
        List.copyOf(nodes),
        List.copyOf(partitions),
        downNodes(table, problems, names),
        List.copyOf(sets));
  }

  /** Each node's state by its name, in the order of the nodes. Later DownNodes lines win. */
  public Map<String, InitialState> initialStates() {
    Map<String, InitialState> states = new LinkedHashMap<>();
    nodes.forEach(node -> states.put(node.name(), InitialState.of(node.line())));
    for (DownNodesLine line : downNodes) {
      line.nodes().forEach(name -> states.computeIfPresent(name, (_, state) -> state.under(line)));
    }
    return states;
  }

  private static List<DownNodesLine> downNodes(
      ConfTable table, ConfProblems problems, NodeNames names) {
    List<DownNodesLine> lines = new ArrayList<>();
    for (ConfEntry entry : table.entries(ConfSection.DOWN_NODES)) {
      String state = entry.own("State");
      ConfiguredNodeState parsed =
          state == null ? ConfiguredNodeState.DOWN : ConfiguredNodeState.parse(state).orElse(null);
      if (parsed == null) {
        problems.warning(entry.line(), "State=" + state + " is not a node state; line ignored");
        continue;
      }
      List<String> members = new ArrayList<>();
      try {
        for (String name : HostList.parse(entry.name())) {
          if (names.known(name)) {
            members.add(name);
          } else {
            problems.warning(entry.line(), "node " + name + " is in no NodeName line");
          }
        }
      } catch (HostListException e) {
        problems.error(entry.line(), e.getMessage());
      }
      String reason = entry.own("Reason");
      lines.add(
          new DownNodesLine(
              List.copyOf(members), parsed, reason == null ? "Set in slurm.conf" : reason));
    }
    return List.copyOf(lines);
  }
}
