package baton.controller.rpc.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import baton.controller.model.ClusterConfig;
import baton.controller.model.Parameter;
import baton.controller.model.flag.ShareMode;
import baton.controller.model.job.Nice;
import baton.protocol.message.JobDescription;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What of a client's description becomes part of a job. */
final class JobDescriptionsTest {
  /** sbatch cannot set it, but a program with libslurm can. */
  @Test
  void nobodySubmitsWithASiteFactor() {
    JobDescription asked = JobDescription.builder().siteFactor(Nice.OFFSET + 1_000_000).build();
    assertEquals(
        Nice.OFFSET,
        JobDescriptions.request(asked, ClusterConfig.builder().build(), 0).siteFactor());
  }

  /** It is a wish for a job_submit plug-in; slurmstepd would run the job in whatever it named. */
  @Test
  void nobodyChoosesHisSelinuxContext() {
    JobDescription asked = JobDescription.builder().selinuxContext("unconfined_t").build();
    assertNull(JobDescriptions.request(asked, ClusterConfig.builder().build(), 0).selinuxContext());
  }

  @Test
  void specializedCoresOverrideOversubscribeExceptUnderSelectLinear() {
    JobDescription asked = JobDescription.builder().coreSpec(1).shared(ShareMode.SHARED).build();
    assertEquals(ShareMode.ALONE, shareMode(asked, "select/cons_tres"));
    assertEquals(ShareMode.SHARED, shareMode(asked, "select/linear"));
  }

  private static int shareMode(JobDescription asked, String selectType) {
    Parameter allowed = Parameter.builder().name("AllowSpecResourcesUsage").value("YES").build();
    ClusterConfig config =
        ClusterConfig.builder().selectType(selectType).parameters(List.of(allowed)).build();
    return JobDescriptions.request(asked, config, 0).shareMode();
  }
}
