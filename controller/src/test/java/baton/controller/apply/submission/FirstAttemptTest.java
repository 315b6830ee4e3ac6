package baton.controller.apply.submission;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.command.ReservationChanges;
import baton.controller.command.SignalJob;
import baton.controller.command.SubmitHetJob;
import baton.controller.command.SubmitJob;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.flag.PartitionFlag;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.rpc.job.StartNow;
import baton.controller.rules.partition.TierOrder;
import baton.controller.scheduler.WillRun;
import baton.protocol.error.SlurmError;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** New jobs on three nodes, with the partitions one (n1), rest (n2 and n3) and main (all). */
final class FirstAttemptTest {
  private static final int ALL = 1;
  private static final int ANY = 2;

  private final Fixture cluster = Fixture.withNodes(3);
  private final Partition main = cluster.state().config().partitions().get(0);
  private final Partition.Builder one = partition("one", 0, 1);
  private final Partition.Builder rest = partition("rest", 1, 3);

  private Partition.Builder partition(String name, int from, int to) {
    return main.toBuilder()
        .name(PartitionName.of(name))
        .flags(0)
        .members(main.members().subList(from, to));
  }

  private void configure(String release, int enforced) {
    cluster.configure(config ->
        config
            .release(release)
            .enforcePartLimits(enforced)
            .partitions(List.of(main, one.build(), rest.build())));
  }

  private static List<PartitionName> names(String list) {
    return Stream.of(list.split(",")).map(PartitionName::of).toList();
  }

  private static JobRequest.Builder job(String partitions) {
    return Fixture.batch().partitions(names(partitions)).timeLimitMinutes(30);
  }

  private Job planned(JobRequest.Builder request) {
    JobId id = cluster.accepted(request);
    cluster.schedule();
    return cluster.job(id);
  }

  private Reply salloc(JobRequest.Builder request, boolean immediate) {
    SubmitJob command =
        SubmitJob.builder()
            .time(cluster.now())
            .caller(Fixture.ALICE)
            .request(request.batch(false).script(null).build())
            .immediate(immediate)
            .build();
    return cluster.apply(StartNow.with(cluster.state(), command)).reply();
  }

  private String startsIn(JobRequest.Builder request) {
    return assertInstanceOf(Reply.JobStarted.class, salloc(request, true))
        .job()
        .partition()
        .value();
  }

  private static SlurmError error(Reply reply) {
    if (reply instanceof Reply.JobFailed failed) {
      return failed.error();
    }
    return reply instanceof Reply.Rejected refused ? refused.error() : null;
  }

  private void reserve(String name, String nodes, long flags) {
    cluster.createReservation(
        ReservationChanges.builder()
            .name(name)
            .users("2001")
            .nodes(nodes)
            .flags(flags)
            .start(cluster.now())
            .durationMinutes(60)
            .build());
  }

  @Test
  void theShownOrderDoesNotDecideWhereAJobRuns() {
    configure("22.05", ALL);
    JobId id = cluster.accepted(job("one,rest"));
    assertEquals(names("rest,one"), cluster.job(id).request().partitions());
    cluster.schedule();
    assertEquals("one", cluster.job(id).partition().value());
  }

  @Test
  void aReconfigurationReturnsAJobToItsFirstPartition() {
    configure("24.11", 0);
    JobId id = cluster.accepted(job("one,rest"));
    assertEquals("rest", cluster.job(id).partition().value());
    configure("24.11", ANY);
    assertEquals("one", cluster.job(id).partition().value());
  }

  @Test
  void aReconfigurationAlsoReturnsAJobThatEndedWithoutAStart() {
    configure("24.11", 0);
    JobId id = cluster.accepted(job("one,rest"));
    cluster.apply(
        SignalJob.builder().time(cluster.now()).caller(Fixture.ALICE).jobId(id).signal(9).build());
    assertEquals("rest", cluster.job(id).partition().value());
    configure("24.11", ANY);
    assertEquals("one", cluster.job(id).partition().value());
  }

  @Test
  void aStartChangesOnlyTheShownOrder() {
    configure("24.11", 0);
    planned(job("one").shareMode(0));
    Job job = planned(job("one,rest"));
    assertEquals(names("rest,one"), job.request().partitions());
    assertEquals(names("one,rest"), TierOrder.tried(job));
  }

  @Test
  void onlyATrialThatFindsOpenNodesSortsThePartitions() {
    one.priorityTier(2);
    configure("24.11", 0);
    assertEquals(
        names("one,rest"), cluster.job(cluster.accepted(job("rest,one"))).request().partitions());
    cluster.setNode(NodeName.of("n1"), NodeFlag.DRAIN.bit());
    assertEquals(
        names("rest,one"), cluster.job(cluster.accepted(job("rest,one"))).request().partitions());
  }

  @Test
  void anAllocationSkipsAPartitionOutsideItsReservation() {
    configure("24.11", 0);
    reserve("mine", "n2", 0);
    assertEquals("rest", startsIn(job("one,rest").reservation("mine")));
  }

  @Test
  void anAllocationSkipsABusyPartitionThatItExceeds() {
    one.maxTimeMinutes(10);
    configure("24.11", 0);
    planned(job("one").timeLimitMinutes(5).shareMode(0));
    assertEquals("rest", startsIn(job("one,rest")));
  }

