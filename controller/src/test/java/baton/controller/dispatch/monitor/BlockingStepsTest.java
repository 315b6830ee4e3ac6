package baton.controller.dispatch.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.clock.WakeSignal;
import baton.controller.command.CreateStep;
import baton.controller.command.StepCompleted;
import baton.controller.conf.value.HealthCheck;
import baton.controller.dispatch.HandTime;
import baton.controller.dispatch.LocalLog;
import baton.controller.dispatch.RecordedChannel;
import baton.controller.dispatch.names.LookupCache;
import baton.controller.dispatch.node.NodeTargets;
import baton.controller.fault.Quarantine;
import baton.controller.fault.RecordingFaultHandler;
import baton.controller.model.NodeDefinition;
import baton.controller.model.StepRequest;
import baton.controller.model.flag.StepFlag;
import baton.protocol.message.MessageType;
import baton.protocol.type.JobId;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The node watch looks for steps that others wait for, in a job of three nodes. */
final class BlockingStepsTest {
  private static final int NODES = 3;

  private final Fixture cluster = Fixture.withNodes(NODES);
  private final HandTime time = new HandTime();
  private final LocalLog log = new LocalLog(time);
  private final RecordedChannel channel = new RecordedChannel();
  private final NodeWatch watch =
      new NodeWatch(
          log,
          channel,
          new NodeTargets(
              new LookupCache<>(name -> InetAddress.getLoopbackAddress(), time, Runnable::run)),
          () -> new HealthCheck(null, Duration.ZERO, Set.of()),
          time,
          new WakeSignal(),
          new Quarantine(new RecordingFaultHandler(), time::monotonicNanos));
  private JobId job;
  private int seen;

  /** The step is made under this leader, which therefore has no other reason to ask. */
  @BeforeEach
  void startStep() {
    List<NodeDefinition> reachable =
        cluster.state().config().nodes().stream()
            .map(node -> node.toBuilder().address("127.0.0.1").port(6818).build())
            .toList();
    cluster.configure(config -> config.nodes(reachable).slurmdTimeoutSeconds(0));
    log.show(any -> cluster.state());

    askedWithin(5);
    job = cluster.accepted(Fixture.batch().minNodes(NODES).minCpus(NODES));
    cluster.schedule();
    srun();
  }

  private void srun() {
    StepRequest request =
        StepRequest.builder()
            .userId(Fixture.ALICE.uid())
            .minNodes(NODES)
            .maxNodes(NODES)
            .taskCount(NODES)
            .cpuCount(NODES)
            .taskDistribution(2)
            .flags(StepFlag.WHOLE.bit())
            .host("login")
            .port(5000)
            .build();
    cluster.apply(
        CreateStep.builder()
            .time(cluster.now())
            .caller(Fixture.ALICE)
            .jobId(job)
            .request(request)
            .build());
  }

  private void end(long step, int lastNode) {
    cluster.apply(
        StepCompleted.builder()
            .time(cluster.now())
            .jobId(job)
            .stepId(step)
            .lastNode(lastNode)
            .build());
  }

  private List<String> askedWithin(int seconds) {

    int first = seen;
    for (int i = 0; i < seconds; i++) {
      time.pass(Duration.ofSeconds(1));
      var _ = watch.doWork();
      while (seen < requests().size()) {
        requests().get(seen++).answer(0);
      }
    }
    return requests().stream().skip(first).map(sent -> sent.node().name()).toList();
  }

  private List<RecordedChannel.Sent> requests() {
    return channel.all(MessageType.REQUEST_NODE_REGISTRATION_STATUS);
  }

  @Test
  void theFirstNodeIsAskedWhileAnotherStepWaits() {
    assertEquals(List.of(), askedWithin(300));
    srun();
    assertEquals(List.of("n1"), askedWithin(90));
    assertEquals(List.of("n1"), askedWithin(120));
  }

  @Test
  void allOtherNodesAreAskedOnceOneHasEnded() {
    srun();
    end(0, 0);
    assertEquals(List.of("n2", "n3"), askedWithin(90));
  }

  @Test
  void theNodesOfANewStepAreAskedOnceAfterAFollowerIsLost() {
    log.loseFollower();
    assertEquals(List.of(), askedWithin(20));
    assertEquals(List.of("n1", "n2", "n3"), askedWithin(5));
    assertEquals(List.of(), askedWithin(300));
  }

  @Test
  void aFollowerThatKeepsFailingDoesNotPostponeTheSearch() {
    int asked = 0;
    for (int loss = 0; loss < 10; loss++) {
      log.loseFollower();
      asked += askedWithin(5).size();
    }
    assertEquals(2 * NODES, asked);
  }

  @Test
  void aLostFollowerCostsNoRegistrationForAnOldStep() {
    assertEquals(List.of(), askedWithin(300));
    log.loseFollower();
    assertEquals(List.of(), askedWithin(300));
  }

  @Test
  void nobodyIsAskedWhileStepsComeAndGo() {
    for (int step = 0; step < 10; step++) {
      srun();
      assertEquals(List.of(), askedWithin(25));
      end(step, NODES - 1);
      srun();
    }
  }
}
