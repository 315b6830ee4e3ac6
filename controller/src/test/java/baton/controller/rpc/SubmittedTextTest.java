package baton.controller.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.command.Configure;
import baton.protocol.error.SlurmError;
import baton.protocol.message.JobDescription;
import baton.protocol.message.MessageType;
import baton.protocol.message.SubmitBatchJobResponse;
import baton.protocol.net.frame.Message;
import baton.protocol.type.Gid;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a submission leaves open, and what is refused of it before it becomes a command. */
final class SubmittedTextTest {
  private static final long ROOT = 0;
  private static final long ALICE = 2001;
  private static final long NOBODY = 99;

  private final RpcFixture controller = new RpcFixture();

  private static JobDescription.Builder job(long owner) {
    return JobDescription.builder()
        .userId(Uid.of(owner))
        .groupId(Gid.of(owner))
        .workDir("/tmp")
        .script("#!/bin/sh\n")
        .environment(List.of("PATH=/bin"));
  }

  private Message submit(Release release, JobDescription.Builder job, long caller) {
    return controller
        .ask(release, MessageType.REQUEST_SUBMIT_BATCH_JOB, job.build(), caller)
        .messages()
        .get(0);
  }

  private Uid owner(Message accepted) {
    JobId id = ((SubmitBatchJobResponse) accepted.body()).jobId();
    return controller.state().jobs().require(id).request().userId();
  }

  private void refused(SlurmError error, JobDescription.Builder job) {
    assertEquals(Message.returnCode(error), submit(Release.V22_05, job, ALICE));
  }

  @Test
  void anOwnerWhoIsNotNamedIsTheCaller() {
    for (long caller : List.of(ALICE, ROOT)) {
      Message old = submit(Release.V22_05, job(NoVal.NO_VAL), caller);
      assertEquals(Uid.of(caller), owner(old));
      Message recent = submit(Release.V24_11, job(NOBODY), caller);
      assertEquals(Uid.of(caller), owner(recent));
    }
  }

  @Test
  void fromRelease2302NoValueIsNobody() {
    assertEquals(
        Message.returnCode(SlurmError.ESLURM_USER_ID_MISSING),
        submit(Release.V23_02, job(NoVal.NO_VAL), ROOT));
  }

  @Test
  void release2505RefusesUser99AsInvalid() {
    controller.apply(
        Configure.builder()
            .time(controller.now())
            .config(RpcFixture.config().toBuilder().release("25.05").build())
            .build());
    assertEquals(
        Message.returnCode(SlurmError.ESLURM_USER_ID_INVALID),
        submit(Release.V25_05, job(NOBODY), NOBODY));
  }

  @Test
  void fromRelease2511User99SubmitsNothing() {
    assertEquals(Uid.of(NOBODY), owner(submit(Release.V24_11, job(NOBODY), NOBODY)));
    controller.apply(
        Configure.builder()
            .time(controller.now())
            .config(RpcFixture.config().toBuilder().release("25.11").build())
            .build());
    Message refusal = Message.returnCode(SlurmError.ESLURM_AUTH_NOBODY);
    assertEquals(refusal, submit(Release.V25_11, job(NOBODY), NOBODY));
    assertEquals(
        List.of(refusal),
        controller
            .ask(Release.V25_11, MessageType.REQUEST_JOB_WILL_RUN, job(NOBODY).build(), NOBODY)
            .messages());
    assertEquals(Uid.of(ALICE), owner(submit(Release.V25_11, job(NOBODY), ALICE)));
  }

  @Test
  void textsHaveSlurmsLimits() {
    String longest = "é".repeat(512);
    assertEquals(Uid.of(ALICE), owner(submit(Release.V22_05, job(ALICE).comment(longest), ALICE)));
    refused(SlurmError.ESLURM_PATHNAME_TOO_LONG, job(ALICE).comment(longest + "."));
    refused(SlurmError.ESLURM_PATHNAME_TOO_LONG, job(ALICE).workDir("/".repeat(4097)));
    refused(SlurmError.ESLURM_PATHNAME_TOO_LONG, job(ALICE).script("#".repeat((4 << 20) + 1)));
  }
}
