package baton.controller.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.change.Reply;
import baton.controller.apply.node.FutureNodes;
import baton.controller.command.ClaimFutureNode;
import baton.controller.command.CreateNodes;
import baton.controller.command.DeleteNodes;
import baton.controller.command.NodeDescription;
import baton.controller.command.NodeRegistered;
import baton.controller.command.UpdateNodes;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Holding;
import baton.controller.model.JobReason;
import baton.controller.model.Node;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.NodeRegistration;
import baton.controller.model.NodeSet;
import baton.controller.model.Parameter;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.rules.accounting.JobRecords;
import baton.controller.rules.node.DynamicNodes;
import baton.controller.rules.node.NodeLifecycle;
import baton.protocol.error.SlurmError;
import baton.protocol.type.JobId;
import baton.protocol.type.Uid;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Dynamic nodes are created, join their partitions and leave running jobs alone. */
class NodeCreationTest {
  private static final NodeName A1 = NodeName.of("a1");
  private final Fixture cluster = Fixture.withNodes(1);
  private ClusterConfig written;

  @BeforeEach
  void allowThreeNodes() {
    Partition main =
        cluster.state().config().partitions().get(0).toBuilder().nodeSets("ALL").build();
    Partition fast = Partition.builder().name(PartitionName.of("fast")).nodeSets("set").build();
    cluster.configure(config ->
        config
            .release("24.11")
            .selectType("select/cons_tres")
            .partitions(List.of(main, fast))
            .nodeSets(List.of(NodeSet.builder().name("set").feature("fast").build()))
            .parameters(List.of(Parameter.builder().name("MaxNodeCount").value("3").build())));
    written = cluster.state().config();
  }

  private Reply create(String line) {
    return cluster
        .apply(
            CreateNodes.builder()
                .time(cluster.now())
                .caller(Fixture.ROOT)
                .nodes(Fixture.NODE_LINES.read(line))
                .build())
        .reply();
  }

  private static NodeRegistration host(String name) {
    return NodeRegistration.builder()
        .node(NodeName.of(name))
        .hostName(name)
        .cpus(4)
        .boards(1)
        .sockets(1)
        .coresPerSocket(4)
        .threadsPerCore(1)
        .realMemoryMiB(1000)
        .build();
  }

  private Reply join(String name, String more) {
    String line = "NodeName=" + name + " CoresPerSocket=4 RealMemory=1000 " + more;
    return cluster
        .apply(
            NodeRegistered.builder()
                .time(cluster.now())
                .registration(host(name))
                .address("10.0.0.7")
                .dynamicNode(Fixture.NODE_LINES.read(line).get(0))
                .build())
        .reply();
  }

  private Reply claim(String host, String feature) {
    return cluster
        .apply(
            ClaimFutureNode.builder()
                .time(cluster.now())
                .registration(host(host))
                .address("10.0.0.8")
                .feature(feature)
                .description(NodeDescription.builder().instanceId("i-" + host).build())
                .build())
        .reply();
  }

  private String members(String partition) {
    return cluster.state().partitions().require(PartitionName.of(partition)).members().toString();
  }

