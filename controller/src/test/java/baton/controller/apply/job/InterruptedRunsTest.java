package baton.controller.apply.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;

import baton.controller.apply.Fixture;
import baton.controller.command.EpilogCompleted;
import baton.controller.command.JobChanges;
import baton.controller.command.PrologCompleted;
import baton.controller.command.RequeueJob;
import baton.controller.command.ScriptEnded;
import baton.controller.command.TimePassed;
import baton.controller.command.UpdateJob;
import baton.controller.model.Effect;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.NodeName;
import baton.controller.model.Parameter;
import baton.controller.model.RunningStep;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.job.LaunchState;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.limit.LimitedCluster;
import baton.protocol.error.SlurmError;
import baton.protocol.type.JobId;
import baton.protocol.type.Longs;
import baton.protocol.type.StepId;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A requeue or a suspension leaves nothing behind that decides a job's later course. */
final class InterruptedRunsTest {
  private static final int PROLOG_AT_ALLOCATION = 0x1;

  private final Fixture cluster = Fixture.withNodes(2);

  private JobId started(JobRequest.Builder request) {
    JobId id = cluster.accepted(request.timeLimitMinutes(10));
    cluster.schedule();
    return id;
  }

  private void pass(long seconds) {
    cluster.pass(seconds);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
  }

  private void cleanUp(JobId id) {
    for (NodeName node : cluster.job(id).completingNodes()) {
      cluster.apply(EpilogCompleted.builder().time(cluster.now()).jobId(id).node(node).build());
    }
  }

  private void requeue(JobId id) {
    cluster.apply(RequeueJob.builder().time(cluster.now()).caller(Fixture.ROOT).jobId(id).build());
  }

  private void suspend(JobId id, boolean resume) {
    cluster.setSuspended(id, !resume);
  }

  private void startAgain(JobId id) {
    pass(200);
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(id).state());
  }

  @Test
  void anOldExitCodeRequeuesNoLaterRun() {
    cluster.configure(config -> config.requeueExit(Longs.of(99)));
    JobId id = started(Fixture.batch());
    cluster.end(id, 99 << 8);
    startAgain(id);
    assertEquals(0, cluster.job(id).exitCode());
    cluster.sendLaunch(id);
    RunningStep script = RunningStep.builder().jobId(id).stepId(StepId.BATCH.value()).build();
    cluster.register(cluster.job(id).batchHost(), script); // or its launch would stay in doubt
    pass(601);
    cleanUp(id);
    assertEquals(JobState.TIMEOUT, cluster.job(id).state());
  }

  @Test
  void whatAnAdministratorSetHoldsForTheNextRun() {
    cluster.configure(config -> config.release("24.11"));
    JobId id = started(Fixture.batch());
    JobChanges changes =
        JobChanges.builder().priority(1_000_000).endTime(cluster.now().plusSeconds(1200)).build();
    cluster.apply(
        UpdateJob.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .jobId(id)
            .changes(changes)
            .build());
    requeue(id);
    cleanUp(id);
    assertEquals(1_000_000, cluster.job(id).priority());
    assertEquals(20, cluster.job(id).timeLimitMinutes());
  }

  @Test
  void aJobThatIsRequeuedIntoAHoldDoesNotAgeUnderLimits() {
    Fixture limited = new LimitedCluster().cluster;
    JobId id = limited.accepted(Fixture.batch());
    limited.schedule();
    limited.end(id, 0);
    limited.apply(
        RequeueJob.builder()
            .time(limited.now())
            .caller(Fixture.ROOT)
            .jobId(id)
            .flags(JobFlag.REQUEUE_HOLD.bit())
            .build());
    assertNull(limited.job(id).accrueTime());
  }

  @Test
  void aHoldCostsNoAgeWithoutLimits() {
    JobId id = cluster.accepted(Fixture.batch());
    Instant since = cluster.now();
    pass(100);
    cluster.update(id, JobChanges.builder().priority(0));
    assertEquals(since, cluster.job(id).accrueTime());
  }

  @Test
  void aPrologThatFailsOnTheSecondNodeHoldsARestartedJob() {
    cluster.configure(config -> config.prologFlags(PROLOG_AT_ALLOCATION));
    JobId id = started(Fixture.batch().minNodes(2).maxNodes(2).minCpus(2));
    requeue(id);
    cleanUp(id);
    startAgain(id);
    cluster.apply(
        PrologCompleted.builder()
            .time(cluster.now())
            .jobId(id)
            .node(NodeName.of("n2"))
            .returnCode(SlurmError.ESLURMD_PROLOG_FAILED.number())
            .build());
    assertEquals(JobState.PENDING, cluster.job(id).state());
    assertEquals(0, cluster.job(id).priority());
  }

  @Test
  void theNextRunMissesTheDeadline() {
    JobId id = started(Fixture.batch().deadline(cluster.now().plusSeconds(900)));
    pass(400);
    requeue(id);
    pass(600);
    assertEquals(JobState.PENDING, cluster.job(id).state(), "it has no new record yet");
    cleanUp(id);
    pass(1);
    assertEquals(JobState.DEADLINE, cluster.job(id).state());
  }

  @Test
  void aSuspendedClientWasNotInactive() {
    cluster.configure(config -> config.inactiveLimitSeconds(120));
    JobId id =
        started(Fixture.batch().batch(false).script(null).otherPort(5000).responseHost("login"));
    suspend(id, false);
    pass(600);
    suspend(id, true);
    pass(1);
    assertEquals(JobState.RUNNING, cluster.job(id).state());
  }

  private JobId suspendedInProlog(boolean fails) {
    Parameter prolog = Parameter.builder().name("PrologSlurmctld").value("/bin/true").build();
    cluster.configure(config -> config.parameters(List.of(prolog)));
    JobId id = started(Fixture.batch());
    Effect script = cluster.state().effectsOf(id).iterator().next();
    suspend(id, false);
    cluster.apply(
        ScriptEnded.builder().time(cluster.now()).effectId(script.id()).failed(fails).build());
    return id;
  }

  @Test
  void aJobThatBecameReadyMeanwhileIsLaunched() {
    JobId id = suspendedInProlog(false);
    suspend(id, true);
    assertFalse(JobLifecycle.isConfiguring(cluster.job(id)));
    assertEquals(LaunchState.OWED, cluster.job(id).launchState());
  }

  @Test
  void aPrologThatFailsMeanwhileCounts() {
    assertEquals(JobState.PENDING, cluster.job(suspendedInProlog(true)).state());
  }
}
