package baton.shadow.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import baton.controller.model.Allocation;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.Reservation;
import baton.controller.model.collection.SortedTable;
import baton.controller.rpc.handler.Identities;
import baton.protocol.auth.Caller;
import baton.protocol.error.SlurmError;
import baton.protocol.message.JobDescription;
import baton.protocol.message.JobInfo;
import baton.protocol.message.JobInfoRequest;
import baton.protocol.message.JobInfoResponse;
import baton.protocol.message.JobStepInfoRequest;
import baton.protocol.message.JobStepInfoResponse;
import baton.protocol.message.MessageType;
import baton.protocol.message.NodeInfo;
import baton.protocol.message.NodeInfoRequest;
import baton.protocol.message.NodeInfoResponse;
import baton.protocol.message.PartitionInfoRequest;
import baton.protocol.message.PartitionInfoResponse;
import baton.protocol.message.ReservationName;
import baton.protocol.message.ReservationRequest;
import baton.protocol.message.ReturnCode;
import baton.protocol.type.BitString;
import baton.protocol.type.Gid;
import baton.protocol.type.JobId;
import baton.protocol.type.Longs;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import baton.shadow.follow.RecentStates;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An answer about a step that has run for so many seconds. */
class AnswerVerifierTest {
  private static final NodeName N1 = NodeName.of("n1");
  private static final Instant START = Instant.ofEpochSecond(1000);

  /** A user's name, his groups and the configuration are not asked for here. */
  private final OwnAnswers answers = new OwnAnswers(id -> Optional.empty(), null, null);

  private final DifferenceGroups clients =
      new DifferenceGroups(DifferenceRules.own(), Comparison.NONE);
  private final AnswerVerifier verifier =
      new AnswerVerifier(
          answers, new DifferenceGroups(DifferenceRules.own(), Comparison.NONE), clients);
  private final ClusterState state = scriptRuns();

  /** A job's script is a step that follows from the job alone. */
  private static ClusterState scriptRuns() {
    NodeAllocation share =
        NodeAllocation.builder().node(N1).cores(BitString.ofIndices(1, 0)).cpuCount(1).build();
    Job job =
        Job.builder()
            .id(JobId.of(1))
            .request(
                JobRequest.builder()
                    .userId(Uid.of(2001))
                    .groupId(Gid.of(2001))
                    .batch(true)
                    .submitProtocolVersion(Release.V22_05.protocolVersion())
                    .build())
            .partition(PartitionName.of("main"))
            .state(JobState.RUNNING)
            .startTime(START)
            .allocation(List.of(Allocation.builder().nodes(List.of(share)).build()))
            .build();
    ClusterState empty = ClusterState.empty();
    return empty.toBuilder()
        .facts(empty.facts().toBuilder().now(START).build())
        .jobs(SortedTable.copyOf(Map.of(job.id(), job)))
        .build();
  }

  @Test
  void slurmctldsClockMayHaveBeenReadBeforeTheSecondWasOver() throws Exception {
    verifier.judge(exchange(answeredAt(7.9), 7.9, 8.1), List.of(state));
    verifier.judge(exchange(answeredAt(7.999), 8.001, 8.1), List.of(state));
    assertEquals(0, clients.sum().unexplained());
  }

  @Test
  void aClockThatIsWrongIsFound() throws Exception {
    verifier.judge(exchange(answeredAt(5), 7.1, 7.9), List.of(state));
    assertEquals(0, clients.sum().unexplained(), "it may be gone the next time");
    verifier.judge(exchange(answeredAt(10), 13.1, 13.9), List.of(state));
    assertEquals(1, clients.sum().unexplained());
  }

  private static Instant at(double seconds) {
    return START.plusMillis((long) (seconds * 1000));
  }

  /** What a controller tells that reads its clock at that moment. */
  private Object answeredAt(double seconds) throws InterruptedException {
    ObservedRpc asked = exchange(null, seconds, seconds);
    Caller root = new Caller(Uid.ROOT, Gid.of(0), Optional.empty());
    Object answer = answers.answer(state, asked, root, "login").orElseThrow().body();
    assertEquals(1, assertInstanceOf(JobStepInfoResponse.class, answer).steps().size());
    return answer;
  }

