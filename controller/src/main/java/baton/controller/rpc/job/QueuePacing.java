package baton.controller.rpc.job;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * When the list of all jobs may be made again. On a busy cluster every squeue meets another state,
 * and its answer is assembled and digested anew. A short rest after each lets the next requests
 * gather and share one (ADR 0080). Thread-safe.
 */
public final class QueuePacing {
  /** About ten times what it costs to assemble and digest a byte. */
  private static final long REST_NANOS_PER_BYTE = 100;

  private static final long LONGEST_REST_NANOS = Duration.ofMillis(250).toNanos();

  /** Less would gather nobody. */
  private static final long SHORTEST_REST_NANOS = Duration.ofMillis(10).toNanos();

  private final LongSupplier monotonicNanos;
  private final long longestRestNanos;
  private volatile long restEndsNanos;

  public QueuePacing(LongSupplier monotonicNanos) {
    this(monotonicNanos, LONGEST_REST_NANOS);
  }

  /** For one caller at a time, who has nobody to wait for. */
  public static QueuePacing withoutRests() {
    return new QueuePacing(() -> 0, 0);
  }

  private QueuePacing(LongSupplier monotonicNanos, long longestRestNanos) {
    this.longestRestNanos = longestRestNanos;
    this.monotonicNanos = monotonicNanos;
    this.restEndsNanos = monotonicNanos.getAsLong();
  }

  /** Notes that an answer was made which others could have shared. */
  void made(long bytes) {
    long rest = Math.min(bytes * REST_NANOS_PER_BYTE, longestRestNanos);
    if (rest >= SHORTEST_REST_NANOS) {
      restEndsNanos = monotonicNanos.getAsLong() + rest;
    }
  }

  /** How long a request waits for others. */
  Duration rest() {
    return Duration.ofNanos(Math.max(0, restEndsNanos - monotonicNanos.getAsLong()));
  }
}
