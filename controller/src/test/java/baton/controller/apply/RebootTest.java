package baton.controller.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.change.Reply;
import baton.controller.apply.node.Reboots;
import baton.controller.command.RebootNodes;
import baton.controller.command.ReservationChanges;
import baton.controller.command.TimePassed;
import baton.controller.command.UpdateNodes;
import baton.controller.model.EffectKind;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.Parameter;
import baton.controller.model.Partition;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.rules.node.TemporaryDrain;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A node registers that has been rebooted since it was last heard of, and nobody asked for that.
 */
class RebootTest {
  private static final NodeName N1 = NodeName.of("n1");

  private static Fixture cluster(String release) {
    Fixture cluster = Fixture.withNodes(2);
    cluster.configure(config -> config.release(release));
    return cluster;
  }

  private static NodeState afterReboot(Fixture cluster) {
    cluster.pass(60);
    cluster.register(N1, told -> told.bootTime(cluster.now().minusSeconds(30)));
    return node(cluster).baseState();
  }

  private static Node node(Fixture cluster) {
    return cluster.state().nodes().require(N1);
  }

  private static void drain(Fixture cluster) {
    update(cluster, NodeFlag.DRAIN, "new disk");
  }

  private static void update(Fixture cluster, NodeFlag flag, String reason) {
    cluster.apply(
        UpdateNodes.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .nodes(List.of(N1))
            .state(flag.bit())
            .reason(reason)
            .build());
  }

  private static void reserve(Fixture cluster, String nodes, long flags) {
    cluster.createReservation(
        ReservationChanges.builder()
            .name("disks")
            .users("root")
            .nodes(nodes)
            .flags(flags)
            .start(cluster.now())
            .durationMinutes(60)
            .build());
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
    assertEquals(1, cluster.state().reservations().size());
  }

  @ParameterizedTest
  @CsvSource({"23.11, true", "24.05, false"})
  void aRebootAsapImpliesResumeInOlderReleases(String release, boolean resumes) {
    Fixture cluster = cluster(release);
    cluster.apply(
        RebootNodes.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .nodes(List.of(N1))
            .soon(true)
            .build());
    assertEquals(resumes, NodeFlag.RESUME.isIn(node(cluster).nextState()));
  }

  @Test
  void itIsDown() {
    Fixture cluster = cluster("26.05");
    assertEquals(NodeState.DOWN, afterReboot(cluster));
    assertEquals("Node unexpectedly rebooted", node(cluster).reason());
  }

  @Test
  void aDrainedNodeMayReboot() {
    Fixture early = cluster("23.02");
    drain(early);
    assertEquals(NodeState.DOWN, afterReboot(early));
    Fixture later = cluster("23.11");
    drain(later);
    assertEquals(NodeState.IDLE, afterReboot(later));
  }

  @Test
  void aDrainedNodeWithAJobMayNot() {
    Fixture cluster = cluster("23.11");
    cluster.accepted(Fixture.batch());
    cluster.schedule();
    drain(cluster);
    assertEquals(NodeState.DOWN, afterReboot(cluster));
    assertEquals("new disk", node(cluster).reason());
  }

  @Test
  void aMaintainedNodeMayReboot() {
    Fixture early = cluster("23.02");
    reserve(early, "n1", ReservationFlag.MAINTENANCE.bit());
    assertEquals(NodeState.DOWN, afterReboot(early));
    Fixture later = cluster("23.11");
    reserve(later, "n1", ReservationFlag.MAINTENANCE.bit());
    assertEquals(NodeState.IDLE, afterReboot(later));
  }

  @Test
  void aNodeBesideTheMaintainedOrReservedForUsersMayNot() {
    Fixture beside = cluster("23.11");
    reserve(beside, "n2", ReservationFlag.MAINTENANCE.bit());
    assertEquals(NodeState.DOWN, afterReboot(beside));
    Fixture reserved = cluster("23.11");
    reserve(reserved, "n1", 0);
    assertEquals(NodeState.DOWN, afterReboot(reserved));
  }

