package baton.controller.scheduler;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.apply.TestTopologies;
import baton.controller.apply.change.Reply;
import baton.controller.command.EpilogCompleted;
import baton.controller.command.JobChanges;
import baton.controller.command.RequeueJob;
import baton.controller.command.ReservationChanges;
import baton.controller.command.SignalJob;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.NodeName;
import baton.controller.model.Parameter;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.model.job.LaunchState;
import baton.controller.rules.topology.Fragmentation;
import baton.protocol.error.SlurmError;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Options of SchedulerParameters. Partition main has n1 and n2, side n3 and n4. */
final class SchedulerOptionsTest {
  private static final PartitionName SIDE = PartitionName.of("side");

  private final Fixture cluster = Fixture.withNodes(4);

  @ParameterizedTest
  @CsvSource({
    "'', 3",
    "bf_max_job_user_part=1, 2",
    "bf_job_part_count_reserve=1, 2",
    "bf_max_job_user=1, 1",
    "'bf_max_job_user=1,bf_max_job_assoc=1', 3",
    "bf_interval=-1, 0"
  })
  void slotsAreLimited(String options, long slots) {
    configure(options);
    scheduled(nodes(2, 30));
    scheduled(side(2, 30));
    Stream.of(nodes(2, 30), nodes(2, 30), side(2, 30)).forEach(this::scheduled);
    assertEquals(
        slots,
        cluster.state().pendingJobs().stream().filter(job -> job.expectedStart() != null).count());
  }

  @ParameterizedTest
  @CsvSource({
    "'', false",
    "bf_min_age_reserve=60, false",
    "bf_min_age_reserve=61, true",
    "'bf_min_age_reserve=61,bf_interval=-1', true",
    "bf_min_prio_reserve=1, false",
    "bf_min_prio_reserve=4294967295, true"
  })
  void youngAndLowJobsAreOvertaken(String options, boolean overtakes) {
    configure(options);
    scheduled(nodes(1, 30));
    scheduled(nodes(2, 30));
    cluster.pass(60);
    assertEquals(overtakes, runs(scheduled(nodes(1, 60))));
  }

  /** Four CPUs are free on two nodes after 10 minutes, and on one node after 30. */
  @ParameterizedTest
  @CsvSource({
    "'', 26.05, 10",
    "bf_topopt_enable, 26.05, 30",
    "bf_topopt_enable, 24.05, 10",
    "'bf_topopt_enable,bf_topopt_iterations=2', 26.05, 10"
  })
  void aLaterSlotWinsIfItFragmentsLess(String options, String release, long minutes) {
    configure(options);
    cluster.configure(
        config -> config.release(release).topologies(List.of(TestTopologies.blocks(4, 2))));
    scheduled(side(2, 20));
    for (String node : List.of("n1", "n2")) {
      for (int limit : List.of(10, 30)) {
        assertTrue(
            runs(
                scheduled(Fixture.batch().minCpus(2).requiredNodes(node).timeLimitMinutes(limit))));
      }
    }
    assertEquals(minutes, minutesUntil(scheduled(Fixture.batch().minCpus(4).timeLimitMinutes(60))));
  }

  /** One node breaks blocks of 2 and 4 and counts itself, or breaks boxes of 1, 2, 2 and 4. */
  @ParameterizedTest
  @CsvSource({"true, 7", "false, 9"})
  void fragmentationSumsWhatAJobBreaks(boolean blocks, long expected) {
    configure("");
    cluster.configure(config ->
        config.topologies(
            List.of(blocks ? TestTopologies.blocks(4, 2) : TestTopologies.torus(2, 2))));
    JobId id = scheduled(nodes(1, 10));
    Partition main = cluster.state().config().partitions().get(0);
    assertEquals(
        expected, new Fragmentation(cluster.state()).of(cluster.job(id).allocation().get(0), main));
  }

