package baton.importer.map;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.model.Allocation;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.Holding;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobState;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.Parameter;
import baton.controller.model.collection.SortedTable;
import baton.controller.model.job.LaunchState;
import baton.controller.model.topology.TopologyDefinition;
import baton.controller.model.topology.TopologyUnit;
import baton.controller.rules.job.HetGroups;
import baton.importer.Fixture;
import baton.importer.ImportAhead;
import baton.importer.StateImporter;
import baton.importer.read.StateDirectory;
import baton.importer.read.StateFiles;
import baton.importer.read.StateSource;
import baton.importer.state.Fault;
import baton.protocol.message.JobResources;
import baton.protocol.state.SavedJob;
import baton.protocol.state.SavedNode;
import baton.protocol.type.BitString;
import baton.protocol.type.Ints;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes need not stand in slurm.conf as slurmctld counts them. */
class NodeTableTest {
  private static final NodeName N3 = NodeName.of("n3");

  @TempDir Path directory;

  /** The fixtures' slurm.conf with its NodeName lines the other way round, and these beside. */
  private Path reordered(String... added) throws IOException {
    List<String> lines = Files.readAllLines(Fixture.ROOT.resolve("slurm.conf"));
    List<String> nodes = new ArrayList<>(lines);
    nodes.removeIf(line -> !line.startsWith("NodeName="));
    Collections.reverse(nodes);
    lines.removeIf(line -> line.startsWith("NodeName="));
    lines.addAll(nodes);
    lines.addAll(List.of(added));
    return Files.write(directory.resolve("slurm.conf"), lines);
  }

  @ParameterizedTest
  @FieldSource(Fixture.EACH_RELEASE)
  void jobsHoldWhatTheyDidWhereNodesWereMovedAndAdded(String release) throws IOException {
    StateSource source = Fixture.of(release);
    ImportedFixture was = ImportedFixture.of(source);
    ImportedFixture now =
        ImportedFixture.of(source, reordered("NodeName=n[10,0] CPUs=2", "NodeName=a CPUs=8"));
    assertEquals(was.faults(), now.faults());
    assertEquals(was.state().jobs(), now.state().jobs());
    assertEquals(was.state().steps(), now.state().steps());
    StateExport export = now.export(now.state());
    now.jobs().records().forEach(export::note);
    for (SavedJob saved : now.jobs().records()) {
      assertEquals(List.of(saved), export.of(saved));
    }
  }

  @ParameterizedTest
  @FieldSource(Fixture.EACH_RELEASE)
  void noJobIsLostWithANodeThatWasRemoved(String release) throws IOException {
    String slurmConf =
        Files.readString(Fixture.ROOT.resolve("slurm.conf"))
            .replace("NodeName=n[2-3] Port=[6822-6823]", "NodeName=n2 Port=6822")
            .replace("n[1-3]", "n[1-2]")
            .replace("n[2-3]", "n2");
    Path without = Files.writeString(directory.resolve("slurm.conf"), slurmConf);
    Fixture source = Fixture.of(release);
    ImportedFixture was = ImportedFixture.of(source);
    StateDirectory files = StateDirectory.open(source).orElseThrow();
    Map<JobId, Job> jobs = new TreeMap<>();
    StateImporter importer =
        new StateImporter(
            files,
            StateFiles.read(files),
            ImportAhead.none(1),
            part -> part.jobs().forEach(job -> jobs.put(job.id(), job)),
            true,
            List.of());
    ClusterState configured = ImportedFixture.of(source, without).configured();
    importer.run(
        configured.with(configured.facts().toBuilder().format(Format.newest()).build()), true);
    assertEquals(List.copyOf(was.state().jobs().keys()), List.copyOf(jobs.keySet()));
    int met = 0;
    for (Job job : was.state().jobs().values()) {
      // a heterogeneous job shares one fate
      List<Job> whole =
          was.state().jobs().values().stream()
              .filter(one -> one.equals(job) || isOneJob(one, job))
              .toList();
      JobState now = jobs.get(job.id()).state();
      if (whole.stream().anyMatch(NodeTableTest::holdsN3)) {
        met += holdsN3(job) ? 1 : 0;
        JobState then = isQueuedAgain(whole.get(0)) ? JobState.PENDING : JobState.NODE_FAIL;
        assertEquals(then, now, job.request().name());
      } else {
        assertEquals(job.state(), now);
      }
    }
    assertEquals(met, importer.changes().stream().filter(NodeTableTest::isOfN3).count());
    assertTrue(met > 0);
  }

  private static boolean isOneJob(Job one, Job other) {
    return HetGroups.isComponent(one) && one.hetJobId().equals(other.hetJobId());
  }

  private static boolean holdsN3(Job job) {
    return Holding.heldBy(job).stream().anyMatch(one -> one.node().equals(N3));
  }

  private static boolean isQueuedAgain(Job job) {
    boolean may = !HetGroups.isComponent(job) || HetGroups.isLeader(job);
    return may && job.request().requeue() && job.request().batch() && !N3.equals(job.batchHost());
  }

  private static boolean isOfN3(Fault change) {
    return change.reason().contains("held [n3]");
  }

