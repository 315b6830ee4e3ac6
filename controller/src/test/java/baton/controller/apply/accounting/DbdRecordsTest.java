package baton.controller.apply.accounting;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.apply.Ledger;
import baton.controller.apply.change.Reply;
import baton.controller.command.AccountingChanged;
import baton.controller.command.BatchScriptCompleted;
import baton.controller.command.CreateStep;
import baton.controller.command.DbdAnswered;
import baton.controller.command.DeleteReservation;
import baton.controller.command.EpilogCompleted;
import baton.controller.command.ImportState;
import baton.controller.command.JobChanges;
import baton.controller.command.JobRecordIndex;
import baton.controller.command.Occurrence;
import baton.controller.command.RepeatReservations;
import baton.controller.command.RequeueJob;
import baton.controller.command.ReservationChanges;
import baton.controller.command.SignalJob;
import baton.controller.command.StepCompleted;
import baton.controller.command.TellDbdAnew;
import baton.controller.command.TimePassed;
import baton.controller.command.UpdateNodes;
import baton.controller.model.Allocation;
import baton.controller.model.Association;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.model.Node;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeName;
import baton.controller.model.Parameter;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.Reservation;
import baton.controller.model.ReservationName;
import baton.controller.model.StepRequest;
import baton.controller.model.StepUsage;
import baton.controller.model.TresKind;
import baton.controller.model.accounting.AssociationId;
import baton.controller.model.accounting.DbdMessageId;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.model.job.LaunchState;
import baton.controller.rules.accounting.ClusterRecords;
import baton.controller.rules.accounting.JobRecords;
import baton.controller.scheduler.reservation.PartSearch;
import baton.protocol.error.SlurmError;
import baton.protocol.message.DbdJobComplete;
import baton.protocol.message.DbdJobStart;
import baton.protocol.message.DbdJobSuspend;
import baton.protocol.message.DbdNodeState;
import baton.protocol.message.DbdReservation;
import baton.protocol.message.DbdStepComplete;
import baton.protocol.message.DbdStepStart;
import baton.protocol.message.MessageType;
import baton.protocol.message.TresRecord;
import baton.protocol.net.frame.Message;
import baton.protocol.net.frame.PersistentMessage;
import baton.protocol.type.BitString;
import baton.protocol.type.JobId;
import baton.protocol.type.Longs;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** What slurmdbd is told of a cluster's life, in order. */
class DbdRecordsTest {
  private static final long DOWN = 1;

  private final Fixture cluster = Fixture.withNodes(2).accounted();
  private final Ledger ledger = new Ledger();

  @BeforeEach
  void withBackfill() {
    cluster.configure(config -> config.schedulerType("sched/backfill"));
    told();
  }

  private List<Message> told() {
    ledger.check(cluster.state());
    return ledger.told();
  }

  private List<MessageType> types() {
    return told().stream().map(Message::type).toList();
  }

  private JobId running() {
    JobId id = cluster.accepted(Fixture.batch());
    cluster.schedule();
    return id;
  }

  @Test
  void aJobsLife() {
    JobId id = running();
    cluster.end(id, 3 << 8);
    List<Message> all = told();
    assertEquals(
        List.of(
            MessageType.DBD_JOB_START,
            MessageType.DBD_JOB_START,
            MessageType.DBD_STEP_START,
            MessageType.DBD_STEP_COMPLETE,
            MessageType.DBD_JOB_COMPLETE),
        all.stream().map(Message::type).toList());
    DbdJobStart waiting = assertInstanceOf(DbdJobStart.class, all.get(0).body());
    assertNull(waiting.allocatedTres());
    assertEquals("1=1,2=100,4=1,5=1", waiting.requestedTres());
    DbdJobStart started = assertInstanceOf(DbdJobStart.class, all.get(1).body());
    assertEquals("1=1,2=100,3=18446744073709551614,4=1,5=1", started.allocatedTres());
    assertEquals("n1", started.nodeList());
    assertEquals("0", started.nodeIndexes());
    DbdJobComplete ended = assertInstanceOf(DbdJobComplete.class, all.get(4).body());
    assertEquals(3 << 8, ended.exitCode());
    assertEquals(NoVal.INFINITE, ended.requestUserId().value(), "nobody cancelled it");
  }

  @ParameterizedTest
  @CsvSource({"22.05, 1", "24.11, 0"})
  void aScriptThatNeverReportsEndsWithItsRun(String release, long nodesOfNextRecord) {
    cluster.configure(config -> config.release(release));
    JobId id = running();
    cluster.sendLaunch(id);
    cluster.apply(RequeueJob.builder().time(cluster.now()).caller(Fixture.ROOT).jobId(id).build());
    told();
    cluster.apply(
        EpilogCompleted.builder().time(cluster.now()).jobId(id).node(NodeName.of("n1")).build());

    List<Message> all = told();
    assertEquals(
        NoVal.NO_VAL, assertInstanceOf(DbdStepComplete.class, all.get(0).body()).exitCode());
    assertEquals(
        nodesOfNextRecord, assertInstanceOf(DbdJobStart.class, all.get(1).body()).allocatedNodes());
  }