  @ParameterizedTest
  @CsvSource({"'', 60", "bf_max_job_array_resv=2, 30", "bf_max_job_array_resv=0, 20"})
  void anArrayGetsLimitedSlots(String options, long minutes) {
    configure(options);
    scheduled(nodes(2, 10));
    scheduled(nodes(2, 10).arrayIndexes("1-5"));
    assertEquals(minutes, minutesUntil(scheduled(nodes(2, 10))));
  }

  /** The first task runs until minute 10, and each slot of another takes 10 more. */
  @ParameterizedTest
  @CsvSource({"22.05, 2, 50", "23.02, 2, 20", "26.05, 3, 30", "26.05, 9, 50"})
  void runningTasksLeaveAThrottledArrayFewerSlots(String release, int throttle, long minutes) {
    configure("");
    cluster.configure(config -> config.release(release));
    scheduled(nodes(2, 10).arrayIndexes("1-5%" + throttle));
    assertEquals(minutes, minutesUntil(scheduled(nodes(2, 10))));
  }

  @ParameterizedTest
  @CsvSource({"'', false", "bf_one_resv_per_job, true"})
  void aJobMayKeepNodesInOnePartitionOnly(String options, boolean starts) {
    configure(options);
    scheduled(nodes(1, 30));
    scheduled(side(1, 30));
    scheduled(nodes(2, 30).partitions(List.of(PartitionName.of("main"), SIDE)));
    assertEquals(starts, runs(scheduled(side(1, 60))));
  }

  @ParameterizedTest
  @CsvSource({"'', 60, true", "bf_licenses, 60, false", "bf_licenses, 30, true"})
  void licensesAreKeptAcrossPartitions(String options, int minutes, boolean starts) {
    configure(options);
    JobId holder = scheduled(nodes(1, 30).licenses("a"));
    JobId both = scheduled(nodes(1, 30).licenses("a:2"));
    assertEquals(starts, runs(scheduled(side(1, minutes).licenses("a"))));
    assertTrue(runs(scheduled(side(1, minutes))), "it needs no license");
    assertEquals(JobReason.LICENSES, cluster.job(both).reason());
    cluster.end(holder, 0);
    cluster.schedule();
    assertEquals(!starts, runs(both));
  }

  @ParameterizedTest
  @CsvSource({"23.11, PRIORITY", "24.05, LICENSES"})
  void theReasonBehindPlannedLicensesDependsOnTheRelease(String release, JobReason reason) {
    configure("bf_licenses,bf_job_part_count_reserve=1");
    cluster.configure(config -> config.release(release));
    scheduled(nodes(1, 30).licenses("a"));
    scheduled(nodes(1, 30).licenses("a:2"));
    JobId behind = scheduled(nodes(1, 60).licenses("a"));
    assertEquals(reason, cluster.job(behind).reason());
    assertTrue(runs(scheduled(nodes(1, 10).licenses("a"))));
    cluster.schedule();
    assertEquals(reason, cluster.job(behind).reason());
  }

  @Test
  void jobsTakeLicensesInTurn() {
    configure("bf_licenses,allow_zero_lic");
    scheduled(nodes(1, 30).licenses("a:2"));
    assertNull(cluster.job(scheduled(nodes(1, 30).licenses("a:3"))).expectedStart());
    assertEquals(30, minutesUntil(scheduled(side(1, 20).licenses("a"))));
    assertEquals(50, minutesUntil(scheduled(side(1, 20).licenses("a:2"))));
    assertEquals(30, minutesUntil(scheduled(nodes(1, 20).licenses("a"))));
  }

  @ParameterizedTest
  @CsvSource({"'', 100, 100", "time_min_as_soft_limit, 30, 200"})
  void theMinimumTimeMayBeASoftLimit(String options, long minutes, long fillersLimit) {
    configure(options);
    scheduled(nodes(1, 100).timeMinMinutes(30));
    assertEquals(minutes, minutesUntil(scheduled(nodes(2, 30))));
    JobId filler = scheduled(nodes(1, 200).timeMinMinutes(20));
    assertTrue(runs(filler));
    assertEquals(fillersLimit, cluster.job(filler).timeLimitMinutes());
  }

