package baton.controller.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.command.BatchScriptCompleted;
import baton.controller.command.EpilogCompleted;
import baton.controller.command.RequeueJob;
import baton.controller.command.SignalJob;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobState;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.RunningStep;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.flag.KillFlag;
import baton.controller.model.flag.NodeFlag;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.node.NodeLifecycle;
import baton.protocol.error.SlurmError;
import baton.protocol.type.JobId;
import baton.protocol.type.Longs;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Scripts and epilogs that fail: what becomes of the job, and of its node. */
final class ScriptFaultTest {
  private static final long BATCH_STEP = 0xfffffffbL;
  private static final NodeName N1 = NodeName.of("n1");
  private final Fixture cluster = Fixture.withNodes(1);

  private JobId started() {
    JobId id = cluster.accepted(Fixture.batch());
    cluster.schedule();
    cluster.sendLaunch(id);
    return id;
  }

  private Node node() {
    return cluster.state().nodes().require(N1);
  }

  private void end(JobId id, SlurmError fault) {
    cluster.apply(
        BatchScriptCompleted.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .jobId(id)
            .node(N1)
            .waitStatus(1 << 8)
            .slurmReturnCode(fault.number())
            .build());
  }

  private void clean(JobId id, long returnCode) {
    cluster.apply(
        EpilogCompleted.builder()
            .time(cluster.now())
            .jobId(id)
            .node(N1)
            .returnCode(returnCode)
            .build());
  }

  @Test
  void aNodeThatCannotRunAScriptIsDrainedAndTheJobRunsElsewhere() {
    JobId id = started();
    end(id, SlurmError.ESLURMD_FORK_FAILED);
    assertTrue(NodeLifecycle.has(node(), NodeFlag.DRAIN));
    assertEquals("batch job complete failure", node().reason());
    assertEquals(JobState.PENDING, cluster.job(id).state());
    assertEquals(1, cluster.job(id).restartCount());
    assertTrue(cluster.job(id).priority() != 0);
  }

  @ParameterizedTest
  @CsvSource({"22.05,", "23.02, launch failure limit exceeded requeued held"})
  void aJobThatFailsSoTooOftenIsHeld(String release, String description) {
    cluster.configure(config -> config.release(release).maxBatchRequeue(1));
    JobId id = started();
    end(id, SlurmError.ESLURMD_FORK_FAILED);
    assertEquals(JobReason.MAX_REQUEUE, cluster.job(id).reason());
    assertEquals(description, cluster.job(id).stateDescription());
    assertEquals(0, cluster.job(id).priority());
  }

  @ParameterizedTest
  @CsvSource({"22.05, 1", "24.11, 0"})
  void aLostScriptsExitCodeIsClearedAtItsRequeueInNewerReleases(String release, long exitCode) {
    cluster.configure(config -> config.release(release));
    JobId id = started();
    cluster.register(N1, RunningStep.builder().jobId(id).stepId(BATCH_STEP).build());
    for (int i = 0; i < 2; i++) {
      cluster.pass(60);
      cluster.register(N1);
    }
    assertEquals(JobState.PENDING, cluster.job(id).state());
    assertEquals(exitCode, cluster.job(id).exitCode());
  }

  @Test
  void aFaultOfTheJobIsNotItsNodes() {
    JobId id = started();
    end(id, SlurmError.ESLURMD_UID_NOT_FOUND);
    assertEquals(0, node().flags() & NodeFlag.DRAIN.bit());
    assertEquals(JobState.FAILED, cluster.job(id).state());
  }

  @Test
  void aSpankPluginMayBlameTheJobInsteadOfTheNode() {
    JobId id = started();
    end(id, SlurmError.ESPANK_JOB_FAILURE);
    assertEquals(0, node().flags() & NodeFlag.DRAIN.bit());
    assertEquals(JobState.FAILED, cluster.job(id).state());
  }

  @Test
  void aJobThatASpankPluginRefusesAtItsLaunchFails() {
    JobId id = started();
    cluster.apply(
        SignalJob.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .jobId(id)
            .signal(9)
            .flags(KillFlag.ARRAY_TASK.bit() | KillFlag.FAIL_JOB.bit())
            .build());
    assertEquals(JobState.FAILED, cluster.job(id).state());
  }

  @Test
  void aJobIsNotHeldForTheFaultsOfCloudNodes() {
    cluster.configure(config -> config.maxBatchRequeue(1));
    JobId id = started();
    cluster.show(state -> state.with(node().toBuilder().flags(NodeFlag.CLOUD.bit()).build()));
    end(id, SlurmError.ESLURMD_FORK_FAILED);
    assertEquals(JobState.PENDING, cluster.job(id).state());
    assertTrue(cluster.job(id).priority() != 0);
  }

  @Test
  void anEpilogThatFailsDrainsItsNode() {
    JobId id = started();
    end(id, SlurmError.SLURM_SUCCESS);
    clean(id, 1);
    assertTrue(NodeLifecycle.has(node(), NodeFlag.DRAIN));
    assertEquals("Epilog error", node().reason());
    assertTrue(JobLifecycle.isCompleted(cluster.job(id)));
  }

  /** As slurmctld has it: an epilog of a job that waits is of a run that nobody knows of. */
  @Test
  void anEpilogOfAJobThatWaitsDrainsNobody() {
    JobId id = started();
    end(id, SlurmError.SLURM_SUCCESS);
    clean(id, 0);
    cluster.apply(RequeueJob.builder().time(cluster.now()).caller(Fixture.ALICE).jobId(id).build());
    clean(id, 1);
    assertEquals(0, node().flags() & NodeFlag.DRAIN.bit());
  }

  @Test
  void aJobThatHasEndedIsQueuedAgainByHand() {
    JobId id = started();
    end(id, SlurmError.SLURM_SUCCESS);
    clean(id, 0);
    cluster.apply(RequeueJob.builder().time(cluster.now()).caller(Fixture.ALICE).jobId(id).build());
    Job job = cluster.job(id);
    assertEquals(JobState.PENDING, job.state());
    assertEquals(1, job.restartCount());
    assertTrue(job.allocation().isEmpty());
    assertEquals(cluster.now().plusSeconds(121), job.request().beginTime());
  }

  @Test
  void exitCodesThatAreListedQueueTheJobAgain() {
    cluster.configure(config -> config.requeueExit(Longs.of(1)));
    JobId id = started();
    end(id, SlurmError.SLURM_SUCCESS);
    assertEquals(JobState.FAILED, cluster.job(id).state(), "until its node has cleaned up");
    clean(id, 0);
    assertEquals(JobState.PENDING, cluster.job(id).state());
    assertTrue(cluster.job(id).priority() != 0);
  }

  @Test
  void orHoldIt() {
    cluster.configure(config -> config.requeueExit(Longs.of(2)).requeueExitHold(Longs.of(1)));
    JobId id = started();
    end(id, SlurmError.SLURM_SUCCESS);
    clean(id, 0);
    assertEquals(JobState.PENDING, cluster.job(id).state());
    assertEquals(0, cluster.job(id).priority());
    assertTrue(JobFlag.SPECIAL_EXIT.isIn(cluster.job(id).stateFlags()));
  }
}
