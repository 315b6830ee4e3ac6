package baton.controller.machine;

import baton.controller.model.ClusterState;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.protocol.type.HostList;
import baton.protocol.type.HostListException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/** Nodes that run jobs of Slurm or pods of Kubernetes, never both. */
final class SharedNodes {
  private SharedNodes() {}

  /** All that belong to these partitions. */
  static SortedSet<String> of(ClusterState state, Collection<String> partitions) {
    SortedSet<String> nodes = new TreeSet<>();
    for (String name : partitions) {
      Optional<Partition> partition = state.partitions().get(PartitionName.of(name));
      if (partition.isPresent() && partition.get().nodes() != null) {
        try {
          nodes.addAll(HostList.parse(partition.get().nodes()).hosts());
        } catch (HostListException e) {
          throw new IllegalStateException("partition " + name + " has an invalid node list", e);
        }
      }
    }
    return nodes;
  }

  /** Of those, the ones that a job holds something on. */
  static List<String> withJobs(ClusterState state, Collection<String> partitions) {
    return of(state, partitions).stream()
        .filter(
            node ->
                state.holdingsOn(NodeName.of(node)).stream()
                    .anyMatch(held -> partitions.contains(held.partition().value())))
        .toList();
  }
}
