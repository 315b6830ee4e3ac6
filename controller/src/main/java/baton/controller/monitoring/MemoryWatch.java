package baton.controller.monitoring;

import baton.controller.clock.TimeSource;
import baton.controller.clock.Worker;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.time.Duration;
import java.util.Locale;
import java.util.function.DoubleSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns before the heap is full. What counts is what the last garbage collection left: before it, a
 * heap is nearly full most of the time.
 */
public final class MemoryWatch implements Worker {
  private static final Logger LOG = LoggerFactory.getLogger(MemoryWatch.class);
  private static final Duration EVERY = Duration.ofSeconds(5);

  /** From here on collections take much of the time, and one large answer may be too much. */
  private static final double SHORT = 0.85;

  /** A warning that comes and goes helps nobody. */
  private static final double ENOUGH = 0.75;

  private final DoubleSupplier used;
  private final TimeSource time;
  private long nextNanos;
  private volatile boolean isShort;

  public MemoryWatch(TimeSource time) {
    this(MemoryWatch::usedAfterCollection, time);
  }

  /**
   * @param used the part of the heap that the last collection left, from 0 to 1
   */
  public MemoryWatch(DoubleSupplier used, TimeSource time) {
    this.used = used;
    this.time = time;
    this.nextNanos = time.monotonicNanos();
  }

  private static double usedAfterCollection() {
    long bytes = 0;
    for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
      MemoryUsage left = pool.getType() == MemoryType.HEAP ? pool.getCollectionUsage() : null;
      bytes += left == null ? 0 : left.getUsed();
    }
    return (double) bytes / Runtime.getRuntime().maxMemory();
  }

  @Override
  public String roleName() {
    return "memory";
  }

  @Override
  public int doWork() {
    if (time.monotonicNanos() - nextNanos < 0) {
      return 0;
    }
    nextNanos = time.monotonicNanos() + EVERY.toNanos();
    double now = used.getAsDouble();
    if (!isShort && now > SHORT) {
      isShort = true;
      LOG.error("{}", sentence(now));
    } else if (isShort && now < ENOUGH) {
      isShort = false;
      LOG.info("heap usage is back to normal");
    }
    return 0;
  }

  /** Returns the part of the heap that the last collection left, from 0 to 1. */
  double used() {
    return used.getAsDouble();
  }

  /** What {@code /readyz} says of it, in whole lines; nothing when there is enough. */
  public String standing() {
    return isShort ? "memory: " + sentence(used()) + "\n" : "";
  }

  private static String sentence(double used) {
    return String.format(
        Locale.ROOT,
        "%.0f %% of the heap (%d MiB) is in use after garbage collection. This controller"
            + " exits if the heap fills up. Raise -Xmx in BATON_JAVA_OPTS and restart it",
        100 * used,
        Runtime.getRuntime().maxMemory() >> 20);
  }
}
