package baton.importer.map;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;

import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.HeldGres;
import baton.controller.model.Node;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.Parameter;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.Reservation;
import baton.controller.model.ReservationName;
import baton.controller.model.ReservedCores;
import baton.controller.model.TresKind;
import baton.controller.model.collection.SortedTable;
import baton.importer.Fixture;
import baton.protocol.state.SavedNode;
import baton.protocol.state.SavedPartition;
import baton.protocol.state.SavedReservation;
import baton.protocol.type.BitString;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;

/** Nodes, partitions and reservations that slurmctld is to load. */
class ClusterExportTest {
  @Test
  void partitionsAndNodesAreAsTheyAreNow() {
    ImportedFixture fixture = ImportedFixture.of("22.05");
    ClusterState was = fixture.state();
    PartitionName name = PartitionName.of("made");
    Partition made =
        was.partitions().require(PartitionName.of("main")).toBuilder()
            .name(name)
            .flags(0)
            .nodes("n[1-2]")
            .members(List.of(NodeName.of("n1"), NodeName.of("n2")))
            .build();
    NodeName drained = NodeName.of("n3");
    ClusterState now =
        was.toBuilder()
            .jobs(SortedTable.empty())
            .nodes(
                was.nodes()
                    .with(
                        drained,
                        was.nodes().require(drained).toBuilder().flags(0).reason(null).build()))
            .partitions(was.partitions().without(PartitionName.of("off")).with(name, made))
            .build();
    StateExport export = fixture.export(now);
    List<SavedPartition> partitions = export.partitions(fixture.partitions().records());
    assertEquals(
        Arrays.asList("main", "short", "stuck", "idle", "made"),
        partitions.stream().map(SavedPartition::name).toList());
    assertEquals("n[1-2]", partitions.get(4).nodes());
    List<SavedNode> nodes = export.nodes(fixture.nodes().records());
    assertNull(nodes.get(2).reason());
    // nobody runs there any more
    nodes.forEach(node -> assertEquals(2, node.nodeState() & 0xf, node::nodeName));
    nodes.forEach(node -> assertFalse((node.nodeState() & 0x400) != 0, node::nodeName));
  }

  @ParameterizedTest
  @FieldSource(Fixture.EACH_RELEASE)
  void whatIsReservedOfNodesStaysSo(String release) {
    ClusterState imported = ImportedFixture.of(release).state();
    Parameter types = Parameter.builder().name("GresTypes").value("gpu").build();
    ClusterConfig config = imported.config().toBuilder().parameters(List.of(types)).build();
    ClusterState state = imported.toBuilder().config(config).build();
    HeldGres gpu =
        HeldGres.builder().name("gpu").count(1).devices(BitString.ofIndices(2, 1)).build();
    boolean counted = !release.equals("22.05");
    ReservedCores part =
        ReservedCores.builder()
            .node(NodeName.of("n3"))
            .cores(BitString.ofIndices(4, 1, 2))
            .gres(counted ? List.of(gpu) : List.of())
            .build();
    Reservation made =
        Reservation.builder()
            .name(ReservationName.of("parts"))
            .id(77)
            .start(state.facts().now())
            .end(state.facts().now().plusSeconds(60))
            .partition(PartitionName.of("main"))
            .nodes(List.of(part.node()))
            .cores(List.of(part))
            .build();
    SavedReservation saved = ReservationFacts.update(state, made, SavedReservation.DEFAULT);
    assertEquals(2, saved.coreCount());
    assertEquals("1=2", saved.tres());
    SavedGres gres = new SavedGres(state.config());
    assertEquals(made.cores(), ReservationFacts.take(saved, state.order(), gres).cores());

    Reservation licensed = made.toBuilder().licenses("matlab:1").build();
    SavedReservation again = ReservationFacts.update(state, licensed, saved);
    assertEquals(made.cores(), ReservationFacts.take(again, state.order(), gres).cores());
  }

