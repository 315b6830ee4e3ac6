package baton.controller.rules.limit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.command.ImportState;
import baton.controller.command.ScriptEnded;
import baton.controller.command.SignalJob;
import baton.controller.command.TimePassed;
import baton.controller.model.ClusterState;
import baton.controller.model.Effect;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.Parameter;
import baton.controller.model.accounting.TresAmounts;
import baton.controller.model.flag.EnforceFlag;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.job.LaunchState;
import baton.controller.model.job.SignalNumbers;
import baton.protocol.type.JobId;
import baton.protocol.type.Uid;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Running jobs end when limits on minutes leave them nothing, and the leader knows when. */
class SpentLimitsTest {
  private static final TresAmounts FOUR = TresAmounts.of("1=4");

  private final LimitedCluster limited = new LimitedCluster();
  private final Fixture cluster = limited.cluster;
  private final MinutesWatch watch = new MinutesWatch();

  @BeforeEach
  void countUsage() {
    cluster.configure(config -> config.priorityType("priority/multifactor"));
    limited.qos(one -> one.usageFactor(1));
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
  }

  private JobId running(int cpus) {
    JobId id = cluster.accepted(Fixture.batch().minCpus(cpus));
    cluster.schedule();
    cluster.sendLaunch(id);
    return id;
  }

  /** Second by second, the watch says what a look at each job would. */
  private void pass(int seconds) {
    for (int i = 0; i < seconds; i++) {
      cluster.pass(1);
      ClusterState state = cluster.state();
      Optional<SpentLimits> limits = SpentLimits.of(state, cluster.now());
      boolean spent =
          limits.isPresent()
              && state.jobs().values().stream()
                  .anyMatch(job -> limits.get().areSpent(job, cluster.now()));
      assertEquals(spent, watch.areSpent(state, cluster.now()), "after " + i + " s");
      cluster.apply(TimePassed.builder().time(cluster.now()).limitsHold(!spent).build());
    }
  }

  private JobState state(JobId id) {
    return cluster.job(id).state();
  }

  private void assertCause(String limit, JobId id) {
    assertEquals(
        List.of("Job is at or exceeds " + limit),
        cluster.state().effectsOf(id).stream().map(Effect::text).toList());
  }

  @Test
  void minutesOfAJobCountByWhatItHas() {
    JobId small = running(1);
    pass(30);
    JobId large = running(2);
    // Set earlier, it would have kept both from starting: they have no time limit.
    limited.qos(one -> one.maxTresMinutesPerJob(FOUR));
    pass(119);
    assertEquals(JobState.RUNNING, state(large));
    pass(1);
    assertEquals(JobState.TIMEOUT, state(large));
    assertCause("QOS normal's max TRES(cpu) minutes of 4 with 5", large);
    pass(89);
    assertEquals(JobState.RUNNING, state(small));
    pass(1);
    assertEquals(JobState.TIMEOUT, state(small));
  }

  @Test
  void theLimitsOfWhoeverGotItsIdInANewDatabaseEndNoJob() {
    JobId id = running(2);
    pass(150);
    limited.alice(one -> one.user("bob").userId(Uid.of(2002)).maxTresMinutesPerJob(FOUR));
    pass(5);
    assertEquals(JobState.RUNNING, state(id));
  }

  @Test
  void aStopCountsNothing() {
    JobId id = running(2);
    limited.alice(one -> one.maxTresMinutesPerJob(FOUR));
    pass(60);
    suspend(id, true);
    pass(100);
    suspend(id, false);
    pass(59);
    assertEquals(JobState.RUNNING, state(id));
    pass(1);
    assertEquals(JobState.TIMEOUT, state(id));
  }

  @Test
  void aJobThatWaitsForItsNodesIsSpared() {
    JobId id = running(2);
    limited.alice(one -> one.maxTresMinutesPerJob(FOUR));
    Job booting = cluster.job(id).toBuilder().stateFlags(JobFlag.CONFIGURING.bit()).build();
    cluster.show(state -> state.with(booting));
    pass(200);
    assertEquals(JobState.RUNNING, state(id));
  }

  private JobId runningWithComponent() {
    JobRequest.Builder component = Fixture.batch().minCpus(2);
    cluster.submitTogether(component, component);
    cluster.schedule();
    return JobId.of(1);
  }

  @Test
  void theMinutesOfAComponentCountFromTheLastBoot() {
    JobId leader = runningWithComponent();
    cluster.pass(200);
    Job booted = cluster.job(JobId.of(2)).toBuilder().startTime(cluster.now()).build();
    cluster.show(state -> state.with(booted));
    limited.alice(one -> one.maxTresMinutesPerJob(FOUR));
    assertTimesOutAfter(120, leader);
  }

