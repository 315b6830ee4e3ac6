package baton.controller.rules.reservation;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.Partition;
import java.time.Duration;
import java.time.Instant;
import java.util.stream.Stream;

/** The times after which reservations leave a job fewer nodes than before. */
public final class LastStarts {
  private LastStarts() {}

  /**
   * The last start that avoids each reservation, and the last start within each that the job names.
   *
   * @param time how long the job may run
   */
  public static Stream<Instant> of(
      ClusterState state, Job job, Partition partition, Instant now, Duration time) {
    Duration unreserved =
        Duration.between(now, ReservedNodes.until(state, partition, now, now.plus(time)));
    return Stream.concat(
        state.reservations().values().stream()
            .map(one -> Reservations.span(one, now).start().minus(unreserved)),
        Reservations.namedBy(state.reservations(), job.request())
            .map(mine -> mine.end().minusSeconds(1)));
  }
}
