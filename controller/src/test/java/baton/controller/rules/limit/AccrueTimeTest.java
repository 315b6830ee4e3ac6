package baton.controller.rules.limit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import baton.controller.apply.Fixture;
import baton.controller.apply.accrue.AccrueTurns;
import baton.controller.apply.change.Reply;
import baton.controller.command.AccountingChanged;
import baton.controller.command.JobChanges;
import baton.controller.command.SubmitJob;
import baton.controller.command.TimePassed;
import baton.controller.model.Association;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.accounting.AssociationId;
import baton.controller.rules.job.JobArrays;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import baton.protocol.type.Uid;
import java.time.Instant;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Since when a job accrues age. The differential tests mask this time. */
class AccrueTimeTest {
  private static final Uid BOB = Uid.of(2002);

  @Test
  void aJobAccruesWhileItsPartitionStopsIt() {
    Fixture cluster = new LimitedCluster().partition(main -> main.maxTimeMinutes(10)).cluster;
    JobId job = cluster.accepted(Fixture.batch().timeLimitMinutes(20));
    assertEquals(JobReason.PARTITION_CONFIG, cluster.job(job).reason());
    assertEquals(cluster.now(), cluster.job(job).accrueTime());
  }

  @Test
  void withoutLimitsANewBeginTimeKeepsTheAge() {
    Fixture cluster = Fixture.withNodes(2);
    JobId job = cluster.accepted(Fixture.batch());
    Instant submitted = cluster.now();
    cluster.pass(600);
    assertEquals(
        Reply.ACCEPTED, cluster.update(job, JobChanges.builder().beginTime(cluster.now())));
    assertEquals(submitted, cluster.job(job).accrueTime());
  }

  @Test
  void withoutLimitsANewDependencyKeepsTheAge() {
    Fixture cluster = Fixture.withNodes(2);
    JobId first = cluster.accepted(Fixture.batch());
    JobId job = cluster.accepted(Fixture.batch());
    Instant submitted = cluster.now();
    cluster.pass(600);
    cluster.update(job, JobChanges.builder().dependency("afterok:" + first));
    assertEquals(JobReason.DEPENDENCY, cluster.job(job).reason());
    cluster.schedule();
    cluster.end(first, 0);
    assertEquals(submitted, cluster.job(job).accrueTime());
  }

  @Test
  void aMovedJobLosesItsAgeOnlyUnderAnAccrueLimit() {
    LimitedCluster limited = new LimitedCluster();
    Fixture cluster = limited.cluster;
    Partition main = cluster.state().config().partitions().get(0);
    Partition other = main.toBuilder().name(PartitionName.of("other")).build();
    cluster.configure(config -> config.partitions(List.of(main, other)));
    JobId job = cluster.accepted(Fixture.batch().partitions(List.of(main.name())));
    Instant submitted = cluster.now();
    cluster.pass(600);
    assertEquals(Reply.ACCEPTED, cluster.update(job, JobChanges.builder().partitions("other")));
    assertEquals(submitted, cluster.job(job).accrueTime());
    limited.alice(one -> one.maxJobsAccrue(1));
    assertEquals(Reply.ACCEPTED, cluster.update(job, JobChanges.builder().partitions("main")));
    assertNull(cluster.job(job).accrueTime());
  }

  @Test
  void aDeferredJobDoesNotCountAgainstMaxJobsAccrue() {
    Fixture cluster = new LimitedCluster().alice(one -> one.maxJobsAccrue(1)).cluster;
    JobId deferred =
        cluster.accepted(
            Fixture.batch().minNodes(2).minCpus(8).beginTime(cluster.now().plusSeconds(600)));
    JobId ready = cluster.accepted(Fixture.batch());
    assertEquals(cluster.now(), cluster.job(ready).accrueTime());
    assertNull(cluster.job(deferred).accrueTime());
    cluster.schedule();
    cluster.pass(601);
    tick(cluster);
    assertEquals(cluster.now(), cluster.job(deferred).accrueTime());
  }

