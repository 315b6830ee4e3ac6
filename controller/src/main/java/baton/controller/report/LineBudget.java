package baton.controller.report;

import baton.controller.clock.TimeSource;
import java.time.Duration;
import java.util.function.LongConsumer;

/**
 * How many lines somebody may write to the log: journald takes 10,000 in 30 seconds from one
 * service, and drops all others then, whatever they say. Thread-safe.
 */
public final class LineBudget {
  private static final long PERIOD_NANOS = Duration.ofSeconds(30).toNanos();

  private final int most;
  private final TimeSource time;
  private long periodBegan;
  private int taken;
  private long leftOut;

  /**
   * @param most lines in 30 seconds
   */
  public LineBudget(int most, TimeSource time) {
    this.most = most;
    this.time = time;
    this.periodBegan = time.monotonicNanos();
  }

  /**
   * Takes a line, if there is one left.
   *
   * @param missing told how many were not there in the last period, if there were such
   */
  public synchronized boolean take(LongConsumer missing) {
    if (time.monotonicNanos() - periodBegan > PERIOD_NANOS) {
      periodBegan = time.monotonicNanos();
      taken = 0;
      if (leftOut > 0) {
        missing.accept(leftOut);
        leftOut = 0;
      }
    }
    if (taken == most) {
      leftOut++;
      return false;
    }
    taken++;
    return true;
  }
}
