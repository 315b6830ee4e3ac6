package baton.controller.growth;

import baton.controller.apply.Fixture;
import baton.controller.apply.TestSites;
import baton.controller.command.Configure;
import baton.controller.command.SetTriggers;
import baton.controller.command.UpdateNodes;
import baton.controller.fault.Failures;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.EventTrigger;
import baton.controller.model.GresLine;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.Parameter;
import baton.controller.model.Partition;
import baton.controller.query.NodeAnswers;
import baton.controller.query.Requester;
import baton.controller.rules.TriggerEvent;
import baton.controller.rules.gres.GresFlag;
import baton.controller.scheduler.Budget;
import baton.controller.scheduler.Scheduler;
import baton.protocol.type.Gid;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.util.List;
import java.util.function.UnaryOperator;

/** What happens to all nodes at once, and questions about all of them. */
final class OfAllNodes {
  private OfAllNodes() {}

  static List<Event> events() {
    return List.of(
        Event.ofAll(
            "all nodes get other addresses",
            size -> {
              Fixture cluster = Events.cluster(size);
              return Events.command(
                  cluster,
                  UpdateNodes.builder()
                      .time(cluster.now())
                      .caller(Fixture.ROOT)
                      .nodes(cluster.state().order().names())
                      .nodeAddresses("cloud[1-" + size + "]")
                      .build());
            }),
        Event.ofAll("a plan fills idle nodes with jobs that want GPUs", OfAllNodes::filling),
        Event.ofAll(
            "a plan fills unequal nodes under select/linear",
            size -> startingAll(size, size, TestSites::linearWithTwoWeights)),
        Event.ofAll(
            "a plan fills two rows under gang scheduling",
            size -> startingAll(size / 2, size, TestSites::gangWithTwoRows)),
        Event.ofAll(
            "sinfo is answered where partitions weigh what they bill",
            size -> {
              Fixture cluster = Events.cluster(size);
              cluster.configure(config -> {
                Partition main = config.build().partitions().get(0);
                return config.partitions(
                    List.of(main.toBuilder().billingWeights("CPU=2.0").build()));
              });
              ClusterState state = cluster.state();
              Requester root =
                  new Requester(Uid.ROOT, Gid.of(0), true, Release.NEWEST, 0, cluster.now());
              return () -> NodeAnswers.all(state, root, new Failures());
            }),
        Event.ofAll(
            "nodes go down that a trigger names",
            size -> {
              Fixture cluster = Events.cluster(size);
              EventTrigger trigger =
                  EventTrigger.builder()
                      .resourceType(TriggerEvent.OF_NODES)
                      .resource("n[1-" + size + "]")
                      .events(TriggerEvent.DOWN)
                      .userId(Uid.ROOT)
                      .program("/site/tell")
                      .build();
              cluster.apply(
                  SetTriggers.builder().time(cluster.now()).triggers(List.of(trigger)).build());
              return Events.command(
                  cluster,
                  UpdateNodes.builder()
                      .time(cluster.now())
                      .caller(Fixture.ROOT)
                      .nodes(List.copyOf(cluster.state().nodes().keys()))
                      .state(NodeState.DOWN.value())
                      .build());
            }),
        Event.ofAll("nodes leave slurm.conf that are owed something", OfAllNodes::removingNodes));
  }

  private static Runnable removingNodes(int size) {
    Fixture cluster = Events.cluster(size);
    for (int i = 0; i < size; i++) {
      cluster.accepted(Fixture.batch().minCpus(4));
    }
    cluster.schedule();
    return Events.command(
        cluster,
        Configure.builder()
            .time(cluster.now())
            .config(ofOneNode(cluster.state().config()))
            .build());
  }

  private static ClusterConfig ofOneNode(ClusterConfig config) {
    Partition main = config.partitions().get(0);
    return config.toBuilder()
        .release("23.11")
        .nodes(config.nodes().subList(0, 1))
        .partitions(List.of(main.toBuilder().members(main.members().subList(0, 1)).build()))
        .build();
  }

  private static Runnable startingAll(
      int nodes, int jobs, UnaryOperator<ClusterConfig.Builder> site) {
    Fixture cluster = Events.cluster(nodes);
    cluster.configure(site);
    for (int i = 0; i < jobs; i++) {
      cluster.accepted(Fixture.batch().minCpus(4).taskCount(4));
    }
    return () -> {
      if (Scheduler.starts(cluster.state(), cluster.now(), Budget.unlimited()).size() != jobs) {
        throw new IllegalStateException("not all jobs start");
      }
    };
  }

  private static Runnable filling(int size) {
    Fixture cluster = Events.cluster(size);
    cluster.configure(config ->
        config
            .parameters(List.of(Parameter.builder().name("GresTypes").value("gpu").build()))
            .nodes(
                config.build().nodes().stream()
                    .map(one -> one.toBuilder().gres("gpu:2").build())
                    .toList()));
    GresLine gpus = GresLine.builder().name("gpu").count(2).flags(GresFlag.HAS_FILE.bit()).build();
    for (NodeName node : cluster.state().nodes().keys()) {
      cluster.register(node, told -> told.gres(List.of(gpus)));
      cluster.accepted(Fixture.batch().tresPerNode("gres:gpu:1"));
      cluster.accepted(Fixture.batch().tresPerJob("gres:gpu:1"));
    }
    return () -> {
      if (Scheduler.starts(cluster.state(), cluster.now(), Budget.unlimited()).size() != 2 * size) {
        throw new IllegalStateException("not all jobs start");
      }
    };
  }
}
