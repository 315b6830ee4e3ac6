package baton.shadow.compare.estimate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.protocol.type.Uid;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** How long a job is taken to run before slurmctld has run it. */
final class RuntimeEstimatesTest {
  private final RuntimeEstimates lengths = new RuntimeEstimates();

  private static Job job(long user, long limitMinutes) {
    JobRequest request = JobRequest.builder().userId(Uid.of(user)).build();
    return Job.builder().request(request).timeLimitMinutes(limitMinutes).build();
  }

  @Test
  void aShortLimitMakesNoShortJob() {
    lengths.add(job(1, 2), Duration.ofSeconds(30));
    lengths.add(job(1, 30), Duration.ofSeconds(30));

    assertEquals(Duration.ofSeconds(30), lengths.expected(job(1, 2)));
  }

  @Test
  void theNearestKindOfJobCounts() {
    assertNull(lengths.expected(job(1, 10)));
    lengths.add(job(1, 10), Duration.ofSeconds(100));
    lengths.add(job(2, 10), Duration.ofSeconds(200));
    lengths.add(job(2, 60), Duration.ofMinutes(15));

    assertEquals(Duration.ofSeconds(100), lengths.expected(job(1, 10)));
    assertEquals(Duration.ofSeconds(150), lengths.expected(job(3, 10)));
    assertEquals(Duration.ofSeconds(400), lengths.expected(job(3, 20)));
    assertEquals(Duration.ofSeconds(60), lengths.expected(job(3, 1)), "its limit ends it");
  }

  @Test
  void laterGuessesMakeUpForAWrongOneWithinTheirLimit() {
    Job job = job(1, 2);
    lengths.add(job, Duration.ofSeconds(100));
    lengths.owe(job, Duration.ofSeconds(30));
    assertEquals(Duration.ofMinutes(2), lengths.guess(job).length());
    assertEquals(Duration.ofSeconds(110), lengths.guess(job).length());
    assertEquals(Duration.ofSeconds(100), lengths.guess(job).length());
  }
}
