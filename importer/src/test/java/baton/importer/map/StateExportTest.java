package baton.importer.map;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import baton.controller.model.Allocation;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.GangRole;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.Node;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.Parameter;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.Reservation;
import baton.controller.model.ReservationName;
import baton.controller.model.accounting.QosId;
import baton.controller.model.collection.SortedTable;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.flag.PreemptFlag;
import baton.controller.model.flag.RequestFlag;
import baton.controller.model.flag.ShareMode;
import baton.controller.model.job.LaunchState;
import baton.controller.model.job.Sluid;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.partition.ShownSharing;
import baton.controller.rules.tres.OriginalRequest;
import baton.importer.Fixture;
import baton.protocol.buffer.WireReader;
import baton.protocol.buffer.WireWriter;
import baton.protocol.state.GresNodeState;
import baton.protocol.state.SavedArray;
import baton.protocol.state.SavedJob;
import baton.protocol.state.SavedJobDetails;
import baton.protocol.state.SavedLimits;
import baton.protocol.state.SavedNode;
import baton.protocol.state.SavedStep;
import baton.protocol.type.BitString;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import baton.protocol.type.StepId;
import baton.protocol.wire.SavedJobCodec;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What slurmctld is to load of a cluster that went on under Baton. */
class StateExportTest {
  private static ClusterState with(ClusterState state, Job... changed) {
    SortedTable<JobId, Job> jobs = state.jobs();
    for (Job job : changed) {
      jobs = jobs.with(job.id(), job);
    }
    return with(state, jobs);
  }

  private static ClusterState with(ClusterState state, SortedTable<JobId, Job> jobs) {
    return state.toBuilder().jobs(jobs).build();
  }

  /** What becomes of a saved job once the state is this. */
  private static List<SavedJob> saved(ImportedFixture fixture, ClusterState now, Job job) {
    StateExport export = fixture.export(now);
    fixture.jobs().records().forEach(export::note);
    return export.of(fixture.saved(job));
  }

  private static SavedJob savedAlone(ImportedFixture fixture, Job changed) {
    List<SavedJob> records = saved(fixture, with(fixture.state(), changed), changed);
    assertEquals(1, records.size());
    return records.get(0);
  }

  @ParameterizedTest
  @FieldSource(Fixture.EACH_RELEASE)
  void onlyWhatChangedIsSavedAnew(String release) {
    ImportedFixture fixture = ImportedFixture.of(release);
    Job held = fixture.job("held");
    Job released = held.toBuilder().priority(7).reason(JobReason.NONE).build();
    assertEquals(
        fixture.saved(held).toBuilder().priority(7).stateReason(0).build(),
        savedAlone(fixture, released));
    Job dependent = fixture.job("both");
    JobRequest alone = dependent.request().toBuilder().dependency(null).build();
    SavedJob free = savedAlone(fixture, dependent.toBuilder().request(alone).build());
    assertNull(free.details().dependency());
    assertEquals(List.of(), free.details().dependencies());
  }

  @ParameterizedTest
  @FieldSource(Fixture.EACH_RELEASE)
  void aJobThatStartedHoldsWhatItWasGiven(String release) {
    ImportedFixture fixture = ImportedFixture.of(release);
    Job waits = fixture.job("later");
    Instant start = fixture.state().facts().now();
    Job runs = started(waits, start, NodeName.of("n3"));
    SavedJob saved = savedAlone(fixture, runs);
    assertEquals(JobState.RUNNING.value(), saved.jobState());
    assertEquals("n3", saved.nodes());
    assertEquals("n3", saved.resources().nodeList());
    assertEquals("0x6/4", saved.resources().coreBitmap().toString());
    assertEquals(2, saved.totalCpus());
    assertEquals("1=2,2=200,3=18446744073709551614,4=1,5=2", saved.tresAllocated());
    assertEquals(start.getEpochSecond() + 60, saved.expectedEndTime());
    SavedStep batch = saved.steps().get(0);
    assertEquals(StepId.BATCH.value(), batch.stepId());
    assertEquals("n3", batch.layout().nodeList());
  }

  /** A job that started before its partition got OverSubscribe=FORCE does not share. */
  @ParameterizedTest
  @CsvSource({
    "22.05, true",
    "22.05, false",
    "24.11, true",
    "24.11, false",
    "26.05, true",
    "26.05, false"
  })
  void anExclusiveJobUnderForceKeepsItsSharingBothWays(String release, boolean shares) {
    ImportedFixture fixture = ImportedFixture.of(release);
    Job plain = started(fixture.job("later"), fixture.state().facts().now(), NodeName.of("n3"));
    Allocation whole =
        plain.allocation().get(0).toBuilder().wholeNode(1).oversubscribed(shares).build();
    Job runs =
        plain.toBuilder()
            .request(plain.request().toBuilder().shareMode(ShareMode.ALONE).build())
            .allocation(List.of(whole))
            .build();
    ClusterState state = with(fixture.state(), runs);
    Partition forced =
        state.partitions().require(runs.partition()).toBuilder().maxShare(0x8002).build();
    state = state.toBuilder().partitions(state.partitions().with(forced.name(), forced)).build();

    SavedJob saved = saved(fixture, state, runs).get(0);
    assertEquals(shares ? 1 : 0, saved.details().shareResources());
    assertEquals(shares ? 0 : 1, saved.resources().nodeRequirement());
    assertEquals(ShareMode.ALONE, SharingFacts.mode(saved.details()));
    Allocation back = Allocations.of(saved, state.order(), new SavedGres(state.config())).get(0);
    assertEquals(1, back.wholeNode());
    assertEquals(shares, back.oversubscribed());
  }

