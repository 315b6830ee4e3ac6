package baton.controller.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.command.TimePassed;
import baton.controller.model.Format;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.protocol.type.JobId;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When a job that no scheduler looks at fails for its --deadline. */
final class MissedDeadlineTest {
  private Fixture cluster;

  @ParameterizedTest
  @CsvSource({"23.02, V5, PENDING", "23.11, V5, DEADLINE", "23.11, V4, PENDING"})
  void aJobThatIsNotEligibleFailsEarlyOnlyInLaterReleases(
      String release, Format format, JobState expected) {
    cluster = Fixture.withNodes(2, format);
    cluster.configure(config -> config.release(release));
    JobId held = cluster.accepted(twoMinutesOfFour().priorityAsked(0));
    JobId awaited = cluster.accepted(Fixture.batch().priorityAsked(0));
    JobId dependent = cluster.accepted(twoMinutesOfFour().dependency("afterany:" + awaited));
    List<JobId> jobs = List.of(held, dependent);

    assertAllAfter(120, JobState.PENDING, jobs);
    assertAllAfter(1, expected, jobs);
    assertAllAfter(119, JobState.DEADLINE, jobs);
  }

  private JobRequest.Builder twoMinutesOfFour() {
    return Fixture.batch().timeLimitMinutes(2).deadline(cluster.now().plusSeconds(240));
  }

  private void assertAllAfter(int seconds, JobState state, List<JobId> jobs) {
    cluster.pass(seconds);
    cluster.apply(TimePassed.builder().time(cluster.now()).build());
    jobs.forEach(id -> assertEquals(state, cluster.job(id).state()));
  }
}