  @ParameterizedTest
  @CsvSource({"23.11, 4", "24.05, 3"})
  void stepsBeyondMaxStepRecordsHaveNone(String release, long records) {
    Parameter most =
        Parameter.builder().name("AccountingStorageParameters").value("max_step_records=2").build();
    cluster.configure(
        config -> config.release(release).parameters(List.of(Fixture.SLURMDBD, most)));
    JobId id = running();
    StepRequest.Builder request =
        StepRequest.builder().userId(Fixture.ALICE.uid()).minNodes(1).maxNodes(1).taskCount(1);
    for (int step = 0; step < 3; step++) {
      cluster.apply(
          CreateStep.builder()
              .time(cluster.now())
              .caller(Fixture.ALICE)
              .jobId(id)
              .request(request.taskDistribution(2).build())
              .build());
      cluster.apply(StepCompleted.builder().time(cluster.now()).jobId(id).stepId(step).build());
    }
    cluster.end(id, 0);
    List<MessageType> types = types();
    assertEquals(records, Collections.frequency(types, MessageType.DBD_STEP_START));
    assertEquals(records, Collections.frequency(types, MessageType.DBD_STEP_COMPLETE));
  }

  @Test
  void aStepNamesWhoCancelledItFirst() {
    JobId id = running();
    StepRequest request =
        StepRequest.builder()
            .stepId(NoVal.NO_VAL)
            .userId(Fixture.ALICE.uid())
            .minNodes(1)
            .maxNodes(1)
            .taskCount(1)
            .taskDistribution(2)
            .build();
    cluster.apply(
        CreateStep.builder()
            .time(cluster.now())
            .caller(Fixture.ALICE)
            .jobId(id)
            .request(request)
            .build());
    SignalJob.Builder kill = SignalJob.builder().time(cluster.now()).jobId(id).stepId(0).signal(9);
    cluster.apply(kill.caller(Fixture.ROOT).build());
    cluster.apply(kill.caller(Fixture.ALICE).build());

    assertEquals(Fixture.ROOT.uid(), cluster.state().stepsOf(id).iterator().next().requesterUid());
  }

  @ParameterizedTest
  @CsvSource({
    "25.05, true, true",
    "25.05, false, true",
    "25.11, true, true",
    "25.11, false, false"
  })
  void aRequeueMayMarkTheEndedRunButKeepsItsEnd(String release, boolean byExitCode, boolean marks) {
    cluster.configure(config -> config.release(release));
    cluster.configure(config -> config.requeueExit(byExitCode ? Longs.of(3) : Longs.of()));
    JobId id = running();
    cluster.end(id, 3 << 8);
    if (!byExitCode) {
      Instant later = cluster.now().plusSeconds(60);
      cluster.apply(RequeueJob.builder().time(later).caller(Fixture.ROOT).jobId(id).build());
    }
    List<DbdJobComplete> ends =
        told().stream()
            .map(Message::body)
            .filter(DbdJobComplete.class::isInstance)
            .map(DbdJobComplete.class::cast)
            .toList();
    DbdJobComplete mark =
        ends.get(0).toBuilder().jobState(JobFlag.REQUEUE.bit()).allocatedTres(null).build();
    assertEquals(marks ? List.of(mark) : List.of(), ends.subList(1, ends.size()));
  }

  /** Before 24.11 slurmctld tells of new jobs every five seconds, and may have ended before. */
  @Test
  void jobsOfEveryPartOfAnImportGetTheRecordsThatTheyLack() {
    Job.Builder ended = imported(9).state(JobState.CANCELLED).endTime(cluster.now());
    List<Job> first =
        List.of(imported(7).build(), imported(8).databaseIndex(3).build(), ended.build());
    cluster.apply(ImportState.builder().time(cluster.now()).jobs(first).build());
    cluster.apply(
        ImportState.builder()
            .time(cluster.now())
            .part(1)
            .jobs(List.of(imported(10).build()))
            .nextJobId(JobId.of(90))
            .last(true)
            .build());
    assertEquals(
        List.of(JobId.of(7), JobId.of(9), JobId.of(10)),
        cluster.state().dbdMessages().values().stream()
            .map(one -> PersistentMessage.decode(one.message(), Release.V22_05).body())
            .filter(DbdJobStart.class::isInstance)
            .map(start -> ((DbdJobStart) start).jobId())
            .toList());
  }

  /** slurmctld tells of these steps when it launches them, and Baton when their job starts. */
  @Test
  void aJobThatAwaitsItsLaunchAtAnImportGetsItsSteps() {
    cluster.configure(config -> config.prologFlags(0x5));
    take(
        ImportState.builder(),
        on(7, "n1").stateFlags(JobFlag.CONFIGURING.bit()),
        on(8, "n2").launchState(LaunchState.ACCEPTED));
    assertEquals(
        List.of("7.extern", "7.batch"),
        queued(DbdStepStart.class).stream()
            .map(start -> start.stepId().jobId() + "." + start.name())
            .toList());
  }

