package baton.controller.apply.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.command.BatchLaunchAnswered;
import baton.controller.command.CreateStep;
import baton.controller.command.EpilogCompleted;
import baton.controller.command.PrologCompleted;
import baton.controller.command.RequeueJob;
import baton.controller.model.Effect;
import baton.controller.model.EffectKind;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.NodeName;
import baton.controller.model.RunningStep;
import baton.controller.model.StepRequest;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.job.Sluid;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.node.NodeLifecycle;
import baton.protocol.error.SlurmError;
import baton.protocol.type.JobId;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** A launch on two nodes fails, and the messages about that come in any order. */
class FailedWideLaunchTest {
  private static final NodeName N1 = NodeName.of("n1");
  private static final NodeName N2 = NodeName.of("n2");
  private static final JobId JOB = JobId.of(1);
  private static final long BATCH_STEP = 0xfffffffbL;
  private static final long EXTERN_STEP = 0xfffffffcL;
  private static final int ALLOC = 0x1;
  private static final int NO_HOLD = ALLOC | 0x2;
  private static final int CONTAIN = ALLOC | 0x4;
  private static final SlurmError FINE = SlurmError.SLURM_SUCCESS;
  private static final SlurmError PROLOG_FAILED = SlurmError.ESLURMD_PROLOG_FAILED;

  private final Fixture cluster = Fixture.withNodes(2);

  @Test
  void aPrologThatAStepStartsFailsOnTheSecondNode() {
    restart(0);
    createStep();
    giveUp(Sluid.NONE);
    register(N1, FINE, BATCH_STEP);
    register(N2, PROLOG_FAILED);
    assertHeld();
  }

  @Test
  void anEarlierRunsPrologEndsNoRunThatAwaitsNone() {
    restart(0);
    giveUp(Sluid.NONE);
    register(N2, PROLOG_FAILED);
    assertEquals(JobState.RUNNING, job().state(), "no step has started one");
    createStep();
    register(N2, PROLOG_FAILED, 0);
    assertEquals(JobState.RUNNING, job().state(), "its step is past the prolog");
    cluster.pass(21);
    register(N1, FINE, BATCH_STEP);
    assertNull(job().launchGivenUpTime());
  }

  @Test
  void anotherJobsPrologEndsNoRun() {
    restart(0);
    createStep();
    register(N2, PROLOG_FAILED);
    giveUp(Sluid.NONE);
    register(N2, FINE);
    cluster.pass(10);
    register(N2, PROLOG_FAILED);
    assertEquals(JobState.RUNNING, job().state());
  }

  @Test
  void aPrologUnderNoHoldFailsOnTheSecondNode() {
    restart(NO_HOLD);
    giveUp(Sluid.NONE);
    register(N2, PROLOG_FAILED);
    assertHeld();
  }

  @Test
  void butNotLongAfterTheStart() {
    restart(NO_HOLD);
    cluster.pass(70);
    giveUp(Sluid.NONE);
    register(N2, PROLOG_FAILED);
    assertEquals(JobState.RUNNING, job().state());
  }

  @Test
  void anExternStepHidesNoFailedScript() {
    restart(CONTAIN);
    giveUp(Sluid.NONE);
    register(N2, FINE, EXTERN_STEP);
    register(N1, SlurmError.ESLURMD_SETUP_ENVIRONMENT_ERROR, EXTERN_STEP);
    assertHeld();
  }

  @Test
  void anOldRequestIsNotConfirmedByAnotherJobsProlog() {
    restart(CONTAIN);
    giveUp(Sluid.NONE);
    cluster.pass(200);
    register(N1, PROLOG_FAILED, EXTERN_STEP);
    assertEquals(JobState.RUNNING, job().state());
  }

  @Test
  void aLateRequestEndsNoRunWhosePrologIsSlow() {
    restart(CONTAIN);
    giveUp(Sluid.NONE);
    register(N1, FINE, EXTERN_STEP);
    assertTrue(cluster.state().nodes().require(N1).registrationOwed());
    cluster.pass(200);
    endProlog(N1, FINE);
    register(N1, FINE, EXTERN_STEP);
    assertEquals(JobState.RUNNING, job().state());
    assertNull(job().launchGivenUpTime());
    assertFalse(cluster.state().nodes().require(N1).registrationOwed());
  }

  @Test
  void aRequestThatNamesThisRunIsObeyed() {
    restart(CONTAIN);
    giveUp(job().sluid());
    assertHeld();
  }

  @Test
  void soIsOneThatNamesAComponentsRun() {
    JobRequest.Builder part = Fixture.batch().minCpus(4);
    cluster.acceptedTogether(part, part);
    cluster.schedule();
    startAgain();
    giveUp(HetGroups.of(cluster.state(), job()).getLast().sluid());
    assertHeld();
  }

  @Test
  void aFirstRunIsHeldIfItsPrologRevokesTheLaunch() {
    start(ALLOC, true);
    answer(SlurmError.ESLURMD_CREDENTIAL_REVOKED);
    endProlog(N1, PROLOG_FAILED);
    giveUp(Sluid.NONE);
    assertHeld();
  }

