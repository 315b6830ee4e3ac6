package baton.controller.conf.topology;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.conf.ConfOutcome;
import baton.controller.conf.SampleConf;
import baton.controller.conf.SlurmConf;
import baton.controller.conf.node.ConfiguredNode;
import baton.controller.model.topology.TopologyDefinition;
import baton.controller.model.topology.TopologyUnit;
import baton.protocol.type.Release;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TopologyFilesTest {
  private static final String TREE = "TopologyPlugin=topology/tree\n";

  @TempDir Path directory;

  private ConfOutcome load(String release, String lines) {
    Path file = SampleConf.write(directory, "slurm.conf", SampleConf.SMALL + lines);
    return SlurmConf.load(file, Release.ofLabel(release).orElseThrow(), SampleConf.HOST);
  }

  private SlurmConf loaded(String release, String lines) {
    ConfOutcome outcome = load(release, lines);
    return assertInstanceOf(ConfOutcome.Loaded.class, outcome, outcome::toString).conf();
  }

  private void write(String name, String lines) {
    SampleConf.write(directory, name, lines.replace(";", "\n"));
  }

  private void assertRefused(String expected, ConfOutcome outcome) {
    assertInstanceOf(ConfOutcome.Refused.class, outcome);
    String problems = SampleConf.problems(directory, outcome).toString();
    assertTrue(problems.contains(expected), problems);
  }

  @Test
  void readsWindowsLineEndsContinuationsAndIncludes() {
    write("leaves", "switchname = a \\\r; nodes=\"n[1-2]\" # rack 1\r;\r;");
    write("topology.conf", "Include leaves\r;\tSwitchName=top Switches=a LinkSpeed=2k");
    assertEquals(
        List.of(
            TopologyUnit.builder().name("a").nodes("n[1-2]").linkSpeed(1).build(),
            TopologyUnit.builder().name("top").children("a").linkSpeed(2048).build()),
        loaded("22.05", TREE).topologies().get(0).units());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "26.05|tree|SwitchName=a;SwitchName=a|:2: error: switch a is already defined in line 1",
        "26.05|tree|SwitchName=a Switches=b|:1: error: switch a lists switch b",
        "26.05|tree|SwitchName=a Switches=b;SwitchName=b Switches=a|its own descendant",
        "26.05|tree|SwitchName=a Nodes=n1 Switches=b|has both",
        "26.05|tree|SwitchName=a Nodes=n[1|:1: error: switch a:",
        "26.05|tree|SwitchName=a Nodes=n1, n2|not a Key=Value",
        "26.05|tree|SwitchName=a\u00a0Nodes=n1|U+00A0",
        "26.05|tree|\ufeffSwitchName=a|byte-order mark",
        "26.05|tree|BlockName=a|unknown key BlockName",
        "26.05|tree|''|no switch is defined",
        "24.11|tree|SwitchName=a|switch a is empty",
        "24.11|block|BlockName=a Nodes=n1;BlockSizes=2|fewer nodes than the base",
        "26.05|block|BlockName=a Nodes=n1;BlockSizes=2,6|:2: error: invalid block size 6",
        "26.05|block|BlockName=a|no block has nodes",
        "23.11|block|BlockName=a Nodes=n1;BlockLevels=16|levels from 0 to 15"
      })
  void refusesAFaultyTopologyConf(String release, String plugin, String lines, String expected) {
    write("topology.conf", lines);
    assertRefused(expected, load(release, "TopologyPlugin=topology/" + plugin));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "''|no topology is defined",
        "- topology: a;\tflat: true|:2: error: invalid YAML",
        "- topology: a|exactly one of",
        "SwitchName=a Nodes=n1|expected a mapping",
        "- topology: a;  flat: perhaps|:2: error: expected true or false",
        "- topology: a;  tree:;    switches:;    - nodes: n1|:4: error: this switch has no name",
        "{topology: a, tree: {switches: {switch: s, nodes: [n1]}}}|expected a single value"
      })
  void refusesAFaultyTopologyYaml(String lines, String expected) {
    write("topology.yaml", lines);
    assertRefused(expected, load("26.05", ""));
  }

  @Test
  void yamlTakesPrecedenceFrom2505() {
    write("topology.conf", "SwitchName=a Nodes=n1");
    write(
        "topology.yaml",
        "\ufeff---\r;- topology: a\r;  flat: true\r;- {topology: b, flat: yes, cluster_default: yes}");
    assertEquals("default", loaded("24.11", TREE).topologies().get(0).name());
    assertEquals(
        List.of("b", "a"),
        loaded("25.05", TREE).topologies().stream().map(TopologyDefinition::name).toList());
  }

  @Test
  void refusesUnknownTopologiesInSlurmConf() {
    assertRefused("partition p has Topology=x", load("26.05", "PartitionName=p Topology=x"));
    assertRefused("Topology= of m1 names no", load("26.05", "NodeName=m1 Topology=x:s"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "nodes: n1|1 nodes are listed for 2 cells",
        "nodes: \"n1,n1\"|node n1 has two cells",
        "nodes: n1, regions: {nodes: n2}|both nodes and regions",
        "regions: {anchor: {x: 2}, dims: {x: 1, y: 1, z: 1}, nodes: n1}|leaves the torus",
        "regions: {nodes: \"n[1\"}|error: torus t:",
        "placements: {dims: {x: 1}}|x, y and z above 0",
        "placements: {dims: {x: 3, y: 1, z: 1}}|within the torus",
        "placements: {dims: {x: -1}}|expected a number",
        "dims: {x: 65535, y: 65535, z: 65535}|1048576 cells",
        "dims: {x: 99, y: 99, z: 99}, placements: {dims: {x: 8, y: 8, z: 8}}|too many anchors"
      })
  void refusesAFaultyTorus(String keys, String expected) {
    write(
        "topology.yaml",
        "{topology: a, torus3d: {toruses: {name: t, dims: {x: 2, y: 1, z: 1}, " + keys + "}}}");
    assertRefused(expected, load("26.05", ""));
  }

  @Test
  void aRingHasAtMostSixteenNodes() {
    String lines = "TopologyPlugin=topology/ring\nNodeName=m[1-16]\nNodeName=m17";
    write("topology.conf", "RingName=r Nodes=m[1-16]");
    assertEquals("r", loaded("26.05", lines).topologies().get(0).units().get(0).name());
    assertRefused("needs Slurm 26.05", load("25.11", lines));
    assertRefused("Topology= of m17", load("26.05", lines + " Topology=default:r:3"));
    write("topology.conf", "RingName=r Nodes=m[1-17]");
    assertRefused("more than 16 nodes", load("26.05", lines));
  }

  @Test
  void aMissingFileIsAnErrorOnlyIfItRanksNodes() {
    assertEquals(List.of(), loaded("24.11", TREE).topologies().get(0).units());
    assertRefused("no such file", load("24.11", TREE + "TopologyParam=SwitchAsNodeRank"));
  }

  @ParameterizedTest
  @CsvSource({
    "22.05,tree,Switch,a n1 n2 n3 n4",
    "23.02,tree,Switch,n2 n4 a n1 n3",
    "24.11,block,Block,n1 n2 n3 n4 a",
    "25.05,block,Block,a n1 n2 n3 n4",
    "25.11,block,Block,n2 n4 a n1 n3"
  })
  void ranksOrderTheNodes(String release, String plugin, String unit, String expected) {
    write("topology.conf", unit + "Name=x Nodes=host,n4;" + unit + "Name=y Nodes=n3,n1");
    String lines =
        "NodeName=a NodeHostname=host\nTopologyPlugin=topology/"
            + plugin
            + "\nTopologyParam="
            + unit
            + "AsNodeRank";
    assertEquals(
        expected,
        String.join(
            " ", loaded(release, lines).nodes().stream().map(ConfiguredNode::name).toList()));
  }

  @Test
  void theDigestCoversTheTopologyButNotItsComments() {
    write("topology.conf", "SwitchName=a Nodes=n1");
    String first = loaded("24.11", TREE).digest();
    write("topology.conf", "SwitchName=a Nodes=n1 # rack 1");
    assertEquals(first, loaded("24.11", TREE).digest());
    write("topology.conf", "SwitchName=a Nodes=n2");
    assertNotEquals(first, loaded("24.11", TREE).digest());
  }
}