  @Test
  void aStepWithoutMemoryRecordsZero() {
    Job.Builder job = on(7, "n1").stateFlags(JobFlag.CONFIGURING.bit());
    NodeAllocation share =
        job.build().allocation().get(0).nodes().get(0).toBuilder().memoryMiB(0).build();
    take(
        ImportState.builder(),
        job.allocation(List.of(Allocation.builder().nodes(List.of(share)).build())));
    assertEquals("1=1,2=0,4=1", queued(DbdStepStart.class).get(0).allocatedTres());
  }

  @Test
  void stepsOfAnImportedJobBeginWhenItsNodeHasBooted() {
    Node node = cluster.state().nodes().require(NodeName.of("n1"));
    take(
        ImportState.builder()
            .nodes(List.of(node.toBuilder().flags(NodeFlag.POWERING_UP.bit()).build())),
        on(7, "n1").stateFlags(JobFlag.CONFIGURING.bit() | JobFlag.POWER_UP_NODE.bit()));
    assertEquals(List.of(), queued(DbdStepStart.class));
  }

  /** What a slurmctld had queued dies with it; one that ends in good order saves that. */
  @ParameterizedTest
  @CsvSource({"true, 7 10", "false, ''"})
  void endsAreToldAgainAfterADeath(boolean died, String expected) {
    take(
        ImportState.builder().unsaved(died),
        on(7, "n1").state(JobState.FAILED).endTime(cluster.now()),
        on(8, "n1").state(JobState.CANCELLED).endTime(cluster.now()),
        on(9, "n2").launchState(LaunchState.ACCEPTED),
        imported(10).state(JobState.CANCELLED).endTime(cluster.now()));
    List<DbdJobComplete> ends = queued(DbdJobComplete.class);
    assertEquals(
        expected, String.join(" ", ends.stream().map(end -> end.jobId().toString()).toList()));
    ends.forEach(end -> assertNull(end.allocatedTres()));
  }

  /** A second DBD_ADD_RESV overwrites the nodes of the record that slurmctld has made. */
  @ParameterizedTest
  @CsvSource({"true, 2", "false, 0"})
  void importedReservationsAreToldOnlyAfterADeath(boolean died, int messages) {
    Reservation first =
        Reservation.builder()
            .name(ReservationName.of("first"))
            .id(1)
            .users("root")
            .nodes(List.of(NodeName.of("n1")))
            .start(cluster.now())
            .end(cluster.now().plusSeconds(600))
            .build();
    Reservation second = first.toBuilder().name(ReservationName.of("second")).id(2).build();
    cluster.apply(
        ImportState.builder()
            .time(cluster.now())
            .reservations(List.of(first))
            .reservationBatch(1)
            .build());
    take(
        ImportState.builder()
            .part(1)
            .reservations(List.of(second))
            .reservationBatch(2)
            .unsaved(died));
    assertEquals(2, cluster.state().reservations().size());
    assertEquals(messages, queued(DbdReservation.class).size());
  }

  private void take(ImportState.Builder part, Job.Builder... jobs) {
    cluster.apply(
        part.time(cluster.now())
            .jobs(Stream.of(jobs).map(Job.Builder::build).toList())
            .nextJobId(JobId.of(90))
            .last(true)
            .build());
  }

  private <T> List<T> queued(Class<T> kind) {
    return cluster.state().dbdMessages().values().stream()
        .map(one -> PersistentMessage.decode(one.message(), Release.V22_05).body())
        .filter(kind::isInstance)
        .map(kind::cast)
        .toList();
  }

  private Job.Builder on(int id, String node) {
    NodeAllocation share =
        NodeAllocation.builder()
            .node(NodeName.of(node))
            .cores(BitString.ofIndices(2, 0))
            .cpuCount(1)
            .memoryMiB(100)
            .taskCount(1)
            .build();
    return imported(id)
        .databaseIndex(id)
        .state(JobState.RUNNING)
        .batchHost(share.node())
        .startTime(cluster.now())
        .endTime(cluster.now().plusSeconds(600))
        .allocation(List.of(Allocation.builder().nodes(List.of(share)).build()));
  }

  /** slurmdbd was away, and answers the first run's start when the job waits for its second. */
  @Test
  void aRunDoesNotGetTheRecordOfTheRunBefore() {
    JobId id = running();
    long first = cluster.job(id).submitTime().getEpochSecond();
    cluster.pass(10);
    cluster.apply(RequeueJob.builder().time(cluster.now()).caller(Fixture.ROOT).jobId(id).build());
    cluster.apply(
        EpilogCompleted.builder().time(cluster.now()).jobId(id).node(NodeName.of("n1")).build());
    long second = cluster.job(id).submitTime().getEpochSecond();
    JobRecordIndex.Builder record = JobRecordIndex.builder().jobId(id);
    cluster.apply(
        DbdAnswered.builder()
            .time(cluster.now())
            .last(cluster.state().facts().lastDbdMessage())
            .records(
                List.of(
                    record.index(7).submitted(first).build(),
                    record.index(8).submitted(second).build()))
            .build());
    assertEquals(8, cluster.job(id).databaseIndex());
  }

