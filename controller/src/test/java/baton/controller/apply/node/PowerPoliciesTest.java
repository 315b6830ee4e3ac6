package baton.controller.apply.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.command.RebootNodes;
import baton.controller.command.ReservationChanges;
import baton.controller.command.SetSuspendExclusions;
import baton.controller.command.TimePassed;
import baton.controller.command.UpdateNodes;
import baton.controller.model.EffectKind;
import baton.controller.model.JobReason;
import baton.controller.model.JobState;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.flag.PartitionFlag;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.node.PowerActions;
import baton.controller.rules.node.SuspendExclusion;
import baton.protocol.error.SlurmError;
import baton.protocol.type.JobId;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Exclusions set by scontrol, PowerDownOnIdle, power actions, and which nodes jobs wake. */
class PowerPoliciesTest {
  private static final NodeName N1 = NodeName.of("n1");

  private final Fixture cluster = Fixture.withNodes(2);

  private void set(String... more) {
    Stream<String> lines =
        Stream.concat(Stream.of(more), Stream.of("SuspendProgram=/down", "ResumeProgram=/up"));
    cluster.configure(config -> config.release("26.05").parameters(Fixture.parameters(lines)));
  }

  private void pass(long seconds) {
    cluster.pass(seconds);
    if (NodePower.isDue(cluster.state(), cluster.now(), null)) {
      cluster.apply(TimePassed.builder().time(cluster.now()).build());
    }
  }

  private List<String> calls() {
    return cluster.state().effects().values().stream()
        .filter(one -> one.kind() == EffectKind.RUN_POWER_PROGRAM)
        .map(one -> String.join(" ", PowerActions.command(cluster.state(), one)) + one.arguments())
        .toList();
  }

  private Reply exclude(long mode, String nodes) {
    return cluster
        .apply(
            SetSuspendExclusions.builder()
                .time(cluster.now())
                .caller(Fixture.ROOT)
                .key("SuspendExcNodes")
                .mode(mode)
                .value(nodes)
                .build())
        .reply();
  }

  private Reply power(long state, String action) {
    return cluster
        .apply(
            UpdateNodes.builder()
                .time(cluster.now())
                .caller(Fixture.ROOT)
                .nodes(List.of(N1))
                .state(state)
                .powerAction(action)
                .build())
        .reply();
  }

  private JobId startOn(String node) {
    JobId id = cluster.accepted(Fixture.batch().requiredNodes(node));
    cluster.schedule();
    return id;
  }

  @Test
  void scontrolChangesWhichNodesStayUp() {
    set("SuspendTime=10", "SuspendExcNodes=n1");
    exclude(SuspendExclusionUpdates.ADD, "n2");
    exclude(SuspendExclusionUpdates.REMOVE, "n1");
    assertEquals(
        Reply.rejected(SlurmError.ESLURM_INVALID_NODE_NAME),
        exclude(SuspendExclusionUpdates.ADD, "n["));
    pass(11);
    assertEquals(List.of("/down[n1]"), calls());
  }

  @ParameterizedTest
  @CsvSource({
    "KeepPartInfo, n1, n1",
    "KeepPowerSaveSettings, n1, n2",
    "KeepPowerSaveSettings, n3, n3"
  })
  void aReconfigurationKeepsExclusionsOnRequest(String flag, String configured, String expected) {
    set("SuspendExcNodes=n1");
    exclude(SuspendExclusionUpdates.SET, "n2");
    set("SuspendExcNodes=" + configured, "ReconfigFlags=" + flag);
    assertEquals(expected, SuspendExclusion.NODES.in(cluster.state()));
  }

  @Test
  void nodesInMaintenanceCanBeExcluded() {
    set("SuspendTime=10", "SuspendExcStates=maint");
    ReservationChanges window =
        ReservationChanges.builder()
            .name("r")
            .nodes("n1")
            .users("root")
            .start(cluster.now())
            .durationMinutes(60)
            .flags(ReservationFlag.MAINTENANCE.bit())
            .build();
    cluster.createReservation(window);
    pass(11);
    assertEquals(List.of("/down[n2]"), calls());
  }

  @Test
  void aNodeHasItsOwnSuspendTime() {
    set();
    List<NodeDefinition> nodes = cluster.state().config().nodes();
    cluster.configure(config ->
        config.nodes(
            List.of(nodes.get(0), nodes.get(1).toBuilder().suspendTimeSeconds(5).build())));
    pass(6);
    assertEquals(List.of("/down[n2]"), calls());
  }

  @ParameterizedTest
  @EnumSource(names = {"RUNNING", "SUSPENDED"})
  void powerDownOnIdleWaitsForTheLastJob(JobState last) {
    set();
    Partition partition = cluster.state().config().partitions().get(0);
    long flags = partition.flags() | PartitionFlag.POWER_DOWN_ON_IDLE.bit();
    cluster.configure(
        config -> config.partitions(List.of(partition.toBuilder().flags(flags).build())));
    JobId one = startOn("n1");
    cluster.show(state -> state.with(cluster.job(one).toBuilder().state(last).build()));
    pass(1);
    assertEquals(List.of(), calls());
    assertEquals(
        last == JobState.RUNNING,
        NodeLifecycle.isAvailable(cluster.state(), cluster.state().nodes().require(N1)));
    cluster.show(state -> state.with(cluster.job(one).toBuilder().state(JobState.RUNNING).build()));
    cluster.end(one, 0);
    pass(1);
    assertEquals(List.of("/down[n1]"), calls());
  }