  private static ObservedRpc exchange(Object answer, double asked, double answered) {
    return new ObservedRpc(
        ObservedRpc.Origin.CLIENT,
        Release.V22_05,
        MessageType.REQUEST_JOB_STEP_INFO,
        JobStepInfoRequest.DEFAULT,
        MessageType.RESPONSE_JOB_STEP_INFO,
        answer,
        at(asked),
        at(answered));
  }

  /** slurmctld accepted it, so the job has changed; and it is the only such request of the day. */
  @Test
  void aChangeThatOnlyBatonRefusesCountsTheFirstTime() throws Exception {
    judgeAcceptedUpdate(JobDescription.builder().jobIdString("1").licenses("nosuch").build());
    assertEquals(1, clients.sum().unexplained());
  }

  @Test
  void eachErrorHasItsOwnName() throws Exception {
    judgeAcceptedUpdate(JobDescription.builder().jobIdString("1").licenses("nosuch").build());
    DifferenceGroup found = clients.sum().findings().get(0);
    assertEquals(
        "REQUEST_UPDATE_JOB.refused-" + SlurmError.ESLURM_INVALID_LICENSES.wireNumber(),
        found.field());
    assertEquals(UserImpact.REFUSED, found.meaning());
  }

  @Test
  void aStrangerWhoIsTurnedAwayIsNoDifference() throws Exception {
    ReturnCode denied =
        ReturnCode.builder().returnCode(SlurmError.ESLURM_USER_ID_MISSING.wireNumber()).build();
    JobDescription update = JobDescription.builder().jobIdString("1").comment("x").build();
    verifier.judge(
        new ObservedRpc(
            ObservedRpc.Origin.CLIENT,
            Release.V24_11,
            MessageType.REQUEST_UPDATE_JOB,
            update,
            MessageType.RESPONSE_SLURM_RC,
            denied,
            at(1.5),
            at(1.6)),
        List.of(state));
    assertEquals(0, clients.sum().unexplained());
  }

  /** Root sees both partitions, and a user without rights none. */
  @Test
  void whoSeesOnlyThePartitionOfHisGroupIsNoDifference() throws Exception {
    Partition own =
        Partition.builder()
            .name(PartitionName.of("main"))
            .allowGroups("staff")
            .allowUids(Longs.of(2001))
            .build();
    ClusterState both =
        state
            .with(own)
            .with(
                own.toBuilder().name(PartitionName.of("other")).allowUids(Longs.of(2002)).build());
    Caller alice = new Caller(Uid.of(2001), Gid.of(2001), Optional.empty());
    for (int second = 10; second <= 30; second += 10) {
      Object told = answers.answer(both, sinfo(null, second), alice, "login").orElseThrow().body();
      assertEquals(1, assertInstanceOf(PartitionInfoResponse.class, told).partitions().size());
      verifier.judge(sinfo(told, second), List.of(both));
    }
    assertEquals(0, clients.sum().unexplained());
  }

  private static ObservedRpc sinfo(Object answer, double second) {
    return new ObservedRpc(
        ObservedRpc.Origin.CLIENT,
        Release.V24_11,
        MessageType.REQUEST_PARTITION_INFO,
        PartitionInfoRequest.DEFAULT,
        MessageType.RESPONSE_PARTITION_INFO,
        answer,
        at(second + 0.5),
        at(second + 0.6));
  }

  @Test
  void aBackupThatStandsByIsNotCompared() throws Exception {
    ReturnCode standby =
        ReturnCode.builder().returnCode(SlurmError.ESLURM_IN_STANDBY_MODE.wireNumber()).build();
    verifier.judge(exchange(standby, 7.1, 7.2), List.of(state));
    assertEquals(0, clients.sum().answers());
  }

  @Test
  void aRefusalThatDependsOnTheMomentDoesNot() throws Exception {
    judgeAcceptedUpdate(JobDescription.builder().jobIdString("2").build());
    assertEquals(0, clients.sum().unexplained());
  }

  private void judgeAcceptedUpdate(JobDescription update) throws InterruptedException {
    Job changed = state.jobs().require(JobId.of(1)).toBuilder().timeLimitMinutes(30).build();
    ObservedRpc accepted =
        new ObservedRpc(
            ObservedRpc.Origin.CLIENT,
            Release.V22_05,
            MessageType.REQUEST_UPDATE_JOB,
            update,
            MessageType.RESPONSE_SLURM_RC,
            ReturnCode.builder().returnCode(SlurmError.SLURM_SUCCESS.wireNumber()).build(),
            at(1.5),
            at(1.6));
    verifier.judge(accepted, List.of(state, state.with(changed)));
  }

