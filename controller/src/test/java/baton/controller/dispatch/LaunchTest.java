package baton.controller.dispatch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.command.Configure;
import baton.controller.command.RequeueJob;
import baton.controller.command.SignalJob;
import baton.controller.model.ClusterConfig;
import baton.controller.model.JobState;
import baton.controller.model.Parameter;
import baton.controller.model.RunningStep;
import baton.controller.model.job.LaunchState;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.error.SlurmError;
import baton.protocol.message.BatchJobLaunch;
import baton.protocol.message.KillJob;
import baton.protocol.message.MessageType;
import baton.protocol.net.client.SendFailure.Reason;
import baton.protocol.type.JobId;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A batch script is sent to its node once, whatever becomes of the message. */
final class LaunchTest extends DispatcherScene {
  @Test
  void aLaunchIsMarkedThenSentOnceThenAccepted() {
    JobId id = startJob();
    work();
    assertEquals(LaunchState.SENDING, job(id).launchState());
    assertEquals(1, launches().size());
    BatchJobLaunch launch = (BatchJobLaunch) launches().get(0).message().body();
    assertEquals("#!/bin/sh\nhostname\n", launch.script());
    assertEquals(List.of("A=1", "B="), launch.environment());
    assertEquals(job(id).launchTime().getEpochSecond(), launch.credential().body().creationTime());
    assertEquals(job(id).sluid().value(), launch.credential().body().stepId().sluid());
    launches().get(0).answer(0);
    pass(60);
    assertEquals(LaunchState.ACCEPTED, job(id).launchState());
    assertEquals(1, launches().size());
    assertTrue(log.state().effects().isEmpty());
  }

  @Test
  void theControllersOwnPrologRunsBeforeAnythingIsLaunched() {
    ClusterConfig config =
        log.state().config().toBuilder()
            .parameters(
                List.of(Parameter.builder().name("PrologSlurmctld").value("/site/prolog").build()))
            .build();
    log.apply(Configure.builder().time(time.now()).config(config).build());
    JobId id = startJob();
    assertTrue(JobLifecycle.isConfiguring(job(id)));
    work();
    assertEquals(List.of(List.of("/site/prolog")), scripts);
    assertEquals(1, launches().size());
    assertFalse(JobLifecycle.isConfiguring(job(id)));
  }

  @Test
  void whatCertainlyDidNotArriveIsSentAgainAsTheSameBytes() {
    startJob();
    work();
    launches().get(0).fail(Reason.REFUSED);
    pass(5);
    assertEquals(2, launches().size());
    assertEquals(launches().get(0).message(), launches().get(1).message());
  }

  /** It would use up its time limit, and end as TIMEOUT without having run. */
  @Test
  void aJobWhoseNodeKeepsRefusingIsQueuedAgainWithinHalfAMinute() {
    JobId id = startJob();
    work();
    int refused = 0;
    for (int second = 0; second < 30; second++) {
      while (refused < launches().size()) {
        launches().get(refused++).fail(Reason.REFUSED);
        work();
      }
      pass(1);
    }
    assertEquals(JobState.PENDING, job(id).state());
    assertTrue(asked.contains(N1), "no further job is to go there");
  }

  @Test
  void soIsARestartedOneWhoseNodeSaysNothingOfItsLastRun() {
    JobId id = runJob();
    log.apply(RequeueJob.builder().time(time.now()).caller(ROOT).jobId(id).build());
    work();
    channel.last(MessageType.REQUEST_TERMINATE_JOB).answer(0);
    work();
    endEpilog(id);
    pass(130);
    plan();
    pass(20);
    assertEquals(JobState.RUNNING, job(id).state());
    pass(10);
    assertEquals(JobState.PENDING, job(id).state());
    assertEquals(1, launches().size());
  }

  /** What the state says now counts, though the news of it is still on its way here. */
  @Test
  void whatWasCancelledMeanwhileIsNotSentAgain() {
    JobId id = startJob();
    work();
    launches().get(0).fail(Reason.REFUSED);
    log.forgetFollowers();
    log.apply(SignalJob.builder().time(time.now()).caller(ALICE).jobId(id).build());
    pass(5);
    assertEquals(1, launches().size());
  }

