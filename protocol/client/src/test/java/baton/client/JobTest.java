package baton.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.protocol.message.JobInfo;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

class JobTest {
  private static final long CANCELLED = 4;

  @Test
  void aJobThatNeverRanHasNoExitCode() {
    JobInfo.Builder cancelled = JobInfo.builder().jobState(CANCELLED).exitCode(0);
    assertEquals(OptionalInt.empty(), new Job(cancelled.build()).exitCode());
    assertEquals(OptionalInt.of(0), new Job(cancelled.nodeList("n1").build()).exitCode());
  }
}
