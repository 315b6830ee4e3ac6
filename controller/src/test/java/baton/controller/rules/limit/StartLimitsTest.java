package baton.controller.rules.limit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.apply.TestTopologies;
import baton.controller.apply.change.Reply;
import baton.controller.command.AccountingChanged;
import baton.controller.command.Caller;
import baton.controller.command.JobChanges;
import baton.controller.command.PartitionChanges;
import baton.controller.command.RequeueJob;
import baton.controller.command.ReservationChanges;
import baton.controller.command.TimePassed;
import baton.controller.command.TopJobs;
import baton.controller.command.UpdateJob;
import baton.controller.command.UpdatePartition;
import baton.controller.model.Association;
import baton.controller.model.CountedFor;
import baton.controller.model.GresLine;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.Parameter;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.accounting.AssociationId;
import baton.controller.model.accounting.QosId;
import baton.controller.model.accounting.TresAmounts;
import baton.controller.model.flag.EnforceFlag;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.flag.OverSubscribeFlag;
import baton.controller.model.flag.QosFlag;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.model.flag.SelectTypeParameter;
import baton.controller.model.flag.ShareMode;
import baton.controller.rules.gres.GresFlag;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.partition.PartitionAdmission;
import baton.controller.rules.partition.ShownSharing;
import baton.controller.rules.tres.JobTres;
import baton.controller.scheduler.ImmediateStart;
import baton.protocol.error.SlurmError;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What limits mean beside each other, for jobs that run, and for whom they are lifted. */
class StartLimitsTest {
  private static final TresAmounts ONE = TresAmounts.of("1=1");
  private static final TresAmounts TWO = TresAmounts.of("1=2");

  private final LimitedCluster limited = new LimitedCluster();
  private final Fixture cluster = limited.cluster;

  private void passed(long seconds) {
    cluster.pass(seconds);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
  }

  private Reply update(Caller caller, JobId id, JobChanges.Builder changes) {
    return cluster
        .apply(
            UpdateJob.builder()
                .time(cluster.now())
                .caller(caller)
                .jobId(id)
                .changes(changes.build())
                .build())
        .reply();
  }

  /** The first to wait age first; who is too much has his turn when another has begun. */
  @Test
  void asManyAgeAsLimitsAllow() {
    cluster.configure(config -> config.priorityType("priority/multifactor"));
    limited.account(one -> one.groupJobsAccrue(3));
    passed(1);
    for (int i = 0; i < 4; i++) {
      cluster.accepted(large());
    }
    JobId array = cluster.accepted(large().arrayIndexes("1-3"));
    assertEquals(3, ageing());
    cluster.end(started(), 0);
    passed(1000);
    assertEquals(3, ageing());
    limited.account(one -> one.groupJobsAccrue(5));
    passed(1000);
    assertEquals(5, ageing());
    assertNull(cluster.job(array).accrueTime(), "one of its tasks has left it");
  }

  /** One at a time. */
  private static JobRequest.Builder large() {
    return Fixture.batch().minNodes(2).minCpus(8);
  }

  private JobId started() {
    cluster.schedule();
    return cluster.state().jobs().values().stream()
        .filter(job -> job.state() == JobState.RUNNING)
        .findFirst()
        .map(Job::id)
        .orElseThrow();
  }

  private long ageing() {
    return cluster.state().jobs().values().stream()
        .filter(job -> job.state() == JobState.PENDING && job.accrueTime() != null)
        .mapToLong(JobArrays::jobCount)
        .sum();
  }

  @Test
  void enforcePartLimitsChecksEachQosOfAList() {
    limited.qos(one -> one.priority(10)).partition(main -> main.denyQos("normal"));
    cluster.configure(config -> config.release(Release.V24_11.label()).enforcePartLimits(2));
    cluster.accepted(Fixture.batch().qos("ofmain"));
    assertEquals(
        Reply.rejected(SlurmError.ESLURM_INVALID_QOS),
        cluster.submit(Fixture.batch().qos("ofmain,normal").build()));
  }

