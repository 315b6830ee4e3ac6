package baton.controller.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.change.Reply;
import baton.controller.command.Configure;
import baton.controller.command.EpilogCompleted;
import baton.controller.command.PartitionChanges;
import baton.controller.command.TimePassed;
import baton.controller.command.UpdateNodes;
import baton.controller.command.UpdatePartition;
import baton.controller.model.ClusterConfig;
import baton.controller.model.Format;
import baton.controller.model.JobState;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.Parameter;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.flag.CpuBindFlag;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.error.SlurmError;
import baton.protocol.type.JobId;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What an administrator does to nodes and partitions, and slurm.conf changed under jobs. */
class ByHandTest {
  private static final NodeName N1 = NodeName.of("n1");
  private static final NodeName N2 = NodeName.of("n2");
  private static final PartitionName MAIN = PartitionName.of("main");

  private final Fixture cluster = Fixture.withNodes(2);

  private Node node(NodeName name) {
    return cluster.state().nodes().require(name);
  }

  private Partition main() {
    return cluster.state().partitions().require(MAIN);
  }

  private Reply partition(PartitionChanges.Builder changes) {
    return cluster
        .apply(
            UpdatePartition.builder()
                .time(cluster.now())
                .caller(Fixture.ROOT)
                .changes(changes.name(MAIN).build())
                .build())
        .reply();
  }

  private Reply nodes(UpdateNodes.Builder changes) {
    return cluster
        .apply(changes.time(cluster.now()).caller(Fixture.ROOT).nodes(List.of(N1)).build())
        .reply();
  }

  private void configure(ClusterConfig config) {
    cluster.apply(Configure.builder().time(cluster.now()).config(config).build());
  }

  /** Earlier releases refuse that under running jobs. */
  private void removeNodes(ClusterConfig config) {
    configure(config.toBuilder().release("23.11").build());
  }

  @Test
  void aJobOnARemovedNodeIsQueuedAgainOnceItsScriptHasEnded() {
    JobId job = cluster.accepted(Fixture.batch().minNodes(2).minCpus(2));
    cluster.schedule();
    removeNodes(Fixture.config(1));
    assertEquals(JobState.PENDING, cluster.job(job).state());
    assertEquals(List.of(N1), cluster.job(job).completingNodes());
    assertEquals(1, cluster.job(job).restartCount());
    cluster.apply(EpilogCompleted.builder().time(cluster.now()).jobId(job).node(N1).build());
    assertFalse(JobLifecycle.isCompleting(cluster.job(job)));
  }

