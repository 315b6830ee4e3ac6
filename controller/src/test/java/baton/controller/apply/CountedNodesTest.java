package baton.controller.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.command.ReservationChanges;
import baton.controller.command.UpdateReservation;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.reservation.Reservations;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which of six idle nodes of one Weight a reservation with a NodeCnt gets. */
final class CountedNodesTest {
  private final Fixture cluster = Fixture.withNodes(6);

  @ParameterizedTest
  @CsvSource({"22.05, n1", "24.11, n3", "26.05, n1"})
  void oneNodeIsTheSmallest(String release, String expected) {
    List<NodeDefinition> nodes = new ArrayList<>(cluster.state().config().nodes());
    nodes.set(2, nodes.get(2).toBuilder().cpus(2).coresPerSocket(2).build());
    cluster.configure(config -> config.release(release).nodes(nodes));
    assertEquals(expected, reserved(1));
  }

  @ParameterizedTest
  @CsvSource({"22.05, n1", "24.11, n3", "26.05, n1"})
  void specializedCoresMakeANodeSmaller(String release, String expected) {
    List<NodeDefinition> nodes = new ArrayList<>(cluster.state().config().nodes());
    nodes.set(2, nodes.get(2).toBuilder().coreSpecCount(1).build());
    cluster.configure(config -> config.release(release).nodes(nodes));
    assertEquals(expected, reserved(1));
  }

  @ParameterizedTest
  @CsvSource({
    "22.05, 2, n1 n2",
    "24.11, 2, n5 n6",
    "26.05, 2, n5 n6",
    "24.11, 3, n1 n2 n3",
    "24.11, 4, n1 n2 n3 n5"
  })
  void severalComeFromTheShortestRun(String release, int count, String expected) {
    cluster.configure(config -> config.release(release));
    cluster.setNode(NodeName.of("n4"), NodeFlag.DRAIN.bit());
    assertEquals(expected, reserved(count));
  }

  private String reserved(int count) {
    ReservationChanges wish =
        ReservationChanges.builder()
            .name("hers")
            .users("alice")
            .start(cluster.now())
            .durationMinutes(60)
            .nodeCount(count)
            .build();
    cluster.apply(
        UpdateReservation.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .create(true)
            .changes(wish)
            .build());
    return Reservations.find(cluster.state().reservations(), "hers").orElseThrow().nodes().stream()
        .map(NodeName::value)
        .collect(Collectors.joining(" "));
  }
}