  @Test
  void itFailsIfItMayNotBeRequeued() {
    start(ALLOC, false);
    answer(SlurmError.ESLURMD_CREDENTIAL_REVOKED);
    assertEquals(JobState.FAILED, job().state());
  }

  @Test
  void aPrologThatFailsBeforeTheAnswerHoldsTheJob() {
    start(ALLOC, true);
    endProlog(N2, PROLOG_FAILED);
    giveUp(Sluid.NONE);
    assertHeld();
  }

  @Test
  void andRequeuesNoJobThatForbidsIt() {
    cluster.configure(config -> config.prologFlags(ALLOC));
    cluster.accepted(Fixture.batch().requeue(false));
    cluster.schedule();
    cluster.sendLaunch(JOB);
    endProlog(N1, PROLOG_FAILED);
    assertEquals(Reply.rejected(SlurmError.ESLURM_DISABLED), giveUp(Sluid.NONE));
  }

  @Test
  void anUnansweredLaunchUnderNoHoldHoldsNoJob() {
    start(NO_HOLD, true);
    giveUp(Sluid.NONE);
    assertEquals(JobState.PENDING, job().state());
    assertTrue(job().priority() > 0);
  }

  @Test
  void aFailedPrologDrainsNoFailingNode() {
    start(ALLOC, true);
    cluster.setNode(N2, NodeFlag.FAIL.bit());
    endProlog(N2, PROLOG_FAILED);
    register(N2, PROLOG_FAILED);
    register(N2, SlurmError.ESLURMD_SETUP_ENVIRONMENT_ERROR);
    assertFalse(NodeLifecycle.has(cluster.state().nodes().require(N2), NodeFlag.DRAIN));
  }

  private Job job() {
    return cluster.job(JOB);
  }

  private void start(int prologFlags, boolean requeue) {
    cluster.configure(config -> config.release("26.05").hasProlog(true).prologFlags(prologFlags));
    cluster.accepted(Fixture.batch().minNodes(2).maxNodes(2).minCpus(2).requeue(requeue));
    cluster.schedule();
    cluster.sendLaunch(JOB);
  }

  /** The second run, whose launch n1 has taken. */
  private void restart(int prologFlags) {
    start(prologFlags, true);
    startAgain();
  }

  private void startAgain() {
    cluster.apply(RequeueJob.builder().time(cluster.now()).caller(Fixture.ROOT).jobId(JOB).build());
    for (Job one : HetGroups.of(cluster.state(), job())) {
      for (NodeName node : one.completingNodes()) {
        cluster.apply(
            EpilogCompleted.builder().time(cluster.now()).jobId(one.id()).node(node).build());
      }
    }
    cluster.pass(200);
    cluster.schedule();
    cluster.sendLaunch(JOB);
    answer(FINE);
    assertEquals(N1, job().batchHost());
  }

  private void answer(SlurmError code) {
    Effect launch =
        cluster.state().effectsOf(JOB).stream()
            .filter(effect -> effect.kind() == EffectKind.LAUNCH_BATCH)
            .findFirst()
            .orElseThrow();
    cluster.apply(
        BatchLaunchAnswered.builder()
            .time(cluster.now())
            .jobId(JOB)
            .effectId(launch.id())
            .restartCount(job().restartCount())
            .node(N1)
            .returnCode(code.number())
            .build());
  }

  private void createStep() {
    StepRequest step =
        StepRequest.builder()
            .userId(Fixture.ALICE.uid())
            .minNodes(2)
            .taskDistribution(1)
            .cpuCount(2)
            .taskCount(2)
            .build();
    cluster.apply(
        CreateStep.builder()
            .time(cluster.now())
            .caller(Fixture.ALICE)
            .jobId(JOB)
            .request(step)
            .build());
    assertEquals(1, cluster.state().steps().size());
  }

  private void endProlog(NodeName node, SlurmError code) {
    cluster.apply(
        PrologCompleted.builder()
            .time(cluster.now())
            .jobId(JOB)
            .node(node)
            .returnCode(code.number())
            .build());
  }

  private Reply giveUp(Sluid run) {
    return cluster
        .apply(
            RequeueJob.builder()
                .time(cluster.now())
                .caller(Fixture.ROOT)
                .jobId(JOB)
                .flags(JobFlag.LAUNCH_FAILED.bit())
                .sluid(run)
                .build())
        .reply();
  }

  private void register(NodeName node, SlurmError status, long... steps) {
    List<RunningStep> alive =
        LongStream.of(steps)
            .mapToObj(step -> RunningStep.builder().jobId(JOB).stepId(step).build())
            .toList();
    cluster.register(node, said -> said.status(status.number()).runningSteps(alive));
  }

  private void assertHeld() {
    assertEquals(JobState.PENDING, job().state());
    assertEquals(0, job().priority());
    assertEquals("launch failed requeued held", job().stateDescription());
    assertEquals(1, job().batchFailures());
  }
}
