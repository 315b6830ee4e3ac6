package baton.importer.map;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobState;
import baton.controller.model.JobSubsets;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.Step;
import baton.controller.model.StepShare;
import baton.controller.model.accounting.AssociationId;
import baton.controller.model.accounting.QosId;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.job.LaunchState;
import baton.importer.Fixture;
import baton.protocol.message.GresJobState;
import baton.protocol.state.JobStateHeader;
import baton.protocol.state.SavedJob;
import baton.protocol.type.JobId;
import baton.protocol.type.Longs;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** What real clusters had saved, as Baton's state; and back. */
class StateImportTest {
  @ParameterizedTest
  @FieldSource(Fixture.EACH_RELEASE)
  void everythingIsTaken(String release) {
    ImportedFixture fixture = ImportedFixture.of(release);
    assertEquals(List.of(), fixture.faults());
    assertEquals(List.of(), fixture.changes());
    Job narrow = fixture.job("narrow2");
    assertEquals(JobReason.QOS_MAX_JOB_PER_USER, narrow.reason());
    assertNotEquals(AssociationId.NONE, narrow.associationId());
    assertNotEquals(QosId.NONE, narrow.qosId());
    assertEquals(fixture.jobs().records().size(), fixture.state().jobs().size());
    assertEquals(
        fixture.jobs().header().orElseThrow().nextJobId(), fixture.state().facts().nextJobId());
  }

  @ParameterizedTest
  @FieldSource(Fixture.EACH_RELEASE)
  void whatDidNotChangeIsSavedAsItWas(String release) {
    ImportedFixture fixture = ImportedFixture.of(release);
    StateExport export = fixture.export(fixture.state());
    fixture.jobs().records().forEach(export::note);
    for (SavedJob was : fixture.jobs().records()) {
      assertEquals(List.of(was), export.of(was));
    }
    assertFalse(export.others().iterator().hasNext());
    assertEquals(fixture.nodes().records(), export.nodes(fixture.nodes().records()));
    assertEquals(fixture.partitions().records(), export.partitions(fixture.partitions().records()));
  }

  @ParameterizedTest
  @FieldSource(Fixture.EACH_RELEASE)
  void jobsStandWhereTheyStood(String release) {
    ImportedFixture fixture = ImportedFixture.of(release);
    Job two = fixture.job("two");
    assertEquals(JobState.RUNNING, two.state());
    assertEquals(LaunchState.ACCEPTED, two.launchState());
    assertEquals(2, two.allocation().get(0).nodes().size());
    two.allocation()
        .get(0)
        .nodes()
        .forEach(share -> assertTrue(share.cores().cardinality() > 0, share::toString));
    assertNotNull(two.request().script());
    assertEquals(JobState.SUSPENDED, fixture.job("suspended").state());
    Job held = fixture.job("held");
    assertEquals(0, held.priority());
    assertEquals(JobReason.HELD_BY_USER, held.reason());
    Job later = fixture.job("later");
    assertNotNull(later.request().beginTime());
    assertNotNull(later.request().deadline());
    assertEquals(30, later.timeLimitMinutes());
    Job failed = fixture.job("failed");
    assertEquals(3 << 8, failed.exitCode());
    Job completing = fixture.job("completing");
    assertEquals(List.of(NodeName.of("n4")), completing.completingNodes());
    Job both = fixture.job("both");
    assertFalse(both.dependencySatisfied());
    assertTrue(both.request().dependency().contains("?"), both.request()::dependency);
    Job several = fixture.job("several");
    assertEquals(2, several.request().partitions().size());
    assertEquals(0x80000000L + 5, several.request().nice());
  }

  @ParameterizedTest
  @FieldSource(Fixture.EACH_RELEASE)
  void stepsAreWhereTheirTasksAre(String release) {
    ImportedFixture fixture = ImportedFixture.of(release);
    for (Step step : fixture.state().steps().values()) {
      long tasks = step.shares().stream().mapToInt(share -> share.taskIds().size()).sum();
      assertEquals(step.taskCount(), tasks);
      assertEquals(step.cpuCount(), step.shares().stream().mapToLong(StepShare::cpuCount).sum());
      step.shares().forEach(share -> assertTrue(share.cores().cardinality() > 0, share::toString));
    }
    Job two = fixture.job("two");
    Step wide =
        fixture.state().stepsOf(two.id()).stream()
            .filter(step -> step.taskCount() == 3)
            .findFirst()
            .orElseThrow();
    assertEquals(2, wide.shares().size());
    assertEquals(Longs.of(0, 1), wide.shares().get(0).taskIds());
    assertEquals(Longs.of(2), wide.shares().get(1).taskIds());
    Job interactive = fixture.job("interactive");
    Step waited = fixture.state().stepsOf(interactive.id()).iterator().next();
    assertNotNull(waited.request().host());
    assertTrue(waited.request().port() > 0);
    assertTrue(waited.request().srunPid() > 0);
  }

  @ParameterizedTest
  @FieldSource(Fixture.EACH_RELEASE)
  void jobsAreListedInTheOrderOfTheFile(String release) {
    ImportedFixture fixture = ImportedFixture.of(release);
    assertEquals(
        fixture.jobs().records().stream().map(SavedJob::jobId).toList(),
        fixture.state().jobs().values().stream()
            .sorted(Comparator.comparing(JobSubsets::place))
            .map(Job::id)
            .toList());
  }

