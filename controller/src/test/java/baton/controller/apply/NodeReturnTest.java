package baton.controller.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import baton.controller.command.BatchLaunchAnswered;
import baton.controller.command.NodeResponse;
import baton.controller.command.NodesResponded;
import baton.controller.command.TimePassed;
import baton.controller.command.UpdateNodes;
import baton.controller.model.EffectId;
import baton.controller.model.Format;
import baton.controller.model.JobState;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.flag.NodeFlag;
import baton.protocol.type.JobId;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** ReturnToService: which nodes that are down come back when they answer. */
final class NodeReturnTest {
  private static final NodeName N1 = NodeName.of("n1");
  private final Fixture cluster = Fixture.withNodes(1);

  private Node node() {
    return cluster.state().nodes().require(N1);
  }

  private void answer() {
    NodeResponse response = NodeResponse.builder().node(N1).build();
    cluster.apply(NodesResponded.builder().time(cluster.now()).nodes(List.of(response)).build());
  }

  private void set(long state) {
    cluster.apply(
        UpdateNodes.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .nodes(List.of(N1))
            .state(state)
            .reason("by hand")
            .build());
  }

  /** Nobody hears of it until it is down for that. */
  private void silence() {
    silence("Not responding");
  }

  private void silence(String expectedReason) {
    cluster.pass(400);
    cluster.apply(Fixture.silent(cluster.now(), cluster.now(), N1));
    cluster.pass(150);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
    assertEquals(NodeState.DOWN, node().baseState());
    assertEquals(expectedReason, node().reason());
    cluster.pass(5);
  }

  @ParameterizedTest
  @CsvSource({"22.05, by hand", "23.02, by hand : Not responding"})
  void aDrainedNodeThatFallsSilentStaysDown(String release, String reason) {
    cluster.configure(config -> config.release(release).returnToService(1));
    set(NodeFlag.DRAIN.bit());
    silence(reason);
    answer();
    assertEquals(NodeState.DOWN, node().baseState());
  }

  /** Without accounting, 24.11 keeps the reason of a node that has returned. */
  @Test
  void aNodeReturnsFromItsSecondSilence() {
    cluster.configure(config -> config.release("24.11").returnToService(1));
    for (int round = 0; round < 2; round++) {
      silence();
      answer();
      assertEquals(NodeState.IDLE, node().baseState());
      assertEquals("Not responding", node().reason());
    }
  }

  @ParameterizedTest
  @CsvSource({"0, DOWN", "1, IDLE", "2, IDLE"})
  void aNodeThatWasSilent(int mode, NodeState expected) {
    cluster.configure(config -> config.returnToService(mode));
    silence();
    answer();
    assertEquals(expected, node().baseState());
    if (expected == NodeState.IDLE) {
      assertNull(node().reason());
      assertEquals(cluster.now(), node().lastBusy(), "power saving counts from here");
    }
  }

  @ParameterizedTest
  @CsvSource({"0, DOWN", "1, DOWN", "2, IDLE"})
  void aNodeThatWasTakenDownByHand(int mode, NodeState expected) {
    cluster.configure(config -> config.returnToService(mode));
    set(NodeState.DOWN.value());
    answer();
    assertEquals(expected, node().baseState());
  }

  @ParameterizedTest
  @CsvSource({"1", "2"})
  void aDrainedNodeKeepsItsReason(int mode) {
    cluster.configure(config -> config.returnToService(mode));
    set(NodeFlag.DRAIN.bit());
    set(NodeState.DOWN.value());
    answer();
    assertEquals("by hand", node().reason());
    set(NodeState.DOWN.value());
    cluster.register(N1);
    assertEquals("by hand", node().reason());
  }

  /** One that was rebooted meanwhile may have lost more than its connection. */
  @ParameterizedTest
  @CsvSource({
    "0, false, DOWN, Not responding",
    "1, false, IDLE,",
    "1, true, DOWN, Node unexpectedly rebooted",
    "2, false, IDLE,",
    "2, true, IDLE,"
  })
  void aNodeThatWasSilentAndRegisters(
      int mode, boolean rebooted, NodeState expected, String reason) {
    cluster.configure(config -> config.returnToService(mode));
    Instant boot = cluster.now().plusSeconds(rebooted ? 60 : -60);
    silence();
    cluster.register(N1, told -> told.bootTime(boot));
    assertEquals(expected, node().baseState());
    assertEquals(0, node().flags());
    assertEquals(reason, node().reason());
  }

  @ParameterizedTest
  @CsvSource({
    "V5, -30, true, RUNNING",
    "V5, -30, false, PENDING",
    "V5, 30, true, PENDING",
    "V4, -30, true, PENDING"
  })
  void aBootEndsNoJobThatTheNodeTookAfterIt(
      Format format, int bootAfterStartSeconds, boolean isTaken, JobState expected) {
    Fixture site = Fixture.withNodes(1, format);
    site.configure(config -> config.returnToService(1));
    site.pass(60);
    JobId id = site.accepted(Fixture.batch().requeue(true));
    site.schedule();
    site.sendLaunch(id);
    if (isTaken) {
      EffectId launch = site.state().effectsOf(id).get(0).id();
      site.apply(BatchLaunchAnswered.builder().time(site.now()).effectId(launch).build());
    }
    Instant boot = site.now().plusSeconds(bootAfterStartSeconds);
    site.pass(Math.max(0, bootAfterStartSeconds) + 1);
    site.register(N1, told -> told.bootTime(boot));
    assertEquals(expected, site.job(id).state());
    boolean isDown = site.state().nodes().require(N1).baseState() == NodeState.DOWN;
    assertEquals(expected == JobState.PENDING, isDown);
  }

  @ParameterizedTest
  @CsvSource({"1, DOWN", "2, IDLE"})
  void aNodeThatWasTakenDownByHandAndRegisters(int mode, NodeState expected) {
    cluster.configure(config -> config.returnToService(mode));
    set(NodeState.DOWN.value());
    cluster.register(N1);
    assertEquals(expected, node().baseState());
  }

  @Test
  void aNodeThatLacksSomethingDoesNotReturnByAnAnswer() {
    cluster.configure(config -> config.returnToService(2));
    set(NodeState.DOWN.value());
    cluster.register(N1, told -> told.cpus(1));
    answer();
    assertEquals(NodeState.DOWN, node().baseState());
    cluster.register(N1);
    assertEquals(NodeState.IDLE, node().baseState());
  }
}
