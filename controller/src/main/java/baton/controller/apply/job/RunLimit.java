package baton.controller.apply.job;

import baton.controller.apply.change.AccountingRule;
import baton.controller.apply.change.Change;
import baton.controller.apply.change.JobRule;
import baton.controller.model.Allocation;
import baton.controller.model.Job;
import baton.controller.model.Partition;
import baton.controller.rules.limit.MinuteLimits;
import baton.controller.rules.partition.JobsPartition;
import baton.controller.rules.tres.JobTres;
import baton.protocol.type.NoVal;
import java.time.Duration;
import java.time.Instant;

/** For how long a job that starts may run. */
final class RunLimit {
  private static final long YEAR_SECONDS = 365L * 24 * 60 * 60;

  private RunLimit() {}

  /** The limit that a started job gets; a deadline cuts it short. */
  static long minutes(Change change, Job job, Partition partition, Allocation allocation) {
    Partition own = JobsPartition.of(change.state(), job, partition);
    long asked =
        change.follows(JobRule.TIME_LIMITS_SHRINK_TO_THE_PARTITION)
            ? JobsPartition.timeLimitMinutes(job, own)
            : job.timeLimitMinutes();
    long minutes = limitMinutes(asked, own);
    Instant deadline = job.request().deadline();
    if (deadline == null) {
      return change.follows(AccountingRule.OPEN_JOBS_FOLLOW_LIMITS)
          ? MinuteLimits.atStart(
              change.state(),
              job,
              partition.name(),
              minutes,
              () -> JobTres.judged(change.state(), job, own, allocation),
              change.now())
          : minutes;
    }
    long left = Duration.between(change.now(), deadline).toMinutes();
    return left > 0 ? Math.min(minutes, left) : minutes;
  }

  /** Its own limit, else the partition's default, else its maximum. */
  private static long limitMinutes(long asked, Partition partition) {
    if (asked != NoVal.NO_VAL && asked <= partition.maxTimeMinutes()) {
      return asked;
    }
    return partition.defaultTimeMinutes() != NoVal.NO_VAL
        ? partition.defaultTimeMinutes()
        : partition.maxTimeMinutes();
  }

  /**
   * When a job ends that starts then, at the latest; without a limit a year later, as Slurm has it.
   */
  static Instant endAfter(Instant start, long minutes) {
    return start.plusSeconds(minutes == NoVal.INFINITE ? YEAR_SECONDS : minutes * 60);
  }
}
