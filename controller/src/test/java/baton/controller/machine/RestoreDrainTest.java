package baton.controller.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.protocol.error.SlurmError;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class RestoreDrainTest {
  private static final NodeName NODE = NodeName.of("n1");

  private final Fixture cluster = Fixture.withNodes(1);

  /** Slurm 23.11 to 25.11 leave an old reason on a node that is in service. */
  @BeforeEach
  void restore() {
    cluster.show(state -> state.with(node().toBuilder().reason("fan").build()));
    cluster.pass(60);
    cluster.apply(
        RestoredMachines.drainUntilInformed(cluster.state(), cluster.now()).orElseThrow());
  }

  @Test
  void itLastsUntilTheNodeRegisters() {
    assertFalse(RestoredMachines.hasFoundController(node()));

    cluster.register(NODE, said -> said.madeAt(cluster.now()));

    assertTrue(RestoredMachines.hasFoundController(node()));
  }

  @Test
  void itHidesNoFault() {
    cluster.register(
        NODE, said -> said.madeAt(cluster.now()).status(SlurmError.ESLURMD_PROLOG_FAILED.number()));

    assertEquals("Prolog error", node().reason());
    assertFalse(RestoredMachines.hasFoundController(node()));
  }

  private Node node() {
    return cluster.state().nodes().require(NODE);
  }
}
