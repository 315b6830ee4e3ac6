package baton.controller.scheduler.select;

import baton.controller.apply.Fixture;
import baton.controller.model.JobRequest;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.protocol.type.JobId;
import java.util.List;
import java.util.stream.Collectors;

/** A cluster for tests that submit jobs one by one and check their nodes. */
abstract class SelectionScene {
  Fixture cluster;

  SelectionScene(int nodes) {
    cluster = Fixture.withNodes(nodes);
  }

  String nodesOf(JobRequest.Builder request) {
    JobId id = cluster.accepted(request);
    cluster.schedule();
    return cluster.job(id).allocation().stream()
        .flatMap(held -> held.nodes().stream())
        .map(share -> share.node().value())
        .collect(Collectors.joining(","));
  }

  static JobRequest.Builder in(String partition) {
    return Fixture.batch().partitions(List.of(PartitionName.of(partition)));
  }

  Partition.Builder partition(String name) {
    return cluster.state().config().partitions().get(0).toBuilder()
        .name(PartitionName.of(name))
        .flags(0);
  }
}
