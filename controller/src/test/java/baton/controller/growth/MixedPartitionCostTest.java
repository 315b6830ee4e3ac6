package baton.controller.growth;

import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.model.GresLine;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.Parameter;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/** A submission reads the nodes in front of those that suit it, while no other command can run. */
@Tag("computing")
@ResourceLock(Calls.COUNTER)
final class MixedPartitionCostTest {
  private static final int NODES = 500;
  private static final int MOST_CALLS_PER_NODE = 200;

  @Test
  void aGpuJobSpendsLittleOnNodesWithoutDevices() throws ReflectiveOperationException {
    Method scene =
        CountingLoader.countedMethod(MixedPartitionCostTest.class, "submission", int.class);
    long few = Calls.of((Runnable) scene.invoke(null, NODES));
    long many = Calls.of((Runnable) scene.invoke(null, 2 * NODES));
    long each = (many - few) / NODES;
    assertTrue(each <= MOST_CALLS_PER_NODE, each + " calls for each node");
  }

  /** Only the last node has a GPU. */
  static Runnable submission(int size) {
    Fixture cluster = Events.cluster(size);
    List<NodeDefinition> nodes = new ArrayList<>(cluster.state().config().nodes());
    nodes.set(size - 1, nodes.get(size - 1).toBuilder().gres("gpu:1").build());
    Parameter types = Parameter.builder().name("GresTypes").value("gpu").build();
    cluster.configure(config -> config.nodes(nodes).parameters(List.of(types)));
    GresLine gpu = GresLine.builder().name("gpu").count(1).build();
    cluster.register(NodeName.of("n" + size), registration -> registration.gres(List.of(gpu)));
    JobRequest.Builder request = Fixture.batch().taskCount(2).minCpus(2).tresPerNode("gres:gpu:1");
    cluster.accepted(request);
    return Events.command(cluster, AmongManyJobs.submission(cluster, request.build()));
  }
}
