package baton.controller.apply.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.command.NodeResponse;
import baton.controller.command.NodeSilence;
import baton.controller.command.NodesResponded;
import baton.controller.command.NodesSilent;
import baton.controller.command.RebootNodes;
import baton.controller.command.TimePassed;
import baton.controller.command.UpdateNodes;
import baton.controller.model.Format;
import baton.controller.model.JobState;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.Parameter;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.machine.ConfSource;
import baton.controller.model.machine.MachineSettings;
import baton.controller.model.machine.Machines;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.node.UnknownWork;
import baton.protocol.error.SlurmError;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.time.Instant;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** No state of power or reboot keeps a node out of service for longer than under slurmctld. */
final class NodeStatesEndTest {
  private static final NodeName N1 = NodeName.of("n1");
  private static final long REBOOTING =
      NodeFlag.REBOOT_REQUESTED.bit() | NodeFlag.REBOOT_ISSUED.bit();

  private final Fixture cluster = Fixture.withNodes(1);

  @BeforeEach
  void savePower() {
    List<Parameter> parameters =
        Fixture.parameters(
            "SuspendProgram=/sbin/suspend",
            "ResumeProgram=/sbin/resume",
            "SuspendTime=1000",
            "SuspendTimeout=10");
    cluster.configure(config -> config.release("24.11").parameters(parameters));
  }

  private Node node() {
    return cluster.state().nodes().require(N1);
  }

  private void given(UnaryOperator<Node.Builder> change) {
    cluster.show(state -> state.with(change.apply(node().toBuilder()).build()));
  }

  private void pass(long seconds) {
    cluster.pass(seconds);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
  }

  private void boot(long memoryMiB) {
    cluster.pass(20);
    cluster.register(N1, told -> told.bootTime(cluster.now()).realMemoryMiB(memoryMiB));
  }

  private void reboot() {
    cluster.apply(rebootRequest().build());
  }

  private RebootNodes.Builder rebootRequest() {
    return RebootNodes.builder().time(cluster.now()).caller(Fixture.ROOT).nodes(List.of(N1));
  }

  private void powerDown() {
    cluster.setNode(N1, NodeFlag.POWER_DOWN.bit());
    pass(1);
  }

  private JobId wake() {
    powerDown();
    pass(11);
    JobId id = cluster.accepted(Fixture.batch().requeue(true));
    cluster.schedule();
    assertTrue(NodeLifecycle.has(node(), NodeFlag.POWERING_UP));
    return id;
  }

  @ParameterizedTest
  @CsvSource({"true,900,true", "true,899,false", "false,999,false"})
  void aCloudNodeMayLackATenthOfItsMemory(boolean cloud, long memoryMiB, boolean serves) {
    given(node -> node.flags(cloud ? NodeFlag.CLOUD.bit() : 0));
    cluster.register(N1, told -> told.realMemoryMiB(memoryMiB));
    assertEquals(serves, NodeLifecycle.isAvailable(node()));
  }

  /** slurmctld saves since when a node is idle only from 24.05 on. */
  @Test
  void aNodeThatNeverRanAJobIsPoweredDown() {
    given(node -> node.lastBusy(null));
    cluster.register(N1);
    pass(1001);
    assertEquals(NodeFlag.POWERING_DOWN.bit(), node().flags());
  }

  @Test
  void silenceDoesNotCountWhileANodeIsOff() {
    powerDown();
    cluster.setNode(N1, NodeFlag.UNDRAIN.bit());
    pass(11);
    NodeSilence late = NodeSilence.builder().node(N1).build();
    cluster.apply(NodesSilent.builder().time(cluster.now()).nodes(List.of(late)).build());
    assertEquals(NodeFlag.POWERED_DOWN.bit(), node().flags());
  }

  @Test
  void aNodeThatIsSetIdleWhileItRebootsServesWhenItIsBack() {
    reboot();
    cluster.setNode(N1, NodeState.IDLE.value());
    boot(1000);
    assertTrue(NodeLifecycle.isAvailable(node()));
  }

