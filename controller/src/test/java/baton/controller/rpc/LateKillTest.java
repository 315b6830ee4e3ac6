package baton.controller.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.command.NodeRegistered;
import baton.controller.command.RequeueJob;
import baton.controller.command.SubmitJob;
import baton.controller.command.TimePassed;
import baton.controller.model.JobState;
import baton.controller.model.NodeName;
import baton.controller.model.NodeRegistration;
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
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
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

  /** No name server knows these addresses, and slurm.conf does not name them. */
  @ParameterizedTest
  @CsvSource({
    "true, 192.0.2.1, PENDING",
    "true, 192.0.2.200, CANCELLED",
    "false, 192.0.2.200, PENDING",
  })
  void onlyAnAddressThatNoNodeCanHaveIsAPersons(
      boolean allHaveRegistered, String sender, JobState afterwards) throws UnknownHostException {
    List<NodeName> nodes = List.copyOf(asked.state().order().names());
    for (int i = allHaveRegistered ? 0 : 1; i < nodes.size(); i++) {
      NodeRegistration last = asked.state().nodes().require(nodes.get(i)).registration().get(0);
      asked.apply(
          NodeRegistered.builder()
              .time(asked.now())
              .registration(last)
              .address("192.0.2." + (i + 1))
              .build());
    }
    requeue();
    asked.ask(
        InetAddress.getByName(sender), Release.V22_05, MessageType.REQUEST_KILL_JOB, request(0), 0);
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
    return asked.ask(release, MessageType.REQUEST_KILL_JOB, request(flags), 0);
  }

  private static JobStepKill request(int flags) {
    return JobStepKill.builder()
        .stepId(StepId.builder().jobId(JobId.of(NoVal.NO_VAL)).stepId(NoVal.NO_VAL).build())
        .jobIdString("1")
        .signal((int) SIGKILL)
        .flags(flags)
        .build();
  }
}