  @Test
  void aRequestedActionRunsOnce() {
    set("PowerAction=soft slurmctld /ipmi soft");
    power(NodeFlag.POWER_DOWN.bit(), "SOFT");
    pass(1);
    pass(31);
    startOn("n1");
    assertEquals(List.of("/ipmi soft[n1]", "/up[n1]"), calls());
  }

  @Test
  void anUnsuitableActionEndsNoJob() {
    set("PowerAction=self slurmd /halt");
    JobId id = startOn("n1");
    Reply refused = Reply.rejected(SlurmError.ESLURM_INVALID_POWER_ACTION);
    assertEquals(refused, power(NodeFlag.POWER_DOWN.bit() | NodeFlag.POWERED_DOWN.bit(), "typo"));
    assertEquals(refused, power(NodeFlag.POWER_UP.bit(), "self"));
    assertEquals(JobState.RUNNING, cluster.job(id).state());
  }

  @Test
  void aResumedNodeIsNotRebootedFromTheController() {
    set("RebootProgram=/cycle", "SlurmctldParameters=reboot_from_controller");
    cluster.apply(
        RebootNodes.builder().time(cluster.now()).caller(Fixture.ROOT).nodes(List.of(N1)).build());
    assertEquals(List.of("/cycle[n1]"), calls());
    cluster.setNode(N1, NodeFlag.RESUME.bit());
    assertEquals(List.of(), calls());
  }

  @Test
  void onePlanWakesNoMoreThanTheLimit() {
    set("SuspendTime=10", "SlurmctldParameters=max_powered_nodes=1");
    pass(11);
    pass(31);
    JobId first = cluster.accepted(Fixture.batch().requiredNodes("n2"));
    JobId second = startOn("n1");
    assertEquals(JobState.RUNNING, cluster.job(first).state());
    assertEquals(JobReason.MAX_POWERED_NODES, cluster.job(second).reason());
    assertEquals(
        Reply.rejected(SlurmError.ESLURM_MAX_POWERED_NODES), power(NodeFlag.POWER_UP.bit(), null));
  }

  @Test
  void theMinimumIntervalSpacesPowerDowns() {
    set("SuspendTime=10", "SlurmctldParameters=power_save_min_interval=20");
    power(NodeFlag.POWER_DOWN.bit(), null);
    pass(0);
    pass(19);
    assertEquals(List.of("/down[n1]"), calls());
    pass(1);
    assertEquals(List.of("/down[n1]", "/down[n2]"), calls());
  }

  @Test
  void theMinimumIntervalDoesNotCountAgainstResumeTimeout() {
    set("SuspendTime=10", "ResumeTimeout=60", "SlurmctldParameters=power_save_min_interval=20");
    pass(11);
    pass(31);
    JobId job = startOn("n1");
    pass(80);
    assertEquals(0, cluster.job(job).restartCount());
    pass(1);
    assertEquals(N1, cluster.job(job).failedNode());
  }

  @ParameterizedTest
  @CsvSource({
    "22.05, select/cons_tres, n1",
    "23.02, select/cons_tres, n2",
    "26.05, select/cons_tres, n2",
    "26.05, select/linear, n2"
  })
  void aJobWakesTheLightestNodeFrom2302(String release, String select, String expected) {
    set("SuspendTime=100");
    weigh(release, select, 20, 10);
    pass(101);
    pass(100);
    assertEquals(NodeName.of(expected), cluster.job(startOn(null)).batchHost());
  }

  @ParameterizedTest
  @CsvSource({"24.11, n1", "25.05, n2"})
  void aJobPrefersANodeThatIsUpToOneThatBootsFrom2505(String release, String expected) {
    set("SuspendTime=100", "SuspendExcNodes=n2");
    weigh(release, "select/cons_tres", 10, 20);
    pass(101);
    pass(100);
    startOn("n1");
    assertEquals(NodeName.of(expected), cluster.job(startOn(null)).batchHost());
  }

  @ParameterizedTest
  @CsvSource({
    "22.05, '', n2",
    "23.02, '', n1",
    "26.05, '', n1",
    "26.05, n1, n1",
    "26.05, n2, n2",
    "26.05, n[1-2], n2"
  })
  void aFlexReservationDoesNotRankPoweredDownNodesFrom2302(
      String release, String up, String expected) {
    set("SuspendTime=100", "SuspendExcNodes=" + up);
    weigh(release, "select/cons_tres", 10, 20);
    pass(101);
    pass(100);
    ReservationChanges.Builder flexible =
        ReservationChanges.builder()
            .name("flex")
            .users("alice")
            .nodes("n2")
            .start(cluster.now())
            .durationMinutes(60)
            .flags(ReservationFlag.FLEXIBLE.bit());
    cluster.createReservation(flexible.build());
    JobId job =
        cluster.accepted(Fixture.batch().userName("alice").reservation("flex").timeLimitMinutes(5));
    cluster.schedule();
    assertEquals(NodeName.of(expected), cluster.job(job).batchHost());
  }

  private void weigh(String release, String select, long first, long second) {
    List<NodeDefinition> nodes =
        cluster.state().config().nodes().stream()
            .map(one -> one.toBuilder().weight(one.name().equals(N1) ? first : second).build())
            .toList();
    cluster.configure(config -> config.release(release).selectType(select).nodes(nodes));
  }
}
