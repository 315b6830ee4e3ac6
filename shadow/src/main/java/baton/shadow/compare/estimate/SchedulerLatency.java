package baton.shadow.compare.estimate;

import baton.controller.model.ClusterConfig;
import baton.controller.rules.setting.SchedulerParameters;
import java.time.Duration;

/**
 * How long slurmctld takes to look at its queue again. Baton looks whenever something has changed;
 * who starts earlier by no more than this was not decided otherwise.
 */
public final class SchedulerLatency {

  /** From the end of a job until its nodes are free and its successor runs. */
  private static final int CLEANING_SECONDS = 2;

  private SchedulerLatency() {}

  public static Duration of(ClusterConfig config) {
    long seconds = 0;
    if (config.schedulerType().endsWith("backfill")
        && !SchedulerParameters.BACKFILL_DISABLED.in(config)) {
      seconds = SchedulerParameters.BF_INTERVAL_SECONDS.in(config);
    }
    if (seconds == 0 || SchedulerParameters.DEFER.in(config)) {
      seconds = Math.max(seconds, SchedulerParameters.SCHED_INTERVAL_SECONDS.in(config));
    }
    return Duration.ofSeconds(seconds + CLEANING_SECONDS);
  }
}
