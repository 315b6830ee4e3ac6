package baton.client;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** A time after which nobody tries again. Changes of the clock do not move it. */
record Deadline(long startNanos, long lengthNanos) {
  static Deadline after(Duration time) {
    return new Deadline(System.nanoTime(), Math.max(0, TimeUnit.NANOSECONDS.convert(time)));
  }

  static Deadline never() {
    return new Deadline(System.nanoTime(), Long.MAX_VALUE);
  }

  boolean hasPassed() {
    return nanosLeft() <= 0;
  }

  /** Sleeps for the pause, or until the deadline if that is sooner. False if it had passed. */
  boolean pause(Duration pause) throws InterruptedException {
    long left = nanosLeft();
    TimeUnit.NANOSECONDS.sleep(Math.min(left, pause.toNanos()));
    return left > 0;
  }

  private long nanosLeft() {
    return lengthNanos - (System.nanoTime() - startNanos);
  }
}