  @Test
  void aLastAnswerBeforeTheRebootReturnsNoNodeToService() {
    cluster.configure(config -> config.returnToService(2));
    reboot();
    NodeResponse answer = NodeResponse.builder().node(N1).build();
    cluster.apply(NodesResponded.builder().time(cluster.now()).nodes(List.of(answer)).build());
    assertEquals(NodeState.DOWN, node().baseState());
  }

  @Test
  void poweringDownCancelsAReboot() {
    reboot();
    powerDown();
    assertEquals(NodeFlag.POWERING_DOWN.bit(), node().flags());
    assertEquals(NodeState.IDLE, node().baseState());
  }

  @Test
  void anUnexpectedRebootCancelsOneThatWaits() {
    cluster.accepted(Fixture.batch());
    cluster.schedule();
    reboot();
    boot(1000);
    pass(1);
    assertEquals(0, node().flags() & REBOOTING);
    assertEquals("Node unexpectedly rebooted", node().reason());
  }

  @Test
  void aWakingNodeThatIsDrainedGivesItsJobBack() {
    JobId id = wake();
    cluster.setNode(N1, NodeFlag.DRAIN.bit());
    assertEquals(JobState.PENDING, cluster.job(id).state());
  }

  @Test
  void toDrainItOnceMoreEndsNoJob() {
    JobId id = wake();
    given(node -> node.flags(node.flags() | NodeFlag.DRAIN.bit()));
    cluster.setNode(N1, NodeFlag.DRAIN.bit());
    assertEquals(JobState.RUNNING, cluster.job(id).state());
  }

  @ParameterizedTest
  @CsvSource({"24.11,PENDING", "22.05,RUNNING"})
  void aWakingNodeThatIsInvalidGivesItsJobBack(String release, JobState state) {
    cluster.configure(config -> config.release(release));
    JobId id = wake();
    boot(500);
    assertEquals(state, cluster.job(id).state());
  }

  @Test
  void resumeAfterEndsWithTheStateThatItWasGivenFor() {
    cluster.apply(
        UpdateNodes.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .nodes(List.of(N1))
            .state(NodeFlag.DRAIN.bit())
            .reason("for a while")
            .resumeAfterSeconds(600)
            .build());
    cluster.setNode(N1, NodeFlag.DRAIN.bit());
    assertNotNull(node().resumeAfter());
    cluster.setNode(N1, NodeState.DOWN.value());
    assertNull(node().resumeAfter());
  }

  @ParameterizedTest
  @CsvSource({"true", "false"})
  void resumeAfterEndsWithAReturnToService(boolean registers) {
    cluster.configure(config -> config.returnToService(2));
    update(NodeState.DOWN);
    given(node -> node.resumeAfter(cluster.now().plusSeconds(600)));
    if (registers) {
      cluster.register(N1);
    } else {
      NodeResponse answer = NodeResponse.builder().node(N1).build();
      cluster.apply(NodesResponded.builder().time(cluster.now()).nodes(List.of(answer)).build());
    }
    assertEquals(NodeState.IDLE, node().baseState());
    boot(500);
    boot(1000);
    pass(600);
    assertTrue(NodeLifecycle.has(node(), NodeFlag.DRAIN));
  }

  @Test
  void aDrainAfterAFailedRebootOutlastsTheReturn() {
    failToReboot();
    cluster.setNode(N1, NodeFlag.DRAIN.bit());
    boot(1000);
    assertEquals(NodeState.IDLE, node().baseState());
    assertEquals(NodeFlag.DRAIN.bit(), node().flags());
  }

  @ParameterizedTest
  @CsvSource({
    "24.11,POWER_DOWN,true",
    "25.11,POWER_UP,true",
    "26.05,POWER_UP,false",
    "24.11,REBOOT_CANCEL,false"
  })
  void onlyARequestThatCountsEndsTheNextState(String release, NodeFlag request, boolean ends) {
    cluster.configure(config -> config.release(release));
    failToReboot();
    cluster.setNode(N1, request.bit());
    assertEquals(ends, node().nextState() == NoVal.NO_VAL);
  }

