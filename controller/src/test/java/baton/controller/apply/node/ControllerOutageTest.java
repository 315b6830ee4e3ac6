package baton.controller.apply.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.command.BatchLaunchAnswered;
import baton.controller.command.NodeResponse;
import baton.controller.command.NodesResponded;
import baton.controller.command.ReservationChanges;
import baton.controller.command.RestoreCluster;
import baton.controller.command.TimePassed;
import baton.controller.model.Effect;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.NodeName;
import baton.controller.model.RunningStep;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.rules.job.DoubtfulHolds;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import baton.protocol.type.StepId;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Scripts end, die or become overdue while their nodes reach no controller. */
final class ControllerOutageTest {
  private static final NodeName N1 = NodeName.of("n1");
  private static final int HOUR = 3600;

  /** How long a node that was stopped has to show what it had taken before. */
  private static final int COMES_WITHIN_SECONDS = 10;

  private final Fixture cluster = Fixture.withNodes(2);

  private JobId launched(JobRequest.Builder request) {
    JobId id = cluster.accepted(request);
    cluster.schedule();
    cluster.sendLaunch(id);
    Effect launch = cluster.state().effectsOf(id).get(0);
    cluster.apply(
        BatchLaunchAnswered.builder()
            .time(cluster.now())
            .jobId(id)
            .effectId(launch.id())
            .node(N1)
            .build());
    return id;
  }

  private JobId launchedForADay() {
    return launched(Fixture.batch().timeLimitMinutes(24 * 60));
  }

  private JobState state(JobId id) {
    return cluster.job(id).state();
  }

  private void ping() {
    NodeResponse response = NodeResponse.builder().node(N1).cpuLoad(1).build();
    cluster.apply(NodesResponded.builder().time(cluster.now()).nodes(List.of(response)).build());
  }

  private void missTwice() {
    cluster.register(N1);
    cluster.pass(COMES_WITHIN_SECONDS);
    cluster.register(N1);
  }

  private void assertWaits(JobId id, boolean held) {
    assertEquals(JobState.PENDING, state(id));
    assertEquals(held, DoubtfulHolds.isOn(cluster.job(id)));
  }

  /** The controllers were down for three hours. The first registrations precede the timers. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anOverdueScriptTimesOutInsteadOfRunningAgain(boolean rebooted) {
    // otherwise the node goes down for its reboot, which requeues all its jobs
    cluster.configure(config -> config.returnToService(2));
    Instant firstBoot = cluster.now().minusSeconds(100);
    JobId id = launched(Fixture.batch().timeLimitMinutes(60));
    cluster.pass(3 * 3600);
    Instant started = cluster.now().minusSeconds(50);
    Instant boot = rebooted ? started : firstBoot;
    for (int i = 0; i < 3; i++) {
      cluster.register(
          N1, told -> told.bootTime(boot).slurmdStartTime(started).madeAt(cluster.now()));
      cluster.pass(COMES_WITHIN_SECONDS);
    }
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
    assertEquals(JobState.TIMEOUT, state(id));
  }

  /** The reservation has ended while the controllers were down. */
  @ParameterizedTest
  @CsvSource({
    "600, 29, , RUNNING",
    "600, 30, , TIMEOUT",
    "50, 0, , TIMEOUT",
    "600, 0, NO_HOLD_JOBS, TIMEOUT"
  })
  void aJobAwaitsItsNodesReportOnlyIfNoRequeueCouldRunItAgain(
      int limit, int heard, ReservationFlag flag, JobState expected) {
    assertEquals(expected, state(afterOutage(limit, heard, flag)));
  }

  /** It ends no job, and would go on starting others. */
  @Test
  void aFlexibleReservationAwaitsNoReport() {
    assertEquals(JobState.RUNNING, state(afterOutage(600, 0, ReservationFlag.FLEXIBLE)));
    assertEquals(0, cluster.state().reservations().size());
  }

  private JobId afterOutage(int limit, int heard, ReservationFlag flag) {
    cluster.createReservation(
        ReservationChanges.builder()
            .name("r")
            .nodes("n[1-2]")
            .accounts("lab")
            .start(cluster.now())
            .durationMinutes(60)
            .flags(flag == null ? 0 : flag.bit())
            .build());
    JobId id = launched(Fixture.batch().timeLimitMinutes(limit).account("lab").reservation("r"));
    cluster.pass(3 * 3600);
    Instant since = cluster.now().minusSeconds(heard);
    cluster.apply(TimePassed.builder().time(cluster.now()).listeningSince(since).build());
    return id;
  }

  @ParameterizedTest
  @CsvSource({
    "V22_05, 3500, false",
    "V22_05, 3600, true",
    "V23_11, 9000, true",
    "V24_05, 9000, false"
  })
  void aScriptIsHeldIfItsNodeMayHaveGivenUpReportingItsEnd(
      Release slurmd, int outage, boolean held) {
    cluster.configure(config -> config.release("24.05"));
    cluster.register(N1, told -> told.protocolVersion(slurmd.protocolVersion()));
    JobId id = launchedForADay();
    cluster.pass(outage);
    missTwice();
    assertWaits(id, held);
  }

