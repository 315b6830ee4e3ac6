package baton.controller.apply.submission;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.model.Parameter;
import baton.protocol.error.SlurmError;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What slurmctld 22.05 and 24.11 answered to {@code sbatch --acctg-freq}. */
final class SamplingIntervalsTest {
  private final Fixture cluster = Fixture.withNodes(1);

  private void taken(String intervals, long memoryMiB) {
    assertInstanceOf(Reply.JobAccepted.class, submit(intervals, memoryMiB), intervals);
  }

  private void refused(String intervals) {
    Reply.Rejected reply = assertInstanceOf(Reply.Rejected.class, submit(intervals, 10), intervals);
    assertEquals(SlurmError.ESLURMD_INVALID_ACCT_FREQ, reply.error());
  }

  private Reply submit(String intervals, long memoryMiB) {
    return cluster.submit(
        Fixture.batch().samplingIntervals(intervals).memoryMiB(memoryMiB).build());
  }

  @Test
  void aJobWithAMemoryLimitIsSampledAsOftenAsSlurmConfSays() {
    refused("0");
    refused("77");
    refused("energy=5,Task=31");
    taken("30", 10);
    taken("task=10,energy=77", 10);
    taken("energy=77", 10);
    taken("77", 0);
  }

  @Test
  void whereNothingIsSampledAnythingGoes() {
    cluster.configure(config ->
        config.parameters(
            List.of(Parameter.builder().name("JobAcctGatherFrequency").value("0").build())));
    taken("77", 10);
  }
}