  @ParameterizedTest
  @CsvSource({"24.11, 2, 3", "24.11, 3, 5", "26.05, 2, 3", "26.05, 3, 5"})
  void wholeNodesKeepTheirOwnerOrLabelBothWays(String release, int mode, int bits) {
    ImportedFixture fixture = ImportedFixture.of(release);
    Job plain = started(fixture.job("later"), fixture.state().facts().now(), NodeName.of("n3"));
    Job runs =
        plain.toBuilder()
            .request(plain.request().toBuilder().shareMode(mode).build())
            .allocation(List.of(plain.allocation().get(0).toBuilder().wholeNode(1).build()))
            .build();

    SavedJob saved = savedAlone(fixture, runs);
    assertEquals(bits, saved.details().wholeNode());
    assertEquals(0, saved.details().shareResources());
    assertEquals(mode, SharingFacts.mode(saved.details()));
    ClusterState state = fixture.state();
    Allocation back = Allocations.of(saved, state.order(), new SavedGres(state.config())).get(0);
    assertEquals(1, back.wholeNode());
  }

  @ParameterizedTest
  @CsvSource({"22.05, 1, NO", "24.11, 1, NO", "26.05, 1, NO", "24.11, 0, OK"})
  void aRequeuedJobComesBackWithItsRequestAndShowsItsLastSharing(
      String release, int runs, String shown) {
    ImportedFixture fixture = ImportedFixture.of(release);
    Job waits = fixture.job("later").toBuilder().restartCount(runs).lastRunNodes(runs).build();
    ClusterState linear =
        fixture.state().toBuilder()
            .config(fixture.state().config().toBuilder().selectType("select/linear").build())
            .build();

    SavedJob saved = saved(fixture, with(linear, waits), waits).get(0);
    Job back = taken(fixture, saved.toBuilder().totalNodes(0).build());
    assertEquals(waits.request().shareMode(), back.request().shareMode());
    assertEquals(shown, ShownSharing.of(linear, back).sharedWord());
  }

  /** slurmctld ends a job whose record does not agree with slurm.conf about its nodes' cores. */
  @ParameterizedTest
  @FieldSource(Fixture.EACH_RELEASE)
  void aJobOnANodeThatGrewHasItsCoresAmongThoseOfNow(String release) {
    ImportedFixture fixture = ImportedFixture.of(release);
    Job two = fixture.job("two");
    Node node = fixture.state().nodes().require(two.batchHost());
    NodeDefinition small = node.definition();
    NodeDefinition large =
        small.toBuilder().sockets(2 * small.sockets()).cpus(2 * small.cpus()).build();
    ClusterState now = fixture.state().with(node.toBuilder().definition(large).build());
    SavedJob was = fixture.saved(two);
    SavedJob saved = saved(fixture, now, two).get(0);
    int cores = was.resources().coreBitmap().size() + small.sockets() * small.coresPerSocket();
    assertEquals(cores, saved.resources().coreBitmap().size());
    assertEquals(was.resources().cpus(), saved.resources().cpus());
    assertEquals(was.steps().size(), saved.steps().size());
    for (SavedStep step : saved.steps()) {
      assertEquals(cores, step.cores() == null ? cores : step.cores().size());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"22.05", "24.11"})
  void aPartitionThatIsGoneIsNotNamedBesideOthers(String release) {
    ImportedFixture fixture = ImportedFixture.of(release);
    for (Job job : List.of(fixture.job("held"), fixture.job("two"))) {
      List<PartitionName> both = List.of(job.partition(), PartitionName.of("gone"));
      JobRequest request = job.request().toBuilder().partitions(both).build();
      SavedJob saved = savedAlone(fixture, job.toBuilder().request(request).build());
      assertEquals(job.partition().value(), saved.partition());
    }
  }

  /** slurmctld's main scheduler skips a job whose trial had more nodes than its reservation. */
  @ParameterizedTest
  @ValueSource(strings = {"22.05", "26.05"})
  void noTrialSizeKeepsAJobOutOfItsReservation(String release) {
    ImportedFixture fixture = ImportedFixture.of(release);
    Job job = fixture.job("later");
    JobRequest range = job.request().toBuilder().maxNodes(3).reservation("small").build();
    Job moved = job.toBuilder().request(range).trialNodes(3).build();
    assertEquals(0, fixture.export(fixture.state()).of(moved).orElseThrow().totalNodes());
    assertEquals(0, savedAlone(fixture, moved).totalNodes());
  }

  @ParameterizedTest
  @ValueSource(strings = {"22.05", "26.05"})
  void anUpdateDiscardsTheSavedTrialSize(String release) {
    ImportedFixture fixture = ImportedFixture.of(release);
    Job job = fixture.job("later");
    assertEquals(1, savedAlone(fixture, job).totalNodes());
    assertEquals(0, savedAlone(fixture, job.toBuilder().trialNodes(0).build()).totalNodes());
  }

  private static Job started(Job waits, Instant start, NodeName node) {
    NodeAllocation share =
        NodeAllocation.builder()
            .node(node)
            .cores(BitString.ofIndices(4, 1, 2))
            .cpuCount(2)
            .memoryMiB(200)
            .taskCount(1)
            .build();
    return waits.toBuilder()
        .state(JobState.RUNNING)
        .reason(JobReason.NONE)
        .startTime(start)
        .expectedStart(null)
        .endTime(start.plusSeconds(60))
        .batchHost(node)
        .launchState(LaunchState.ACCEPTED)
        .allocation(List.of(Allocation.builder().nodes(List.of(share)).build()))
        .build();
  }

