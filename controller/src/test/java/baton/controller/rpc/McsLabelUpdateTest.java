package baton.controller.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.command.Configure;
import baton.controller.command.SubmitJob;
import baton.controller.model.ClusterConfig;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.flag.ShareMode;
import baton.controller.rpc.handler.Replies;
import baton.protocol.error.SlurmError;
import baton.protocol.message.JobDescription;
import baton.protocol.message.MessageType;
import baton.protocol.net.server.Answer;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A new MCS label is checked after the caller's permission, and for each job that gets it. */
final class McsLabelUpdateTest {
  private static final long OWNER = 2001;
  private static final long STRANGER = 2002;

  private final RpcFixture controller = new RpcFixture();

  @BeforeEach
  void configure() {
    ClusterConfig config =
        RpcFixture.config().toBuilder().release("26.05").mcsPlugin("mcs/account").build();
    controller.apply(Configure.builder().time(controller.now()).config(config).build());
  }

  @Test
  void aStrangerCannotGuessTheAccount() {
    submitComponents(job("physics"), job("physics"));
    assertEquals(refused(SlurmError.ESLURM_USER_ID_MISSING), label("1", "physics", STRANGER));
    assertEquals(refused(SlurmError.ESLURM_USER_ID_MISSING), label("1", "biology", STRANGER));
    label("1", "physics", OWNER);
    assertEquals("physics", labelOf(2));
  }

  @Test
  void aComponentDoesNotGetAnotherAccountsLabel() {
    submitComponents(job("physics"), job("biology"));
    assertEquals(refused(SlurmError.ESLURM_INVALID_MCS_LABEL), label("1", "physics", OWNER));
    assertNull(labelOf(2));
    label("1+0", "physics", OWNER);
    assertEquals("physics", labelOf(1));
  }

  @Test
  void aComponentDoesNotGetAnothersDefault() {
    submitComponents(
        job("physics"), job("biology").shareMode(ShareMode.FOR_LABEL).mcsLabel("biology"));
    assertEquals(refused(SlurmError.ESLURM_INVALID_MCS_LABEL), label("1", "", OWNER));
    assertEquals("biology", labelOf(2));
  }

  @Test
  void anArrayTaskIsCheckedByItsOwnAccount() {
    controller.apply(submission(job("physics").arrayIndexes("0-3")));
    label("1_2", "", OWNER);
    Job task =
        controller
            .state()
            .jobs()
            .require(controller.state().arrays().task(JobId.of(1), 2).orElseThrow());
    controller.put(
        task.toBuilder().request(task.request().toBuilder().account("biology").build()).build());
    assertEquals(
        refused("1_[0-3]", SlurmError.ESLURM_INVALID_MCS_LABEL), label("1", "physics", OWNER));
    label("1_2", "biology", OWNER);
    assertEquals("biology", labelOf(task.id().value()));
    assertNull(labelOf(1));
  }

  @Test
  void aTaskOfAPlainJobIsRefusedAsATask() {
    controller.apply(submission(job("physics")));
    assertEquals(refused("1_[1]", SlurmError.ESLURM_INVALID_JOB_ID), label("1_1", "one", OWNER));
  }

  @Test
  void anArrayIsRefusedByTaskAndStaysWhole() {
    controller.apply(submission(job("physics").arrayIndexes("0-3")));
    assertEquals(
        refused("1_[0-3]", SlurmError.ESLURM_USER_ID_MISSING), label("1", "physics", STRANGER));
    assertEquals(
        refused("1_[1-2]", SlurmError.ESLURM_INVALID_MCS_LABEL), label("1_1-2", "one", OWNER));
    assertEquals(1, controller.state().jobs().size());
  }

  private static JobRequest.Builder job(String account) {
    return Fixture.batch().memoryMiB(1).account(account);
  }

  private SubmitJob submission(JobRequest.Builder job) {
    return SubmitJob.builder()
        .time(controller.now())
        .caller(Fixture.ALICE)
        .request(job.build())
        .build();
  }

  private void submitComponents(JobRequest.Builder first, JobRequest.Builder second) {
    controller.apply(Fixture.together(controller.now(), Fixture.ALICE, first, second));
  }

  private Answer label(String job, String label, long uid) {
    JobDescription asked = JobDescription.builder().jobIdString(job).mcsLabel(label).build();
    return controller.ask(Release.V26_05, MessageType.REQUEST_UPDATE_JOB, asked, uid);
  }

  private String labelOf(long job) {
    return controller.state().jobs().require(JobId.of(job)).request().mcsLabel();
  }

  private static Answer refused(String tasks, SlurmError error) {
    return Replies.done(new Reply.ByTask(List.of(new Reply.TaskOutcome(tasks, error, null))));
  }

  private static Answer refused(SlurmError error) {
    return Replies.refusedNow(error).toCompletableFuture().join();
  }
}