  private Job.Builder imported(int id) {
    PartitionName main = PartitionName.of("main");
    return Job.builder()
        .id(JobId.of(id))
        .submitTime(cluster.now())
        .request(Fixture.batch().partitions(List.of(main)).build())
        .partition(main);
  }

  /** slurmctld does not know what a job has consumed that had no step. */
  @Test
  void whatAScriptConsumesIsNotTheJobs() {
    JobId id = running();
    cluster.sendLaunch(id);
    cluster.apply(
        BatchScriptCompleted.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .jobId(id)
            .node(cluster.job(id).batchHost())
            .usage(StepUsage.builder().consumedJoules(7).build())
            .build());
    List<Message> all = told();
    DbdJobComplete ended = assertInstanceOf(DbdJobComplete.class, all.getLast().body());
    assertEquals("1=1,2=100,3=18446744073709551614,4=1,5=1", ended.allocatedTres());
  }

  /** A record with the script's usage is not overwritten by one without. */
  @ParameterizedTest
  @CsvSource({"true", "false"})
  void theEndOfAScriptThatWasKilledIsToldOnce(boolean requeued) {
    JobId id = running();
    NodeName node = cluster.job(id).batchHost();
    cluster.sendLaunch(id);
    cluster.show(
        s -> s.with(cluster.job(id).toBuilder().launchState(LaunchState.ACCEPTED).build()));
    cluster.apply(
        requeued
            ? RequeueJob.builder().time(cluster.now()).caller(Fixture.ROOT).jobId(id).build()
            : SignalJob.builder().time(cluster.now()).caller(Fixture.ALICE).jobId(id).build());
    cluster.apply(
        BatchScriptCompleted.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .jobId(id)
            .node(node)
            .build());
    assertEquals(LaunchState.ENDED, cluster.job(id).launchState());
    cluster.setNode(node, DOWN);
    assertEquals(1, types().stream().filter(MessageType.DBD_STEP_COMPLETE::equals).count());
  }

  /** slurmd measures the use of GPUs only where slurmdbd knows these two. */
  @ParameterizedTest
  @CsvSource({"22.05, gpu", "24.11, gpu gpumem gpuutil"})
  void whatSlurmdbdIsAskedToCountOfGpus(String release, String expected) {
    Parameter gpus = Parameter.builder().name("AccountingStorageTRES").value("gres/gpu").build();
    cluster.configure(
        config -> config.release(release).parameters(List.of(Fixture.SLURMDBD, gpus)));
    assertEquals(
        List.of(expected.split(" ", -1)),
        ClusterRecords.missingTres(cluster.state()).stream().map(TresRecord::name).toList());
  }

  /** slurmctld 24.11 names the default with its directory, that of 26.05 without. */
  @ParameterizedTest
  @CsvSource({"24.11, /home/alice/slurm-%j.out", "26.05, slurm-%j.out"})
  void whereAJobWrites(String release, String expected) {
    cluster.configure(config -> config.release(release));
    cluster.accepted(Fixture.batch().workDir("/home/alice"));
    DbdJobStart waiting = assertInstanceOf(DbdJobStart.class, told().get(0).body());
    assertEquals(expected, waiting.standardOutput());
  }

  @Test
  void aJobThatStopsGoesOnForItsEnd() {
    JobId id = running();
    cluster.suspend(id);
    told();
    cluster.pass(30);
    cluster.apply(SignalJob.builder().time(cluster.now()).caller(Fixture.ALICE).jobId(id).build());
    List<Message> all = told();
    assertEquals(2, all.size());
    // slurmdbd takes the pause off the time between start and end
    assertEquals(
        assertInstanceOf(DbdJobComplete.class, all.get(1).body()).endTime(),
        assertInstanceOf(DbdJobSuspend.class, all.get(0).body()).suspendTime());
  }

  /** sacct showed 57 years of suspension, and no elapsed time, for steps that ended before it. */
  @Test
  void aPauseEndsBeforeTheStepsOfItsJob() {
    JobId id = running();
    cluster.sendLaunch(id);
    cluster.suspend(id);
    told();
    cluster.setNode(NodeName.of("n1"), DOWN);
    List<MessageType> types = types();
    assertEquals(
        List.of(MessageType.DBD_JOB_SUSPEND, MessageType.DBD_STEP_COMPLETE), types.subList(0, 2));
  }

  @Test
  void aPauseGoesOnInTheNextRecordOfAJobThatLosesANode() {
    JobId id = cluster.accepted(Fixture.batch().minNodes(2).minCpus(2).killOnNodeFail(false));
    cluster.schedule();
    cluster.sendLaunch(id);
    cluster.suspend(id);
    told();
    cluster.pass(5);
    cluster.setNode(NodeName.of("n2"), DOWN);
    assertEquals(
        List.of(
            MessageType.DBD_NODE_STATE,
            MessageType.DBD_JOB_SUSPEND,
            MessageType.DBD_JOB_COMPLETE,
            MessageType.DBD_JOB_START,
            MessageType.DBD_JOB_SUSPEND),
        types());
  }

