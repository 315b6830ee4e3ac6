package baton.controller.rules.partition;

import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Holding;
import baton.controller.model.Job;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.node.DynamicNodes;
import baton.protocol.type.HostList;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * What another slurm.conf would take away from jobs.
 *
 * @param nodes those that it lacks although jobs run there
 * @param partitions those that it lacks although jobs run or wait in them
 */
public record MissingInUse(List<NodeName> nodes, List<PartitionName> partitions) {
  /** Compares a configuration with the state of a cluster. */
  public static MissingInUse of(ClusterState state, ClusterConfig next) {
    ClusterConfig config = DynamicNodes.with(next, DynamicNodes.of(state.config()));
    Set<NodeName> defined = new HashSet<>();
    config.nodes().forEach(node -> defined.add(node.name()));
    List<NodeName> nodes = new ArrayList<>();
    for (Node node : state.nodes().values()) {
      if (!defined.contains(node.name()) && isBusy(state, node.name())) {
        nodes.add(node.name());
      }
    }
    return new MissingInUse(nodes, partitions(state, config));
  }

  public boolean isEmpty() {
    return nodes.isEmpty() && partitions.isEmpty();
  }

  /** As {@code nodes n[1-3], partitions debug}. */
  @Override
  public String toString() {
    List<String> parts = new ArrayList<>();
    if (!nodes.isEmpty()) {
      List<String> names = nodes.stream().map(NodeName::value).toList();
      parts.add("nodes " + HostList.of(names).sorted().ranged());
    }
    if (!partitions.isEmpty()) {
      List<String> names = partitions.stream().map(PartitionName::value).toList();
      parts.add("partitions " + String.join(",", names));
    }
    return String.join(", ", parts);
  }

  /** A job that only cleans up loses nothing: its node may be gone for good. */
  private static boolean isBusy(ClusterState state, NodeName node) {
    return state.holdingsOn(node).stream()
        .map(Holding::jobId)
        .anyMatch(id -> state.jobs().get(id).filter(MissingInUse::runs).isPresent());
  }

  private static boolean runs(Job job) {
    return !JobLifecycle.isFinished(job) && !JobLifecycle.isCompleting(job);
  }

  /** Partitions that slurm.conf never had are not its to take away. */
  private static List<PartitionName> partitions(ClusterState state, ClusterConfig config) {
    Set<PartitionName> missing = new HashSet<>();
    state.config().partitions().forEach(one -> missing.add(one.name()));
    config.partitions().forEach(one -> missing.remove(one.name()));
    if (missing.isEmpty()) {
      return List.of();
    }
    Set<PartitionName> used = new HashSet<>();
    for (Job job : state.jobs().values()) {
      if (!JobLifecycle.isFinished(job)) {
        used.add(job.partition());
        used.addAll(job.request().partitions());
      }
    }
    return state.partitions().values().stream()
        .map(Partition::name)
        .filter(name -> missing.contains(name) && used.contains(name))
        .toList();
  }
}
