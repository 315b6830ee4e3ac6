package baton.controller.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import baton.controller.apply.change.Reply;
import baton.controller.command.Caller;
import baton.controller.command.Configure;
import baton.controller.command.SignalJob;
import baton.controller.command.SubmitJob;
import baton.controller.model.JobRequest;
import baton.controller.model.flag.PrologFlag;
import baton.controller.scheduler.Budget;
import baton.controller.scheduler.Scheduler;
import baton.protocol.error.SlurmError;
import baton.protocol.message.CompleteProlog;
import baton.protocol.message.JobIdMessage;
import baton.protocol.message.MessageType;
import baton.protocol.type.Gid;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What salloc and srun hear while they wait for the prologs of two nodes. */
final class AllocationReadyTest {
  private static final Caller ROOT = Caller.builder().operator(true).superUser(true).build();

  private final RpcFixture controller = new RpcFixture();
  private JobId id;

  @BeforeEach
  void allocate() {
    // client handlers read the system's clock, unless the state's time is later
    controller.advance(Duration.ofDays(40 * 365));
    controller.apply(
        Configure.builder()
            .time(controller.now())
            .config(
                RpcFixture.config().toBuilder()
                    .release("22.05")
                    .hasProlog(true)
                    .prologFlags(PrologFlag.ALLOC.bit())
                    .build())
            .build());
    JobRequest request =
        JobRequest.builder().userId(Uid.of(2001)).groupId(Gid.of(2001)).minNodes(2).build();
    Reply reply =
        controller.apply(
            SubmitJob.builder().time(controller.now()).caller(ROOT).request(request).build());
    id = assertInstanceOf(Reply.JobAccepted.class, reply).jobId();
    controller.apply(
        Scheduler.plan(controller.state(), controller.now(), Budget.unlimited())
            .toCommand(controller.now()));
  }

  @Test
  void theLastPrologEndsTheWait() {
    prologEnds("n1", SlurmError.SLURM_SUCCESS);
    assertEquals(MessageType.RESPONSE_PROLOG_EXECUTING, answer());
    prologEnds("n2", SlurmError.SLURM_SUCCESS);
    assertEquals(MessageType.RESPONSE_JOB_READY, answer());
  }

  @Test
  void afterAFailedPrologTheClientAwaitsTheCancellation() {
    prologEnds("n1", SlurmError.ESLURMD_PROLOG_FAILED);
    prologEnds("n2", SlurmError.SLURM_SUCCESS);
    assertEquals(MessageType.RESPONSE_PROLOG_EXECUTING, answer());
    controller.apply(
        SignalJob.builder().time(controller.now()).caller(ROOT).jobId(id).signal(9).build());
    assertEquals(MessageType.RESPONSE_JOB_READY, answer());
  }

  @Test
  void theWaitEndsIfSlurmdDiesBeforeItCancels() {
    pass(300);
    prologEnds("n1", SlurmError.ESLURMD_PROLOG_FAILED);
    pass(10);
    assertEquals(MessageType.RESPONSE_PROLOG_EXECUTING, answer());
    pass(20);
    assertEquals(MessageType.RESPONSE_JOB_READY, answer());
  }

  /** The other node's report carries the time into the state. */
  private void pass(int seconds) {
    controller.advance(Duration.ofSeconds(seconds));
    prologEnds("n2", SlurmError.SLURM_SUCCESS);
  }

  private void prologEnds(String node, SlurmError result) {
    CompleteProlog report =
        CompleteProlog.builder().jobId(id).nodeName(node).prologReturnCode(result.number()).build();
    controller.ask(Release.V24_11, MessageType.REQUEST_COMPLETE_PROLOG, report, 0);
  }

  private MessageType answer() {
    JobIdMessage asked = JobIdMessage.builder().jobId(id).build();
    return controller
        .ask(Release.V24_11, MessageType.REQUEST_JOB_READY, asked, 2001)
        .messages()
        .get(0)
        .type();
  }
}
