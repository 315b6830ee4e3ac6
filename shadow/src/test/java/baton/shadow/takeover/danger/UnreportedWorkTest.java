package baton.shadow.takeover.danger;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.apply.health.Draining;
import baton.controller.command.JobChanges;
import baton.controller.command.RestoreCluster;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.Node;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.PartitionName;
import baton.controller.model.RunningStep;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.job.LaunchState;
import baton.controller.rules.job.DoubtfulHolds;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import baton.protocol.type.StepId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

final class UnreportedWorkTest {
  private static final NodeName NODE = NodeName.of("n1");

  private final Fixture cluster = Fixture.withNodes(2);

  @Test
  void aConfiguringJobIsInDangerUntilItsHostHasRegistered() {
    Job job = configuring(started(cluster.accepted(Fixture.batch())));
    Node host = cluster.state().nodes().require(job.batchHost());
    change(host.name(), node -> node.registration(List.of()).flags(NodeFlag.POWERING_UP.bit()));
    assertEquals(List.of(), dangers(), "slurmctld has not crashed");
    crash();
    assertEquals(List.of(List.of("1")), endangered());
    cluster.show(state -> state.with(host));
    assertEquals(List.of(), dangers());
  }

  @Test
  void aScriptThatMayHaveCompletedIsInDangerUntilItsNodeShowsIt() {
    Job job = started(cluster.accepted(Fixture.batch().timeLimitMinutes(600)));
    cluster.sendLaunch(job.id());
    RunningStep script = RunningStep.builder().jobId(job.id()).stepId(StepId.BATCH.value()).build();
    cluster.register(job.batchHost(), script);
    cluster.pass(2 * 3600);
    cluster.register(job.batchHost());
    assertEquals(List.of(List.of("1")), endangered());
    assertTrue(UnreportedWork.isAwaited(cluster.state()));
    cluster.register(job.batchHost(), script);
    assertEquals(List.of(), dangers());
  }

  @Test
  void aJobIsInDangerWhileItAwaitsTheOutcomeOfOneThatARestoreHolds() {
    JobId first = cluster.accepted(Fixture.batch());
    JobId second = cluster.accepted(Fixture.batch().dependency("afternotok:" + first));
    cluster.accepted(Fixture.batch().dependency("afterany:" + first));
    cluster.apply(RestoreCluster.builder().time(cluster.now()).build());
    assertTrue(endangered().contains(List.of(second.toString())));
    cluster.update(Fixture.ROOT, first, JobChanges.builder().priority(NoVal.INFINITE));
    assertTrue(endangered().stream().allMatch(List::isEmpty));
  }

  @Test
  void aJobThatBatonStartedIsSafe() {
    crash();
    cluster.pass(1);
    Job job = configuring(started(cluster.accepted(Fixture.batch())));
    change(job.batchHost(), node -> node.registration(List.of()).flags(NodeFlag.POWERING_UP.bit()));
    assertEquals(List.of(), dangers());
  }

  @Test
  void aPrologMayHideALoggedLaunchFromARegistration() {
    Job job = configuring(started(cluster.accepted(Fixture.batch())));
    cluster.show(state -> state.with(job.toBuilder().mayBeUnsent(true).build()));
    crash();
    assertEquals(List.of(), dangers());
    cluster.show(state ->
        state.toBuilder().config(state.config().toBuilder().hasProlog(true).build()).build());
    assertEquals(List.of(List.of("1")), endangered());
  }

  @Test
  void aLaunchedScriptIsInDangerWhileAnotherComponentIsConfiguring() {
    JobId leader = cluster.acceptedTogether(Fixture.batch(), Fixture.batch());
    cluster.schedule();
    cluster.sendLaunch(leader);
    crash();
    assertEquals(List.of(), dangers());
    configuring(cluster.job(JobId.of(2)));
    assertEquals(List.of(List.of("1")), endangered());
  }

  @Test
  void aSilentNodeIsADangerUntilItIsDown() {
    change(NODE, node -> node.registration(List.of()));
    assertEquals(List.of(), dangers());
    crash();
    assertSays("node n1 has not registered since slurmctld died");
    change(NODE, node -> node.flags(NodeFlag.POWERED_DOWN.bit()));
    assertEquals(List.of(), dangers());
    change(NODE, node -> node.flags(0).baseState(NodeState.DOWN));
    assertEquals(List.of(), dangers());
  }

