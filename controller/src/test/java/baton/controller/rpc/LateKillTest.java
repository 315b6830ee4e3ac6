package baton.controller.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.command.RequeueJob;
import baton.controller.command.SubmitJob;
import baton.controller.command.TimePassed;
import baton.controller.model.JobState;
import baton.controller.scheduler.Budget;
import baton.controller.scheduler.Scheduler;
import baton.protocol.error.SlurmError;
import baton.protocol.message.JobStepKill;
import baton.protocol.message.MessageType;
import baton.protocol.message.StepId;
import baton.protocol.net.server.Answer;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * slurmd cancels a job that it was told to end while it started its script, naming it as scancel
 * does; by then the job may wait for its next start.
 */
final class LateKillTest {
  private static final JobId JOB = JobId.of(1);
  private static final long SIGKILL = 9;

  private final RpcFixture asked = new RpcFixture();

  @ParameterizedTest
  @CsvSource({
    "V22_05, 0, ESLURM_TRANSITION_STATE_NO_UPDATE, PENDING",
    "V24_11, 2, ESLURM_TRANSITION_STATE_NO_UPDATE, PENDING",
    "V26_05, 8194, ESLURM_TRANSITION_STATE_NO_UPDATE, PENDING",
    "V24_11, 0, SLURM_SUCCESS, CANCELLED",
  })
  void aJobThatWaitsAgainIsNotLost(
      Release release, int flags, SlurmError answer, JobState afterwards) {
    requeue();
    assertEquals(Answer.returnCode(answer), kill(release, flags));
    assertEquals(afterwards, asked.state().jobs().require(JOB).state());
  }

  /** Root's scancel of 22.05 on a node says the same as slurmd, but says it again. */
  @ParameterizedTest
  @CsvSource({
    "V22_05, 0, 5, CANCELLED",
    "V22_05, 0, 1, PENDING",
    "V22_05, 0, 60, PENDING",
    "V24_11, 2, 5, PENDING",
  })
  void whoAsksAgainIsAPerson(Release release, int flags, long seconds, JobState afterwards) {
    requeue();
    // handlers go by the state's time while that is ahead of the clock
    Instant ahead = Instant.now().plus(Duration.ofDays(1));
    asked.apply(TimePassed.builder().time(ahead).build());
    kill(release, flags);
    asked.apply(TimePassed.builder().time(ahead.plusSeconds(seconds)).build());
    kill(release, flags);
    assertEquals(afterwards, asked.state().jobs().require(JOB).state());
  }

  private void requeue() {
    asked.apply(
        SubmitJob.builder()
            .time(asked.now())
            .caller(Fixture.ALICE)
            .request(Fixture.batch().memoryMiB(0).build())
            .build());
    asked.apply(
        Scheduler.plan(asked.state(), asked.now(), Budget.unlimited()).toCommand(asked.now()));
    assertEquals(JobState.RUNNING, asked.state().jobs().require(JOB).state());
    asked.apply(RequeueJob.builder().time(asked.now()).caller(Fixture.ROOT).jobId(JOB).build());
  }

  private Answer kill(Release release, int flags) {
    JobStepKill kill =
        JobStepKill.builder()
            .stepId(StepId.builder().jobId(JobId.of(NoVal.NO_VAL)).stepId(NoVal.NO_VAL).build())
            .jobIdString("1")
            .signal((int) SIGKILL)
            .flags(flags)
            .build();
    return asked.ask(release, MessageType.REQUEST_KILL_JOB, kill, 0);
  }
}