  @Test
  void aDeferredJobDoesNotCountAgainstALaterLimit() {
    LimitedCluster limited = new LimitedCluster();
    Fixture cluster = limited.cluster;
    JobId deferred = cluster.accepted(onAllNodes().beginTime(cluster.now().plusSeconds(600)));
    limited.account(one -> one.groupJobsAccrue(1));
    JobId ready = cluster.accepted(Fixture.batch());
    assertEquals(cluster.now(), cluster.job(ready).accrueTime());
    cluster.schedule();
    cluster.pass(601);
    tick(cluster);
    assertEquals(cluster.now(), cluster.job(deferred).accrueTime());
  }

  @Test
  void aDeferredJobDoesNotCountOnceLimitsAreEnforced() {
    Fixture cluster = new LimitedCluster().qos(one -> one.groupJobsAccrue(1)).cluster;
    int enforced = cluster.state().config().accountingStorageEnforce();
    cluster.configure(config -> config.accountingStorageEnforce(0));
    cluster.accepted(Fixture.batch().beginTime(cluster.now().plusSeconds(600)));
    cluster.configure(config -> config.accountingStorageEnforce(enforced));
    JobId ready = cluster.accepted(Fixture.batch());
    assertEquals(cluster.now(), cluster.job(ready).accrueTime());
  }

  @Test
  void aNewAccrueLimitLeavesJobsTheirAge() {
    LimitedCluster limited = new LimitedCluster();
    Fixture cluster = limited.cluster;
    JobId job = cluster.accepted(Fixture.batch().beginTime(cluster.now().plusSeconds(60)));
    Instant begin = cluster.now().plusSeconds(60);
    cluster.pass(600);
    limited.alice(one -> one.maxJobsAccrue(1));
    assertEquals(begin, cluster.job(job).accrueTime());
  }

  @Test
  void underLimitsAJobThatMayBeginNowAgesAnewAtOnce() {
    Fixture cluster = new LimitedCluster().cluster;
    JobId job = cluster.accepted(Fixture.batch());
    cluster.pass(600);
    assertEquals(
        Reply.ACCEPTED, cluster.update(job, JobChanges.builder().beginTime(cluster.now())));
    assertEquals(cluster.now(), cluster.job(job).accrueTime());
  }

  @Test
  void aNewBeginTimeDoesNotGetPastALoweredAccrueLimit() {
    LimitedCluster limited = new LimitedCluster();
    Fixture cluster = limited.cluster;
    cluster.accepted(Fixture.batch());
    JobId job = cluster.accepted(Fixture.batch());
    cluster.pass(600);
    limited.alice(one -> one.maxJobsAccrue(1));
    cluster.update(job, JobChanges.builder().beginTime(cluster.now()));
    assertNull(cluster.job(job).accrueTime());
  }

  @ParameterizedTest
  @CsvSource({"1, 1", "2, 2", "5, 5", "9, 5"})
  void theTasksOfAnArrayThatHaveRoomAgeAtOnceInTheirOwnRecords(int room, int ageing) {
    Fixture cluster = new LimitedCluster().qos(one -> one.groupJobsAccrue(room + 1)).cluster;
    cluster.accepted(Fixture.batch());
    cluster.accepted(Fixture.batch().arrayIndexes("1-5"));
    assertEquals(LongStream.rangeClosed(1, ageing).boxed().toList(), ageingTasks(cluster));
    assertEquals(6, cluster.state().jobs().values().stream().mapToLong(JobArrays::jobCount).sum());
  }

  @Test
  void anArrayStaysWholeWithoutALimitOrRoomAndBeforeItsBeginTime() {
    LimitedCluster limited = new LimitedCluster();
    Fixture cluster = limited.cluster;
    cluster.accepted(Fixture.batch().arrayIndexes("1-5"));
    limited.alice(one -> one.maxJobsAccrue(5));
    cluster.accepted(Fixture.batch().arrayIndexes("1-5"));
    limited.alice(one -> one.maxJobsAccrue(9));
    cluster.accepted(Fixture.batch().arrayIndexes("1-5").beginTime(cluster.now().plusSeconds(600)));
    assertEquals(3, cluster.state().jobs().size());
  }

