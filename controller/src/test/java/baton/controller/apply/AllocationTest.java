package baton.controller.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.change.Reply;
import baton.controller.command.ClientsTold;
import baton.controller.command.EpilogCompleted;
import baton.controller.command.JobAllocationCompleted;
import baton.controller.command.NotifyJob;
import baton.controller.command.ReservationChanges;
import baton.controller.command.SignalJob;
import baton.controller.command.SubmitJob;
import baton.controller.command.TimePassed;
import baton.controller.model.ClusterConfig;
import baton.controller.model.Effect;
import baton.controller.model.EffectKind;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rpc.job.StartNow;
import baton.controller.scheduler.ImmediateStart;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Gid;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import baton.protocol.type.Uid;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Allocations without a script: started at once, later, never; and what their clients are owed. */
class AllocationTest {
  private static final int GRANT_PORT = 40_001;
  private static final int NOTICE_PORT = 40_002;

  private final Fixture cluster = Fixture.withNodes(2);

  /** The log has the last word, and says what is wrong. */
  @Test
  void whatNoPlaceCanBeLookedForGoesToTheLogAllTheSame() {
    SubmitJob broken = command(1, true).toBuilder().time(null).build();
    assertThrows(NullPointerException.class, () -> StateMachine.apply(cluster.state(), broken));
    assertEquals(broken, StartNow.with(cluster.state(), broken));
  }

  @Test
  void startsWithItsSubmissionWhereNodesAreFree() {
    Reply reply = submit(2, false);
    Job job = assertInstanceOf(Reply.JobStarted.class, reply).job();
    assertEquals(JobState.RUNNING, job.state());
    assertEquals(2, job.allocation().get(0).nodes().size());
    assertEquals(List.of(), owed(job.id()));
  }

