package baton.importer.map;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.model.ClusterState;
import baton.controller.model.FeatureHelpers;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.Reservation;
import baton.controller.model.ReservationName;
import baton.controller.model.ReservedCores;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.query.WireGres;
import baton.importer.state.Fault;
import baton.protocol.state.GresNodeState;
import baton.protocol.state.SavedNode;
import baton.protocol.state.SavedPartition;
import baton.protocol.state.SavedReservation;
import baton.protocol.type.BitString;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The export writes over what slurmctld saved: nothing in it may outlive its cause. */
class PastFactsTest {
  private static final NodeName NODE = NodeName.of("n1");

  private final ImportedFixture fixture = ImportedFixture.of("24.11");
  private final ClusterState state = withoutReservations(fixture.state());
  private final Instant now = state.facts().now();

  private static ClusterState withoutReservations(ClusterState state) {
    return state.toBuilder().reservations(ClusterState.empty().reservations()).build();
  }

  private Reservation.Builder reservation() {
    return Reservation.builder()
        .name(ReservationName.of("course"))
        .id(7)
        .start(now)
        .end(now.plusSeconds(3600))
        .users("alice")
        .nodes(List.of(NODE));
  }

  private SavedReservation back(Reservation one, SavedReservation... was) {
    return fixture.export(state.with(one)).reservations(List.of(was)).get(0);
  }

  @Test
  void aReservationOfWholeNodesHasNoCoresOfAnEarlierOne() {
    ReservedCores part =
        ReservedCores.builder().node(NODE).cores(BitString.ofIndices(2, 0)).build();
    SavedReservation was = back(reservation().cores(List.of(part)).build());
    assertNotEquals(SavedReservation.DEFAULT.cores(), was.cores());
    assertEquals(SavedReservation.DEFAULT.cores(), back(reservation().build(), was).cores());
  }

  @Test
  void aReservationInheritsNothingByItsName() {
    SavedReservation was =
        back(reservation().build()).toBuilder().bootTime(60).associations("3").build();
    Reservation next = reservation().id(8).build();
    assertEquals(back(next), back(next, was));
  }

  @Test
  void aNewReservationLeavesTimeForAReboot() {
    FeatureHelpers helpers = FeatureHelpers.builder().bootTimeSeconds(300).build();
    ClusterState rebooting =
        state.toBuilder()
            .config(state.config().toBuilder().featureHelpers(helpers).build())
            .build();
    Reservation one = reservation().build();
    assertEquals(300, ReservationFacts.update(rebooting, one, SavedReservation.DEFAULT).bootTime());
    assertEquals(0, back(one).bootTime());
  }

  @Test
  void sinceWhenAReservationIsIdleGoesBothWays() {
    Reservation idle =
        reservation().flags(ReservationFlag.PURGE_WHEN_IDLE.bit()).idleSince(now).build();
    SavedReservation was = back(idle);
    assertEquals(now.getEpochSecond(), was.idleStartTime());
    assertEquals(
        now, ReservationFacts.take(was, state.order(), new SavedGres(state.config())).idleSince());
    assertEquals(0, back(idle.toBuilder().idleSince(null).build(), was).idleStartTime());
  }

  private SavedNode node(ClusterState cluster) {
    List<SavedNode> marked =
        fixture.nodes().records().stream()
            .map(one -> one.toBuilder().nodeState(one.nodeState() | NodeFlag.MAINTENANCE.bit()))
            .map(one -> one.mcsLabel("physics").build())
            .toList();
    return fixture.export(cluster).nodes(marked).stream()
        .filter(one -> one.nodeName().equals(NODE.value()))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void aNodeIsInMaintenanceAsLongAsItsReservationIsThere() {
    ClusterState reserved =
        state.with(reservation().flags(ReservationFlag.MAINTENANCE.bit()).build());
    assertEquals(
        NodeFlag.MAINTENANCE.bit(), node(reserved).nodeState() & NodeFlag.MAINTENANCE.bit());
    assertEquals(0, node(state).nodeState() & NodeFlag.MAINTENANCE.bit());
    Reservation next =
        reservation().flags(ReservationFlag.MAINTENANCE.bit()).start(now.plusSeconds(60)).build();
    assertEquals(0, node(state.with(next)).nodeState() & NodeFlag.MAINTENANCE.bit(), "not yet");
  }

  @Test
  void aNodeLosesTheLabelOfJobsThatHaveEnded() {
    assertNull(node(state).mcsLabel());
  }

  @Test
  void aDeletedPartitionThatSlurmConfBringsBackIsNamed() {
    StateImport taken = new StateImport(fixture.configured());
    fixture.nodes().records().forEach(taken::accept);
    List<SavedPartition> saved = fixture.partitions().records();
    saved.stream().skip(1).forEach(taken::accept);
    List<String> named =
        taken.changes().stream()
            .map(Fault::toString)
            .filter(one -> one.contains("partition "))
            .toList();
    assertEquals(1, named.size(), named::toString);
    assertTrue(named.get(0).contains("partition " + saved.get(0).name() + " "), named::toString);
  }

  /** slurmd adds a type to mps, and leaves its count out. */
  @Test
  void aNodeKeepsTheSavedStateOfResourcesThatAreTheSame() {
    GresNodeState mps = GresNodeState.builder().pluginId(WireGres.id("mps")).available(400).build();
    GresNodeState disk = GresNodeState.builder().pluginId(WireGres.id("disk")).available(8).build();
    NodeDefinition node =
        state.nodes().require(NODE).definition().toBuilder().gres("mps:400,disk:9").build();
    SavedNode was =
        NodeFacts.of(node).toBuilder()
            .gres("mps:a100:0,disk:8")
            .gresState(List.of(mps, disk))
            .build();
    assertEquals(List.of(mps), Translation.sized(node, was).gresState());
  }
}
