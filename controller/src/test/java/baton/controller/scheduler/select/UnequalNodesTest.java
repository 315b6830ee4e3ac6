package baton.controller.scheduler.select;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.model.GresLine;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeDefinition;
import baton.controller.model.Parameter;
import baton.controller.model.flag.RequestFlag;
import baton.controller.rules.gres.GresFlag;
import baton.protocol.type.JobId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An accepted job starts even if the nodes of lowest weight are the wrong ones for it. */
final class UnequalNodesTest {
  private static final List<Integer> WEIGHTS = List.of(2, 2, 1, 1);
  private static final List<Integer> GPUS = List.of(4, 1, 1, 1);

  private final Fixture cluster = Fixture.withNodes(WEIGHTS.size());

  private List<String> nodesOf(String release, JobRequest.Builder request) {
    return nodesOf(release, List.of(4, 4, 4, 4), request);
  }

  private List<String> nodesOf(String release, List<Integer> cpus, JobRequest.Builder request) {
    List<NodeDefinition> nodes = new ArrayList<>();
    for (NodeDefinition node : cluster.state().config().nodes()) {
      int i = nodes.size();
      nodes.add(
          node.toBuilder()
              .cpus(cpus.get(i))
              .coresPerSocket(cpus.get(i))
              .weight(WEIGHTS.get(i))
              .gres("gpu:" + GPUS.get(i))
              .build());
    }
    Parameter types = Parameter.builder().name("GresTypes").value("gpu").build();
    cluster.configure(config -> config.release(release).nodes(nodes).parameters(List.of(types)));
    for (int i = 0; i < nodes.size(); i++) {
      GresLine gpus =
          GresLine.builder().name("gpu").count(GPUS.get(i)).flags(GresFlag.HAS_FILE.bit()).build();
      cluster.register(nodes.get(i).name(), told -> told.gres(List.of(gpus)));
    }
    JobId id = cluster.accepted(request);
    cluster.schedule();
    return cluster.job(id).allocation().stream()
        .flatMap(allocation -> allocation.nodes().stream())
        .map(share -> share.node().value())
        .toList();
  }

  @ParameterizedTest
  @ValueSource(strings = {"22.05", "24.11", "26.05"})
  void oneTaskGetsTheNodeThatHasAllItsGpus(String release) {
    assertEquals(
        List.of("n1"), nodesOf(release, Fixture.batch().taskCount(1).tresPerJob("gres:gpu:3")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"22.05", "24.11", "26.05"})
  void aNodeLimitLeavesRoomForTheNodeWithMostGpus(String release) {
    JobRequest.Builder request =
        Fixture.batch().minNodes(2).maxNodes(2).minCpus(2).taskCount(2).tresPerJob("gres:gpu:5");
    assertEquals(List.of("n1", "n4"), nodesOf(release, request));
  }

  @ParameterizedTest
  @ValueSource(strings = {"22.05", "24.11", "26.05"})
  void aContiguousJobSkipsALighterRunThatIsTooShort(String release) {
    JobRequest.Builder request =
        Fixture.batch().contiguous(true).minNodes(2).minCpus(2).taskCount(2).excludedNodes("n3");
    assertEquals(List.of("n1", "n2"), nodesOf(release, request));
  }

  @ParameterizedTest
  @ValueSource(strings = {"22.05", "24.11", "26.05"})
  void aRangeOfNodesKeepsASmallNodeBesideTheLargeOne(String release) {
    JobRequest.Builder request =
        Fixture.batch()
            .minNodes(1)
            .maxNodes(2)
            .minCpus(5)
            .taskCount(5)
            .bitFlags(RequestFlag.SPREAD.bit());
    assertEquals(List.of("n1", "n4"), nodesOf(release, List.of(4, 1, 1, 1), request));
  }
}
