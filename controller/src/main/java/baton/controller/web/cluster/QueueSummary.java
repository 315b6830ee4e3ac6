package baton.controller.web.cluster;

/**
 * Counts of jobs. Each task of an array counts.
 *
 * @param running suspended jobs included
 * @param waitingSince when the pending job that has been eligible longest became so; null if none
 */
public record QueueSummary(long running, long pending, Long waitingSince) {
  static final QueueSummary NONE = new QueueSummary(0, 0, null);

  QueueSummary plus(QueueSummary other) {
    boolean earlier =
        other.waitingSince == null || (waitingSince != null && waitingSince < other.waitingSince);
    return new QueueSummary(
        running + other.running,
        pending + other.pending,
        earlier ? waitingSince : other.waitingSince);
  }
}