  /** sbatch --qos=ofmain,normal, as slurmctld 24.11 takes it. */
  @Test
  void aJobStartsWithTheFirstQosThatLetsIt() {
    cluster.configure(config -> config.release(Release.V24_11.label()));
    limited.qos(one -> one.priority(10).maxJobsPerUser(1));
    JobId first = cluster.accepted(Fixture.batch().qos("ofmain,normal"));
    JobId second = cluster.accepted(Fixture.batch().qos("ofmain,normal"));
    assertEquals(QosId.of(1), cluster.job(second).qosId(), "it waits with the highest");
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(second).state());
    assertEquals(QosId.of(1), cluster.job(first).qosId());
    assertEquals(QosId.of(2), cluster.job(second).qosId());
    cluster.sendLaunch(second);
    cluster.apply(
        RequeueJob.builder().time(cluster.now()).caller(Fixture.ROOT).jobId(second).build());
    cluster.pass(5);
    cluster.end(second, 9);
    assertEquals(QosId.of(1), cluster.job(second).qosId());
  }

  @Test
  void whatAllBelowAnAccountHaveCounts() {
    limited.account(one -> one.groupTres(ONE));
    JobId first = cluster.accepted(Fixture.batch());
    JobId second = cluster.accepted(Fixture.batch());
    assertNull(limited.reason(first));
    cluster.schedule();
    assertEquals(JobReason.ASSOC_GRP_CPU, cluster.job(second).reason());
    cluster.end(first, 0);
    assertNull(limited.reason(second));
  }

  /** As sites keep the queues of their debug partitions short. */
  @Test
  void jobsCountForTheQosOfTheirPartitionWhileTheyWait() {
    limited.partitionQos(one -> one.maxSubmitJobsPerUser(2));
    JobId first = cluster.accepted(Fixture.batch());
    cluster.accepted(Fixture.batch());
    assertInstanceOf(Reply.Rejected.class, cluster.submit(Fixture.batch().build()));
    cluster.schedule();
    assertInstanceOf(Reply.Rejected.class, cluster.submit(Fixture.batch().build()));
    cluster.end(first, 0);
    cluster.accepted(Fixture.batch());
  }

  /** Up to 22.05 the accounts themselves are meant, later all below them, too. */
  @Test
  void anAccountAboveIsListedWithItsAccountsSince2302() {
    JobId id = cluster.accepted(Fixture.batch());
    limited.partition(partition -> partition.allowAccounts("root"));
    for (String release : List.of("22.05", "23.02")) {
      limited.configure(config -> config.release(release));
      Partition main = cluster.state().partitions().get(cluster.job(id).partition()).orElseThrow();
      assertEquals(
          release.equals("22.05")
              ? new PartitionAdmission.Denial(
                  JobReason.ACCOUNT_NOT_ALLOWED, SlurmError.ESLURM_INVALID_ACCOUNT)
              : null,
          new PartitionAdmission(cluster.state())
              .accountAndQos(CountedFor.of(cluster.job(id)), main));
    }
  }

  @Test
  void aJobThatNamedNoTimeTakesALimitThatIsSetLater() {
    JobId open = cluster.accepted(Fixture.batch().timeLimitMinutes(NoVal.NO_VAL));
    JobId brief = cluster.accepted(Fixture.batch().timeLimitMinutes(3));
    assertEquals(NoVal.NO_VAL, cluster.job(open).timeLimitMinutes());
    limited.alice(one -> one.maxWallMinutesPerJob(5));
    assertEquals(5, cluster.job(open).timeLimitMinutes());
    assertEquals(3, cluster.job(brief).timeLimitMinutes());
    assertNull(limited.reason(open));
    limited.alice(one -> one.maxWallMinutesPerJob(NoVal.INFINITE));
    assertEquals(NoVal.NO_VAL, cluster.job(open).timeLimitMinutes());
  }

  @Test
  void aJobThatNamedNoTimeTakesTheLimitOfItsNewQos() {
    limited
        .partitionQos(one -> one.maxWallMinutesPerJob(5))
        .partition(one -> one.qos(null))
        .alice(one -> one.qos(List.of(QosId.of(1), QosId.of(2))));
    JobId open = cluster.accepted(Fixture.batch().timeLimitMinutes(NoVal.NO_VAL));
    assertEquals(NoVal.NO_VAL, cluster.job(open).timeLimitMinutes());
    assertEquals(Reply.ACCEPTED, update(Fixture.ALICE, open, JobChanges.builder().qos("ofmain")));
    assertEquals(5, cluster.job(open).timeLimitMinutes());
    assertNull(limited.reason(open));
  }

  @Test
  void theLimitOfTheQosHidesThatOfTheAssociation() {
    limited.alice(one -> one.maxTresPerJob(ONE)).qos(one -> one.maxTresPerJob(TWO));
    assertNull(limited.reason(cluster.accepted(Fixture.batch().minCpus(2))));
    assertEquals(
        JobReason.QOS_MAX_CPU_PER_JOB,
        limited.reason(cluster.accepted(Fixture.batch().minCpus(3))));
  }

  @Test
  void onePlanDoesNotStartMoreThanAreAllowed() {
    limited.alice(one -> one.maxJobs(1));
    JobId first = cluster.accepted(Fixture.batch());
    JobId second = cluster.accepted(Fixture.batch());
    cluster.schedule();
    assertEquals(1, cluster.state().index().holdings().size());
    assertEquals(JobReason.ASSOC_MAX_JOBS, cluster.job(second).reason());
    assertNull(cluster.job(second).startTime());
    assertEquals(JobReason.NONE, cluster.job(first).reason());
  }

  private void reserveMagneticLater() {
    ReservationChanges.Builder later =
        ReservationChanges.builder()
            .name("later")
            .users("alice")
            .nodes("n[1-2]")
            .flags(ReservationFlag.MAGNETIC.bit())
            .start(cluster.now().plusSeconds(600))
            .durationMinutes(600);
    cluster.createReservation(later.build());
  }

  @Test
  void aLaterMagneticReservationHidesNoLimitThatIsReached() {
    limited.account(one -> one.groupTres(TresAmounts.of("4=1")));
    cluster.accepted(Fixture.batch().minCpus(4).taskCount(4).timeLimitMinutes(5));
    cluster.schedule();
    reserveMagneticLater();
    JobId first = cluster.accepted(Fixture.batch().timeLimitMinutes(5));
    JobId second = cluster.accepted(Fixture.batch().timeLimitMinutes(5));
    cluster.schedule();
    assertEquals(JobReason.ASSOC_GRP_NODE, cluster.job(second).reason());
    assertEquals(JobReason.ASSOC_GRP_NODE, cluster.job(first).reason());
  }

  @Test
  void aLaterMagneticReservationHidesNoLimit() {
    reserveMagneticLater();
    JobId id = cluster.accepted(Fixture.batch().minNodes(2).minCpus(2).timeLimitMinutes(60));
    limited.account(one -> one.groupTres(TresAmounts.of("4=1")));
    cluster.schedule();
    assertEquals(JobReason.ASSOC_GRP_NODE, cluster.job(id).reason());
  }

  /** Two jobs on one node are one node of the account. */
  @Test
  void aNodeCountsOnce() {
    limited.account(one -> one.groupTres(TresAmounts.of("4=1")));
    JobId first = cluster.accepted(Fixture.batch());
    JobId beside = cluster.accepted(Fixture.batch());
    cluster.schedule();
    assertNotNull(cluster.job(first).startTime());
    assertNotNull(cluster.job(beside).startTime());
    JobId elsewhere = cluster.accepted(Fixture.batch().minCpus(4));
    cluster.schedule();
    assertEquals(JobReason.ASSOC_GRP_NODE, cluster.job(elsewhere).reason());
  }

  @Test
  void wholeNodesDecideWhichLimitComesFirst() {
    JobId id = cluster.accepted(Fixture.batch().shareMode(0).timeLimitMinutes(60));
    limited.partitionQos(one -> one.maxTresRunMinutesPerUser(TresAmounts.of("1=100")));
    limited.qos(one -> one.groupTresRunMinutes(TresAmounts.of("1=25")));
    cluster.schedule();
    assertEquals(JobReason.QOS_MAX_CPU_RUN_MINS_PER_USER, cluster.job(id).reason());
  }

  @ParameterizedTest
  @CsvSource({
    "22.05, select/cons_tres, 5000, ASSOC_GRP_NODE",
    "24.11, select/cons_tres, 5000, RESOURCES",
    "24.11, select/cons_tres, 20, ASSOC_GRP_NODE",
    "24.11, select/linear, 5000, ASSOC_GRP_NODE"
  })
  void aJobAtALimitOnNodesAwaitsThoseThatCountBeyondTheWindow(
      String release, String select, long busyMinutes, JobReason reason) {
    cluster.configure(config -> config.release(release).selectType(select));
    cluster.accepted(
        Fixture.batch().minNodes(2).minCpus(8).taskCount(8).timeLimitMinutes(busyMinutes));
    cluster.schedule();
    limited.account(one -> one.groupTres(TresAmounts.of("4=2")));
    JobId id = cluster.accepted(Fixture.batch());
    assertEquals(
        SlurmError.ESLURM_ACCOUNTING_POLICY,
        ImmediateStart.of(cluster.state(), cluster.job(id), cluster.now()).hindrance());
    cluster.schedule();
    assertEquals(reason, cluster.job(id).reason());
  }

  @ParameterizedTest
  @CsvSource({"22.05", "24.11"})
  void aJobThatNamesBusyNodesThatCountAwaitsThem(String release) {
    cluster.configure(config -> config.release(release));
    cluster.accepted(Fixture.batch().minNodes(2).minCpus(8).taskCount(8));
    cluster.schedule();
    limited.account(one -> one.groupTres(TresAmounts.of("4=2")));
    JobId id = cluster.accepted(Fixture.batch().requiredNodes("n1"));
    assertEquals(
        SlurmError.ESLURM_NODES_BUSY,
        ImmediateStart.of(cluster.state(), cluster.job(id), cluster.now()).hindrance());
    cluster.schedule();
    assertEquals(JobReason.RESOURCES, cluster.job(id).reason());
  }

  @Test
  void aJobThatAddsNoNodePassesALoweredLimit() {
    cluster.accepted(Fixture.batch().minNodes(2).minCpus(2));
    cluster.schedule();
    limited.account(one -> one.groupTres(TresAmounts.of("4=1")));
    JobId beside = cluster.accepted(Fixture.batch());
    JobId wide = cluster.accepted(Fixture.batch().minNodes(2).minCpus(2));
    cluster.schedule();
    assertNotNull(cluster.job(beside).startTime());
    assertEquals(JobReason.ASSOC_GRP_NODE, cluster.job(wide).reason());
  }

  @Test
  void aLimitOnWholeNodesStillShowsWhenTheNodeIsDown() {
    limited.qos(one -> one.maxTresPerJob(TWO));
    JobId id = cluster.accepted(Fixture.batch().shareMode(0).excludedNodes("n2"));
    cluster.schedule();
    assertEquals(JobReason.QOS_MAX_CPU_PER_JOB, cluster.job(id).reason());
    cluster.setNode(NodeName.of("n1"), NodeState.DOWN.value());
    cluster.schedule();
    assertEquals(JobReason.QOS_MAX_CPU_PER_JOB, cluster.job(id).reason());
    limited.qos(one -> one.maxTresPerJob(TresAmounts.of("1=9")));
    cluster.schedule();
    assertEquals(JobReason.NODE_NOT_AVAILABLE, cluster.job(id).reason());
  }

  @Test
  void aSecondQosThatThePartitionDeniesWaitsBehindTheFirst() {
    cluster.configure(config -> config.release(Release.V24_11.label()));
    limited.qos(one -> one.priority(10)).partitionQos(one -> one).partition(main -> main.qos(null));
    cluster.accepted(Fixture.batch().minNodes(2).minCpus(2).shareMode(0));
    JobId id = cluster.accepted(Fixture.batch().qos("normal,ofmain"));
    limited.partition(main -> main.denyQos("ofmain"));
    cluster.schedule();
    assertEquals(JobReason.PRIORITY, cluster.job(id).reason());
  }

  @Test
  void aJobWithoutATimeLimitGetsTheTightestAndFollowsIt() {
    limited.alice(one -> one.maxWallMinutesPerJob(7)).qos(one -> one.maxWallMinutesPerJob(5));
    JobId id = cluster.accepted(Fixture.batch());
    assertEquals(5, cluster.job(id).timeLimitMinutes());
    JobId own = cluster.accepted(Fixture.batch().timeLimitMinutes(4));
    limited.qos(one -> one.maxWallMinutesPerJob(9));
    assertEquals(9, cluster.job(id).timeLimitMinutes());
    assertEquals(4, cluster.job(own).timeLimitMinutes());
  }

  /** What waits elsewhere is refused where the QOS says so. */
  @Test
  void someQosRefuseWhatTheyCannotHave() {
    limited.qos(one -> one.maxTresPerJob(ONE).flags(QosFlag.DENY_ON_LIMIT.bit()));
    assertInstanceOf(Reply.Rejected.class, cluster.submit(Fixture.batch().minCpus(2).build()));
    limited.qos(one -> one.flags(0));
    assertEquals(
        JobReason.QOS_MAX_CPU_PER_JOB,
        limited.reason(cluster.accepted(Fixture.batch().minCpus(2))));
  }

  @Test
  void whoHasUsedUpTheMinutesOfAJobEnds() {
    limited.alice(one -> one.maxTresMinutesPerJob(TWO));
    JobId id = cluster.accepted(Fixture.batch().timeLimitMinutes(2));
    cluster.schedule();
    cluster.sendLaunch(id);
    limited.alice(one -> one.maxTresMinutesPerJob(ONE));
    passed(59);
    assertEquals(JobState.RUNNING, cluster.job(id).state());
    passed(1);
    assertEquals(JobState.TIMEOUT, cluster.job(id).state());
  }

  @Test
  void whatAnOperatorAllowsIsAllowed() {
    limited.alice(one -> one.maxTresPerJob(ONE).maxWallMinutesPerJob(5));
    JobId id = cluster.accepted(Fixture.batch().timeLimitMinutes(5));
    JobChanges.Builder more = JobChanges.builder().minCpus(2).timeLimitMinutes(60);
    update(Fixture.ROOT, id, more);
    assertNull(limited.reason(id));
    update(Fixture.ALICE, id, JobChanges.builder().timeLimitMinutes(50));
    assertEquals(JobReason.ASSOC_MAX_WALL_PER_JOB, limited.reason(id));
  }

  @Test
  void nobodyMovesHisJobBeyondLimits() {
    limited
        .qos(one -> one.flags(QosFlag.DENY_ON_LIMIT.bit()))
        .partitionQos(one -> one.maxTresPerJob(ONE))
        .partition(one -> one.qos(null))
        .alice(one -> one.qos(java.util.List.of(QosId.of(1), QosId.of(2))));
    JobId id = cluster.accepted(Fixture.batch().minCpus(2));
    assertEquals(Reply.ACCEPTED, update(Fixture.ALICE, id, JobChanges.builder().qos("ofmain")));
    limited
        .partitionQos(one -> one.flags(QosFlag.DENY_ON_LIMIT.bit()))
        .partition(one -> one.qos(null));
    update(Fixture.ALICE, id, JobChanges.builder().qos("normal"));
    assertInstanceOf(
        Reply.Rejected.class, update(Fixture.ALICE, id, JobChanges.builder().qos("ofmain")));
    assertEquals(Reply.ACCEPTED, update(Fixture.ROOT, id, JobChanges.builder().qos("ofmain")));
  }

  @Test
  void aQosMayLiftLimitsOfThePartition() {
    limited.partition(one -> one.maxTimeMinutes(10).maxNodes(1));
    Job wide =
        cluster.job(cluster.accepted(Fixture.batch().minNodes(2).maxNodes(2).timeLimitMinutes(20)));
    cluster.schedule();
    assertNull(cluster.job(wide.id()).startTime());
    limited.qos(
        one -> one.flags(QosFlag.PARTITION_MAX_NODES.bit() | QosFlag.PARTITION_TIME_LIMIT.bit()));
    cluster.schedule();
    assertNotNull(cluster.job(wide.id()).startTime());
    assertEquals(20, cluster.job(wide.id()).timeLimitMinutes());
  }

  @Test
  void limitsMayBePartsOfTheCluster() {
    limited
        .qos(one -> one.flags(QosFlag.RELATIVE.bit()).maxTresPerJob(TresAmounts.of("1=25")))
        .configure(config -> config);
    assertNull(limited.reason(cluster.accepted(Fixture.batch().minCpus(2))));
    assertEquals(
        JobReason.QOS_MAX_CPU_PER_JOB,
        limited.reason(cluster.accepted(Fixture.batch().minCpus(3))));
  }

  @Test
  void aQosMayMultiplyLimitsOfAssociations() {
    limited.alice(one -> one.maxTresPerJob(ONE)).qos(one -> one.limitFactor(2));
    assertNull(limited.reason(cluster.accepted(Fixture.batch().minCpus(2))));
    assertEquals(
        JobReason.ASSOC_MAX_CPU_PER_JOB,
        limited.reason(cluster.accepted(Fixture.batch().minCpus(3))));
  }

  @Test
  void ofARangeOfNodesAJobGetsAsManyAsItsLimitAllows() {
    limited.qos(one -> one.maxTresPerJob(TresAmounts.of("4=1")));
    JobId id = cluster.accepted(Fixture.batch().minNodes(1).maxNodes(2));
    assertEquals(1, cluster.job(id).trialNodes());
    cluster.schedule();
    assertEquals(1, cluster.job(id).allocation().get(0).nodes().size());
  }

  @Test
  void aJobAtALimitIsCountedAgainAfterAnUpdateThatFits() {
    cluster.configure(config -> config.release("22.05"));
    limited.alice(one -> one.maxTresPerJob(ONE));
    JobId id = cluster.accepted(Fixture.batch().taskCount(2).minCpus(2));
    cluster.schedule();
    assertEquals(JobReason.ASSOC_MAX_CPU_PER_JOB, cluster.job(id).reason());
    assertEquals(1, cluster.job(id).trialNodes());
    cluster.update(id, JobChanges.builder().requiredNodes("n[1-2]"));
    cluster.schedule();
    assertEquals(2, cluster.job(id).trialNodes());
    cluster.update(id, JobChanges.builder().requiredNodes("n1").minTmpDiskMiB(1_000_000));
    assertEquals(2, cluster.job(id).trialNodes());
  }

  @Test
  void aSubmitLimitOfThePartitionsQosHidesThatOfTheJobs() {
    limited.qos(one -> one.groupSubmitJobs(1)).partitionQos(one -> one.groupSubmitJobs(2));
    cluster.accepted(Fixture.batch());
    cluster.accepted(Fixture.batch());
    assertInstanceOf(Reply.Rejected.class, cluster.submit(Fixture.batch().build()));
  }

  @Test
  void aJobThatNeedsMoreOfItsRangeThanALoweredLimitAllowsWaitsForThat() {
    JobId id = cluster.accepted(Fixture.batch().minNodes(1).maxNodes(2).taskCount(8));
    limited.qos(one -> one.maxTresPerJob(TresAmounts.of("4=1")));
    cluster.schedule();
    assertEquals(JobReason.QOS_MAX_NODE_PER_JOB, cluster.job(id).reason());
  }

  @Test
  void noNodesAreKeptForWhoDoesNotReserve() {
    JobId id = cluster.accepted(Fixture.batch());
    StartLimits limits = limited.limits();
    assertTrue(limits.mayReserve(cluster.job(id)));
    limited.alice(one -> one.minPriorityThreshold(cluster.job(id).priority() + 1));
    assertFalse(limited.limits().mayReserve(cluster.job(id)));
    limited
        .alice(one -> one.minPriorityThreshold(0))
        .qos(one -> one.flags(QosFlag.NO_RESERVE.bit()));
    assertFalse(limited.limits().mayReserve(cluster.job(id)));
  }

  @Test
  void someQosAreForReservations() {
    limited.qos(one -> one.flags(QosFlag.REQUIRES_RESERVATION.bit()));
    assertInstanceOf(Reply.Rejected.class, cluster.submit(Fixture.batch().build()));
  }

  @Test
  void onlySomeWaitingJobsAge() {
    limited
        .configure(config -> config.priorityType("priority/multifactor"))
        .alice(one -> one.maxJobsAccrue(1));
    JobId first = cluster.accepted(Fixture.batch().minCpus(4));
    JobId second = cluster.accepted(Fixture.batch().minCpus(4));
    assertNotNull(cluster.job(first).accrueTime());
    assertNull(cluster.job(second).accrueTime());
    cluster.schedule();
    cluster.end(first, 0);
    JobId third = cluster.accepted(Fixture.batch().minCpus(4));
    assertNotNull(cluster.job(third).accrueTime());
  }

  @ParameterizedTest
  @ValueSource(strings = {"user", "account", "qos", "partition"})
  void nodesAreNotCheckedWhileRunningJobsFillALimit(String whose) {
    switch (whose) {
      case "user" -> limited.alice(one -> one.maxJobs(1));
      case "account" -> limited.account(one -> one.groupJobs(1));
      case "qos" -> limited.qos(one -> one.maxJobsPerUser(1));
      default -> limited.partitionQos(one -> one.maxJobsPerAccount(1));
    }
    JobRequest unfit = Fixture.batch().memoryMiB(999_999).build();
    JobId first = cluster.accepted(Fixture.batch());
    assertInstanceOf(Reply.JobFailed.class, cluster.submit(unfit));
    cluster.schedule();
    assertInstanceOf(Reply.JobAccepted.class, cluster.submit(unfit));
    cluster.end(first, 0);
    assertInstanceOf(Reply.JobFailed.class, cluster.submit(unfit));
  }

  @ParameterizedTest
  @ValueSource(strings = {"user", "account", "qos", "partition"})
  void nodesAreNotCountedForAJobBeyondALimitOnNodes(String whose) {
    JobRequest wide =
        Fixture.batch()
            .minNodes(2)
            .excludedNodes("n[2-" + cluster.state().nodes().size() + "]")
            .build();
    assertInstanceOf(Reply.JobFailed.class, cluster.submit(wide));
    TresAmounts node = TresAmounts.of("4=1");
    switch (whose) {
      case "user" -> limited.alice(one -> one.maxTresPerJob(node));
      case "account" -> limited.account(one -> one.groupTres(node));
      case "qos" -> limited.qos(one -> one.maxTresPerAccount(node));
      default -> limited.partitionQos(one -> one.maxTresPerUser(node));
    }
    assertInstanceOf(Reply.JobAccepted.class, cluster.submit(wide));
    JobRequest fitsNoNode = wide.toBuilder().memoryMiB(999_999).build();
    assertInstanceOf(Reply.JobFailed.class, cluster.submit(fitsNoNode));
  }

  @Test
  void aWholeNodeCountsEvenIfTheStartLiesBeyondTheBackfillWindow() {
    int nodes = cluster.state().nodes().size();
    cluster.accepted(Fixture.batch().minNodes(nodes).minCpus(nodes).timeLimitMinutes(100_000L));
    cluster.schedule();
    limited.alice(one -> one.maxTresPerJob(ONE));
    JobId whole = cluster.accepted(Fixture.batch().shareMode(ShareMode.ALONE));
    cluster.schedule();
    assertEquals(JobReason.ASSOC_MAX_CPU_PER_JOB, cluster.job(whole).reason());
  }

  @ParameterizedTest
  @CsvSource({"bf_continue, RESOURCES", "assoc_limit_stop, PRIORITY"})
  void aJobWhoseWholeNodeExceedsALimitBlocksOnlyWithAssocLimitStop(String option, JobReason next) {
    cluster.configure(config -> config.schedulerParameters(option));
    int nodes = cluster.state().nodes().size();
    cluster.accepted(Fixture.batch().minNodes(nodes).minCpus(nodes).shareMode(ShareMode.ALONE));
    cluster.schedule();
    limited.alice(one -> one.maxTresPerJob(ONE));
    JobId whole = cluster.accepted(Fixture.batch().shareMode(ShareMode.ALONE));
    JobId later = cluster.accepted(Fixture.batch());
    cluster.schedule();
    assertEquals(JobReason.ASSOC_MAX_CPU_PER_JOB, cluster.job(whole).reason());
    assertEquals(next, cluster.job(later).reason());
  }

  @Test
  void aLimitIsReportedBeforeATopologyThatHasNoPlace() {
    cluster.configure(
        config -> config.release("24.11").topologies(List.of(TestTopologies.islands(2, 1))));
    Reply reply = cluster.submit(Fixture.batch().minNodes(2).minCpus(2).build());
    Reply.JobFailed failed = assertInstanceOf(Reply.JobFailed.class, reply);
    assertEquals(SlurmError.ESLURM_REQUESTED_TOPO_CONFIG_UNAVAILABLE, failed.error());
    Job job = cluster.job(failed.jobId());
    assertNull(ImmediateStart.errorBefore(failed.error(), cluster.state(), job, cluster.now()));
    limited.alice(one -> one.maxTresPerJob(ONE));
    assertEquals(
        SlurmError.ESLURM_ACCOUNTING_POLICY,
        ImmediateStart.errorBefore(failed.error(), cluster.state(), job, cluster.now()));
  }

  /** srun --immediate failed on idle nodes. */
  @Test
  void aJobThatWaitsForALimitDoesNotGoFirst() {
    limited.alice(one -> one.maxTresPerJob(ONE));
    JobId big = cluster.accepted(Fixture.batch().minCpus(2));
    Job first = cluster.job(cluster.accepted(Fixture.batch()));
    assertNotNull(ImmediateStart.of(cluster.state(), first, cluster.now()).start());
    cluster.schedule();
    assertEquals(JobReason.ASSOC_MAX_CPU_PER_JOB, cluster.job(big).reason());
    Job second = cluster.job(cluster.accepted(Fixture.batch()));
    assertNotNull(ImmediateStart.of(cluster.state(), second, cluster.now()).start());
  }

  @ParameterizedTest
  @CsvSource({"23.11, ESLURM_NOT_TOP_PRIORITY", "24.05,"})
  void aJobAtANewerLimitGoesFirstInEarlierReleases(String release, SlurmError expected) {
    cluster.configure(config -> config.release(release));
    limited.alice(one -> one.maxTresPerJob(TresAmounts.of("2=100")));
    JobId big = cluster.accepted(Fixture.batch().memoryMiB(200));
    cluster.schedule();
    assertEquals(JobReason.ASSOC_MAX_MEM_PER_JOB, cluster.job(big).reason());
    Job next = cluster.job(cluster.accepted(Fixture.batch().memoryMiB(50)));
    assertEquals(expected, ImmediateStart.of(cluster.state(), next, cluster.now()).hindrance());
  }

  @ParameterizedTest
  @CsvSource({
    "22.05, ESLURM_REQUESTED_PART_CONFIG_UNAVAILABLE",
    "24.11, ESLURM_ACCOUNTING_POLICY",
    "26.05, ESLURM_REQUESTED_PART_CONFIG_UNAVAILABLE"
  })
  void thePartitionsErrorPrecedesLimitsOnResources(String release, SlurmError atMaxJobs) {
    cluster.configure(config -> config.release(release));
    limited.partition(one -> one.maxNodes(1));
    limited.alice(one -> one.maxTresPerJob(ONE));
    Job job = cluster.job(cluster.accepted(large().maxNodes(2)));
    assertEquals(
        SlurmError.ESLURM_REQUESTED_PART_CONFIG_UNAVAILABLE,
        ImmediateStart.of(cluster.state(), job, cluster.now()).hindrance());
    limited.alice(one -> one.maxJobs(0));
    assertEquals(atMaxJobs, ImmediateStart.of(cluster.state(), job, cluster.now()).hindrance());
  }

  @Test
  void anAllocationThatIsLeftToThePlanMeetsNoLimitOnCpus() {
    limited.alice(one -> one.maxTresPerJob(ONE));
    cluster.setNode(NodeName.of("n2"), NodeFlag.DRAIN.bit());
    JobRequest.Builder request =
        large().timeLimitMinutes(10).deadline(cluster.now().plusSeconds(3600));
    Job job = cluster.job(cluster.accepted(request));
    assertEquals(
        SlurmError.ESLURM_NODE_NOT_AVAIL,
        ImmediateStart.of(cluster.state(), job, cluster.now()).hindrance());
    limited.alice(one -> one.maxJobs(0));
    assertEquals(
        SlurmError.ESLURM_ACCOUNTING_POLICY,
        ImmediateStart.of(cluster.state(), job, cluster.now()).hindrance());
  }

  @Test
  void linearCountsTheCpusOfBusyNodesAgainstAnAllocation() {
    cluster.configure(config -> config.selectType("select/linear"));
    cluster.accepted(Fixture.batch().requiredNodes("n1"));
    cluster.schedule();
    limited.alice(one -> one.maxTresPerJob(ONE));
    Job job = cluster.job(cluster.accepted(Fixture.batch().requiredNodes("n1")));
    assertEquals(
        SlurmError.ESLURM_ACCOUNTING_POLICY,
        ImmediateStart.of(cluster.state(), job, cluster.now()).hindrance());
  }

  @ParameterizedTest
  @CsvSource({"select/linear, 1", "select/cons_tres, 0"})
  void aJobThatALimitKeepsFromItsTrialShowsTheSharingOfItsRequest(String select, int maxShare) {
    limited.partition(one -> one.maxShare(maxShare));
    limited.configure(config -> config.selectType(select));
    Job tried = cluster.job(cluster.accepted(Fixture.batch()));
    limited.alice(one -> one.maxJobs(0));
    Job untried = cluster.job(cluster.accepted(Fixture.batch()));
    assertEquals(ShareMode.ALONE, ShownSharing.of(cluster.state(), tried).request().shareMode());
    assertEquals(NoVal.NO_VAL16, ShownSharing.of(cluster.state(), untried).request().shareMode());
  }

  private void limitMemoryThatIsNotAllocated() {
    limited.configure(config -> config.selectTypeParameters(SelectTypeParameter.CR_CPU.bit()));
    limited.alice(one -> one.maxTresPerJob(TresAmounts.of("2=100")));
  }

  @Test
  void memoryThatIsNotAllocatedHoldsNoJob() {
    limitMemoryThatIsNotAllocated();
    JobId job = cluster.accepted(Fixture.batch().memoryMiB(200));
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(job).state());
  }

  @Test
  void suchMemoryGivesTheErrorOfAnAllocationThatFindsNoNodes() {
    limitMemoryThatIsNotAllocated();
    cluster.setNode(NodeName.of("n2"), NodeFlag.DRAIN.bit());
    Job job = cluster.job(cluster.accepted(Fixture.batch().memoryMiB(0).requiredNodes("n2")));
    assertEquals(
        SlurmError.ESLURM_ACCOUNTING_POLICY,
        ImmediateStart.of(cluster.state(), job, cluster.now()).hindrance());
  }

  @Test
  void allMemoryIsThatOfTheNodeThatTheJobGets() {
    redefine("n2", node -> node.realMemoryMiB(400));
    limited.alice(one -> one.maxTresPerJob(TresAmounts.of("2=500")));
    JobId small = cluster.accepted(Fixture.batch().memoryMiB(0).requiredNodes("n2"));
    JobId large = cluster.accepted(Fixture.batch().memoryMiB(0).requiredNodes("n1"));
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(small).state());
    assertEquals(JobReason.ASSOC_MAX_MEM_PER_JOB, cluster.job(large).reason());
  }

  /** The job waited for ever, whatever other GPUs were free. */
  @Test
  void aLimitOnOneTypeOfGpuHoldsOnlyJobsThatAskForIt() {
    addGpus(0);
    limited.alice(one -> one.maxTresPerJob(TresAmounts.of("1002=0")));
    JobId any = cluster.accepted(Fixture.batch().tresPerNode("gres/gpu:1"));
    JobId typed = cluster.accepted(Fixture.batch().tresPerNode("gres/gpu:a100:1"));
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(any).state());
    assertEquals(JobReason.ASSOC_MAX_GRES_PER_JOB, cluster.job(typed).reason());
  }

  @ParameterizedTest
  @CsvSource({
    "1003=1, false, ASSOC_MAX_GRES_PER_JOB",
    "1002=1, false, ASSOC_MAX_GRES_PER_JOB",
    "1003=2, false, NONE",
    "1003=1, true, NONE"
  })
  void linearCountsAllGpusOfAJobsNodes(String limit, boolean explicit, JobReason reason) {
    limited.configure(config -> config.selectType("select/linear"));
    addGpus(explicit ? GresFlag.EXPLICIT.bit() : 0);
    limited.alice(one -> one.maxTresPerJob(TresAmounts.of(limit)));
    JobId id = cluster.accepted(Fixture.batch().requiredNodes("n1"));
    cluster.schedule();
    assertEquals(reason, cluster.job(id).reason());
    assertEquals(reason == JobReason.NONE, cluster.job(id).state() == JobState.RUNNING);
  }

  @ParameterizedTest
  @CsvSource({
    "false, " + ShareMode.SHARED + ", ASSOC_MAX_GRES_PER_JOB",
    "true, " + ShareMode.ALONE + ", ASSOC_MAX_GRES_PER_JOB",
    "true, " + ShareMode.SHARED + ", NONE",
    "true, " + ShareMode.UNSET + ", NONE"
  })
  void linearCountsThemForASharingJobUnlessThePartitionForcesIt(
      boolean forced, int shareMode, JobReason reason) {
    shareLinearNodes(forced);
    limited.alice(one -> one.maxTresPerJob(TresAmounts.of("1003=1")));
    JobId id = cluster.accepted(withGpus(1).shareMode(shareMode));
    cluster.schedule();
    assertEquals(reason, cluster.job(id).reason());
    assertEquals(reason == JobReason.NONE, cluster.job(id).state() == JobState.RUNNING);
  }

  @ParameterizedTest
  @CsvSource({"1, ASSOC_GRP_GRES", "2, NONE"})
  void onlyTheirOwnGpusAddUpForJobsThatShareALinearNode(int limit, JobReason reason) {
    shareLinearNodes(false);
    limited.alice(one -> one.groupTres(TresAmounts.of("1003=" + limit)));
    List<JobId> ids =
        List.of(
            cluster.accepted(withGpus(1)),
            cluster.accepted(withGpus(1)),
            cluster.accepted(withGpus(0)));
    cluster.schedule();
    for (JobId id : ids) {
      assertEquals(reason, cluster.job(id).reason());
      assertEquals(reason == JobReason.NONE, cluster.job(id).state() == JobState.RUNNING);
    }
  }

  @ParameterizedTest
  @CsvSource({"19, ASSOC_GRP_GRES_MIN", "20, NONE"})
  void onlyTheirOwnGpusBookMinutesForJobsThatShareALinearNode(int limit, JobReason reason) {
    shareLinearNodes(false);
    limited.configure(config ->
        config.accountingStorageEnforce(
            config.accountingStorageEnforce() | EnforceFlag.SAFE.bit()));
    limited.qos(one -> one.usageFactor(1));
    limited.alice(one -> one.groupTresMinutes(TresAmounts.of("1003=" + limit)));
    List<JobId> ids =
        Stream.of(1, 1, 0)
            .map(gpus -> cluster.accepted(withGpus(gpus).timeLimitMinutes(10)))
            .toList();
    cluster.schedule();
    for (JobId id : ids) {
      assertEquals(reason, cluster.job(id).reason());
      assertEquals(reason == JobReason.NONE, cluster.job(id).state() == JobState.RUNNING);
    }
  }

  @Test
  void spentGpuMinutesHoldNoJobWithoutGpusThatSharesALinearNode() {
    shareLinearNodes(false);
    limited.configure(config -> config.priorityType("priority/multifactor"));
    limited.qos(one -> one.usageFactor(1));
    passed(0);
    JobId first = cluster.accepted(withGpus(1).timeLimitMinutes(20));
    cluster.schedule();
    cluster.sendLaunch(first);
    passed(600);
    cluster.end(first, 0);
    limited.alice(one -> one.groupTresMinutes(TresAmounts.of("1003=5")));
    JobId with = cluster.accepted(withGpus(1).timeLimitMinutes(1));
    JobId without = cluster.accepted(withGpus(0).timeLimitMinutes(1));
    cluster.schedule();
    assertEquals(JobReason.ASSOC_GRP_GRES_MIN, cluster.job(with).reason());
    assertEquals(JobState.RUNNING, cluster.job(without).state());
  }

  @ParameterizedTest
  @CsvSource({
    "1, -1, -1, ASSOC_MAX_GRES_PER_JOB",
    "-1, 1, -1, ASSOC_GRP_GRES",
    "-1, -1, 1, QOS_MAX_GRES_PER_USER",
    "2, 2, 2, NONE"
  })
  void limitsCountTheGpuThatASecondNodeAdds(int perJob, int group, int perUser, JobReason reason) {
    limited.configure(config -> config.release("22.05"));
    addGpus("n1", 0);
    addGpus("n2", 0);
    limited.alice(one -> one.maxTresPerJob(gpus(perJob)).groupTres(gpus(group)));
    limited.qos(one -> one.maxTresPerUser(gpus(perUser)));
    JobId id =
        cluster.accepted(
            Fixture.batch().taskCount(4).minCpus(4).tresPerJob("gres:gpu:1").tasksPerGpu(2));
    cluster.schedule();
    assertEquals(reason, cluster.job(id).reason());
    if (reason == JobReason.NONE) {
      assertEquals(2, JobTres.held(cluster.state(), cluster.job(id)).of(1003));
    }
  }

  private static TresAmounts gpus(int limit) {
    return TresAmounts.of(limit < 0 ? "" : "1003=" + limit);
  }

  private static JobRequest.Builder withGpus(int count) {
    return Fixture.batch()
        .requiredNodes("n1")
        .shareMode(ShareMode.SHARED)
        .tresPerNode(count == 0 ? null : "gres/gpu:" + count);
  }

  private void shareLinearNodes(boolean forced) {
    limited.configure(config -> config.selectType("select/linear"));
    addGpus(0);
    limited.partition(one -> one.maxShare(4 | (forced ? OverSubscribeFlag.FORCE.bit() : 0)));
  }

  private void addGpus(long flags) {
    addGpus("n1", flags);
  }

  private void addGpus(String name, long flags) {
    Parameter types = Parameter.builder().name("GresTypes").value("gpu").build();
    limited.configure(config -> config.parameters(List.of(Fixture.SLURMDBD, types)));
    redefine(name, node -> node.gres("gpu:a100:2"));
    GresLine gpus =
        GresLine.builder()
            .name("gpu")
            .type("a100")
            .count(2)
            .flags(GresFlag.HAS_FILE.bit() | GresFlag.HAS_TYPE.bit() | flags)
            .build();
    cluster.register(NodeName.of(name), told -> told.gres(List.of(gpus)));
  }

  private void redefine(String name, UnaryOperator<NodeDefinition.Builder> changes) {
    List<NodeDefinition> nodes =
        cluster.state().config().nodes().stream()
            .map(one ->
                one.name().value().equals(name) ? changes.apply(one.toBuilder()).build() : one)
            .toList();
    limited.configure(config -> config.nodes(nodes));
  }

  /** It got the limit, and waited for PartitionTimeLimit for ever. */
  @Test
  void aJobThatNamedNoTimeTakesNoLimitBeyondMaxTime() {
    limited.partition(one -> one.maxTimeMinutes(60));
    JobId open = cluster.accepted(Fixture.batch().timeLimitMinutes(NoVal.NO_VAL));
    limited.qos(one -> one.maxWallMinutesPerJob(1440));
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(open).state());
    assertEquals(60, cluster.job(open).timeLimitMinutes());
  }

  @Test
  void defaultMemoryIsThatOfThePartitionNow() {
    limited.partition(one -> one.defaultMemoryMiB(800).defaultMemoryPerCpu(true));
    limited.alice(one -> one.maxTresPerJob(TresAmounts.of("2=500")));
    JobId id = cluster.accepted(Fixture.batch().memoryMiB(NoVal.NO_VAL64));
    assertEquals(JobReason.ASSOC_MAX_MEM_PER_JOB, limited.reason(id));
    limited.partition(one -> one.defaultMemoryMiB(100));
    assertNull(limited.reason(id));
  }

  @Test
  void aWaitingJobFallsBackToItsUsersGeneralAssociation() {
    Association general = cluster.state().accounting().associations().require(LimitedCluster.ALICE);
    Association ofMain =
        general.toBuilder().id(AssociationId.of(4)).partition(PartitionName.of("main")).build();
    AccountingChanged.Builder changed = AccountingChanged.builder().time(cluster.now());
    cluster.apply(changed.associations(List.of(ofMain)).build());
    JobId id = cluster.accepted(Fixture.batch());
    assertEquals(ofMain.id(), cluster.job(id).associationId());
    cluster.apply(
        changed.associations(List.of()).removedAssociations(List.of(ofMain.id())).build());
    assertEquals(general.id(), cluster.job(id).associationId());
  }

  /** After a database was set up anew, her job ran under the limits of whoever got her id. */
  @Test
  void aWaitingJobFollowsItsUserToAnotherId() {
    Association hers = cluster.state().accounting().associations().require(LimitedCluster.ALICE);
    JobId id = cluster.accepted(Fixture.batch());
    AccountingChanged.Builder changed = AccountingChanged.builder().time(cluster.now());

    Association his = hers.toBuilder().user("carol").userId(Uid.of(2003)).build();
    Association anew = hers.toBuilder().id(AssociationId.of(9)).maxJobs(0).build();
    cluster.apply(changed.associations(List.of(his, anew)).build());
    assertEquals(anew.id(), cluster.job(id).associationId());
  }

  /** As with slurmctld, the association goes with the new name, and her job waits for another. */
  @Test
  void aWaitingJobLeavesAnAssociationThatWasRenamedToAnotherLogin() {
    Association hers = cluster.state().accounting().associations().require(LimitedCluster.ALICE);
    JobId id = cluster.accepted(Fixture.batch());
    AccountingChanged.Builder changed = AccountingChanged.builder().time(cluster.now());

    Association renamed = hers.toBuilder().user("alicia").build();
    cluster.apply(changed.associations(List.of(renamed)).build());
    assertEquals(hers.id(), cluster.job(id).associationId(), "the same login");

    Association his = hers.toBuilder().user("carol").userId(Uid.of(2003)).build();
    cluster.apply(changed.associations(List.of(his)).build());
    assertEquals(AssociationId.NONE, cluster.job(id).associationId());

    Association anew = hers.toBuilder().id(AssociationId.of(9)).build();
    cluster.apply(changed.associations(List.of(anew)).build());
    assertEquals(anew.id(), cluster.job(id).associationId());
  }

  @ParameterizedTest
  @ValueSource(longs = {40, NoVal.INFINITE})
  void aJobWithoutATimeTakesTheMaxWallOfTheQosThatItStartsWith(long ofFirst) {
    cluster.configure(config -> config.release(Release.V24_11.label()));
    limited.qos(one -> one.priority(10).maxJobsPerUser(1).maxWallMinutesPerJob(ofFirst));
    limited.partitionQos(one -> one.maxWallMinutesPerJob(20)).partition(main -> main.qos(null));
    JobId first = cluster.accepted(Fixture.batch().qos("ofmain,normal"));
    JobId second = cluster.accepted(Fixture.batch().qos("ofmain,normal"));
    JobId tooLong = cluster.accepted(Fixture.batch().qos("ofmain,normal").timeLimitMinutes(30));
    cluster.schedule();

    assertEquals(ofFirst, cluster.job(first).timeLimitMinutes());
    assertEquals(JobState.RUNNING, cluster.job(second).state());
    assertEquals(20, cluster.job(second).timeLimitMinutes());
    assertEquals(JobState.PENDING, cluster.job(tooLong).state());
  }

  @Test
  void tresMinutesCountTheTimeThatMaxTimeLeaves() {
    limited.qos(one -> one.maxTresMinutesPerJob(TresAmounts.of("1=20")));
    limited.partition(main -> main.maxTimeMinutes(15));
    JobId job = cluster.accepted(Fixture.batch().timeLimitMinutes(60).timeMinMinutes(5));
    cluster.schedule();
    assertEquals(15, cluster.job(job).timeLimitMinutes());
  }

  @Test
  void aJobThatIsTooLongForTresMinutesRunsForItsTimeMin() {
    limited.alice(one -> one.maxTresMinutesPerJob(TresAmounts.of("1=25")));
    JobId cut = cluster.accepted(Fixture.batch().timeLimitMinutes(90).timeMinMinutes(10));
    JobId whole = cluster.accepted(Fixture.batch().timeLimitMinutes(20).timeMinMinutes(10));
    JobId held = cluster.accepted(Fixture.batch().timeLimitMinutes(90).timeMinMinutes(40));
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(cut).state());
    assertEquals(10, cluster.job(cut).timeLimitMinutes());
    assertEquals(20, cluster.job(whole).timeLimitMinutes());
    assertEquals(JobReason.ASSOC_MAX_CPU_MINS_PER_JOB, cluster.job(held).reason());
  }

  @ParameterizedTest
  @CsvSource({"1, 25,", "1, 31, ESLURM_ACCOUNTING_POLICY", "0, 20, ESLURM_ACCOUNTING_POLICY"})
  void anAllocationStartsAtOnceOnlyIfLimitsAllowItsFullTime(
      int shareMode, long minutes, SlurmError expected) {
    limited.alice(one -> one.maxTresMinutesPerJob(TresAmounts.of("1=25")));
    JobId id =
        cluster.accepted(
            Fixture.batch().shareMode(shareMode).timeLimitMinutes(minutes).timeMinMinutes(5));
    assertEquals(
        expected, ImmediateStart.of(cluster.state(), cluster.job(id), cluster.now()).hindrance());
  }

  @Test
  void partitionTimeLimitAllowsAnyTimeMin() {
    limited.qos(one -> one.flags(QosFlag.PARTITION_TIME_LIMIT.bit()));
    limited.partition(main -> main.maxTimeMinutes(15));
    cluster.accepted(Fixture.batch().timeMinMinutes(40));
  }

  @Test
  void nodesAreCheckedOnceMaxWallAllowsTheJob() {
    limited.qos(one -> one.maxWallMinutesPerJob(10));
    JobRequest.Builder huge = Fixture.batch().memoryMiB(1 << 30);
    assertInstanceOf(Reply.JobFailed.class, cluster.submit(huge.timeLimitMinutes(10).build()));
    JobId job = cluster.accepted(huge.timeLimitMinutes(20));
    cluster.schedule();
    assertEquals(JobReason.QOS_MAX_WALL_PER_JOB, cluster.job(job).reason());
    limited.qos(one -> one.maxWallMinutesPerJob(20));
    cluster.schedule();
    assertEquals(JobReason.BAD_CONSTRAINTS, cluster.job(job).reason());
  }

  @ParameterizedTest
  @CsvSource({"1000000, 2, BAD_CONSTRAINTS", "0, 6, QOS_MAX_CPU_PER_JOB"})
  void aLimitOnTresSparesAnUnfitJobOnlyIfSomeNodeSuitsIt(long diskMiB, int tasks, JobReason shown) {
    limited.qos(one -> one.maxTresPerJob(ONE));
    JobId job = cluster.accepted(Fixture.batch().maxNodes(1).taskCount(2).minCpus(2));
    cluster.schedule();
    assertEquals(JobReason.QOS_MAX_CPU_PER_JOB, cluster.job(job).reason());
    update(Fixture.ROOT, job, JobChanges.builder().minTmpDiskMiB(diskMiB).taskCount(tasks));
    assertEquals(tasks, cluster.job(job).request().taskCount());
    cluster.schedule();
    assertEquals(shown, cluster.job(job).reason());
    assertEquals(shown == JobReason.BAD_CONSTRAINTS, cluster.job(job).priority() == 0);
  }

  @Test
  void aLimitOnTresDoesNotSpareAJobThatNamesAWrongNode() {
    limited.qos(one -> one.maxTresPerJob(ONE));
    JobId job = cluster.accepted(Fixture.batch().minCpus(2).requiredNodes("n2"));
    cluster.apply(
        UpdatePartition.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .changes(
                PartitionChanges.builder().name(cluster.job(job).partition()).nodes("n1").build())
            .build());
    cluster.schedule();
    assertEquals(JobReason.BAD_CONSTRAINTS, cluster.job(job).reason());
  }

  @ParameterizedTest
  @CsvSource({"22.05, LICENSES", "24.11, BAD_CONSTRAINTS"})
  void licensesSpareAJobThatNoNodeSuitsOnlyInOldReleases(String release, JobReason shown) {
    cluster.configure(config -> config.release(release));
    cluster.accepted(Fixture.batch().licenses("a:9"));
    JobId job = cluster.accepted(Fixture.batch().licenses("a"));
    cluster.schedule();
    update(Fixture.ROOT, job, JobChanges.builder().minTmpDiskMiB(1_000_000));
    cluster.schedule();
    assertEquals(shown, cluster.job(job).reason());
  }

  @Test
  void submitLimitsHaveTheirPlaceAmongTheChecks() {
    limited.alice(one -> one.maxSubmitJobs(0));
    Reply plain = cluster.submit(Fixture.batch().build());
    assertInstanceOf(Reply.Rejected.class, plain);
    assertEquals(plain, cluster.submit(Fixture.batch().features("[(").build()));
    assertEquals(plain, cluster.submit(Fixture.batch().reservation("nowhere").build()));
    assertEquals(plain, cluster.submit(Fixture.batch().excludedNodes("n[").build()));
    cluster.configure(config -> config.release("24.11"));
    assertEquals(
        Reply.rejected(SlurmError.ESLURM_INVALID_FEATURE),
        cluster.submit(Fixture.batch().features("nowhere").build()));
  }

  @Test
  void topPassesJobsThatHaveTheSameQosByDefault() {
    JobId first = cluster.accepted(Fixture.batch());
    JobId second = cluster.accepted(Fixture.batch().qos("normal"));
    long top = cluster.job(first).priority();
    cluster.apply(
        TopJobs.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .jobs(List.of(Long.toString(second.value())))
            .build());
    assertEquals(top, cluster.job(second).priority());
  }

  @Test
  void maxWallOfAQosComesBeforeMaxJobsOfAnAssociation() {
    limited.qos(one -> one.maxWallMinutesPerJob(10)).alice(one -> one.maxJobs(0));
    JobId brief = cluster.accepted(Fixture.batch().timeLimitMinutes(5));
    JobId tooLong = cluster.accepted(Fixture.batch().timeLimitMinutes(20));
    cluster.schedule();
    assertEquals(JobReason.ASSOC_MAX_JOBS, cluster.job(brief).reason());
    assertEquals(JobReason.QOS_MAX_WALL_PER_JOB, cluster.job(tooLong).reason());
  }

  @Test
  void aLimitOnNodesComesBeforeOneOnCpus() {
    limited.qos(one -> one.groupTres(ONE)).alice(one -> one.maxTresPerJob(TresAmounts.of("4=1")));
    assertEquals(JobReason.ASSOC_MAX_NODE_PER_JOB, limited.reason(cluster.accepted(large())));
  }

  @Test
  void aRefusalNamesTheSizeBeforeTheNumberOfJobs() {
    limited.qos(
        one -> one.flags(QosFlag.DENY_ON_LIMIT.bit()).maxTresPerJob(ONE).maxSubmitJobsPerUser(0));
    assertEquals(
        new Reply.Rejected(SlurmError.ESLURM_ACCOUNTING_POLICY, "QOSMaxCpuPerJobLimit"),
        cluster.submit(large().build()));
  }
}
