package baton.controller.apply.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.command.BatchLaunchAnswered;
import baton.controller.command.BatchScriptCompleted;
import baton.controller.command.EpilogCompleted;
import baton.controller.command.PrologCompleted;
import baton.controller.command.RequeueJob;
import baton.controller.command.SignalJob;
import baton.controller.model.Effect;
import baton.controller.model.EffectKind;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.NodeName;
import baton.controller.model.Parameter;
import baton.controller.model.RunningStep;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.node.NodeLifecycle;
import baton.protocol.error.SlurmError;
import baton.protocol.type.JobId;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A node takes a job and cannot start its script: its prolog fails, or takes its time. */
class FailedLaunchTest {
  private static final NodeName N1 = NodeName.of("n1");
  private static final long BATCH_STEP = 0xfffffffbL;
  private static final int ALLOC_AND_FORCE_REQUEUE = 0x41;

  private final Fixture cluster = Fixture.withNodes(1);

  /** A job whose launch its node has taken. */
  private JobId launched(JobRequest.Builder request) {
    JobId id = cluster.accepted(request);
    launch(id);
    return id;
  }

  private void launch(JobId id) {
    cluster.schedule();
    answer(id, SlurmError.SLURM_SUCCESS);
  }

  private void answer(JobId id, SlurmError code) {
    cluster.sendLaunch(id);
    Effect launch =
        cluster.state().effects().values().stream()
            .filter(effect -> effect.kind() == EffectKind.LAUNCH_BATCH)
            .findFirst()
            .orElseThrow();
    cluster.apply(
        BatchLaunchAnswered.builder()
            .time(cluster.now())
            .jobId(id)
            .effectId(launch.id())
            .restartCount(cluster.job(id).restartCount())
            .node(N1)
            .returnCode(code.number())
            .build());
  }

  /** As slurmd of 23.02 and later asks for. */
  private Reply giveUp(JobId id, long more) {
    return cluster
        .apply(
            RequeueJob.builder()
                .time(cluster.now())
                .caller(Fixture.ROOT)
                .jobId(id)
                .flags(JobFlag.LAUNCH_FAILED.bit() | more)
                .build())
        .reply();
  }

  private void register(SlurmError status, RunningStep... alive) {
    cluster.register(N1, told -> told.status(status.number()).runningSteps(List.of(alive)));
  }

  private void cleanUp(JobId id) {
    cluster.apply(EpilogCompleted.builder().time(cluster.now()).jobId(id).node(N1).build());
  }

  private void letRunAgain(JobId id) {
    cleanUp(id);
    cluster.pass(200);
    launch(id);
    assertEquals(JobState.RUNNING, cluster.job(id).state());
  }

  private void schedulerParameters(String value) {
    cluster.configure(config ->
        config.parameters(
            List.of(Parameter.builder().name("SchedulerParameters").value(value).build())));
  }

  private void assertHeld(JobId id, String why) {
    Job job = cluster.job(id);
    assertEquals(JobState.PENDING, job.state());
    assertEquals(0, job.priority());
    assertEquals(why, job.stateDescription());
  }

  @Test
  void theJobIsHeld() {
    JobId id = launched(Fixture.batch());
    assertEquals(Reply.ACCEPTED, giveUp(id, 0));
    assertHeld(id, "launch failed requeued held");
    assertEquals(1, cluster.job(id).batchFailures());
    JobId other = launched(Fixture.batch());
    giveUp(other, JobFlag.NO_ENVIRONMENT.bit());
    assertHeld(other, "user env retrieval failed requeued held");
  }

  @Test
  void itIsNotWhereTheSiteSaysSoUnlessThatHappensTooOften() {
    schedulerParameters("nohold_on_prolog_fail");
    cluster.configure(config -> config.release("24.11").maxBatchRequeue(2));
    JobId id = launched(Fixture.batch());
    giveUp(id, 0);
    letRunAgain(id);
    giveUp(id, 0);
    register(SlurmError.ESLURMD_PROLOG_FAILED);
    assertHeld(id, "launch failure limit exceeded requeued held");
    assertEquals(JobReason.MAX_REQUEUE, cluster.job(id).reason());
  }

  @Test
  void aJobThatMayNotBeRequeuedIsLeftToItsNodeUnlessThatIsForced() {
    JobId id = launched(Fixture.batch().requeue(false));
    assertEquals(Reply.rejected(SlurmError.ESLURM_DISABLED), giveUp(id, 0));
    assertEquals(JobState.RUNNING, cluster.job(id).state());
    cluster.configure(config -> config.prologFlags(ALLOC_AND_FORCE_REQUEUE));
    assertEquals(Reply.ACCEPTED, giveUp(id, 0));
    assertHeld(id, "launch failed requeued held");
  }

  @Test
  void aFailedPrologEndsNothingBeforeItsNodeAsksForIt() {
    cluster.configure(config -> config.release("24.11"));
    JobId id = launched(Fixture.batch());
    cluster.apply(
        PrologCompleted.builder()
            .time(cluster.now())
            .jobId(id)
            .node(N1)
            .returnCode(SlurmError.ESLURMD_PROLOG_FAILED.number())
            .build());
    assertEquals(JobState.RUNNING, cluster.job(id).state());
    assertTrue(NodeLifecycle.has(cluster.state().nodes().get(N1).orElseThrow(), NodeFlag.DRAIN));
    giveUp(id, 0);
    assertHeld(id, "launch failed requeued held");
    assertEquals(SlurmError.ESLURMD_PROLOG_FAILED.number(), cluster.job(id).exitCode());
  }