  @Test
  void aJobThatLosesAllItsNodesAtOnceIsBookedWithAllOfThem() {
    JobId id = cluster.accepted(Fixture.batch().minNodes(2).minCpus(2).killOnNodeFail(false));
    cluster.schedule();
    cluster.sendLaunch(id);
    long started = cluster.now().getEpochSecond();
    cluster.pass(5);
    told();
    cluster.apply(
        UpdateNodes.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .nodes(List.of(NodeName.of("n2"), NodeName.of("n1")))
            .state(DOWN)
            .reason("rack")
            .build());
    List<String> ends =
        told().stream()
            .filter(one -> one.body() instanceof DbdJobComplete)
            .map(one -> (DbdJobComplete) one.body())
            .map(end -> end.nodeList() + " since " + end.startTime())
            .toList();
    assertEquals(List.of("n[1-2] since " + started), ends);
  }

  @Test
  void aThrottledTaskIsEligibleFromWhenItsTurnComes() {
    JobId array = cluster.accepted(Fixture.batch().arrayIndexes("0-2%1"));
    cluster.schedule();
    cluster.schedule();
    cluster.pass(20);
    cluster.end(runningTask(), 0);
    told();
    cluster.schedule();
    assertEquals(array, cluster.job(runningTask()).arrayJobId());
    assertEquals(cluster.now(), cluster.job(runningTask()).eligibleTime());
  }

  private JobId runningTask() {
    return cluster.state().jobs().values().stream()
        .filter(job -> job.state() == JobState.RUNNING)
        .findFirst()
        .orElseThrow()
        .id();
  }

  @Test
  void eachRunHasARecordOfItsOwn() {
    JobId id = running();
    cluster.sendLaunch(id);
    told();
    cluster.apply(RequeueJob.builder().time(cluster.now()).caller(Fixture.ROOT).jobId(id).build());
    assertEquals(List.of(MessageType.DBD_JOB_COMPLETE), types());
    cluster.pass(5);
    cluster.end(id, 9);
    assertEquals(List.of(MessageType.DBD_STEP_COMPLETE, MessageType.DBD_JOB_START), types());
  }

  /** As with slurmctld: two records, each with what the job had in its time. */
  @ParameterizedTest
  @EnumSource(names = {"V22_05", "V24_11", "V26_05"})
  void aJobHasARecordOfEachSize(Release release) {
    cluster.configure(config -> config.release(release.label()));
    JobId id = cluster.accepted(Fixture.batch().minNodes(2).minCpus(2));
    cluster.schedule();
    told();
    cluster.apply(
        DbdAnswered.builder()
            .time(cluster.now())
            .last(cluster.state().facts().lastDbdMessage())
            .records(List.of(JobRecordIndex.builder().jobId(id).index(7).build()))
            .build());
    cluster.pass(8);
    cluster.update(id, JobChanges.builder().minNodes(1));
    List<Message> all = told();
    DbdJobComplete two = assertInstanceOf(DbdJobComplete.class, all.get(0).body());
    assertEquals(7, two.databaseIndex());
    assertEquals(JobFlag.RESIZING.bit(), two.jobState());
    assertEquals("n[1-2]", two.nodeList());
    DbdJobStart one = assertInstanceOf(DbdJobStart.class, all.get(1).body());
    assertEquals(JobState.RUNNING.value() | JobFlag.RESIZING.bit(), one.jobState());
    assertEquals(cluster.now().getEpochSecond(), one.eligibleTime());
    assertEquals("n1", one.nodeList());
    assertEquals(release == Release.V22_05, one.databaseIndex() == 0);
    assertNotEquals(cluster.job(id).sluid().value(), one.databaseIndex());
    cluster.pass(2);
    cluster.update(id, JobChanges.builder().comment("still the second"));
    cluster.end(id, 0);
    List<Message> rest = told();
    DbdJobComplete end = assertInstanceOf(DbdJobComplete.class, rest.getLast().body());
    assertEquals(one.databaseIndex(), end.databaseIndex());
    assertEquals(one.eligibleTime(), end.submitTime());
  }

  @Test
  void aNodeIsLostWhenNobodyIsLeftOnIt() {
    JobId id = running();
    told();
    NodeName node = cluster.job(id).batchHost();
    cluster.setNode(node, NodeFlag.DRAIN.bit());
    assertEquals(List.of(), types());
    cluster.end(id, 0);
    List<Message> all = told();
    DbdNodeState lost = assertInstanceOf(DbdNodeState.class, all.getLast().body());
    assertEquals("by hand", lost.reason());
    cluster.setNode(node, NodeFlag.RESUME.bit());
    assertEquals(List.of(MessageType.DBD_NODE_STATE), types());
  }

