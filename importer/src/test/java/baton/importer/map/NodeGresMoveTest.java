package baton.importer.map;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.model.Allocation;
import baton.controller.model.ClusterState;
import baton.controller.model.GresGroup;
import baton.controller.model.HeldGres;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.model.Node;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeGres;
import baton.controller.model.NodeName;
import baton.controller.model.NodeRegistration;
import baton.controller.model.NodeState;
import baton.controller.model.Reservation;
import baton.controller.model.ReservationName;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.query.WireGres;
import baton.controller.rules.gres.ChangedGres;
import baton.controller.rules.gres.GresInventory;
import baton.controller.rules.node.NodeLifecycle;
import baton.importer.Fixture;
import baton.importer.map.device.SharedDevices;
import baton.protocol.state.GresNodeState;
import baton.protocol.state.SavedNode;
import baton.protocol.type.BitString;
import baton.protocol.type.JobId;
import baton.protocol.type.Longs;
import baton.protocol.type.Release;
import java.util.BitSet;
import java.util.List;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code scontrol update NodeName=n1 Gres=} did; slurm.conf gives n1 gpu:tesla:2. */
class NodeGresMoveTest {
  private StateImport taken;

  private Node take(String release, String text, long count) {
    return take(release, text, count, 0);
  }

  private Node take(String release, String text, long count, long flags) {
    return take(release, text, count, state -> state | flags);
  }

  private Node take(String release, String text, long count, LongUnaryOperator state) {
    ImportedFixture fixture = ImportedFixture.of(release);
    taken = new StateImport(fixture.configured());
    for (SavedNode node : fixture.nodes().records()) {
      taken.accept(
          "n1".equals(node.nodeName())
              ? node.toBuilder()
                  .nodeState(state.applyAsLong(node.nodeState()))
                  .gres(text)
                  .gresState(List.of(node.gresState().get(0).toBuilder().available(count).build()))
                  .build()
              : node);
    }
    return taken.end(fixture.jobs().header().orElseThrow()).nodes().require(NodeName.of("n1"));
  }

  private List<String> told() {
    return taken.changes().stream().map(Object::toString).filter(t -> t.contains("Gres=")).toList();
  }

  @ParameterizedTest
  @FieldSource(Fixture.EACH_RELEASE)
  void whatWasWithdrawnStaysWithdrawn(String release) {
    Node node = take(release, null, 0);
    assertNull(node.definition().gres());
    assertEquals(List.of(), node.gres());
    assertEquals(1, told().size());
    assertTrue(told().get(0).contains("node n1 keeps Gres=(null)"), told()::toString);
  }

  @ParameterizedTest
  @ValueSource(strings = {"22.05", "26.05"})
  void aPoweredDownNodeOffersItsGpusBeforeItRegisters(String release) {
    assertFalse(GresInventory.isTold(take(release, "gpu:tesla:2", 2)));
    Node off = take(release, "gpu:tesla:2", 2, NodeFlag.POWERED_DOWN.bit());
    assertTrue(GresInventory.isTold(off));
    assertEquals(2, off.gres().get(0).deviceCount());
    assertEquals(List.of(), told());
  }

  @Test
  void aPoweredDownNodeThatWasResumedTakesJobs() {
    long resumed = NodeFlag.POWERED_DOWN.bit() | NodeFlag.NO_RESPOND.bit();
    assertTrue(NodeLifecycle.isAvailable(take("24.11", "gpu:tesla:2", 2, resumed)));
  }

  @Test
  void aNodeThatIsToBePoweredDownOnceMoreStaysOff() {
    long twice = NodeFlag.POWERED_DOWN.bit() | NodeFlag.POWER_DOWN.bit();
    Node idle = take("24.11", "gpu:tesla:2", 2, state -> NodeState.IDLE.value() | twice);
    assertEquals(twice, idle.flags() & twice);
  }

  @Test
  void aNodeThatMustWakeForItsJobStaysPoweredDown() {
    long both = NodeFlag.POWERED_DOWN.bit() | NodeFlag.POWER_DOWN.bit();
    Node busy = take("24.11", "gpu:tesla:2", 2, state -> NodeState.ALLOCATED.value() | both);
    assertEquals(both, busy.flags() & both);
  }

  /** Without power saving, only REBOOT_ISSUED gives the reboot a timeout. */
  @Test
  void aNodeThatRebootsForAJobKeepsItsFlags() {
    long booting = NodeFlag.POWERING_UP.bit() | NodeFlag.REBOOT_ISSUED.bit();
    assertEquals(booting, take("26.05", "gpu:tesla:2", 2, booting).flags() & booting);
  }

