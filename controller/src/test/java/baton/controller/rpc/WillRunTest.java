package baton.controller.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import baton.controller.apply.Fixture;
import baton.controller.command.AccountingChanged;
import baton.controller.command.Configure;
import baton.controller.command.ReservationChanges;
import baton.controller.model.Association;
import baton.controller.model.FeatureHelpers;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.accounting.AssociationId;
import baton.controller.model.accounting.TresAmounts;
import baton.controller.model.flag.PreemptFlag;
import baton.controller.model.flag.RequestFlag;
import baton.controller.model.flag.ReservationFlag;
import baton.protocol.error.SlurmError;
import baton.protocol.message.JobDescription;
import baton.protocol.message.JobWillRunResponse;
import baton.protocol.message.MessageType;
import baton.protocol.net.frame.Message;
import baton.protocol.type.Gid;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.time.Instant;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code --test-only}: when a job would start, were there no limits. */
final class WillRunTest {
  private static final long ALICE = 2001;
  private static final int ASSOCIATIONS_AND_LIMITS = 0x3;
  private static final int PRIVATE_JOBS = 0x1;

  private final RpcFixture controller = new RpcFixture();

  @BeforeEach
  void limited() {
    Partition main = RpcFixture.config().partitions().get(0);
    controller.apply(
        Configure.builder()
            .time(Instant.ofEpochSecond(1_700_000_100))
            .config(
                RpcFixture.config().toBuilder()
                    .partitions(
                        List.of(main.toBuilder().maxTimeMinutes(60).maxNodes(1).stateUp(1).build()))
                    .build())
            .build());
  }

  private static JobDescription.Builder job() {
    return JobDescription.builder().userId(Uid.of(ALICE)).groupId(Gid.of(ALICE));
  }

  private Message ask(JobDescription.Builder job) {
    return controller
        .ask(Release.V22_05, MessageType.REQUEST_JOB_WILL_RUN, job.build(), ALICE)
        .messages()
        .get(0);
  }

  private static void starts(Message answer) {
    JobWillRunResponse start = assertInstanceOf(JobWillRunResponse.class, answer.body());
    assertEquals("n1", start.nodeList());
  }

  @Test
  void aLimitOfItsPartitionKeepsNoJobFromAStart() {
    starts(ask(job().timeLimit(61)));
    starts(ask(job().priority(0)));
  }

  @Test
  void aJobThatItsDependencyWouldCancelAtOnceGetsNoEstimate() {
    JobId other = JobId.of(99);
    controller.put(
        Job.builder()
            .id(other)
            .request(Fixture.batch().build())
            .partition(PartitionName.of("main"))
            .state(JobState.CANCELLED)
            .submitTime(controller.now())
            .endTime(controller.now())
            .build());
    JobDescription.Builder job = job().dependency("afterok:" + other.value());
    starts(ask(job));
    job.bitFlags(RequestFlag.KILL_INVALID_DEPENDENCY.bit());
    assertEquals(Message.returnCode(SlurmError.ESLURM_DISABLED), ask(job));
    // slurmctld judges neither a held job nor an array at its submission
    starts(ask(job.build().toBuilder().priority(0)));
    starts(ask(job.build().toBuilder().script("#!/bin/sh").arrayIndexes("1-2")));
    starts(ask(job.dependency("afterany:" + other.value())));
  }

  @Test
  void aNamedJobIsEstimatedInsteadOfTheDescription() {
    JobId id = JobId.of(99);
    JobDescription.Builder named = job().jobId(id);
    assertEquals(Message.returnCode(SlurmError.ESLURM_INVALID_JOB_ID), ask(named));
    Job.Builder queued =
        Job.builder()
            .id(id)
            .request(
                Fixture.batch()
                    .userId(Uid.of(ALICE + 1))
                    .partitions(List.of(PartitionName.of("main")))
                    .memoryMiB(1)
                    .requiredNodes("n2")
                    .build())
            .partition(PartitionName.of("main"))
            .state(JobState.PENDING)
            .submitTime(controller.now());
    controller.put(queued.build());
    JobWillRunResponse start = assertInstanceOf(JobWillRunResponse.class, ask(named).body());
    assertEquals(id, start.jobId());
    assertEquals("n2", start.nodeList());
    controller.put(queued.state(JobState.CANCELLED).endTime(controller.now()).build());
    assertEquals(Message.returnCode(SlurmError.ESLURM_DISABLED), ask(named));
    controller.apply(
        Configure.builder()
            .time(controller.now())
            .config(RpcFixture.config().toBuilder().privateData(PRIVATE_JOBS).build())
            .build());
    assertEquals(Message.returnCode(SlurmError.ESLURM_INVALID_JOB_ID), ask(named));
  }