  private DbdReservation reserve(boolean create, ReservationChanges.Builder changes) {
    cluster.pass(4);
    cluster.reserve(changes.name("rv").build(), create);
    return reservationTold();
  }

  private DbdReservation reservationTold() {
    List<Message> all = told();
    assertEquals(1, all.size());
    return assertInstanceOf(DbdReservation.class, all.get(0).body());
  }

  private long now() {
    return cluster.now().getEpochSecond();
  }

  @ParameterizedTest
  @CsvSource({"24.11, 120, false", "25.05, 120, true", "25.05, 45, false"})
  void aForcedStartMayBeLongAgoButCountsFromNow(String release, long minutes, boolean made) {
    cluster.configure(config -> config.release(release));
    told();
    Instant start = cluster.now().minus(Duration.ofHours(1));
    ReservationChanges.Builder wish =
        ReservationChanges.builder().name("rv").users("root").nodes("n1").durationMinutes(minutes);
    wish.start(start).flags(ReservationFlag.DAILY.bit() | ReservationFlag.FORCE_START.bit());
    Reply reply = cluster.apply(Fixture.creation(cluster.now(), wish.build())).reply();
    if (made) {
      DbdReservation record = reservationTold();
      assertEquals(start.getEpochSecond(), record.startTime());
      assertEquals(now(), record.forceStartTime());
    } else {
      assertEquals(Reply.rejected(SlurmError.ESLURM_INVALID_TIME_VALUE), reply);
    }
  }

  /** As slurmctld tells it: other nodes begin a record, another end does not. */
  @Test
  void aReservationHasARecordOfAllThatItWas() {
    ReservationChanges.Builder one =
        ReservationChanges.builder().users("root").nodes("n1").durationMinutes(30);
    DbdReservation first = reserve(true, one.start(cluster.now().plusSeconds(4)));
    long begun = first.startTime();
    assertEquals(now(), begun);
    DbdReservation second = reserve(false, ReservationChanges.builder().nodes("n[1-2]"));
    assertEquals(now(), second.startTime());
    assertEquals(begun, second.previousStartTime());
    begun = second.startTime();
    DbdReservation longer = reserve(false, ReservationChanges.builder().durationMinutes(40));
    assertEquals(begun, longer.startTime());
    cluster.pass(4);
    cluster.apply(
        DeleteReservation.builder().time(cluster.now()).caller(Fixture.ROOT).name("rv").build());
    DbdReservation over = reservationTold();
    assertEquals(begun, over.startTime());
    assertEquals(now(), over.endTime());
    assertEquals(now(), over.previousStartTime(), "slurmdbd forgets what began after this");
  }

  /**
   * slurmdbd would end the old record at the new start, and count the nodes as reserved all day.
   */
  @Test
  void eachTimeOfARepeatingReservationHasItsOwnRecord() {
    ReservationChanges.Builder daily =
        ReservationChanges.builder().users("root").nodes("n1").durationMinutes(30);
    reserve(true, daily.flags(ReservationFlag.DAILY.bit()).start(cluster.now().plusSeconds(4)));
    Instant next = cluster.now().plus(Duration.ofDays(1));
    cluster.pass(1800);
    Occurrence again =
        Occurrence.builder().reservationId(1).start(next).end(next.plusSeconds(1800)).build();
    cluster.apply(
        RepeatReservations.builder().time(cluster.now()).occurrences(List.of(again)).build());
    assertEquals(List.of(MessageType.DBD_ADD_RESV), types());
  }

  @ParameterizedTest
  @CsvSource({"22.05, 0", "24.11, 0", "26.05, 1"})
  void onlyTheLatestReleaseRecordsCoresThatLeaveALostNode(String release, long records) {
    cluster.configure(config -> config.release(release));
    ReservationChanges.Builder cores =
        ReservationChanges.builder().users("root").coreCount(1).durationMinutes(30);
    cores.start(cluster.now());
    cores.parts(PartSearch.of(cluster.state(), cores.build(), Longs.of(1), cluster.now()).parts());
    assertEquals("n1", reserve(true, cores).nodeList());
    cluster.apply(
        UpdateNodes.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .nodes(List.of(NodeName.of("n1")))
            .state(DOWN)
            .reason("broken")
            .build());
    cluster.schedule();

    Reservation moved = cluster.state().reservations().values().iterator().next();
    assertEquals(List.of(NodeName.of("n2")), moved.nodes());
    assertEquals(
        records, told().stream().filter(one -> one.body() instanceof DbdReservation).count());
  }

