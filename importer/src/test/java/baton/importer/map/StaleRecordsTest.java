package baton.importer.map;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.model.ClusterState;
import baton.controller.model.NodeName;
import baton.controller.model.ReservationName;
import baton.controller.model.flag.PartitionFlag;
import baton.controller.model.flag.ReservationFlag;
import baton.protocol.state.SavedPartition;
import baton.protocol.state.SavedReservation;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Saved reservations and partitions that slurmctld corrects when it loads them. */
class StaleRecordsTest {
  private final ImportedFixture fixture = ImportedFixture.of("24.11");
  private final StateImport taken = new StateImport(fixture.configured());

  @BeforeEach
  void takeNodes() {
    fixture.nodes().records().forEach(taken::accept);
  }

  @ParameterizedTest
  @ValueSource(strings = {"n1", "n1,gone", "gone"})
  void aReservationOfAllNodesGetsThoseThatExist(String saved) {
    assertEquals(List.of("n1", "n2", "n3", "n4"), nodesOf(ReservationFlag.ALL_NODES, null, saved));
    assertTrue(taken.changes().toString().contains("now has n[1-4]"), taken.changes()::toString);
  }

  @ParameterizedTest
  @ValueSource(strings = {"n2", "n[1-4]", "gone"})
  void aReservationOfAPartitionGetsItsNodes(String saved) {
    assertEquals(List.of("n2", "n3"), nodesOf(ReservationFlag.PARTITION_NODES, "off", saved));
  }

  @Test
  void itOutlastsItsPartitionsLastNode() {
    taken.accept(SavedPartition.builder().name("empty").state(3).build());
    assertEquals(List.of(), nodesOf(ReservationFlag.PARTITION_NODES, "empty", "gone"));
  }

  @Test
  void otherReservationsKeepTheirNodes() {
    assertEquals(List.of("n2"), nodesOf(ReservationFlag.MAINTENANCE, "off", "n2,gone"));
  }

  @Test
  void theSavedDefaultWinsOverADeletedPartition() {
    for (SavedPartition saved : fixture.partitions().records()) {
      long flags = saved.name().equals("short") ? PartitionFlag.DEFAULT.bit() : 0;
      if (!saved.name().equals("main")) {
        taken.accept(saved.toBuilder().flags(saved.flags() | flags).build());
      }
    }
    assertEquals(
        List.of("short"),
        end().partitions().values().stream()
            .filter(one -> PartitionFlag.DEFAULT.isIn(one.flags()))
            .map(one -> one.name().value())
            .toList());
  }

  private List<String> nodesOf(ReservationFlag flag, String partition, String saved) {
    fixture.partitions().records().forEach(taken::accept);
    taken.accept(
        SavedReservation.builder()
            .name("r")
            .flags(flag.bit())
            .partition(partition)
            .nodeList(saved)
            .nodeCount(Conversion.nodes(saved).size())
            .build());
    assertEquals(List.of(), taken.losses());
    return end().reservations().get(ReservationName.of("r")).orElseThrow().nodes().stream()
        .map(NodeName::value)
        .toList();
  }

  private ClusterState end() {
    return taken.end(fixture.jobs().header().orElseThrow());
  }
}