  @Test
  void aNodeThatWentDownInSilenceIsADangerUntilAnAdministratorSetsItDown() {
    change(NODE, node -> silentlyDown(node).registration(List.of()));
    cluster.pass(1);
    crash();
    assertEquals(List.of(), dangers(), "slurmctld had set it down");
    change(NODE, this::silentlyDown);
    assertSays("node n1 has not registered since slurmctld died");
    assertFalse(UnreportedWork.isAwaited(cluster.state()));
    cluster.setNode(NODE, NodeState.DOWN.value());
    assertEquals(List.of(), dangers());
  }

  @Test
  void aJobThatMayHaveStartedIsInDangerWhileANodeIsDownOrOff() {
    Job waiting = cluster.job(cluster.accepted(Fixture.batch()));
    Job held = waiting.toBuilder().priority(0).stateDescription(DoubtfulHolds.LOGGED).build();
    crash();
    cluster.show(state -> state.with(held));
    change(NODE, node -> node.flags(NodeFlag.POWERED_DOWN.bit()));
    assertEquals(List.of(), dangers(), "it has registered since");
    change(NODE, node -> node.registration(List.of()));
    assertEquals(List.of(List.of("1")), endangered());
    change(NODE, node -> node.flags(0).baseState(NodeState.DOWN));
    assertEquals(List.of(List.of("1")), endangered());
    cluster.show(state -> state.with(waiting));
    assertEquals(List.of(), dangers());
  }

  @Test
  void aHeldJobIsSafeOnlyOutsideThatNodesPartitions() {
    Job waiting = cluster.job(cluster.accepted(Fixture.batch()));
    Job held = waiting.toBuilder().priority(0).stateDescription(DoubtfulHolds.LOGGED).build();
    crash();
    change(NODE, node -> node.flags(NodeFlag.POWERED_DOWN.bit()).registration(List.of()));
    PartitionName other = PartitionName.of("other");
    JobRequest elsewhere = held.request().toBuilder().partitions(List.of(other)).build();
    cluster.show(state -> state.with(held.toBuilder().partition(other).request(elsewhere).build()));
    assertEquals(List.of(), dangers());
    cluster.show(state -> state.with(held));
    change(NODE, node -> silentlyDown(node).reason("health check failed"));
    assertEquals(List.of(List.of("1")), endangered(), "a new reason does not show an empty node");
  }

  @Test
  void aNodeThatWasAddedAfterTheCrashIsNoDanger() {
    crash();
    cluster.pass(1);
    List<NodeDefinition> nodes = new ArrayList<>(cluster.state().config().nodes());
    nodes.add(nodes.getFirst().toBuilder().name(NodeName.of("n3")).build());
    cluster.configure(config -> config.nodes(nodes));
    assertEquals(List.of(), dangers());
    cluster.pass(1);
    crash();
    assertSays("node n3 has not registered since slurmctld died");
  }

  private Node.Builder silentlyDown(Node.Builder node) {
    return node.baseState(NodeState.DOWN).reason(Draining.NOT_RESPONDING).reasonTime(cluster.now());
  }

  @Test
  void aSilentNodeIsADangerAfterARestore() {
    restore();
    assertSays("node n1 has not registered since the restore");
    cluster.register(NODE);
    assertEquals(List.of(), dangers());
  }

  @Test
  void aRestoreIsNamedThoughSlurmctldCrashedBeforeIt() {
    crash();
    restore();
    assertSays("node n1 has not registered since the restore");
  }

  private Job started(JobId id) {
    cluster.schedule();
    return cluster.job(id);
  }

  private Job configuring(Job job) {
    Job waiting =
        job.toBuilder().stateFlags(JobFlag.CONFIGURING.bit()).launchState(LaunchState.NONE).build();
    cluster.show(state -> state.with(waiting));
    return waiting;
  }

  private void restore() {
    cluster.pass(60);
    cluster.show(state -> state.with(state.facts().toBuilder().restoredAt(cluster.now()).build()));
    change(NODE, node -> node.registrationOwed(true));
  }

  private void crash() {
    cluster.show(state -> state.with(state.facts().toBuilder().unsavedAt(cluster.now()).build()));
  }

  private void change(NodeName name, UnaryOperator<Node.Builder> change) {
    cluster.show(
        state -> state.with(change.apply(state.nodes().require(name).toBuilder()).build()));
  }

  private void assertSays(String start) {
    assertTrue(dangers().getFirst().reason().startsWith(start), dangers()::toString);
  }

  private List<List<String>> endangered() {
    return dangers().stream().map(Danger::jobs).toList();
  }

  private List<Danger> dangers() {
    return UnreportedWork.of(cluster.state());
  }
}
