package baton.controller.query;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.command.AccountingChanged;
import baton.controller.command.Configure;
import baton.controller.command.JobChanges;
import baton.controller.command.ReservationChanges;
import baton.controller.command.SubmitJob;
import baton.controller.command.TimePassed;
import baton.controller.command.TopJobs;
import baton.controller.dispatch.HandTime;
import baton.controller.dispatch.LocalLog;
import baton.controller.dispatch.OneNode;
import baton.controller.fault.Failures;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.PriorityConfig;
import baton.controller.model.Qos;
import baton.controller.model.Reservation;
import baton.controller.model.accounting.QosId;
import baton.controller.model.flag.PriorityFlag;
import baton.controller.model.flag.ShareMode;
import baton.controller.model.job.Nice;
import baton.controller.rpc.job.StartNow;
import baton.protocol.message.JobPriority;
import baton.protocol.type.Gid;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class PriorityAnswersTest {
  private static final int ACCRUE_ALWAYS = 1;

  @ParameterizedTest
  @ValueSource(ints = {0, ACCRUE_ALWAYS})
  void aJobBeforeItsBeginTimeIsShownOnlyIfItAges(int flags) {
    HandTime time = new HandTime();
    LocalLog log = new LocalLog(time);
    new OneNode(log, time, 4).join();
    ClusterConfig config =
        log.state().config().toBuilder()
            .priorityType("priority/multifactor")
            .priority(PriorityConfig.builder().flags(flags).maxAgeSeconds(60).build())
            .build();
    PartitionName main = PartitionName.of("main");
    JobRequest request =
        JobRequest.builder()
            .userId(Uid.ROOT)
            .partitions(List.of(main))
            .beginTime(time.now().plusSeconds(60))
            .build();
    Job job =
        Job.builder()
            .id(JobId.of(1))
            .priority(1)
            .submitTime(time.now())
            .partition(main)
            .request(request)
            .build();
    ClusterState state = log.state().toBuilder().config(config).build().with(job);
    Requester root = new Requester(Uid.ROOT, Gid.of(0), true, Release.V24_11, 0, time.now());

    assertEquals(
        flags == ACCRUE_ALWAYS,
        PriorityAnswers.of(state, root, null, new Failures()).jobs() != null);
  }

  @Test
  void aPendingJobIsShownWithEachOfItsQos() {
    Fixture cluster = Fixture.withNodes(1).accounted();
    cluster.configure(config ->
        config
            .release("24.11")
            .priorityType("priority/multifactor")
            .priority(PriorityConfig.builder().weightQos(1000).build()));
    cluster.apply(
        AccountingChanged.builder()
            .time(cluster.now())
            .qos(List.of(qos(1, "low", 1), qos(2, "high", 4)))
            .build());
    var _ = cluster.accepted(Fixture.batch().qos("low,high"));
    Requester root = new Requester(Uid.ROOT, Gid.of(0), true, Release.V24_11, 0, cluster.now());

    assertEquals(
        List.of("high 1000.0", "low 250.0"),
        PriorityAnswers.of(cluster.state(), root, null, new Failures()).jobs().stream()
            .map(job -> job.qos() + " " + job.qosPriority())
            .toList());
  }

  @Test
  void anArrayAtItsThrottleIsNotShown() {
    Fixture cluster = weighingSize();
    var _ = cluster.accepted(Fixture.batch().arrayIndexes("1-4%2"));
    assertEquals(1, shown(cluster).size());
    cluster.schedule();
    assertEquals(List.of(), shown(cluster));
  }

  @Test
  void aHopelessJobIsShownFromANewBeginTimeOn() {
    Fixture cluster = weighingSize();
    JobId first = running(cluster);
    JobId id = cluster.accepted(Fixture.batch().dependency("afternotok:" + first));
    cluster.end(first, 0);
    assertEquals(JobReason.DEPENDENCY_NEVER_SATISFIED, cluster.job(id).reason());
    assertEligible(cluster, id, null);

    Instant begin = cluster.now();
    cluster.update(id, JobChanges.builder().beginTime(begin));
    cluster.pass(5);
    cluster.schedule();
    assertEligible(cluster, id, begin);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aBeginTimeCountsOnlyIfTheDependencyFailsBeforeIt(boolean failsBefore) {
    Fixture cluster = weighingSize();
    JobId first = running(cluster);
    Instant begin = cluster.now().plusSeconds(60);
    JobId id = cluster.accepted(Fixture.batch().dependency("afternotok:" + first).beginTime(begin));
    cluster.pass(failsBefore ? 30 : 90);
    cluster.end(first, 0);
    assertEquals(List.of(), shown(cluster));
    cluster.pass(60);
    cluster.schedule();
    assertEligible(cluster, id, failsBefore ? begin : null);
    assertEquals(
        begin, JobTimes.accruing(cluster.state().config(), cluster.job(id), cluster.now()));
  }

  @Test
  void anEligibleJobStaysSoUnderAFailedDependency() {
    Fixture cluster = weighingSize();
    JobId first = running(cluster);
    JobId id = cluster.accepted(Fixture.batch().minNodes(2).minCpus(8));
    cluster.schedule();
    Instant since = cluster.now();
    cluster.pass(5);
    cluster.end(first, 0);
    cluster.update(id, JobChanges.builder().dependency("afternotok:" + first));
    assertEquals(JobReason.DEPENDENCY_NEVER_SATISFIED, cluster.job(id).reason());
    assertEligible(cluster, id, since);
  }

  private static JobId running(Fixture cluster) {
    JobId id = cluster.accepted(Fixture.batch());
    cluster.schedule();
    return id;
  }

  /** For the only pending job; null if it must have no eligible time. */
  private static void assertEligible(Fixture cluster, JobId id, Instant since) {
    assertEquals(since, JobTimes.eligible(cluster.job(id), cluster.now()));
    assertEquals(since == null ? 0 : 1, shown(cluster).size());
  }

  @Test
  void aJobIsNotShownBeforeItsReservation() {
    Fixture cluster = weighingSize();
    ReservationChanges later =
        ReservationChanges.builder()
            .name("later")
            .users("alice")
            .nodes("n1")
            .start(cluster.now().plusSeconds(600))
            .durationMinutes(60)
            .build();
    cluster.createReservation(later);
    var _ = cluster.accepted(Fixture.batch().userName("alice").reservation("later"));
    assertEquals(List.of(), shown(cluster));
    cluster.pass(600);
    assertEquals(1, shown(cluster).size());

    Reservation begun = cluster.state().reservations().values().iterator().next();
    cluster.show(state -> state.with(begun.toBuilder().nodes(List.of()).build()));
    assertEquals(List.of(), shown(cluster), "one without nodes counts as one that has not begun");
  }

  @Test
  void partitionsAreShownByTierEvenIfTheFirstIsTooSmall() {
    Fixture cluster = weighingSize();
    Partition main = cluster.state().config().partitions().get(0);
    Partition small =
        Partition.builder()
            .name(PartitionName.of("small"))
            .members(List.of(NodeName.of("n1")))
            .priorityTier(9)
            .build();
    cluster.configure(config -> config.partitions(List.of(main, small)));
    var _ =
        cluster.accepted(
            Fixture.batch().minNodes(2).minCpus(2).partitions(List.of(main.name(), small.name())));
    assertEquals(
        List.of("small", "main"), shown(cluster).stream().map(JobPriority::partition).toList());
  }

  @Test
  void anAllocationThatStartsAtOnceKeepsThePriorityOfItsFirstPartition() {
    Fixture cluster = weighing(PriorityConfig.builder().weightPartition(1000));
    Partition main =
        cluster.state().config().partitions().get(0).toBuilder().priorityJobFactor(1).build();
    Partition urgent =
        main.toBuilder()
            .name(PartitionName.of("urgent"))
            .priorityTier(9)
            .priorityJobFactor(4)
            .build();
    cluster.configure(config -> config.partitions(List.of(main, urgent)));
    JobRequest request =
        Fixture.batch()
            .batch(false)
            .script(null)
            .partitions(List.of(main.name(), urgent.name()))
            .build();
    SubmitJob asked =
        SubmitJob.builder().time(cluster.now()).caller(Fixture.ALICE).request(request).build();
    cluster.apply(StartNow.with(cluster.state(), asked));
    Job started = cluster.state().jobs().values().iterator().next();
    assertEquals(urgent.name(), started.partition());
    assertEquals(250, started.priority());
  }

  @Test
  void aWholeNodeCountsOnceThePriorityIsComputedAgain() {
    Fixture cluster = weighingSize();
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
    cluster.accepted(Fixture.batch().minNodes(2).minCpus(8));
    var _ = cluster.accepted(Fixture.batch().shareMode(ShareMode.ALONE));
    cluster.schedule();
    cluster.pass(10);
    assertEquals(500.0, shown(cluster).get(0).jobSizePriority());
    cluster.pass(300);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
    assertEquals(800.0, shown(cluster).get(0).jobSizePriority());
  }

  @ParameterizedTest
  @CsvSource({"22.05, 250", "24.11, 1000"})
  void factorsStayUntilThePriorityIsComputedAgain(String release, double afterReconfigure) {
    Fixture cluster = Fixture.withNodes(1).accounted();
    cluster.configure(config ->
        config
            .release(release)
            .priorityType("priority/multifactor")
            .priority(PriorityConfig.builder().weightQos(1000).build()));
    AccountingChanged.Builder changed = AccountingChanged.builder().time(cluster.now());
    cluster.apply(changed.qos(List.of(qos(1, "low", 1), qos(2, "high", 4))).build());
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
    cluster.accepted(Fixture.batch().qos("low"));

    cluster.apply(changed.qos(List.of(qos(1, "low", 4))).build());
    assertEquals(250.0, shown(cluster).get(0).qosPriority());
    cluster.apply(Configure.builder().time(cluster.now()).config(cluster.state().config()).build());
    assertEquals(afterReconfigure, shown(cluster).get(0).qosPriority());
  }

  @Test
  void aJobAgesWhileItsNiceValueKeepsItsPriorityAtOne() {
    Fixture cluster =
        weighing(PriorityConfig.builder().weightAge(1000).maxAgeSeconds(1000)).accounted();
    cluster.accepted(Fixture.batch().nice(Nice.OFFSET + 5000));
    recalculate(cluster);
    assertEquals(300.0, shown(cluster).get(0).agePriority());
  }

  @Test
  void theNextCalculationShowsTheNiceValuesOfScontrolTop() {
    Fixture cluster = weighingSize();
    cluster.accepted(Fixture.batch().minCpus(2));
    String small = cluster.accepted(Fixture.batch()).toString();
    cluster.apply(
        TopJobs.builder().time(cluster.now()).caller(Fixture.ROOT).jobs(List.of(small)).build());
    recalculate(cluster);
    assertEquals(Nice.OFFSET - 100, shown(cluster).get(1).nice());
  }

  @Test
  void aPriorityThatMayNotSinkDoesNotRewriteItsJobInEachCalculation() {
    PriorityConfig.Builder weights =
        PriorityConfig.builder().flags(PriorityFlag.INCR_ONLY.bit()).weightJobSize(1600);
    Fixture cluster = weighing(weights);
    JobId id = cluster.accepted(Fixture.batch());
    cluster.configure(config -> config.priority(weights.weightJobSize(160).build()));
    recalculate(cluster);
    long version = cluster.job(id).version();
    recalculate(cluster);
    assertEquals(500, cluster.job(id).priority());
    assertEquals(50.0, shown(cluster).get(0).jobSizePriority());
    assertEquals(version, cluster.job(id).version());
  }

  private static void recalculate(Fixture cluster) {
    cluster.pass(300);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
  }

  private static Fixture weighingSize() {
    return weighing(PriorityConfig.builder().weightJobSize(1600));
  }

  private static Fixture weighing(PriorityConfig.Builder weights) {
    Fixture cluster = Fixture.withNodes(2);
    cluster.configure(config ->
        config
            .priorityType("priority/multifactor")
            .priority(weights.calcPeriodSeconds(300).build()));
    return cluster;
  }

  private static List<JobPriority> shown(Fixture cluster) {
    Requester root = new Requester(Uid.ROOT, Gid.of(0), true, Release.V24_11, 0, cluster.now());
    List<JobPriority> jobs = PriorityAnswers.of(cluster.state(), root, null, new Failures()).jobs();
    return jobs == null ? List.of() : jobs;
  }

  private static Qos qos(int id, String name, long priority) {
    return Qos.builder().id(QosId.of(id)).name(name).priority(priority).build();
  }
}
