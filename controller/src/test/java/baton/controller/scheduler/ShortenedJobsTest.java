package baton.controller.scheduler;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.command.ReservationChanges;
import baton.controller.model.Format;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobState;
import baton.controller.model.Partition;
import baton.protocol.type.JobId;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Jobs with --time-min or --deadline that fit a gap only with less than their time limit. */
final class ShortenedJobsTest {
  private Fixture cluster = Fixture.withNodes(2);

  @ParameterizedTest
  @CsvSource({"10, 90, RUNNING, 29", "10, 20, RUNNING, 20", "30, 90, PENDING, 90"})
  void aJobEndsBeforeThePlannedStartOfAnother(int least, int most, JobState state, int minutes) {
    cluster.accepted(Fixture.batch().shareMode(0).timeLimitMinutes(30));
    cluster.schedule();
    cluster.pass(10);
    cluster.accepted(Fixture.batch().shareMode(0).minNodes(2).timeLimitMinutes(60));
    JobId id = cluster.accepted(Fixture.batch().timeMinMinutes(least).timeLimitMinutes(most));
    cluster.schedule();
    assertEquals(state, cluster.job(id).state());
    assertEquals(minutes, cluster.job(id).timeLimitMinutes());
  }

  @Test
  void onlyTheStartedTasksOfAnArrayEndBeforeAReservation() {
    reserveAllIn(25 * 60 + 30);
    JobId id =
        cluster.accepted(
            Fixture.batch()
                .shareMode(0)
                .arrayIndexes("1-4")
                .timeMinMinutes(10)
                .timeLimitMinutes(90));
    cluster.schedule();
    assertEquals(
        List.of(25L, 25L),
        cluster.state().jobs().values().stream()
            .filter(job -> job.state() == JobState.RUNNING)
            .map(Job::timeLimitMinutes)
            .toList());
    assertEquals(90, cluster.job(id).timeLimitMinutes());
  }

  @ParameterizedTest
  @CsvSource({"3000, RUNNING", "1500, PENDING"})
  void onlyAReservationBeforeTheDeadlineHoldsAJob(int seconds, JobState state) {
    reserveAllIn(seconds);
    JobId id = cluster.accepted(Fixture.batch().deadline(cluster.now().plusSeconds(2750)));
    cluster.schedule();
    assertEquals(state, cluster.job(id).state());
  }

  @Test
  void noJobIsShortenedWhileTheLogCannotCarryItsNewLimit() {
    cluster = Fixture.withNodes(2, Format.V4);
    reserveAllIn(25 * 60);
    cluster.accepted(Fixture.batch().timeMinMinutes(10).timeLimitMinutes(90));
    assertEquals(List.of(), cluster.schedule().starts());
  }

  @Test
  void shortenedJobsCountAgainstTheLimitsOfBackfill() {
    cluster.configure(config -> config.schedulerParameters("bf_max_job_user=2"));
    reserveAllIn(25 * 60);
    for (int i = 0; i < 5; i++) {
      cluster.accepted(Fixture.batch().timeMinMinutes(10).timeLimitMinutes(90));
    }
    assertEquals(2, cluster.schedule().starts().size());
  }

  @ParameterizedTest
  @CsvSource({"22.05", "24.11", "26.05"})
  void behindOthersAJobThatMaxTimeShortensDoesNotBlameItsPartition(String release) {
    Partition brief =
        cluster.state().config().partitions().get(0).toBuilder().maxTimeMinutes(30).build();
    cluster.configure(config -> config.release(release).partitions(List.of(brief)));
    cluster.accepted(Fixture.batch().shareMode(0).minNodes(2));
    cluster.schedule();
    cluster.accepted(Fixture.batch());
    JobId id = cluster.accepted(Fixture.batch().timeMinMinutes(10).timeLimitMinutes(31));
    cluster.schedule();
    assertEquals(JobReason.PRIORITY, cluster.job(id).reason());
  }

  private void reserveAllIn(long seconds) {
    ReservationChanges all =
        ReservationChanges.builder()
            .name("upkeep")
            .users("root")
            .nodes("ALL")
            .start(cluster.now().plusSeconds(seconds))
            .durationMinutes(60)
            .build();
    cluster.createReservation(all);
  }
}
