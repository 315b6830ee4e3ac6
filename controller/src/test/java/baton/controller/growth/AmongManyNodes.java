package baton.controller.growth;

import baton.controller.apply.Fixture;
import baton.controller.command.AccountingChanged;
import baton.controller.model.ClusterState;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeDefinition;
import baton.controller.model.Partition;
import baton.controller.model.PriorityConfig;
import baton.controller.model.Qos;
import baton.controller.model.TresKind;
import baton.controller.model.accounting.TresAmounts;
import baton.controller.model.flag.QosFlag;
import baton.controller.model.flag.ShareMode;
import baton.controller.rules.accounting.ClusterRecords;
import baton.controller.rules.limit.RelativeLimits;
import baton.controller.rules.tres.TresId;
import java.util.List;
import java.util.function.UnaryOperator;

/** What one job or one node asks of a cluster that has many nodes. */
final class AmongManyNodes {
  private AmongManyNodes() {}

  static List<Event> events() {
    return List.of(
        submitted("a job with a constraint is submitted", job -> job.features("fast")),
        submitted("a job is submitted that names a node", job -> job.requiredNodes("n7")),
        submitted(
            "a job is submitted that is larger than the cluster", job -> job.minNodes(1_000_000)),
        Event.ofOne(
            "a job of several tasks is submitted while all nodes are taken",
            size -> {
              Fixture cluster = Events.cluster(size);
              cluster.accepted(
                  Fixture.batch().minNodes(size).minCpus(size).shareMode(ShareMode.ALONE));
              cluster.schedule();
              JobRequest request = Fixture.batch().taskCount(8).minCpus(8).build();
              return Events.command(cluster, AmongManyJobs.submission(cluster, request));
            }),
        Event.ofOne(
            "a job is submitted whose priority counts its part of the partition",
            size -> {
              Fixture cluster = cluster(size);
              cluster.configure(config ->
                  config
                      .priorityType("priority/multifactor")
                      .priority(PriorityConfig.builder().weightTres("cpu=1000").build()));
              return Events.command(
                  cluster, AmongManyJobs.submission(cluster, Fixture.batch().build()));
            }),
        Event.ofOne(
            "a limit is a percentage of the cluster's billing", AmongManyNodes::relativeBilling),
        Event.ofOne(
            "a node that registers is told what the cluster has",
            size -> {
              Fixture cluster = cluster(size);
              cluster.apply(
                  AccountingChanged.builder()
                      .time(cluster.now())
                      .tres(List.of(TresKind.builder().id(1001).type("gres").name("gpu").build()))
                      .build());
              ClusterState state = cluster.state();
              return () -> {
                if (ClusterRecords.tres(state).get(0).count() != size) {
                  throw new IllegalStateException("it is told of other devices");
                }
              };
            }));
  }

  private static Runnable relativeBilling(int size) {
    Fixture cluster = cluster(size);
    Partition main = cluster.state().config().partitions().getFirst();
    cluster.configure(
        config -> config.partitions(List.of(main.toBuilder().billingWeights("CPU=10").build())));
    Qos half =
        Qos.builder()
            .name("half")
            .flags(QosFlag.RELATIVE.bit())
            .maxTresPerJob(TresAmounts.of("5=50"))
            .build();
    ClusterState state = cluster.state();
    return () -> {
      if (RelativeLimits.of(state, half).maxTresPerJob().of(TresId.BILLING, 0) != 20L * size) {
        throw new IllegalStateException("the limit is of another billing");
      }
    };
  }

  private static Event submitted(String name, UnaryOperator<JobRequest.Builder> asks) {
    return Event.ofOne(
        name,
        size -> {
          Fixture cluster = cluster(size);
          JobRequest request = asks.apply(Fixture.batch()).build();
          return Events.command(cluster, AmongManyJobs.submission(cluster, request));
        });
  }

  /** Each node has a feature and a device. */
  private static Fixture cluster(int nodes) {
    Fixture cluster = Events.cluster(nodes);
    cluster.configure(config -> config.nodes(equipped(config.build().nodes())));
    return cluster;
  }

  private static List<NodeDefinition> equipped(List<NodeDefinition> nodes) {
    return nodes.stream()
        .map(one -> one.toBuilder().features("fast").gres("gpu:1").build())
        .toList();
  }
}
