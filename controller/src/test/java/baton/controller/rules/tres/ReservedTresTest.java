package baton.controller.rules.tres;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.Reservation;
import baton.controller.model.ReservedCores;
import baton.controller.model.flag.SelectTypeParameter;
import baton.protocol.type.BitString;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReservedTresTest {
  private static final NodeName N1 = NodeName.of("n1");

  @ParameterizedTest
  @CsvSource({"26.05, CR_CORE, 8", "26.05, CR_CPU, 4", "23.11, CR_CPU, 4", "22.05, CR_CPU, 8"})
  void fourCoresOfTwoThreadsCountAsTheirJobWould(
      String release, SelectTypeParameter unit, int cpus) {
    Fixture cluster = Fixture.withNodes(1);
    NodeDefinition node =
        NodeDefinition.builder().name(N1).cpus(8).coresPerSocket(4).threadsPerCore(2).build();
    cluster.configure(
        config -> config.release(release).selectTypeParameters(unit.bit()).nodes(List.of(node)));
    ReservedCores part = ReservedCores.builder().node(N1).cores(BitString.full(4)).build();
    Reservation made = Reservation.builder().cores(List.of(part)).build();
    assertEquals(cpus, ReservedTres.of(cluster.state(), made).cpus());
  }
}