  @ParameterizedTest
  @FieldSource(Fixture.EACH_RELEASE)
  void aLaunchThatWasNotSentHasNotBeen(String release) {
    ImportedFixture fixture = ImportedFixture.of(release);
    Job waits = fixture.job("script");
    Job owed =
        started(waits, fixture.state().facts().now(), NodeName.of("n3")).toBuilder()
            .launchState(LaunchState.OWED)
            .build();
    SavedJob saved = savedAlone(fixture, owed);
    assertEquals(JobState.PENDING.value(), saved.jobState());
    assertEquals(NoVal.NO_VAL, saved.resources().nodeCount());
    assertEquals(List.of(), saved.steps());
  }

  /** slurmctld would take them for the request, and ignore the job's alternatives. */
  @Test
  void aJobWithAnUnsentLaunchHoldsNoLicenses() {
    ImportedFixture fixture = ImportedFixture.of("26.05");
    Job owed =
        started(fixture.job("script"), fixture.state().facts().now(), NodeName.of("n3")).toBuilder()
            .launchState(LaunchState.OWED)
            .heldLicenses("cad:1")
            .build();
    assertNull(savedAlone(fixture, owed).licensesAllocated());
  }

  @ParameterizedTest
  @FieldSource(Fixture.EACH_RELEASE)
  void gangSuspendedJobWithAnUnsentLaunchIsPendingAgain(String release) {
    ImportedFixture fixture = ImportedFixture.of(release);
    Instant now = fixture.state().facts().now();
    Job owed =
        started(fixture.job("script"), now, NodeName.of("n3")).toBuilder()
            .launchState(LaunchState.OWED)
            .state(JobState.SUSPENDED)
            .gangRole(GangRole.WAITING)
            .suspendTime(now)
            .build();
    SavedJob saved = savedAlone(fixture, owed);
    assertEquals(JobState.PENDING.value(), saved.jobState());
    assertEquals(0, saved.suspendTime());
  }

  @ParameterizedTest
  @FieldSource(Fixture.EACH_RELEASE)
  void aJobThatEndedHasNoSteps(String release) {
    ImportedFixture fixture = ImportedFixture.of(release);
    Job two = fixture.job("two");
    Instant end = fixture.state().facts().now();
    SavedJob saved =
        savedAlone(
            fixture,
            two.toBuilder()
                .state(JobState.FAILED)
                .exitCode(5 << 8)
                .endTime(end)
                .launchState(LaunchState.ENDED)
                .build());
    assertEquals(List.of(), saved.steps());
    assertEquals(5 << 8, saved.exitCode());
    assertEquals(end.getEpochSecond(), saved.endTime());
    assertEquals(NoVal.NO_VAL, saved.expectedEndTime());
    assertEquals(List.of(0L, 0L), saved.resources().memoryUsed().stream().boxed().toList());
  }

  @ParameterizedTest
  @FieldSource(Fixture.EACH_RELEASE)
  void aRequeuedJobIsNotChargedAgainWhileItCompletes(String release) {
    ImportedFixture fixture = ImportedFixture.of(release);
    Job completing =
        fixture.job("two").toBuilder()
            .state(JobState.PENDING)
            .stateFlags(JobFlag.COMPLETING.bit())
            .completingNodes(List.of(fixture.job("two").batchHost()))
            .build();
    assertEquals(NoVal.NO_VAL, savedAlone(fixture, completing).expectedEndTime());
  }

  @ParameterizedTest
  @FieldSource(Fixture.EACH_RELEASE)
  void aRequeuedJobMayAccrueAgeAgain(String release) {
    ImportedFixture fixture = ImportedFixture.of(release);
    Job two = fixture.job("two");
    long flags = two.request().bitFlags() | RequestFlag.ACCRUE_OVER.bit();
    Job requeued =
        two.toBuilder()
            .request(two.request().toBuilder().bitFlags(flags).build())
            .state(JobState.PENDING)
            .allocation(List.of())
            .startTime(null)
            .endTime(null)
            .build();
    assertFalse(RequestFlag.ACCRUE_OVER.isIn(savedAlone(fixture, requeued).bitFlags()));
  }

  @ParameterizedTest
  @FieldSource(Fixture.EACH_RELEASE)
  void aJobOfAnExclusivePartitionIsSavedAsExclusive(String release) {
    ImportedFixture fixture = ImportedFixture.of(release);
    Job job = started(fixture.job("script"), fixture.state().facts().now(), NodeName.of("n3"));
    Allocation whole = job.allocation().getFirst().toBuilder().wholeNode(1).build();
    SavedJob saved = savedAlone(fixture, job.toBuilder().allocation(List.of(whole)).build());
    assertEquals(1, saved.details().wholeNode());
    assertEquals(0, saved.details().shareResources());
  }

