package baton.controller.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.command.Configure;
import baton.controller.command.SubmitJob;
import baton.controller.model.ClusterConfig;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.scheduler.Budget;
import baton.controller.scheduler.Scheduler;
import baton.protocol.message.MessageType;
import baton.protocol.message.UpdateNodeRequest;
import baton.protocol.net.server.Answer;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import org.junit.jupiter.api.Test;

/** The order in which scontrol update changes a list of nodes. */
final class NodeUpdateOrderTest {
  private final RpcFixture controller = new RpcFixture();

  private void update(UpdateNodeRequest.Builder request) {
    assertEquals(
        Answer.success(),
        controller.ask(Release.V24_11, MessageType.REQUEST_UPDATE_NODE, request.build(), 0));
  }

  private Job job(long id) {
    return controller.state().jobs().require(JobId.of(id));
  }

  @Test
  void jobsAreRequeuedInTheOrderOfTheirNodesNames() {
    ClusterConfig config = RpcFixture.config().toBuilder().release("24.11").build();
    controller.apply(Configure.builder().time(controller.now()).config(config).build());
    for (NodeName node : controller.state().order().names()) {
      controller.apply(
          SubmitJob.builder()
              .time(controller.now())
              .caller(Fixture.ALICE)
              .request(Fixture.batch().memoryMiB(0).requiredNodes(node.value()).build())
              .build());
    }
    controller.apply(
        Scheduler.plan(controller.state(), controller.now(), Budget.unlimited())
            .toCommand(controller.now()));
    assertEquals(JobState.RUNNING, job(2).state());

    update(
        UpdateNodeRequest.builder()
            .nodeNames("n2,n1")
            .nodeState(NodeState.DOWN.value())
            .reason("broken"));

    assertEquals(JobState.PENDING, job(2).state());
    assertTrue(job(1).priority() > job(2).priority());
  }

  @Test
  void addressesAndHostNamesPairWithTheNodesAsWritten() {
    update(UpdateNodeRequest.builder().nodeNames("n2,n1").nodeAddress("a2,a1"));
    update(UpdateNodeRequest.builder().nodeNames("n2,n1").nodeHostname("h2,h1"));
    NodeDefinition first = controller.state().nodes().require(NodeName.of("n1")).definition();
    assertEquals("a1 h1", first.address() + " " + first.hostName());
  }
}
