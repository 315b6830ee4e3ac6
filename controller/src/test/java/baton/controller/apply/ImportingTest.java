package baton.controller.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.change.Reply;
import baton.controller.command.ChangeOwnership;
import baton.controller.command.Configure;
import baton.controller.command.ImportState;
import baton.controller.command.JobChanges;
import baton.controller.command.ScriptEnded;
import baton.controller.command.TimePassed;
import baton.controller.model.Allocation;
import baton.controller.model.BlobId;
import baton.controller.model.ClusterFacts;
import baton.controller.model.Effect;
import baton.controller.model.EffectKind;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.Node;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.Ownership;
import baton.controller.model.Parameter;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.Reservation;
import baton.controller.model.ReservationName;
import baton.controller.model.SavedFile;
import baton.controller.model.Step;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.flag.RequestFlag;
import baton.controller.model.job.LaunchState;
import baton.controller.model.job.Nice;
import baton.protocol.error.SlurmError;
import baton.protocol.type.BitString;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.time.Instant;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What slurmctld had saved comes in parts, and the cluster is owned with the last one. */
class ImportingTest {
  private static final PartitionName MAIN = PartitionName.of("main");

  private final Fixture cluster = Fixture.withNodes(2);

  private Reply take(int number, ImportState.Builder part) {
    return cluster.apply(part.time(cluster.now()).part(number).build()).reply();
  }

  private static Job.Builder waiting(int id) {
    return Job.builder()
        .id(JobId.of(id))
        .submitTime(Instant.EPOCH)
        .request(Fixture.batch().partitions(List.of(MAIN)).build())
        .partition(MAIN)
        .priority(1000)
        .dependencySatisfied(true);
  }

  private static ImportState.Builder jobs(Job.Builder... jobs) {
    return ImportState.builder().jobs(List.of(jobs).stream().map(Job.Builder::build).toList());
  }

  private static ImportState.Builder last() {
    return ImportState.builder().last(true).nextJobId(JobId.of(90));
  }

  private ClusterFacts facts() {
    return cluster.state().facts();
  }

  @Test
  void untilTheLastPartNothingElseIsCarriedOut() {
    assertEquals(Reply.ACCEPTED, take(0, jobs(waiting(7))));
    assertEquals(Ownership.IMPORTING, facts().ownership());
    assertEquals(
        Reply.rejected(SlurmError.ESLURM_IN_STANDBY_MODE), cluster.submit(Fixture.batch().build()));
    assertEquals(
        Reply.rejected(SlurmError.ESLURM_IN_STANDBY_MODE),
        cluster.apply(TimePassed.builder().time(cluster.now()).build()).reply());
    assertEquals(Reply.ACCEPTED, take(1, last()));
    assertEquals(Ownership.ACTIVE, facts().ownership());
    assertEquals(JobId.of(90), cluster.accepted(Fixture.batch()));
  }

  @Test
  void aNewJobRanksBelowThoseThatWereImported() {
    take(0, jobs(waiting(7).priority(5000), waiting(8).priority(4000), waiting(9).priority(0)));
    take(1, last());
    assertEquals(3999, cluster.job(cluster.accepted(Fixture.batch())).priority());
  }

  /** The last case is a job that a nice value has released: its priority began at 0. */
  @ParameterizedTest
  @CsvSource({"4000, 5000, 8999", "9100, -100, 8999", "100, -100, 9000"})
  void anImportedNiceValueDoesNotMoveNewJobs(long priority, long nice, long expected) {
    Job.Builder moved = waiting(8).priority(priority);
    moved.request(moved.request().toBuilder().nice(Nice.OFFSET + nice).build());
    take(0, jobs(waiting(7).priority(9001), moved));
    take(1, last());
    assertEquals(expected, cluster.job(cluster.accepted(Fixture.batch())).priority());
  }