  @ParameterizedTest
  @CsvSource({"100000, 1, 100000", "50000, 1001, 1000"})
  void aLargeArrayGetsFewRecordsAtOnce(int room, int records, int ageing) {
    Fixture cluster = withLargeArrays(room);
    cluster.accepted(Fixture.batch().arrayIndexes("1-100000"));
    assertEquals(records, cluster.state().jobs().size());
    assertEquals(ageing, ageingIn(cluster, JobId.of(1)));
  }

  @Test
  void eachSecondGivesRecordsToFewMoreTasksOfALargeArray() {
    Fixture cluster = withLargeArrays(2500);
    JobId array = cluster.accepted(Fixture.batch().arrayIndexes("1-100000"));
    for (int ageing : List.of(2000, 2500, 2500)) {
      tick(cluster);
      assertEquals(ageing, ageingIn(cluster, array));
    }
  }

  @Test
  void largeArraysShareTheBoundOnNewRecordsAndTakeTurns() {
    LimitedCluster limited = new LimitedCluster();
    Fixture cluster = limited.cluster;
    cluster.configure(config -> config.maxJobCount(200_000).maxArraySize(200_000));
    limited.qos(one -> one.groupJobsAccrue(1));
    cluster.accepted(Fixture.batch());
    List<JobId> arrays =
        Stream.generate(() -> cluster.accepted(Fixture.batch().arrayIndexes("1-9000")))
            .limit(3)
            .toList();
    limited.qos(one -> one.groupJobsAccrue(8000));
    for (int second = 1; second <= 3; second++) {
      tick(cluster);
      assertEquals(4 + 1000 * second, cluster.state().jobs().size());
    }
    arrays.forEach(array -> assertEquals(1000, ageingIn(cluster, array)));
  }

  @Test
  void oneCommandGivesTurnsToFewOfManyJobs() {
    LimitedCluster limited = new LimitedCluster().alice(one -> one.maxJobsAccrue(1));
    Fixture cluster = limited.cluster;
    for (int i = 0; i < 1006; i++) {
      cluster.accepted(Fixture.batch());
    }
    limited.alice(one -> one.maxJobsAccrue(2000));
    assertEquals(List.of(1000, 5, 0), Stream.generate(() -> tick(cluster)).limit(3).toList());
  }

  @Test
  void theRoomThatAStartFreesGoesToTheOldestJob() {
    Fixture cluster = new LimitedCluster().alice(one -> one.maxJobsAccrue(1)).cluster;
    cluster.accepted(onAllNodes());
    JobId oldest = cluster.accepted(onAllNodes().arrayIndexes("1-3"));
    JobId younger = cluster.accepted(onAllNodes());
    assertEquals(0, tick(cluster));
    cluster.schedule();
    assertEquals(1, tick(cluster));
    assertEquals(1, ageingIn(cluster, oldest));
    assertNull(cluster.job(younger).accrueTime());
    assertEquals(0, tick(cluster));
  }

  @Test
  void aNewReasonDoesNotLetAJobTakeTheTurnOfAnOlderOne() {
    Fixture cluster = new LimitedCluster().alice(one -> one.maxJobsAccrue(1)).cluster;
    cluster.accepted(onAllNodes());
    cluster.schedule();
    JobId ageing = cluster.accepted(onAllNodes());
    JobId oldest = cluster.accepted(onAllNodes());
    cluster.schedule();
    JobId younger = cluster.accepted(onAllNodes());
    cluster.update(ageing, JobChanges.builder().beginTime(cluster.now().plusSeconds(600)));
    cluster.schedule();
    assertNull(cluster.job(younger).accrueTime());
    tick(cluster);
    assertEquals(cluster.now(), cluster.job(oldest).accrueTime());
  }