  @ParameterizedTest
  @CsvSource({"25.05, true, 0", "25.11, false, 0", "25.11, true, 1"})
  void from2511ReplaceDownRecordsTheNewNode(String release, boolean replaces, long records) {
    cluster.configure(config -> config.release(release));
    ReservationChanges.Builder one =
        ReservationChanges.builder().users("root").nodeCount(1).durationMinutes(30);
    one.start(cluster.now()).flags(replaces ? ReservationFlag.REPLACE_DOWN.bit() : 0);
    assertEquals("n1", reserve(true, one).nodeList());
    cluster.setNode(NodeName.of("n1"), DOWN);
    cluster.schedule();

    Reservation moved = cluster.state().reservations().values().iterator().next();
    assertEquals(List.of(NodeName.of("n2")), moved.nodes());
    assertEquals(
        records, told().stream().filter(sent -> sent.body() instanceof DbdReservation).count());
  }

  @Test
  void aNewNodeListBeginsANewReservationRecord() {
    ReservationChanges.Builder one =
        ReservationChanges.builder().users("root").nodes("n1").durationMinutes(30);
    long begun = reserve(true, one.start(cluster.now().plusSeconds(4))).startTime();
    cluster.pass(4);
    cluster.apply(TellDbdAnew.builder().time(cluster.now()).reservations(true).build());
    DbdReservation second = reservationTold();
    assertEquals(now(), second.startTime());
    assertEquals(begun, second.previousStartTime());
    DbdReservation longer = reserve(false, ReservationChanges.builder().durationMinutes(40));
    assertEquals(second.startTime(), longer.startTime());
  }

  @Test
  void theRecordOfATimeThatIsSkippedEnds() {
    ReservationChanges.Builder daily =
        ReservationChanges.builder().users("root").nodes("n1").durationMinutes(30);
    reserve(true, daily.flags(ReservationFlag.DAILY.bit()).start(cluster.now().plusSeconds(4)));
    cluster.show(state ->
        state.with(
            state.reservations().values().iterator().next().toBuilder().skipped(true).build()));
    Instant next = cluster.now().plus(Duration.ofDays(1));
    Occurrence again =
        Occurrence.builder().reservationId(1).start(next).end(next.plusSeconds(1800)).build();
    cluster.apply(
        RepeatReservations.builder().time(cluster.now()).occurrences(List.of(again)).build());
    assertEquals(List.of(MessageType.DBD_REMOVE_RESV, MessageType.DBD_ADD_RESV), types());
  }

  @Test
  void aClusterThatSlurmdbdDoesNotKnowIsToldWhole() {
    running();
    cluster.setNode(NodeName.of("n2"), DOWN);
    told();
    cluster.apply(TellDbdAnew.builder().time(cluster.now()).jobs(true).build());
    assertEquals(List.of(MessageType.DBD_NODE_STATE, MessageType.DBD_JOB_START), types());
  }

  @Test
  void aJobThatRanBeforeAccountingIsBookedToItsUser() {
    running();
    Association own =
        Association.builder()
            .id(AssociationId.of(4))
            .account("physics")
            .user("alice")
            .userId(Fixture.batch().build().userId())
            .isDefault(true)
            .build();
    cluster.apply(
        AccountingChanged.builder().time(cluster.now()).associations(List.of(own)).build());
    told();

    cluster.apply(TellDbdAnew.builder().time(cluster.now()).jobs(true).build());

    assertEquals(4, assertInstanceOf(DbdJobStart.class, told().get(0).body()).associationId());
  }

  @Test
  void whereThereIsNoRoomStepsGoFirst() {
    List<Parameter> parameters = new ArrayList<>(cluster.state().config().parameters());
    parameters.add(Parameter.builder().name("MaxDBDMsgs").value("10000").build());
    cluster.configure(config -> config.parameters(parameters).maxJobCount(50_000));
    running();
    DbdMessageId first = cluster.state().facts().lastDbdMessage();
    long before = cluster.state().dbdMessages().size();
    while (cluster.state().facts().dbdMessagesDropped() == 0) {
      cluster.accepted(Fixture.batch().minCpus(3));
    }
    assertEquals(1, cluster.state().facts().dbdMessagesDropped());
    assertTrue(cluster.state().dbdMessages().get(first).isEmpty(), "the step's start");
    assertEquals(10_000, cluster.state().dbdMessages().size());
    assertTrue(before < 10);
  }

  @Test
  void nobodyIsToldWithoutAccounting() {
    Fixture other = Fixture.withNodes(1);
    other.accepted(Fixture.batch());
    assertTrue(other.state().dbdMessages().isEmpty());
  }

  /** sreport's utilisation of billing was far above 100 percent: its total was that of CPUs. */
  @Test
  void nodesAndTheClusterAreBilledByWeights() {
    TresKind billing = TresKind.builder().id(5).type("billing").build();
    cluster.apply(AccountingChanged.builder().time(cluster.now()).tres(List.of(billing)).build());
    Partition plain = cluster.state().config().partitions().get(0);
    Partition weighted =
        plain.toBuilder()
            .billingWeights("CPU=10,Node=100")
            .members(List.of(NodeName.of("n1")))
            .build();
    cluster.show(state -> state.with(weighted));
    assertEquals("5=44", ClusterRecords.cluster(cluster.state(), cluster.now()).tres());
    cluster.setNode(NodeName.of("n1"), DOWN);
    DbdNodeState lost = assertInstanceOf(DbdNodeState.class, told().get(0).body());
    assertEquals("1=4,2=1000,5=40", lost.tres());
  }