  @ParameterizedTest
  @CsvSource({"30, false", "300, true"})
  void aSoftLimitDoesNotRunIntoAReservation(int minutesAhead, boolean starts) {
    configure("time_min_as_soft_limit");
    reserve(0, minutesAhead);
    assertEquals(starts, runs(scheduled(nodes(1, 100).timeMinMinutes(10))));
  }

  @ParameterizedTest
  @CsvSource({"'', true", "bf_allow_magnetic_slot, false"})
  void aMagneticReservationMayHaveSlots(String options, boolean overtakes) {
    configure(options);
    reserve(ReservationFlag.MAGNETIC.bit(), 0);
    scheduled(nodes(1, 30));
    scheduled(nodes(2, 30));
    assertEquals(overtakes, runs(scheduled(nodes(1, 60))));
  }

  @ParameterizedTest
  @CsvSource({
    "'', 250, true",
    "bf_hetjob_prio=max, 250, true",
    "bf_hetjob_prio=avg, 250, false",
    "bf_hetjob_prio=avg, 150, true",
    "bf_hetjob_prio=min, 150, false",
    "bf_hetjob_immediate, 150, false"
  })
  void componentsShareARank(String options, long rival, boolean goesFirst) {
    configure(options);
    JobId follower = follower();
    prioritize(cluster.job(follower).hetJobId(), 300);
    prioritize(follower, 100);
    prioritize(cluster.accepted(nodes(2, 10)), rival);
    cluster.schedule();
    assertEquals(goesFirst, runs(follower));
  }

  @ParameterizedTest
  @CsvSource({"'', false", "whole_hetjob, true", "whole_pack, true"})
  void aCommandMayReachAllComponents(String options, boolean all) {
    configure(options);
    JobId follower = follower();
    JobId leader = cluster.job(follower).hetJobId();
    prioritize(follower, 0);
    assertEquals(all, cluster.job(leader).priority() == 0);
    prioritize(follower, NoVal.INFINITE);
    cluster.schedule();
    assertTrue(runs(leader));
    cluster.apply(
        SignalJob.builder()
            .time(cluster.now())
            .caller(Fixture.ALICE)
            .jobId(follower)
            .signal(9)
            .build());
    assertEquals(all, cluster.job(leader).state() == JobState.CANCELLED);
  }

  @ParameterizedTest
  @CsvSource({
    "'', 26.05, 121",
    "requeue_delay=600, 25.05, 121",
    "requeue_delay=600, 26.05, 601",
    "requeue_delay=0, 26.05, 31"
  })
  void theRequeueDelayOutlastsLateMessages(String options, String release, long seconds) {
    configure(options);
    cluster.configure(config -> config.release(release).messageTimeoutSeconds(10));
    assertEquals(cluster.now().plusSeconds(seconds), cluster.job(requeued()).request().beginTime());
  }

  @ParameterizedTest
  @CsvSource({"200, RUNNING", "243, CANCELLED"})
  void aShortRequeueDelayExposesNoRunToTheLastRunsKill(long seconds, JobState expected) {
    configure("requeue_delay=0");
    JobId id = requeued();
    cluster.pass(31);
    cluster.schedule();
    cluster.pass(seconds - 31);
    cluster.apply(
        SignalJob.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .jobId(id)
            .ofNode(true)
            .build());
    assertEquals(expected, cluster.job(id).state());
  }

  @Test
  void aCompletingJobPausesOnlyItsOwnPartition() {
    configure("reduce_completing_frag");
    cluster.configure(config -> config.completeWaitSeconds(30));
    JobId ending = scheduled(nodes(1, 10));
    cluster.apply(
        SignalJob.builder().time(cluster.now()).caller(Fixture.ROOT).jobId(ending).build());
    assertEquals(JobState.PENDING, cluster.job(scheduled(nodes(1, 10))).state());
    assertEquals(JobState.RUNNING, cluster.job(scheduled(side(1, 10))).state());
  }

