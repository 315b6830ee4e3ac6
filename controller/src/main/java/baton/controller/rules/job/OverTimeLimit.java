package baton.controller.rules.job;

import baton.controller.model.ClusterConfig;
import baton.controller.model.Partition;
import baton.protocol.type.NoVal;

/**
 * How long a job may go on after its time limit: its partition's OverTimeLimit, or the cluster's.
 */
public final class OverTimeLimit {
  private static final long YEAR_SECONDS = 365L * 24 * 60 * 60;

  private OverTimeLimit() {}

  /**
   * In seconds; a year for UNLIMITED.
   *
   * @param partition null if it is gone
   */
  public static long seconds(ClusterConfig config, Partition partition) {
    int minutes =
        partition != null && partition.overTimeLimitMinutes() != NoVal.NO_VAL16
            ? partition.overTimeLimitMinutes()
            : config.overTimeLimitMinutes();
    return minutes == NoVal.INFINITE16 ? YEAR_SECONDS : minutes * 60L;
  }
}