  @Test
  void aReleasedJobDoesNotTakeTheTurnOfAnOlderOne() {
    Fixture cluster = new LimitedCluster().alice(one -> one.maxJobsAccrue(1)).cluster;
    cluster.accepted(onAllNodes());
    JobId oldest = cluster.accepted(onAllNodes());
    JobId released = cluster.accepted(onAllNodes().priorityAsked(0));
    cluster.update(released, JobChanges.builder().priority(NoVal.INFINITE));
    cluster.schedule();
    tick(cluster);
    assertEquals(List.of(1, 0), List.of(ageingIn(cluster, oldest), ageingIn(cluster, released)));
  }

  /** Bob has no limit of his own, and Alice's hides that of their account. */
  @Test
  void aYoungerJobUnderAnotherLimitDoesNotUndoATurn() {
    Fixture cluster = withBobUnderOneAccountLimit();
    JobId first = cluster.accepted(onAllNodes());
    JobId ofBob = acceptedOfBob(cluster, onAllNodes());
    JobId ofAlice = cluster.accepted(onAllNodes());
    cluster.update(first, JobChanges.builder().priority(0));
    assertEquals(2, tick(cluster));
    assertEquals(List.of(1, 1), List.of(ageingIn(cluster, ofBob), ageingIn(cluster, ofAlice)));
  }

  @Test
  void ofJobsFreedTogetherAYoungerOneUnderAnotherLimitTakesNoRoomFromAnOlder() {
    Fixture cluster = withBobUnderOneAccountLimit();
    JobId first = cluster.accepted(Fixture.batch());
    cluster.schedule();
    JobId ofBob = acceptedOfBob(cluster, onAllNodes().dependency("afterany:" + first));
    JobId ofAlice = cluster.accepted(onAllNodes().dependency("afterany:" + first));
    cluster.end(first, 0);
    assertEquals(List.of(1, 1), List.of(ageingIn(cluster, ofBob), ageingIn(cluster, ofAlice)));
  }

  @Test
  void whenLimitsAreNoLongerEnforcedJobsAgeFromTheirEligibleTime() {
    Fixture cluster = new LimitedCluster().alice(one -> one.maxJobsAccrue(1)).cluster;
    cluster.accepted(onAllNodes());
    cluster.schedule();
    cluster.accepted(onAllNodes());
    JobId job = cluster.accepted(onAllNodes());
    Instant submitted = cluster.now();
    cluster.schedule();
    cluster.pass(600);
    cluster.configure(config -> config.accountingStorageEnforce(0));
    cluster.schedule();
    tick(cluster);
    assertEquals(submitted, cluster.job(job).accrueTime());
  }

  @Test
  void aReleasedJobWithAnOpenDependencyGetsNoTurn() {
    Fixture cluster = new LimitedCluster().alice(one -> one.maxJobsAccrue(9)).cluster;
    JobId first = cluster.accepted(Fixture.batch());
    JobId job = cluster.accepted(Fixture.batch());
    cluster.update(job, JobChanges.builder().priority(0));
    cluster.update(job, JobChanges.builder().dependency("afterok:" + first));
    cluster.update(job, JobChanges.builder().priority(NoVal.INFINITE));
    assertEquals(0, tick(cluster));
  }

  @Test
  void arraysThatOneCommandFreesShareTheBoundOnNewRecords() {
    Fixture cluster = withLargeArrays(100_000);
    List<JobId> arrays = freedTogether(cluster, "1-600", "1-600", "1-600");
    assertEquals(1 + 600 + 2, cluster.state().jobs().size());
    arrays.forEach(array -> assertEquals(600, ageingIn(cluster, array)));
  }

