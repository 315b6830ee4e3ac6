package baton.controller.rules.limit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.command.EpilogCompleted;
import baton.controller.command.JobChanges;
import baton.controller.command.PartitionChanges;
import baton.controller.command.RequeueJob;
import baton.controller.command.UpdatePartition;
import baton.controller.model.JobReason;
import baton.controller.model.JobState;
import baton.controller.model.NodeName;
import baton.controller.model.Qos;
import baton.controller.model.accounting.TresAmounts;
import baton.controller.model.flag.QosFlag;
import baton.protocol.error.SlurmError;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Limits on the minutes of resources, for jobs that have no time limit. */
class UnlimitedJobsTest {
  private static final TresAmounts TWENTY = TresAmounts.of("1=20");
  private static final int SAFE_LIMITS = 0x13;

  private final LimitedCluster limited = new LimitedCluster();
  private final Fixture cluster = limited.cluster;

  @Test
  void theyAreBeyondEachLimitOnWhatTheyMayUse() {
    JobId open = cluster.accepted(Fixture.batch());
    JobId endless = cluster.accepted(Fixture.batch().timeLimitMinutes(NoVal.INFINITE));
    limited.account(one -> one.groupTresMinutes(TWENTY));
    assertNull(limited.reason(open), "without safe only what was used counts");
    limited.configure(config -> config.accountingStorageEnforce(SAFE_LIMITS));
    assertEquals(JobReason.ASSOC_GRP_CPU_MIN, limited.reason(open));
    limited.qos(one -> one.maxTresMinutesPerJob(TWENTY));
    assertEquals(JobReason.QOS_MAX_CPU_MINS_PER_JOB, limited.reason(endless));
    limited.qos(one -> one.groupTresRunMinutes(TWENTY));
    assertEquals(JobReason.QOS_GRP_CPU_RUN_MIN, limited.reason(endless));
  }

  @Test
  void aLimitOnWhatTheyDoNotAskForLetsThemStart() {
    limited.qos(one -> one.maxTresMinutesPerJob(TresAmounts.of("1001=20")));
    assertNull(limited.reason(cluster.accepted(Fixture.batch())));
  }

  @Test
  void oneThatRunsLeavesNothingOfWhatRunningJobsMayUse() {
    limited.qos(one -> one.usageFactor(1));
    cluster.accepted(Fixture.batch());
    cluster.schedule();
    limited.alice(one -> one.groupTresRunMinutes(TresAmounts.of("1=1000000")));
    assertEquals(
        JobReason.ASSOC_GRP_CPU_RUN_MIN,
        limited.reason(cluster.accepted(Fixture.batch().timeLimitMinutes(5))));
  }

  @Test
  void muchMemoryForEverIsNotLittle() {
    JobId job = cluster.accepted(Fixture.batch().priorityAsked(0));
    cluster.update(job, JobChanges.builder().memoryMiB(3L << 30));
    limited.qos(one -> one.maxTresMinutesPerJob(TresAmounts.of("2=1000")));
    assertEquals(JobReason.QOS_MAX_MEM_MINS_PER_JOB, limited.reason(job));
  }

  @Test
  void aDeadlineIsATimeLimit() {
    limited.qos(one -> one.maxTresMinutesPerJob(TWENTY));
    JobId soon = cluster.accepted(Fixture.batch().deadline(cluster.now().plusSeconds(15 * 60)));
    JobId late = cluster.accepted(Fixture.batch().deadline(cluster.now().plusSeconds(25 * 60)));
    assertNull(limited.reason(soon));
    assertEquals(JobReason.QOS_MAX_CPU_MINS_PER_JOB, limited.reason(late));
  }