  @Test
  void aRebootUnderWayKeepsItsNextState() {
    cluster.apply(rebootRequest().soon(true).build());
    cluster.setNode(N1, NodeFlag.DRAIN.bit());
    boot(1000);
    assertTrue(NodeLifecycle.isAvailable(node()));
  }

  private void failToReboot() {
    cluster.configure(config -> config.returnToService(2));
    cluster.apply(rebootRequest().soon(true).build());
    pass(600);
    assertEquals(NodeFlag.DRAIN.bit(), node().flags());
  }

  @Test
  void aForcedRebootDrainsNoNodeAndMayBeRepeated() {
    cluster.configure(config -> config.release("26.05"));
    cluster.apply(rebootRequest().force(true).build());
    assertEquals(NodeFlag.REBOOT_ISSUED.bit(), node().flags());
    assertEquals("reboot requested : reboot issued", node().reason());
    cluster.apply(rebootRequest().force(true).build());
    boot(1000);
    assertTrue(NodeLifecycle.isAvailable(node()));
  }

  @ParameterizedTest
  @CsvSource({
    "23.02,DRAIN,Low CPUs",
    "23.02,FAIL,Low CPUs",
    "23.02,,Low CPUs",
    "22.05,DRAIN,by hand",
    "22.05,,by hand"
  })
  void anInvalidRegistrationReplacesTheReason(String release, NodeFlag flag, String reason) {
    cluster.configure(config -> config.release(release));
    cluster.setNode(N1, flag == null ? NodeState.DOWN.value() : flag.bit());
    Instant first = cluster.now();
    cluster.register(N1, told -> told.cpus(2));
    assertEquals(reason, node().reason());
    assertEquals(flag == NodeFlag.DRAIN, NodeLifecycle.has(node(), NodeFlag.DRAIN));
    cluster.pass(50);
    cluster.register(N1, told -> told.cpus(2));
    assertEquals(first, node().reasonTime());
  }

  @Test
  void anAdministratorsDrainNeverLooksLikeOneThatBatonEnds() {
    cluster.configure(config -> config.release("23.02"));
    MachineSettings settings = MachineSettings.builder().source(ConfSource.GROUP).build();
    cluster.show(state -> state.toBuilder().machines(Machines.NONE.with(settings)).build());
    cluster.setNode(N1, NodeFlag.DRAIN.bit());
    cluster.register(N1, told -> told.cpus(2));
    assertEquals("by hand", node().reason());
  }

  @Test
  void anInvalidRegistrationHidesNoUnknownWork() {
    String reason = UnknownWork.reason(cluster.state().facts(), JobId.of(7));
    given(node -> node.flags(NodeFlag.DRAIN.bit()).reason(reason));
    cluster.register(N1, told -> told.cpus(2));
    assertEquals(reason, node().reason());
  }

  @Test
  void aLateMissedPingTakesNoFutureNodeDown() {
    cluster.configure(config -> config.slurmdTimeoutSeconds(300));
    cluster.pass(1);
    Instant asked = cluster.now();
    update(NodeState.FUTURE);
    cluster.apply(Fixture.silent(cluster.now(), asked, N1));
    pass(600);
    assertEquals(NodeState.FUTURE, node().baseState());
  }

  @ParameterizedTest
  @CsvSource({"UNDRAIN", "NO_RESPOND"})
  void noUpdateMakesAFutureNodeSilent(NodeFlag request) {
    cluster.configure(config -> config.slurmdTimeoutSeconds(300));
    update(NodeState.FUTURE);
    cluster.setNode(N1, NodeFlag.DRAIN.bit());
    cluster.setNode(N1, request.bit());
    pass(600);
    assertEquals(NodeState.FUTURE, node().baseState());
  }

  /** slurmctld would not load it after a handback. */
  @Test
  void aDynamicNodeStaysOneInTheFuture() {
    given(node -> node.flags(NodeFlag.DYNAMIC_NORM.bit()));
    cluster.setNode(N1, NodeState.FUTURE.value());
    assertEquals(NodeFlag.DYNAMIC_NORM.bit(), node().flags());
  }