  @Test
  void theOldestOfTheJobsThatOneCommandFreesGetTheRoom() {
    Fixture cluster = withLargeArrays(8);
    List<JobId> jobs = freedTogether(cluster, null, "1-5", "1-5", null, "1-5");
    assertEquals(List.of(1, 5, 2, 0, 0), jobs.stream().map(job -> ageingIn(cluster, job)).toList());
  }

  @Test
  void tasksThatAgeKeepTheirThrottleAndTheirDependents() {
    Fixture cluster = withLargeArrays(9);
    JobId array = cluster.accepted(Fixture.batch().arrayIndexes("1-3%1"));
    JobId after = cluster.accepted(Fixture.batch().dependency("afterok:" + array));
    for (long task = 1; task <= 3; task++) {
      cluster.schedule();
      List<Job> running =
          cluster.state().jobs().values().stream()
              .filter(job -> job.state() == JobState.RUNNING)
              .toList();
      assertEquals(List.of(task), running.stream().map(Job::arrayTaskId).toList());
      cluster.end(running.get(0).id(), 0);
    }
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(after).state());
  }

  /** A second of the leader's timer. Returns how many jobs it names. */
  private static int tick(Fixture cluster) {
    cluster.pass(1);
    List<JobId> due = AccrueTurns.findDue(cluster.state(), cluster.now());
    cluster.apply(TimePassed.builder().time(cluster.now()).namesJobs(true).dueJobs(due).build());
    return due.size();
  }

  private static Fixture withBobUnderOneAccountLimit() {
    Fixture cluster =
        new LimitedCluster()
            .account(one -> one.groupJobsAccrue(1))
            .alice(one -> one.maxJobsAccrue(1))
            .cluster;
    Association alice = cluster.state().accounting().associations().require(LimitedCluster.ALICE);
    Association bob =
        alice.toBuilder()
            .id(AssociationId.of(4))
            .user("bob")
            .userId(BOB)
            .maxJobsAccrue(NoVal.INFINITE)
            .build();
    cluster.apply(
        AccountingChanged.builder().time(cluster.now()).associations(List.of(bob)).build());
    return cluster;
  }

  private static JobId acceptedOfBob(Fixture cluster, JobRequest.Builder request) {
    SubmitJob.Builder submission = SubmitJob.builder().time(cluster.now()).caller(Fixture.ROOT);
    cluster.apply(submission.request(request.userId(BOB).build()).build());
    Job job = cluster.job(cluster.state().jobs().lastKey().orElseThrow());
    assertEquals(BOB, job.request().userId());
    return job.id();
  }

  private static JobRequest.Builder onAllNodes() {
    return Fixture.batch().minNodes(2).minCpus(8);
  }

  private static Fixture withLargeArrays(int room) {
    return new LimitedCluster()
        .configure(config -> config.maxJobCount(200_000).maxArraySize(200_000))
        .qos(one -> one.groupJobsAccrue(room))
        .cluster;
  }

  /** Submits arrays, or a single job for null, and ends the job that they all wait for. */
  private static List<JobId> freedTogether(Fixture cluster, String... indexes) {
    JobId first = cluster.accepted(Fixture.batch());
    cluster.schedule();
    List<JobId> jobs =
        Stream.of(indexes)
            .map(tasks -> Fixture.batch().arrayIndexes(tasks).dependency("afterany:" + first))
            .map(cluster::accepted)
            .toList();
    cluster.end(first, 0);
    return jobs;
  }

  private static int ageingIn(Fixture cluster, JobId id) {
    return cluster.state().jobs().values().stream()
        .filter(job -> job.id().equals(id) || id.equals(job.arrayJobId()))
        .filter(job -> job.accrueTime() != null)
        .mapToInt(JobArrays::jobCount)
        .sum();
  }

  private static List<Long> ageingTasks(Fixture cluster) {
    return cluster.state().jobs().values().stream()
        .filter(job -> JobArrays.isPart(job) && job.accrueTime() != null)
        .map(Job::arrayTaskId)
        .sorted()
        .toList();
  }
}