  /** What squeue is told of a state; its question says that it has the answer of a second ago. */
  private ObservedRpc squeue(ClusterState shown, int second) throws InterruptedException {
    Caller root = new Caller(Uid.ROOT, Gid.of(0), Optional.empty());
    Object told =
        answers.answer(shown, squeue(0, null, second), root, "login").orElseThrow().body();
    return squeue(at(second - 1).getEpochSecond(), told, second);
  }

  private static ObservedRpc squeue(long since, Object answer, int second) {
    return new ObservedRpc(
        ObservedRpc.Origin.CLIENT,
        Release.V24_11,
        MessageType.REQUEST_JOB_INFO,
        JobInfoRequest.builder().lastUpdate(since).build(),
        MessageType.RESPONSE_JOB_INFO,
        answer,
        at(second + 0.5),
        at(second + 0.6));
  }

  /** Baton said that nothing had changed since the last save, which counted as a refusal. */
  @Test
  void aQuietClusterHasNoDifferences() throws Exception {
    verifier.judge(squeue(state, 100), List.of(state));
    verifier.judge(squeue(state, 110), List.of(state));
    assertEquals(0, clients.sum().unexplained());
  }

  @ParameterizedTest
  @CsvSource({"true, 0", "false, 1"})
  void aDifferenceCountsOnlyIfTheNextSaveDoesNotExplainIt(boolean isSavedLater, int unexplained)
      throws Exception {
    ClusterState changed =
        state.with(state.jobs().require(JobId.of(1)).toBuilder().timeLimitMinutes(30).build());
    RecentStates history = new RecentStates(Set.of());
    ComparisonQueue queue = new ComparisonQueue(verifier, history);
    history.add(state, at(0), Set.of(History.Part.JOBS));
    history.seenUntil(at(100));
    for (int second : List.of(10, 20)) {
      queue.offer(squeue(changed, second), 0);
      queue.judgeDue();
    }
    assertEquals(0, clients.sum().answers());

    history.add(isSavedLater ? changed : state, at(200), Set.of(History.Part.JOBS));
    queue.judgeDue();
    assertEquals(2, clients.sum().answers());
    assertEquals(unexplained, clients.sum().unexplained());
  }

  @ParameterizedTest
  @CsvSource({"400, true", "1000, false"})
  void moreCpusAreNoDifferenceWhereMaxMemPerCpuRaisesThem(long limitMiB, boolean isRaised)
      throws Exception {
    Job job = state.jobs().require(JobId.of(1));
    JobRequest asked = job.request().toBuilder().memoryMiB(1000).memoryPerCpu(true).build();
    ClusterState saved =
        state
            .with(job.toBuilder().request(asked).build())
            .with(
                Partition.builder()
                    .name(job.partition())
                    .maxMemoryMiB(limitMiB)
                    .maxMemoryPerCpu(true)
                    .build());
    for (int second : List.of(10, 20)) {
      JobInfoResponse told = (JobInfoResponse) squeue(saved, second).answer();
      List<JobInfo> raised = List.of(told.jobs().get(0).toBuilder().cpusPerTask(3).build());
      verifier.judge(squeue(0, told.toBuilder().jobs(raised).build(), second), List.of(saved));
    }
    assertEquals(isRaised ? 0 : 1, clients.sum().unexplained());
  }

  @Test
  void nodesThatDifferWaitForTheJobsToBeSavedToo() throws Exception {
    RecentStates history = new RecentStates(Set.of());
    ComparisonQueue queue = new ComparisonQueue(verifier, history);
    history.add(state, at(0), Set.of(History.Part.JOBS));
    history.add(state, at(15), Set.of(History.Part.NODES));
    history.seenUntil(at(100));
    NodeInfoResponse told =
        NodeInfoResponse.builder()
            .recordCount(1)
            .nodes(List.of(NodeInfo.builder().nodeName("n1").build()))
            .build();
    queue.offer(
        atSecondTen(
            MessageType.REQUEST_NODE_INFO,
            NodeInfoRequest.builder().build(),
            MessageType.RESPONSE_NODE_INFO,
            told),
        0);
    queue.judgeDue();
    assertEquals(0, clients.sum().answers());

    history.add(state, at(110), Set.of(History.Part.JOBS));
    queue.judgeDue();
    assertEquals(1, clients.sum().answers());
  }