  @Test
  void aLaterPartitionRefusesOnlyAnAllocationThatReachesIt() {
    one.defaultTimeMinutes(30);
    rest.maxTimeMinutes(10);
    configure("24.11", ALL);
    JobRequest.Builder open = job("one,rest").timeLimitMinutes(NoVal.NO_VAL).minCpus(4);
    assertEquals("one", startsIn(open));
    assertEquals(SlurmError.ESLURM_REQUESTED_PART_CONFIG_UNAVAILABLE, error(salloc(open, false)));
  }

  @ParameterizedTest
  @CsvSource({"22.05, ESLURM_REQUESTED_NODE_CONFIG_UNAVAILABLE", "24.11,"})
  void busyNodesExcuseAnUnfitPartition(String release, SlurmError expected) {
    configure(release, ALL);
    planned(job("rest").minNodes(2).shareMode(0));
    assertEquals(expected, error(cluster.submit(job("rest,one").excludedNodes("n1").build())));
  }

  @Test
  void aWrongNodeIsReportedBeforeMaxNodes() {
    rest.maxNodes(1);
    configure("22.05", 0);
    assertEquals(
        SlurmError.ESLURM_REQUESTED_NODE_CONFIG_UNAVAILABLE,
        error(cluster.submit(job("rest").requiredNodes("n[1-2]").build())));
  }

  @Test
  void maintenanceMakesAReservationBusy() {
    configure("22.05", 0);
    reserve("mine", "n2", 0);
    reserve("repair", "n2", ReservationFlag.MAINTENANCE.bit());
    assertEquals(
        SlurmError.ESLURM_RESERVATION_BUSY, error(salloc(job("main").reservation("mine"), true)));
  }

  @ParameterizedTest
  @CsvSource({"22.05,", "24.11, ESLURM_NOT_TOP_PRIORITY"})
  void jobsOfAFlexibleReservationGoFirst(String release, SlurmError expected) {
    configure(release, 0);
    reserve("mine", "n2", ReservationFlag.FLEXIBLE.bit());
    cluster.accepted(job("main").reservation("mine"));
    assertEquals(expected, error(salloc(job("main"), true)));
  }

  @ParameterizedTest
  @CsvSource({"22.05, ESLURM_NOT_TOP_PRIORITY", "24.11,"})
  void jobsOfAnotherReservationGoFirst(String release, SlurmError expected) {
    configure(release, 0);
    reserve("mine", "n1", 0);
    reserve("other", "n2", 0);
    cluster.accepted(job("main").reservation("other"));
    assertEquals(expected, error(salloc(job("main").reservation("mine"), true)));
  }

  @Test
  void aListStaysOneWithoutItsInactivePartitions() {
    one.flags(PartitionFlag.ROOT_ONLY.bit());
    rest.stateUp(0);
    configure("22.05", 0);
    assertEquals(SlurmError.ESLURM_ACCESS_DENIED, error(cluster.submit(job("one").build())));
    assertEquals(JobState.PENDING, planned(job("one,rest")).state());
  }

  @Test
  void aListIsTriedInItsOnlyOpenPartitionEvenIfThatBarsTheJob() {
    one.maxTimeMinutes(10);
    rest.stateUp(0);
    configure("22.05", 0);
    SlurmError unfit = SlurmError.ESLURM_REQUESTED_NODE_CONFIG_UNAVAILABLE;
    assertEquals(unfit, error(cluster.submit(job("one,rest").excludedNodes("n1").build())));
    assertEquals(unfit, error(salloc(job("one,rest").excludedNodes("n1"), true)));
    assertEquals(JobState.PENDING, planned(job("one,one").excludedNodes("n1")).state());
    cluster.setNode(NodeName.of("n1"), NodeFlag.DRAIN.bit());
    assertEquals(SlurmError.ESLURM_NODE_NOT_AVAIL, error(salloc(job("one,rest"), true)));
  }

  @ParameterizedTest
  @CsvSource({"24.11, ESLURM_PARTITION_NOT_AVAIL", "26.05, ESLURM_ACCESS_DENIED"})
  void aLaterPartitionDeniesAccess(String release, SlurmError expected) {
    rest.flags(PartitionFlag.ROOT_ONLY.bit());
    configure(release, ANY);
    assertEquals(expected, error(cluster.submit(job("one,rest").build())));
  }

  @ParameterizedTest
  @CsvSource({"24.11, 1", "26.05, 4"})
  void anEstimateSharesNodesLikeTheFirstPartition(String release, long cpus) {
    rest.maxShare(0).priorityTier(2);
    configure(release, 0);
    Job job =
        cluster.job(cluster.accepted(job("one,rest"))).toBuilder().partition(one.name()).build();
    assertEquals(cpus, WillRun.of(cluster.state(), job, cluster.now()).orElseThrow().cpus());
  }

  @Test
  void aComponentOfAnAllocationIsTriedInAllItsPartitions() {
    cluster.configure(config -> config.schedulerType("sched/backfill"));
    rest.maxMemoryMiB(50).defaultMemoryMiB(100);
    configure("22.05", ALL);
    JobRequest.Builder component =
        job("one,rest").batch(false).script(null).memoryMiB(NoVal.NO_VAL64);
    SubmitHetJob both = Fixture.together(cluster.now(), Fixture.ALICE, component, component);

    assertEquals(
        SlurmError.ESLURM_REQUESTED_PART_CONFIG_UNAVAILABLE, error(cluster.apply(both).reply()));
  }
}