  @ParameterizedTest
  @FieldSource(Fixture.EACH_RELEASE)
  void whoseTaskLeftTheArrayHasARecord(String release) {
    ImportedFixture fixture = ImportedFixture.of(release);
    Job head = fixture.job("waitsarray");
    BitString left = BitString.ofIndices(21, 3, 5, 8, 11, 14, 17, 20);
    Job task =
        started(head, fixture.state().facts().now(), NodeName.of("n3")).toBuilder()
            .id(JobId.of(1000))
            .sluid(Sluid.NONE)
            .arrayTaskId(1)
            .arrayPendingTasks(null)
            .build();
    Job rest = head.toBuilder().arrayPendingTasks(left).build();
    List<SavedJob> records = saved(fixture, with(fixture.state(), task, rest), head);
    assertEquals(List.of(task.id(), head.id()), records.stream().map(SavedJob::jobId).toList());
    SavedJob one = records.get(0);
    assertEquals(1, one.arrayTaskId());
    assertEquals(SavedArray.DEFAULT, one.arrayTasks());
    assertEquals(fixture.saved(head).associationId(), one.associationId());
    assertNotEquals(fixture.saved(head).databaseIndex(), one.databaseIndex());
    assertEquals(left.toHex(), records.get(1).arrayTasks().taskIds());
    assertEquals(1, records.get(1).arrayTasks().totalRunTasks());
  }

  /** With the old name beside the new number, slurmctld would give the job its old QOS again. */
  @ParameterizedTest
  @ValueSource(strings = {"24.11", "26.05"})
  void aQosThatWasChangedGoesBackByNameToo(String release) {
    ImportedFixture fixture = ImportedFixture.of(release);
    Job held = fixture.job("held");
    SavedJob was = fixture.saved(held);
    was = was.toBuilder().details(was.details().toBuilder().qosRequested("normal").build()).build();
    Job changed =
        held.toBuilder()
            .request(held.request().toBuilder().qos("high").build())
            .qosId(QosId.of(7))
            .build();
    StateExport export = fixture.export(with(fixture.state(), changed));
    export.note(was);
    SavedJob saved = export.of(was).get(0);
    assertEquals("high", saved.details().qosRequested());
    assertEquals(7, saved.qosId());
  }

  /** Without accounting, the name is all that a job has of its QOS. */
  @ParameterizedTest
  @ValueSource(strings = {"24.11", "26.05"})
  void aQosWithoutARecordMigratesByName(String release) {
    ImportedFixture fixture = ImportedFixture.of(release);
    Job held = fixture.job("held");
    JobRequest request = held.request().toBuilder().qos("unknown").build();
    SavedJob saved =
        savedAlone(fixture, held.toBuilder().request(request).qosId(QosId.NONE).build());
    assertEquals("unknown", saved.details().qosRequested());
    assertEquals(0, saved.qosId());
    assertEquals("unknown", taken(fixture, saved).request().qos());
  }

  @Test
  void aJobThatEndedWithoutAStartKeepsItsPartition() {
    ImportedFixture fixture = ImportedFixture.of("24.11");
    List<PartitionName> names = List.copyOf(fixture.state().partitions().keys()).subList(0, 2);
    Job held = fixture.job("held");
    Job cancelled =
        held.toBuilder()
            .state(JobState.CANCELLED)
            .request(held.request().toBuilder().partitions(names).build())
            .partition(names.get(1))
            .build();
    assertEquals(names.get(1), taken(fixture, savedAlone(fixture, cancelled)).partition());
  }

  private static Job taken(ImportedFixture fixture, SavedJob saved) {
    ClusterState state = fixture.state();
    return new JobImport(
            state.order(), new SavedGres(state.config()), state.facts().now(), Map.of())
        .of(saved, JobImport.Blobs.NONE);
  }

  /** With one name alone slurmctld would end it when that reservation is over. */
  @Test
  void aRunningJobGoesBackWithAllReservationsThatItNamed() {
    ImportedFixture fixture = ImportedFixture.of("24.11");
    Job runs = fixture.job("two");
    Reservation.Builder begun =
        Reservation.builder()
            .start(runs.startTime().minusSeconds(60))
            .end(runs.startTime().plusSeconds(3600));
    Reservation other = begun.id(41).name(ReservationName.of("other")).build();
    Reservation own =
        begun.id(42).name(ReservationName.of("own")).nodes(fixture.state().order().names()).build();
    Job job =
        runs.toBuilder()
            .request(runs.request().toBuilder().reservation("other,own").build())
            .build();
    SavedJob saved = saved(fixture, with(fixture.state().with(other).with(own), job), job).get(0);
    assertEquals("other,own", saved.reservation());
  }

  /** slurmctld would take the default anew, and give it twice the CPUs again. */
  @Test
  void aDefaultThatWasSpreadOverMoreCpusGoesBackAsGiven() {
    ImportedFixture fixture = ImportedFixture.of("24.11");
    Job held = fixture.job("held");
    assertEquals(0, fixture.saved(held).bitFlags() & RequestFlag.MEMORY_GIVEN.bit());
    JobRequest spread = held.request().toBuilder().cpusPerTask(2).minCpus(2).addedCpus(1).build();
    SavedJob saved = savedAlone(fixture, held.toBuilder().request(spread).build());
    assertEquals(RequestFlag.MEMORY_GIVEN.bit(), saved.bitFlags() & RequestFlag.MEMORY_GIVEN.bit());
  }

  /** Added CPUs that count as requested may exceed the partition, which then bars each update. */
  @ParameterizedTest
  @FieldSource(Fixture.EACH_RELEASE)
  void onlyAStartedJobGoesBackWithTheCpusThatALimitAdded(String release) {
    ImportedFixture fixture = ImportedFixture.of(release);
    Job held = fixture.job("held");
    SavedJob waits = savedAlone(fixture, withAddedCpus(held));
    assertEquals(savedAlone(fixture, held).details(), waits.details());
    assertEquals(0, waits.bitFlags() & RequestFlag.MEMORY_GIVEN.bit());
    SavedJob runs = savedAlone(fixture, withAddedCpus(fixture.job("two")));
    assertEquals(8, runs.details().originalCpusPerTask());
  }