  private static SlurmError error(Reply reply) {
    return assertInstanceOf(Reply.Rejected.class, reply).error();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aNewNodeReleasesTheJobsThatLackedIt(boolean joins) {
    NodeDefinition fast = written.nodes().get(0).toBuilder().features("fast").build();
    cluster.configure(config -> config.nodes(List.of(fast)));
    JobId id = cluster.accepted(Fixture.batch().features("fast"));
    cluster.configure(config -> written.toBuilder());
    cluster.schedule();
    join("a2", "Feature=slow");
    assertEquals(JobReason.BAD_CONSTRAINTS, cluster.job(id).reason());
    assertEquals(
        Reply.ACCEPTED,
        joins
            ? join("a1", "Feature=fast")
            : create("NodeName=a1 State=CLOUD RealMemory=1000 Feature=fast"));
    assertEquals(JobReason.NONE, cluster.job(id).reason());
  }

  @Test
  void aJobsRecordListsDynamicNodesLast() {
    join("a1", "");
    JobId id = cluster.accepted(Fixture.batch().minNodes(2).minCpus(2));
    cluster.schedule();
    assertEquals("n1,a1", JobRecords.start(cluster.state(), cluster.job(id)).nodeList());
  }

  @Test
  void nodesJoinTheirPartitionsAndSurviveAReconfigure() {
    join("a2", "Feature=fast");
    join("a1", "State=DRAIN Reason=new");
    for (int i = 0; i < 2; i++) {
      assertEquals("[n1, a2, a1]", members("main"));
      assertEquals("[a2]", members("fast"));
      Node node = cluster.state().nodes().require(A1);
      assertEquals("10.0.0.7 new", node.definition().address() + " " + node.reason());
      assertFalse(NodeLifecycle.isAvailable(node));
      cluster.configure(config -> written.toBuilder());
    }
    assertEquals(SlurmError.ESLURM_NODE_TABLE_FULL, error(join("a3", "")));
  }

  @Test
  void aReconfigureSortsNodesIntoSetsByTheirCurrentFeatures() {
    join("a1", "Feature=slow");
    join("a2", "Feature=fast");
    setFeatures("a1", "fast");
    setFeatures("a2", "slow");
    assertEquals("[a2]", members("fast"));
    cluster.configure(config -> written.toBuilder());
    assertEquals("[a1]", members("fast"));
  }

  private void setFeatures(String node, String features) {
    cluster.apply(
        UpdateNodes.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .nodes(List.of(NodeName.of(node)))
            .features(features)
            .featuresActive(features)
            .build());
  }

  @Test
  void extendedListsAndTotalsEqualRecomputedOnes() {
    join("a2", "Feature=fast");
    join("a1", "Feature=fast Gres=gpu:2");
    ClusterState state = cluster.state();
    assertEquals("a[1-2]", state.partitions().require(PartitionName.of("fast")).nodes());
    assertEquals(DynamicNodes.with(written, DynamicNodes.of(state.config())), state.config());
    assertEquals(state.toBuilder().nodes(state.nodes()).build().groups(), state.groups());
  }

  @Test
  void aJobKeepsItsCoresWhileOtherNodesComeAndGo() {
    join("a1", "");
    join("a2", "");
    JobId job = cluster.accepted(Fixture.batch().requiredNodes("a2"));
    cluster.schedule();
    List<Holding> held = cluster.state().holdingsOn(NodeName.of("a2"));
    assertEquals(job, held.get(0).jobId());
    cluster.apply(
        DeleteNodes.builder().time(cluster.now()).caller(Fixture.ROOT).nodes(List.of(A1)).build());
    assertEquals(Reply.ACCEPTED, join("a0", ""));
    assertEquals(held, cluster.state().holdingsOn(NodeName.of("a2")));
    assertEquals(List.of(), cluster.state().facts().deletedNodes());
  }

  @Test
  void refusalsFollowTheRelease() {
    assertEquals(SlurmError.ESLURM_INVALID_NODE_STATE, error(create("NodeName=a1")));
    assertEquals(SlurmError.ESLURM_INVALID_NODE_NAME, error(create("NodeName=set State=FUTURE")));
    assertEquals(SlurmError.ESLURM_NODE_ALREADY_EXISTS, error(create("NodeName=n1 State=FUTURE")));
    assertEquals(SlurmError.ESLURM_NODE_TABLE_FULL, error(create("NodeName=a[1-3] State=FUTURE")));
    assertEquals("[n1]", members("main"));
    cluster.configure(config -> config.release("22.05"));
    assertEquals(Reply.ACCEPTED, create("NodeName=n1,a[1-3] State=FUTURE"));
    assertEquals("[n1, a1, a2]", members("main"));
  }

  @Test
  void aHostClaimsOneMatchingFutureNode() {
    create("NodeName=a0 CoresPerSocket=2 State=FUTURE");
    create("NodeName=a1 CoresPerSocket=4 State=FUTURE");
    assertEquals(SlurmError.ESLURM_INVALID_NODE_NAME, error(claim("host", "fast")));
    assertEquals(Reply.ACCEPTED, claim("host", null));
    assertFalse(NodeLifecycle.isAvailable(cluster.state().nodes().require(A1)));
    cluster.register(A1);
    assertEquals(Reply.ACCEPTED, claim("host", null));
    Node node = FutureNodes.claimedBy(cluster.state(), host("host")).orElseThrow();
    assertEquals(A1, node.name());
    assertEquals("i-host", node.instanceId());
    assertTrue(NodeLifecycle.isAvailable(node));
    assertEquals(SlurmError.ESLURM_INVALID_NODE_NAME, error(claim("other", null)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "Include slurm.conf",
        "NodeName=DEFAULT",
        "NodeName=ALL",
        "NodeName=a[",
        "NodeName=a,a",
        "NodeName=a Colour=red",
        "NodeName=a CPUs=x",
        "NodeName=a[1-999]b[1-999]",
        "PartitionName=a"
      })
  void invalidLinesDefineNoNodes(String line) {
    assertEquals(List.of(), Fixture.NODE_LINES.read(line));
  }

  @Test
  void aNewNodeWithoutAReasonShowsRootAsItsAuthor() {
    cluster.configure(config -> config.release("26.05"));
    join("a1", "");
    assertEquals(Uid.ROOT, cluster.state().nodes().require(A1).reasonUid());
  }
}
