package baton.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.protocol.message.JobInfo;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

class JobTest {
  private static final long CANCELLED = 4;
  private static final long FAILED = 5;
  private static final long NODE_FAIL = 7;
  private static final long OUT_OF_MEMORY = 11;

  @Test
  void aJobThatNeverRanHasNoExitCode() {
    JobInfo.Builder cancelled = JobInfo.builder().jobState(CANCELLED).exitCode(0);
    assertEquals(OptionalInt.empty(), new Job(cancelled.build()).exitCode());
    assertEquals(OptionalInt.of(0), new Job(cancelled.nodeList("n1").build()).exitCode());
  }

  @Test
  void aStatusThatSlurmMadeUpIsNeitherASignalNorAnExitCode() {
    assertEquals(OptionalInt.of(1), ended(FAILED, 1).signal());
    for (Job job : new Job[] {ended(NODE_FAIL, 1), ended(OUT_OF_MEMORY, 253)}) {
      assertEquals(OptionalInt.empty(), job.signal());
      assertEquals(OptionalInt.empty(), job.exitCode());
    }
  }

  private static Job ended(long state, long status) {
    return new Job(JobInfo.builder().jobState(state).nodeList("n1").exitCode(status).build());
  }
}