  /** slurmctld gives only ten such tasks records of their own, ahead of their turn. */
  @Test
  void tasksWhoseLikesEndedBeforeAreJudgedOneByOne() {
    JobId first = JobId.of(7);
    JobId second = JobId.of(9);
    BitSet both = new BitSet();
    both.set(0, 2);
    Job.Builder tasks = waiting(9).arrayJobId(second).arrayPendingTasks(BitString.of(2, both));
    tasks.request(tasks.build().request().toBuilder().dependency("aftercorr:7_*").build());
    take(
        0,
        jobs(
            ended(8, JobState.COMPLETE).arrayJobId(first).arrayTaskId(0),
            ended(7, JobState.FAILED).arrayJobId(first).arrayTaskId(1).exitCode(1 << 8),
            tasks.dependencySatisfied(false)));
    take(1, last());
    Map<Long, JobReason> reasons = new TreeMap<>();
    cluster.state().jobs().values().stream()
        .filter(job -> job.arrayJobId().equals(second))
        .forEach(job -> reasons.put(job.arrayTaskId(), job.reason()));
    assertEquals(Map.of(0L, JobReason.NONE, 1L, JobReason.DEPENDENCY_NEVER_SATISFIED), reasons);
  }

  private Job.Builder ended(int id, JobState state) {
    return waiting(id).state(state).startTime(cluster.now()).endTime(cluster.now());
  }

  /** slurmctld saves what was typed, and adds the CPUs before each start. */
  @Test
  void aWaitingJobGetsTheCpusThatItsMemoryNeeds() {
    cluster.configure(config -> config.maxMemoryMiB(200).maxMemoryPerCpu(true));
    JobRequest typed =
        waiting(7).build().request().toBuilder()
            .bitFlags(RequestFlag.MEMORY_GIVEN.bit())
            .memoryMiB(600)
            .memoryPerCpu(true)
            .build();
    take(0, jobs(waiting(7).request(typed)));
    take(1, last());
    cluster.register(NodeName.of("n1"));
    cluster.schedule();
    Job started = cluster.job(JobId.of(7));
    assertEquals(3, started.allocation().get(0).nodes().get(0).cpuCount());
    assertEquals(200, started.request().memoryMiB());
  }

  @Test
  void aPartThatIsNotTheNextIsRefusedAndTheFirstBeginsAnew() {
    take(0, jobs(waiting(7)));
    assertInstanceOf(Reply.Rejected.class, take(2, jobs(waiting(9))));
    assertInstanceOf(Reply.Rejected.class, take(2, last()));
    take(0, jobs(waiting(8)));
    take(1, last());
    assertEquals(List.of(JobId.of(8)), List.copyOf(cluster.state().jobs().keys()));
  }

  @Test
  void aConfigurationInBetweenVoidsWhatCameBefore() {
    take(0, jobs(waiting(7)));
    cluster.apply(
        Configure.builder().time(cluster.now()).config(Fixture.config(1)).start(true).build());
    assertInstanceOf(Reply.Rejected.class, take(1, last()));
    assertEquals(Reply.ACCEPTED, take(0, jobs(waiting(7))));
  }

  @Test
  void aClusterThatHasJobsTakesNone() {
    cluster.accepted(Fixture.batch());
    Reply.Rejected refusal = assertInstanceOf(Reply.Rejected.class, take(0, last()));
    assertTrue(refusal.text().contains("1 jobs"), refusal.text());
    assertEquals(1, cluster.state().jobs().size());
  }

  /** Its script was not launched: PrologSlurmctld was still running, or a node booting. */
  @Test
  void aJobThatWasBeingConfiguredIsLaunched() {
    NodeAllocation share =
        NodeAllocation.builder()
            .node(NodeName.of("n1"))
            .cores(BitString.ofIndices(4, 0))
            .cpuCount(1)
            .build();
    Job.Builder configuring =
        waiting(7)
            .state(JobState.RUNNING)
            .stateFlags(JobFlag.CONFIGURING.bit())
            .batchHost(NodeName.of("n1"))
            .startTime(cluster.now())
            .endTime(cluster.now().plusSeconds(600))
            .allocation(List.of(Allocation.builder().nodes(List.of(share)).build()));
    take(0, jobs(configuring));
    take(1, last());
    assertEquals(0, cluster.job(JobId.of(7)).stateFlags());
    assertEquals(LaunchState.OWED, cluster.job(JobId.of(7)).launchState());
  }

