package baton.controller.leader;

import java.time.Duration;
import java.util.OptionalLong;

/**
 * When the next plan may begin. Each plan is followed by a rest of four times its duration, so that
 * a long queue does not take a whole core. Nodes must not idle through a long rest, so cheaper
 * plans without backfill run meanwhile. Times are monotonic nanoseconds.
 */
final class PlanPacing {
  private static final int REST_FACTOR = 4;
  private static final long LONGEST_REST_NANOS = Duration.ofSeconds(1).toNanos();

  /** slurmctld's default bf_interval. */
  private static final long LONGEST_WITHOUT_BACKFILL_NANOS = Duration.ofSeconds(30).toNanos();

  /** slurmctld's default bf_max_time. */
  private static final long LONGEST_BACKFILL_NANOS = Duration.ofSeconds(30).toNanos();

  /** What a plan gets after dropped ones, so that constant turnover cannot starve backfill. */
  private static final long LEAST_BACKFILL_NANOS = Duration.ofSeconds(5).toNanos();

  private static final long RETRY_NANOS = Duration.ofMillis(500).toNanos();

  private long nextPlanNanos;
  private long nextFullPlanNanos;
  private long beganNanos;
  private long nextReviewNanos;

  /** When a full plan was first dropped since the last one that finished. */
  private OptionalLong firstDropNanos = OptionalLong.empty();

  PlanPacing(long nowNanos) {
    nextPlanNanos = nowNanos;
    nextFullPlanNanos = nowNanos;
  }

  /** The time until a plan of either kind may begin; not positive if one may. */
  long restNanos(long nowNanos) {
    return nextPlanNanos - nowNanos;
  }

  boolean allowsFullPlan(long nowNanos) {
    return restNanos(nowNanos) <= 0 && nowNanos - nextFullPlanNanos >= 0;
  }

  void fullPlanBegan(long nowNanos) {
    beganNanos = nowNanos;
    nextReviewNanos = nowNanos + (mayDropFullPlan() ? LONGEST_REST_NANOS : LEAST_BACKFILL_NANOS);
  }

  /** True once a second, when the full plan in progress is compared with the current state. */
  boolean takeReview(long nowNanos) {
    if (nowNanos - nextReviewNanos < 0) {
      return false;
    }
    nextReviewNanos = nowNanos + LONGEST_REST_NANOS;
    return true;
  }

  /** After 30 s of dropped plans, the next one must report its pending reasons. */
  boolean mayDropFullPlan() {
    return beganNanos - firstDropNanos.orElse(beganNanos) < LONGEST_WITHOUT_BACKFILL_NANOS;
  }

  boolean isBackfillOver(long nowNanos) {
    return nowNanos - beganNanos >= LONGEST_BACKFILL_NANOS;
  }

  void fullPlanDropped(long nowNanos, long tookNanos) {
    firstDropNanos = OptionalLong.of(firstDropNanos.orElse(nowNanos));
    restAfterFullPlan(nowNanos, tookNanos);
  }

  void fullPlanEnded(long nowNanos, long tookNanos) {
    firstDropNanos = OptionalLong.empty();
    restAfterFullPlan(nowNanos, tookNanos);
  }

  private void restAfterFullPlan(long nowNanos, long tookNanos) {
    long rest = REST_FACTOR * tookNanos;
    nextFullPlanNanos = nowNanos + Math.min(rest, LONGEST_WITHOUT_BACKFILL_NANOS);
    // nodes that became free during a long plan have waited enough
    nextPlanNanos = rest > LONGEST_REST_NANOS ? nowNanos : nextFullPlanNanos;
  }

  void quickPlanEnded(long nowNanos, long tookNanos) {
    nextPlanNanos = nowNanos + Math.min(REST_FACTOR * tookNanos, LONGEST_REST_NANOS);
  }

  void commitFailed(long nowNanos) {
    nextPlanNanos = nowNanos + RETRY_NANOS;
  }
}
