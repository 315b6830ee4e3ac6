package baton.controller.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.command.SubmitJob;
import baton.controller.command.TimePassed;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.scheduler.Budget;
import baton.controller.scheduler.Scheduler;
import baton.protocol.error.SlurmError;
import baton.protocol.message.JobAllocationInfoRequest;
import baton.protocol.message.JobStepCreateRequest;
import baton.protocol.message.MessageType;
import baton.protocol.message.ResourceAllocationList;
import baton.protocol.message.StepId;
import baton.protocol.net.server.Answer;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/** Which allocation {@code srun --jobid} finds. */
final class AllocationLookupTest {
  private static final long OWNER = 2001;
  private static final JobId FIRST = JobId.of(1);

  private final RpcFixture controller = new RpcFixture();
  private final Instant start = controller.now();

  private void schedule() {
    controller.apply(
        Scheduler.plan(controller.state(), start, Budget.unlimited()).toCommand(start));
  }

  private void startArray() {
    JobRequest array = Fixture.batch().arrayIndexes("0-2").memoryMiB(1).build();
    controller.apply(SubmitJob.builder().time(start).caller(Fixture.ALICE).request(array).build());
    schedule();
  }

  private void startPair() {
    controller.apply(Fixture.together(start, Fixture.ALICE, component(1), component(60)));
    schedule();
  }

  private static JobRequest.Builder component(int minutes) {
    return Fixture.batch().batch(false).minCpus(4).memoryMiB(1).timeLimitMinutes(minutes);
  }

  private Answer lookUp(JobId id, long task) {
    JobAllocationInfoRequest asked =
        JobAllocationInfoRequest.builder().jobId(id).stepId(task).build();
    return controller.ask(Release.V26_05, MessageType.REQUEST_HET_JOB_ALLOC_INFO, asked, OWNER);
  }

  private static JobId firstOf(Answer answer) {
    return ((ResourceAllocationList) answer.messages().get(0).body()).allocations().get(0).jobId();
  }

  @Test
  void theTaskThatItNames() {
    startArray();
    assertEquals(JobId.of(3), firstOf(lookUp(FIRST, 1)));
  }

  @Test
  void notTaskZeroForTheZeroThat2511Sends() {
    startArray();
    JobAllocationInfoRequest asked =
        JobAllocationInfoRequest.builder().jobId(FIRST).stepId(0).build();
    assertEquals(
        FIRST,
        firstOf(
            controller.ask(Release.V25_11, MessageType.REQUEST_HET_JOB_ALLOC_INFO, asked, OWNER)));
  }

  @Test
  void noOtherTaskForOneThatDoesNotExist() {
    startArray();
    JobStepCreateRequest asked =
        JobStepCreateRequest.builder()
            .stepId(StepId.builder().jobId(FIRST).stepId(NoVal.NO_VAL).build())
            .arrayTaskId(9)
            .userId(Uid.of(OWNER))
            .build();
    assertEquals(
        Answer.returnCode(SlurmError.ESLURM_INVALID_JOB_ID),
        controller.ask(Release.V24_11, MessageType.REQUEST_JOB_STEP_CREATE, asked, OWNER));
  }

  @Test
  void componentsThatOutlastTheirLeader() {
    startPair();
    controller.apply(TimePassed.builder().time(start.plusSeconds(120)).build());
    assertEquals(JobState.TIMEOUT, controller.state().jobs().require(FIRST).state());
    assertEquals(FIRST, firstOf(lookUp(FIRST, NoVal.NO_VAL)));
  }

  @Test
  void noComponentByItsOwnId() {
    startPair();
    assertEquals(
        Answer.returnCode(SlurmError.ESLURM_NOT_HET_JOB_LEADER), lookUp(JobId.of(2), NoVal.NO_VAL));
  }
}
