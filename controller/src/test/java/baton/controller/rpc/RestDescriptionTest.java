package baton.controller.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import baton.controller.command.Configure;
import baton.controller.model.Job;
import baton.protocol.error.SlurmError;
import baton.protocol.message.JobDescription;
import baton.protocol.message.JobDescriptionList;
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

/** Job descriptions that slurmrestd sends and sbatch never does, with slurmctld's answers. */
final class RestDescriptionTest {
  private static final long ROOT = 0;
  private static final long ALICE = 2001;

  private final RpcFixture controller = new RpcFixture();
  private Release release = Release.V22_05;

  private void emulate(Release emulated) {
    release = emulated;
    controller.apply(
        Configure.builder()
            .time(controller.now())
            .config(RpcFixture.config().toBuilder().release(emulated.label()).build())
            .build());
  }

  private static JobDescription.Builder job() {
    return JobDescription.builder()
        .userId(Uid.of(ALICE))
        .groupId(Gid.of(ALICE))
        .script("#!/bin/sh\n")
        .environment(List.of("PATH=/bin"))
        .workDir("/tmp")
        .priority(0);
  }

  private Message ask(MessageType type, Object body, long caller) {
    return controller.ask(release, type, body, caller).messages().get(0);
  }

  private Job accepted(JobDescription.Builder job, long caller) {
    Message answer = ask(MessageType.REQUEST_SUBMIT_BATCH_JOB, job.build(), caller);
    return controller.state().jobs().require(((SubmitBatchJobResponse) answer.body()).jobId());
  }

  private void refused(SlurmError error, JobDescription.Builder job, long caller) {
    assertEquals(
        Message.returnCode(error), ask(MessageType.REQUEST_SUBMIT_BATCH_JOB, job.build(), caller));
  }

  @Test
  void fromRelease2311OnlyContainersNeedNoWorkingDirectory() {
    accepted(job().workDir(null), ALICE);
    emulate(Release.V23_11);
    refused(SlurmError.ESLURM_MISSING_WORK_DIR, job().workDir(null), ALICE);
    refused(SlurmError.ESLURM_MISSING_WORK_DIR, job().workDir(""), ALICE);
    accepted(job().workDir(null).container("/bundle"), ALICE);
  }

  @Test
  void onlyRelease2605NamesAMissingEnvironment() {
    emulate(Release.V25_11);
    refused(SlurmError.ESLURM_WRITING_TO_FILE, job().environment(List.of()), ALICE);
    emulate(Release.V26_05);
    refused(SlurmError.ESLURM_ENVIRONMENT_MISSING, job().environment(List.of()), ALICE);
  }

  @Test
  void unsetCpusAreThoseOfAllTasks() {
    emulate(Release.V24_11);
    assertEquals(2, accepted(job().cpusPerTask(2), ALICE).request().minCpus());
    assertEquals(4, accepted(job().cpusPerTask(2).minNodes(2), ALICE).request().minCpus());
    assertEquals(6, accepted(job().cpusPerTask(2).numTasks(3), ALICE).request().minCpus());
    assertEquals(1, accepted(job().cpusPerTask(0), ALICE).request().cpusPerTask());
  }

  @Test
  void anOperatorWhoAsksForNoHoldSetsNoPriority() {
    assertFalse(accepted(job().priority(NoVal.INFINITE), ROOT).prioritySetByAdmin());
  }

  @Test
  void nobodyChoosesAJobId() {
    JobId taken = accepted(job(), ALICE).id();
    refused(SlurmError.ESLURM_INVALID_JOB_ID, job().jobId(JobId.of(900)), ALICE);
    refused(SlurmError.ESLURM_DUPLICATE_JOB_ID, job().jobId(taken), ROOT);
    refused(SlurmError.ESLURM_NOT_SUPPORTED, job().jobId(JobId.of(900)), ROOT);
  }

  @Test
  void anArrayNeedsANodeAndAWckeyHasNoStar() {
    emulate(Release.V25_05);
    refused(SlurmError.ESLURM_INVALID_NODE_COUNT, job().maxNodes(0).arrayIndexes("1-2"), ALICE);
    refused(SlurmError.ESLURM_INVALID_WCKEY, job().wckey("*mine"), ALICE);
  }

  @Test
  void genericResourcesNeedTheirPrefix() {
    refused(SlurmError.ESLURM_INVALID_TRES, job().tresPerNode("gpu:1"), ALICE);
    accepted(job().tresPerTask("cpu:1"), ALICE);
  }

  @Test
  void beforeRelease2311ACountFollowsAColon() {
    emulate(Release.V23_02);
    refused(SlurmError.ESLURM_INVALID_TRES, job().tresPerTask("cpu=2"), ALICE);
    refused(SlurmError.ESLURM_INVALID_TRES, job().tresPerTask("cpu:2,mem"), ALICE);
    release = Release.V23_11; // such a client writes this form for --cpus-per-task
    accepted(job().tresPerTask("cpu=2"), ALICE);
  }

  @Test
  void beforeRelease2311ThePrefixHasNoSlash() {
    emulate(Release.V23_02);
    refused(SlurmError.ESLURM_INVALID_TRES, job().tresPerNode("gres/gpu:1"), ALICE);
    release = Release.V23_11; // such a client knows no other form
    refused(SlurmError.ESLURM_INVALID_GRES, job().tresPerNode("gres/gpu:1"), ALICE);
  }

  @Test
  void aHeterogeneousJobIsToldWhyItsLastComponentWaits() {
    JobDescriptionList both =
        JobDescriptionList.builder().jobs(List.of(job().build(), job().build())).build();
    Message answer = ask(MessageType.REQUEST_SUBMIT_BATCH_HET_JOB, both, ALICE);
    assertEquals(
        SlurmError.ESLURM_JOB_HELD.wireNumber(),
        ((SubmitBatchJobResponse) answer.body()).errorCode());
  }
}
