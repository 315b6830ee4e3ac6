package baton.importer.map.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.PartitionName;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.flag.RequestFlag;
import baton.controller.model.job.LaunchState;
import baton.importer.state.Fault;
import baton.protocol.type.BitString;
import baton.protocol.type.JobId;
import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class LoggedRunsTest {
  private static final Instant SAVED_AT = Instant.parse("2026-01-01T10:00:05Z");
  private static final JobId ID = JobId.of(12);
  private static final String STARTED =
      "sched: Allocate JobId=12 NodeList=n1 #CPUs=1 Partition=main";

  private final List<Fault> told = new ArrayList<>();

  private static Job.Builder waiting() {
    return Job.builder()
        .id(ID)
        .request(JobRequest.builder().build())
        .partition(PartitionName.of("main"))
        .priority(7);
  }

  static LogSource log(List<String> lines) {
    LogTimes times = new LogTimes(ZoneOffset.UTC, SAVED_AT);
    return (savedAt, into) -> lines.forEach(line -> into.line(line, times.of(line)));
  }

  private static LoggedRuns read(ClusterState saved, String... lines) {
    return LoggedRuns.of(log(List.of(lines)), saved, SAVED_AT);
  }

  private boolean isHeld(Job.Builder job, String... lines) {
    ClusterState saved = ClusterState.builder().build().with(job.build());
    return read(saved, lines).hold(told::add).jobs().require(ID).priority() == 0;
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        STARTED + "; true",
        "sched/backfill: _start_job: Started JobId=11+1(12) in main on n1; true",
        "_job_complete: JobId=9_3(12) done; true",
        "_job_complete: JobId=120 done; false",
        "_job_complete: JobId=9999999999 done; false",
        "_job_complete: JobId=0_1(0) done; false",
        "_job_complete: JobId=12_3(15) done; false",
        "_slurm_rpc_submit_batch_job: JobId=12 InitPrio=1 usec=200; false"
      })
  void aJobThatRanIsHeld(String line, boolean held) {
    assertEquals(held, isHeld(waiting(), "[2026-01-01T10:00:00.000] " + line));
  }

  @Test
  void runsThatWereSavedDoNotCount() {
    assertFalse(isHeld(waiting().restartCount(1), STARTED, "_job_complete: JobId=12 done"));
    assertTrue(isHeld(waiting().restartCount(1), STARTED, STARTED));
  }

  @Test
  void itsTimeTellsARunWhereTheLogLacksTheEarlierOnes() {
    Job.Builder again = waiting().restartCount(3);
    assertFalse(isHeld(again, "[2026-01-01T10:00:04.900] " + STARTED));
    assertTrue(isHeld(again, "[2026-01-01T10:00:05.900] " + STARTED));
    assertTrue(isHeld(again, "[2026-01-01T10:00:07.000] _job_complete: JobId=12 done"));
  }

  @Test
  void aStartThatWasTakenBackIsNoRun() {
    String started = "sched/backfill: _start_job: Started JobId=12+0(12) in main on n1";
    assertFalse(
        isHeld(waiting(), started, "Deallocate JobId=12+0(12) due to hetjob start failure"));
  }

  @Test
  void aStartThatWasTakenBackDoesNotHideTheRunBeforeARestart() {
    assertTrue(
        isHeld(
            waiting().submitTime(SAVED_AT.minusSeconds(60)).restartCount(1),
            "[2026-01-01T10:00:06.000] " + STARTED,
            "[2026-01-01T10:00:30.000] Running as primary controller",
            "[2026-01-01T10:00:31.000] " + STARTED,
            "[2026-01-01T10:00:31.000] Deallocate JobId=12 due to hetjob start failure"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"Jan 01 10:00:%s", "Jan  1 10:00:%s.52     77 sched_agent 0x7f00"})
  void aRunBeforeARestartCountsWithTimesThatHaveNoYear(String format) {
    assertTrue(
        isHeld(
            waiting().submitTime(SAVED_AT.minusSeconds(60)),
            "[" + format.replace("%s", "06") + "] " + STARTED,
            "[" + format.replace("%s", "30") + "] Running as primary controller"));
  }

  @ParameterizedTest
  @CsvSource({
    "'', false",
    "start end, false",
    "end start other, true",
    "end done, true",
    "end primary other, true",
    "primary end other, false"
  })
  void workAfterTheLastOrderlyEndShowsADeath(String kinds, boolean died) {
    Map<String, String> lines =
        Map.of(
            "start", "sched/backfill: _start_job: Started JobId=7 in main on n1",
            "done", "_job_complete: JobId=7 done",
            "primary", "Running as primary controller",
            "end", "Saving all slurm state");
    String[] log =
        Stream.of(kinds.split(" ", -1))
            .map(kind -> lines.getOrDefault(kind, "Node n2 now responding"))
            .toArray(String[]::new);
    assertEquals(died, read(ClusterState.builder().build(), log).showsDeath());
  }

  /** The saved job has run since 09:00:00. */
  @ParameterizedTest
  @CsvSource({
    "'', ''",
    "10:00:04] a;10:00:06] b, ''",
    "09:00:00] a, ''",
    "10:00:05] Running as primary controller, ''",
    "10:00:05] a, older lines were not found",
    "10:00:06] Running as primary controller, older lines were not found",
    "08:00:00] a;10:00:06] b, lacks even the saved start of job 12",
    "10:00:04] a;10:00:06] b~~~, zeros",
    "09:59:00] a~~~;10:00:04] b, ''",
    "never] a, have no times"
  })
  void aLogMustBeUnbrokenSinceTheSave(String lines, String gap) {
    Instant start = Instant.parse("2026-01-01T09:00:00Z");
    Job running = waiting().state(JobState.RUNNING).startTime(start).build();
    String[] log =
        Stream.of(lines.replace('~', '\0').split(";", -1))
            .filter(line -> !line.isEmpty())
            .map(line -> "[2026-01-01T" + line)
            .toArray(String[]::new);
    String found = read(ClusterState.builder().build().with(running), log).gap().orElse("");
    assertTrue(gap.isEmpty() ? found.isEmpty() : found.contains(gap), found);
  }

  @Test
  void anIdBeforeSlurmctldsLastStartMayBeAnotherJobs() {
    assertFalse(isHeld(waiting(), STARTED, "Running as primary controller"));
  }

  /** A job that was submitted before that start has kept its id. */
  @ParameterizedTest
  @CsvSource({"09:00:00, true", "10:00:31, false"})
  void aRunBeforeARestartCountsForAnOlderJob(String submitted, boolean held) {
    Instant submitTime = Instant.parse("2026-01-01T" + submitted + "Z");
    String[] log = {
      "[2026-01-01T10:00:06.000] " + STARTED,
      "[2026-01-01T10:00:06.000] _job_complete: JobId=12_3(15) done",
      "[2026-01-01T10:00:30.000] Running as primary controller",
      "[2026-01-01T10:00:40.000] Running as primary controller"
    };
    Job.Builder array = waiting().arrayJobId(ID).arrayPendingTasks(BitString.ofIndices(9, 3, 4));
    assertEquals(held, isHeld(waiting().submitTime(submitTime), log));
    assertEquals(held, isHeld(array.submitTime(submitTime), log));
  }

  @Test
  void highTaskIdsCostNoMemory() {
    List<String> log =
        IntStream.range(100, 500)
            .mapToObj("_job_complete: JobId=%d_4000000(9) done"::formatted)
            .toList();
    ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
    long before = threads.getCurrentThreadAllocatedBytes();
    assertFalse(LoggedRuns.of(log(log), ClusterState.builder().build(), SAVED_AT).isEmpty());
    assertTrue(threads.getCurrentThreadAllocatedBytes() - before < 20 << 20);
  }

  @Test
  void anArrayIsHeldForTasksThatItStillLists() {
    Job.Builder array = waiting().arrayJobId(ID).arrayPendingTasks(BitString.ofIndices(9, 3, 4, 5));
    assertFalse(isHeld(array, "_job_complete: JobId=12_2(14) done"));
    assertTrue(isHeld(array, "_job_complete: JobId=12_3(15) done"));
    assertTrue(told.get(0).reason().startsWith("job 12_[3] is held"), told::toString);
  }

  @ParameterizedTest
  @CsvSource({
    "10:00:06.000] job_time_limit: Configuration for JobId=12 complete, true",
    "10:00:06.000] prolog_running_decr: Configuration for JobId=12 is complete, true",
    "10:00:06.000] _job_complete: JobId=12 done, true",
    "10:00:01.000] _job_complete: JobId=12 done, false",
    "10:00:05.000] " + STARTED + ", false"
  })
  void aScriptThatWaitedForItsNodesIsMarkedIfItWasSent(String line, boolean marked) {
    Job booting =
        waiting()
            .request(JobRequest.builder().batch(true).build())
            .state(JobState.RUNNING)
            .batchHost(NodeName.of("n1"))
            .restartCount(1)
            .build();
    ClusterState held =
        read(ClusterState.builder().build().with(booting), "[2026-01-01T" + line).hold(told::add);
    assertEquals(booting.toBuilder().mayBeUnsent(marked).build(), held.jobs().require(ID));
  }

  @ParameterizedTest
  @CsvSource({"false, 0, false", "false, 1, true", "true, 0, false", "true, 0 1, true"})
  void aHeterogeneousScriptIsSentWhenTheLastComponentIsReady(
      boolean leaderBoots, String ready, boolean marked) {
    Fixture cluster = Fixture.withNodes(2);
    JobId id = cluster.acceptedTogether(Fixture.batch(), Fixture.batch());
    cluster.schedule();
    ClusterState saved = cluster.state();
    for (Job job : saved.jobs().values()) {
      boolean boots = leaderBoots || !job.id().equals(id);
      saved =
          saved.with(
              job.toBuilder()
                  .launchState(LaunchState.NONE)
                  .stateFlags(boots ? JobFlag.CONFIGURING.bit() : 0)
                  .build());
    }
    List<String> log =
        Stream.of(ready.split(" ", -1))
            .map(Integer::parseInt)
            .map(at ->
                "Configuration for JobId=%s+%d(%d) complete".formatted(id, at, id.value() + at))
            .toList();
    ClusterState held = LoggedRuns.of(log(log), saved, SAVED_AT).hold(told::add);
    assertEquals(marked, held.jobs().require(id).mayBeUnsent());
  }

  /** After a power failure, its node is down or has rebooted. */
  @ParameterizedTest
  @CsvSource({"10:00:05, NODE_FAIL", "10:00:04, PENDING"})
  void aRunningJobWhoseEndIsLoggedIsNotRequeued(String endedAt, JobState then) {
    Fixture cluster = Fixture.withNodes(1);
    JobId id = cluster.accepted(Fixture.batch().requeue(true));
    cluster.schedule();
    Job job = cluster.job(id).toBuilder().launchState(LaunchState.ACCEPTED).build();
    String end = "[2026-01-01T%s.500] _job_complete: JobId=%s done".formatted(endedAt, id);
    cluster.show(saved -> read(saved.with(job), end).hold(told::add));
    cluster.setNode(job.batchHost(), NodeState.DOWN.value());
    assertEquals(then, cluster.job(id).state());
  }

  /** Takes a running job, of which slurmctld has logged these kinds of lines since the save. */
  private Job takeRunning(Fixture cluster, String kinds) {
    JobId id = cluster.accepted(Fixture.batch().requeue(true));
    cluster.schedule();
    Job job = cluster.job(id).toBuilder().launchState(LaunchState.ACCEPTED).build();
    Map<String, String> lines =
        Map.of(
            "fault", "_job_complete: requeue JobId=ID due to node failure",
            "grace", "_job_complete: requeue JobId=ID per user/system request",
            "other", "_job_complete: requeue JobId=99 due to node failure",
            "done", "_job_complete: JobId=ID done",
            "queued", "Requeuing JobId=ID",
            "primary", "Running as primary controller");
    String[] log =
        Stream.of(kinds.split(" ", -1))
            .map(kind -> "[2026-01-01T10:00:05.500] " + lines.get(kind).replace("=ID", "=" + id))
            .toArray(String[]::new);
    cluster.show(saved -> read(saved.with(job), log).hold(told::add));
    return cluster.job(id);
  }

  @ParameterizedTest
  @CsvSource({
    "fault done, PENDING",
    "grace done, PENDING",
    "done queued, PENDING",
    "fault done queued done, NODE_FAIL",
    "other primary done, NODE_FAIL"
  })
  void aRequeueIsNoEnd(String kinds, JobState then) {
    Fixture cluster = Fixture.withNodes(1);
    Job job = takeRunning(cluster, kinds);
    cluster.setNode(job.batchHost(), NodeState.DOWN.value());
    assertEquals(then, cluster.job(job.id()).state());
  }

  /** Only an unseen job is held if its node is up and lacks the script. Another one fails. */
  @ParameterizedTest
  @CsvSource({"queued, true", "grace done, true", "queued done, false"})
  void aJobThatWasRequeuedIsInDoubt(String kinds, boolean unseen) {
    assertEquals(unseen, takeRunning(Fixture.withNodes(1), kinds).unseen());
  }

  @Test
  void aJobThatLosesItsRequeueIsNamed() {
    Job job = takeRunning(Fixture.withNodes(1), "done");
    assertTrue(told.toString().contains("job " + job.id() + " gets Requeue=0"), told::toString);
  }

  /** slurmctld logs its shutdown even if it cannot save the jobs. */
  @ParameterizedTest
  @CsvSource({"10:00:06, false", "10:01:00, true"})
  void aRunLongAfterTheSaveShowsADeathDespiteAShutdown(String startedAt, boolean died) {
    LoggedRuns runs =
        read(
            ClusterState.builder().build(),
            "[2026-01-01T" + startedAt + ".100] " + STARTED,
            "[2026-01-01T10:02:00.100] Saving all slurm state");
    assertEquals(died, runs.showsDeath());
  }

  @ParameterizedTest
  @CsvSource({"4, true", "5, false"})
  void aLoggedLaunchIsNamedIfTheFormatCannotMarkIt(long format, boolean named) {
    ClusterState empty = ClusterState.builder().build();
    Job booting =
        waiting()
            .request(JobRequest.builder().batch(true).build())
            .state(JobState.RUNNING)
            .batchHost(NodeName.of("n1"))
            .build();
    ClusterState saved =
        empty.with(empty.facts().toBuilder().format(Format.of(format)).build()).with(booting);
    read(saved, "Configuration for JobId=12 complete").hold(told::add);
    assertEquals(named, told.toString().contains("job 12 may have been launched"), told::toString);
  }

  /** A backup has run the cluster since, and has its log on its own host. */
  @ParameterizedTest
  @CsvSource({"08:00:00, true", "10:00:05, false"})
  void aShutdownLongBeforeTheSaveConfirmsNothing(String endedAt, boolean warns) {
    Job running = waiting().state(JobState.RUNNING).startTime(SAVED_AT.minusSeconds(600)).build();
    LoggedRuns runs =
        read(
            ClusterState.builder().build().with(running),
            "[2026-01-01T" + endedAt + ".100] Saving all slurm state");
    assertEquals(warns, UnloggedRuns.doubt(runs).isPresent());
  }

  /** Nobody could release it. */
  @ParameterizedTest
  @CsvSource({"10:00:01, false", "10:01:00, true"})
  void aCrontabsJobThatRanWaitsForItsNextTime(String startedAt, boolean waits) {
    JobRequest request = JobRequest.builder().bitFlags(RequestFlag.CRON_JOB.bit()).build();
    ClusterState saved =
        ClusterState.builder().build().with(waiting().request(request).restartCount(3).build());
    Job job =
        read(saved, "[2026-01-01T" + startedAt + ".100] " + STARTED)
            .hold(told::add)
            .jobs()
            .require(ID);
    assertEquals(waits, job.cronDue());
    assertEquals(7, job.priority());
  }
}
