package baton.controller.rules.job;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class StartDeadlineTest {
  private static final Instant NOW = Instant.ofEpochSecond(1_800_000_000L);

  private static Job job(long deadlineSeconds, long limitMinutes, long leastMinutes) {
    JobRequest request =
        JobRequest.builder()
            .deadline(NOW.plusSeconds(deadlineSeconds))
            .timeMinMinutes(leastMinutes)
            .build();
    return Job.builder()
        .request(request)
        .state(JobState.PENDING)
        .priority(1)
        .eligibleTime(NOW)
        .timeLimitMinutes(limitMinutes)
        .build();
  }

  @Test
  void isMissedWhenTheTimeLimitWouldEndAfterIt() {
    assertTrue(StartDeadline.isMissed(job(599, 10, 0), NOW));
    assertFalse(StartDeadline.isMissed(job(600, 10, 0), NOW));
  }

  @Test
  void onlyTheLeastTimeCountsWhereOneIsGiven() {
    assertFalse(StartDeadline.isMissed(job(600, 60, 10), NOW));
    assertTrue(StartDeadline.isMissed(job(599, 60, 10), NOW));
  }

  @Test
  void aJobWithoutATimeLimitMissesItWhenItHasCome() {
    assertFalse(StartDeadline.isMissed(job(1, 0, 0), NOW));
    assertTrue(StartDeadline.isMissed(job(0, 0, 0), NOW));
  }

  @Test
  void withoutADeadlineNothingIsMissed() {
    Job free = job(0, 10, 0);
    Job without =
        free.toBuilder().request(free.request().toBuilder().deadline(null).build()).build();
    assertFalse(StartDeadline.isMissed(without, NOW));
  }
}
