package baton.controller.apply.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.command.UpdateNodes;
import baton.controller.model.FeatureHelpers;
import baton.controller.model.Format;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.NodeSet;
import baton.controller.model.NodeState;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.node.NodeSets;
import baton.protocol.error.SlurmError;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What is taken over of a change of nodes that is answered with an error. */
class RefusedNodeUpdateTest {
  private static final NodeName N1 = NodeName.of("n1");
  private static final NodeName N2 = NodeName.of("n2");

  private final Fixture cluster = Fixture.withNodes(2);
  private final long weight = node(N1).weight();

  private Node node(NodeName name) {
    return cluster.state().nodes().require(name);
  }

  private Reply update(UpdateNodes.Builder command, NodeName... nodes) {
    command.time(cluster.now()).caller(Fixture.ROOT).nodes(List.of(nodes)).weight(3);
    return cluster.apply(command.build()).reply();
  }

  private static UpdateNodes.Builder resume() {
    return UpdateNodes.builder().state(NodeFlag.RESUME.bit()).gres("bandwidth:2").comment("seen");
  }

  @Test
  void oneRefusedStateKeepsWeightAndGresOfAll() {
    cluster.setNode(N1, NodeState.DOWN.value());
    assertEquals(
        new Reply.Accepted(SlurmError.ESLURM_INVALID_NODE_STATE), update(resume(), N1, N2));
    for (NodeName name : List.of(N1, N2)) {
      assertEquals(NodeState.IDLE, node(name).baseState());
      assertEquals("seen", node(name).comment());
      assertEquals(weight, node(name).weight());
      assertNull(node(name).definition().gres());
    }
  }

  @Test
  void refusedFeaturesKeepTheWeight() {
    assertEquals(
        new Reply.Accepted(SlurmError.ESLURM_ACTIVE_FEATURE_NOT_SUBSET),
        update(UpdateNodes.builder().featuresActive("none"), N1));
    assertEquals(weight, node(N1).weight());
  }

  @Test
  void theFirstNodeDecidesOnAvailableFeatures() {
    update(UpdateNodes.builder().features("a").featuresActive("a"), N1);
    update(UpdateNodes.builder().features("b").featuresActive("b"), N2);
    assertEquals(
        new Reply.Accepted(SlurmError.ESLURM_ACTIVE_FEATURE_NOT_SUBSET),
        update(UpdateNodes.builder().features("b,c"), N2, N1));
    assertEquals("b", node(N2).featuresAvailable());
    assertEquals(Reply.ACCEPTED, update(UpdateNodes.builder().features("a,c"), N2, N1));
    assertEquals("a,c", node(N2).featuresActive());
  }

  @Test
  void activeFeaturesStopAtTheFirstNodeWithoutThem() {
    update(UpdateNodes.builder().features("a,c").featuresActive("c"), N1);
    update(UpdateNodes.builder().features("b,c").featuresActive("c"), N2);
    update(UpdateNodes.builder().featuresActive("a"), N1, N2);
    update(UpdateNodes.builder().featuresActive("b"), N1, N2);
    assertEquals("a", node(N1).featuresActive());
    assertEquals("c", node(N2).featuresActive());

    cluster.show(state -> state.with(state.facts().toBuilder().format(Format.V4).build()));
    update(UpdateNodes.builder().featuresActive("b"), N1, N2);
    assertEquals("b", node(N2).featuresActive());
  }

  @Test
  void withoutARefusalBothAreSet() {
    cluster.setNode(N1, NodeState.DOWN.value());
    assertEquals(Reply.ACCEPTED, update(resume(), N1));
    assertEquals(3, node(N1).weight());
    assertEquals("bandwidth:2", node(N1).definition().gres());
  }

  @Test
  void oldLogsKeepTheirMeaning() {
    cluster.show(state -> state.with(state.facts().toBuilder().format(Format.V4).build()));
    update(resume(), N1);
    assertEquals(3, node(N1).weight());
    assertEquals("bandwidth:2", node(N1).definition().gres());
  }

  @Test
  void aSetNamesEachNodeWithItsFeatureOnce() {
    NodeSet set = NodeSet.builder().name("fresh").feature("new").build();
    cluster.configure(config -> config.nodeSets(List.of(set)));
    update(UpdateNodes.builder().features("new").featuresActive("new"), N2);
    NodeName name = NodeName.of(set.name());
    assertEquals(List.of(N2), NodeSets.expanded(cluster.state(), List.of(name)));
    assertEquals(List.of(N2, N1), NodeSets.expanded(cluster.state(), List.of(N2, N1, N1, name)));
  }

  @Test
  void withHelpersEachNodeChecksItsActiveFeatures() {
    cluster.configure(config -> config.featureHelpers(FeatureHelpers.builder().build()));
    update(UpdateNodes.builder().features("b").featuresActive("b"), N2);
    assertEquals(
        new Reply.Accepted(SlurmError.ESLURM_ACTIVE_FEATURE_NOT_SUBSET),
        update(UpdateNodes.builder().features("a"), N1, N2));
    assertEquals("a", node(N1).featuresAvailable());
    assertEquals("b", node(N2).featuresAvailable());
  }
}
