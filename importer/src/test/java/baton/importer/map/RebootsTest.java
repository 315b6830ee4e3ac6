package baton.importer.map;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.Parameter;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.flag.RequestFlag;
import baton.controller.rules.node.ChangeableFeatures;
import baton.controller.rules.node.NodeLifecycle;
import baton.importer.ImportAhead;
import baton.importer.LeftBehind;
import baton.importer.SlurmctldEnd;
import baton.importer.StateImporter;
import baton.importer.read.StateDirectory;
import baton.importer.read.StateFiles;
import baton.protocol.message.PartitionInfo;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A takeover while nodes are to reboot, or have no slurmd that Baton could reach. */
class RebootsTest {
  private static final String RELEASE = "24.11";

  private final ImportedFixture fixture = ImportedFixture.of(RELEASE);
  private final List<Node> nodes = new ArrayList<>();

  /** What a slurmctld that runs has answered. */
  private List<PartitionInfo> told = List.of();

  @TempDir Path directory;

  private StateImporter importer(ClusterState saved) throws IOException {
    StateDirectory files =
        StateDirectory.open(ImportedFixture.saved(RELEASE, saved, directory)).orElseThrow();
    return new StateImporter(
        files,
        StateFiles.read(files),
        ImportAhead.none(1),
        part -> nodes.addAll(part.nodes()),
        false,
        told);
  }

  private ClusterState flagged(NodeName name, long flag) {
    Node node = fixture.state().nodes().require(name);
    return fixture.state().with(node.toBuilder().flags(node.flags() | flag).build());
  }

  @ParameterizedTest
  @CsvSource({"ORDERLY,1", "DIED,0"})
  void aRequestStaysIfAllJobsAreKnown(SlurmctldEnd end, long kept) throws IOException {
    StateImporter importer = importer(flagged(NodeName.of("n1"), NodeFlag.REBOOT_REQUESTED.bit()));
    importer.after(end).run(fixture.configured(), false);
    assertEquals(
        kept,
        nodes.stream().filter(node -> NodeLifecycle.has(node, NodeFlag.REBOOT_REQUESTED)).count());
    assertEquals(
        1 - kept,
        importer.changes().stream()
            .filter(one -> one.reason().contains("requested reboot"))
            .count());
  }

  @Test
  void aRequestThatTheControllerWasToCarryOutStays() throws IOException {
    Parameter own =
        Parameter.builder().name("SlurmctldParameters").value("reboot_from_controller").build();
    ClusterState configured = fixture.configured();
    ClusterConfig config = configured.config().toBuilder().parameters(List.of(own)).build();
    StateImporter importer = importer(flagged(NodeName.of("n1"), NodeFlag.REBOOT_REQUESTED.bit()));
    importer.after(SlurmctldEnd.ORDERLY).read(configured.toBuilder().config(config).build());
    assertFalse(importer.changes().toString().contains("requested reboot"));
  }

  @Test
  void anAllocationThatAwaitsItsStepManagerIsWaitedFor() throws IOException {
    told = List.of(PartitionInfo.DEFAULT);
    StateImporter importer = importer(rebootingForAJob().with(awaitingStepManager()));
    String refusal =
        assertThrows(LeftBehind.class, () -> importer.read(fixture.configured())).getMessage();
    assertTrue(refusal.contains("has no step manager yet"), refusal);
  }

  /** Nobody would run the cluster, and the saved state would never change. */
  @Test
  void withoutSlurmctldItIsOnlyNamed() throws IOException {
    StateImporter importer = importer(rebootingForAJob().with(awaitingStepManager()));
    importer.read(fixture.configured());
    assertTrue(importer.changes().toString().contains("has no step manager yet"));
  }

  @Test
  void aNodeWithoutASlurmdIsRefused() throws IOException {
    StateImporter importer = importer(flagged(NodeName.of("n1"), NodeFlag.EXTERNAL.bit()));
    String refusal =
        assertThrows(LeftBehind.class, () -> importer.read(fixture.configured())).getMessage();
    assertTrue(refusal.contains("node n1 is EXTERNAL"), refusal);
  }

  @Test
  void aNodeThatSlurmctldChoseForItsSlurmdNeedsNoChange() throws IOException {
    StateImporter importer = importer(flagged(NodeName.of("n1"), NodeFlag.DYNAMIC_FUTURE.bit()));
    importer.read(fixture.configured());
    assertFalse(importer.changes().toString().contains("node n1"));
  }

  @Test
  void aNodeThatNothingWouldPowerUpIsRefused() throws IOException {
    Parameter program = Parameter.builder().name("ResumeProgram").value("/sbin/up").build();
    ClusterState before = fixture.configured();
    ClusterConfig config =
        before.config().toBuilder().release("26.05").parameters(List.of(program)).build();
    ClusterState configured = before.toBuilder().config(config).build();
    StateImporter importer = importer(flagged(NodeName.of("n1"), NodeFlag.POWERED_DOWN.bit()));
    String refusal = assertThrows(LeftBehind.class, () -> importer.read(configured)).getMessage();
    assertTrue(refusal.contains("node n1 was powered down by hand"), refusal);
  }

  @Test
  void aRebootForAJobGoesOn() throws IOException {
    told = List.of(PartitionInfo.DEFAULT);
    ClusterState state = importer(rebootingForAJob()).read(fixture.configured());
    assertTrue(
        state.nodes().values().stream()
            .anyMatch(node -> ChangeableFeatures.isRebooting(state, node)));
  }

  @Test
  void format4RefusesARebootForAJob() throws IOException {
    assertFormat4Refuses(rebootingForAJob());
  }

  @Test
  void format4RefusesAPendingJobThatAsksForAReboot() throws IOException {
    Job job =
        fixture.state().jobs().values().stream()
            .filter(one -> one.state() == JobState.PENDING)
            .findFirst()
            .orElseThrow();
    Job asks = job.toBuilder().request(job.request().toBuilder().reboot(true).build()).build();
    assertFormat4Refuses(fixture.state().with(asks));
  }

  private void assertFormat4Refuses(ClusterState saved) throws IOException {
    told = List.of(PartitionInfo.DEFAULT);
    StateImporter importer = importer(saved);
    ClusterState group = fixture.configured();
    ClusterState old = group.with(group.facts().toBuilder().format(Format.V4).build());
    String refusal = assertThrows(LeftBehind.class, () -> importer.read(old)).getMessage();
    assertTrue(refusal.contains("waits for a reboot"), refusal);
  }

  private Job awaitingStepManager() {
    Job job =
        rebootingForAJob().jobs().values().stream()
            .filter(one -> one.request().reboot())
            .findFirst()
            .orElseThrow();
    return job.toBuilder()
        .request(job.request().toBuilder().bitFlags(RequestFlag.STEPS_MADE_ON_NODE.bit()).build())
        .build();
  }

  private ClusterState rebootingForAJob() {
    Job runs =
        fixture.state().jobs().values().stream()
            .filter(job -> job.state() == JobState.RUNNING && job.request().batch())
            .findFirst()
            .orElseThrow();
    Job waits =
        runs.toBuilder()
            .stateFlags(JobFlag.CONFIGURING.bit())
            .request(runs.request().toBuilder().batch(false).reboot(true).build())
            .build();
    return flagged(runs.batchHost(), NodeFlag.POWERING_UP.bit()).with(waits);
  }
}