  private Instant reserveTomorrow() {
    // The handler reads the system's clock.
    Instant start = Instant.ofEpochSecond(Instant.now().getEpochSecond() + 86_400);
    reserve(ReservationChanges.builder().nodes("n1").start(start));
    return start;
  }

  private void reserve(ReservationChanges.Builder where) {
    create(where.users("-bob"));
  }

  private void create(ReservationChanges.Builder where) {
    controller.apply(
        Fixture.creation(controller.now(), where.name("later").durationMinutes(60).build()));
  }

  private void reserveAlwaysIn25Minutes(String nodes) {
    reserve(
        ReservationChanges.builder()
            .nodes(nodes)
            .start(controller.now().plusSeconds(1500))
            .flags(ReservationFlag.FLOATING.bit()));
  }

  @Test
  void noJobStartsAfterAFloatingReservationOfAllNodes() {
    reserveAlwaysIn25Minutes("ALL");
    assertEquals(Message.returnCode(SlurmError.ESLURM_RESERVATION_MAINT), ask(job().timeLimit(30)));
    starts(ask(job().timeLimit(10)));
  }

  @Test
  void noExclusiveJobStartsAfterAFloatingReservationOfItsNode() {
    reserveAlwaysIn25Minutes("n1");
    JobDescription.Builder job = job().requiredNodes("n1").shared(0);
    assertEquals(Message.returnCode(SlurmError.ESLURM_NODES_BUSY), ask(job.timeLimit(30)));
    starts(ask(job.timeLimit(10)));
  }

  @Test
  void anEstimateLeavesNoBootTimeBeforeAReservation() {
    controller.apply(
        Configure.builder()
            .time(controller.now())
            .config(
                RpcFixture.config().toBuilder()
                    .featureHelpers(FeatureHelpers.builder().build())
                    .build())
            .build());
    reserveAlwaysIn25Minutes("n1");
    starts(ask(job().timeLimit(22)));
  }

  @Test
  void aFutureReservationNeedsABeginTimeWithinIt() {
    Instant start = reserveTomorrow();
    JobDescription.Builder job = job().reservation("later").timeLimit(10);
    assertEquals(Message.returnCode(SlurmError.ESLURM_INVALID_TIME_VALUE), ask(job));
    starts(ask(job.beginTime(start.getEpochSecond())));
  }

  @Test
  void aReservationsPartitionsAreCheckedBeforeItsStart() {
    Instant start = Instant.now().plusSeconds(86_400);
    reserve(ReservationChanges.builder().nodes("n1").start(start).allowedPartitions("-main"));
    assertEquals(
        Message.returnCode(SlurmError.ESLURM_INVALID_PARTITION_NAME),
        ask(job().reservation("later").timeLimit(10)));
  }

  @Test
  void thereMustBeNodesForIt() {
    assertEquals(
        Message.returnCode(SlurmError.ESLURM_REQUESTED_NODE_CONFIG_UNAVAILABLE),
        ask(job().minNodes(2).maxNodes(2)));
  }

  @Test
  void aPartitionThatTakesNoSubmissionsIsNotPredicted() {
    Partition main = RpcFixture.config().partitions().get(0);
    Partition inactive =
        main.toBuilder().name(PartitionName.of("inactive")).flags(0).stateUp(0).build();
    controller.apply(
        Configure.builder()
            .time(Instant.ofEpochSecond(1_700_000_100))
            .config(RpcFixture.config().toBuilder().partitions(List.of(inactive, main)).build())
            .build());
    Message answer = ask(job().partition("inactive," + main.name().value()));
    assertEquals(
        main.name().value(), assertInstanceOf(JobWillRunResponse.class, answer.body()).partition());
  }

  @Test
  void enforcePartLimitsDoesNotRefuseTheDefaultMemory() {
    Partition small = RpcFixture.config().partitions().get(0).toBuilder().maxMemoryMiB(1).build();
    controller.apply(
        Configure.builder()
            .time(Instant.ofEpochSecond(1_700_000_100))
            .config(
                RpcFixture.config().toBuilder()
                    .partitions(List.of(small))
                    .enforcePartLimits(2)
                    .build())
            .build());
    starts(ask(job()));
  }

  @Test
  void aNamedNodeThatIsReservedHasAStartOnlyForAnExclusiveJob() {
    reserveTomorrow();
    JobDescription.Builder job = job().requiredNodes("n1").timeLimit(2000);
    assertEquals(Message.returnCode(SlurmError.ESLURM_REQUESTED_NODE_CONFIG_UNAVAILABLE), ask(job));
    starts(ask(job.shared(0)));
  }

  @Test
  void gangSchedulingOpensNoReservedNode() {
    controller.apply(
        Configure.builder()
            .time(controller.now())
            .config(RpcFixture.config().toBuilder().preemptMode(PreemptFlag.GANG.bit()).build())
            .build());
    reserveTomorrow();
    JobDescription.Builder job = job().excludedNodes("n2");
    starts(ask(job.timeLimit(10)));
    assertEquals(
        Message.returnCode(SlurmError.ESLURM_REQUESTED_NODE_CONFIG_UNAVAILABLE),
        ask(job.timeLimit(2000)));
  }

