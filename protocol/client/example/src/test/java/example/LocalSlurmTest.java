package example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.client.BatchJob;
import baton.client.JobId;
import baton.client.JobState;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class LocalSlurmTest {
  @RegisterExtension static final LocalSlurm CLUSTER = new LocalSlurm();

  @Test
  void aJobGetsItsCpus() throws Exception {
    Path output = CLUSTER.directory().resolve("cpus.txt");
    BatchJob job =
        BatchJob.command("echo $SLURM_CPUS_ON_NODE")
            .cpusPerTask(2)
            .output(output.toString())
            .build();

    JobId id = CLUSTER.slurm().submit(job);

    assertEquals(JobState.COMPLETED, CLUSTER.slurm().await(id, Duration.ofMinutes(2)).state());
    assertEquals("2\n", Files.readString(output));
  }

  @Nested
  class Afterwards {
    @Test
    void theClusterStillAnswers() throws Exception {
      assertEquals("node", CLUSTER.slurm().nodes().get(0).name());
    }
  }
}
