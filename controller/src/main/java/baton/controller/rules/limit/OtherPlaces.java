package baton.controller.rules.limit;

import baton.controller.model.Allocation;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.Node;
import baton.controller.model.NodeResources;
import baton.controller.model.Partition;
import baton.controller.model.resource.Resources;
import baton.controller.rules.gres.GresNeed;
import baton.controller.rules.gres.GresRequest;
import baton.controller.rules.node.NodeCapacity;
import baton.protocol.type.NoVal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Examples of what a job may get when other jobs hold its first choice: as many nodes as it can
 * use, or nodes of another kind.
 *
 * @param suitable all nodes that could be among the job's
 */
record OtherPlaces(ClusterState state, Job job, Partition partition, List<Node> suitable) {
  /** Each kind costs a selection, and every node may have its own amount of memory. */
  private static final int MOST_KINDS = 32;

  /** Each is selected on demand. */
  Stream<Allocation> by(StartLimits.Prospect prospect) {
    return Stream.concat(widest(), onEachKind())
        .flatMap(
            request -> prospect.of(job.toBuilder().request(request).build(), partition).stream());
  }

  /** Other jobs cannot leave it a part of a node if it takes whole ones. */
  private Stream<JobRequest> widest() {
    JobRequest request = job.request();
    long most = request.maxNodes() == 0 ? Long.MAX_VALUE : request.maxNodes();
    long nodes = Math.min(Math.min(parts(), most), Math.min(partition.maxNodes(), suitable.size()));
    if (nodes <= request.minNodes()
        || NodeCapacity.areWholeNodes(state.config(), request, partition)) {
      return Stream.empty();
    }
    return Stream.of(
        request.toBuilder().minNodes(nodes).minCpus(Math.max(nodes, request.minCpus())).build());
  }

  /** Its tasks, or else a total such as {@code --gpus}. */
  private long parts() {
    JobRequest request = job.request();
    return request.taskCount() != 0 && request.taskCount() != NoVal.NO_VAL
        ? request.taskCount()
        : GresRequest.of(request).needs().stream().mapToLong(GresNeed::perJob).max().orElse(0);
  }

  private Stream<JobRequest> onEachKind() {
    JobRequest request = job.request();
    if (request.requiredNodes() != null) {
      return Stream.empty();
    }
    Map<Resources, List<Node>> kinds =
        suitable.stream()
            .collect(
                Collectors.groupingBy(
                    NodeResources::offeredBy, LinkedHashMap::new, Collectors.toList()));
    return kinds.values().stream()
        .limit(kinds.size() == 1 ? 0 : MOST_KINDS)
        .map(nodes -> request.toBuilder().requiredNodes(firstOf(nodes)).build());
  }

  private String firstOf(List<Node> nodes) {
    return nodes.stream()
        .limit(Math.max(1, job.request().minNodes()))
        .map(node -> node.name().value())
        .collect(Collectors.joining(","));
  }
}
