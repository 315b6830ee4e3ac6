package baton.controller.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.command.NodeResponse;
import baton.controller.command.NodesResponded;
import baton.controller.command.TimePassed;
import baton.controller.model.ClusterState;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.node.NodeLifecycle;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A node that does not answer is marked, unless it has been heard of since it was asked. */
class NodeSilenceTest {
  private static final NodeName N1 = NodeName.of("n1");

  @Test
  void aNodeThatDoesNotAnswerIsMarkedUntilItRegisters() {
    Fixture cluster = Fixture.withNodes(1);
    cluster.pass(10);
    Instant asked = cluster.now();
    cluster.pass(5);
    cluster.apply(Fixture.silent(cluster.now(), asked, N1));
    assertEquals(true, isSilent(cluster));
    cluster.register(N1);
    assertEquals(false, isSilent(cluster));
  }

  @Test
  void aRegistrationThatCameAfterTheQuestionCountsForMore() {
    Fixture cluster = Fixture.withNodes(1);
    Instant asked = cluster.now();
    cluster.pass(5);
    cluster.register(N1);
    cluster.pass(5);
    cluster.apply(Fixture.silent(cluster.now(), asked, N1));
    assertEquals(false, isSilent(cluster));
  }

  @Test
  void aNodeThatNobodyAskedForLongIsNotDownWithTheFirstQuestion() {
    Fixture cluster = Fixture.withNodes(1);
    cluster.pass(400);
    cluster.apply(Fixture.silent(cluster.now(), cluster.now(), N1));
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
    assertEquals(NodeState.IDLE, node(cluster).baseState());
    cluster.pass(149);
    cluster.apply(Fixture.silent(cluster.now(), cluster.now(), N1));
    assertEquals(false, Deadlines.isDue(cluster.state().config(), node(cluster), cluster.now()));
    cluster.pass(1);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
    assertEquals(NodeState.DOWN, node(cluster).baseState());
  }

  @Test
  void aNodeThatAnswersMayTellItsLoad() {
    Fixture cluster = Fixture.withNodes(1);
    NodeResponse.Builder response = NodeResponse.builder().node(N1);
    answer(cluster, response.cpuLoad(150).freeMemoryMiB(400).build());
    answer(cluster, NodeResponse.builder().node(N1).build());
    assertEquals(150, node(cluster).cpuLoad());
    assertEquals(400, node(cluster).freeMemoryMiB());
  }

  @Test
  void aNodeThatIsGoneIsNeitherHeardNorSilent() {
    Fixture cluster = Fixture.withNodes(1);
    ClusterState before = cluster.state();
    NodeName gone = NodeName.of("n2");
    answer(cluster, NodeResponse.builder().node(gone).build());
    cluster.apply(Fixture.silent(cluster.now(), cluster.now(), gone));
    assertEquals(before.nodes(), cluster.state().nodes());
  }

  @Test
  void aNodeWhoseStateIsNotKnownIsToRegisterWhenItAnswers() {
    Fixture cluster = Fixture.withNodes(1);
    cluster.configure(config -> config.nodes(Fixture.config(2).nodes()));
    NodeName added = NodeName.of("n2");
    cluster.register(added, told -> told.cpus(1));
    assertEquals(false, cluster.state().nodes().require(added).registrationOwed());
    cluster.pass(10);
    cluster.apply(Fixture.silent(cluster.now(), cluster.now(), added));
    answer(cluster, NodeResponse.builder().node(added).build());
    assertEquals(NodeState.UNKNOWN, cluster.state().nodes().require(added).baseState());
    assertEquals(true, cluster.state().nodes().require(added).registrationOwed());
  }

  private static void answer(Fixture cluster, NodeResponse response) {
    cluster.apply(NodesResponded.builder().time(cluster.now()).nodes(List.of(response)).build());
  }

  private static Node node(Fixture cluster) {
    return cluster.state().nodes().get(N1).orElseThrow();
  }

  private static boolean isSilent(Fixture cluster) {
    return NodeLifecycle.has(cluster.state().nodes().get(N1).orElseThrow(), NodeFlag.NO_RESPOND);
  }
}