  /** slurmctld wakes nodes seconds after it has given them to a job. */
  @Test
  void nodesThatSlurmctldHadNotWokenYetAreWoken() {
    Parameter resume = Parameter.builder().name("ResumeProgram").value("/bin/true").build();
    Parameter suspend = Parameter.builder().name("SuspendProgram").value("/bin/true").build();
    Parameter time = Parameter.builder().name("SuspendTime").value("60").build();
    cluster.configure(config -> config.parameters(List.of(resume, suspend, time)));
    cluster.show(state ->
        state.with(
            state.nodes().require(NodeName.of("n1")).toBuilder()
                .flags(NodeFlag.POWERED_DOWN.bit())
                .build()));
    take(
        0,
        jobs(running(7, "n1").stateFlags(JobFlag.CONFIGURING.bit() | JobFlag.POWER_UP_NODE.bit())));
    take(1, last());
    assertEquals(
        List.of("n1"),
        cluster.state().effects().values().stream()
            .filter(effect -> effect.kind() == EffectKind.RUN_POWER_PROGRAM)
            .flatMap(effect -> effect.arguments().stream())
            .toList());
  }

  /** slurmctld has subtracted the change of an unlimited job's EndTime from UNLIMITED. */
  @Test
  void aNewLimitReplacesAnOverflowedOne() {
    long overflowed = NoVal.INFINITE - 365 * 24 * 60 + 100;
    take(0, jobs(running(7, "n1").timeLimitMinutes(overflowed)));
    take(1, last());
    JobId job = JobId.of(7);
    cluster.update(Fixture.ROOT, job, JobChanges.builder().timeLimitMinutes(overflowed + 5));
    assertEquals(cluster.now().plusSeconds(6300), cluster.job(job).endTime());
    cluster.update(Fixture.ROOT, job, JobChanges.builder().timeLimitMinutes(30));
    assertEquals(cluster.now().plusSeconds(1800), cluster.job(job).endTime());
  }

  @Test
  void anOverflowedLimitLetsNoOwnerExtendAJob() {
    take(0, jobs(running(7, "n1").timeLimitMinutes(NoVal.INFINITE - 365 * 24 * 60 + 100)));
    take(1, last());
    JobId job = JobId.of(7);
    assertEquals(
        Reply.rejected(SlurmError.ESLURM_ACCESS_DENIED),
        cluster.update(Fixture.ALICE, job, JobChanges.builder().timeLimitMinutes(1000)));
    assertEquals(
        Reply.ACCEPTED,
        cluster.update(Fixture.ALICE, job, JobChanges.builder().timeLimitMinutes(30)));
  }

  private Job.Builder running(int id, String node) {
    return waiting(id)
        .state(JobState.RUNNING)
        .batchHost(NodeName.of(node))
        .startTime(cluster.now())
        .endTime(cluster.now().plusSeconds(6000))
        .allocation(List.of(on(node)));
  }

  /** slurmctld may have been dead for longer than InactiveLimit. */
  @Test
  void clientsHaveTimeToBeHeard() {
    cluster.configure(config -> config.inactiveLimitSeconds(30));
    JobRequest allocation =
        waiting(7).build().request().toBuilder().batch(false).otherPort(5000).build();
    take(
        0, jobs(running(7, "n1").request(allocation).clientSeen(cluster.now().minusSeconds(1000))));
    take(1, last());
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
    assertEquals(JobState.RUNNING, cluster.job(JobId.of(7)).state());
  }

