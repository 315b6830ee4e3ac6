package baton.controller.rpc.job;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.model.ClusterState;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.protocol.message.JobDescription;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code sbatch --nodelist='feature{fast}'}. */
final class NodeFunctionsTest {

  @ParameterizedTest
  @CsvSource({
    "24.11, feature{fast}, n[2-3]",
    "24.11, 'n1,feature{ssd},feature{none}', 'n[1,3]'",
    "24.11, switch{leaf}, switch{leaf}",
    "24.05, feature{fast}, feature{fast}"
  })
  void aFeatureStandsForItsNodes(String release, String typed, String expected) {
    Fixture cluster = Fixture.withNodes(3);
    cluster.configure(config -> config.release(release));
    ClusterState state = with(with(cluster.state(), "n2", "fast"), "n3", "ssd,fast");
    JobDescription asked =
        JobDescriptions.withNodeNames(
            JobDescription.builder().requiredNodes(typed).excludedNodes(typed).build(), state);
    assertEquals(expected, asked.requiredNodes());
    assertEquals(expected, asked.excludedNodes());
  }

  private static ClusterState with(ClusterState state, String name, String features) {
    Node node = state.nodes().require(NodeName.of(name));
    return state.with(node.toBuilder().featuresAvailable(features).build());
  }
}