  private static void reboot(Fixture cluster, boolean soon, long nextState) {
    RebootNodes command =
        RebootNodes.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .nodes(List.of(N1))
            .soon(soon)
            .nextState(nextState)
            .reason("new kernel")
            .build();
    assertEquals(Reply.ACCEPTED, cluster.apply(command).reply());
  }

  private static long owed(Fixture cluster) {
    return cluster.state().effects().values().stream()
        .filter(effect -> effect.kind() == EffectKind.REBOOT)
        .count();
  }

  @Test
  void aSecondRebootDoesNotRepeatItsNote() {
    Fixture cluster = cluster("24.11");
    reboot(cluster, true, NodeState.DOWN.value());
    assertEquals(NodeState.DOWN, afterReboot(cluster));
    cluster.apply(
        RebootNodes.builder().time(cluster.now()).caller(Fixture.ROOT).nodes(List.of(N1)).build());
    assertEquals(1, owed(cluster));
    assertEquals("new kernel : reboot issued : reboot complete", node(cluster).reason());
  }

  /** Told twice, it would reboot twice. */
  @Test
  void aNodeThatIsToldToRebootIsBackWhenItRegisters() {
    Fixture cluster = cluster("24.11");
    reboot(cluster, true, NoVal.NO_VAL);
    assertEquals(NodeState.DOWN, node(cluster).baseState());
    assertEquals(NodeFlag.REBOOT_ISSUED.bit() | NodeFlag.DRAIN.bit(), node(cluster).flags());
    assertEquals("new kernel : reboot issued", node(cluster).reason());
    assertEquals(1, owed(cluster));
    cluster.register(N1, told -> told.bootTime(cluster.now().minusSeconds(30)));
    assertEquals(NodeState.DOWN, node(cluster).baseState(), "it has not rebooted yet");
    assertEquals(NodeState.IDLE, afterReboot(cluster));
    assertEquals(0, node(cluster).flags());
    assertEquals(0, owed(cluster));
  }

  @Test
  void aNodeRebootsWhenItsLastJobHasEnded() {
    Fixture cluster = cluster("24.11");
    JobId job = cluster.accepted(Fixture.batch());
    cluster.schedule();
    reboot(cluster, false, NodeState.DOWN.value());
    assertEquals(0, owed(cluster));
    cluster.end(job, 0);
    assertTrue(Reboots.isDue(cluster.state(), cluster.now(), null));
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
    assertEquals(1, owed(cluster));
    assertEquals(NodeState.DOWN, afterReboot(cluster), "as was asked");
    assertEquals("new kernel : reboot issued : reboot complete", node(cluster).reason());
  }

  @Test
  void aRebootCanBeCancelledUntilItBegins() {
    Fixture cluster = cluster("24.11");
    cluster.accepted(Fixture.batch());
    cluster.schedule();
    reboot(cluster, true, NoVal.NO_VAL);
    cluster.setNode(N1, NodeFlag.REBOOT_CANCEL.bit());
    assertEquals(0, node(cluster).flags());
  }

  @ParameterizedTest
  @CsvSource({"22.05, false", "24.11, true", "26.05, false"})
  void aCancelledRebootLeavesItsAuthorOnlyWhereReasonsAreKept(String release, boolean stays) {
    Fixture cluster = cluster(release);
    cluster.accepted(Fixture.batch());
    cluster.schedule();
    reboot(cluster, true, NoVal.NO_VAL);
    update(cluster, NodeFlag.REBOOT_CANCEL, null);
    assertNull(node(cluster).reason());
    assertEquals(stays ? 0 : NoVal.NO_VAL, node(cluster).reasonUid().value());
  }

