package baton.controller.web.cluster;

import baton.controller.fault.Failures;
import baton.controller.model.ClusterState;
import baton.controller.model.Holding;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.resource.Resources;
import baton.controller.query.NodeAnswers;
import baton.controller.query.Requester;
import baton.controller.query.Visibility;
import baton.controller.rules.job.JobWords;
import baton.protocol.message.NodeInfo;
import baton.protocol.type.NoVal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Builds a node's page from the current state. */
final class NodeDetails {
  private static final double LOAD_SCALE = 100;

  private NodeDetails() {}

  /** Empty if there is no such node, or the requester may not see it. */
  static Optional<NodeDetail> of(
      ClusterState state, Requester requester, String name, Failures failures) {
    return state.order().names().stream()
        .filter(known -> known.value().equals(name))
        .flatMap(known -> NodeAnswers.single(state, requester, name, failures).nodes().stream())
        .findFirst()
        .map(info -> detail(state, new Visibility(state, requester), info));
  }

  private static NodeDetail detail(ClusterState state, Visibility visibility, NodeInfo info) {
    Node node = state.nodes().require(NodeName.of(info.nodeName()));
    List<NodeDetail.JobOnNode> jobs = new ArrayList<>();
    for (Holding holding : state.holdingsOn(node.name())) {
      Job job = state.jobs().require(holding.jobId());
      if (visibility.shows(job)) {
        jobs.add(onNode(job, holding.held()));
      }
    }
    return new NodeDetail(
        VisibleCluster.withPartitions(
            state,
            VisibleCluster.partitions(state, visibility),
            NodeCensus.row(state, ReservedNow.of(state), node, info)),
        info.reasonTime() == 0 ? null : info.reasonTime(),
        info.reservationName(),
        info.activeFeatures(),
        info.gres(),
        info.comment(),
        node.cpuLoad() == NoVal.NO_VAL ? null : node.cpuLoad() / LOAD_SCALE,
        info.bootTime() == 0 ? null : info.bootTime(),
        info.version(),
        jobs);
  }

  private static NodeDetail.JobOnNode onNode(Job job, Resources held) {
    JobRequest request = job.request();
    boolean ends = job.endTime() != null && job.timeLimitMinutes() < NoVal.NO_VAL;
    return new NodeDetail.JobOnNode(
        JobWords.id(job),
        request.name(),
        JobWords.user(job),
        JobWords.state(job),
        held.cpus(),
        held.memoryMiB(),
        NodeCensus.gpus(held.gres()),
        ends ? job.endTime().getEpochSecond() : null);
  }
}
