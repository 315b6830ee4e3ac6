package baton.importer.map;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.StateMachine;
import baton.controller.apply.change.Reply;
import baton.controller.command.AdoptFormat;
import baton.controller.command.ChangeOwnership;
import baton.controller.command.Command;
import baton.controller.command.Configure;
import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.Ownership;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.ReservationName;
import baton.controller.model.collection.SortedTable;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.flag.RequestFlag;
import baton.controller.rules.node.DynamicNodes;
import baton.controller.rules.tres.JobTres;
import baton.importer.Fixture;
import baton.importer.ImportAhead;
import baton.importer.LeftBehind;
import baton.importer.StateImporter;
import baton.importer.read.StateDirectory;
import baton.importer.read.StateFiles;
import baton.importer.read.StateSource;
import baton.protocol.state.JobStateHeader;
import baton.protocol.state.SavedJob;
import baton.protocol.state.SavedNode;
import baton.protocol.state.SavedPartition;
import baton.protocol.state.SavedReservation;
import baton.protocol.type.Uid;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** What slurmctld has in memory and slurm.conf does not: scontrol made it. */
class MadeByHandTest {
  private static final PartitionName BY_HAND = PartitionName.of("byhand");
  private static final NodeName COME = NodeName.of("come1");

  @TempDir Path directory;

  private ClusterState cluster;

  private static SavedNode come() {
    return SavedNode.builder()
        .nodeName(COME.value())
        .nodeHostname("host1")
        .nodeAddress("10.0.0.1")
        .cpus(4)
        .boards(1)
        .sockets(1)
        .coresPerSocket(4)
        .threadsPerCore(1)
        .realMemory(4000)
        .featuresAvailable("new")
        .weight(3)
        .nodeState(2 | NodeFlag.CLOUD.bit() | NodeFlag.DYNAMIC_NORM.bit())
        .build();
  }

  @ParameterizedTest
  @FieldSource(Fixture.EACH_RELEASE)
  void itIsTakenOver(String release) {
    ImportedFixture fixture = ImportedFixture.of(release);
    StateImport taken = new StateImport(fixture.configured());
    fixture.nodes().records().forEach(taken::accept);
    taken.accept(come());
    fixture.partitions().records().forEach(taken::accept);
    taken.accept(
        SavedPartition.builder()
            .name(BY_HAND.value())
            .nodes("come1,n1")
            .state(3)
            .maxTime(9)
            .build());
    taken.accept(
        SavedReservation.builder()
            .name("kept")
            .partition(BY_HAND.value())
            .nodeList("n1")
            .nodeCount(1)
            .build());
    ClusterState state = taken.end(fixture.jobs().header().orElseThrow());
    assertEquals(List.of(), taken.faults());

    Partition made = state.partitions().require(BY_HAND);
    assertEquals(List.of(NodeName.of("n1"), COME), made.members());
    assertEquals(9, made.maxTimeMinutes());
    assertEquals(
        BY_HAND, state.reservations().get(ReservationName.of("kept")).orElseThrow().partition());
    Node node = state.nodes().require(COME);
    assertEquals("10.0.0.1", node.definition().address());
    assertEquals(6818, node.definition().port());
    assertEquals("new", node.featuresActive() == null ? "new" : node.featuresActive());
    assertTrue(DynamicNodes.isDynamic(node.definition()));
    assertEquals(fixture.configured().order().size(), state.order().indexOf(COME));
    // partitions of all nodes have it too
    assertEquals(
        fixture.configured().config().partitions().stream()
            .filter(one -> "ALL".equalsIgnoreCase(one.nodeSets()))
            .map(Partition::name)
            .toList(),
        state.config().partitions().stream()
            .filter(one -> one.members().contains(COME))
            .map(Partition::name)
            .toList());
    assertEquals(fixture.configured().config(), DynamicNodes.without(state.config()));
  }

  private void carryOut(Command command) {
    var outcome = StateMachine.apply(cluster, command);
    assertEquals(Reply.ACCEPTED, outcome.reply());
    cluster = outcome.next();
  }

  private void take(StateSource source, boolean withoutLost) throws IOException {
    StateDirectory files = StateDirectory.open(source).orElseThrow();
    new StateImporter(
            files,
            StateFiles.read(files),
            ImportAhead.none(1),
            part -> carryOut(part.toBuilder().time(Instant.EPOCH).build()),
            withoutLost,
            List.of())
        .run(cluster, false);
  }

  private void standBy(ImportedFixture fixture) {
    cluster = fixture.configured();
    carryOut(AdoptFormat.builder().time(Instant.EPOCH).format(Format.newest()).build());
    carryOut(ChangeOwnership.builder().time(Instant.EPOCH).ownership(Ownership.STANDBY).build());
  }

