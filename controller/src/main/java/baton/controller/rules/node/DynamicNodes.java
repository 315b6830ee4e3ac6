package baton.controller.rules.node;

import baton.controller.model.ClusterConfig;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.NodeSet;
import baton.controller.model.Partition;
import baton.controller.model.flag.NodeFlag;
import baton.protocol.type.HostList;
import baton.protocol.type.HostListException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Nodes that slurm.conf does not have: {@code scontrol create node} made them, or their slurmd came
 * by itself ({@code slurmd -Z}). They stand in the configuration in force behind those of
 * slurm.conf, as in slurmctld's table, and outlast reconfigurations and starts.
 */
public final class DynamicNodes {
  private static final String ALL = "ALL";

  private DynamicNodes() {}

  public static boolean isDynamic(NodeDefinition node) {
    return NodeFlag.DYNAMIC_NORM.isIn(node.state());
  }

  /** Those of a configuration in force. */
  public static List<NodeDefinition> of(ClusterConfig config) {
    return config.nodes().stream().filter(DynamicNodes::isDynamic).toList();
  }

  /** The configuration with these, too; a node that it names itself is as it says. */
  public static ClusterConfig with(ClusterConfig config, Collection<NodeDefinition> dynamic) {
    Set<NodeName> known = new HashSet<>();
    config.nodes().forEach(node -> known.add(node.name()));
    List<NodeDefinition> more = dynamic.stream().filter(node -> known.add(node.name())).toList();
    if (more.isEmpty()) {
      return config;
    }
    List<NodeDefinition> nodes = new ArrayList<>(config.nodes());
    nodes.addAll(more);
    return config.toBuilder()
        .nodes(nodes)
        .partitions(config.partitions().stream().map(one -> with(config, one, more)).toList())
        .build();
  }

  /** The configuration with nodes that were just created. */
  public static ClusterConfig withCreated(ClusterConfig config, List<NodeDefinition> created) {
    List<NodeDefinition> nodes = new ArrayList<>(config.nodes());
    nodes.addAll(created);
    return config.toBuilder()
        .nodes(nodes)
        .partitions(
            config.partitions().stream().map(one -> withCreated(config, one, created)).toList())
        .build();
  }

  /**
   * The partition with those of the created nodes that its ALL or its NodeSets cover. Thousands may
   * register at once, so this extends the host list instead of sorting all names again.
   */
  public static Partition withCreated(
      ClusterConfig config, Partition partition, List<NodeDefinition> created) {
    List<NodeName> joining = joining(config, partition, created);
    if (joining.isEmpty()) {
      return partition;
    }
    List<NodeName> members = new ArrayList<>(partition.members());
    members.addAll(joining);
    String added = HostList.of(joining.stream().map(NodeName::value).toList()).ranged();
    HostList all = parsed(partition.nodes() == null ? added : partition.nodes() + "," + added);
    return all.size() == members.size()
        ? partition.toBuilder().members(members).nodes(all.sorted().ranged()).build()
        : with(partition, members);
  }

  private static List<NodeName> joining(
      ClusterConfig config, Partition partition, List<NodeDefinition> nodes) {
    return nodes.stream()
        .filter(node -> belongs(config, partition.nodeSets(), node))
        .map(NodeDefinition::name)
        .toList();
  }

  private static Partition with(
      ClusterConfig config, Partition partition, List<NodeDefinition> more) {
    List<NodeName> members = new ArrayList<>(partition.members());
    members.addAll(joining(config, partition, more));
    return with(partition, members);
  }

  /** What slurm.conf alone says. */
  public static ClusterConfig without(ClusterConfig config) {
    Set<NodeName> dynamic = new HashSet<>();
    of(config).forEach(node -> dynamic.add(node.name()));
    return without(config, dynamic);
  }

  /** The configuration without some nodes. */
  public static ClusterConfig without(ClusterConfig config, Set<NodeName> gone) {
    return gone.isEmpty()
        ? config
        : config.toBuilder()
            .nodes(config.nodes().stream().filter(node -> !gone.contains(node.name())).toList())
            .partitions(
                config.partitions().stream()
                    .map(one ->
                        with(
                            one,
                            one.members().stream().filter(node -> !gone.contains(node)).toList()))
                    .toList())
            .build();
  }

  /** The partition with these nodes instead of its own. */
  public static Partition with(Partition partition, List<NodeName> members) {
    if (members.equals(partition.members())) {
      return partition;
    }
    String ranged = HostList.of(members.stream().map(NodeName::value).toList()).sorted().ranged();
    return partition.toBuilder()
        .members(List.copyOf(members))
        .nodes(ranged.isEmpty() ? null : ranged)
        .build();
  }

  /**
   * Whether a node is one of those that a partition names.
   *
   * @param names as typed, with node sets; null for none
   */
  private static boolean belongs(ClusterConfig config, String names, NodeDefinition node) {
    List<String> hosts = parsed(names).hosts();
    return ALL.equalsIgnoreCase(names)
        || hosts.contains(node.name().value())
        || config.nodeSets().stream()
            .filter(set -> hosts.contains(set.name()))
            .anyMatch(set -> holds(set, node));
  }

  private static boolean holds(NodeSet set, NodeDefinition node) {
    String features = node.features() == null ? "" : node.features();
    return (set.feature() != null && Arrays.asList(features.split(",", -1)).contains(set.feature()))
        || ALL.equalsIgnoreCase(set.nodes())
        || parsed(set.nodes()).hosts().contains(node.name().value());
  }

  private static HostList parsed(String names) {
    try {
      return HostList.parse(names);
    } catch (HostListException notHosts) {
      return HostList.empty();
    }
  }
}
