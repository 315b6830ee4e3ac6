package baton.importer.map;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.importer.map.StateExport.Background;
import baton.protocol.type.Release;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** slurmctld does not derive a node's MCS label from the jobs that it loads. */
final class NodeLabelsTest {
  @ParameterizedTest
  @CsvSource({"select, alice", "noselect,", "ondemandselect,"})
  void aNodeIsSavedWithTheLabelOfAJobThatBatonStarted(String selection, String label) {
    Fixture cluster = Fixture.withNodes(1);
    cluster.configure(config -> Fixture.withMcs(config, "mcs/user", "enforced," + selection));
    cluster.accepted(Fixture.batch().mcsLabel("alice"));
    assertEquals(1, cluster.schedule().starts().size());
    Release release = Release.V24_11;
    Background nothing =
        new Background(release, List.of(), List.of(), List.of(), OptionalInt.empty());
    StateExport export = new StateExport(cluster.state(), release, nothing);
    assertEquals(label, export.nodes(List.of()).getFirst().mcsLabel());
  }
}