  private JobId requeued() {
    JobId id = scheduled(nodes(1, 10).requeue(true));
    NodeName node = cluster.job(id).batchHost();
    cluster.show(
        state -> state.with(cluster.job(id).toBuilder().launchState(LaunchState.ACCEPTED).build()));
    cluster.apply(RequeueJob.builder().time(cluster.now()).caller(Fixture.ROOT).jobId(id).build());
    cluster.apply(EpilogCompleted.builder().time(cluster.now()).jobId(id).node(node).build());
    return id;
  }

  @ParameterizedTest
  @CsvSource({"24.05, false", "24.11, true"})
  void anUnknownFeatureMayBeAccepted(String release, boolean accepted) {
    configure("ignore_constraint_validation");
    cluster.configure(config -> config.release(release));
    assertEquals(
        accepted,
        cluster.submit(nodes(1, 10).features("future").build()) instanceof Reply.JobAccepted);
    assertEquals(List.of(), cluster.schedule().starts());
  }

  @Test
  void aJobAwaitsANodeThatMatchesItsExtra() {
    configure("extra_constraints");
    assertEquals(
        Reply.rejected(SlurmError.ESLURM_INVALID_EXTRA),
        cluster.submit(nodes(1, 10).extra("text").build()));
    JobId id = scheduled(nodes(1, 10).extra("rack=a"));
    assertEquals(JobReason.CONSTRAINTS, cluster.job(id).reason());
    NodeName second = NodeName.of("n2");
    cluster.show(state ->
        state.with(state.nodes().require(second).toBuilder().extra("{\"rack\": \"a\"}").build()));
    cluster.schedule();
    assertEquals(second, cluster.job(id).batchHost());
  }

  private void configure(String options) {
    Partition all = cluster.state().config().partitions().get(0);
    Partition main = all.toBuilder().nodes("n[1-2]").members(all.members().subList(0, 2)).build();
    Partition side =
        all.toBuilder()
            .name(SIDE)
            .flags(0)
            .nodes("n[3-4]")
            .members(all.members().subList(2, 4))
            .build();
    Parameter licenses = Parameter.builder().name("Licenses").value("a:2").build();
    cluster.configure(config ->
        config
            .release("26.05")
            .schedulerType("sched/backfill")
            .schedulerParameters(options)
            .parameters(List.of(licenses))
            .partitions(List.of(main, side)));
  }

  private void reserve(long flags, int minutesAhead) {
    ReservationChanges changes =
        ReservationChanges.builder()
            .name("r")
            .users("alice")
            .nodes("n[1-2]")
            .flags(flags)
            .start(cluster.now().plusSeconds(60L * minutesAhead))
            .durationMinutes(600)
            .build();
    cluster.createReservation(changes);
  }

  /** Submits a heterogeneous job, and returns its second component. */
  private JobId follower() {
    JobId leader = cluster.acceptedTogether(nodes(1, 10), nodes(1, 10).batch(false).script(null));
    return JobId.of(leader.value() + 1);
  }

  private void prioritize(JobId id, long priority) {
    cluster.update(id, JobChanges.builder().priority(priority));
  }

  private static JobRequest.Builder nodes(int count, int minutes) {
    return Fixture.batch()
        .userName("alice")
        .minNodes(count)
        .minCpus(4L * count)
        .memoryMiB(1)
        .timeLimitMinutes(minutes);
  }

  private static JobRequest.Builder side(int count, int minutes) {
    return nodes(count, minutes).partitions(List.of(SIDE));
  }

  private JobId scheduled(JobRequest.Builder request) {
    JobId id = cluster.accepted(request);
    cluster.schedule();
    return id;
  }

  private boolean runs(JobId id) {
    return cluster.job(id).state() == JobState.RUNNING;
  }

  private long minutesUntil(JobId id) {
    return Duration.between(cluster.now(), cluster.job(id).expectedStart()).toMinutes();
  }

  @ParameterizedTest
  @CsvSource({
    "sched_interval=-1, true",
    "bf_interval=-1, true",
    "'sched_interval=-1,bf_interval=-1', false"
  })
  void jobsStartUnlessBothSchedulersAreOff(String options, boolean starts) {
    configure(options);
    assertEquals(starts, runs(scheduled(nodes(1, 30))));
  }
}
