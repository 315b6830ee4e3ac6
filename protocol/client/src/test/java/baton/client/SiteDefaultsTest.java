package baton.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.protocol.message.JobDescription;
import baton.protocol.message.MessageType;
import baton.protocol.message.SubmitBatchJobResponse;
import baton.protocol.net.server.Answer;
import org.junit.jupiter.api.Test;

/** Settings of slurm.conf that sbatch applies to a job, and the controller does not. */
class SiteDefaultsTest {
  private static final long ENFORCE_BINDING = 1L << 4;
  private static final long ONE_TASK_PER_SHARING = 1L << 38;

  private static long gresFlags(String version, int selectTypeParameters) throws Exception {
    try (ScriptedController controller = new ScriptedController(version)) {
      controller.selectTypeParameters = selectTypeParameters;
      controller.script =
          request ->
              Answer.of(
                  MessageType.RESPONSE_SUBMIT_BATCH_JOB,
                  SubmitBatchJobResponse.builder().jobId(baton.protocol.type.JobId.of(7)).build());
      try (Slurm slurm = ScriptedController.connect(controller)) {
        slurm.submit(BatchJob.command("true").gres("gpu:1").build());
      }
      JobDescription sent = (JobDescription) controller.received.get(0).body();
      return sent.bitFlags() & (ENFORCE_BINDING | ONE_TASK_PER_SHARING);
    }
  }

  @Test
  void aJobGetsTheGresFlagsOfSelectTypeParameters() throws Exception {
    assertEquals(ENFORCE_BINDING, gresFlags("24.11.5", 0x54));
    assertEquals(ONE_TASK_PER_SHARING, gresFlags("26.05.1", 0x94));
    assertEquals(0, gresFlags("26.05.1", 0x14));
    assertEquals(0, gresFlags("22.05.8", 0xd4));
  }
}