  @Test
  void aJobOnARemovedNodeEndsAndWaitsForTheOthersAlone() {
    JobId job = cluster.accepted(Fixture.batch().requeue(false).minNodes(2).minCpus(2));
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(job).state());
    removeNodes(Fixture.config(1));
    assertEquals(JobState.NODE_FAIL, cluster.job(job).state());
    assertEquals(List.of(N1), cluster.job(job).completingNodes());
    assertTrue(
        cluster.state().effects().values().stream()
            .noneMatch(effect -> effect.nodes().contains(N2)));
    cluster.apply(EpilogCompleted.builder().time(cluster.now()).jobId(job).node(N1).build());
    assertFalse(JobLifecycle.isCompleting(cluster.job(job)));
    assertEquals(0, cluster.state().effects().size());
  }

  @Test
  void aJobThatEndsOnARemovedNodeIsDone() {
    JobId job = cluster.accepted(Fixture.batch());
    cluster.schedule();
    NodeName host = cluster.job(job).batchHost();
    ClusterConfig both = Fixture.config(2);
    removeNodes(
        both.toBuilder()
            .nodes(both.nodes().stream().filter(one -> !one.name().equals(host)).toList())
            .build());
    assertEquals(JobState.NODE_FAIL, cluster.job(job).state());
    assertFalse(JobLifecycle.isCompleting(cluster.job(job)));
    assertEquals(0, cluster.state().effects().size());
  }

  @Test
  void reconfigFlagsKeepWhatWasSetByHand() {
    partition(PartitionChanges.builder().stateUp(1).maxTimeMinutes(7));
    ClusterConfig config = Fixture.config(2);
    configure(flags(config, "KeepPartInfo"));
    assertEquals(7, main().maxTimeMinutes());
    configure(flags(config, "KeepPartState"));
    assertEquals(1, main().stateUp());
    assertFalse(main().maxTimeMinutes() == 7);
    configure(config);
    assertEquals(3, main().stateUp());
  }

  private static final PartitionName MADE = PartitionName.of("byhand");

  private void make(String nodes) {
    cluster.apply(
        UpdatePartition.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .create(true)
            .changes(PartitionChanges.builder().name(MADE).nodes(nodes).build())
            .build());
  }

  private void start(ClusterConfig config) {
    cluster.apply(Configure.builder().time(cluster.now()).config(config).start(true).build());
  }

  @Test
  void anAgentsReloadDoesNotEndAMaintenanceWindow() {
    make("n1");
    partition(PartitionChanges.builder().stateUp(1).maxTimeMinutes(7));
    cluster.apply(
        Configure.builder().time(cluster.now()).config(Fixture.config(3)).byAgent(true).build());
    assertEquals(1, main().stateUp());
    assertEquals(7, main().maxTimeMinutes());
    assertEquals(3, main().members().size());
    assertTrue(cluster.state().partitions().contains(MADE));
  }

  @Test
  void aStartLeavesPartitionsAsTheyWereMade() {
    make("n1");
    partition(PartitionChanges.builder().stateUp(1).maxTimeMinutes(7));
    start(Fixture.config(2));
    assertEquals(7, main().maxTimeMinutes());
    assertEquals(1, main().stateUp());
    assertEquals(List.of(N1), cluster.state().partitions().require(MADE).members());
    // slurm.conf has another node since, and says nothing new of the partition itself
    start(Fixture.config(3));
    assertEquals(7, main().maxTimeMinutes());
    assertEquals(3, main().members().size());
    ClusterConfig edited = Fixture.config(1);
    Partition other = edited.partitions().get(0).toBuilder().maxTimeMinutes(60).build();
    start(edited.toBuilder().partitions(List.of(other)).build());
    assertEquals(60, main().maxTimeMinutes());
    assertEquals(3, main().stateUp());
    assertTrue(cluster.state().partitions().contains(MADE));
    start(edited.toBuilder().partitions(List.of()).build());
    assertEquals(List.of(MADE), List.copyOf(cluster.state().partitions().keys()));
  }

  /** One controller of three may have an outdated copy of slurm.conf, and be the first to lead. */
  @Test
  void aStartTakesNoNodeAndNoPartitionAwayFromAJob() {
    JobId job = cluster.accepted(Fixture.batch().minNodes(2).minCpus(2));
    cluster.schedule();
    ClusterConfig both = cluster.state().config();
    start(Fixture.config(1));
    assertEquals(JobState.RUNNING, cluster.job(job).state());
    assertEquals(both, cluster.state().config());
    start(both.toBuilder().partitions(List.of()).build());
    assertTrue(cluster.state().partitions().contains(MAIN));
    cluster.end(job, 0);
    start(Fixture.config(1));
    assertEquals(List.of(N1), List.copyOf(cluster.state().nodes().keys()));
  }

  private void configure(boolean start, int nodes, String digest, boolean alone) {
    cluster.apply(
        Configure.builder()
            .time(cluster.now())
            .config(Fixture.config(nodes))
            .start(start)
            .digest(digest)
            .alone(alone)
            .build());
  }

  @Test
  void aStartDoesNotTakeASlurmConfThatWasReplaced() {
    configure(true, 1, "old", false);
    configure(false, 2, "new", false);
    configure(true, 1, "old", false);
    assertEquals(2, cluster.state().nodes().size());
    configure(true, 3, "edited", false);
    assertEquals(3, cluster.state().nodes().size());
    // whoever asks for it means it, and a controller without others has no outdated copy
    configure(false, 1, "old", false);
    assertEquals(1, cluster.state().nodes().size());
    configure(true, 2, "new", true);
    assertEquals(2, cluster.state().nodes().size());
  }

  /** What was acknowledged under earlier rules has come to pass by them. */
  @Test
  void aStartOfAnEarlierFormatTakesSlurmConfsPartitions() {
    Fixture earlier = Fixture.withNodes(2, Format.V4);
    earlier.apply(
        UpdatePartition.builder()
            .time(earlier.now())
            .caller(Fixture.ROOT)
            .create(true)
            .changes(PartitionChanges.builder().name(MADE).nodes("n1").build())
            .build());
    assertTrue(earlier.state().partitions().contains(MADE));
    earlier.apply(
        Configure.builder().time(earlier.now()).config(Fixture.config(2)).start(true).build());
    assertFalse(earlier.state().partitions().contains(MADE));
  }

  @Test
  void aPartitionMadeByHandStaysWhileAJobNeedsIt() {
    make("n1");
    JobId job = cluster.accepted(Fixture.batch().partitions(List.of(MADE)));
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(job).state());
    configure(Fixture.config(2));
    assertTrue(cluster.state().partitions().contains(MADE));
    cluster.end(job, 0);
    configure(Fixture.config(2));
    assertFalse(cluster.state().partitions().contains(MADE));
  }

  @Test
  void thereIsOneDefaultAmongThem() {
    make("n1");
    cluster.apply(
        UpdatePartition.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .changes(PartitionChanges.builder().name(MADE).flagsSet(1).build())
            .build());
    start(Fixture.config(2));
    assertEquals(0, main().flags() & 1);
    ClusterConfig edited = Fixture.config(2);
    Partition other = edited.partitions().get(0).toBuilder().maxTimeMinutes(60).build();
    start(edited.toBuilder().partitions(List.of(other)).build());
    assertEquals(1, main().flags() & 1);
    assertEquals(0, cluster.state().partitions().require(MADE).flags() & 1);
  }

  private static ClusterConfig flags(ClusterConfig config, String word) {
    Parameter parameter = Parameter.builder().name("ReconfigFlags").value(word).build();
    return config.toBuilder().parameters(List.of(parameter)).build();
  }

  @Test
  void nodesOfAPartitionMayBeAddedAndTakenAway() {
    partition(PartitionChanges.builder().nodes("-n1"));
    assertEquals(List.of(N2), main().members());
    partition(PartitionChanges.builder().nodes("+n[1-2]"));
    assertEquals(List.of(N1, N2), main().members());
    partition(PartitionChanges.builder().nodes("n1 n2"));
    assertEquals(List.of(N1, N2), main().members());
    assertEquals(
        Reply.rejected(SlurmError.ESLURM_INVALID_NODE_NAME),
        partition(PartitionChanges.builder().nodes("n1,nope")));
    assertEquals(
        Reply.rejected(SlurmError.ESLURM_INVALID_NODE_NAME),
        partition(PartitionChanges.builder().nodes("n[1")));
  }

  @Test
  void whatAPartitionCannotHaveIsRefusedOrLeftOut() {
    assertEquals(
        Reply.rejected(SlurmError.ESLURM_INVALID_TRES_BILLING_WEIGHTS),
        partition(PartitionChanges.builder().billingWeights("cpu")));
    assertEquals(
        Reply.rejected(SlurmError.ESLURM_INVALID_JOB_DEFAULTS),
        partition(PartitionChanges.builder().jobDefaults("DefCpuPerGPU=x")));
    partition(PartitionChanges.builder().billingWeights("cPu=1,mem=-0.5G,node=.3,energy=-10"));
    assertEquals("cPu=1,mem=-0.5G,node=.3,energy=-10", main().billingWeights());
    partition(
        PartitionChanges.builder()
            .maxTimeMinutes(60)
            .defaultTimeMinutes(30)
            .jobDefaults("DefCpuPerGPU=2"));
    partition(PartitionChanges.builder().defaultTimeMinutes(90).alternate("NONE"));
    assertEquals(30, main().defaultTimeMinutes());
    assertNull(main().alternate());
    assertEquals("DefCpuPerGPU=2", main().jobDefaults());
  }

  @Test
  void aNodeKeepsItsCpuBindUntilSlurmConfChangesItOrIsReloaded() {
    nodes(UpdateNodes.builder().cpuBind(CpuBindFlag.CORES.bit()));
    start(Fixture.config(2));
    assertEquals(CpuBindFlag.CORES.bit(), node(N1).definition().cpuBind());
    configure(Fixture.config(2));
    assertEquals(0, node(N1).definition().cpuBind());

    nodes(UpdateNodes.builder().cpuBind(CpuBindFlag.CORES.bit()));
    ClusterConfig config = Fixture.config(2);
    long sockets = CpuBindFlag.SOCKETS.bit();
    start(
        config.toBuilder()
            .nodes(
                config.nodes().stream().map(n -> n.toBuilder().cpuBind(sockets).build()).toList())
            .build());
    assertEquals(sockets, node(N1).definition().cpuBind());
  }

  @Test
  void activeFeaturesAreAvailableOnes() {
    assertEquals(Reply.ACCEPTED, nodes(UpdateNodes.builder().features("a,b")));
    assertEquals(Reply.ACCEPTED, nodes(UpdateNodes.builder().featuresActive("a")));
    Reply.Accepted note =
        assertInstanceOf(
            Reply.Accepted.class,
            nodes(UpdateNodes.builder().featuresActive("z").comment("taken over")));
    assertEquals(SlurmError.ESLURM_ACTIVE_FEATURE_NOT_SUBSET, note.note());
    assertEquals("a", node(N1).featuresActive());
    assertEquals("taken over", node(N1).comment());
  }

  @Test
  void aNodeComesBackWhenItsTimeHasCome() {
    nodes(UpdateNodes.builder().state(NodeState.DOWN.value()).reason("x").resumeAfterSeconds(60));
    assertEquals(NodeState.DOWN, node(N1).baseState());
    cluster.pass(59);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
    assertEquals(NodeState.DOWN, node(N1).baseState());
    cluster.pass(1);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
    assertEquals(NodeState.IDLE, node(N1).baseState());
    assertEquals(NodeFlag.NO_RESPOND.bit(), node(N1).flags());
    assertNull(node(N1).resumeAfter());
    cluster.register(N1);
    assertEquals(0, node(N1).flags());
  }

  @Test
  void addressesAreOneForEachNode() {
    assertEquals(Reply.ACCEPTED, nodes(UpdateNodes.builder().nodeAddresses("there")));
    assertEquals("there", node(N1).definition().address());
    assertEquals(
        Reply.rejected(SlurmError.ESLURM_INVALID_NODE_NAME),
        nodes(UpdateNodes.builder().nodeAddresses("there,elsewhere")));
  }
}