  /** The fixture's cluster, where a job waits in a partition of its own. */
  private static ClusterState withPartition(ImportedFixture fixture, Job job) {
    TreeMap<PartitionName, Partition> partitions = new TreeMap<>();
    fixture.state().partitions().values().forEach(one -> partitions.put(one.name(), one));
    partitions.put(
        BY_HAND,
        Partition.builder().name(BY_HAND).nodes("n1").members(List.of(NodeName.of("n1"))).build());
    return fixture.state().toBuilder()
        .partitions(SortedTable.copyOf(partitions))
        .build()
        .with(
            job.toBuilder()
                .partition(BY_HAND)
                .request(
                    job.request().toBuilder()
                        .partitions(List.of(BY_HAND))
                        .userId(Uid.ROOT)
                        .userName(null)
                        .build())
                .build());
  }

  @ParameterizedTest
  @FieldSource(Fixture.EACH_RELEASE)
  void itOutlastsAStartWithItsJobs(String release) throws IOException {
    ImportedFixture fixture = ImportedFixture.of(release);
    Job held = fixture.job("held");
    StateSource saved = ImportedFixture.saved(release, withPartition(fixture, held), directory);
    standBy(fixture);
    take(saved, false);
    assertTrue(cluster.partitions().contains(BY_HAND));
    Job job = cluster.jobs().require(held.id());
    assertEquals(JobState.PENDING, job.state());
    // slurmctld looks up an owner's name only when it starts the job
    assertEquals("root", job.request().userName());

    for (boolean start : new boolean[] {true, false}) {
      carryOut(
          Configure.builder()
              .time(Instant.EPOCH)
              .config(fixture.configured().config())
              .start(start)
              .build());
      assertTrue(cluster.partitions().contains(BY_HAND), "start " + start);
    }
  }

  /** As where part_state is older than the job. */
  @Test
  void aJobWithoutItsPartitionIsNotLeftBehindUnasked() throws IOException {
    ImportedFixture fixture = ImportedFixture.of("24.11");
    Job held = fixture.job("held");
    ClusterState without =
        withPartition(fixture, held).toBuilder().partitions(fixture.state().partitions()).build();
    StateSource saved = ImportedFixture.saved("24.11", without, directory);
    standBy(fixture);
    LeftBehind refused = assertThrows(LeftBehind.class, () -> take(saved, false));
    assertTrue(
        refused.getMessage().contains("job " + held.id() + " is in partition byhand"),
        refused::getMessage);
    assertEquals(0, cluster.jobs().size());
    take(saved, true);
    assertFalse(cluster.jobs().contains(held.id()));
    assertEquals(fixture.state().jobs().size() - 1, cluster.jobs().size());
  }

  /** After a reconfiguration slurmctld saves the number of another one. */
  @Test
  void aRunningJobComesWithTheReservationThatItStartedIn() {
    ImportedFixture fixture = ImportedFixture.of("24.11");
    StateImport taken = begun(fixture);
    SavedJob runs = fixture.saved(fixture.job("two"));
    SavedReservation.Builder any =
        SavedReservation.builder().startTime(1).endTime(2).nodeList("n1");
    taken.accept(any.name("short").reservationId(41).build());
    taken.accept(any.name("long").reservationId(42).nodeList(runs.nodes()).build());
    SavedJob both = runs.toBuilder().reservation("short,long").reservationId(41).build();
    assertEquals("long", endWith(fixture, taken, both).runsIn());
  }

  @Test
  void aRunKeepsThePriceThatItStartedWith() {
    ImportedFixture fixture = ImportedFixture.of("24.11");
    SavedJob runs = fixture.saved(fixture.job("two")).toBuilder().billableTres(7.5).build();
    assertEquals(
        7.5, JobTres.held(fixture.state(), endWith(fixture, begun(fixture), runs)).billing());
  }

  @Test
  void aRunKeepsTheStepManagerThatItWasLaunchedWith() {
    assertTrue(takenWithStepManager(0).hasStepManager());
    assertFalse(
        takenWithStepManager(JobFlag.CONFIGURING.bit()).hasStepManager(), "Baton launches it");
  }

  private static Job takenWithStepManager(long stateFlags) {
    ImportedFixture fixture = ImportedFixture.of("24.11");
    StateImport taken = begun(fixture);
    SavedJob runs = fixture.saved(fixture.job("two"));
    return endWith(
        fixture,
        taken,
        runs.toBuilder()
            .jobState(runs.jobState() | stateFlags)
            .bitFlags(runs.bitFlags() | RequestFlag.STEPS_MADE_ON_NODE.bit())
            .build());
  }

  /** An import that has the nodes and partitions. */
  private static StateImport begun(ImportedFixture fixture) {
    StateImport taken = new StateImport(fixture.configured());
    fixture.nodes().records().forEach(taken::accept);
    fixture.partitions().records().forEach(taken::accept);
    return taken;
  }

  /** Ends an import with one job; returns what has become of it. */
  private static Job endWith(ImportedFixture fixture, StateImport taken, SavedJob job) {
    JobStateHeader header = fixture.jobs().header().orElseThrow();
    taken.jobs(header, Map.of(), owner -> JobImport.Blobs.NONE).accept(job);
    return taken.end(header).jobs().require(job.jobId());
  }
}
