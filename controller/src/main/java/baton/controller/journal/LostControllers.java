package baton.controller.journal;

import java.time.Duration;

/**
 * Tells a worker when to look for what a lost controller has left. Clients talk to the first
 * controller that listens, which is often a follower. Its death cuts them off too, and no election
 * follows. For one worker's thread alone.
 */
public final class LostControllers {
  private final ClusterLog log;
  private long seen;
  private boolean waits;
  private long dueNanos;

  public LostControllers(ClusterLog log) {
    this.log = log;
    this.seen = log.lostConnections();
  }

  /** Forgets all losses until now. */
  public void forget() {
    seen = log.lostConnections();
    waits = false;
  }

  /**
   * True once, at least {@code wait} after a loss. Losses during a wait share the next one, so a
   * controller that keeps failing neither postpones the search nor makes it frequent.
   */
  public boolean isSearchDue(long nowNanos, Duration wait) {
    boolean due = waits && nowNanos - dueNanos >= 0;
    waits &= !due;
    long lost = log.lostConnections();
    if (!waits && lost != seen) {
      seen = lost;
      waits = true;
      dueNanos = nowNanos + wait.toNanos();
    }
    return due;
  }
}
