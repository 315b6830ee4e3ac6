package baton.controller.apply.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.command.BatchScriptCompleted;
import baton.controller.command.EpilogCompleted;
import baton.controller.command.JobChanges;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.Parameter;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.flag.RequestFlag;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.error.SlurmError;
import baton.protocol.type.JobId;
import java.util.List;
import org.junit.jupiter.api.Test;

class ExpeditedRequeueTest {
  private static final NodeName N1 = NodeName.of("n1");
  private static final long EXIT_1 = 1 << 8;
  private final Fixture cluster = Fixture.withNodes(2);

  private static JobRequest.Builder expedited() {
    return Fixture.batch().requeue(true).shareMode(0).bitFlags(RequestFlag.EXPEDITED_REQUEUE.bit());
  }

  private JobId started() {
    Parameter enabled =
        Parameter.builder().name("SlurmctldParameters").value("enable_expedited_requeue").build();
    cluster.configure(config -> config.release("26.05").parameters(List.of(enabled)));
    JobId job = cluster.accepted(expedited());
    cluster.schedule();
    return job;
  }

  private void endWithFailedEpilog(JobId job, long waitStatus) {
    cluster.sendLaunch(job);
    cluster.apply(
        BatchScriptCompleted.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .jobId(job)
            .node(N1)
            .waitStatus(waitStatus)
            .build());
    cluster.apply(
        EpilogCompleted.builder().time(cluster.now()).jobId(job).node(N1).returnCode(1).build());
  }

  @Test
  void theSiteMustEnableIt() {
    assertEquals(
        Reply.rejected(SlurmError.ESLURM_NOT_SUPPORTED), cluster.submit(expedited().build()));
  }

  @Test
  void aFailedScriptIsHeld() {
    JobId job = started();
    cluster.end(job, EXIT_1);
    assertEquals(JobFlag.REQUEUE_HOLD.bit(), cluster.job(job).stateFlags());
    assertEquals(0, cluster.job(job).priority());
  }

  @Test
  void aSuccessfulScriptNeverRunsAgain() {
    JobId job = started();
    endWithFailedEpilog(job, 0);
    assertTrue(JobLifecycle.isFinished(cluster.job(job)));
    assertEquals(0, cluster.job(job).stateFlags());
  }

  @Test
  void aFailedEpilogPutsTheJobFirst() {
    JobId job = started();
    JobId rival = cluster.accepted(Fixture.batch());
    endWithFailedEpilog(job, EXIT_1);
    cluster.show(state -> state.with(cluster.job(job).toBuilder().priority(1).build()));
    cluster.pass(31);
    cluster.schedule();
    assertTrue(JobLifecycle.isRunning(cluster.job(job)));
    assertEquals(0, cluster.job(job).stateFlags());
    assertTrue(JobLifecycle.isPending(cluster.job(rival)));
  }

  @Test
  void afterANodeFailureItsOwnerCannotChangeIt() {
    JobId job = started();
    cluster.setNode(N1, NodeState.DOWN.value());
    assertEquals(JobFlag.EXPEDITING.bit(), cluster.job(job).stateFlags());
    assertEquals(
        Reply.rejected(SlurmError.ESLURM_NOT_SUPPORTED),
        cluster.update(job, JobChanges.builder().priority(0)));
  }
}