  private static Job withAddedCpus(Job job) {
    JobRequest raised = job.request().toBuilder().cpusPerTask(8).minCpus(8).addedCpus(7).build();
    return job.toBuilder().request(OriginalRequest.keptIn(raised, job.request(), 500)).build();
  }

  /** Clients are shown 1.50G of it. */
  @ParameterizedTest
  @FieldSource(Fixture.EACH_RELEASE)
  void memoryIsCountedInWholeMebibytes(String release) {
    ImportedFixture fixture = ImportedFixture.of(release);
    Job waits = fixture.job("script");
    JobRequest large = waits.request().toBuilder().memoryMiB(1536).memoryPerCpu(false).build();
    Job job = waits.toBuilder().request(large).requestedTres(null).build();
    SavedJob changed = savedAlone(fixture, job);
    assertEquals("cpu=1,mem=1.50G,node=1,billing=1", changed.tresRequestedFormatted());
    assertEquals("1=1,2=1536,4=1,5=1", changed.tresRequested());
    assertEquals(
        "1=1,2=1536,4=1,5=1",
        fixture.export(fixture.state()).of(job).orElseThrow().tresRequested());
  }

  /** As many as slurmctld expects it to get would be shown in place of the range asked for. */
  @ParameterizedTest
  @FieldSource(Fixture.EACH_RELEASE)
  void aJobThatWaitsKeepsItsRangeOfNodes(String release) {
    ImportedFixture fixture = ImportedFixture.of(release);
    Job held = fixture.job("held");
    JobRequest some = held.request().toBuilder().minNodes(2).maxNodes(3).build();
    SavedJob made =
        fixture.export(fixture.state()).of(held.toBuilder().request(some).build()).orElseThrow();
    assertEquals(0, made.totalNodes());
    assertEquals(2, made.details().minNodes());
    assertEquals(3, made.details().maxNodes());
  }

  /** slurmctld would miss its script, and queue it again. */
  @Test
  void aJobThatMayHaveEndedUnsavedIsNotToRunAgain() {
    ImportedFixture fixture = ImportedFixture.of("24.11");
    Job unseen = fixture.job("two").toBuilder().unseen(true).build();
    assertEquals(1, savedAlone(fixture, unseen).details().requeue(), "it was never sent");
    ClusterState state = with(fixture.state(), unseen);
    ClusterState afterDeath =
        state.toBuilder()
            .facts(state.facts().toBuilder().unsavedAt(state.facts().now()).build())
            .build();
    assertEquals(0, saved(fixture, afterDeath, unseen).get(0).details().requeue());
  }

  /** It returns as pending, and a crashed slurmctld may have sent its script. */
  @Test
  void aBootingJobThatMayHaveRunReturnsHeld() {
    ImportedFixture fixture = ImportedFixture.of("24.11");
    Job.Builder booting =
        fixture.job("two").toBuilder()
            .stateFlags(JobFlag.CONFIGURING.bit())
            .launchState(LaunchState.NONE);
    assertEquals(booting.build().priority(), savedAlone(fixture, booting.build()).priority());
    assertEquals(0, savedAlone(fixture, booting.mayBeUnsent(true).build()).priority());
  }

  /** slurmctld queues those again that ended by a node's failure, at each start. */
  @ParameterizedTest
  @FieldSource(Fixture.EACH_RELEASE)
  void aJobWhoseNodeFailedIsNotToRunAgain(String release) {
    ImportedFixture fixture = ImportedFixture.of(release);
    Job failed =
        fixture.job("two").toBuilder()
            .state(JobState.NODE_FAIL)
            .endTime(fixture.state().facts().now())
            .launchState(LaunchState.ENDED)
            .build();
    assertEquals(1, fixture.saved(failed).details().requeue());
    assertEquals(0, savedAlone(fixture, failed).details().requeue());
    assertEquals(JobState.NODE_FAIL.value(), savedAlone(fixture, failed).jobState());
    Job leader = fixture.job("script");
    Job component = failed.toBuilder().hetJobId(leader.id()).hetOffset(1).build();
    assertEquals(JobState.FAILED.value(), savedAlone(fixture, component).jobState());
    assertEquals(1, savedAlone(fixture, component).details().requeue(), "it follows its leader");
    Job allocation =
        failed.toBuilder().request(failed.request().toBuilder().batch(false).build()).build();
    assertEquals(1, savedAlone(fixture, allocation).details().requeue(), "it is never requeued");
  }

  /** Its grace time is over by now. */
  @Test
  void aJobThatNobodyPreemptsAnyMoreHasItsOwnEnd() {
    ImportedFixture fixture = ImportedFixture.of("24.11");
    Job two = fixture.job("two");
    SavedJob preempted = fixture.saved(two).toBuilder().preemptTime(1000).endTime(1060).build();
    StateExport export = fixture.export(fixture.state());
    fixture.jobs().records().forEach(export::note);
    SavedJob back = export.of(preempted).get(0);
    assertEquals(0, back.preemptTime());
    assertEquals(two.endTime().getEpochSecond(), back.endTime());
  }

  @ParameterizedTest
  @FieldSource(Fixture.EACH_RELEASE)
  void delaysOfDependenciesAreInSeconds(String release) {
    ImportedFixture fixture = ImportedFixture.of(release);
    Job held = fixture.job("held");
    JobRequest later = held.request().toBuilder().dependency("after:7+60").build();
    SavedJob saved = savedAlone(fixture, held.toBuilder().request(later).build());
    assertEquals(3600, saved.details().dependencies().get(0).dependencySeconds());
  }