  @Test
  void aBusyNodeIsAllocatedAndKeepsItsFlags() {
    assertEquals(
        new Reply.Accepted(SlurmError.ESLURM_INVALID_NODE_STATE), update(NodeState.ALLOCATED));
    cluster.accepted(Fixture.batch());
    cluster.schedule();
    cluster.setNode(N1, NodeFlag.FAIL.bit());
    assertEquals(new Reply.Accepted(SlurmError.ESLURM_INVALID_NODE_STATE), update(NodeState.IDLE));
    assertEquals(Reply.ACCEPTED, update(NodeState.ALLOCATED));
    cluster.setNode(N1, NodeFlag.UNDRAIN.bit());
    assertTrue(NodeLifecycle.has(node(), NodeFlag.FAIL));

    cluster.show(state -> state.with(state.facts().toBuilder().format(Format.V4).build()));
    assertEquals(Reply.ACCEPTED, update(NodeState.IDLE));
  }

  @ParameterizedTest
  @CsvSource({"UNDRAIN", "RESUME"})
  void anIdleNodeStopsFailingAndRestartsItsIdleTime(NodeFlag request) {
    cluster.setNode(N1, NodeFlag.FAIL.bit());
    cluster.pass(50);
    cluster.setNode(N1, request.bit());
    assertFalse(NodeLifecycle.has(node(), NodeFlag.FAIL));
    assertEquals(cluster.now(), node().lastBusy());
  }

  @ParameterizedTest
  @CsvSource({"25.05, IDLE", "25.11, DOWN"})
  void idleDuringARebootDependsOnTheRelease(String release, NodeState expected) {
    cluster.configure(config -> config.release(release));
    reboot();
    pass(1);
    update(NodeState.IDLE);
    assertEquals(expected, node().baseState());
  }

  @Test
  void undrainKeepsANodeInService() {
    cluster.setNode(N1, NodeFlag.UNDRAIN.bit());
    assertTrue(NodeLifecycle.isAvailable(node()));
    assertTrue(node().registrationOwed());

    cluster.show(state -> state.with(state.facts().toBuilder().format(Format.V4).build()));
    cluster.setNode(N1, NodeFlag.UNDRAIN.bit());
    assertFalse(NodeLifecycle.isAvailable(node()));
  }

  @Test
  void aDrainedNodeMustRegisterAfterUndrain() {
    cluster.setNode(N1, NodeFlag.DRAIN.bit());
    cluster.setNode(N1, NodeFlag.UNDRAIN.bit());
    cluster.setNode(N1, NodeFlag.UNDRAIN.bit());
    assertFalse(NodeLifecycle.isAvailable(node()));
    cluster.register(N1);
    assertTrue(NodeLifecycle.isAvailable(node()));
  }

  @Test
  void aFutureNodeIsLeftAlone() {
    update(NodeState.FUTURE);
    cluster.setNode(N1, NodeFlag.UNDRAIN.bit());
    assertEquals(0, node().flags());
    assertEquals(Reply.ACCEPTED, update(NodeState.FUTURE));
  }

  @Test
  void aRepeatedReasonKeepsItsTime() {
    Instant first = cluster.now();
    cluster.setNode(N1, NodeFlag.DRAIN.bit());
    cluster.pass(50);
    cluster.setNode(N1, NodeFlag.DRAIN.bit());
    assertEquals(first, node().reasonTime());
    cluster.setNode(N1, NodeState.DOWN.value());
    assertEquals(cluster.now(), node().reasonTime());
  }

  @Test
  void aFailingNodeReturnsWithItsReason() {
    cluster.configure(config -> config.release("22.05").returnToService(2));
    cluster.setNode(N1, NodeFlag.FAIL.bit());
    update(NodeState.DOWN);
    cluster.register(N1);
    assertEquals(NodeState.IDLE, node().baseState());
    assertEquals("by hand", node().reason());
  }

  private Reply update(NodeState state) {
    UpdateNodes.Builder command = UpdateNodes.builder().nodes(List.of(N1)).state(state.value());
    return cluster.apply(command.time(cluster.now()).caller(Fixture.ROOT).build()).reply();
  }
}
