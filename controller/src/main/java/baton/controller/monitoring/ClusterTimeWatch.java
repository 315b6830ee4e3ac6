package baton.controller.monitoring;

import baton.controller.clock.Worker;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.time.Duration;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns while the cluster's time is ahead of the clock, as after a wrong clock was corrected. */
public final class ClusterTimeWatch implements Worker, MeterBinder {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterTimeWatch.class);

  /** A smaller lead is gone before anybody could act on a warning. */
  private static final Duration NOTICEABLE = Duration.ofMinutes(1);

  private final Supplier<Duration> measure;
  private volatile Duration ahead = Duration.ZERO;

  /**
   * @param measure how far the cluster's time is ahead now
   */
  public ClusterTimeWatch(Supplier<Duration> measure) {
    this.measure = measure;
  }

  @Override
  public String roleName() {
    return "cluster-time";
  }

  @Override
  public int doWork() {
    boolean was = isAhead();
    Duration now = measure.get();
    // once it has warned, the warning lasts until the clock has caught up
    ahead = was || now.compareTo(NOTICEABLE) >= 0 ? now : Duration.ZERO;
    if (isAhead() && !was) {
      LOG.warn("{}", sentence());
    } else if (was && !isAhead()) {
      LOG.info("the cluster's time follows the clock again");
    }
    return 0;
  }

  /** Returns the line for {@code /readyz}, or nothing while the time is right. */
  public String standing() {
    return isAhead() ? "time: " + sentence() + "\n" : "";
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    Gauge.builder("baton.time.ahead", this, watch -> watch.ahead.toSeconds())
        .baseUnit("seconds")
        .register(registry);
  }

  private boolean isAhead() {
    return !ahead.isZero();
  }

  private String sentence() {
    return ("the cluster's time is %d s ahead of the clock. It runs at half speed until the clock"
            + " catches up, so time limits expire late. Check the clock (chronyc tracking,"
            + " timedatectl)")
        .formatted(ahead.toSeconds());
  }
}
