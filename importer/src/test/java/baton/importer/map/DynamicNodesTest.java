package baton.importer.map;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.dispatch.node.NodeTargets;
import baton.controller.model.Allocation;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.FeatureHelpers;
import baton.controller.model.GresTypeCount;
import baton.controller.model.HeldGres;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobState;
import baton.controller.model.Node;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeGres;
import baton.controller.model.NodeName;
import baton.controller.model.NodeRegistration;
import baton.controller.model.NodeResources;
import baton.controller.model.NodeState;
import baton.controller.model.Parameter;
import baton.controller.model.Reservation;
import baton.controller.model.ReservationName;
import baton.controller.model.ReservedCores;
import baton.controller.model.Step;
import baton.controller.model.StepKey;
import baton.controller.model.StepRequest;
import baton.controller.model.StepShare;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.job.LaunchState;
import baton.controller.model.resource.Resources;
import baton.controller.rules.node.ChangeableFeatures;
import baton.controller.rules.node.DynamicNodes;
import baton.importer.map.device.UntypedShares;
import baton.protocol.state.JobStateHeader;
import baton.protocol.state.SavedJob;
import baton.protocol.state.SavedNode;
import baton.protocol.state.SavedReservation;
import baton.protocol.state.SavedStep;
import baton.protocol.type.BitString;
import baton.protocol.type.Ints;
import baton.protocol.type.Longs;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes that slurm.conf does not have, or does not know the place of, in both ways of a move. */
class DynamicNodesTest {
  private static final ImportedFixture FIXTURE = ImportedFixture.of("26.05");
  private static final Instant NOW = FIXTURE.state().facts().now();
  private static final Job WAITS = FIXTURE.job("later");

  private static SavedNode dynamic(String name) {
    return FIXTURE.nodes().records().get(0).toBuilder()
        .nodeName(name)
        .nodeState(2 | NodeFlag.DYNAMIC_NORM.bit())
        .build();
  }

  static LongStream plainOrCloud() {
    return LongStream.of(0, NodeFlag.CLOUD.bit() | NodeFlag.POWERED_DOWN.bit());
  }

  @ParameterizedTest
  @MethodSource("plainOrCloud")
  void aDynamicNodeHasItsDevicesBeforeItRegisters(long flags) {
    SavedNode like = dynamic("d1");
    SavedNode saved = like.toBuilder().gres("gpu:3").nodeState(like.nodeState() | flags).build();
    Node node = NodeFacts.take(saved, FIXTURE.state().config());
    assertEquals(
        List.of("gpu:3"), node.gres().stream().map(one -> one.name() + ":" + one.count()).toList());
  }

