package baton.agent.k3s;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.machine.MachineWire;
import baton.controller.model.machine.MachineFacts;
import baton.controller.model.machine.MachineReport;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class PodNodesTest {
  private static List<String> names(int count) {
    return IntStream.range(0, count).mapToObj(i -> "node" + (1000 + i)).toList();
  }

  @Test
  void aReportFitsIntoARequestHoweverManyNodesHavePods() {
    assertEquals(names(600), PodNodes.reportable(names(600)));
    MachineReport report =
        MachineReport.builder()
            .run("run")
            .facts(MachineFacts.DEFAULT)
            .podNodes(PodNodes.reportable(names(5000)))
            .build();
    assertTrue(MachineWire.encode(report, MachineWire.FIRST).length() < 12 << 10);
  }
}
