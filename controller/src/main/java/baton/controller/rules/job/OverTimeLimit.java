package baton.controller.rules.job;

import baton.controller.model.ClusterConfig;
import baton.controller.model.Job;
import baton.controller.model.Partition;
import baton.protocol.type.NoVal;
import java.time.Instant;

/**
 * How long a job may go on after its time limit: its partition's OverTimeLimit, or the cluster's.
 */
public final class OverTimeLimit {
  private static final long YEAR_SECONDS = 365L * 24 * 60 * 60;

  private OverTimeLimit() {}

  /**
   * True if a running job has used up its time limit, and this time too.
   *
   * @param partition null if it is gone
   */
  public static boolean hasPassed(ClusterConfig config, Partition partition, Job job, Instant now) {
    return JobLifecycle.isRunning(job)
        && job.timeLimitMinutes() != NoVal.INFINITE
        && job.endTime() != null
        && !job.endTime().plusSeconds(seconds(config, partition)).isAfter(now);
  }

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
