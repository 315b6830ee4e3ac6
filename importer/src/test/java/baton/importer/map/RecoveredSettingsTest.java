package baton.importer.map;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import baton.controller.model.ClusterState;
import baton.controller.model.Node;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.Parameter;
import baton.importer.ImportAhead;
import baton.importer.StateImporter;
import baton.importer.read.StateDirectory;
import baton.importer.read.StateFile;
import baton.importer.read.StateFiles;
import baton.importer.read.StateSource;
import baton.importer.state.Fault;
import baton.importer.state.StateFormats;
import baton.protocol.state.NodeStateHeader;
import baton.protocol.state.SavedNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Settings of slurm.conf that {@code slurmctld -R} replaces by what node_state says. */
class RecoveredSettingsTest {
  @TempDir Path directory;

  private static ClusterState excepting(ClusterState state) {
    List<Parameter> all = new ArrayList<>(state.config().parameters());
    all.add(Parameter.builder().name("SuspendExcNodes").value("n[1-3]:2").build());
    all.add(Parameter.builder().name("SuspendExcStates").value("down").build());
    return state.toBuilder().config(state.config().toBuilder().parameters(all).build()).build();
  }

  private static StateFile<NodeStateHeader, SavedNode> nodes(StateSource saved) {
    return StateDirectory.open(saved).orElseThrow().read(StateFormats.NODES);
  }

  private static List<String> named(StateSource saved, ClusterState configured) throws IOException {
    StateDirectory files = StateDirectory.open(saved).orElseThrow();
    StateImporter importer =
        new StateImporter(
            files, StateFiles.read(files), ImportAhead.none(1), part -> {}, true, List.of());
    importer.read(configured);
    return importer.changes().stream()
        .map(Fault::reason)
        .filter(reason -> reason.contains("SuspendExc"))
        .map(reason -> reason.substring(0, reason.indexOf(',')))
        .toList();
  }

  @ParameterizedTest
  @ValueSource(strings = {"23.11", "24.05", "24.11", "25.05", "25.11", "26.05"})
  void nodesThatStayUpGoBackAsSlurmConfHasThem(String release) throws IOException {
    ClusterState state = excepting(ImportedFixture.of(release).state());
    NodeStateHeader header =
        nodes(ImportedFixture.saved(release, state, directory)).header().orElseThrow();
    assertEquals("n[1-3]:2", header.suspendExcludedNodes());
    assertNull(header.suspendExcludedPartitions());
    assertEquals("down", header.suspendExcludedStates());
  }

  @Test
  void aTakeoverNamesWhatScontrolHadChanged() throws IOException {
    ImportedFixture fixture = ImportedFixture.of("24.11");
    StateSource saved = ImportedFixture.saved("24.11", excepting(fixture.state()), directory);
    assertEquals(
        List.of("slurmctld has SuspendExcNodes=n[1-3]:2", "slurmctld has SuspendExcStates=down"),
        named(saved, fixture.configured()));
    assertEquals(List.of(), named(saved, excepting(fixture.configured())));
  }

  @Test
  void aReleaseThatDoesNotSaveThemHasNotChangedThem() throws IOException {
    ImportedFixture fixture = ImportedFixture.of("22.05");
    StateSource saved = ImportedFixture.saved("22.05", excepting(fixture.state()), directory);
    assertEquals(List.of(), named(saved, excepting(fixture.configured())));
  }

  @Test
  void coresKeptForGpusGoBackAsSlurmConfHasThem() throws IOException {
    ClusterState state = ImportedFixture.of("24.11").state();
    Node node = state.nodes().require(NodeName.of("n1"));
    NodeDefinition edited = node.definition().toBuilder().restrictedCoresPerGpu(1).build();
    ClusterState now = state.with(node.toBuilder().definition(edited).build());
    assertEquals(
        List.of("n1"),
        nodes(ImportedFixture.saved("24.11", now, directory)).records().stream()
            .filter(saved -> saved.restrictedCoresPerGpu() == 1)
            .map(SavedNode::nodeName)
            .toList());
  }
}
