package baton.controller.rpc.submit;

import baton.controller.clock.TimeSource;
import baton.controller.rules.setting.SchedulerParameters;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Uid;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * job_submit/throttle: each user may submit jobs_per_user_per_hour jobs at once, and regains a
 * tenth of that every six minutes. Refused jobs and {@code --test-only} count too. Thread-safe.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/plugins/job_submit/throttle.
 */
final class Throttle implements JobSubmitPlugin {
  private static final int MAX_USERS = 65_536;
  private static final int PERIODS_PER_HOUR = 10;
  private static final long PERIOD_NANOS = TimeUnit.HOURS.toNanos(1) / PERIODS_PER_HOUR;

  private final TimeSource time;

  /** The least recently used comes first. Guarded by this. */
  private final Map<Uid, Usage> usage = new LinkedHashMap<>(16, 0.75f, true);

  /** Counts tenths of jobs, so that a limit below ten refills too. */
  private record Usage(long tenths, long refillNanos) {}

  Throttle(TimeSource time) {
    this.time = time;
  }

  @Override
  public CompletionStage<Verdict> submit(PluginCall call) {
    long limit = SchedulerParameters.JOBS_PER_USER_PER_HOUR.in(call.state().config());
    return limit == 0 || count(call.job().userId(), limit)
        ? Verdict.accepted(call.job()).now()
        : Verdict.refused(SlurmError.ESLURM_ACCOUNTING_POLICY)
            .withMessage("Reached jobs per hour limit")
            .now();
  }

  private synchronized boolean count(Uid user, long limit) {
    long now = time.monotonicNanos();
    Usage before = usage.getOrDefault(user, new Usage(0, now));
    long periods = (now - before.refillNanos()) / PERIOD_NANOS;
    long tenths = Math.max(0, before.tenths() - periods * limit) + PERIODS_PER_HOUR;
    if (tenths > limit * PERIODS_PER_HOUR) {
      return false;
    }
    usage.put(user, new Usage(tenths, before.refillNanos() + periods * PERIOD_NANOS));
    if (usage.size() > MAX_USERS) {
      usage.remove(usage.keySet().iterator().next());
    }
    return true;
  }
}
