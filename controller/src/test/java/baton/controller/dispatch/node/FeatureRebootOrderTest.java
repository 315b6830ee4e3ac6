package baton.controller.dispatch.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.command.Configure;
import baton.controller.command.SubmitJob;
import baton.controller.dispatch.DispatcherScene;
import baton.controller.model.ClusterConfig;
import baton.controller.model.FeatureHelpers;
import baton.protocol.message.MessageType;
import baton.protocol.net.client.SendFailure;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A node that is back may run its job, so no order to change features is sent twice. */
final class FeatureRebootOrderTest extends DispatcherScene {
  @BeforeEach
  void orderAReboot() {
    work();
    ClusterConfig config = log.state().config();
    log.apply(
        Configure.builder()
            .time(time.now())
            .config(
                config.toBuilder()
                    .nodes(List.of(config.nodes().get(0).toBuilder().features("b").build()))
                    .featureHelpers(FeatureHelpers.builder().changeable(List.of("b")).build())
                    .build())
            .build());
    log.apply(
        SubmitJob.builder()
            .time(time.now())
            .caller(ALICE)
            .request(Fixture.batch().features("b").memoryMiB(100).build())
            .build());
    plan();
    work();
  }

  private void assertTheNodeIsAskedInstead() {
    pass(20);
    assertEquals(1, channel.all(MessageType.REQUEST_REBOOT_NODES).size());
    assertTrue(log.state().effects().isEmpty());
    assertTrue(log.state().nodes().require(N1).registrationOwed());
  }

  @Test
  void afterAFailover() {
    lead();
    assertTheNodeIsAskedInstead();
  }

  @Test
  void afterARefusedConnection() {
    channel.last(MessageType.REQUEST_REBOOT_NODES).fail(SendFailure.Reason.REFUSED);
    assertTheNodeIsAskedInstead();
  }
}
