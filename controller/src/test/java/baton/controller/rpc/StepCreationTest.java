package baton.controller.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.command.SubmitJob;
import baton.controller.model.ClusterState;
import baton.controller.model.JobRequest;
import baton.controller.scheduler.Budget;
import baton.controller.scheduler.Scheduler;
import baton.protocol.error.SlurmError;
import baton.protocol.message.JobStepCreateRequest;
import baton.protocol.message.MessageType;
import baton.protocol.message.StepId;
import baton.protocol.net.server.Answer;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/** srun asks for a step of one task in a job of two nodes. */
class StepCreationTest {
  private static final long OWNER = 2001;

  private final AskedController controller = new AskedController();

  private void start() {
    Instant now = controller.now();
    JobRequest job = Fixture.batch().minNodes(2).minCpus(2).memoryMiB(1).build();
    controller.apply(SubmitJob.builder().time(now).caller(Fixture.ALICE).request(job).build());
    controller.apply(Scheduler.plan(controller.state(), now, Budget.unlimited()).toCommand(now));
  }

  private Answer ask(int flags) {
    JobStepCreateRequest asked =
        JobStepCreateRequest.builder()
            .stepId(StepId.builder().jobId(JobId.of(1)).stepId(NoVal.NO_VAL).build())
            .userId(Uid.of(OWNER))
            .minNodes(1)
            .maxNodes(1)
            .cpuCount(1)
            .taskCount(1)
            .flags(flags)
            .build();
    return controller.ask(Release.V26_05, MessageType.REQUEST_JOB_STEP_CREATE, asked, OWNER);
  }

  @Test
  void aStepThatNobodyWouldLaunchIsNotMade() {
    start();
    ClusterState before = controller.state();
    assertEquals(Answer.returnCode(SlurmError.ESLURM_INVALID_FEATURE), ask(0x1000));
    assertEquals(before, controller.state());
  }
}
