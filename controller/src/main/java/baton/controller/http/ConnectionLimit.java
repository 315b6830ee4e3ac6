package baton.controller.http;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/**
 * How many HTTP connections a port may hold. Anybody can open them, so they must leave most file
 * descriptors to the log, munge and Slurm's clients.
 */
final class ConnectionLimit {
  private static final int MOST = 2048;
  private static final int OPEN_FILES_PER_CONNECTION = 8;

  private ConnectionLimit() {}

  static int ofThisProcess() {
    return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
        ? within(unix.getMaxFileDescriptorCount())
        : MOST;
  }

  /**
   * @param openFiles the process's limit; negative if it has none
   */
  static int within(long openFiles) {
    return openFiles < 0 ? MOST : (int) Math.min(MOST, openFiles / OPEN_FILES_PER_CONNECTION);
  }
}
