package baton.controller.rpc.job;

import baton.controller.apply.change.Reply;
import baton.controller.clock.TimeSource;
import baton.controller.model.ClusterConfig;
import baton.controller.rpc.handler.Gate;
import baton.controller.rpc.handler.Replies;
import baton.controller.rules.setting.SchedulerParameters;
import baton.controller.rules.setting.Settings;
import baton.protocol.error.SlurmError;
import baton.protocol.message.JobDescription;
import baton.protocol.message.JobDescriptionList;
import baton.protocol.net.server.Answer;
import baton.protocol.net.server.Request;
import baton.protocol.type.Uid;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * job_submit/throttle: each user may submit jobs_per_user_per_hour jobs at once, and regains a
 * tenth of that every six minutes. Refused jobs and {@code --test-only} count too. Thread-safe.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/plugins/job_submit/throttle.
 */
public final class SubmitThrottleGate implements Gate {
  private static final int MAX_USERS = 65_536;
  private static final int PERIODS_PER_HOUR = 10;
  private static final long PERIOD_NANOS = TimeUnit.HOURS.toNanos(1) / PERIODS_PER_HOUR;

  private final Supplier<ClusterConfig> configuration;
  private final TimeSource time;
  private final Gate first;

  /** The least recently used comes first. Guarded by this. */
  private final Map<Uid, Usage> usage = new LinkedHashMap<>(16, 0.75f, true);

  /** Counts tenths of jobs, so that a limit below ten refills too. */
  private record Usage(long tenths, long refillNanos) {}

  /**
   * @param first is passed before, so that a request does not count if its client must retry it
   */
  public SubmitThrottleGate(Supplier<ClusterConfig> configuration, TimeSource time, Gate first) {
    this.configuration = configuration;
    this.time = time;
    this.first = first;
  }

  @Override
  public CompletionStage<Answer> pass(Request request, Supplier<CompletionStage<Answer>> handle) {
    return first.pass(request, () -> admit(request, handle));
  }

  private CompletionStage<Answer> admit(Request request, Supplier<CompletionStage<Answer>> handle) {
    ClusterConfig config = configuration.get();
    long limit =
        Settings.THROTTLES_SUBMISSIONS.in(config)
            ? SchedulerParameters.JOBS_PER_USER_PER_HOUR.in(config)
            : 0;
    List<JobDescription> jobs = limit == 0 ? List.of() : jobsOf(request);
    for (int i = 0; i < jobs.size(); i++) {
      if (!count(owner(config, request, jobs.get(i)), limit)) {
        String component = request.body() instanceof JobDescriptionList ? i + ": " : "";
        return Replies.refusedNow(
            new Reply.Rejected(
                SlurmError.ESLURM_ACCOUNTING_POLICY, component + "Reached jobs per hour limit"));
      }
    }
    return handle.get();
  }

  private static List<JobDescription> jobsOf(Request request) {
    return switch (request.type()) {
      case REQUEST_SUBMIT_BATCH_JOB, REQUEST_RESOURCE_ALLOCATION, REQUEST_JOB_WILL_RUN ->
          List.of((JobDescription) request.body());
      case REQUEST_SUBMIT_BATCH_HET_JOB, REQUEST_HET_JOB_ALLOCATION ->
          ((JobDescriptionList) request.body()).jobs();
      default -> List.of();
    };
  }

  /** A false owner is refused only later, and must not use up that user's jobs. */
  private static Uid owner(ClusterConfig config, Request request, JobDescription job) {
    Uid caller = request.caller().uid();
    boolean trusted = caller.equals(Uid.ROOT) || caller.equals(config.slurmUserUid());
    return trusted ? DescriptionCheck.owned(request, job).userId() : caller;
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
