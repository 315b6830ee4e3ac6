package baton.controller.rpc.job;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.model.ClusterConfig;
import baton.controller.model.job.Nice;
import baton.protocol.message.JobDescription;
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
}
