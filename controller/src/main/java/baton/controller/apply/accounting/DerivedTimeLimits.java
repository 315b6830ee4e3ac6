package baton.controller.apply.accounting;

import baton.controller.apply.change.AccountingRule;
import baton.controller.apply.change.Change;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.Partition;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.limit.WallLimits;
import baton.protocol.type.Behaviour;
import baton.protocol.type.NoVal;
import java.util.List;
import java.util.Objects;

/**
 * The time limits of jobs that asked for none. They come from limits of a QOS or an association,
 * and must follow those: a job that kept a higher one would wait for good.
 */
public final class DerivedTimeLimits {
  private DerivedTimeLimits() {}

  /**
   * Adjusts the limits of waiting jobs if a partition has another QOS now.
   *
   * @param before partitions as they were until this command
   */
  public static void partitionsChanged(Change change, List<Partition> before) {
    if (change.follows(AccountingRule.DERIVED_LIMITS_STAY_CURRENT)
        && before.stream().anyMatch(was -> hasAnotherQos(change, was))) {
      adjust(change);
    }
  }

  private static boolean hasAnotherQos(Change change, Partition was) {
    Partition now = change.partition(was.name());
    return now != null && !Objects.equals(now.qos(), was.qos());
  }

  /** Gives a job that has moved the limit that holds there. Older releases never raise it. */
  public static void moved(Change change, Job.Builder next) {
    Job job = next.build();
    if (change.follows(AccountingRule.DERIVED_LIMITS_STAY_CURRENT) && job.timeLimitFollows()) {
      long minutes = WallLimits.left(change.state(), job, change.now());
      if (minutes < job.timeLimitMinutes()
          || Behaviour.MOVED_JOBS_HAVE_NEW_TIME_LIMITS.in(EmulatedRelease.of(change.config()))) {
        set(next, minutes);
      }
    }
    WallLimits.give(change.state(), next, change.now());
  }

  /** Works the limit of a requeued job out anew. */
  public static void requeued(Change change, Job.Builder next) {
    if (change.follows(AccountingRule.DERIVED_LIMITS_STAY_CURRENT)
        && next.build().timeLimitFollows()) {
      set(next, NoVal.NO_VAL);
    }
    WallLimits.give(change.state(), next, change.now());
  }

  /** Waiting jobs that asked for no time get what is left to them now. */
  static void adjust(Change change) {
    change.each(
        "adjusting the time limit of job",
        List.copyOf(change.jobs().values()),
        Job::id,
        job -> {
          if (JobLifecycle.isPending(job) && (job.timeLimitFollows() || isOpen(change, job))) {
            adjust(change, job);
          }
        });
  }

  /** A job that may run as long as its partition lets it, which no limit kept it from until now. */
  private static boolean isOpen(Change change, Job job) {
    Partition partition = change.partition(job.partition());
    return change.follows(AccountingRule.OPEN_JOBS_FOLLOW_LIMITS)
        && job.timeLimitMinutes() == NoVal.NO_VAL
        && partition != null
        && partition.defaultTimeMinutes() == NoVal.NO_VAL;
  }

  private static void adjust(Change change, Job job) {
    long minutes =
        change.follows(AccountingRule.OPEN_JOBS_FOLLOW_LIMITS)
            ? WallLimits.renewed(change.state(), job, change.now())
            : WallLimits.tightest(
                change.state(), job.request(), job.partition(), job.associationId(), job.qosId());
    if (minutes != job.timeLimitMinutes()) {
      change.put(set(job.toBuilder(), minutes).timeLimitFollows(true));
    }
  }

  private static Job.Builder set(Job.Builder job, long minutes) {
    JobRequest request = job.build().request().toBuilder().timeLimitMinutes(minutes).build();
    return job.request(request).timeLimitMinutes(minutes);
  }
}
