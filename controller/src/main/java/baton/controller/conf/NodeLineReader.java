package baton.controller.conf;

import baton.controller.conf.node.ConfiguredNode;
import baton.controller.conf.node.ConfiguredNodeState;
import baton.controller.conf.node.GresConf;
import baton.controller.conf.node.InitialState;
import baton.controller.conf.node.NodeLines;
import baton.controller.conf.text.ConfAssignment;
import baton.controller.conf.text.ConfEntry;
import baton.controller.conf.text.ConfSection;
import baton.controller.conf.text.ConfTable;
import baton.controller.model.NodeDefinition;
import baton.protocol.conf.ConfLine;
import baton.protocol.conf.ConfProblems;
import baton.protocol.type.HostList;
import baton.protocol.type.HostListException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Reads the NodeName line of {@code scontrol create node} or {@code slurmd -Z}. The line comes from
 * the network, so it can include no file. Any thread.
 *
 * @param defaults the values of NodeName=DEFAULT in slurm.conf
 * @param devices gres.conf, for cloud nodes; null if it was not read
 */
public record NodeLineReader(
    Map<String, ConfAssignment> defaults, int slurmdPort, boolean hasGresTypes, GresConf devices) {
  private static final int MAX_LINE_LENGTH = 16 * 1024;

  /** Bounds the command, in which every node repeats the line's texts. */
  private static final long MAX_EXPANDED_LENGTH = 2 * 1024 * 1024;

  private static final Path SOURCE = Path.of("request");

  /** Returns the line's nodes, or none if the line is null, invalid or too large. */
  public List<NodeDefinition> read(String text) {
    if (text == null || text.length() > MAX_LINE_LENGTH) {
      return List.of();
    }
    ConfProblems problems = new ConfProblems();
    ConfTable table = new ConfTable(problems);
    ConfLine line = new ConfLine(SOURCE, 1, 1, text);
    table.take(line);
    List<ConfEntry> entries =
        table.entries(ConfSection.NODE).stream()
            .filter(entry -> isBounded(entry.name(), text))
            .map(
                entry -> new ConfEntry(ConfSection.NODE, entry.name(), entry.own(), defaults, line))
            .toList();
    List<ConfiguredNode> nodes = new NodeLines(problems, slurmdPort).read(entries);
    return problems.refused() || !table.unknown().isEmpty()
        ? List.of()
        : nodes.stream().map(this::definition).toList();
  }

  private static boolean isBounded(String names, String line) {
    try {
      return (long) HostList.parse(names).size() * line.length() <= MAX_EXPANDED_LENGTH;
    } catch (HostListException invalid) {
      return false;
    }
  }

  private NodeDefinition definition(ConfiguredNode node) {
    boolean isCloud = node.line().state() == ConfiguredNodeState.CLOUD;
    return ClusterConfigs.definition(
        node, InitialState.of(node.line()), hasGresTypes, isCloud ? devices : null);
  }
}
