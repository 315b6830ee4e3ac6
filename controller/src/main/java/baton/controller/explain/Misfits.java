package baton.controller.explain;

import baton.controller.model.ClusterState;
import baton.controller.model.JobRequest;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.NodeResources;
import baton.controller.model.Partition;
import baton.controller.model.resource.Gres;
import baton.controller.model.resource.GresKind;
import baton.controller.rules.fit.FeatureRequest;
import baton.controller.rules.fit.PartitionMemory;
import baton.controller.rules.fit.RequiredNodes;
import baton.controller.rules.fit.TaskCpus;
import baton.controller.rules.gres.GresNeed;
import baton.controller.rules.gres.GresRequest;
import baton.controller.rules.tres.TresText;
import baton.protocol.type.HostList;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;

/** Names what a partition's nodes lack for a job that the scheduler has found not to fit. */
final class Misfits {
  private Misfits() {}

  /** A line for each demand that no node meets; none if only their combination fails. */
  static List<String> of(
      ClusterState state, JobRequest asked, Partition partition, List<Node> nodes) {
    JobRequest request = TaskCpus.served(state, PartitionMemory.in(state, partition, asked));
    List<String> lines = new ArrayList<>();
    FeatureRequest features = FeatureRequest.of(state.config(), request);
    if (request.features() != null && nodes.stream().noneMatch(features::accepts)) {
      lines.add("no node has the features " + request.features());
    }
    long cpus = Math.max(request.minCpusPerNode(), request.maxNodes() == 1 ? request.minCpus() : 0);
    long mostCpus = most(nodes, node -> node.definition().cpus());
    if (cpus > mostCpus) {
      lines.add("it needs %d CPUs on a node, and the largest has %d".formatted(cpus, mostCpus));
    }
    long memory = request.memoryMiB() * (request.memoryPerCpu() ? Math.max(1, cpus) : 1);
    long mostMemory = most(nodes, node -> node.definition().realMemoryMiB());
    if (memory > mostMemory) {
      lines.add(
          "it needs %s of memory on a node, and the largest has %s"
              .formatted(TresText.memory(memory), TresText.memory(mostMemory)));
    }
    if (request.minTmpDiskMiB() > most(nodes, node -> node.definition().tmpDiskMiB())) {
      lines.add(
          "no node has %s of temporary disk".formatted(TresText.memory(request.minTmpDiskMiB())));
    }
    for (GresNeed need : GresRequest.of(request).needs()) {
      ToLongFunction<Node> has = node -> count(NodeResources.offeredBy(node).gres(), need.kind());
      long most = most(nodes, has);
      long all = nodes.stream().mapToLong(has).sum();
      if (most == 0) {
        lines.add("no node has " + need.kind());
      } else if (need.perNode() > most) {
        lines.add(
            "it needs %d %s on a node, and no node has more than %d"
                .formatted(need.perNode(), need.kind(), most));
      } else if (need.total(request) > all) {
        lines.add(
            "it needs %d %s, and all nodes together have %d"
                .formatted(need.total(request), need.kind(), all));
      }
    }
    List<String> outside =
        RequiredNodes.of(request).all().hosts().stream()
            .filter(host -> !state.has(partition.name(), NodeName.of(host)))
            .toList();
    if (!outside.isEmpty()) {
      lines.add("the partition does not have " + HostList.of(outside).ranged());
    }
    return lines;
  }

  /** A GRES that is not consumed counts as unlimited, but small enough to add up over nodes. */
  static long count(Gres gres, GresKind kind) {
    long count = gres.count(kind::includes);
    return count == Long.MAX_VALUE ? Integer.MAX_VALUE : count;
  }

  private static long most(List<Node> nodes, ToLongFunction<Node> amount) {
    return nodes.stream().mapToLong(amount).max().orElse(0);
  }
}