  /** slurmctld would find no array with the task's id, and start the job at once. */
  @ParameterizedTest
  @FieldSource(Fixture.EACH_RELEASE)
  void aTaskThatWasStoredAsAnArrayGoesBackAsOneJob(String release) {
    ImportedFixture fixture = ImportedFixture.of(release);
    Job task =
        fixture.state().jobs().values().stream()
            .filter(job -> JobArrays.isTask(job) && !JobArrays.isHead(job))
            .findFirst()
            .orElseThrow();
    String both = "afterok:%s(unfulfilled),afterany:" + task.arrayJobId() + "_*(unfulfilled)";
    Job held = fixture.job("held");
    JobRequest widened =
        held.request().toBuilder().dependency(both.formatted(task.id() + "_*")).build();
    SavedJobDetails saved =
        savedAlone(fixture, held.toBuilder().request(widened).build()).details();
    assertEquals(both.formatted(task.id()), saved.dependency());
    assertEquals(NoVal.NO_VAL, saved.dependencies().getFirst().arrayTaskId());
  }

  /** slurmctld ends an allocation whose prolog seems to run for longer than it may. */
  @Test
  void prologsAreAsOldAsTheyAre() {
    ImportedFixture fixture = ImportedFixture.of("26.05");
    Instant start = fixture.state().facts().now();
    Job runs =
        started(fixture.job("later"), start, NodeName.of("n3")).toBuilder()
            .launchTime(start)
            .reason(JobReason.PROLOG)
            .build();
    assertEquals(start.getEpochSecond(), savedAlone(fixture, runs).prologLaunchTime());
  }

  /** slurmctld would charge the wait to limits on minutes, and end the job early. */
  @Test
  void theWaitForTheLaunchIsSavedAsSuspendedTime() {
    ImportedFixture fixture = ImportedFixture.of("26.05");
    Instant start = fixture.state().facts().now();
    Job.Builder runs =
        started(fixture.job("later"), start, NodeName.of("n3")).toBuilder()
            .launchTime(start.plusSeconds(200));
    assertEquals(200, savedAlone(fixture, runs.build()).totalSuspendTime());
    runs.beforeSuspendSeconds(300).suspendTime(start.plusSeconds(350));
    assertEquals(250, savedAlone(fixture, runs.build()).totalSuspendTime());
    // A pause within the wait. slurmctld would take a negative run time for a huge one.
    runs.beforeSuspendSeconds(10).suspendTime(start.plusSeconds(210));
    assertEquals(210, savedAlone(fixture, runs.build()).totalSuspendTime());
    runs.state(JobState.SUSPENDED).suspendTime(start.plusSeconds(10));
    assertEquals(10, savedAlone(fixture, runs.build()).totalSuspendTime());
  }

  /** slurmctld keeps it when it sets a new start time, and would find a negative run time. */
  @Test
  void aJobWhoseStartIsStillToComeHasNoSuspendedTime() {
    ImportedFixture fixture = ImportedFixture.of("26.05");
    Instant start = fixture.state().facts().now();
    Job leader = allocated(fixture.job("script"), start.plusSeconds(200)).build();
    leader = leader.toBuilder().hetJobId(leader.id()).launchTime(leader.startTime()).build();
    Job boots =
        allocated(fixture.job("later"), start)
            .hetJobId(leader.id())
            .hetOffset(1)
            .stateFlags(JobFlag.CONFIGURING.bit() | JobFlag.POWER_UP_NODE.bit())
            .build();
    leader = leader.toBuilder().hetJobIds(leader.id() + "," + boots.id()).build();
    SavedJob saved = saved(fixture, with(fixture.state(), leader, boots), boots).get(0);
    assertEquals(start.getEpochSecond(), saved.startTime());
    assertEquals(0, saved.totalSuspendTime());
  }

  private static Job.Builder allocated(Job waits, Instant start) {
    return started(waits, start, NodeName.of("n3")).toBuilder()
        .launchState(LaunchState.NONE)
        .launchTime(null)
        .request(waits.request().toBuilder().batch(false).build());
  }

  @Test
  void aRequeuedJobLosesTheSuspendedTimeOfItsLastRun() {
    ImportedFixture fixture = ImportedFixture.of("26.05");
    Job two = fixture.job("two");
    Job requeued =
        two.toBuilder()
            .state(JobState.PENDING)
            .restartCount(1)
            .startTime(null)
            .endTime(null)
            .allocation(List.of())
            .batchHost(null)
            .launchState(LaunchState.NONE)
            .build();
    StateExport export = fixture.export(with(fixture.state(), requeued));
    fixture.jobs().records().forEach(export::note);
    SavedJob waited = fixture.saved(two).toBuilder().totalSuspendTime(200).build();
    assertEquals(0, export.of(waited).get(0).totalSuspendTime());
  }

  /** The others would hold their nodes for a script that never starts. */
  @ParameterizedTest
  @FieldSource(Fixture.EACH_RELEASE)
  void componentsWaitWithTheirLeader(String release) {
    ImportedFixture fixture = ImportedFixture.of(release);
    Instant start = fixture.state().facts().now();
    Job leader =
        started(fixture.job("script"), start, NodeName.of("n3")).toBuilder()
            .launchState(LaunchState.OWED)
            .hetJobId(fixture.job("script").id())
            .build();
    Job component =
        started(fixture.job("later"), start, NodeName.of("n3")).toBuilder()
            .launchState(LaunchState.NONE)
            .hetJobId(leader.id())
            .hetOffset(1)
            .build();
    ClusterState now = with(fixture.state(), leader, component);
    assertEquals(JobState.PENDING.value(), saved(fixture, now, leader).get(0).jobState());
    assertEquals(JobState.PENDING.value(), saved(fixture, now, component).get(0).jobState());
  }

