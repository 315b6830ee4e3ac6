package baton.controller.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.command.PartitionChanges;
import baton.controller.command.UpdatePartition;
import baton.controller.model.NodeSet;
import baton.controller.model.PartitionName;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Names of NodeSets among the nodes that scontrol gives a partition. */
final class PartitionOfSetsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"pair | n[1-2]", "pair,n4 | n[1-2,4]", "-pair | n[3-4]"})
  void theyStandForTheirNodes(String typed, String nodes) {
    Fixture fixture = Fixture.withNodes(4);
    List<NodeSet> sets = List.of(NodeSet.builder().name("pair").nodes("n[1-2]").build());
    fixture.show(state ->
        state.toBuilder().config(state.config().toBuilder().nodeSets(sets).build()).build());
    PartitionName name = fixture.state().partitions().keys().iterator().next();
    fixture.apply(
        UpdatePartition.builder()
            .time(fixture.now())
            .caller(Fixture.ROOT)
            .changes(PartitionChanges.builder().name(name).nodes(typed).build())
            .build());
    assertEquals(nodes, fixture.state().partitions().require(name).nodes());
  }
}