  @Test
  void aNodeThatDoesNotComeBackIsDown() {
    Fixture cluster = cluster("24.11");
    reboot(cluster, false, NoVal.NO_VAL);
    cluster.pass(61);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
    assertEquals(NodeState.DOWN, node(cluster).baseState());
    assertEquals(0, node(cluster).flags());
    assertEquals(0, owed(cluster));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aRebootThatHasNotArrivedIsWithdrawnWhenTheNodeIsBroughtBack(boolean resume) {
    Fixture cluster = cluster("24.11");
    List<NodeName> nodes = List.of(N1);
    cluster.apply(
        RebootNodes.builder().time(cluster.now()).caller(Fixture.ROOT).nodes(nodes).build());
    assertEquals(1, rebootsOwed(cluster));
    cluster.apply(
        UpdateNodes.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .nodes(nodes)
            .state(resume ? NodeFlag.RESUME.bit() : NodeState.IDLE.value())
            .build());
    assertEquals(NodeState.IDLE, node(cluster).baseState());
    assertEquals(0, rebootsOwed(cluster));
  }

  @ParameterizedTest
  @CsvSource({"24.11, 61, DOWN", "26.05, 61, IDLE", "26.05, 601, DOWN"})
  void aPartitionsResumeTimeoutAppliesFrom2605(String release, int seconds, NodeState expected) {
    Fixture cluster = cluster(release);
    Partition slow =
        cluster.state().config().partitions().get(0).toBuilder().resumeTimeoutSeconds(600).build();
    cluster.configure(config -> config.partitions(List.of(slow)));
    reboot(cluster, false, NoVal.NO_VAL);
    cluster.pass(seconds);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
    assertEquals(expected, afterReboot(cluster));
  }

  @ParameterizedTest
  @CsvSource({"25.11, DOWN", "26.05, IDLE"})
  void anInfiniteResumeTimeoutEndsNoRebootFrom2605(String release, NodeState expected) {
    Fixture cluster = cluster(release);
    Parameter infinite = Parameter.builder().name("ResumeTimeout").value("65535").build();
    cluster.configure(config -> config.parameters(List.of(infinite)));
    reboot(cluster, false, NoVal.NO_VAL);
    cluster.pass(NoVal.INFINITE16 + 1);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
    assertEquals(expected, afterReboot(cluster));
  }

  private static long rebootsOwed(Fixture cluster) {
    return cluster.state().effects().values().stream()
        .filter(owed -> owed.kind() == EffectKind.REBOOT)
        .count();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aRebootDoesNotMakeATemporaryDrainPermanent(boolean soon) {
    Fixture cluster = cluster("24.11");
    update(cluster, NodeFlag.DRAIN, TemporaryDrain.RELOAD.reason());
    reboot(cluster, soon, NoVal.NO_VAL);
    assertEquals(NodeState.IDLE, afterReboot(cluster));
    assertEquals(0, node(cluster).flags());
  }

  @Test
  void aNodeRespondsRightAfterTheDrainForAReload() {
    Fixture cluster = cluster("24.11");
    update(cluster, NodeFlag.DRAIN, TemporaryDrain.RELOAD.reason());
    update(cluster, NodeFlag.UNDRAIN, null);
    assertEquals(0, node(cluster).flags());
    assertNull(node(cluster).reason());
  }

  @Test
  void pendingReasonsTellARebootingNodeFromADownOne() {
    Fixture two = Fixture.withNodes(2);
    two.configure(config -> config.release("24.11"));
    two.apply(
        RebootNodes.builder()
            .time(two.now())
            .caller(Fixture.ROOT)
            .nodes(List.of(NodeName.of("n2")))
            .nextState(NodeFlag.RESUME.bit())
            .build());
    JobId named = two.accepted(Fixture.batch().requiredNodes("n2"));
    JobId wide = two.accepted(Fixture.batch().minNodes(2).minCpus(2));
    two.schedule();
    assertEquals(
        "ReqNodeNotAvail, May be reserved for other job", two.job(named).stateDescription());
    assertTrue(two.job(wide).stateDescription().contains("DRAINED, REBOOTING or"));
  }
}