  @ParameterizedTest
  @FieldSource(Fixture.EACH_RELEASE)
  void arraysStandForTheTasksThatAreLeft(String release) {
    ImportedFixture fixture = ImportedFixture.of(release);
    Job waits = fixture.job("waitsarray");
    assertEquals(
        List.of(1, 3, 5, 8, 11, 14, 17, 20), waits.arrayPendingTasks().indices().boxed().toList());
    List<Job> tasks =
        fixture.state().jobs().values().stream()
            .filter(job -> "array".equals(job.request().name()))
            .toList();
    assertTrue(tasks.size() > 1);
    tasks.forEach(task -> assertEquals(2, task.arrayThrottle()));
    assertTrue(
        waits.request().addedEnvironment().contains("SLURM_ARRAY_TASK_COUNT=8"),
        waits.request().addedEnvironment()::toString);
  }

  @ParameterizedTest
  @FieldSource(Fixture.EACH_RELEASE)
  void nodesAndPartitionsAreAsTheyWereLast(String release) {
    ImportedFixture fixture = ImportedFixture.of(release);
    Node drained = fixture.state().nodes().require(NodeName.of("n3"));
    assertTrue(NodeFlag.DRAIN.isIn(drained.flags()));
    assertEquals("fan broken", drained.reason());
    Node changed = fixture.state().nodes().require(NodeName.of("n2"));
    assertEquals("a comment", changed.comment());
    assertEquals("more", changed.extra());
    Partition shorter = fixture.state().partitions().require(PartitionName.of("short"));
    assertEquals(20, shorter.maxTimeMinutes());
    assertEquals(3, shorter.priorityTier());
    Partition idle = fixture.state().partitions().require(PartitionName.of("idle"));
    assertEquals(0, idle.stateUp());
  }

  @Test
  void aFeatureInTheHostListsOfAJobStandsForTheNodesThatHaveIt() {
    ImportedFixture fixture = ImportedFixture.of("24.11");
    StateImport taken = withHeldJob(fixture, "feature{slow}", "n4,feature{ssd}");
    assertEquals(List.of(), taken.faults());
    Job job =
        taken.end(fixture.jobs().header().orElseThrow()).jobs().require(fixture.job("held").id());
    assertEquals("n[2-3]", job.request().requiredNodes());
    assertEquals("n[1,4]", job.request().excludedNodes());
  }

  /** Without it afterok would hold for the array, and afternotok never. */
  @Test
  void theRecordOfALargeArrayWhoseWaitingTasksWereCancelledIsTaken() {
    ImportedFixture fixture = ImportedFixture.of("24.11");
    SavedJob waits = fixture.saved(fixture.job("waitsarray"));
    SavedJob cancelled =
        waits.toBuilder()
            .jobState(JobState.CANCELLED.value())
            .arrayTasks(waits.arrayTasks().toBuilder().bitCount(101).taskIds(null).build())
            .build();
    StateImport taken = new StateImport(fixture.configured());
    JobStateHeader header = fixture.jobs().header().orElseThrow();
    taken.jobs(header, Map.of(), owner -> JobImport.Blobs.NONE).accept(cancelled);
    assertEquals(List.of(), taken.faults());
    assertEquals(JobState.CANCELLED, taken.end(header).jobs().require(waits.jobId()).state());
  }

  /** No text of such a job names GPUs. */
  @Test
  void tasksPerGpuAreKnownFromTheGenericResources() {
    ImportedFixture fixture = ImportedFixture.of("22.05");
    Job held = fixture.job("held");
    GresJobState gpus = GresJobState.builder().gresPerJob(2).tasksPerGres(2).build();
    StateImport taken = new StateImport(fixture.configured());
    JobStateHeader header = fixture.jobs().header().orElseThrow();
    taken
        .jobs(header, Map.of(), owner -> JobImport.Blobs.NONE)
        .accept(fixture.saved(held).toBuilder().gresRequested(List.of(gpus)).build());
    assertEquals(2, taken.end(header).jobs().require(held.id()).request().tasksPerGpu());
  }

  /** The scheduler would wait for a node of that name. */
  @Test
  void aWaitingJobThatNamesNodesByTheTopologyIsNotTaken() {
    StateImport taken = withHeldJob(ImportedFixture.of("24.11"), "switch{leaf}", null);
    assertTrue(
        taken.faults().toString().contains("names nodes by a function"), taken.faults()::toString);
  }

  private static StateImport withHeldJob(
      ImportedFixture fixture, String required, String excluded) {
    JobId held = fixture.job("held").id();
    SavedJob saved =
        fixture.jobs().records().stream()
            .filter(job -> job.jobId().equals(held))
            .findFirst()
            .orElseThrow();
    StateImport taken = new StateImport(fixture.configured());
    taken
        .jobs(fixture.jobs().header().orElseThrow(), Map.of(), owner -> JobImport.Blobs.NONE)
        .accept(
            saved.toBuilder()
                .details(
                    saved.details().toBuilder()
                        .requiredNodes(required)
                        .excludedNodes(excluded)
                        .build())
                .build());
    return taken;
  }
}
