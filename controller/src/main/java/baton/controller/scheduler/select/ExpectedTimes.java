package baton.controller.scheduler.select;

import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.Job;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.Instants;
import baton.controller.rules.gang.Gang;
import baton.controller.rules.setting.SchedulerParameters;
import baton.protocol.type.Behaviour;
import java.time.Duration;
import java.time.Instant;

/** How long a plan expects jobs to run: their limit, or less with time_min_as_soft_limit. */
public final class ExpectedTimes {
  private ExpectedTimes() {}

  /** True if the job is expected to end at its {@code --time-min}. */
  public static boolean hasSoftLimit(ClusterConfig config, Job job) {
    return job.request().timeMinMinutes() != 0
        && SchedulerParameters.TIME_MIN_AS_SOFT_LIMIT.in(config)
        && Behaviour.KNOWS_TIME_MIN_AS_SOFT_LIMIT.in(EmulatedRelease.of(config));
  }

  /**
   * True if backfill may cut the job's time to fit a gap. A job with --deadline has a --time-min of
   * one minute that it did not ask for. Before format 5 the log drops a start's lower limit, so the
   * job would overrun its gap.
   */
  public static boolean mayBeShortened(ClusterState state, Job job) {
    return job.request().timeMinMinutes() != 0
        && job.request().deadline() == null
        && state.facts().format().atLeast(Format.V5)
        && !hasSoftLimit(state.config(), job);
  }

  /**
   * When a started job will have left its nodes; never before a moment from now. One that has
   * passed its soft limit is expected to use half of its remaining time.
   *
   * @param job null if it is gone
   */
  public static Instant end(ClusterConfig config, Job job, Instant now) {
    Instant soon = now.plusSeconds(1);
    Instant hard = job == null ? null : Gang.earliestEnd(job, now);
    if (hard == null || hard.isBefore(soon)) {
      return soon;
    }
    if (!hasSoftLimit(config, job) || job.startTime() == null) {
      return hard;
    }
    Instant soft = job.startTime().plus(Duration.ofMinutes(job.request().timeMinMinutes()));
    if (soft.isBefore(soon)) {
      return now.plusSeconds(Math.max(1, Duration.between(now, hard).toSeconds() / 2));
    }
    return Instants.earlier(soft, hard);
  }
}
