package baton.controller.dispatch.dbd;

import baton.controller.clock.TimeSource;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * When to try to connect to slurmdbd: rarely during an outage, but at once when it asks for a
 * registration. Only {@link #request} is for other threads than the agent's.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmdbd/slurmdbd.c.
 */
final class ConnectionAttempts {
  private static final long USUAL_NANOS = Duration.ofSeconds(10).toNanos();
  private static final long QUICK_NANOS = Duration.ofMillis(100).toNanos();

  /** slurmdbd may ask just before it listens. Each failure is logged, so these are few. */
  private static final int QUICK_ATTEMPTS = 3;

  private final TimeSource time;
  private final AtomicBoolean requested = new AtomicBoolean();
  private int quickLeft;
  private boolean tried;
  private long triedNanos;

  ConnectionAttempts(TimeSource time) {
    this.time = time;
  }

  void request() {
    requested.set(true);
  }

  /** True once after a request. The next attempts are then quick, until one has registered. */
  boolean takeRequest() {
    boolean isNew = requested.getAndSet(false);
    if (isNew) {
      quickLeft = QUICK_ATTEMPTS;
    }
    return isNew;
  }

  /** Counts an attempt, or returns false if none is due. */
  boolean begin() {
    long now = time.monotonicNanos();
    if (tried && now - triedNanos < (quickLeft > 0 ? QUICK_NANOS : USUAL_NANOS)) {
      return false;
    }
    quickLeft = Math.max(0, quickLeft - 1);
    tried = true;
    triedNanos = now;
    return true;
  }

  void registered() {
    quickLeft = 0;
  }

  /** Makes the next attempt due at once. */
  void forget() {
    tried = false;
  }

  /** The agent's longest rest while it has no session. */
  long restNanos() {
    return quickLeft > 0 ? QUICK_NANOS : Long.MAX_VALUE;
  }
}