  /** slurmctld had begun it, and was told to end before it told the salloc that waits. */
  @Test
  void clientsHearOfAllocationsThatSlurmctldGaveOutLast() {
    JobRequest allocation =
        waiting(7).build().request().toBuilder()
            .batch(false)
            .responseHost("login")
            .responsePort(5000)
            .build();
    Job.Builder old = running(8, "n2").startTime(cluster.now().minusSeconds(100));
    take(0, jobs(running(7, "n1").request(allocation), old.request(allocation)));
    take(1, last());
    List<Effect> owed = List.copyOf(cluster.state().effects().values());
    assertEquals(1, owed.size(), owed::toString);
    assertEquals(EffectKind.GRANT_ALLOCATION, owed.get(0).kind());
    assertEquals(JobId.of(7), owed.get(0).jobId());
  }

  /** 26.05 ends PrologSlurmctld with itself, and can send nothing any more. */
  @Test
  void prologsThatWereOrderedLastAreOrderedAgain() {
    Parameter program = Parameter.builder().name("PrologSlurmctld").value("/bin/true").build();
    cluster.configure(config -> config.prologFlags(0x1).parameters(List.of(program)));
    Job.Builder last = inProlog(7, "n1", 2);
    take(0, jobs(last, inProlog(8, "n2", 100)));
    take(1, last());
    List<Effect> owed = List.copyOf(cluster.state().effects().values());
    assertEquals(1, owed.size());
    assertEquals(EffectKind.LAUNCH_PROLOG, owed.get(0).kind());
    assertEquals(JobId.of(7), owed.get(0).jobId());
  }

  private Job.Builder inProlog(int id, String node, long seconds) {
    return running(id, node)
        .launchState(LaunchState.ACCEPTED)
        .reason(JobReason.PROLOG)
        .prologNodes(List.of(NodeName.of(node)))
        .launchTime(cluster.now().minusSeconds(seconds));
  }

  /** slurmctld has saved its last word while the prologs ran. */
  @Test
  void aScriptThatIsKnownToBeUnsentIsSent() {
    cluster.configure(config -> config.prologFlags(0x21));
    take(0, jobs(running(7, "n1").launchState(LaunchState.OWED).reason(JobReason.PROLOG)));
    take(1, last());
    assertEquals(LaunchState.OWED, cluster.job(JobId.of(7)).launchState());
    Effect owed = cluster.state().effects().values().iterator().next();
    assertEquals(EffectKind.LAUNCH_BATCH, owed.kind());
  }

  /** slurmctld was killed, and may have sent the script after it had saved that. */
  @Test
  void aScriptThatWaitedForPrologsIsLookedFor() {
    cluster.configure(config -> config.prologFlags(0x21));
    Job.Builder prolog =
        running(7, "n1").launchState(LaunchState.ACCEPTED).reason(JobReason.PROLOG);
    take(0, jobs(prolog, running(8, "n2").launchState(LaunchState.ACCEPTED)));
    take(1, last());
    assertEquals(LaunchState.SENDING, cluster.job(JobId.of(7)).launchState());
    assertEquals(LaunchState.ACCEPTED, cluster.job(JobId.of(8)).launchState());
    Effect owed = cluster.state().effects().values().iterator().next();
    assertEquals(EffectKind.LAUNCH_BATCH, owed.kind());
    assertEquals(JobId.of(7), owed.jobId());
  }

  /** In an earlier part the other job may only not be known yet. */
  @Test
  void whoWaitsForAJobOfALaterPartGoesOnWaiting() {
    Job.Builder dependent = waiting(7).dependencySatisfied(false).reason(JobReason.DEPENDENCY);
    dependent.request(
        dependent.build().request().toBuilder().dependency("afterok:8(unfulfilled)").build());
    Job.Builder hopeful = waiting(6).dependencySatisfied(false).reason(JobReason.DEPENDENCY);
    hopeful.request(
        hopeful.build().request().toBuilder().dependency("afterany:3(unfulfilled)").build());
    take(0, jobs(hopeful, dependent));
    take(1, jobs(waiting(8)));
    take(2, last());
    assertEquals(JobReason.DEPENDENCY, cluster.job(JobId.of(7)).reason());
    // 3 had ended, and slurmctld had forgotten it
    assertNull(cluster.job(JobId.of(6)).request().dependency());
  }

