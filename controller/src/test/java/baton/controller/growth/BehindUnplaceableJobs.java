package baton.controller.growth;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.apply.TestTopologies;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeDefinition;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.scheduler.ImmediateStart;
import baton.protocol.type.JobId;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * An allocation behind jobs that no selection places, each of another kind. It may read all nodes,
 * but not once for each of these jobs.
 */
final class BehindUnplaceableJobs {
  private static final int NODES_PER_JOB = 20;

  private BehindUnplaceableJobs() {}

  static List<Event> events() {
    return List.of(allocation("main"), allocation("main", "other"));
  }

  private static Event allocation(String... partitions) {
    List<PartitionName> names = Stream.of(partitions).map(PartitionName::of).toList();
    return Event.ofAll(
        "an allocation behind unplaceable jobs in " + String.join(",", partitions),
        size -> {
          Fixture cluster = withFeaturesOnTwoIslands(size);
          JobRequest.Builder apart =
              Fixture.batch().features("[a*1&b*1]").minNodes(2).minCpus(2).partitions(names);
          JobId last = null;
          for (int minutes = 1; minutes <= size / NODES_PER_JOB; minutes++) {
            last = cluster.accepted(apart.timeLimitMinutes(minutes));
          }
          cluster.schedule();
          assertEquals(JobReason.BAD_CONSTRAINTS, cluster.job(last).reason());
          Job job = cluster.job(cluster.accepted(Fixture.batch()));
          return () -> ImmediateStart.decide(cluster.state(), job, cluster.now(), true);
        });
  }

  private static Fixture withFeaturesOnTwoIslands(int size) {
    Fixture cluster = Events.cluster(size);
    List<NodeDefinition> nodes = new ArrayList<>(cluster.state().config().nodes());
    nodes.set(0, nodes.get(0).toBuilder().features("a").build());
    nodes.set(size - 1, nodes.get(size - 1).toBuilder().features("b").build());
    Partition main = cluster.state().config().partitions().get(0);
    Partition other = main.toBuilder().name(PartitionName.of("other")).flags(0).build();
    cluster.configure(config ->
        config
            .nodes(nodes)
            .partitions(List.of(main, other))
            .topologies(List.of(TestTopologies.islands(size, size / 2))));
    return cluster;
  }
}
