package baton.controller.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.command.NodeSilence;
import baton.controller.command.NodesSilent;
import baton.controller.dispatch.DispatcherScene;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Nodes that are silent to the leader may answer another controller. */
final class NodeReachabilityWatchTest extends DispatcherScene {
  private int handedOver;
  private final NodeReachabilityWatch watch =
      new NodeReachabilityWatch(log, time, () -> handedOver++);

  @Test
  void whoLosesSightOfMostNodesHandsTheLeadOver() {
    look();
    assertEquals(0, handedOver);
    fallSilent();
    look();
    assertEquals(1, handedOver);
  }

  /** Else the lead would go round for as long as the nodes are without power. */
  @Test
  void whoFindsThemSilentKeepsTheLead() {
    look();
    log.lead(false);
    look();
    fallSilent();
    log.lead(true);
    look();
    fallSilent();
    look();
    assertEquals(0, handedOver);
    register();
    fallSilent();
    look();
    assertEquals(1, handedOver, "they had answered this one");
  }

  private void fallSilent() {
    time.pass(Duration.ofSeconds(5));
    log.apply(
        NodesSilent.builder()
            .time(time.now())
            .nodes(List.of(NodeSilence.builder().node(N1).askedTime(time.now()).build()))
            .build());
  }

  private void look() {
    time.pass(Duration.ofSeconds(5));
    watch.doWork();
  }
}
