package baton.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.protocol.message.JobDescription;
import baton.protocol.message.MessageType;
import baton.protocol.message.SubmitBatchJobResponse;
import baton.protocol.net.server.Answer;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Settings of slurm.conf that sbatch applies to a job, and the controller does not. */
class SiteDefaultsTest {
  private static final long ENFORCE_BINDING = 1L << 4;
  private static final long ONE_TASK_PER_SHARING = 1L << 38;

  private static long gresFlags(String version, int selectTypeParameters) throws Exception {
    try (ScriptedController controller = new ScriptedController(version)) {
      controller.selectTypeParameters = selectTypeParameters;
      JobDescription sent = sent(controller, BatchJob.command("true").gres("gpu:1"));
      return sent.bitFlags() & (ENFORCE_BINDING | ONE_TASK_PER_SHARING);
    }
  }

  private static List<String> hydraVariables(String mpiParams, Map<String, String> own)
      throws Exception {
    try (ScriptedController controller = new ScriptedController("24.11.5")) {
      controller.mpiParams = mpiParams;
      return sent(controller, BatchJob.command("true").environment(own)).environment().stream()
          .filter(one -> one.contains("HYDRA"))
          .toList();
    }
  }

  private static JobDescription sent(ScriptedController controller, BatchJob.Builder job)
      throws Exception {
    controller.script =
        request ->
            Answer.of(
                MessageType.RESPONSE_SUBMIT_BATCH_JOB,
                SubmitBatchJobResponse.builder().jobId(baton.protocol.type.JobId.of(7)).build());
    try (Slurm slurm = ScriptedController.connect(controller)) {
      slurm.submit(job.build());
    }
    return (JobDescription) controller.received.get(0).body();
  }

  @Test
  void aSiteMayLeaveHydrasLauncherToTheUser() throws Exception {
    String off = "ports=12000-12999,disable_slurm_hydra_bootstrap";
    assertEquals(4, hydraVariables(null, Map.of()).size());
    assertEquals(List.of(), hydraVariables(off, Map.of()));
    assertEquals(
        List.of("HYDRA_BOOTSTRAP=slurm", "HYDRA_LAUNCHER_EXTRA_ARGS=--external-launcher"),
        hydraVariables(off, Map.of("HYDRA_BOOTSTRAP", "slurm")));
  }

  @Test
  void aJobGetsTheGresFlagsOfSelectTypeParameters() throws Exception {
    assertEquals(ENFORCE_BINDING, gresFlags("24.11.5", 0x54));
    assertEquals(ONE_TASK_PER_SHARING, gresFlags("26.05.1", 0x94));
    assertEquals(0, gresFlags("26.05.1", 0x14));
    assertEquals(0, gresFlags("22.05.8", 0xd4));
  }
}
