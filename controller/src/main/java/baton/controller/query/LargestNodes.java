package baton.controller.query;

import baton.controller.model.ClusterState;
import baton.controller.model.Node;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.NodeResources;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import java.util.HashMap;
import java.util.Map;

/**
 * The most CPUs and the most cores on a node of each partition, looked for once for all jobs of an
 * answer. They tell how few nodes a waiting job may need. Not for sharing between threads.
 */
public final class LargestNodes {
  /** With threads, the two counts may come from different nodes. Both are at least 1. */
  record Most(long cpus, long cores) {}

  private final ClusterState state;
  private final Map<PartitionName, Most> found = new HashMap<>();

  public LargestNodes(ClusterState state) {
    this.state = state;
  }

  Most of(PartitionName partition) {
    return found.computeIfAbsent(
        partition, name -> state.partitions().get(name).map(this::among).orElse(new Most(1, 1)));
  }

  private Most among(Partition partition) {
    long cpus = 1;
    long cores = 1;
    for (NodeName name : partition.members()) {
      NodeDefinition node = state.nodes().get(name).map(Node::definition).orElse(null);
      if (node != null) {
        cpus = Math.max(cpus, node.cpus());
        cores = Math.max(cores, NodeResources.coreCount(node));
      }
    }
    return new Most(cpus, cores);
  }
}