  /** After a lost quorum, a new leader only pings the nodes. */
  @Test
  void pingsAfterTheOutageDoNotHideIt() {
    JobId id = launchedForADay();
    cluster.pass(2 * HOUR);
    ping();
    assertTrue(cluster.state().nodes().require(N1).registrationOwed());
    missTwice();
    assertWaits(id, true);
    assertEquals(DoubtfulHolds.UNREPORTED, cluster.job(id).stateDescription());
  }

  /** Under a long SlurmdTimeout, registrations are over an hour apart. */
  @Test
  void pingsShowThatThereWasNoOutage() {
    JobId id = launchedForADay();
    for (int i = 0; i < 20; i++) {
      cluster.pass(400);
      ping();
    }
    missTwice();
    assertWaits(id, false);
  }

  /** A slurmstepd that has just given up is still listed. */
  @ParameterizedTest
  @CsvSource({"15, true", "60, false"})
  void onlyAScriptThatOutlivesTheOutageEndsTheDoubt(int shownUntil, boolean held) {
    JobId id = launchedForADay();
    RunningStep script = RunningStep.builder().jobId(id).stepId(StepId.BATCH.value()).build();
    cluster.pass(2 * HOUR);
    cluster.register(N1, script);
    cluster.pass(shownUntil);
    cluster.register(N1, script);
    assertEquals(JobState.RUNNING, state(id));
    cluster.pass(600);
    missTwice();
    assertWaits(id, held);
  }

  /** Under PrologFlags=Contain, it lasts until the controller ends the job. */
  @Test
  void anExternalStepDoesNotStandInForTheScript() {
    JobId id = launchedForADay();
    RunningStep external = RunningStep.builder().jobId(id).stepId(StepId.EXTERN.value()).build();
    cluster.pass(2 * HOUR);
    cluster.register(N1, external);
    assertEquals(JobState.RUNNING, state(id));
    cluster.pass(COMES_WITHIN_SECONDS);
    cluster.register(N1, external);
    assertWaits(id, true);
  }

  /** It was requeued after the backup, and its script now runs on another node. */
  @Test
  void aRestoredJobLivesOnAnyOfItsSteps() {
    JobId id = launched(Fixture.batch().minNodes(2).minCpus(2).timeLimitMinutes(600));
    cluster.pass(2 * HOUR);
    cluster.apply(RestoreCluster.builder().time(cluster.now()).build());
    for (int i = 0; i < 3; i++) {
      RunningStep step = RunningStep.builder().jobId(id).stepId(0).build();
      cluster.register(NodeName.of("n2"), step);
      cluster.register(N1, step);
      cluster.pass(60);
    }
    assertEquals(JobState.RUNNING, state(id));
  }

  /** A site that has lost power expects its jobs to start again. */
  @Test
  void aRebootStillRequeues() {
    cluster.configure(config -> config.returnToService(2));
    JobId id = launchedForADay();
    cluster.pass(2 * HOUR);
    Instant boot = cluster.now().minusSeconds(50);
    cluster.register(N1, told -> told.bootTime(boot).slurmdStartTime(boot).madeAt(cluster.now()));
    assertWaits(id, false);
  }

  @Test
  void aConfirmedScriptThatMustNotBeRequeuedStillFails() {
    JobId id = launched(Fixture.batch().requeue(false).timeLimitMinutes(600));
    cluster.pass(2 * HOUR);
    missTwice();
    assertEquals(JobState.NODE_FAIL, state(id));
  }

  /** slurmctld stopped right after the launch, and the takeover came two hours later. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aScriptThatLooksUnsentAfterALateTakeoverIsHeld(boolean requeue) {
    JobId id = launched(Fixture.batch().requeue(requeue).timeLimitMinutes(600));
    cluster.show(now -> now.with(cluster.job(id).toBuilder().unseen(true).build()));
    cluster.pass(2 * HOUR);
    missTwice();
    assertWaits(id, true);
  }

  @ParameterizedTest
  @CsvSource({
    "3000, false, true, false",
    "4000, false, true, true",
    "4000, true, true, true",
    "4000, true, false, true"
  })
  void anUnansweredLaunchMayHaveCompletedToo(
      int outage, boolean requeue, boolean registers, boolean held) {
    JobId id = cluster.accepted(Fixture.batch().requeue(requeue).timeLimitMinutes(600));
    cluster.schedule();
    cluster.sendLaunch(id);
    cluster.pass(outage);
    if (registers) {
      cluster.register(N1);
    }
    cluster.loseLaunch(id);
    assertWaits(id, held);
  }
}