  @Test
  void whatMayBeAboutAnEarlierStartIsTrueWhenTheNodeDoesNotHaveTheJob() {
    schedulerParameters("nohold_on_prolog_fail");
    JobId id = launched(Fixture.batch());
    giveUp(id, 0);
    letRunAgain(id);
    schedulerParameters("");
    giveUp(id, 0);
    cluster.pass(1);
    register(SlurmError.SLURM_SUCCESS, RunningStep.builder().jobId(id).stepId(BATCH_STEP).build());
    assertEquals(JobState.RUNNING, cluster.job(id).state(), "it was late");
    assertNull(cluster.job(id).launchGivenUpTime());
    giveUp(id, 0);
    register(SlurmError.ESLURMD_PROLOG_FAILED);
    assertHeld(id, "launch failed requeued held");
  }

  /** A job that has its node for a second run. Its script is not sent yet. */
  private JobId restarted() {
    JobId id = launched(Fixture.batch());
    cluster.apply(RequeueJob.builder().time(cluster.now()).caller(Fixture.ROOT).jobId(id).build());
    cleanUp(id);
    cluster.pass(200);
    return id;
  }

  @Test
  void aScriptThatIsNotSentYetCannotHaveFailed() {
    JobId id = restarted();
    cluster.schedule();
    giveUp(id, 0);
    register(SlurmError.SLURM_SUCCESS);
    assertEquals(JobState.RUNNING, cluster.job(id).state());
    answer(id, SlurmError.SLURM_SUCCESS);
    cluster.pass(30);
    register(SlurmError.SLURM_SUCCESS);
    assertEquals(JobState.RUNNING, cluster.job(id).state());
  }

  /** The search for the script queues the job again, and holds nothing. */
  @Test
  void aLaunchThatLostItsControllerHoldsNoRestartedJob() {
    JobId id = restarted();
    cluster.schedule();
    cluster.sendLaunch(id);
    giveUp(id, 0);
    register(SlurmError.SLURM_COMMUNICATIONS_SEND_ERROR);
    assertTrue(cluster.job(id).priority() > 0);
  }

  @Test
  void aScriptHasTimeForItsPrologBeforeALateReportCounts() {
    cluster.configure(config -> config.hasProlog(true));
    JobId id = restarted();
    launch(id);
    giveUp(id, 0);
    cluster.pass(21);
    register(SlurmError.SLURM_SUCCESS);
    assertEquals(JobState.RUNNING, cluster.job(id).state());
    assertTrue(cluster.state().nodes().require(N1).registrationOwed());
    cluster.pass(60);
    register(SlurmError.SLURM_SUCCESS);
    assertHeld(id, "launch failed requeued held");
  }

  @Test
  void aSuspensionHidesNoFailureOfALaterRun() {
    JobId id = restarted();
    launch(id);
    cluster.suspend(id);
    giveUp(id, 0);
    register(SlurmError.ESLURMD_PROLOG_FAILED);
    assertHeld(id, "launch failed requeued held");
  }

  /** A prolog that fails revokes whatever credential its job has by then. */
  @Test
  void aRevocationByAnEarlierRunFailsNoJob() {
    JobId id = restarted();
    cluster.schedule();
    answer(id, SlurmError.ESLURMD_CREDENTIAL_REVOKED);
    assertEquals(JobState.PENDING, cluster.job(id).state());
    assertTrue(cluster.job(id).priority() > 0);
    assertEquals(1, cluster.job(id).batchFailures());
  }

  private void endScript(JobId id) {
    cluster.apply(
        BatchScriptCompleted.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .jobId(id)
            .node(N1)
            .build());
  }

  @Test
  void anEarlierScriptEndsNoRunThatWaitsForPrologSlurmctld() {
    JobId id = restarted();
    Parameter prolog = Parameter.builder().name("PrologSlurmctld").value("/bin/true").build();
    cluster.configure(config -> config.parameters(List.of(prolog)));
    cluster.schedule();
    assertTrue(JobFlag.CONFIGURING.isIn(cluster.job(id).stateFlags()));
    endScript(id);
    assertEquals(JobState.RUNNING, cluster.job(id).state());
  }

  @Test
  void anEarlierScriptIsAnsweredAfterTheJobWasCancelled() {
    cluster.accounted();
    JobId id = restarted();
    cluster.apply(SignalJob.builder().time(cluster.now()).caller(Fixture.ALICE).jobId(id).build());
    endScript(id);
    assertEquals(JobState.CANCELLED, cluster.job(id).state());
  }

  /** The node registers without the script, and does so again when it is asked once more. */
  private void miss() {
    register(SlurmError.SLURM_SUCCESS);
    cluster.pass(10);
    register(SlurmError.SLURM_SUCCESS);
  }

  @Test
  void aScriptMayWaitForItsProlog() {
    cluster.configure(config -> config.hasProlog(true));
    JobId id = launched(Fixture.batch());
    cluster.pass(600);
    register(SlurmError.SLURM_SUCCESS);
    assertEquals(JobState.RUNNING, cluster.job(id).state());
    register(SlurmError.SLURM_SUCCESS, RunningStep.builder().jobId(id).stepId(BATCH_STEP).build());
    miss();
    assertEquals(JobState.PENDING, cluster.job(id).state(), "it was there, and is gone");
  }

  @Test
  void noScriptWaitsForAPrologForEver() {
    cluster.configure(config -> config.hasProlog(true));
    JobId id = launched(Fixture.batch());
    cluster.pass(2100);
    miss();
    assertEquals(JobState.PENDING, cluster.job(id).state());
  }
}
