package baton.controller.machine;

import baton.controller.model.ClusterState;
import baton.controller.model.NodeName;
import baton.controller.model.PartitionName;
import baton.controller.rules.node.UnknownWork;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/** Nodes that run jobs of Slurm or pods of Kubernetes, never both. */
final class SharedNodes {
  private SharedNodes() {}

  /** All that belong to these partitions. */
  static SortedSet<String> of(ClusterState state, Collection<String> partitions) {
    SortedSet<String> nodes = new TreeSet<>();
    for (String name : partitions) {
      state
          .partitions()
          .get(PartitionName.of(name))
          .ifPresent(partition -> partition.members().forEach(node -> nodes.add(node.value())));
    }
    return nodes;
  }

  /** Of those, the ones that run a job of any partition. */
  static List<String> withJobs(ClusterState state, Collection<String> partitions) {
    return of(state, partitions).stream()
        .filter(node -> UnknownWork.isBusy(state, NodeName.of(node)))
        .toList();
  }
}