  /** The task that keeps the array's id has ended, and others run that come later. */
  @Test
  void whoWaitsForAnArrayOfWhichAPartCameAheadGoesOnWaiting() {
    cluster.apply(
        ChangeOwnership.builder().time(cluster.now()).ownership(Ownership.HANDED_BACK).build());
    cluster.apply(
        ChangeOwnership.builder().time(cluster.now()).ownership(Ownership.STANDBY).build());
    Job.Builder ended = task(7, 1).state(JobState.COMPLETE).endTime(cluster.now());
    Job.Builder dependent = waiting(8).dependencySatisfied(false).reason(JobReason.DEPENDENCY);
    dependent.request(
        dependent.build().request().toBuilder().dependency("afterany:7_*(unfulfilled)").build());
    take(0, jobs(ended, dependent).ahead(true));
    take(1, jobs(task(9, 0)).ahead(true));
    take(2, last());
    assertEquals("afterany:7_*(unfulfilled)", cluster.job(JobId.of(8)).request().dependency());
  }

  private Job.Builder task(int id, int task) {
    return running(id, "n1").arrayJobId(JobId.of(7)).arrayTaskId(task);
  }

  /**
   * No such job is accepted, but slurmctld had some: they must not start without what they need.
   */
  @Test
  void whoAsksForWhatIsNotCountedHereWaits() {
    Parameter lua = Parameter.builder().name("BurstBufferType").value("burst_buffer/lua").build();
    cluster.configure(config -> config.parameters(List.of(lua)));
    take(
        0,
        jobs(
            asking(6, request -> request.reservation("course")),
            asking(7, request -> request.licenses("matlab:2")),
            asking(8, request -> request.burstBuffer("#BB")),
            waiting(9)));
    take(1, last());
    cluster.schedule();
    assertEquals(
        List.of(
            JobReason.RESERVATION,
            JobReason.LICENSES,
            JobReason.BURST_BUFFER_RESOURCES,
            JobReason.NONE),
        cluster.state().jobs().values().stream().map(Job::reason).toList());
    assertEquals(JobState.RUNNING, cluster.job(JobId.of(9)).state());
  }

