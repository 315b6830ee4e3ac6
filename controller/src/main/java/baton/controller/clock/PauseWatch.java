package baton.controller.clock;

import java.time.Duration;
import java.time.Instant;

/**
 * Notices that this process stood still, as on a suspended machine. What it knows of nodes and
 * clients is old then, and so is what waits in its sockets.
 *
 * <p>Somebody must ask it every few seconds: a longer gap is what it takes for a pause.
 * Thread-safe.
 */
public final class PauseWatch {
  /** Longer than a garbage collection, and shorter than any timeout that ends jobs. */
  private static final Duration PAUSE = Duration.ofSeconds(30);

  /** For nodes and clients to answer again, and for old requests to be read. */
  private static final Duration RECOVERY = Duration.ofSeconds(15);

  private final TimeSource time;
  private long askedNanos;
  private Instant asked;
  private long recoveredNanos;

  public PauseWatch(TimeSource time) {
    this.time = time;
    this.askedNanos = time.monotonicNanos();
    this.asked = time.now();
    this.recoveredNanos = askedNanos;
  }

  /** Returns whether a pause has ended within the last seconds. */
  public synchronized boolean isRecovering() {
    long nanos = time.monotonicNanos();
    Instant now = time.now();
    // the monotonic clock does not count the time for which a machine was suspended
    if (nanos - askedNanos > PAUSE.toNanos() || now.isAfter(asked.plus(PAUSE))) {
      recoveredNanos = nanos + RECOVERY.toNanos();
    }
    askedNanos = nanos;
    asked = now;
    return recoveredNanos - nanos > 0;
  }
}