  /** slurmctld's text gives the shards the type of their GPUs, whatever the node declared. */
  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {"; gpu:a100:2,shard:4", "a100; gpu:a100:2,shard:a100:4"})
  void aDynamicNodeHasItsShardsAsItsJobsHoldThem(String type, String gres) {
    NodeName name = NodeName.of("d1");
    Node node =
        Node.builder()
            .name(name)
            .definition(NodeDefinition.builder().name(name).gres("gpu:a100:2,shard:a100:4").build())
            .gres(
                List.of(
                    NodeGres.builder()
                        .name("shard")
                        .count(4)
                        .types(List.of(GresTypeCount.builder().type("a100").count(4).build()))
                        .build()))
            .build();
    HeldGres held = HeldGres.builder().name("shard").type(type).count(1).build();
    NodeAllocation share = NodeAllocation.builder().node(name).gres(List.of(held)).build();
    Job job =
        Job.builder()
            .state(JobState.RUNNING)
            .allocation(List.of(Allocation.builder().nodes(List.of(share)).build()))
            .build();
    Node taken = new UntypedShares(List.of(job)).asHeld(node, FIXTURE.state().config());
    assertEquals(gres, taken.definition().gres());
  }

  /** In a rolling upgrade its slurmd is older than slurmctld, and understands nothing newer. */
  @Test
  void aNodeIsSpokenToInItsOwnReleaseBeforeItRegisters() {
    SavedNode saved =
        dynamic("d1").toBuilder().protocolVersion(Release.V23_11.protocolVersion()).build();
    Node node = NodeFacts.take(saved, FIXTURE.state().config());
    assertEquals(Release.V23_11, NodeTargets.release(FIXTURE.state().with(node), node.name()));
  }

  /** The fixture with d1 and d2, which the controllers list by their names. */
  private static ClusterState cluster() {
    ClusterState state = FIXTURE.state();
    for (String name : List.of("d1", "d2")) {
      Node node = NodeFacts.take(dynamic(name), state.config());
      state =
          state.toBuilder()
              .config(DynamicNodes.with(state.config(), List.of(node.definition())))
              .nodes(state.nodes().with(node.name(), node))
              .build();
    }
    return state;
  }

  /** node_state with these behind the nodes of slurm.conf. */
  private static List<SavedNode> saved(String... dynamic) {
    return Stream.concat(
            FIXTURE.nodes().records().stream(), Stream.of(dynamic).map(DynamicNodesTest::dynamic))
        .toList();
  }

  private static StateExport export(ClusterState state, String label, List<SavedNode> nodes) {
    Release release = Release.ofLabel(label).orElseThrow();
    return new StateExport(
        state,
        release,
        new StateExport.Background(release, nodes, List.of(), List.of(), OptionalInt.empty()));
  }

  @Test
  void aNewNodeTakesItsSuspendTimeFromItsPartitionsUnlessItHasOne() {
    NodeDefinition.Builder node = NodeDefinition.builder().name(NodeName.of("d1"));
    assertEquals(NoVal.NO_VAL, NodeFacts.of(node.build()).suspendTime());
    assertEquals(600, NodeFacts.of(node.suspendTimeSeconds(600).build()).suspendTime());
  }

  /** The node's record has the release of its slurmd, which may be older than the file. */
  @ParameterizedTest
  @ValueSource(longs = {0, 600, NoVal.INFINITE, NoVal.NO_VAL})
  void aDynamicNodeKeepsItsSuspendTime(long seconds) {
    SavedNode saved =
        dynamic("d1").toBuilder()
            .protocolVersion(Release.V24_11.protocolVersion())
            .suspendTime(seconds)
            .build();
    Node node = NodeFacts.take(saved, FIXTURE.state().config());
    assertEquals(seconds, node.definition().suspendTimeSeconds());
  }

  /** With 0 it would be powered down as soon as it is idle. */
  @ParameterizedTest
  @ValueSource(strings = {"22.05", "23.02", "23.11", "24.05", "24.11", "25.05", "25.11"})
  void aNodeFromAnOlderFileHasNoSuspendTimeOfItsOwn(String release) {
    ImportedFixture fixture = ImportedFixture.of(release);
    Node node = NodeFacts.take(fixture.nodes().records().getFirst(), fixture.state().config());
    assertEquals(NoVal.NO_VAL, node.definition().suspendTimeSeconds());
  }

  @ParameterizedTest
  @EnumSource(names = {"BLOCKED", "PLANNED", "RESERVED", "MAINTENANCE", "COMPLETING"})
  void aFlagThatFollowsFromJobsOrReservationsIsNotStored(NodeFlag flag) {
    SavedNode plain = dynamic("d1");
    SavedNode marked = plain.toBuilder().nodeState(plain.nodeState() | flag.bit()).build();
    ClusterConfig config = FIXTURE.state().config();
    assertEquals(NodeFacts.take(plain, config), NodeFacts.take(marked, config));
  }

  @Test
  void aBlockThatAnEarlierTakeoverStoredIsNotHandedBack() {
    SavedNode was = dynamic("d1");
    Node node = NodeFacts.take(was, FIXTURE.state().config());
    Node stored = node.toBuilder().flags(node.flags() | NodeFlag.BLOCKED.bit()).build();
    assertEquals(was, NodeFacts.update(stored, was, new NodeFacts.Use(false, false)));
  }

  @Test
  void aRecreatedNodeInheritsNeitherTheOldRecordNorItsPlace() {
    Node node = cluster().nodes().require(NodeName.of("d1"));
    ClusterState state =
        cluster()
            .with(
                node.toBuilder()
                    .createdAtRuntime(true)
                    .definition(node.definition().toBuilder().port(7000).build())
                    .build());
    List<SavedNode> was = saved("d1", "d2");
    List<SavedNode> nodes = export(state, "26.05", was).nodes(was);
    assertEquals(was.size(), nodes.size());
    SavedNode last = nodes.getLast();
    assertEquals("d1:7000", last.nodeName() + ":" + last.port());
  }

  @Test
  void aRebootForFeaturesSurvivesATakeoverAndAHandback() {
    ClusterConfig config =
        cluster().config().toBuilder().featureHelpers(FeatureHelpers.builder().build()).build();
    SavedNode booting =
        dynamic("d2").toBuilder()
            .nodeState(dynamic("d2").nodeState() | NodeFlag.POWERING_UP.bit())
            .build();
    Node node =
        NodeFacts.withReboot(
            cluster().toBuilder().config(config).build(), NodeFacts.take(booting, config));
    assertTrue(ChangeableFeatures.isRebooting(cluster(), node));
    List<SavedNode> was = saved("d1", "d2");
    List<SavedNode> nodes =
        export(cluster().toBuilder().config(config).build().with(node), "26.05", was).nodes(was);
    assertEquals(
        NodeState.DOWN.value()
            | NodeFlag.DYNAMIC_NORM.bit()
            | NodeFlag.REBOOT_ISSUED.bit()
            | NodeFlag.NO_RESPOND.bit(),
        nodes.getLast().nodeState());
  }

  /** slurmctld sets a node down if it computes its boot to be after its last answer. */
  @ParameterizedTest
  @CsvSource({"true, 0, 15", "true, 100, 100", "false, 0, 15"})
  void aNodeIsHandedBackAsHeardWellAfterItsBoot(boolean busy, long heard, long saved) {
    SavedNode was = dynamic("d1");
    Node node = NodeFacts.take(was, cluster().config());
    NodeRegistration said = NodeRegistration.builder().node(node.name()).bootTime(NOW).build();
    Node booted =
        node.toBuilder().registration(List.of(said)).lastResponse(NOW.plusSeconds(heard)).build();
    assertEquals(
        NOW.getEpochSecond() + saved,
        NodeFacts.update(booted, was, new NodeFacts.Use(busy, false)).lastResponse());
  }

  private static List<HeldGres> gpus(int... devices) {
    return List.of(
        HeldGres.builder()
            .name("gpu")
            .type("tesla")
            .count(devices.length)
            .devices(BitString.ofIndices(2, devices))
            .build());
  }

  private static Resources cores(int count) {
    return new Resources(BitString.ofIndices(4, 0, count - 1), count, 100L * count);
  }

  private static NodeAllocation share(String node, int cores, int... devices) {
    return NodeResources.share(NodeName.of(node), cores(cores))
        .taskCount(cores)
        .gres(gpus(devices))
        .build();
  }

  private static ClusterState running(NodeAllocation... shares) {
    Job runs =
        WAITS.toBuilder()
            .state(JobState.RUNNING)
            .reason(JobReason.NONE)
            .startTime(NOW)
            .endTime(NOW.plusSeconds(60))
            .batchHost(shares[0].node())
            .launchState(LaunchState.ACCEPTED)
            .allocation(List.of(Allocation.builder().nodes(List.of(shares)).build()))
            .build();
    ClusterState state = cluster();
    return state.toBuilder().jobs(state.jobs().with(runs.id(), runs)).build();
  }

  /** A step with one core on d1 and two on d2, laid out in that order. */
  private static ClusterState withStep(ClusterState state) {
    List<StepShare> shares =
        List.of(
            NodeResources.stepShare(NodeName.of("d1"), cores(1))
                .taskIds(Longs.of(0))
                .gres(gpus(0))
                .build(),
            NodeResources.stepShare(NodeName.of("d2"), cores(2))
                .taskIds(Longs.of(1, 2))
                .gres(gpus(0, 1))
                .build());
    Step step =
        Step.builder()
            .jobId(WAITS.id())
            .stepId(0)
            .request(StepRequest.DEFAULT)
            .state(JobState.RUNNING)
            .startTime(NOW)
            .nodeList("d[1-2]")
            .taskCount(3)
            .shares(shares)
            .build();
    return state.toBuilder().steps(state.steps().with(StepKey.of(step), step)).build();
  }

  private static SavedJob job(StateExport export, SavedJob was) {
    export.note(was);
    SavedJob saved = export.of(was).get(0);
    assertEquals(List.of(), export.takeFailures());
    return saved;
  }

  private static SavedJob job(StateExport export) {
    return job(export, FIXTURE.saved(WAITS));
  }

  private static SavedStep step(SavedJob job) {
    return job.steps().stream().filter(StepImport::isKept).findFirst().orElseThrow();
  }

  @ParameterizedTest
  @CsvSource({
    "22.05, 4, 2, 1",
    "23.02, 1, 2, 4",
    "23.11, 4, 2, 1",
    "24.11, 4, 2, 1",
    "26.05, 4, 2, 1"
  })
  void theyFollowThoseOfSlurmConfAsTheyWereSaved(String release, int first, int second, int third) {
    ClusterState state = running(share("n1", 4, 1), share("d1", 1, 0), share("d2", 2, 0, 1));
    SavedJob saved = job(export(state, release, saved("d2", "d1")));
    assertEquals(Ints.of(first, second, third), saved.resources().cpus());
    assertEquals(Longs.of(1, 2, 1), saved.gresAllocated().get(0).countPerNode());
  }

  @Test
  void aStepCountsInTheTablesOrderWhateverItsLayout() {
    ClusterState state = withStep(running(share("d2", 2, 0, 1), share("d1", 2, 0, 1)));
    SavedStep saved = step(job(export(state, "26.05", saved("d2", "d1"))));
    assertEquals("d[1-2]", saved.layout().nodeList());
    assertEquals(Longs.of(200, 100), saved.memoryAllocated());
    assertEquals(Ints.of(2, 1), saved.cpuAllocationValues());
    assertEquals(BitString.ofIndices(8, 0, 1, 4), saved.cores());
    assertEquals(
        state.stepsOf(WAITS.id()).iterator().next().shares(),
        new StepImport(new SavedGres(state.config()), NOW)
            .shares(state.jobs().require(WAITS.id()), saved));
  }

  @Test
  void aSavedStepFollowsItsNodes() {
    ClusterState state = withStep(running(share("d1", 2, 0, 1), share("d2", 2, 0, 1)));
    SavedJob was = job(export(state, "26.05", saved("d1", "d2")));
    assertEquals(was, job(export(state, "26.05", saved("d1", "d2")), was));
    SavedJob now = job(export(state, "26.05", saved("d2", "d1")), was);
    assertEquals(step(job(export(state, "26.05", saved("d2", "d1")))), step(now));
    assertEquals(Ints.of(2, 1), now.resources().cpusUsed());
  }

  @Test
  void aStepThatHasLostANodeKeepsItsDevicesOnTheOther() {
    ClusterState both = withStep(running(share("d1", 2, 0, 1), share("d2", 2, 0, 1)));
    SavedJob was = job(export(both, "26.05", saved("d1", "d2")));
    ClusterState shrunk = withStep(running(share("d2", 2, 0, 1)));
    SavedJob now = job(export(shrunk, "26.05", saved("d1", "d2")), was);
    assertEquals(Longs.of(2), step(now).gresAllocated().get(0).countPerNode());
  }

  @Test
  void aStepThatHasLostANodeIsTakenOver() {
    ClusterState both = withStep(running(share("d1", 2, 0, 1), share("d2", 2, 0, 1)));
    SavedJob was = job(export(both, "26.05", saved("d1", "d2")));
    ClusterState shrunk = withStep(running(share("d2", 2, 0, 1)));
    SavedStep saved = step(job(export(shrunk, "26.05", saved("d1", "d2")), was));
    List<StepShare> shares =
        new StepImport(new SavedGres(shrunk.config()), NOW)
            .shares(shrunk.jobs().require(WAITS.id()), saved);
    assertEquals(0, shares.get(0).cpuCount());
    assertEquals(shrunk.stepsOf(WAITS.id()).iterator().next().shares().get(1), shares.get(1));
  }

  /** From 23.02.2 to 23.11.1 a restart sorts them among the nodes of slurm.conf. */
  @Test
  void aJobIsReadInTheOrderInWhichNodesWereSaved() {
    ClusterState state = running(share("n1", 4, 1), share("d1", 1, 0));
    SavedJob sorted = job(export(state, "23.02", saved("d1", "d2")));
    StateImport taken = new StateImport(FIXTURE.configured());
    Stream.of("d1", "d2").map(DynamicNodesTest::dynamic).forEach(taken::accept);
    FIXTURE.nodes().records().forEach(taken::accept);
    JobStateHeader header = FIXTURE.jobs().header().orElseThrow();
    taken.jobs(header, Map.of(), owner -> JobImport.Blobs.NONE).accept(sorted);
    assertEquals(
        Map.of("d1", 1, "n1", 4),
        taken.end(header).jobs().require(WAITS.id()).allocation().get(0).nodes().stream()
            .collect(Collectors.toMap(share -> share.node().value(), NodeAllocation::cpuCount)));
  }

  @Test
  void savedDevicesFollowTheirNodes() {
    ClusterState state = running(share("d1", 2, 0), share("d2", 2, 0, 1));
    SavedJob fresh = job(export(state, "26.05", saved("d2", "d1")));
    SavedJob was =
        job(export(state, "26.05", saved("d1", "d2"))).toBuilder()
            .resources(fresh.resources())
            .build();
    SavedJob now = job(export(state, "26.05", saved("d2", "d1")), was);
    assertEquals(Longs.of(2, 1), now.gresAllocated().get(0).countPerNode());
  }

  @Test
  void aReservationKeepsItsDevicesWhenANodeBeforeThemIsDeleted() {
    NodeName d2 = NodeName.of("d2");
    ReservedCores part = NodeResources.reserved(d2, cores(1)).toBuilder().gres(gpus(1)).build();
    Reservation one =
        Reservation.builder()
            .name(ReservationName.of("part"))
            .start(NOW)
            .end(NOW.plusSeconds(60))
            .nodes(List.of(d2))
            .cores(List.of(part))
            .build();
    List<Parameter> parameters = new ArrayList<>(cluster().config().parameters());
    parameters.add(Parameter.builder().name("MaxNodeCount").value("7").build());
    ClusterConfig config = cluster().config().toBuilder().parameters(parameters).build();
    ClusterState state = cluster().toBuilder().config(config).build();
    SavedReservation was = ReservationFacts.update(state, one, SavedReservation.DEFAULT);
    assertEquals(Longs.of(0, 0, 0, 0, 0, 1, 0), was.gresAllocated().get(0).countPerNode());

    ClusterState less =
        state.toBuilder().config(DynamicNodes.without(config, Set.of(NodeName.of("d1")))).build();
    Reservation taken = ReservationFacts.take(was, less.order(), new SavedGres(config));
    assertEquals(List.of(part), taken.cores());
    assertEquals(
        Longs.of(0, 0, 0, 0, 1, 0, 0),
        ReservationFacts.update(less, taken, was).gresAllocated().get(0).countPerNode());
  }

  static LongStream cloudOrDynamic() {
    return LongStream.of(
        NodeFlag.CLOUD.bit(),
        NodeFlag.CLOUD.bit() | NodeFlag.POWERED_DOWN.bit(),
        NodeFlag.DYNAMIC_NORM.bit(),
        NodeFlag.DYNAMIC_FUTURE.bit());
  }

  @ParameterizedTest
  @MethodSource("cloudOrDynamic")
  void whereANodeIsGoesBothWays(long kind) {
    Node configured = FIXTURE.configured().nodes().require(NodeName.of("n1"));
    SavedNode was =
        dynamic("n1").toBuilder()
            .nodeState(2 | kind)
            .nodeAddress("10.0.0.1")
            .nodeHostname("old")
            .cpuBind(4)
            .build();
    Node taken = NodeFacts.take(was, configured);
    assertEquals(
        configured.definition().toBuilder().address("10.0.0.1").hostName("old").cpuBind(4).build(),
        taken.definition());
    NodeFacts.Use idle = new NodeFacts.Use(false, false);
    assertEquals(was, NodeFacts.update(taken, was, idle));
    Node moved =
        taken.toBuilder()
            .definition(
                taken.definition().toBuilder()
                    .address("10.0.0.2")
                    .hostName("new")
                    .cpuBind(8)
                    .build())
            .build();
    assertEquals(
        was.toBuilder().nodeAddress("10.0.0.2").nodeHostname("new").cpuBind(8).build(),
        NodeFacts.update(moved, was, idle));
  }
}