  /** sacct of 26.05 shows it. */
  @Test
  void aRecordSaysWhetherItsJobIsExclusive() {
    JobId id = cluster.accepted(Fixture.batch().shareMode(0));
    assertEquals(1, JobRecords.start(cluster.state(), cluster.job(id)).exclusive());
  }

  /** sreport counts time under a maintenance as planned, and other time as down. */
  @Test
  void aLostNodeBeginsAnotherEventWhenItsMaintenanceBeginsAndEnds() {
    cluster.setNode(NodeName.of("n1"), DOWN);
    told();
    cluster.createReservation(
        ReservationChanges.builder()
            .name("upkeep")
            .users("root")
            .nodes("n[1-2]")
            .flags(ReservationFlag.MAINTENANCE.bit())
            .start(cluster.now().plusSeconds(5))
            .durationMinutes(1)
            .build());
    assertEquals(List.of(), maintenanceTold());
    cluster.pass(5);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
    assertEquals(List.of(true), maintenanceTold());
    cluster.pass(61);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
    assertEquals(List.of(false), maintenanceTold());
  }

  private List<Boolean> maintenanceTold() {
    return told().stream()
        .map(Message::body)
        .filter(DbdNodeState.class::isInstance)
        .map(event -> (((DbdNodeState) event).state() & NodeFlag.MAINTENANCE.bit()) != 0)
        .toList();
  }

  /** It was booked under the other one for its whole run. */
  @Test
  void aRunIsNotToldAgainWhenItsReservationEnds() {
    for (int minutes : List.of(1, 60)) {
      cluster.createReservation(
          ReservationChanges.builder()
              .name("r" + minutes)
              .users("2001")
              .nodes(minutes == 1 ? "n1" : "n2")
              .start(cluster.now())
              .durationMinutes(minutes)
              .build());
    }
    JobId id = cluster.accepted(Fixture.batch().reservation("r1,r60"));
    cluster.schedule();
    told();
    cluster.pass(61);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
    assertEquals("r60", cluster.job(id).request().reservation());
    assertEquals(List.of(MessageType.DBD_REMOVE_RESV), types());
  }

  @Test
  void aRunThatOutlastsItsFlexibleReservationIsNotToldAgain() {
    ReservationChanges.Builder flexible =
        ReservationChanges.builder().name("r").users("2001").nodes("n1").start(cluster.now());
    cluster.createReservation(
        flexible.durationMinutes(1).flags(ReservationFlag.FLEXIBLE.bit()).build());
    JobId id = cluster.accepted(Fixture.batch().reservation("r"));
    cluster.schedule();
    told();
    cluster.pass(61);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
    assertEquals(JobState.RUNNING, cluster.job(id).state());
    assertEquals(List.of(MessageType.DBD_REMOVE_RESV), types());
  }

  @Test
  void aReservationThatIsRemovedLateKeepsItsEnd() {
    Instant end = cluster.now().plusSeconds(60);
    ReservationChanges.Builder brief =
        ReservationChanges.builder().name("r").users("2001").nodes("n1").start(cluster.now());
    cluster.createReservation(brief.durationMinutes(1).build());
    told();
    cluster.pass(90);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
    DbdReservation over = assertInstanceOf(DbdReservation.class, told().get(0).body());
    assertEquals(end.getEpochSecond(), over.previousStartTime());
  }

  @Test
  void untrackedLicensesBeginNoReservationRecord() {
    Parameter licenses = Parameter.builder().name("Licenses").value("matlab:2").build();
    cluster.configure(config -> config.parameters(List.of(Fixture.SLURMDBD, licenses)));
    told();
    DbdReservation first =
        reserve(true, ReservationChanges.builder().users("root").nodes("n1").durationMinutes(30));
    DbdReservation second =
        reserve(false, ReservationChanges.builder().licenses("matlab").durationMinutes(40));
    assertEquals(first.startTime(), second.startTime());
  }

  @ParameterizedTest
  @CsvSource({"22.05, 'short,main'", "24.11, 'main,short'"})
  void aPendingJobIsRecordedWithItsPartitionsAsWritten(String release, String recorded) {
    Partition main = cluster.state().config().partitions().get(0);
    Partition urgent =
        Partition.builder()
            .name(PartitionName.of("short"))
            .members(main.members())
            .priorityTier(2)
            .build();
    cluster.configure(config -> config.release(release).partitions(List.of(main, urgent)));
    told();
    JobId id =
        cluster.accepted(
            Fixture.batch()
                .beginTime(cluster.now().plusSeconds(3600))
                .partitions(List.of(main.name(), urgent.name())));
    cluster.schedule();
    assertEquals(List.of(urgent.name(), main.name()), cluster.job(id).request().partitions());
    assertEquals(
        List.of(recorded),
        told().stream().map(one -> ((DbdJobStart) one.body()).partition()).distinct().toList());
  }
}