  @Test
  void whatMayHaveArrivedIsNeverSentAgainButFenced() {
    JobId id = startJob();
    work();
    lead();
    pass(5);
    assertEquals(1, launches().size());
    assertTrue(asked.contains(N1), "the node is asked what it runs");
    register();
    pass(30);
    register();
    assertEquals(JobState.RUNNING, job(id).state(), "it may come yet");
    pass(10);
    assertEquals(JobState.RUNNING, job(id).state(), "the node has not had its last word yet");
    register();
    pass(3);
    assertEquals(1, launches().size());
    assertEquals(JobState.PENDING, job(id).state());
    assertEquals(1, job(id).restartCount());
    KillJob fence = (KillJob) channel.last(MessageType.REQUEST_TERMINATE_JOB).message().body();
    BatchJobLaunch launch = (BatchJobLaunch) launches().get(0).message().body();
    assertTrue(
        fence.time() > launch.credential().body().creationTime(),
        "the fence revokes what was launched");
  }

  @Test
  void aNodeThatWasStoppedHasTheTimeThatItsScriptNeeds() {
    JobId id = startJob();
    work();
    lead();
    pass(60);
    register();
    pass(9);
    register();
    pass(3);
    assertEquals(JobState.RUNNING, job(id).state(), "what waited in its socket may begin yet");
    pass(5);
    register();
    pass(3);
    assertEquals(JobState.PENDING, job(id).state());
    assertEquals(1, launches().size());
  }

  @Test
  void whatWasThereBeforeIsGoneBeforeTheNextRunIsSent() {
    JobId id = runJob();
    log.apply(RequeueJob.builder().time(time.now()).caller(ROOT).jobId(id).build());
    work();
    endEpilog(id);
    RunningStep old = scriptOf(id);
    pass(200);
    plan();
    assertEquals(JobState.RUNNING, job(id).state());
    pass(3);
    register(old);
    pass(3);
    assertEquals(1, launches().size(), "the node still has the earlier run");
    endScript(id);
    assertEquals(JobState.RUNNING, job(id).state(), "that was the end of the earlier run");
    register();
    pass(3);
    assertEquals(2, launches().size());
  }

  @Test
  void soAreItsSteps() {
    restartBesideAnOldStep();
    register();
    pass(3);
    assertEquals(2, launches().size());
  }

  /** The job's time runs meanwhile. */
  @Test
  void aRunIsGivenUpIfAnOldStepStays() {
    JobId id = restartBesideAnOldStep();
    pass(30);
    assertEquals(JobState.PENDING, job(id).state());
    assertEquals(1, launches().size());
  }

  private JobId restartBesideAnOldStep() {
    JobId id = runJob();
    log.apply(RequeueJob.builder().time(time.now()).caller(ROOT).jobId(id).build());
    work();
    endEpilog(id);
    pass(200);
    plan();
    pass(3);
    register(RunningStep.builder().jobId(id).stepId(0).build());
    pass(3);
    assertEquals(1, launches().size(), "its report would end step 0 of the new run");
    return id;
  }

  @Test
  void aLaunchWhoseCredentialIsRejectedIsFencedAndNotRepeated() {
    JobId id = startJob();
    work();
    launches().get(0).answer(SlurmError.SLURM_PROTOCOL_AUTHENTICATION_ERROR.wireNumber());
    pass(5);
    assertEquals(JobState.PENDING, job(id).state());
    assertEquals(1, job(id).completingNodes().size());
    assertEquals(1, launches().size());
  }

  @Test
  void aSignOfTheScriptEndsTheDoubt() {
    JobId id = startJob();
    work();
    launches().get(0).fail(Reason.CLOSED);
    pass(5);
    register(scriptOf(id));
    pass(60);
    assertEquals(LaunchState.ACCEPTED, job(id).launchState());
    assertEquals(JobState.RUNNING, job(id).state());
    assertEquals(1, launches().size());
  }

  @Test
  void aRegistrationOlderThanALateLaunchDoesNotMissTheScript() {
    JobId id = startJob();
    log.lead(false);
    pass(300);
    log.lead(true);
    pass(2);
    launches().get(0).answer(0);
    work();
    register();
    assertEquals(JobState.RUNNING, job(id).state());
    pass(60);
    register();
    pass(10);
    register();
    assertEquals(JobState.PENDING, job(id).state(), "a script that never shows up is missed");
  }

  @Test
  void aRegistrationThatWasLongOnItsWayDoesNotMissTheScript() {
    Instant before = time.now();
    pass(1);
    JobId id = startJob();
    work();
    launches().get(0).answer(0);
    pass(120);
    register(before);
    assertEquals(JobState.RUNNING, job(id).state());
  }

  @Test
  void aRefusedLaunchEndsTheJob() {
    JobId id = startJob();
    work();
    launches().get(0).answer(SlurmError.ESLURM_INTERNAL.wireNumber());
    work();
    assertEquals(JobState.FAILED, job(id).state());
  }
}