  /** slurmctld deletes a reservation whose saved count its cores do not reach. */
  @ParameterizedTest
  @CsvSource({
    "22.05, 4, 1, 2",
    "23.02, 4, 1, 2",
    "23.11, 4, 2, 2",
    "26.05, 4, 2, 2",
    "22.05, 2, 1, 2",
    "26.05, 2, 2, 1"
  })
  void aReservedCoreWithThreadsIsCountedAsItsReleaseDoes(
      String release, int cpusOfNode, int count, int cpus) {
    ClusterState imported = ImportedFixture.of(release).state();
    Node node = imported.nodes().require(NodeName.of("n3"));
    NodeDefinition threaded =
        node.definition().toBuilder()
            .cpus(cpusOfNode)
            .sockets(1)
            .coresPerSocket(2)
            .threadsPerCore(2)
            .build();
    ClusterState state = imported.with(node.toBuilder().definition(threaded).build());
    ReservedCores part =
        ReservedCores.builder().node(node.name()).cores(BitString.ofIndices(2, 1)).build();
    Reservation made =
        Reservation.builder()
            .name(ReservationName.of("parts"))
            .start(state.facts().now())
            .end(state.facts().now().plusSeconds(60))
            .partition(PartitionName.of("main"))
            .nodes(List.of(part.node()))
            .cores(List.of(part))
            .build();
    SavedReservation saved = ReservationFacts.update(state, made, SavedReservation.DEFAULT);
    assertEquals(count, saved.cores().cpus().get(0));
    assertEquals(cpus, saved.cores().cpuCount());
    assertEquals("1=" + cpus, saved.tres());
  }

  /** slurmctld takes exceptions from its flags, and drops what names a partition that is gone. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"-low | main,tmp | main | 64", "low | -main,-tmp | -main | 128", "low | -tmp | | 0"})
  void qosAndPartitionsOfAReservationGoBack(String qos, String allowed, String left, long flags) {
    ClusterState state = ImportedFixture.of("26.05").state();
    Reservation made =
        Reservation.builder()
            .name(ReservationName.of("some"))
            .start(state.facts().now())
            .end(state.facts().now().plusSeconds(60))
            .qos(qos)
            .allowedPartitions(allowed)
            .build();
    SavedReservation was = SavedReservation.DEFAULT.toBuilder().controllerFlags(0x80).build();
    SavedReservation saved = ReservationFacts.update(state, made, was);
    assertEquals(left, saved.allowedPartitions());
    assertEquals(flags | ReservedParts.WHOLE_NODES, saved.controllerFlags());
  }

  /** With -R slurmctld does not look there itself. */
  @ParameterizedTest
  @FieldSource(Fixture.EACH_RELEASE)
  void nodesAreAsLargeAsSlurmConfSays(String release) {
    ImportedFixture fixture = ImportedFixture.of(release);
    Node node = fixture.state().nodes().require(NodeName.of("n1"));
    NodeDefinition larger = node.definition().toBuilder().realMemoryMiB(8000).build();
    ClusterState now =
        fixture.state().toBuilder()
            .nodes(
                fixture
                    .state()
                    .nodes()
                    .with(node.name(), node.toBuilder().definition(larger).build()))
            .build();
    SavedNode saved = fixture.export(now).nodes(fixture.nodes().records()).get(0);
    assertEquals(
        fixture.nodes().records().get(0).toBuilder().realMemory(8000).build(),
        saved.toBuilder()
            .totalCores(fixture.nodes().records().get(0).totalCores())
            .threadsPerCoreInUse(fixture.nodes().records().get(0).threadsPerCoreInUse())
            .build());
  }

  /** slurmctld shows what is counted of it as it was saved. */
  @Test
  void reservedLicencesAreCounted() {
    ClusterState imported = ImportedFixture.of("24.11").state();
    TresKind matlab = TresKind.builder().id(1002).type("license").name("matlab").build();
    ClusterState state =
        imported.toBuilder().accounting(imported.accounting().withTres(List.of(matlab))).build();
    Reservation made =
        Reservation.builder()
            .name(ReservationName.of("seats"))
            .start(state.facts().now())
            .end(state.facts().now().plusSeconds(60))
            .licenses("matlab:50")
            .build();
    SavedReservation saved = ReservationFacts.update(state, made, SavedReservation.DEFAULT);
    assertEquals("1002=50", saved.tres());
    assertEquals("license/matlab=50", saved.tresFormatted());
  }
}
