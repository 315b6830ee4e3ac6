package baton.controller.web.cluster;

import baton.controller.query.tally.QueueGroup;
import java.time.Instant;

/**
 * Counts of jobs. Each task of an array counts.
 *
 * @param running suspended jobs included
 * @param waitingSince when the pending job that has been eligible longest became so; null if none
 */
public record QueueSummary(long running, long pending, Long waitingSince) {
  static final QueueSummary NONE = new QueueSummary(0, 0, null);

  /** Jobs before their begin time do not wait for the cluster. */
  static QueueSummary of(QueueGroup group, Instant now) {
    Instant first = group.firstEligible();
    Long since = first == null || first.isAfter(now) ? null : first.getEpochSecond();
    return new QueueSummary(group.active(), group.pending(), since);
  }

  QueueSummary plus(QueueSummary other) {
    boolean earlier =
        other.waitingSince == null || (waitingSince != null && waitingSince < other.waitingSince);
    return new QueueSummary(
        running + other.running,
        pending + other.pending,
        earlier ? waitingSince : other.waitingSince);
  }
}
