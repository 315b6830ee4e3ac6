package baton.controller.sim;

/** The time that a process still has to run. A stopped one makes no progress. */
final class Countdown {
  private long leftNanos;
  private long sinceNanos;
  private boolean stopped;

  Countdown(long nanos, long now) {
    this.leftNanos = nanos;
    this.sinceNanos = now;
  }

  boolean isStopped() {
    return stopped;
  }

  void setStopped(boolean stop, long now) {
    leftNanos -= stopped ? 0 : now - sinceNanos;
    sinceNanos = now;
    stopped = stop;
  }

  /** When it ends unless it is stopped. */
  long endNanos() {
    return stopped ? Long.MAX_VALUE : sinceNanos + leftNanos;
  }
}