  @Test
  void aDeadlineAlsoShortensMaxTime() {
    limited.partition(one -> one.maxTimeMinutes(90));
    limited.qos(one -> one.maxTresMinutesPerJob(TWENTY));
    JobId job = cluster.accepted(Fixture.batch().deadline(cluster.now().plusSeconds(15 * 60)));
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(job).state());
    assertEquals(15, cluster.job(job).timeLimitMinutes());
  }

  @Test
  void theyCountWithMaxTime() {
    limited.partition(one -> one.maxTimeMinutes(20));
    limited.qos(one -> one.maxTresMinutesPerJob(TWENTY));
    assertNull(limited.reason(cluster.accepted(Fixture.batch())));
    assertEquals(
        JobReason.QOS_MAX_CPU_MINS_PER_JOB,
        limited.reason(cluster.accepted(Fixture.batch().minCpus(2))));
  }

  @Test
  void withALeastTimeTheyRunForThat() {
    JobId free = cluster.accepted(Fixture.batch().timeMinMinutes(5));
    cluster.schedule();
    assertEquals(NoVal.INFINITE, cluster.job(free).timeLimitMinutes());
    limited.qos(one -> one.maxTresMinutesPerJob(TWENTY));
    JobId job = cluster.accepted(Fixture.batch().timeMinMinutes(5));
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(job).state());
    assertEquals(5, cluster.job(job).timeLimitMinutes());
  }

  @Test
  void underDenyOnLimitTheyGetTheTimeThatIsLeft() {
    limited.qos(one -> one.flags(QosFlag.DENY_ON_LIMIT.bit()).maxTresMinutesPerJob(TWENTY));
    JobId job = cluster.accepted(Fixture.batch().minCpus(2));
    assertEquals(10, cluster.job(job).timeLimitMinutes());
    limited.account(one -> one.groupTresRunMinutes(TresAmounts.of("1=15")));
    assertEquals(7, cluster.job(job).timeLimitMinutes(), "it follows the limits while it waits");
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(job).state());
    Reply reply = cluster.submit(Fixture.batch().timeLimitMinutes(NoVal.INFINITE).build());
    assertEquals(SlurmError.ESLURM_ACCOUNTING_POLICY, ((Reply.Rejected) reply).error());
  }

  @Test
  void thatTimeIsNoMoreThanThePartitionAllows() {
    limited.partition(one -> one.maxTimeMinutes(8));
    limited.qos(one -> one.flags(QosFlag.DENY_ON_LIMIT.bit()).groupTresMinutes(TWENTY));
    assertEquals(8, cluster.job(cluster.accepted(Fixture.batch())).timeLimitMinutes());
  }

  @Test
  void aLimitAboveMaxTimeStaysUntilItsSourceChanges() {
    limited.partition(one -> one.maxTimeMinutes(60));
    JobId earlier = cluster.accepted(Fixture.batch());
    limited.account(one -> one.groupWallMinutes(5000));
    JobId job = cluster.accepted(Fixture.batch());
    limited.qos(one -> one.maxJobsPerUser(9));
    assertEquals(5000, cluster.job(job).timeLimitMinutes());
    assertEquals(NoVal.NO_VAL, cluster.job(earlier).timeLimitMinutes());
    limited.account(one -> one.groupWallMinutes(NoVal.INFINITE));
    assertEquals(NoVal.NO_VAL, cluster.job(job).timeLimitMinutes());
  }

  @Test
  void theyMayBeMovedToAQosThatDenies() {
    limited.partitionQos(
        one -> one.flags(QosFlag.DENY_ON_LIMIT.bit()).maxTresMinutesPerJob(TWENTY));
    limited.partition(one -> one.qos(null));
    JobId job = cluster.accepted(Fixture.batch());
    assertEquals(Reply.ACCEPTED, cluster.update(job, JobChanges.builder().qos("ofmain")));
    assertEquals(20, cluster.job(job).timeLimitMinutes());
    assertNull(limited.reason(job));
  }

  @ParameterizedTest
  @CsvSource({"24.11, 1", "26.05, 600"})
  void oneThatIsMovedToALongerQosGetsItsTimeInNewerReleases(String release, long minutes) {
    limited.configure(config -> config.release(release));
    limited.qos(one -> one.maxWallMinutesPerJob(1));
    limited.partitionQos(one -> one.maxWallMinutesPerJob(600));
    limited.partition(one -> one.qos(null));
    JobId job = cluster.accepted(Fixture.batch());
    assertEquals(1, cluster.job(job).timeLimitMinutes());
    assertEquals(Reply.ACCEPTED, cluster.update(job, JobChanges.builder().qos("ofmain")));
    assertEquals(minutes, cluster.job(job).timeLimitMinutes());
  }

  @Test
  void enforcePartLimitsRefusesOneWhoseMaxWallIsBeyondMaxTime() {
    limited.qos(one -> one.maxWallMinutesPerJob(600));
    limited.partition(one -> one.maxTimeMinutes(60));
    limited.configure(config -> config.enforcePartLimits(2));
    assertEquals(
        SlurmError.ESLURM_REQUESTED_PART_CONFIG_UNAVAILABLE,
        assertInstanceOf(Reply.JobFailed.class, cluster.submit(Fixture.batch().build())).error());
  }

  @Test
  void aLeastTimeDoesNotCutThoseThatNoLimitHoldsBack() {
    limited.qos(one ->
        one.flags(QosFlag.USAGE_FACTOR_SAFE.bit()).usageFactor(0).maxTresMinutesPerJob(TWENTY));
    JobId job = cluster.accepted(Fixture.batch().timeMinMinutes(5));
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(job).state());
    assertEquals(NoVal.INFINITE, cluster.job(job).timeLimitMinutes());
  }

  @Test
  void aUsageFactorDoesNotRefuseTheTimeThatTheyWereGiven() {
    limited.qos(one ->
        one.flags(QosFlag.DENY_ON_LIMIT.bit() | QosFlag.USAGE_FACTOR_SAFE.bit())
            .usageFactor(2)
            .groupTresMinutes(TWENTY));
    assertEquals(20, cluster.job(cluster.accepted(Fixture.batch())).timeLimitMinutes());
  }

  /** As one that was taken over while it ran: slurmctld does not save where its limit came from. */
  @Test
  void aRequeueGivesThemTheMaxWallThatHoldsThen() {
    assertEquals(30, limitAfterRequeue(one -> one.maxWallMinutesPerJob(30)));
  }

  @Test
  void alsoOneBeyondMaxTimeIfTheQosLiftsThat() {
    limited.partition(one -> one.maxTimeMinutes(10));
    assertEquals(
        30,
        limitAfterRequeue(
            one -> one.maxWallMinutesPerJob(30).flags(QosFlag.PARTITION_TIME_LIMIT.bit())));
  }

  @Test
  void orTheMinutesThatAQosWhichDeniesLeavesThem() {
    assertEquals(
        20,
        limitAfterRequeue(
            one -> one.maxTresMinutesPerJob(TWENTY).flags(QosFlag.DENY_ON_LIMIT.bit())));
  }

  @Test
  void aRequeueReplacesTheMaxWallThatTheyWereGiven() {
    limited.qos(one -> one.maxWallMinutesPerJob(60));
    assertEquals(30, limitAfterRequeue(one -> one.maxWallMinutesPerJob(30)));
  }

  @Test
  void aMoveLowersTheMaxWallThatTheyWereGivenAndDoesNotRaiseIt() {
    JobId job = givenAnHour();
    assertEquals(Reply.ACCEPTED, cluster.update(job, JobChanges.builder().qos("ofmain")));
    assertEquals(30, cluster.job(job).timeLimitMinutes());
    assertNull(limited.reason(job));
    assertEquals(Reply.ACCEPTED, cluster.update(job, JobChanges.builder().qos("normal")));
    assertEquals(30, cluster.job(job).timeLimitMinutes());
  }

  @Test
  void aMoveKeepsALimitThatWasSetByHand() {
    JobId job = givenAnHour();
    cluster.update(job, JobChanges.builder().qos("ofmain").timeLimitMinutes(45));
    assertEquals(45, cluster.job(job).timeLimitMinutes());
  }

  @Test
  void theyFollowAPartitionsNewQosInSlurmConf() {
    JobId job = givenAnHour();
    limited.partition(one -> one.qos("ofmain"));
    assertEquals(30, cluster.job(job).timeLimitMinutes());
  }

  @Test
  void theyFollowAPartitionsNewQosByScontrol() {
    JobId job = givenAnHour();
    cluster.apply(
        UpdatePartition.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .changes(
                PartitionChanges.builder().name(cluster.job(job).partition()).qos("ofmain").build())
            .build());
    assertEquals(30, cluster.job(job).timeLimitMinutes());
  }

  @Test
  void theyAreNotGivenLessThanTheirLeastTime() {
    limited.qos(one -> one.maxWallMinutesPerJob(30));
    JobId job = cluster.accepted(Fixture.batch().timeMinMinutes(60));
    assertEquals(JobReason.QOS_MAX_WALL_PER_JOB, limited.reason(job));
    limited.qos(one -> one.maxWallMinutesPerJob(90));
    assertEquals(90, cluster.job(job).timeLimitMinutes());
    assertNull(limited.reason(job));
    limited.qos(one -> one.maxWallMinutesPerJob(30));
    cluster.update(job, JobChanges.builder().timeMinMinutes(10));
    assertEquals(30, cluster.job(job).timeLimitMinutes(), "less is needed now");
  }

  @Test
  void aWallLimitOfZeroKeepsThemWaiting() {
    limited.qos(one -> one.maxWallMinutesPerJob(0));
    JobId job = cluster.accepted(Fixture.batch());
    cluster.schedule();
    assertEquals(JobState.PENDING, cluster.job(job).state());
    assertEquals(JobReason.QOS_MAX_WALL_PER_JOB, limited.reason(job));
    limited.qos(one -> one.maxWallMinutesPerJob(30));
    assertEquals(30, cluster.job(job).timeLimitMinutes());
  }

  /** A job under a MaxWall of an hour, beside a QOS "ofmain" that allows half of that. */
  private JobId givenAnHour() {
    limited.qos(one -> one.maxWallMinutesPerJob(60));
    limited.partitionQos(one -> one.maxWallMinutesPerJob(30));
    limited.partition(one -> one.qos(null));
    JobId job = cluster.accepted(Fixture.batch());
    assertEquals(60, cluster.job(job).timeLimitMinutes());
    return job;
  }

  private long limitAfterRequeue(UnaryOperator<Qos.Builder> limits) {
    JobId id = cluster.accepted(Fixture.batch());
    cluster.schedule();
    cluster.sendLaunch(id);
    limited.qos(limits);
    cluster.apply(RequeueJob.builder().time(cluster.now()).caller(Fixture.ROOT).jobId(id).build());
    cluster.apply(
        EpilogCompleted.builder().time(cluster.now()).jobId(id).node(NodeName.of("n1")).build());
    return cluster.job(id).timeLimitMinutes();
  }
}
