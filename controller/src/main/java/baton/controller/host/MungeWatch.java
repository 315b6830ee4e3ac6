package baton.controller.host;

import baton.controller.clock.Background;
import baton.controller.clock.TimeSource;
import baton.controller.replication.identity.Trust;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fails over to the other controllers while the local munged is down. This controller then cannot
 * serve, but Raft does not notice, and clients and nodes stay with the first controller that
 * accepts their connection.
 */
public final class MungeWatch implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MungeWatch.class);
  private static final long LOOK_MILLIS = 500;

  /** Each try has the patience for a restart of munged; this process may stand still in one. */
  private static final int AWAY_AFTER_TRIES = 2;

  /** The munged of the others may be away too. */
  private static final long HAND_OVER_NANOS = Duration.ofSeconds(30).toNanos();

  private final Trust munge;
  private final TimeSource time;
  private final Consumer<Boolean> changed;
  private final Runnable handOver;
  private final ScheduledExecutorService executor = Background.timer("munge-watch");

  private int failures;
  private long handOverNanos;

  /** Why munged counts as away; null while it does not. */
  private volatile String away;

  /**
   * @param changed told true when munged is away, and false when it is back
   * @param handOver hands the lead to another member, if this one has it; may block for seconds
   */
  public MungeWatch(Trust munge, TimeSource time, Consumer<Boolean> changed, Runnable handOver) {
    this.munge = munge;
    this.time = time;
    this.changed = changed;
    this.handOver = handOver;
  }

  public void start() {
    var _ =
        executor.scheduleWithFixedDelay(
            this::look, LOOK_MILLIS, LOOK_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** Asks munged once. Blocks; for one thread. */
  public void look() {
    try {
      ask();
    } catch (RuntimeException fault) {
      LOG.error("the munged health check failed", fault);
    }
  }

  private void ask() {
    try {
      var _ = munge.seal(new byte[0], munge.slurmUser());
    } catch (IOException failure) {
      failed(failure.getMessage());
      return;
    }
    failures = 0;
    if (isAway()) {
      LOG.info("munged answers again");
      away = null;
      changed.accept(false);
    }
  }

  private void failed(String why) {
    if (++failures < AWAY_AFTER_TRIES || executor.isShutdown()) {
      return;
    }
    long now = time.monotonicNanos();
    if (!isAway()) {
      LOG.warn(
          "{}. This controller cannot serve requests until munged is back. Run: systemctl"
              + " start munge",
          why);
      away = why;
      handOverNanos = now;
      changed.accept(true);
    }
    if (now - handOverNanos >= 0) {
      handOverNanos = now + HAND_OVER_NANOS;
      handOver.run();
    }
  }

  public boolean isAway() {
    return away != null;
  }

  /** What {@code /readyz} says of it, in whole lines. */
  public String standing() {
    String why = away;
    return why == null ? "" : "waits for munged: " + why + "\n";
  }

  @Override
  public void close() {
    executor.shutdownNow();
  }
}
