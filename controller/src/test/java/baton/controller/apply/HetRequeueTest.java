package baton.controller.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.change.Reply;
import baton.controller.command.BatchScriptCompleted;
import baton.controller.command.EpilogCompleted;
import baton.controller.command.JobChanges;
import baton.controller.command.RequeueJob;
import baton.controller.command.ScriptEnded;
import baton.controller.command.SignalJob;
import baton.controller.command.UpdateJob;
import baton.controller.model.Effect;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.job.LaunchState;
import baton.controller.rules.job.DoubtfulHolds;
import baton.protocol.error.SlurmError;
import baton.protocol.type.JobId;
import baton.protocol.type.Longs;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When the script of a heterogeneous job may run again. */
class HetRequeueTest {
  private final Fixture cluster = Fixture.withNodes(3);
  private JobId leader;
  private JobId second;

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aNodeFailureEndsAllIfALaterComponentHasNoRequeue(boolean ofLeader) {
    run(true, false);
    cluster.setNode(host(ofLeader ? leader : second), NodeState.DOWN.value());
    assertBoth(JobState.NODE_FAIL);
  }

  @Test
  void aRequeueIsRefusedUntilEachComponentAllowsIt() {
    run(false, false);
    allowRequeue(true);
    assertEquals(Reply.rejected(SlurmError.ESLURM_DISABLED), requeue());
    assertBoth(JobState.RUNNING);
    allowRequeue(false);
    assertEquals(Reply.ACCEPTED, requeue());
    assertBoth(JobState.PENDING);
  }

  @ParameterizedTest
  @CsvSource({
    "24.11, true, false, FAILED",
    "24.11, false, true, FAILED",
    "24.11, true, true, PENDING",
    "22.05, true, false, PENDING"
  })
  void anExitCodeRequeuesAllOrNone(String release, boolean first, boolean later, JobState state) {
    cluster.configure(config -> config.release(release).requeueExit(Longs.of(3)));
    run(first, later);
    exit(SlurmError.SLURM_SUCCESS);
    cleanUp(second);
    cleanUp(leader);
    assertBoth(state);
  }

  @Test
  void aFailedControllerPrologCancelsAll() {
    cluster.configure(config -> config.parameters(Fixture.parameters("PrologSlurmctld=/bin/true")));
    start(Fixture.batch(), Fixture.batch().requeue(false));
    Effect prolog = cluster.state().effectsOf(leader).getFirst();
    cluster.apply(
        ScriptEnded.builder().time(cluster.now()).effectId(prolog.id()).failed(true).build());
    assertBoth(JobState.CANCELLED);
  }

  @Test
  void aFailedLaunchOfALaterRunCancelsAll() {
    run(true, false);
    Job restarted = cluster.job(leader).toBuilder().restartCount(1).build();
    cluster.show(state -> state.with(restarted));
    RequeueJob.Builder failed = RequeueJob.builder().time(cluster.now()).caller(Fixture.ROOT);
    cluster.apply(failed.jobId(leader).flags(JobFlag.LAUNCH_FAILED.bit()).build());
    cluster.register(host(leader), said -> said.status(SlurmError.ESLURMD_PROLOG_FAILED.number()));
    assertBoth(JobState.CANCELLED);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anUnansweredLaunchThatMayHaveRunIsHeld(boolean nodeIsDown) {
    start(Fixture.batch(), Fixture.batch().requeue(false));
    cluster.sendLaunch(leader);
    cluster.pass(30);
    if (nodeIsDown) {
      cluster.setNode(host(leader), NodeState.DOWN.value());
    } else {
      cluster.register(host(leader), said -> said.slurmdStartTime(cluster.now()));
      cluster.loseLaunch(leader);
    }
    assertTrue(DoubtfulHolds.isOn(cluster.job(leader)));
  }

  @Test
  void anAbandonedLaunchThatHasRunIsNotRepeated() {
    start(Fixture.batch(), Fixture.batch().requeue(false));
    cluster.sendLaunch(leader);
    cluster.loseLaunch(leader);
    exit(SlurmError.SLURM_SUCCESS);
    assertBoth(JobState.NODE_FAIL);
  }

  /** slurmctld requeues all components here, and the job starts again. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void onlyTheLeaderDecidesAboutALostScript(boolean isReported) {
    run(true, false);
    if (isReported) {
      exit(SlurmError.SLURM_ERROR);
    } else {
      NodeName node = host(leader);
      for (int i = 0; i < 2; i++) {
        cluster.pass(60);
        cluster.register(node);
      }
    }
    assertBoth(JobState.PENDING);
  }

  @Test
  void aNodeThatTheLeaderCouldSpareIsNotTheCauseOfALaterRequeue() {
    start(Fixture.batch().minNodes(2).minCpus(2).killOnNodeFail(false), Fixture.batch());
    NodeName spare = cluster.job(leader).allocation().getFirst().nodes().getLast().node();
    cluster.setNode(spare, NodeState.DOWN.value());
    assertBoth(JobState.RUNNING);
    requeue();
    assertNull(cluster.job(second).failedNode());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anExitCodeUndoesNoCancellation(boolean isAfterTheExit) {
    cluster.configure(config -> config.requeueExit(Longs.of(3)));
    run(true, true);
    if (!isAfterTheExit) {
      cancel(second);
    }
    exit(SlurmError.SLURM_SUCCESS);
    cleanUp(second);
    if (isAfterTheExit) {
      cancel(leader);
    }
    cleanUp(leader);
    assertEquals(JobState.FAILED, cluster.job(leader).state());
    assertEquals(JobState.CANCELLED, cluster.job(second).state());
  }

  private void cancel(JobId id) {
    SignalJob.Builder kill = SignalJob.builder().time(cluster.now()).caller(Fixture.ALICE);
    assertEquals(Reply.ACCEPTED, cluster.apply(kill.jobId(id).signal(9).build()).reply());
  }

  private void start(JobRequest.Builder first, JobRequest.Builder later) {
    leader = cluster.acceptedTogether(first, later.batch(false).script(null));
    second = JobId.of(leader.value() + 1);
    cluster.schedule();
  }

  private void run(boolean first, boolean later) {
    start(Fixture.batch().requeue(first), Fixture.batch().requeue(later));
    cluster.sendLaunch(leader);
    Job.Builder running = cluster.job(leader).toBuilder().launchState(LaunchState.ACCEPTED);
    cluster.show(state -> state.with(running.launchAnswerTime(cluster.now()).build()));
  }

  private NodeName host(JobId id) {
    return cluster.job(id).batchHost();
  }

  private void allowRequeue(boolean leaderAlone) {
    cluster.apply(
        UpdateJob.builder()
            .time(cluster.now())
            .caller(Fixture.ALICE)
            .jobId(leader)
            .alone(leaderAlone)
            .changes(JobChanges.builder().requeue(1).build())
            .build());
  }

  private Reply requeue() {
    RequeueJob.Builder requeue = RequeueJob.builder().time(cluster.now()).caller(Fixture.ALICE);
    return cluster.apply(requeue.jobId(leader).build()).reply();
  }

  private void exit(SlurmError ofNode) {
    cluster.apply(
        BatchScriptCompleted.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .jobId(leader)
            .node(host(leader))
            .slurmReturnCode(ofNode.number())
            .waitStatus(3 << 8)
            .build());
  }

  private void cleanUp(JobId id) {
    cluster.apply(EpilogCompleted.builder().time(cluster.now()).jobId(id).node(host(id)).build());
  }

  private void assertBoth(JobState state) {
    assertEquals(
        List.of(state, state), List.of(cluster.job(leader).state(), cluster.job(second).state()));
  }
}
