package baton.shadow.compare;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.Node;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeResources;
import baton.controller.rules.node.NodeLists;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Where a job runs, as far as its user can tell: nodes that are alike are one kind.
 *
 * @param kinds weight, size, features and GRES of each node, sorted
 * @param text the same with the names of the nodes, for people
 */
record Placement(String partition, long cpus, List<String> kinds, String text) {
  /** Of a job that has an allocation. */
  static Placement of(ClusterState state, Job job) {
    List<NodeAllocation> shares = job.allocation().get(0).nodes();
    long cpus = shares.stream().mapToLong(share -> NodeResources.heldBy(share).cpus()).sum();
    String partition = Objects.toString(job.partition());
    String nodes =
        NodeLists.text(state.order(), shares.stream().map(NodeAllocation::node).toList());
    return new Placement(
        partition,
        cpus,
        shares.stream()
            .map(share -> state.nodes().get(share.node()).map(Placement::kind).orElse(""))
            .sorted()
            .toList(),
        cpus + " CPUs on " + nodes + " in " + partition);
  }

  private static String kind(Node node) {
    return String.join(
        " ",
        Long.toString(node.weight()),
        Long.toString(node.definition().cpus()),
        Long.toString(node.definition().realMemoryMiB()),
        node.featuresActive(),
        node.definition().gres());
  }

  /** The first thing in which another differs; empty if it is as good. */
  Optional<String> differenceTo(Placement other) {
    if (!partition.equals(other.partition)) {
      return Optional.of("partition");
    }
    if (kinds.size() != other.kinds.size()) {
      return Optional.of("nodeCount");
    }
    if (!kinds.equals(other.kinds)) {
      return Optional.of("kindOfNode");
    }
    return cpus == other.cpus ? Optional.empty() : Optional.of("cpuCount");
  }
}
