package baton.controller.rules.topology;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.command.Configure;
import baton.controller.command.CreateStep;
import baton.controller.command.NodeRegistered;
import baton.controller.command.PartitionChanges;
import baton.controller.command.UpdateNodes;
import baton.controller.command.UpdatePartition;
import baton.controller.conf.ClusterConfigs;
import baton.controller.conf.ConfOutcome;
import baton.controller.conf.SampleConf;
import baton.controller.conf.SlurmConf;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.NodeRegistration;
import baton.controller.model.PartitionName;
import baton.controller.model.StepRequest;
import baton.controller.model.flag.TaskDistribution;
import baton.controller.model.topology.BlockLayout;
import baton.controller.model.topology.Topology;
import baton.controller.query.JobHoldings;
import baton.controller.query.TopologyAnswers;
import baton.controller.query.TopologyConfigText;
import baton.controller.rules.accounting.ClusterRecords;
import baton.controller.rules.node.HostListFunctions;
import baton.protocol.error.SlurmError;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A cluster whose even nodes are on the first switch, and whose odd nodes are on the second. */
class TopologyStateTest {
  private static final String YAML =
      """
      - topology: net
        tree:
          switches:
          - {switch: top, children: "even,odd"}
          - {switch: even, nodes: "n[2,4]"}
          - {switch: odd, nodes: "n[1,3]"}
      - topology: racks
        block:
          block_sizes: [1, 2, 4]
          blocks: [{block: b1, nodes: n1}, {block: b2, nodes: n2}, {block: b3, nodes: n3}]
      """;

  private final Fixture cluster = Fixture.withNodes(4);
  @TempDir Path directory;

  private ClusterConfig read(String yaml, String lines) {
    SampleConf.write(directory, "topology.yaml", yaml);
    String nodes =
        SampleConf.SMALL
            .replace("CPUs=4", "CoresPerSocket=4 RealMemory=1000")
            .replace("debug", "main");
    Path file = SampleConf.write(directory, "slurm.conf", nodes + "DefMemPerCPU=100\n" + lines);
    ConfOutcome outcome = SlurmConf.load(file, Release.V26_05, SampleConf.HOST);
    return ClusterConfigs.of(
        assertInstanceOf(ConfOutcome.Loaded.class, outcome, outcome::toString).conf(),
        groups -> List.of());
  }

  private void reconfigure(String lines) {
    cluster.configure(old -> read(YAML, lines).toBuilder());
  }

  private void restart(String yaml) {
    cluster.apply(
        Configure.builder().time(cluster.now()).config(read(yaml, "")).start(true).build());
  }

  private Reply moveN1(String location) {
    return cluster
        .apply(
            UpdateNodes.builder()
                .time(cluster.now())
                .caller(Fixture.ROOT)
                .nodes(List.of(NodeName.of("n1")))
                .topology(location)
                .build())
        .reply();
  }

  private List<String> switches() {
    return TopologyAnswers.of(cluster.state(), Topologies.of(cluster.state())).switches().stream()
        .map(one -> one.name() + " " + one.level() + " " + one.nodes())
        .toList();
  }

  private JobId startOnAllNodes() {
    JobId id = cluster.accepted(Fixture.batch().minNodes(4).maxNodes(4).taskCount(4).minCpus(4));
    cluster.schedule();
    return id;
  }