  /**
   * A registration from before would count as the end of the reboot, and slurmctld gives jobs to
   * such a node when it starts, unless it does not respond.
   */
  @Test
  void whoRebootsKeepsTheTimeOfThat() {
    NodeDefinition definition = NodeDefinition.builder().name(NodeName.of("n1")).cpus(4).build();
    SavedNode saved =
        NodeFacts.of(definition).toBuilder()
            .nodeState(NodeState.IDLE.value() | NodeFlag.REBOOT_ISSUED.bit())
            .bootRequestTime(5000)
            .build();
    Node node =
        NodeFacts.take(
            saved, Node.builder().name(definition.name()).definition(definition).build());
    assertEquals(Instant.ofEpochSecond(5000), node.powerTime());
    SavedNode blank = saved.toBuilder().bootRequestTime(0).build();
    SavedNode back = NodeFacts.update(node, blank, new NodeFacts.Use(false, false));
    assertEquals(5000, back.bootRequestTime());
    assertEquals(NodeFlag.NO_RESPOND.bit(), back.nodeState() & NodeFlag.NO_RESPOND.bit());
  }

  @Test
  void aWaitingJobGetsTheStepManagerThatSlurmctldWouldHaveGivenIt() {
    ImportedFixture fixture = ImportedFixture.of("26.05");
    Parameter enabled =
        Parameter.builder().name("SlurmctldParameters").value("enable_stepmgr").build();
    int contain = 0x4;
    ClusterState state =
        fixture.state().toBuilder()
            .config(
                fixture.state().config().toBuilder()
                    .parameters(List.of(enabled))
                    .prologFlags(contain)
                    .build())
            .build();
    SavedJob saved = fixture.export(state).of(fixture.job("later")).orElseThrow();
    assertEquals(
        RequestFlag.STEPS_MADE_ON_NODE.bit(),
        saved.bitFlags() & RequestFlag.STEPS_MADE_ON_NODE.bit());
  }

  /** slurmctld marks the limit that a partition gave a job, and drops it at a requeue. */
  @Test
  void aLimitThatWasNotAskedForStaysSoBothWays() {
    ImportedFixture fixture = ImportedFixture.of("24.11");
    Job later = fixture.job("later");
    Job open =
        later.toBuilder()
            .request(later.request().toBuilder().timeLimitMinutes(NoVal.NO_VAL).build())
            .build();
    Job runs =
        started(open, fixture.state().facts().now(), NodeName.of("n3")).toBuilder()
            .timeLimitMinutes(10)
            .build();
    StateExport export = fixture.export(fixture.state().with(runs));
    export.note(fixture.saved(later));
    SavedJob saved = export.of(fixture.saved(later)).get(0);
    assertEquals(List.of(10L, 1L), List.of(saved.timeLimit(), (long) saved.limitSet().time()));
    JobRequest.Builder taken = JobRequest.builder();
    RequestFacts.take(saved, taken);
    assertEquals(NoVal.NO_VAL, taken.build().timeLimitMinutes());
  }

  /** With enable_stepmgr srun asks the first node for steps: a job of Baton's has nobody there. */
  @ParameterizedTest
  @ValueSource(strings = {"24.11", "26.05"})
  void stepsOfAJobThatBatonStartedAreMadeByTheController(String release) {
    ImportedFixture fixture = ImportedFixture.of(release);
    Job later = fixture.job("later");
    long flags = later.request().bitFlags() | RequestFlag.STEPS_MADE_ON_NODE.bit();
    Job waits =
        later.toBuilder().request(later.request().toBuilder().bitFlags(flags).build()).build();
    assertEquals(
        RequestFlag.STEPS_MADE_ON_NODE.bit(),
        savedAlone(fixture, waits).bitFlags() & RequestFlag.STEPS_MADE_ON_NODE.bit());
    Job runs = started(waits, fixture.state().facts().now(), NodeName.of("n3"));
    assertEquals(0, savedAlone(fixture, runs).bitFlags() & RequestFlag.STEPS_MADE_ON_NODE.bit());
    StateExport export = fixture.export(with(fixture.state(), runs));
    SavedJob expected =
        fixture.saved(later).toBuilder().startTime(runs.startTime().getEpochSecond()).build();
    export.note(expected);
    assertEquals(
        0,
        export.of(expected).get(0).bitFlags() & RequestFlag.STEPS_MADE_ON_NODE.bit(),
        "it has started when slurmctld expected it to");
  }

  /** slurmctld ends jobs whose devices are of another number than those of their node. */
  @Test
  void devicesAreCountedAnewWhereTheirNumberHasChanged() {
    NodeDefinition node =
        NodeDefinition.builder().name(NodeName.of("n1")).cpus(4).gres("gpu:a100:4").build();
    List<GresNodeState> counted = List.of(GresNodeState.builder().build());
    SavedNode was =
        NodeFacts.of(node).toBuilder().gres("gpu:a100:4(S:0-1)").gresState(counted).build();
    assertEquals(was, Translation.sized(node, was));
    SavedNode fewer = was.toBuilder().gres("gpu:a100:2").build();
    assertEquals("gpu:a100:4", Translation.sized(node, fewer).gres());
    assertEquals(List.of(), Translation.sized(node, fewer).gresState());
  }