  @Test
  void aReservationIsJudgedOnlyWhenTheAccountsOfItsTimeAreKnown() throws Exception {
    RecentStates history = new RecentStates(Set.of(RecentStates.Asked.ACCOUNTING));
    ComparisonQueue queue = new ComparisonQueue(verifier, history);
    history.add(state, at(0), Set.of(History.Part.JOBS));
    history.seenUntil(at(100));
    queue.offer(
        atSecondTen(
            MessageType.REQUEST_CREATE_RESERVATION,
            null,
            MessageType.RESPONSE_CREATE_RESERVATION,
            null),
        0);
    assertFalse(queue.judgeDue());
  }

  @Test
  void aRequestAboutAJobWaitsForTheNextSave() throws Exception {
    RecentStates history = new RecentStates(Set.of());
    ComparisonQueue queue = new ComparisonQueue(verifier, history);
    history.add(state, at(0), Set.of(History.Part.JOBS));
    history.seenUntil(at(100));
    queue.offer(
        atSecondTen(
            MessageType.REQUEST_UPDATE_JOB,
            JobDescription.builder().jobIdString("2").build(),
            MessageType.RESPONSE_SLURM_RC,
            ReturnCode.builder().build()),
        0);
    queue.judgeDue();
    assertEquals(0, clients.sum().answers());
  }

  /** It was deleted and made again between two saves, so every state has one of its name. */
  @Test
  void aNewReservationIsNotInItsOwnWay(@TempDir Path directory) throws Exception {
    Reservation made =
        Reservation.builder()
            .name(baton.controller.model.ReservationName.of("r"))
            .users("alice")
            .nodes(List.of(N1))
            .start(at(100))
            .end(at(700))
            .build();
    ClusterState saved = new OneNode(directory, "").state().with(made);
    ReservationRequest asked =
        ReservationRequest.builder()
            .name("r")
            .users("alice")
            .nodeList("n1")
            .startTime(at(100).getEpochSecond())
            .endTime(at(700).getEpochSecond())
            .build();
    ObservedRpc accepted =
        atSecondTen(
            MessageType.REQUEST_CREATE_RESERVATION,
            asked,
            MessageType.RESPONSE_CREATE_RESERVATION,
            ReservationName.builder().name("r").build());
    new AnswerVerifier(
            new OwnAnswers(id -> Optional.empty(), null, new NoStrangers()), clients, clients)
        .judge(accepted, List.of(saved));
    assertEquals(1, clients.sum().answers());
    assertEquals(List.of(), clients.sum().findings());
  }

  private static final class NoStrangers implements Identities {
    @Override
    public CompletionStage<Optional<Identity>> of(Uid uid, Gid gid) {
      return CompletableFuture.completedStage(Optional.empty());
    }

    @Override
    public CompletionStage<List<String>> strangers(List<String> users) {
      return CompletableFuture.completedStage(List.of());
    }

    @Override
    public CompletionStage<List<Long>> members(List<String> groups) {
      return CompletableFuture.completedStage(List.of());
    }

    @Override
    public CompletionStage<Set<String>> groupNames(Uid uid, Gid gid) {
      return CompletableFuture.completedStage(Set.of());
    }

    @Override
    public Set<String> lastGroupNames(Uid uid, Gid gid) {
      return Set.of();
    }

    @Override
    public CompletionStage<List<Long>> groupIds(List<String> groups) {
      return CompletableFuture.completedStage(List.of());
    }
  }

  @Test
  void aReservationThatNoStateHasMayHaveBeenDeleted() throws Exception {
    verifier.judge(
        atSecondTen(
            MessageType.REQUEST_DELETE_RESERVATION,
            ReservationName.builder().name("r").build(),
            MessageType.RESPONSE_SLURM_RC,
            ReturnCode.builder().build()),
        List.of(state));
    assertEquals(0, clients.sum().unexplained());
  }

  private static ObservedRpc atSecondTen(
      MessageType type, Object question, MessageType answerType, Object answer) {
    return new ObservedRpc(
        ObservedRpc.Origin.CLIENT,
        Release.V24_11,
        type,
        question,
        answerType,
        answer,
        at(10),
        at(10));
  }
}
