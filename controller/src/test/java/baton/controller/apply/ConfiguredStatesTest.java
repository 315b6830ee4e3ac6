package baton.controller.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.model.JobState;
import baton.controller.model.Node;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.node.NodeLifecycle;
import baton.protocol.type.JobId;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The State of a node that exists already changes in slurm.conf. */
class ConfiguredStatesTest {
  private static final NodeName N1 = NodeName.of("n1");
  private static final long UNSET = NodeState.UNKNOWN.value();
  private static final long CLOUD =
      NodeState.IDLE.value() | NodeFlag.CLOUD.bit() | NodeFlag.POWERED_DOWN.bit();

  private final Fixture cluster = Fixture.withNodes(1);
  private final NodeDefinition line = cluster.state().config().nodes().getFirst();

  private void configure(long state, String reason) {
    cluster.configure(
        config -> config.nodes(List.of(line.toBuilder().state(state).reason(reason).build())));
  }

  private Node node() {
    return cluster.state().nodes().require(N1);
  }

  private void beginAsFuture() {
    configure(NodeState.FUTURE.value(), null);
    cluster.setNode(N1, NodeState.FUTURE.value());
    cluster.pass(3600);
  }

  @Test
  void aNodeThatIsNoLongerFutureIsAskedToRegister() {
    beginAsFuture();
    configure(UNSET, null);
    assertEquals(NodeState.IDLE, node().baseState());
    assertTrue(NodeLifecycle.has(node(), NodeFlag.NO_RESPOND));
    assertTrue(node().registrationOwed());
    assertEquals(cluster.now(), node().lastResponse());
  }

  @Test
  void aFutureNodeThatMovesToTheCloudCanBeWoken() {
    cluster.configure(config ->
        config.parameters(
            Fixture.parameters("SuspendProgram=/s", "ResumeProgram=/r", "SuspendTime=600")));
    beginAsFuture();
    configure(CLOUD, null);
    assertEquals(CLOUD, node().baseState().value() | node().flags());
  }

  @Test
  void aNodeThatIsUpStaysUpInAndOutOfTheCloud() {
    configure(CLOUD, null);
    assertEquals(NodeFlag.CLOUD.bit(), node().flags());
    configure(UNSET, null);
    assertEquals(0, node().flags());
    assertEquals(NodeState.IDLE, node().baseState());
  }

  @Test
  void aCloudNodeThatIsDrainedStaysInTheCloud() {
    configure(CLOUD, null);
    configure(NodeFlag.DRAIN.bit(), "fan");
    assertEquals(NodeFlag.CLOUD.bit() | NodeFlag.DRAIN.bit(), node().flags());
  }

  @Test
  void anIdleNodeGoesDownAndStaysSoWithoutTheLine() {
    configure(NodeState.DOWN.value(), "disk");
    configure(UNSET, null);
    assertEquals(NodeState.DOWN, node().baseState());
    assertEquals("disk", node().reason());
  }

  @Test
  void aBusyNodeIsDrainedInstead() {
    JobId job = cluster.accepted(Fixture.batch());
    cluster.schedule();
    cluster.sendLaunch(job);
    configure(NodeState.DOWN.value(), "disk");
    assertEquals(JobState.RUNNING, cluster.job(job).state());
    assertTrue(NodeLifecycle.has(node(), NodeFlag.DRAIN));
  }

  @Test
  void anUnchangedLineUndoesNoResume() {
    configure(NodeFlag.DRAIN.bit(), "fan");
    assertTrue(NodeLifecycle.has(node(), NodeFlag.DRAIN));
    cluster.setNode(N1, NodeFlag.RESUME.bit());
    cluster.register(N1);
    configure(NodeFlag.DRAIN.bit(), "fan");
    assertTrue(NodeLifecycle.isAvailable(node()));
  }
}