  /** slurmctld would take the one for the other in what reservations hold of each. */
  @Test
  void eachNodeHasThePlaceAtWhichReservationsCountIt() throws IOException {
    ImportedFixture now =
        ImportedFixture.of(Fixture.of("26.05"), reordered("NodeName=a CPUs=8", "NodeName=n0"));
    List<SavedNode> nodes = now.export(now.state()).nodes(now.nodes().records());
    assertEquals(
        List.of("n1 2", "n2 3", "n3 4", "n4 5", "a 0", "n0 1"),
        nodes.stream().map(node -> node.nodeName() + " " + node.index()).toList());
  }

  /** As data of a controller that counted nodes in the order of slurm.conf has it. */
  private static ClusterState countedAsListed(ImportedFixture fixture, Job runs) {
    ClusterState state = fixture.state();
    List<NodeDefinition> nodes = new ArrayList<>(state.config().nodes());
    Collections.reverse(nodes);
    ClusterConfig config = state.config().toBuilder().nodes(nodes).build();
    return state.toBuilder().config(config).jobs(state.jobs().with(runs.id(), runs)).build();
  }

  private static NodeAllocation share(String node, int... cores) {
    return NodeAllocation.builder()
        .node(NodeName.of(node))
        .cores(BitString.ofIndices(4, cores))
        .cpuCount(cores.length)
        .build();
  }

  @ParameterizedTest
  @FieldSource(Fixture.EACH_RELEASE)
  void slurmctldIsToldWhatAJobHoldsInItsOwnOrder(String release) {
    ImportedFixture fixture = ImportedFixture.of(release);
    Job waits = fixture.job("later");
    Instant start = fixture.state().facts().now();
    Job runs =
        waits.toBuilder()
            .state(JobState.RUNNING)
            .reason(JobReason.NONE)
            .startTime(start)
            .endTime(start.plusSeconds(60))
            .batchHost(NodeName.of("n3"))
            .launchState(LaunchState.ACCEPTED)
            .allocation(
                List.of(
                    Allocation.builder()
                        .nodes(List.of(share("n3", 0, 1, 2), share("n2", 3)))
                        .build()))
            .build();
    StateExport export = fixture.export(countedAsListed(fixture, runs));
    fixture.jobs().records().forEach(export::note);
    SavedJob saved = export.of(fixture.saved(waits)).get(0);
    JobResources held = saved.resources();
    assertEquals("n[2-3]", held.nodeList());
    assertEquals(Ints.of(1, 3), held.cpus());
    assertEquals(BitString.ofIndices(8, 3, 4, 5, 6), held.coreBitmap());
    // up to 25.11 the first of these is where slurmctld looks for the script
    assertEquals("n[3,2]", saved.nodes());
    assertEquals("n3", saved.steps().get(0).layout().nodeList());
  }

  /** slurmctld 24.11 killed such a job when its script's node registered, and ran it again. */
  @Test
  void aScriptOnAnotherNodeThanTheFirstByRankIsNamed() {
    ImportedFixture fixture = ImportedFixture.of("24.11");
    Allocation two = Allocation.builder().nodes(List.of(share("n2", 0), share("n3", 0))).build();
    Job runs =
        fixture.job("later").toBuilder()
            .state(JobState.RUNNING)
            .batchHost(NodeName.of("n2"))
            .allocation(List.of(two))
            .build();
    ClusterState byName =
        fixture.state().toBuilder().jobs(SortedTable.copyOf(Map.of(runs.id(), runs))).build();
    Parameter ranks = Parameter.builder().name("TopologyParam").value("SwitchAsNodeRank").build();
    ClusterState byRank =
        byName.toBuilder()
            .config(byName.config().toBuilder().parameters(List.of(ranks)).build())
            .build();
    List<SavedNode> saved = new ArrayList<>(fixture.nodes().records());
    assertEquals(List.of(), NodeTable.withDisplacedScripts(byRank, Release.V24_11, saved));
    Collections.reverse(saved);
    assertEquals(List.of(runs.id()), NodeTable.withDisplacedScripts(byRank, Release.V24_11, saved));
    assertEquals(List.of(), NodeTable.withDisplacedScripts(byName, Release.V24_11, saved));

    // A reconfigure has ranked n3 first since the job started.
    TopologyDefinition tree =
        TopologyDefinition.builder()
            .plugin("tree")
            .units(List.of(TopologyUnit.builder().name("s").nodes("n[1-2]").build()))
            .build();
    List<NodeDefinition> nodes = new ArrayList<>(byRank.config().nodes());
    Collections.reverse(nodes);
    ClusterState reordered =
        byRank.toBuilder()
            .config(byRank.config().toBuilder().nodes(nodes).topologies(List.of(tree)).build())
            .build();
    assertEquals(
        List.of(runs.id()),
        NodeTable.withDisplacedScripts(reordered, Release.V24_11, fixture.nodes().records()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"SwitchAsNodeRank", "RoutePart,BlockAsNodeRank"})
  void nodesThatTheNetworkRanksAreCountedAsTheyWereSaved(String setting) {
    ImportedFixture fixture = ImportedFixture.of("24.11");
    Parameter ranks = Parameter.builder().name("TopologyParam").value(setting).build();
    ClusterConfig config = fixture.state().config().toBuilder().parameters(List.of(ranks)).build();
    List<SavedNode> saved = new ArrayList<>(fixture.nodes().records());
    Collections.reverse(saved);
    ClusterState counted =
        NodeTable.counted(
            fixture.state().toBuilder().config(config).build(), Release.V24_11, saved);
    assertEquals(
        saved.stream().map(SavedNode::nodeName).toList(),
        counted.order().names().stream().map(NodeName::value).toList());
  }
}
