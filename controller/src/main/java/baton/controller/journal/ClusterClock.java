package baton.controller.journal;

import baton.controller.clock.TimeSource;
import baton.controller.model.ClusterState;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/**
 * The time that commands carry. It never goes back, because nodes order launches and kills by it.
 * After a clock was ahead and has been corrected, it runs at half speed until that clock catches up
 * (ADR 0083). Thread-safe.
 */
public final class ClusterClock {
  /** Up to this lead the time stands still. Healthy clocks differ by as much. */
  private static final Duration LONGEST_STANDSTILL = Duration.ofSeconds(5);

  /** A time that was ahead of the clock, and when that was noticed. */
  private record Slew(Instant from, long sinceNanos) {
    Instant at(long nanos) {
      long passed = nanos - sinceNanos;
      return from.plusNanos(passed > 0 ? passed / 2 : passed).truncatedTo(ChronoUnit.SECONDS);
    }
  }

  private final TimeSource source;

  /** The last slew, or null. It is kept after its end, for {@link #timeBefore}. */
  private volatile Slew slew;

  public ClusterClock(TimeSource source) {
    this.source = source;
  }

  /** Returns the clock that this time follows. */
  public TimeSource source() {
    return source;
  }

  /** Returns the time for a command that follows this state, in whole seconds as Slurm counts. */
  public Instant timeAfter(ClusterState state) {
    Instant now = source.now().truncatedTo(ChronoUnit.SECONDS);
    Slew current = slew;
    if (current != null) {
      Instant slewed = current.at(source.monotonicNanos());
      if (slewed.isAfter(now)) {
        now = slewed;
      }
    }
    Instant last = state.facts().now();
    if (last == null || !last.isAfter(now)) {
      return now;
    }
    if (last.isAfter(now.plus(LONGEST_STANDSTILL))) {
      slew = new Slew(last, source.monotonicNanos());
    }
    return last;
  }

  /** Returns what the cluster's time was so long before {@code now}, a time for a command. */
  public Instant timeBefore(Instant now, Duration ago) {
    Instant steady = now.minus(ago);
    Slew last = slew;
    if (last == null) {
      return steady;
    }
    Instant slewed = last.at(source.monotonicNanos() - ago.toNanos());
    if (slewed.isAfter(now)) {
      return now;
    }
    return slewed.isAfter(steady) ? slewed : steady;
  }

  /** Returns whether the cluster's time had reached {@code time} when its last slew began. */
  public boolean isUpToLastSlew(Instant time) {
    Slew last = slew;
    return last != null && !time.isAfter(last.from());
  }

  /** Returns how far the cluster's time is ahead of the clock, in whole seconds. */
  public Duration ahead(ClusterState state) {
    Instant time = timeAfter(state);
    Instant clock = source.now().truncatedTo(ChronoUnit.SECONDS);
    return time.isAfter(clock) ? Duration.between(clock, time) : Duration.ZERO;
  }
}