  @Test
  void aJobWithoutALimitEndsAtMaxTimeBeforeAReservation() {
    reserveTomorrow();
    starts(ask(job()));
  }

  @Test
  void aJobWithoutALimitEndsAtMaxWallBeforeAReservation() {
    reserveTomorrow();
    enforceLimits();
    JobDescription.Builder job = job().excludedNodes("n2");
    limitWallTime(2000);
    assertEquals(Message.returnCode(SlurmError.ESLURM_REQUESTED_NODE_CONFIG_UNAVAILABLE), ask(job));
    limitWallTime(10);
    starts(ask(job));
  }

  /** Only a time that the user has named must cover --time-min. */
  @Test
  void aLimitOnMinutesBelowTimeMinLeavesAnEstimate() {
    enforceLimits();
    limitAlice(alice -> alice.maxTresMinutesPerJob(TresAmounts.of("1=10")));
    starts(ask(job().timeMin(30)));
  }

  @Test
  void aReservationForAnAccountIsForThoseBelowIt() {
    enforceLimits();
    Association root = Association.builder().id(AssociationId.of(1)).account("root").build();
    Association science = below(root, "science").build();
    Association physics = below(science, "physics").build();
    Association alice =
        below(physics, "physics").user("alice").userId(Uid.of(ALICE)).isDefault(true).build();
    controller.apply(
        AccountingChanged.builder()
            .time(controller.now())
            .associations(List.of(root, science, physics, alice))
            .build());
    Instant start = Instant.ofEpochSecond(Instant.now().getEpochSecond() + 86_400);
    create(ReservationChanges.builder().nodes("n1").start(start).accounts("science"));
    starts(ask(job().reservation("later").timeLimit(10).beginTime(start.getEpochSecond())));
  }

  private static Association.Builder below(Association parent, String account) {
    return Association.builder()
        .id(AssociationId.of(parent.id().value() + 1))
        .parentId(parent.id())
        .account(account);
  }

  private void enforceLimits() {
    controller.apply(
        Configure.builder()
            .time(controller.now())
            .config(
                RpcFixture.config().toBuilder()
                    .accountingStorageEnforce(ASSOCIATIONS_AND_LIMITS)
                    .parameters(List.of(Fixture.SLURMDBD))
                    .build())
            .build());
  }

  private void limitWallTime(long minutes) {
    limitAlice(alice -> alice.maxWallMinutesPerJob(minutes));
  }

  private void limitAlice(UnaryOperator<Association.Builder> limit) {
    Association root = Association.builder().id(AssociationId.of(1)).account("root").build();
    Association.Builder alice =
        root.toBuilder()
            .id(AssociationId.of(2))
            .parentId(root.id())
            .user("alice")
            .userId(Uid.of(ALICE))
            .isDefault(true);
    controller.apply(
        AccountingChanged.builder()
            .time(controller.now())
            .associations(List.of(root, limit.apply(alice).build()))
            .build());
  }

  @Test
  void aRangeHasItsMostNodesOrOnlyTheNamedOnes() {
    controller.apply(
        Configure.builder().time(controller.now()).config(RpcFixture.config()).build());
    JobDescription.Builder job =
        job().minNodes(1).maxNodes(2).bitFlags(RequestFlag.USE_MIN_NODES.bit());
    assertEquals("n[1-2]", ((JobWillRunResponse) ask(job).body()).nodeList());
    starts(ask(job.bitFlags(0).requiredNodes("n1")));
  }

  @ParameterizedTest
  @CsvSource({
    "25.05, 'main,empty', ESLURM_REQUESTED_NODE_CONFIG_UNAVAILABLE",
    "25.11, 'main,empty', ESLURM_REQUESTED_PART_CONFIG_UNAVAILABLE",
    "26.05, empty, ESLURM_REQUESTED_PART_CONFIG_UNAVAILABLE",
    "26.05, 'empty,main', ESLURM_REQUESTED_NODE_CONFIG_UNAVAILABLE"
  })
  void anEmptyLastPartitionDecidesTheError(String release, String asked, SlurmError error) {
    Partition main = RpcFixture.config().partitions().get(0);
    Partition empty =
        main.toBuilder().name(PartitionName.of("empty")).nodes(null).members(List.of()).build();
    controller.apply(
        Configure.builder()
            .time(controller.now())
            .config(
                RpcFixture.config().toBuilder()
                    .release(release)
                    .partitions(List.of(main, empty))
                    .build())
            .build());
    assertEquals(Message.returnCode(error), ask(job().partition(asked).minCpusPerNode(999)));
  }
}
