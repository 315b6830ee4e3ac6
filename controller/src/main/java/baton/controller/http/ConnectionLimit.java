package baton.controller.http;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/**
 * How many HTTP connections a port may hold. Anybody can open them, so they must leave most file
 * descriptors to the log, munge and Slurm's clients, and most of the heap to the jobs.
 */
public final class ConnectionLimit {
  private static final int MOST = 2048;
  private static final int OPEN_FILES_PER_CONNECTION = 8;

  /** A request and its small answer or stream may hold 200 KiB, and a controller has two ports. */
  private static final long HEAP_PER_CONNECTION = 1 << 20;

  private ConnectionLimit() {}

  /** How many of a port's connections may be streams. The rest is for health checks and pages. */
  public static int ofStreams() {
    return ofThisProcess() * 3 / 4;
  }

  static int ofThisProcess() {
    long openFiles =
        ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
            ? unix.getMaxFileDescriptorCount()
            : -1;
    return within(openFiles, Runtime.getRuntime().maxMemory());
  }

  /**
   * @param openFiles the process's limit; negative if it has none
   */
  static int within(long openFiles, long heapBytes) {
    int most = (int) Math.min(MOST, heapBytes / HEAP_PER_CONNECTION);
    return openFiles < 0 ? most : (int) Math.min(most, openFiles / OPEN_FILES_PER_CONNECTION);
  }
}
