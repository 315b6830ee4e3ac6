package baton.controller.rules.limit;

import baton.controller.model.Accounting;
import baton.controller.model.Association;
import baton.controller.model.ClusterState;
import baton.controller.model.CountedFor;
import baton.controller.model.Format;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.Qos;
import baton.controller.model.accounting.TresAmounts;
import baton.controller.rules.AccountingSettings;
import baton.controller.rules.limit.LimitPrecedence.Kind;
import baton.controller.rules.tres.JobTres;
import baton.protocol.type.NoVal;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The time limit that follows from limits on minutes of resources, for a job that has none: the
 * limit divided by what the job asks for.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/acct_policy.c,
 * src/plugins/sched/backfill/backfill.c.
 */
public final class MinuteLimits {
  private final LimitPrecedence before = new LimitPrecedence();
  private final Amounts asked;
  private long minutes = NoVal.NO_VAL;

  private MinuteLimits(Amounts asked) {
    this.asked = asked;
  }

  /**
   * Minutes for a job that named no time, where limits would refuse it otherwise; NO_VAL where they
   * would not, or where not one minute is allowed.
   */
  public static long given(ClusterState state, JobRequest request, CountedFor whose, Instant now) {
    if (!AccountingSettings.enforcesLimits(state.config())) {
      return NoVal.NO_VAL;
    }
    long least = NoVal.NO_VAL;
    long allowed = 0;
    for (PartitionName name : request.partitions()) {
      Partition partition = state.partitions().get(name).orElse(null);
      allowed = Math.max(allowed, partition == null ? 0 : partition.maxTimeMinutes());
      if (SubmitLimits.areStrict(state, name, whose.qos())) {
        LimitLedger books = LimitLedger.ofNothing(state, now);
        Amounts asked = Amounts.of(JobTres.asked(state, request, firstPartition(state, request)));
        least = Math.min(least, new MinuteLimits(asked).of(books, whose, name));
      }
    }
    // With more than MaxTime it would never start.
    return least == NoVal.NO_VAL || least == 0 || allowed == 0
        ? NoVal.NO_VAL
        : Math.min(least, allowed);
  }

  /** That by which a waiting job is counted. */
  private static Partition firstPartition(ClusterState state, JobRequest request) {
    return state.partitions().get(request.partitions().get(0)).orElse(null);
  }

  /**
   * For how long a job starts that could run for so many minutes in a partition. Where a limit on
   * minutes would keep it from starting at all, that is its --time-min, as backfill starts it. A
   * deadline shortens the time.
   *
   * @param given what it gets, which whole cores or nodes make more than it has asked for
   */
  public static long atStart(
      ClusterState state,
      Job job,
      PartitionName partition,
      long minutes,
      Supplier<JobTres> given,
      Instant now) {
    JobRequest request = job.request();
    boolean countsAnyJob = state.facts().format().atLeast(Format.V5);
    boolean mayShrink = minutes == NoVal.INFINITE || countsAnyJob;
    if (request.deadline() != null) {
      long left = Math.max(1, Duration.between(now, request.deadline()).toMinutes());
      return mayShrink ? Math.min(minutes, left) : minutes;
    }
    long least = request.timeMinMinutes();
    if (least == 0
        || least >= minutes
        || !mayShrink
        || !AccountingSettings.enforcesLimits(state.config())
        || !state.config().schedulerType().endsWith("backfill")) {
      return minutes;
    }
    LimitLedger books = LimitLedger.ofNothing(state, now);
    LimitedJob full = LimitedJob.of(books, job, partition, minutes);
    LimitedJob shortest = LimitedJob.of(books, job, partition, least);
    Predicate<JobTres> isTooLong =
        tres -> {
          Amounts amounts = Amounts.of(tres);
          JobReason inFull = new TresLimits(books, full, amounts, null).met();
          return inFull != null && inFull != new TresLimits(books, shortest, amounts, null).met();
        };
    return isTooLong.test(JobTres.asked(state, job))
            || (countsAnyJob && isTooLong.test(given.get()))
        ? least
        : minutes;
  }

  private long of(LimitLedger books, CountedFor whose, PartitionName partition) {
    for (Qos one : books.qos(partition, whose.qos())) {
      hiding(Kind.JOB_MINUTES, one.maxTresMinutesPerJob());
      hiding(Kind.GROUP_MINUTES, one.groupTresMinutes());
      hiding(Kind.RUN_MINUTES, one.groupTresRunMinutes());
      hiding(Kind.ACCOUNT_RUN, one.maxTresRunMinutesPerAccount());
      hiding(Kind.USER_RUN, one.maxTresRunMinutesPerUser());
    }
    Accounting accounting = books.state().accounting();
    Association own = accounting.associations().get(whose.association()).orElse(null);
    add(Kind.JOB_MINUTES, own == null ? null : own.maxTresMinutesPerJob());
    for (Association one = own; one != null; one = accounting.above(one)) {
      add(Kind.GROUP_MINUTES, one.groupTresMinutes());
      add(Kind.RUN_MINUTES, one.groupTresRunMinutes());
    }
    return minutes;
  }

  private void hiding(Kind kind, TresAmounts limits) {
    add(kind, limits);
    before.add(kind, limits);
  }

  private void add(Kind kind, TresAmounts limits) {
    before.forEach(
        kind,
        limits,
        (id, limit) -> {
          if (asked.of(id) > 0) {
            minutes = Math.min(minutes, limit / asked.of(id));
          }
        });
  }
}