  @Test
  void aBurstBufferIsIgnoredWhereTheSiteHasNone() {
    take(0, jobs(asking(8, request -> request.burstBuffer("#BB"))));
    take(1, last());
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(JobId.of(8)).state());
  }

  private static Job.Builder asking(int id, UnaryOperator<JobRequest.Builder> wish) {
    Job.Builder job = waiting(id);
    return job.request(wish.apply(job.build().request().toBuilder()).build());
  }

  @Test
  void nodesThatWereToCleanUpAreAskedAgain() {
    NodeName node = NodeName.of("n1");
    take(
        0,
        jobs(
            waiting(7)
                .state(JobState.COMPLETE)
                .stateFlags(JobFlag.COMPLETING.bit())
                .completingNodes(List.of(node))));
    take(1, last());
    assertEquals(
        List.of(EffectKind.TERMINATE_JOB),
        cluster.state().effects().values().stream().map(effect -> effect.kind()).toList());
  }

  private static Allocation on(String node) {
    NodeAllocation share =
        NodeAllocation.builder()
            .node(NodeName.of(node))
            .cores(BitString.ofIndices(4, 0))
            .cpuCount(1)
            .build();
    return Allocation.builder().nodes(List.of(share)).build();
  }

  /** EpilogSlurmctld was running when slurmctld ended. */
  @Test
  void whoseNodesHadCleanedUpComesToItsEnd() {
    take(
        0,
        jobs(
            waiting(7)
                .state(JobState.COMPLETE)
                .stateFlags(JobFlag.COMPLETING.bit())
                .startTime(cluster.now())
                .endTime(cluster.now())
                .launchState(LaunchState.ENDED)
                .allocation(List.of(on("n1"))),
            waiting(9)
                .stateFlags(JobFlag.COMPLETING.bit())
                .restartCount(1)
                .allocation(List.of(on("n2")))));
    take(1, last());
    assertEquals(0, cluster.job(JobId.of(7)).stateFlags() & JobFlag.COMPLETING.bit());
    assertEquals(0, cluster.job(JobId.of(9)).stateFlags() & JobFlag.COMPLETING.bit());
    assertEquals(JobState.PENDING, cluster.job(JobId.of(9)).state());
  }

  @Test
  void anEpilogThatSlurmctldHadBegunRunsAgain() {
    Parameter epilog = Parameter.builder().name("EpilogSlurmctld").value("/bin/true").build();
    cluster.configure(config -> config.parameters(List.of(epilog)));
    take(
        0,
        jobs(
            waiting(7)
                .state(JobState.COMPLETE)
                .stateFlags(JobFlag.COMPLETING.bit())
                .startTime(cluster.now())
                .endTime(cluster.now())
                .launchState(LaunchState.ENDED)
                .allocation(List.of(on("n1")))));
    take(1, last());
    Effect owed = cluster.state().effects().values().iterator().next();
    assertEquals(EffectKind.RUN_EPILOG, owed.kind());
    cluster.apply(ScriptEnded.builder().time(cluster.now()).effectId(owed.id()).build());
    assertEquals(0, cluster.job(JobId.of(7)).stateFlags() & JobFlag.COMPLETING.bit());
  }

  @Test
  void partitionsStayAsTheyWereUntilAReconfiguration() {
    Partition left =
        cluster.state().partitions().require(MAIN).toBuilder().maxTimeMinutes(20).build();
    take(0, ImportState.builder().partitions(List.of(left)));
    take(1, last().keepsPartitions(true));
    Configure start =
        Configure.builder().time(cluster.now()).config(Fixture.config(2)).start(true).build();
    cluster.apply(start);
    assertEquals(20, cluster.state().partitions().require(MAIN).maxTimeMinutes());
    cluster.apply(start);
    assertEquals(20, cluster.state().partitions().require(MAIN).maxTimeMinutes());
    cluster.apply(start.toBuilder().start(false).build());
    assertEquals(
        Fixture.config(2).partitions().get(0).maxTimeMinutes(),
        cluster.state().partitions().require(MAIN).maxTimeMinutes());
  }

  private static ImportState.Builder ahead(Job.Builder... jobs) {
    return jobs(jobs).ahead(true);
  }

  /** A takeover asks clients to wait only for what has changed since. */
  @Test
  void whatCameAheadIsSlurmctldsUntilTheRestIsThere() {
    become(Ownership.STANDBY);
    take(0, ahead(waiting(7), waiting(8), waiting(9)).contents(List.of(BlobId.of("01"))));
    take(1, ahead(waiting(10)).contents(List.of(BlobId.of("02"))));
    assertEquals(Ownership.STANDBY, facts().ownership());
    assertEquals(List.of(BlobId.of("01"), BlobId.of("02")), facts().broughtContents());
    assertEquals(
        Reply.ACCEPTED,
        take(2, jobs(waiting(8).priority(5)).goneJobs(List.of(JobId.of(7), JobId.of(99)))));
    assertEquals(Ownership.IMPORTING, facts().ownership());
    assertEquals(Reply.ACCEPTED, take(3, last()));
    assertEquals(Ownership.ACTIVE, facts().ownership());
    assertEquals(List.of(), facts().broughtContents());
    assertEquals(
        List.of(JobId.of(8), JobId.of(9), JobId.of(10)),
        List.copyOf(cluster.state().jobs().keys()));
    assertEquals(5, cluster.job(JobId.of(8)).priority());
  }

  @Test
  void aJobThatComesAgainHasTheStepsThatComeWithIt() {
    become(Ownership.STANDBY);
    take(0, ahead(waiting(7)).steps(List.of(step(0), step(1))));
    take(1, jobs(waiting(7)).steps(List.of(step(1))));
    take(2, last());
    assertEquals(List.of(step(1)), List.copyOf(cluster.state().steps().values()));
  }

  private static Step step(int number) {
    return Step.builder().jobId(JobId.of(7)).stepId(number).build();
  }

  /** Two may try at a time, and who comes late must not add to what the other began. */
  @Test
  void aPartOfAnotherImportIsRefused() {
    become(Ownership.STANDBY);
    take(0, ahead(waiting(7)).importId(1));
    take(0, ahead(waiting(8)).importId(2));
    assertInstanceOf(Reply.Rejected.class, take(1, last().importId(1)));
    assertEquals(Reply.ACCEPTED, take(1, last().importId(2)));
  }

  @Test
  void whatCameAheadIsGoneWhenTheControllersAreToStandByAgain() {
    become(Ownership.STANDBY);
    take(0, ahead(waiting(7)).contents(List.of(BlobId.of("01"))));
    become(Ownership.STANDBY);
    assertTrue(cluster.state().jobs().isEmpty());
    assertEquals(List.of(), facts().broughtContents());
    assertInstanceOf(Reply.Rejected.class, take(1, last()));
  }

  /** It may be the only copy. */
  @Test
  void whatIsBeingHandedBackIsNotReplacedAheadOfAnImport() {
    cluster.accepted(Fixture.batch());
    assertInstanceOf(Reply.Rejected.class, take(0, ahead(waiting(7))));
    become(Ownership.HANDED_BACK);
    assertInstanceOf(Reply.Rejected.class, take(0, ahead(waiting(7))));
    assertEquals(1, cluster.state().jobs().size());
  }

  private void become(Ownership next) {
    cluster.apply(ChangeOwnership.builder().time(cluster.now()).ownership(next).build());
  }

  @Test
  void aFileMayGoOnInTheNextPart() {
    BlobId first = BlobId.of("01");
    BlobId second = BlobId.of("02");
    take(0, ImportState.builder().files(List.of(file("job_state", first))));
    take(1, last().files(List.of(file("job_state", second), file("resv_state", first))));
    assertEquals(
        List.of(
            SavedFile.builder().path("job_state").chunks(List.of(first, second)).build(),
            file("resv_state", first)),
        facts().savedFiles());
  }

  @Test
  void reservationsMayFillSeveralParts() {
    take(0, ImportState.builder().reservations(reserved("stale")).reservationBatch(1));
    take(0, ImportState.builder().reservations(reserved("a")).reservationBatch(1));
    take(1, ImportState.builder().reservations(reserved("b")).reservationBatch(2));
    take(2, last().reservations(reserved("c")).reservationBatch(3));
    assertEquals(
        List.of("a", "b", "c"),
        cluster.state().reservations().values().stream()
            .map(one -> one.name().toString())
            .toList());
  }

  private List<Reservation> reserved(String name) {
    return List.of(
        Reservation.builder()
            .name(ReservationName.of(name))
            .start(cluster.now().plusSeconds(60))
            .end(cluster.now().plusSeconds(120))
            .build());
  }

  private static SavedFile file(String path, BlobId chunk) {
    return SavedFile.builder().path(path).chunks(List.of(chunk)).build();
  }

  @Test
  void aDownNodeWithoutALastBusyTimeGetsThatOfTheImport() {
    cluster.configure(config -> config.release("22.05"));
    Node node = cluster.state().nodes().require(NodeName.of("n1"));
    take(
        0,
        last().nodes(List.of(node.toBuilder().baseState(NodeState.DOWN).lastBusy(null).build())));
    assertEquals(cluster.now(), cluster.state().nodes().require(node.name()).lastBusy());
  }
}
