package baton.controller.model;

import baton.protocol.type.Behaviour;
import baton.protocol.type.HostList;
import baton.protocol.type.NaturalOrder;
import baton.protocol.type.Release;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The cluster's node order: every bitmap and index list of the wire counts in it. Immutable. */
public final class NodeOrder {
  public static final NodeOrder EMPTY = new NodeOrder(List.of());

  private final List<NodeName> names;
  private final Map<NodeName, Integer> indexByName;

  /** Threads may race to set this: they compute equal values. */
  private volatile NodeOrder asHostList;

  private NodeOrder(List<NodeName> names) {
    this.names = List.copyOf(names);
    Map<NodeName, Integer> index = new HashMap<>(names.size() * 2);
    for (int i = 0; i < names.size(); i++) {
      if (index.put(names.get(i), i) != null) {
        throw new IllegalArgumentException("node " + names.get(i) + " is defined twice");
      }
    }
    // not Map.copyOf: numbered names have adjacent hashes, which it probes one by one
    this.indexByName = index;
  }

  /**
   * How slurmctld sorts its node table without node ranks: by name, wherever the nodes stand in
   * slurm.conf; but not at all under topology/block from 23.11 to 24.11.
   *
   * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/read_config.c, src/plugins/topology.
   *
   * @param topologyPlugin as slurm.conf has it; may be null
   */
  public static Comparator<String> ofTable(Release release, String topologyPlugin) {
    boolean asListed =
        "topology/block".equalsIgnoreCase(topologyPlugin)
            && Behaviour.BLOCKS_KEEP_THE_ORDER_OF_NODES.in(release);
    // no name is empty: all are alike, and stay where they are
    return asListed ? Comparator.comparing(String::isEmpty) : NaturalOrder::compare;
  }

  /** The order in which a configuration lists its nodes. */
  public static NodeOrder of(ClusterConfig config) {
    return new NodeOrder(config.nodes().stream().map(NodeDefinition::name).toList());
  }

  /** The same nodes in the order of their sorted host list, in which slurmdbd counts them. */
  public NodeOrder asHostList() {
    NodeOrder known = asHostList;
    if (known == null) {
      List<NodeName> sorted =
          HostList.of(names.stream().map(NodeName::value).toList()).sorted().hosts().stream()
              .map(NodeName::of)
              .toList();
      known = sorted.equals(names) ? this : new NodeOrder(sorted);
      asHostList = known;
    }
    return known;
  }

  public List<NodeName> names() {
    return names;
  }

  public int size() {
    return names.size();
  }

  /** The node's index, or -1 for a node that the configuration does not have. */
  public int indexOf(NodeName name) {
    return indexByName.getOrDefault(name, -1);
  }

  /** What a job holds, in this order: it may have begun when the nodes stood in another. */
  public List<NodeAllocation> sorted(List<NodeAllocation> shares) {
    return shares.stream().sorted(Comparator.comparingInt(share -> indexOf(share.node()))).toList();
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof NodeOrder order && names.equals(order.names);
  }

  @Override
  public int hashCode() {
    return names.hashCode();
  }
}