  @ParameterizedTest
  @CsvSource({"true, false, 120", "true, true, 120", "false, false, 60"})
  void aCancelledComponentDelaysTheMinutesOnlyIfItWasBooting(
      boolean boots, boolean imported, int secondsLeft) {
    JobId leader = runningWithComponent();
    limited.alice(one -> one.maxTresMinutesPerJob(FOUR));
    Job second = cluster.job(JobId.of(2));
    if (boots) {
      Job booting =
          second.toBuilder()
              .stateFlags(JobFlag.CONFIGURING.bit())
              .launchTime(imported ? second.startTime() : null)
              .build();
      cluster.show(state -> state.with(booting));
    }
    pass(boots ? 200 : 60);
    SignalJob.Builder kill = SignalJob.builder().time(cluster.now()).caller(Fixture.ALICE);
    cluster.apply(kill.jobId(second.id()).signal(SignalNumbers.SIGKILL).build());
    assertEquals(JobState.CANCELLED, state(second.id()));
    assertTimesOutAfter(secondsLeft, leader);
  }

  /** slurmctld saves no sign of the boot, but it has not sent the script. */
  @Test
  void theMinutesOfAScriptThatATakeoverReleasesCountFromThen() {
    JobId id = runningWithComponent();
    Job leader = cluster.job(id).toBuilder().launchState(LaunchState.NONE).build();
    cluster.pass(100);
    Job cancelled =
        cluster.job(JobId.of(2)).toBuilder()
            .state(JobState.CANCELLED)
            .endTime(cluster.now())
            .build();
    cluster.pass(100);
    ClusterState empty = new LimitedCluster().cluster.state();
    cluster.show(state -> empty);
    cluster.apply(
        ImportState.builder()
            .time(cluster.now())
            .jobs(List.of(leader, cancelled))
            .nextJobId(JobId.of(3))
            .last(true)
            .build());
    assertEquals(LaunchState.OWED, cluster.job(id).launchState());
    limited.alice(one -> one.maxTresMinutesPerJob(FOUR));
    assertTimesOutAfter(120, id);
  }

  @Test
  void theMinutesOfAJobCountFromTheEndOfPrologSlurmctld() {
    List<Parameter> settings = new ArrayList<>(cluster.state().config().parameters());
    settings.addAll(Fixture.parameters("PrologSlurmctld=/bin/true"));
    cluster.configure(config -> config.parameters(settings));
    JobId id = cluster.accepted(Fixture.batch().minCpus(2));
    cluster.schedule();
    limited.alice(one -> one.maxTresMinutesPerJob(FOUR));
    pass(200);
    Effect prolog = cluster.state().effectsOf(id).iterator().next();
    cluster.apply(ScriptEnded.builder().time(cluster.now()).effectId(prolog.id()).build());
    assertTimesOutAfter(120, id);
  }

  private void assertTimesOutAfter(int seconds, JobId id) {
    pass(seconds - 1);
    assertEquals(JobState.RUNNING, state(id));
    pass(1);
    assertEquals(JobState.TIMEOUT, state(id));
  }

  private void suspend(JobId id, boolean stop) {
    cluster.setSuspended(id, stop);
  }

  @Test
  void whatOthersUsedEndsAJob() {
    limited.account(one -> one.groupTresMinutes(FOUR));
    JobId left = running(1);
    JobId other = running(2);
    pass(120);
    assertEquals(JobState.RUNNING, state(left), "nothing was counted yet");
    cluster.end(other, 0);
    pass(1);
    assertEquals(JobState.TIMEOUT, state(left));
    assertCause(
        "association (acc=lab/user=(null)/part=(null)) group max TRES(cpu) minutes of 4 with 4",
        left);
  }

  @Test
  void aJobThatTimesOutWhenUsageIsCountedPaysForItsLastPeriod() {
    cluster.configure(
        config -> config.priority(config.priority().toBuilder().halfLifeSeconds(0).build()));
    JobId id = cluster.accepted(Fixture.batch().timeLimitMinutes(5));
    cluster.schedule();
    pass(300);
    assertEquals(JobState.TIMEOUT, state(id));
    assertEquals(300, cluster.state().usages().of(LimitedCluster.ALICE).wallSeconds());
  }

  @Test
  void safeLimitsCountWhatHasRunSinceUsageWasCounted() {
    cluster.configure(config ->
        config.accountingStorageEnforce(
            config.accountingStorageEnforce() | EnforceFlag.SAFE.bit()));
    limited.account(one -> one.groupTresMinutes(TresAmounts.of("1=20")));
    cluster.accepted(Fixture.batch().timeLimitMinutes(10));
    cluster.schedule();
    pass(240);
    JobId tooLong = cluster.accepted(Fixture.batch().timeLimitMinutes(11));
    JobId fitting = cluster.accepted(Fixture.batch().timeLimitMinutes(10));
    cluster.schedule();
    assertEquals(JobReason.ASSOC_GRP_CPU_MIN, cluster.job(tooLong).reason());
    assertEquals(JobState.RUNNING, state(fitting));
  }

  @Test
  void aQosComesBeforeTheAccount() {
    limited.account(one -> one.groupWallMinutes(1)).qos(one -> one.groupWallMinutes(3));
    JobId left = running(1);
    JobId other = running(1);
    pass(120);
    cluster.end(other, 0);
    pass(1);
    assertEquals(JobState.RUNNING, state(left));
    limited.qos(one -> one.groupWallMinutes(2));
    pass(1);
    assertCause("QOS normal's group wall limit of 2 with 2", left);
    assertEquals(JobState.TIMEOUT, state(left));
  }
}
