package baton.controller.apply.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.command.NodeDescription;
import baton.controller.command.NodeRegistered;
import baton.controller.command.TimePassed;
import baton.controller.command.UpdateNodes;
import baton.controller.journal.CommandCodec;
import baton.controller.model.Format;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.NodeRegistration;
import baton.controller.model.NodeState;
import baton.controller.model.Parameter;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.node.NodeLifecycle;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Cloud and dynamic nodes are where they register from. */
class NodeAddressesTest {
  private static final NodeName N1 = NodeName.of("n1");
  private static final Map<String, Long> KINDS =
      Map.of(
          "static", 0L,
          "cloud", NodeFlag.CLOUD.bit(),
          "dynamic", NodeFlag.DYNAMIC_NORM.bit(),
          "future", NodeFlag.DYNAMIC_FUTURE.bit());

  private final Fixture cluster = Fixture.withNodes(1);

  /** n1 is of that kind, and scontrol has said where it is. */
  private void given(String release, String option, String kind) {
    List<Parameter> parameters =
        Fixture.parameters(
            "SuspendProgram=/sbin/suspend",
            "ResumeProgram=/sbin/resume",
            "SuspendTime=1000",
            "SuspendTimeout=10",
            "SlurmctldParameters=" + option);
    cluster.configure(config -> config.release(release).parameters(parameters));
    Node marked = node().toBuilder().flags(node().flags() | KINDS.get(kind)).build();
    cluster.show(state -> state.toBuilder().nodes(state.nodes().with(N1, marked)).build());
    cluster.apply(
        UpdateNodes.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .nodes(List.of(N1))
            .nodeAddresses("10.0.0.1")
            .nodeHostNames("old")
            .instanceId("i-1")
            .build());
  }

  private Node node() {
    return cluster.state().nodes().require(N1);
  }

  private String where() {
    return node().definition().address() + " " + node().definition().hostName();
  }

  private static NodeRegistration.Builder hardware(int cpus) {
    return NodeRegistration.builder()
        .node(N1)
        .cpus(cpus)
        .sockets(1)
        .coresPerSocket(4)
        .threadsPerCore(1)
        .realMemoryMiB(1000);
  }

  private void registers(String address, String hostName, int cpus) {
    NodeRegistration said = hardware(cpus).hostName(hostName).build();
    cluster.apply(
        NodeRegistered.builder().time(cluster.now()).registration(said).address(address).build());
  }

  private void powerDown() {
    cluster.setNode(N1, NodeFlag.POWER_DOWN.bit());
    for (int i = 0; i < 2; i++) {
      cluster.pass(11);
      cluster.apply(TimePassed.builder().time(cluster.now()).build());
    }
    assertTrue(NodeLifecycle.has(node(), NodeFlag.POWERED_DOWN));
  }

  @ParameterizedTest
  @CsvSource({
    "22.05, none, cloud, 4, 10.0.0.1 old",
    "22.05, cloud_reg_addrs, cloud, 4, 10.0.0.2 new",
    "22.05, cloud_reg_addrs, cloud, 1, 10.0.0.1 old",
    "22.05, cloud_reg_addrs, dynamic, 4, 10.0.0.1 old",
    "23.02, none, dynamic, 4, 10.0.0.1 old",
    "23.02, cloud_reg_addrs, dynamic, 4, 10.0.0.2 new",
    "23.02, cloud_reg_addrs, future, 4, 10.0.0.1 old",
    "23.11, none, cloud, 1, 10.0.0.2 new",
    "24.11, none, dynamic, 4, 10.0.0.2 new",
    "26.05, none, future, 4, 10.0.0.2 new",
    "26.05, cloud_reg_addrs, static, 4, 10.0.0.1 old"
  })
  void aRegistrationTells(String release, String option, String kind, int cpus, String where) {
    given(release, option, kind);
    registers("10.0.0.2", "new", cpus);
    assertEquals(where, where());
    cluster.configure(config -> config);
    assertTrue(kind.equals("static") || where.equals(where()), "after a reconfiguration");
  }

  @ParameterizedTest
  @CsvSource({
    "22.05, none, cloud, 10.0.0.1 old",
    "22.05, cloud_reg_addrs, cloud, n1 n1",
    "24.11, none, cloud, n1 n1",
    "24.11, none, dynamic, 10.0.0.1 old",
    "24.11, none, static, 10.0.0.1 old"
  })
  void aCloudNodeThatIsOffIsAtItsName(String release, String option, String kind, String where) {
    given(release, option, kind);
    powerDown();
    assertEquals(where, where());
    assertNull(node().instanceId());
  }

  @ParameterizedTest
  @CsvSource({"24.11, ", "26.05, i-2"})
  void theInstanceFromResumeProgramOutlastsTheBootInLaterReleases(String release, String kept) {
    given(release, "none", "cloud");
    powerDown();
    cluster.setNode(N1, NodeFlag.POWER_UP.bit());
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
    assertTrue(NodeLifecycle.has(node(), NodeFlag.POWERING_UP));
    cluster.apply(
        UpdateNodes.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .nodes(List.of(N1))
            .instanceId("i-2")
            .build());
    cluster.pass(5);
    cluster.apply(startWithInstance(""));
    assertEquals(kept, node().instanceId());
  }

  @ParameterizedTest
  @CsvSource({"V4, i-1", "V5, i-2"})
  void anOlderFormatLeavesTheInstance(Format format, String expected) {
    given("24.11", "none", "static");
    cluster.apply(CommandCodec.decode(CommandCodec.encode(startWithInstance("i-2"), format)));
    assertEquals(expected, node().instanceId());
  }

  private NodeRegistered startWithInstance(String id) {
    return NodeRegistered.builder()
        .time(cluster.now())
        .registration(hardware(4).bootTime(cluster.now()).build())
        .description(NodeDescription.builder().instanceId(id).build())
        .build();
  }

  @Test
  void aFutureNodeForgetsWhoHadItsName() {
    given("24.11", "none", "future");
    cluster.setNode(N1, NodeState.FUTURE.value());
    assertEquals("n1 n1", where());
  }

  @Test
  void whatIsNotToldStays() {
    given("24.11", "none", "cloud");
    registers(null, "", 4);
    assertEquals("10.0.0.1 old", where());
  }

  @Test
  void loopbackReplacesNoAddressThatAllControllersReach() {
    given("24.11", "none", "cloud");
    registers("127.0.0.1", "new", 4);
    assertEquals("10.0.0.1 new", where());
    powerDown();
    registers("127.0.0.1", "new", 4);
    assertEquals("127.0.0.1 new", where());
  }

  @Test
  void oldLogsKeepTheirMeaning() {
    given("24.11", "none", "cloud");
    cluster.show(state -> state.with(state.facts().toBuilder().format(Format.V4).build()));
    registers("10.0.0.2", "new", 4);
    powerDown();
    assertEquals("10.0.0.1 old", where());
    assertEquals("i-1", node().instanceId());
  }
}