  @Test
  void whatWasForgottenStaysAway() {
    ImportedFixture fixture = ImportedFixture.of("24.11");
    Job done = fixture.job("done");
    ClusterState now = with(fixture.state(), fixture.state().jobs().without(done.id()));
    assertEquals(List.of(), saved(fixture, now, done));
  }

  /** As if slurmctld had never seen them: its record and ours must say the same. */
  @ParameterizedTest
  @FieldSource(Fixture.EACH_RELEASE)
  void jobsOfBatonAreSavedAsSlurmctldSavesThem(String label) {
    Release release = Release.ofLabel(label).orElseThrow();
    ImportedFixture fixture = ImportedFixture.of(label);
    StateExport export = fixture.export(fixture.state());
    for (String name : List.of("two", "suspended", "completing", "script", "later")) {
      Job job = fixture.job(name);
      SavedJob was = fixture.saved(job);
      SavedJob made = asRead(export.of(job).orElseThrow(), release);
      assertEquals(withoutAccounting(was), withoutAccounting(made), name);
    }
  }

  /** Of a record that release has no more than this. */
  private static SavedJob asRead(SavedJob job, Release release) {
    ByteBuf bytes = Unpooled.buffer();
    SavedJobCodec.encode(job, new WireWriter(bytes), release);
    return SavedJobCodec.decode(new WireReader(bytes), release);
  }

  /** slurmctld would tell of it once more, without its script, and slurmdbd would forget that. */
  @ParameterizedTest
  @ValueSource(strings = {"24.11", "26.05"})
  void slurmdbdIsNotToldAnewOfAJobThatBatonAccepted(String release) {
    ImportedFixture fixture = ImportedFixture.of(release);
    Job own = fixture.job("later").toBuilder().id(JobId.of(5000)).databaseIndex(77).build();
    ClusterConfig config =
        fixture.state().config().toBuilder()
            .parameters(
                List.of(
                    Parameter.builder()
                        .name("AccountingStorageType")
                        .value("accounting_storage/slurmdbd")
                        .build()))
            .build();
    ClusterState now = with(fixture.state().toBuilder().config(config).build(), own);
    assertEquals(0x10, fixture.export(now).of(own).orElseThrow().databaseFlags());
  }

  /** Without what slurmdbd gave, and what slurmctld counts anew when it starts. */
  private static SavedJob withoutAccounting(SavedJob job) {
    List<SavedStep> steps = new ArrayList<>();
    for (SavedStep step : job.steps()) {
      steps.add(
          step.toBuilder()
              .cyclicAllocation(0)
              .accounting(SavedStep.DEFAULT.accounting())
              .layout(
                  step.layout().toBuilder()
                      .startProtocolVersion(0)
                      .cpusPerTaskValues(SavedStep.DEFAULT.layout().cpusPerTaskValues())
                      .cpusPerTaskRepetitions(SavedStep.DEFAULT.layout().cpusPerTaskRepetitions())
                      .build())
              .build());
    }
    boolean holds = job.resources().nodeCount() != NoVal.NO_VAL;
    return job.toBuilder()
        .totalNodes(holds ? job.totalNodes() : 0)
        .associationId(0)
        .qosId(0)
        .limitSet(SavedLimits.DEFAULT)
        .databaseFlags(0)
        .resources(job.resources().toBuilder().coreBitmapUsed(null).nextStepNodeIndex(0).build())
        .details(job.details().toBuilder().qosRequested(null).build())
        .steps(steps)
        .build();
  }

  @Test
  void stepsKeepTheirRunTimeOverASuspension() {
    ImportedFixture fixture = ImportedFixture.of("24.11");
    Job runs = fixture.job("two");
    Job suspended =
        runs.toBuilder()
            .state(JobState.SUSPENDED)
            .suspendTime(runs.startTime().plusSeconds(100))
            .beforeSuspendSeconds(100)
            .build();
    List<SavedStep> steps = savedAlone(fixture, suspended).steps();
    assertFalse(steps.isEmpty());
    for (SavedStep step : steps) {
      long late = step.startTime() - runs.startTime().getEpochSecond();
      boolean isWholeRun = step.stepId() == StepId.BATCH.value();
      assertEquals(isWholeRun ? 100 : 100 - late, step.preSuspendTime());
    }
  }

  @Test
  void underGangAnExclusiveJobStaysSoIfItsPartitionForcesSharingLater() {
    ImportedFixture fixture = ImportedFixture.of("26.05");
    Job plain = started(fixture.job("later"), fixture.state().facts().now(), NodeName.of("n3"));
    Job runs =
        plain.toBuilder()
            .request(plain.request().toBuilder().shareMode(ShareMode.ALONE).build())
            .allocation(List.of(plain.allocation().get(0).toBuilder().wholeNode(1).build()))
            .startMaxShare(1)
            .build();
    ClusterState state = with(fixture.state(), runs);
    Partition forced =
        state.partitions().require(runs.partition()).toBuilder().maxShare(0x8002).build();
    state =
        state.toBuilder()
            .config(state.config().toBuilder().preemptMode(PreemptFlag.GANG.bit()).build())
            .partitions(state.partitions().with(forced.name(), forced))
            .build();

    SavedJob saved = saved(fixture, state, runs).get(0);
    assertEquals(0, saved.details().shareResources());
    assertEquals(1, saved.resources().nodeRequirement());
    assertEquals(1, Allocations.startMaxShare(saved));
  }
}
