package baton.importer.map;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.model.ClusterState;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.rules.node.DynamicNodes;
import baton.importer.Fixture;
import baton.protocol.state.SavedPartition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** slurmctld saves a partition's nodes as they were typed, and does not start with unknown ones. */
final class PartitionFactsTest {
  private static final String SETS =
      """
      NodeSet=fastones Feature=fast
      NodeSet=slowones Nodes=n[2-3]
      NodeSet=joiners Feature=joins
      PartitionName=single Nodes=fastones
      PartitionName=dynamic Nodes=joiners
      """;

  @TempDir Path directory;

  private ImportedFixture fixture;

  @BeforeEach
  void configure() throws IOException {
    Path conf = directory.resolve("slurm.conf");
    Files.writeString(conf, Files.readString(Fixture.ROOT.resolve("slurm.conf")) + SETS);
    fixture = ImportedFixture.of(Fixture.of("24.11"), conf);
  }

  private static SavedPartition saved(String name, String nodes) {
    return SavedPartition.builder().name(name).nodes(nodes).state(3).build();
  }

  private ClusterState taken(SavedPartition saved) {
    StateImport taken = new StateImport(fixture.configured());
    taken.accept(saved);
    assertEquals(List.of(), taken.faults());
    return taken.end(fixture.jobs().header().orElseThrow());
  }

  private String exported(ClusterState now, SavedPartition was) {
    return fixture.export(now).partitions(List.of(was)).get(0).nodes();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ' ',
      value = {
        "byhand slowones n[2-3]",
        "byhand n4,fastones n[1,4]",
        "byhand ALL n[1-4]",
        "main slowones n[2-3]",
        "single fastones n1",
        "dynamic joiners ''",
      })
  void nodeSetsAreResolvedAndGoBackByName(String name, String typed, String members) {
    SavedPartition saved = saved(name, typed);
    ClusterState state = taken(saved);
    assertEquals(
        Conversion.nodes(members), state.partitions().require(PartitionName.of(name)).members());
    assertEquals(typed, exported(state, saved));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ' ',
      value = {"n[1-5] n[1-4]", "slowones,n5 n[2-3]", "n1,lostset n1"})
  void whatSlurmConfHasLostIsNotNamed(String typed, String exported) {
    SavedPartition saved = saved("byhand", typed);
    assertEquals(exported, exported(taken(saved), saved));
  }

  /** After {@code scontrol update PartitionName=main Nodes=} slurmctld saves no text at all. */
  @Test
  void aSetThatHasNoNodesYetGoesBack() {
    SavedPartition saved = saved("byhand", null);
    ClusterState state = taken(saved);
    Partition empty = state.partitions().require(PartitionName.of("byhand"));
    assertEquals(
        "joiners", exported(state.with(empty.toBuilder().nodeSets("joiners").build()), saved));
  }

  @Test
  void aListThatHasReplacedAllNodesStaysAListInBothDirections() {
    PartitionName main = PartitionName.of("main");
    SavedPartition open = saved("main", "ALL");
    ClusterState state = taken(open);
    Partition all = state.partitions().require(main);
    assertEquals("ALL", all.nodeSets());
    Partition listed = all.toBuilder().nodes("n[1-4]").nodeSets(null).build();
    assertEquals("n[1-4]", exported(state.with(listed), open));
    assertNull(taken(saved("main", "n[1-4]")).partitions().require(main).nodeSets());
  }

  @Test
  void aSetFromScontrolStaysASet() {
    ClusterState state = taken(saved("main", "slowones"));
    assertEquals("slowones", state.partitions().require(PartitionName.of("main")).nodeSets());
  }

  @Test
  void allNodesAreShownByTheirNames() {
    Partition all = taken(saved("byhand", "ALL")).partitions().require(PartitionName.of("byhand"));
    assertEquals("n[1-4]", all.nodes());
    assertEquals("ALL", all.nodeSets());
  }

  @Test
  void aPartitionThatWasEmptiedStaysEmpty() {
    ClusterState state = taken(saved("main", null));
    assertEquals(List.of(), state.partitions().require(PartitionName.of("main")).members());
  }

  @Test
  void otherNodesAreListed() {
    SavedPartition saved = saved("byhand", "slowones");
    ClusterState state = taken(saved);
    Partition was = state.partitions().require(PartitionName.of("byhand"));
    Partition now = DynamicNodes.with(was, List.of(NodeName.of("n2")));
    assertEquals("n2", exported(state.with(now), saved));
  }

  @Test
  void aFeatureStandsForTheNodesThatHaveIt() {
    SavedPartition saved = saved("byhand", "n4,feature{slow}");
    ClusterState state = taken(saved);
    assertEquals(
        List.of(NodeName.of("n2"), NodeName.of("n3"), NodeName.of("n4")),
        state.partitions().require(PartitionName.of("byhand")).members());
    assertEquals("n[2-4]", exported(state, saved));
  }

  /** Its jobs then refuse the takeover; in a partition without nodes they would never start. */
  @Test
  void aFunctionIsNotTakenForANodeThatIsGone() {
    StateImport taken = new StateImport(fixture.configured());
    taken.accept(saved("byhand", "switch{leaf}"));
    assertTrue(taken.faults().toString().contains("switch{leaf}"), taken.faults()::toString);
    ClusterState state = taken.end(fixture.jobs().header().orElseThrow());
    assertFalse(state.partitions().contains(PartitionName.of("byhand")));
  }
}