  @ParameterizedTest
  @ValueSource(strings = {"22.05", "26.05"})
  void anotherCountIsTaken(String release) {
    assertEquals(4, take(release, "gpu:tesla:4", 4).gres().get(0).count());
  }

  @ParameterizedTest
  @ValueSource(strings = {"gpu:tesla:2(S:0,2)", "gpu:tesla:1(S:0)"})
  void whatTheNodeFoundIsNoChange(String text) {
    assertEquals("gpu:tesla:2", take("24.11", text, 2).definition().gres());
    assertEquals(List.of(), told());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "gpu:2,bw:4; 0; gpu:2(S:0,2); gpu:2",
        "gpu:2,bw:4; 8; gpu:t4:2(S:0,2),bw:8; gpu:2,bw:8",
        "; 2048; bw:2K; bw:2048",
        "bw:no_consume:4; 2; bw:2; bw:no_consume:2",
        "bw:a:2,bw:b:2; 4; bw:a:3,bw:b:1; bw:a:3,bw:b:1",
        "bw:4; 4; bw:a:4; bw:4",
        "bw:4; 6; bw:4; bw:6"
      })
  void onlyTheChangedResourceIsSaidAnew(String configured, long count, String text, String now) {
    assertEquals(now, ChangedGres.of(configured, new ChangedGres.Kept("bw", count, false, text)));
  }

  /**
   * slurmctld -R would start a job there at once, and without its GPUs. But it would move a
   * reservation that has chosen its nodes by itself off such a node.
   */
  @ParameterizedTest
  @CsvSource({"22.05, , true", "24.11, , false", "22.05, true, true", "22.05, false, false"})
  void aNodeWhoseDevicesAreNotSavedGoesBackAsNotResponding(
      String release, Boolean reservedByName, boolean marked) {
    ImportedFixture fixture = ImportedFixture.of(release);
    ClusterState state = fixture.configured();
    if (reservedByName != null) {
      state =
          state.with(
              Reservation.builder()
                  .name(ReservationName.of("r"))
                  .nodes(List.of(NodeName.of("n1")))
                  .flags(reservedByName ? ReservationFlag.NAMED_NODES.bit() : 0)
                  .build());
    }
    NodeGres gpus =
        NodeGres.builder()
            .name("gpu")
            .count(2)
            .deviceCount(2)
            .groups(List.of(GresGroup.builder().type("tesla").count(2).build()))
            .build();
    Node heard =
        state.nodes().require(NodeName.of("n1")).toBuilder()
            .baseState(NodeState.IDLE)
            .flags(0)
            .registration(List.of(NodeRegistration.builder().node(NodeName.of("n1")).build()))
            .gres(List.of(gpus))
            .build();
    SavedNode saved = fixture.export(state.with(heard)).nodes(fixture.nodes().records()).get(0);
    assertEquals("n1", saved.nodeName());
    assertEquals(marked, NodeFlag.NO_RESPOND.isIn(saved.nodeState()));
  }

  /** slurmctld 26.05 kills the jobs on shards that it cannot assign to GPUs as it starts. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shardsThatSlurmctldNeverSawGoBackWithTheirGpus(boolean wasSaved) {
    ImportedFixture fixture = ImportedFixture.of("26.05");
    ClusterState state = fixture.configured();
    Node heard =
        state.nodes().require(NodeName.of("n1")).toBuilder()
            .registration(List.of(NodeRegistration.builder().node(NodeName.of("n1")).build()))
            .gres(List.of(onTwoDevices("gpu", 1, 1), onTwoDevices("shard", 3, 5)))
            .build();
    StateExport export = fixture.export(state.with(heard));
    List<SavedNode> nodes = export.nodes(wasSaved ? fixture.nodes().records() : List.of());
    List<GresNodeState> saved = nodes.getFirst().gresState();
    assertEquals(
        List.of(WireGres.id("gpu"), WireGres.id("shard")),
        saved.stream().map(GresNodeState::pluginId).toList());
    GresNodeState shards = saved.getLast();
    assertEquals(8, shards.available());
    assertEquals(2, shards.bitCount());
    assertEquals(2, shards.topologyCount());
    assertEquals(Longs.of(3, 5), shards.topologyAvailable());
    assertEquals(device(1), shards.topology().getLast().devices());
    assertEquals(saved, export.nodes(nodes).getFirst().gresState());
  }

  /** slurmctld crashes on the record of a job with shards if its node has no saved resource. */
  @Test
  void aNodeThatHasLostTheShardsOfAnEndedJobSavesAResource() {
    ImportedFixture fixture = ImportedFixture.of("26.05");
    List<SavedNode> nodes = fixture.export(withJobOnShard(fixture.configured())).nodes(List.of());
    assertEquals(
        List.of(WireGres.id("gpu")),
        nodes.getFirst().gresState().stream().map(GresNodeState::pluginId).toList());
    assertEquals(List.of(), nodes.getLast().gresState());
  }

  /** It also crashes on the record that it saves for a node without shares, or an unheard one. */
  @ParameterizedTest
  @CsvSource({"shard, 0", "mps, 0", "shard, 8"})
  void aRecordOfSharesWithoutTheirLayoutIsLeftOutBesideAJobOnShares(String name, long count) {
    ClusterState state = withJobOnShard(ImportedFixture.of("24.11").configured());
    Node node = state.nodes().require(NodeName.of("n1"));
    GresNodeState gpus = GresNodeState.builder().pluginId(WireGres.id("gpu")).available(2).build();
    GresNodeState bare =
        GresNodeState.builder().pluginId(WireGres.id(name)).available(count).build();
    SavedNode was = SavedNode.builder().gresState(List.of(gpus, bare)).build();
    assertEquals(
        List.of(gpus), new SharedDevices(state, Release.V24_11).described(node, was).gresState());
    assertEquals(was, new SharedDevices(state, Release.V22_05).described(node, was));
  }

  /**
   * slurmctld -R would believe the saved text, and end the job although slurm.conf has its GPUs.
   */
  @ParameterizedTest
  @CsvSource({
    "gpu:0, RUNNING, ",
    "gpu:tesla:1, SUSPENDED, ",
    "gpu:0, COMPLETE, gpu:0",
    "gpu:tesla:2, RUNNING, gpu:tesla:2"
  })
  void aGresThatLacksTheDevicesOfAJobIsNotSaved(String gres, JobState jobState, String saved) {
    ImportedFixture fixture = ImportedFixture.of("24.11");
    Node node = fixture.configured().nodes().require(NodeName.of("n1"));
    Node changed =
        node.toBuilder().definition(node.definition().toBuilder().gres(gres).build()).build();
    HeldGres gpu = HeldGres.builder().name("gpu").type("tesla").count(1).devices(device(0)).build();
    ClusterState state = withJob(fixture.configured().with(changed), jobState, gpu);
    assertEquals(saved, fixture.export(state).nodes(List.of()).getFirst().gres());
  }

  /** A job can get the shards of a node that is off, and that no controller has heard yet. */
  @Test
  void anUnheardNodeSavesTheShardsThatAJobHasGot() {
    ClusterState idle = ImportedFixture.of("26.05").configured();
    Node unheard =
        idle.nodes().require(NodeName.of("n1")).toBuilder()
            .gres(List.of(onTwoDevices("gpu", 1, 1), onTwoDevices("shard", 3, 5)))
            .build();
    GresNodeState counted =
        GresNodeState.builder().pluginId(WireGres.id("shard")).available(8).build();
    SavedNode was = SavedNode.builder().gresState(List.of(counted)).build();
    assertEquals(was, new SharedDevices(idle, Release.V26_05).described(unheard, was));
    SavedNode saved =
        new SharedDevices(withJobOnShard(idle), Release.V26_05).described(unheard, was);
    assertEquals(Longs.of(3, 5), saved.gresState().getLast().topologyAvailable());
  }

  private static ClusterState withJobOnShard(ClusterState state) {
    return withJob(state, JobState.COMPLETE, HeldGres.builder().name("shard").count(1).build());
  }

  private static ClusterState withJob(ClusterState state, JobState jobState, HeldGres held) {
    NodeAllocation share =
        NodeAllocation.builder().node(NodeName.of("n1")).gres(List.of(held)).build();
    Job job =
        Job.builder()
            .id(JobId.of(9))
            .state(jobState)
            .allocation(List.of(Allocation.builder().nodes(List.of(share)).build()))
            .build();
    return state.toBuilder().jobs(state.jobs().with(job.id(), job)).build();
  }

  private static NodeGres onTwoDevices(String name, long first, long second) {
    return NodeGres.builder()
        .name(name)
        .count(first + second)
        .deviceCount(2)
        .groups(
            List.of(
                GresGroup.builder().count(first).devices(device(0)).build(),
                GresGroup.builder().count(second).devices(device(1)).build()))
        .build();
  }

  private static BitString device(int number) {
    return BitString.of(2, BitSet.valueOf(new long[] {1L << number}));
  }
}