  @Test
  void waitsWhereNothingIsFreeAndIsOwedItsGrantLater() {
    Job first = started(2);
    JobId second = accepted(2);
    assertEquals(List.of(), owed(second));
    complete(first.id(), 0);
    epilogs(first.id());
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(second).state());
    Effect grant = only(second);
    assertEquals(EffectKind.GRANT_ALLOCATION, grant.kind());
    assertEquals(GRANT_PORT, grant.port());
    assertEquals("10.0.0.1", grant.host());
    assertEquals(Uid.of(2001), grant.userId());
  }

  @Test
  void aPlaceThatWasTakenMeanwhileChangesNothing() {
    SubmitJob stale = StartNow.with(cluster.state(), command(2, false));
    started(2);
    long jobs = cluster.state().jobs().size();
    assertInstanceOf(Reply.Outrun.class, cluster.apply(stale).reply());
    assertEquals(jobs, cluster.state().jobs().size());
  }

  @Test
  void immediateIsRefusedAndRecorded() {
    started(2);
    Reply.JobFailed failed = assertInstanceOf(Reply.JobFailed.class, submit(2, true));
    assertEquals(SlurmError.ESLURM_NODES_BUSY, failed.error());
    Job job = cluster.job(failed.jobId());
    assertEquals(JobState.FAILED, job.state());
    assertEquals(JobReason.BAD_CONSTRAINTS, job.reason());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void oneThatIsKilledForItsDependencyIsNotStarted(boolean immediate) {
    Job failed = started(1);
    complete(failed.id(), 1 << 8);
    epilogs(failed.id());
    SubmitJob asked = command(1, immediate);
    JobRequest hopeless =
        asked.request().toBuilder().dependency("afterok:" + failed.id()).bitFlags(1).build();
    cluster.apply(StartNow.with(cluster.state(), asked.toBuilder().request(hopeless).build()));
    Job killed = cluster.job(JobId.of(failed.id().value() + 1));
    assertEquals(JobState.CANCELLED, killed.state());
    assertEquals(JobReason.DEPENDENCY_NEVER_SATISFIED, killed.reason());
  }

  @Test
  void theQueueIsCheckedBeforeTheDefaultMemory() {
    started(1);
    accepted(2);
    Partition main = cluster.state().config().partitions().get(0);
    Partition small =
        main.toBuilder().name(PartitionName.of("small")).flags(0).maxMemoryMiB(1).build();
    cluster.configure(config -> config.partitions(List.of(main, small)).enforcePartLimits(2));
    SubmitJob asked = command(1, true);
    JobRequest request = asked.request().toBuilder().partitions(List.of(small.name())).build();
    SubmitJob command = StartNow.with(cluster.state(), asked.toBuilder().request(request).build());
    assertEquals(
        SlurmError.ESLURM_NOT_TOP_PRIORITY,
        assertInstanceOf(Reply.JobFailed.class, cluster.apply(command).reply()).error());
  }

  @ParameterizedTest
  @CsvSource({"22.05, 1, false", "22.05, 2, true", "24.11, 1, true"})
  void anAllocationAfterATrialInAllPartitionsShowsTheLastFirst(
      String release, int enforced, boolean isByTier) {
    List<PartitionName> names = withHigherPartition(release, enforced);
    SubmitJob asked = command(1, false);
    JobRequest request =
        asked.request().toBuilder()
            .partitions(names)
            .deadline(cluster.now().plusSeconds(259_200))
            .build();
    SubmitJob command = StartNow.with(cluster.state(), asked.toBuilder().request(request).build());
    Reply.JobAccepted reply =
        assertInstanceOf(Reply.JobAccepted.class, cluster.apply(command).reply());
    assertEquals(
        isByTier ? names : List.of(names.get(1), names.get(0)),
        cluster.job(reply.jobId()).request().partitions());
  }

  @Test
  void anAllocationThatNeedsAllPartitionsStartsInTheFirst() {
    List<PartitionName> names = withHigherPartition("22.05", 1);
    SubmitJob asked = command(1, false);
    JobRequest request = asked.request().toBuilder().partitions(names).build();
    SubmitJob command = StartNow.with(cluster.state(), asked.toBuilder().request(request).build());
    Job job = assertInstanceOf(Reply.JobStarted.class, cluster.apply(command).reply()).job();
    assertEquals(names.get(0), job.partition());
    assertEquals(names, job.request().partitions());
  }

  /** Returns both partitions by tier. */
  private List<PartitionName> withHigherPartition(String release, int enforced) {
    Partition main = cluster.state().config().partitions().get(0);
    Partition high =
        main.toBuilder().name(PartitionName.of("high")).flags(0).priorityTier(4).build();
    cluster.configure(config ->
        config.release(release).partitions(List.of(main, high)).enforcePartLimits(enforced));
    return List.of(high.name(), main.name());
  }

  @Test
  void aWaitingJobOfHigherPriorityGoesFirst() {
    Job running = started(1);
    accepted(2);
    Reply.JobFailed failed = assertInstanceOf(Reply.JobFailed.class, submit(1, true));
    assertEquals(SlurmError.ESLURM_NOT_TOP_PRIORITY, failed.error());
    assertEquals(JobState.RUNNING, cluster.job(running.id()).state());
  }

  @Test
  void aPartitionThatNeverFitsDoesNotHideUnavailableNodes() {
    Partition own = cluster.state().config().partitions().get(0);
    Partition other =
        own.toBuilder()
            .name(PartitionName.of("other"))
            .nodes("n2")
            .members(List.of(NodeName.of("n2")))
            .priorityTier(9)
            .build();
    cluster.configure(config -> config.partitions(List.of(own, other)));
    cluster.setNode(NodeName.of("n1"), NodeFlag.DRAIN.bit());
    Job job =
        cluster.job(
            cluster.accepted(
                Fixture.batch().partitions(List.of(other.name(), own.name())).requiredNodes("n1")));
    assertEquals(
        SlurmError.ESLURM_NODE_NOT_AVAIL,
        ImmediateStart.of(cluster.state(), job, cluster.now()).hindrance());
  }

  @Test
  void unavailableNodesAreToldRatherThanBusyOnes() {
    Partition own = cluster.state().config().partitions().get(0);
    Partition busy =
        own.toBuilder()
            .name(PartitionName.of("busy"))
            .nodes("n2")
            .members(List.of(NodeName.of("n2")))
            .priorityTier(9)
            .build();
    Partition drained = own.toBuilder().nodes("n1").members(List.of(NodeName.of("n1"))).build();
    cluster.configure(config -> config.partitions(List.of(drained, busy)));
    cluster.setNode(NodeName.of("n1"), NodeFlag.DRAIN.bit());
    JobRequest.Builder whole =
        Fixture.batch().partitions(List.of(busy.name(), own.name())).minCpus(4);
    cluster.accepted(whole);
    cluster.schedule();
    Job job = cluster.job(cluster.accepted(whole));
    assertEquals(
        SlurmError.ESLURM_NODE_NOT_AVAIL,
        ImmediateStart.of(cluster.state(), job, cluster.now()).hindrance());
  }

  @Test
  void priorityIsCheckedBeforeNodes() {
    assertEquals(
        SlurmError.ESLURM_REQUESTED_NODE_CONFIG_UNAVAILABLE,
        immediateError(job -> job.memoryMiB(5000)));
    cluster.accepted(Fixture.batch());
    assertEquals(SlurmError.ESLURM_NOT_TOP_PRIORITY, immediateError(job -> job.memoryMiB(5000)));
  }

  @ParameterizedTest
  @CsvSource({"22.05,", "24.11, ESLURM_NOT_TOP_PRIORITY"})
  void equalPriorityGoesFirstInLaterReleases(String release, SlurmError expected) {
    cluster.configure(config -> config.release(release));
    Job earlier = cluster.job(cluster.accepted(Fixture.batch()));
    Job later = earlier.toBuilder().id(JobId.of(99)).build();
    assertEquals(expected, ImmediateStart.whyNotNext(cluster.state(), later, cluster.now()));
  }

  @ParameterizedTest
  @CsvSource({
    "22.05, 9, 1,",
    "24.11, 9, 1, ESLURM_NOT_TOP_PRIORITY",
    "22.05, 0, -1, ESLURM_NOT_TOP_PRIORITY",
    "24.11, 0, -1,"
  })
  void tiersCountInLaterReleases(String release, int tier, int lead, SlurmError expected) {
    Partition own =
        cluster.state().config().partitions().get(0).toBuilder().priorityTier(5).build();
    Partition other = own.toBuilder().name(PartitionName.of("other")).priorityTier(tier).build();
    cluster.configure(config -> config.release(release).partitions(List.of(own, other)));
    Job waiting = cluster.job(cluster.accepted(Fixture.batch().partitions(List.of(other.name()))));
    Job later =
        waiting.toBuilder()
            .id(JobId.of(99))
            .priority(waiting.priority() + lead)
            .partition(own.name())
            .request(waiting.request().toBuilder().partitions(List.of(own.name())).build())
            .build();
    assertEquals(expected, ImmediateStart.whyNotNext(cluster.state(), later, cluster.now()));
  }

  @ParameterizedTest
  @CsvSource({"22.05, ESLURM_NOT_TOP_PRIORITY", "24.11,"})
  void aJobForOtherNodesGoesFirstInEarlierReleases(String release, SlurmError expected) {
    Partition own = cluster.state().config().partitions().get(0);
    Partition other =
        own.toBuilder().name(PartitionName.of("other")).nodes("").members(List.of()).build();
    cluster.configure(config -> config.release(release).partitions(List.of(own, other)));
    Job waiting = cluster.job(cluster.accepted(Fixture.batch()));
    Job later =
        waiting.toBuilder()
            .id(JobId.of(99))
            .priority(waiting.priority() - 1)
            .partition(other.name())
            .request(waiting.request().toBuilder().partitions(List.of(other.name())).build())
            .build();
    assertEquals(expected, ImmediateStart.whyNotNext(cluster.state(), later, cluster.now()));
  }

  @ParameterizedTest
  @CsvSource({"22.05, ESLURM_REQUESTED_NODE_CONFIG_UNAVAILABLE", "24.11, ESLURM_PARTITION_DOWN"})
  void aPartitionThatIsDownQueuesAnySizeInLaterReleases(String release, SlurmError expected) {
    Partition down = cluster.state().config().partitions().get(0).toBuilder().stateUp(1).build();
    cluster.configure(config -> config.release(release).partitions(List.of(down)));
    assertEquals(expected, immediateError(job -> job.memoryMiB(5000)));
    assertEquals(
        expected == SlurmError.ESLURM_PARTITION_DOWN,
        cluster.submit(Fixture.batch().memoryMiB(5000).build()) instanceof Reply.JobAccepted);
  }

  @ParameterizedTest
  @CsvSource({
    ", ESLURM_PARTITION_DOWN, Memory specification can not be satisfied",
    "defer, ESLURM_DEFER,"
  })
  void aRefusalAfterTheTrialSaysWhyNoNodeSuits(String option, SlurmError error, String text) {
    Partition down = cluster.state().config().partitions().get(0).toBuilder().stateUp(1).build();
    cluster.configure(
        config -> config.release("24.11").schedulerParameters(option).partitions(List.of(down)));
    assertEquals(
        new Reply.JobFailed(JobId.of(1), error, text),
        immediateFailure(job -> job.memoryMiB(5000)));
  }

  @ParameterizedTest
  @CsvSource({"0, Memory specification can not be satisfied", "9,"})
  void aRefusalForBusyNodesSaysWhyTheLastPartitionDoesNotSuit(int tierOfSmall, String text) {
    ClusterConfig before = cluster.state().config();
    NodeDefinition little = before.nodes().get(1).toBuilder().realMemoryMiB(100).build();
    Partition main = before.partitions().get(0);
    Partition small =
        main.toBuilder()
            .name(PartitionName.of("small"))
            .flags(0)
            .nodes("n2")
            .members(List.of(little.name()))
            .priorityTier(tierOfSmall)
            .build();
    cluster.configure(config ->
        config.nodes(List.of(before.nodes().get(0), little)).partitions(List.of(main, small)));
    cluster.accepted(Fixture.batch().requiredNodes("n1").minCpus(4));
    cluster.schedule();
    assertEquals(
        new Reply.JobFailed(JobId.of(2), SlurmError.ESLURM_NODES_BUSY, text),
        immediateFailure(job ->
            job.shareMode(NoVal.NO_VAL16)
                .memoryMiB(500)
                .partitions(List.of(main.name(), small.name()))));
  }

  @Test
  void aRefusalByTheLastPartitionsGroupsSaysWhyTheFirstDoesNotSuit() {
    Partition main = cluster.state().config().partitions().get(0);
    Partition closed =
        main.toBuilder().name(PartitionName.of("closed")).flags(0).allowGroups("staff").build();
    cluster.configure(config -> config.release("25.05").partitions(List.of(main, closed)));
    assertEquals(
        new Reply.JobFailed(
            JobId.of(1),
            SlurmError.ESLURM_REQUESTED_PART_CONFIG_UNAVAILABLE,
            "Memory specification can not be satisfied"),
        immediateFailure(
            job -> job.memoryMiB(5000).partitions(List.of(main.name(), closed.name()))));
  }

  @Test
  void anArrayAtItsThrottleDoesNotGoFirst() {
    cluster.accepted(Fixture.batch().arrayIndexes("1-4%1"));
    cluster.schedule();
    assertInstanceOf(Reply.JobStarted.class, submit(1, true));
  }

  @Test
  void aJobWithTooManyCpusStillGoesFirst() {
    cluster.accepted(Fixture.batch().minCpus(99));
    cluster.schedule();
    assertEquals(SlurmError.ESLURM_NOT_TOP_PRIORITY, immediateError(job -> job));
  }

  @Test
  void holdsAndReservationsHaveTheirOwnErrors() {
    assertEquals(SlurmError.ESLURM_DEPENDENCY, immediateError(job -> job.priorityAsked(0)));
    ReservationChanges all =
        ReservationChanges.builder()
            .name("soon")
            .users("alice")
            .nodes("ALL")
            .start(cluster.now().plusSeconds(600))
            .durationMinutes(60)
            .build();
    cluster.createReservation(all);
    assertEquals(SlurmError.ESLURM_RESERVATION_BUSY, immediateError(job -> job));
    assertEquals(
        SlurmError.ESLURM_RESERVATION_BUSY,
        immediateError(job -> job.deadline(cluster.now().plusSeconds(9000))));
    assertEquals(
        SlurmError.ESLURM_DEPENDENCY,
        immediateError(job -> job.userName("alice").reservation("soon")));
  }

  private SlurmError immediateError(UnaryOperator<JobRequest.Builder> options) {
    return immediateFailure(options).error();
  }

  private Reply.JobFailed immediateFailure(UnaryOperator<JobRequest.Builder> options) {
    SubmitJob plain = command(1, true);
    SubmitJob asked =
        plain.toBuilder().request(options.apply(plain.request().toBuilder()).build()).build();
    Reply reply = cluster.apply(StartNow.with(cluster.state(), asked)).reply();
    return assertInstanceOf(Reply.JobFailed.class, reply);
  }

  @Test
  void whoWaitsIsToldOfACancelOnBothPorts() {
    started(2);
    JobId waiting = accepted(2);
    cancel(waiting);
    assertEquals(
        List.of(GRANT_PORT, NOTICE_PORT), owed(waiting).stream().map(Effect::port).toList());
    assertTrue(
        owed(waiting).stream().allMatch(one -> one.kind() == EffectKind.CLIENT_JOB_COMPLETE));
  }

  @Test
  void whoRunsIsToldOnItsOwnPort() {
    JobId running = started(1).id();
    cancel(running);
    List<Effect> notices = owed(running).stream().filter(one -> one.kind().isToClient()).toList();
    assertEquals(1, notices.size());
    assertEquals(NOTICE_PORT, notices.get(0).port());
  }

  @Test
  void whoGivesUpWaitingCancelsItsJob() {
    started(2);
    JobId waiting = accepted(2);
    complete(waiting, NoVal.NO_VAL);
    assertEquals(JobState.CANCELLED, cluster.job(waiting).state());
  }

  @Test
  void aGrantThatNobodyTakesEndsTheJob() {
    JobId first = started(1).id();
    JobId late = accepted(2);
    cancel(first);
    epilogs(first);
    cluster.schedule();
    Effect grant = only(late);
    cluster.apply(ClientsTold.builder().time(cluster.now()).gone(List.of(grant.id())).build());
    Job job = cluster.job(late);
    assertEquals(JobState.FAILED, job.state());
    assertEquals(1 << 8, job.exitCode());
  }

  @Test
  void theNearEndIsToldOnce() {
    JobId id = started(1, 2).id();
    cluster.pass(59);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
    assertEquals(List.of(), owed(id));
    cluster.pass(1);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
    assertEquals(EffectKind.CLIENT_TIMEOUT, only(id).kind());
    assertEquals(cluster.job(id).endTime(), only(id).end());
    cluster.pass(1);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
    assertEquals(1, owed(id).size());
  }

  @Test
  void aWordForTheUserIsForTheOwnerToSend() {
    JobId id = started(1).id();
    NotifyJob word =
        NotifyJob.builder().time(cluster.now()).caller(Fixture.ALICE).jobId(id).text("hi").build();
    assertEquals(Reply.ACCEPTED, cluster.apply(word).reply());
    assertEquals("hi", only(id).text());
    Reply others =
        cluster
            .apply(
                word.toBuilder()
                    .caller(Fixture.ALICE.toBuilder().uid(Uid.of(2002)).build())
                    .build())
            .reply();
    assertEquals(Reply.rejected(SlurmError.ESLURM_USER_ID_MISSING), others);
    assertNull(cluster.job(id).stateDescription());
  }

  @Test
  void onlyTheFirstSingletonStartsAtOnce() {
    SubmitJob plain = command(1, true);
    SubmitJob asked =
        plain.toBuilder()
            .request(plain.request().toBuilder().dependency("singleton").build())
            .build();
    Reply first = cluster.apply(StartNow.with(cluster.state(), asked)).reply();
    assertNull(assertInstanceOf(Reply.JobStarted.class, first).job().request().dependency());
    Reply second = cluster.apply(StartNow.with(cluster.state(), asked)).reply();
    assertEquals(
        SlurmError.ESLURM_DEPENDENCY, assertInstanceOf(Reply.JobFailed.class, second).error());
  }

  @Test
  void aDeferredClientIsToldOfUnavailableNodes() {
    cluster.setNode(NodeName.of("n1"), NodeFlag.DRAIN.bit());
    SubmitJob plain = command(2, false);
    JobRequest later = plain.request().toBuilder().beginTime(cluster.now().plusSeconds(60)).build();
    Reply reply =
        cluster
            .apply(StartNow.with(cluster.state(), plain.toBuilder().request(later).build()))
            .reply();
    assertEquals(
        SlurmError.ESLURM_NODE_NOT_AVAIL, assertInstanceOf(Reply.JobAccepted.class, reply).note());
  }

  private Job started(int nodes) {
    return started(nodes, NoVal.INFINITE);
  }

  private Job started(int nodes, long minutes) {
    SubmitJob asked = command(nodes, false);
    SubmitJob limited =
        asked.toBuilder()
            .request(asked.request().toBuilder().timeLimitMinutes(minutes).build())
            .build();
    Reply reply = cluster.apply(StartNow.with(cluster.state(), limited)).reply();
    return assertInstanceOf(Reply.JobStarted.class, reply).job();
  }

  private JobId accepted(int nodes) {
    return assertInstanceOf(Reply.JobAccepted.class, submit(nodes, false)).jobId();
  }

  private Reply submit(int nodes, boolean immediate) {
    return cluster.apply(StartNow.with(cluster.state(), command(nodes, immediate))).reply();
  }

  private SubmitJob command(int nodes, boolean immediate) {
    JobRequest request =
        JobRequest.builder()
            .name("sh")
            .userId(Uid.of(2001))
            .groupId(Gid.of(2001))
            .workDir("/home/alice")
            .minNodes(nodes)
            .maxNodes(nodes)
            .minCpus(4L * nodes)
            .shareMode(0)
            .memoryMiB(NoVal.NO_VAL64)
            .responseHost("10.0.0.1")
            .responsePort(GRANT_PORT)
            .otherPort(NOTICE_PORT)
            .build();
    return SubmitJob.builder()
        .time(cluster.now())
        .caller(Fixture.ALICE)
        .request(request)
        .immediate(immediate)
        .build();
  }

  private void epilogs(JobId id) {
    for (NodeName node : cluster.job(id).completingNodes()) {
      cluster.apply(EpilogCompleted.builder().time(cluster.now()).jobId(id).node(node).build());
    }
  }

  private void cancel(JobId id) {
    cluster.apply(
        SignalJob.builder().time(cluster.now()).caller(Fixture.ALICE).jobId(id).signal(9).build());
  }

  private void complete(JobId id, long waitStatus) {
    cluster.apply(
        JobAllocationCompleted.builder()
            .time(cluster.now())
            .caller(Fixture.ALICE)
            .jobId(id)
            .waitStatus(waitStatus)
            .build());
  }

  private List<Effect> owed(JobId id) {
    return cluster.state().effectsOf(id);
  }

  private Effect only(JobId id) {
    List<Effect> owed = owed(id);
    assertEquals(1, owed.size());
    return owed.get(0);
  }
}