  @Test
  void aMoveCreatesSwitchesAndLastsUntilAReconfigure() {
    reconfigure("");
    assertEquals(Reply.ACCEPTED, moveN1("net:top:row:leaf"));
    restart(YAML);
    assertEquals(
        List.of("top 2 n[1-4]", "even 0 n[2,4]", "odd 0 n3", "row 1 n1", "leaf 0 n1"), switches());
    reconfigure("");
    assertEquals(List.of("top 1 n[1-4]", "even 0 n[2,4]", "odd 0 n[1,3]"), switches());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"x:odd", "net:top", "net:x", "net:even:x", "net:top:x[", "racks:x", "racks", ":"})
  void anInvalidMoveChangesNothing(String location) {
    reconfigure("");
    List<String> before = switches();
    assertEquals(
        new Reply.Accepted(SlurmError.ESLURM_REQUESTED_TOPO_CONFIG_UNAVAILABLE), moveN1(location));
    assertEquals(before, switches());
  }

  @ParameterizedTest
  @CsvSource({"25.05, racks:b2, 'n[1,3]'", "25.05, '', n3", "25.11, racks:b2, n3"})
  void on2505AMoveSparesTheTopologiesThatItDoesNotName(String release, String to, String odd) {
    cluster.configure(old -> read(YAML, "").toBuilder().release(release));
    assertEquals(Reply.ACCEPTED, moveN1(to));
    assertEquals("odd 0 " + odd, switches().getLast());
  }

  @Test
  void referencesToALostTopologyAreDropped() {
    reconfigure("");
    PartitionName main = PartitionName.of("main");
    moveN1("racks:b2");
    cluster.apply(
        UpdatePartition.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .changes(PartitionChanges.builder().name(main).topology("racks").build())
            .build());
    assertInstanceOf(
        BlockLayout.class,
        Topologies.of(cluster.state(), cluster.state().partitions().require(main)));
    restart(YAML.replace("racks", "rows"));
    assertNull(cluster.state().partitions().require(main).topology());
    assertNull(cluster.state().nodes().require(NodeName.of("n1")).topology());
  }

  private Node registerN1(String location, Instant boot) {
    NodeName name = NodeName.of("n1");
    NodeRegistration said =
        cluster.state().nodes().require(name).registration().get(0).toBuilder()
            .bootTime(boot)
            .build();
    cluster.apply(
        NodeRegistered.builder().time(cluster.now()).registration(said).topology(location).build());
    return cluster.state().nodes().require(name);
  }

  @Test
  void slurmdMovesItsNodeOnceForEachBoot() {
    reconfigure("ReturnToService=2");
    cluster.pass(60);
    assertEquals("net:even", registerN1("net:even", cluster.now()).topology());
    moveN1("net:odd");
    assertEquals("net:odd", registerN1("net:even", cluster.now()).topology());
    cluster.pass(60);
    assertEquals("Failed to set topology 'net:x'", registerN1("net:x", cluster.now()).reason());
  }

  @Test
  void aggregatesFollowTheBaseBlocks() {
    reconfigure("");
    Topology racks = cluster.state().groups().topologies().named("racks").orElseThrow();
    assertEquals(
        List.of("b1 1", "b2 1", "b3 1", "b[1-2] 2", "b[1-3] 4"),
        TopologyAnswers.of(cluster.state(), racks).blocks().stream()
            .map(one -> one.name() + " " + one.size())
            .toList());
  }

  @Test
  void theShownConfigurationReadsBack() {
    reconfigure("");
    assertEquals(
        cluster.state().config().topologies(),
        read(TopologyConfigText.of(cluster.state()), "").topologies());
  }

  @Test
  void tasksFollowTheRanksAtTheJobsStart() {
    reconfigure("");
    JobId id = startOnAllNodes();
    moveN1("net:even");
    StepRequest request =
        StepRequest.builder()
            .userId(Fixture.ALICE.uid())
            .minNodes(4)
            .maxNodes(4)
            .taskCount(4)
            .cpuCount(4)
            .taskDistribution(TaskDistribution.BLOCK)
            .build();
    Reply reply =
        cluster
            .apply(
                CreateStep.builder()
                    .time(cluster.now())
                    .caller(Fixture.ALICE)
                    .jobId(id)
                    .request(request)
                    .build())
            .reply();
    assertEquals(
        List.of(2L, 0L, 3L, 1L),
        assertInstanceOf(Reply.StepCreated.class, reply, reply::toString).step().shares().stream()
            .map(share -> share.taskIds().get(0))
            .toList());
  }

  @Test
  void newNodeRanksChangeNeitherARunningJobNorItsIndexesInAccounting() {
    reconfigure("");
    Job job = cluster.job(startOnAllNodes());
    reconfigure("TopologyParam=SwitchAsNodeRank");
    ClusterState state = cluster.state();
    assertEquals("n[2,4,1,3]", JobHoldings.of(state, job, Release.V26_05).nodeList());
    assertEquals(job.allocation(), cluster.job(job.id()).allocation());
    assertEquals("0", ClusterRecords.indexes(state, List.of(NodeName.of("n1"))));
  }

  @Test
  void hostListFunctionsUseTheDefaultTopology() {
    reconfigure("");
    assertEquals("n[1-2,4]", HostListFunctions.resolved("switch{even},n1", cluster.state()));
    assertEquals("n[1,3]", HostListFunctions.resolved("switchwith{n3}", cluster.state()));
    assertEquals("block{b1}", HostListFunctions.resolved("block{b1}", cluster.state()));
  }
}
