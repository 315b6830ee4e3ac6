package baton.controller.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.model.JobRequest;
import baton.controller.scheduler.Budget;
import baton.controller.scheduler.Scheduler;
import baton.protocol.error.SlurmError;
import baton.protocol.message.MessageType;
import baton.protocol.message.SbcastCredentialResponse;
import baton.protocol.message.SelectedStep;
import baton.protocol.message.StepId;
import baton.protocol.net.server.Answer;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import java.time.Instant;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** sbcast to a heterogeneous job: 1+0 is job 1 on n1, 1+1 is job 2 on n2. */
class HetBroadcastTest {
  private static final long OWNER = 2001;

  private final RpcFixture controller = new RpcFixture();

  @BeforeEach
  void start() {
    Instant now = controller.now();
    JobRequest.Builder whole = Fixture.batch().minCpus(4).memoryMiB(1);
    controller.apply(Fixture.together(now, Fixture.ALICE, whole, whole));
    controller.apply(Scheduler.plan(controller.state(), now, Budget.unlimited()).toCommand(now));
  }

  private Answer ask(Release client, long job, Long offset, long uid) {
    SelectedStep asked =
        SelectedStep.builder()
            .stepId(StepId.builder().jobId(JobId.of(job)).stepId(NoVal.NO_VAL).build())
            .hetJobOffset(offset == null ? NoVal.NO_VAL : offset)
            .build();
    return controller.ask(client, MessageType.REQUEST_JOB_SBCAST_CRED, asked, uid);
  }

  @ParameterizedTest
  @CsvSource({
    "V22_05, 1,  , 1, n[1-2]",
    "V24_11, 1,  , 1, n[1-2]",
    "V26_05, 1,  , 1, n1",
    "V24_11, 1, 0, 1, n1",
    "V24_11, 1, 1, 2, n2",
    "V26_05, 1, 1, 2, n2",
    "V24_11, 2,  , 2, n2",
    "V24_11, 2, 1, 2, n2"
  })
  void theFileGoesWhereItIsMeant(Release client, long job, Long offset, long of, String nodes) {
    SbcastCredentialResponse told =
        (SbcastCredentialResponse) ask(client, job, offset, OWNER).messages().get(0).body();
    assertEquals(nodes, told.nodeList());
    assertEquals(nodes, told.credential().nodeList());
    assertEquals(JobId.of(of), told.credential().jobId());
    assertEquals(JobId.of(1), told.credential().hetJobId());
  }

  @ParameterizedTest
  @CsvSource({"1, 2", "2, 0", "3, 0"})
  void thereIsNoSuchComponent(long job, long offset) {
    assertEquals(
        Answer.returnCode(SlurmError.ESLURM_INVALID_JOB_ID),
        ask(Release.V24_11, job, offset, OWNER));
  }

  @Test
  void aComponentIsItsOwnersAlone() {
    assertEquals(
        Answer.returnCode(SlurmError.ESLURM_USER_ID_MISSING),
        ask(Release.V24_11, 1, 1L, OWNER + 1));
  }
}
