package baton.controller.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.model.ClusterConfig;
import baton.controller.model.Parameter;
import baton.controller.model.machine.Machine;
import baton.controller.model.machine.MachineName;
import java.util.List;
import org.junit.jupiter.api.Test;

class UnmanagedHostsTest {
  private final UnmanagedHosts hosts =
      new UnmanagedHosts(
          List.of(Machine.builder().name(MachineName.of("n1")).endpoint("192.0.2.1").build()));

  @Test
  void nodesAndControllersWithoutAnAgentAreFound() {
    assertEquals(List.of("n2"), hosts.nodes(Fixture.withNodes(2).state().config()).toList());
    assertEquals(
        List.of("192.0.2.2"),
        hosts
            .controllers(List.of("N1.example.org:6900", "192.0.2.1:6900", "192.0.2.2:6900"))
            .toList());
  }

  @Test
  void slurmdbdCountsOnlyWhereItIsUsed() {
    Parameter host = Parameter.builder().name("AccountingStorageHost").value("db").build();
    assertEquals(List.of("db"), slurmdbds(Fixture.SLURMDBD, host));
    assertEquals(List.of(), slurmdbds(host));
    assertEquals(List.of(), slurmdbds(Fixture.SLURMDBD));
  }

  private List<String> slurmdbds(Parameter... parameters) {
    return hosts
        .slurmdbds(ClusterConfig.builder().parameters(List.of(parameters)).build())
        .toList();
  }
}
