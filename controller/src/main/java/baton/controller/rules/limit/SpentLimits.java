package baton.controller.rules.limit;

import baton.controller.model.Accounting;
import baton.controller.model.Association;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.PartitionName;
import baton.controller.model.Qos;
import baton.controller.model.accounting.AssociationId;
import baton.controller.model.accounting.QosId;
import baton.controller.model.accounting.TresAmounts;
import baton.controller.rules.AccountingSettings;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.limit.LimitPrecedence.Kind;
import baton.controller.rules.tres.JobTres;
import baton.controller.rules.tres.TresId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Jobs that run and have used up what limits on minutes leave them: they end as at their time
 * limit. Where a job starts only if its whole time is left, as {@code safe} asks for, none does.
 *
 * <p>What was used by all together is counted for the jobs of one kind at once. Belongs to one
 * state; not for sharing.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/acct_policy.c.
 */
public final class SpentLimits {
  private static final long SECONDS_A_MINUTE = 60;

  /** No job runs for so long. */
  private static final long MOST_MINUTES = 1L << 32;

  private final LimitLedger books;
  private final Accounting accounting;
  private final Map<Group, Terms> terms = new HashMap<>();

  /** Jobs that are held against the same limits. */
  private record Group(PartitionName partition, QosId qos, AssociationId association) {
    static Group of(Job job) {
      return new Group(job.partition(), job.qosId(), job.associationId());
    }
  }

  /** So many minutes of a resource, for each job. */
  private record OfJob(long tres, long minutes) {}

  /** What limits mean for a group. */
  private static final class Terms {
    /** Whether no job may go on, whatever it has. */
    private boolean isOver;

    /** Resources of which nobody may go on to have any. */
    private final List<Long> spent = new ArrayList<>();

    private final List<OfJob> ofJob = new ArrayList<>();
  }

  private SpentLimits(LimitLedger books) {
    this.books = books;
    this.accounting = books.state().accounting();
  }

  /** Empty where no job can end so. */
  public static Optional<SpentLimits> of(ClusterState state, Instant now) {
    boolean on =
        AccountingSettings.enforcesLimits(state.config())
            && !AccountingSettings.enforcesSafely(state.config());
    return on && hasLimits(state.accounting())
        ? Optional.of(new SpentLimits(LimitLedger.of(state, now)))
        : Optional.empty();
  }

  private static boolean hasLimits(Accounting accounting) {
    for (Qos one : accounting.qos().values()) {
      if (isSet(one.groupTresMinutes())
          || isSet(one.maxTresMinutesPerJob())
          || QosOrder.isSet(one.groupWallMinutes())) {
        return true;
      }
    }
    for (Association one : accounting.associations().values()) {
      if (isSet(one.groupTresMinutes())
          || isSet(one.maxTresMinutesPerJob())
          || QosOrder.isSet(one.groupWallMinutes())) {
        return true;
      }
    }
    return false;
  }

  private static boolean isSet(TresAmounts limits) {
    return limits != null && !limits.isEmpty();
  }

  /** True if a job runs and has used up what it had. */
  public boolean areSpent(Job job, Instant now) {
    return applyTo(job) && (areSpentByAll(job) || !ownEnd(job).isAfter(now));
  }

  /** A timeout would cost a preempted job its grace time and its requeue. */
  static boolean applyTo(Job job) {
    return JobLifecycle.isRunning(job) && job.preemptTime() == null;
  }

  /** True if what it had together with others is used up. */
  boolean areSpentByAll(Job job) {
    Terms its = terms(job);
    return its.isOver || (!its.spent.isEmpty() && hasAny(job, its.spent));
  }

  private boolean hasAny(Job job, List<Long> tres) {
    Amounts held = held(job);
    return tres.stream().anyMatch(id -> held.of(id) > 0);
  }

  /** When a running job will have used up what each job has; Instant.MAX for never. */
  Instant ownEnd(Job job) {
    Terms its = terms(job);
    if (its.ofJob.isEmpty()) {
      return Instant.MAX;
    }
    Amounts held = held(job);
    long minutes = MOST_MINUTES;
    for (OfJob limit : its.ofJob) {
      long amount = held.of(limit.tres());
      if (amount > 0) {
        // less than a minute is none
        minutes = Math.min(minutes, Math.max(1, -Math.floorDiv(-limit.minutes(), amount)));
      }
    }
    Instant since = job.suspendTime() == null ? job.startTime() : job.suspendTime();
    return minutes == MOST_MINUTES
        ? Instant.MAX
        : since.plusSeconds(minutes * SECONDS_A_MINUTE - job.beforeSuspendSeconds());
  }

  private Amounts held(Job job) {
    return Amounts.of(JobTres.held(books.state(), job));
  }

  private Terms terms(Job job) {
    return terms.computeIfAbsent(Group.of(job), this::found);
  }

  private Terms found(Group group) {
    Terms found = new Terms();
    LimitPrecedence before = new LimitPrecedence();
    for (Qos one : books.qos(group.partition(), group.qos())) {
      before.forEach(
          Kind.GROUP_MINUTES,
          one.groupTresMinutes(),
          (id, limit) -> add(found.spent, id, books.past().minutes(one, id) >= limit));
      found.isOver |= isOver(one.groupWallMinutes(), () -> books.past().wallMinutes(one), before);
      before.forEach(
          Kind.JOB_MINUTES,
          one.maxTresMinutesPerJob(),
          (id, limit) -> found.ofJob.add(new OfJob(id, limit)));
      before.add(Kind.GROUP_MINUTES, one.groupTresMinutes());
      before.add(Kind.JOB_MINUTES, one.maxTresMinutesPerJob());
      if (QosOrder.isSet(one.groupWallMinutes())) {
        before.add(Kind.GROUP_WALL);
      }
    }
    Association own = accounting.associations().get(group.association()).orElse(null);
    for (Association one = own; one != null; one = accounting.above(one)) {
      boolean isRoot = !one.equals(own) && accounting.above(one) == null;
      if (!isRoot) {
        add(found, one, before);
      }
    }
    return found;
  }

  private void add(Terms found, Association one, LimitPrecedence before) {
    before.forEach(
        Kind.GROUP_MINUTES,
        one.groupTresMinutes(),
        (id, limit) -> add(found.spent, id, books.past().minutes(one, id) >= limit));
    found.isOver |= isOver(one.groupWallMinutes(), () -> books.past().wallMinutes(one), before);
    before.forEach(
        Kind.JOB_MINUTES,
        one.maxTresMinutesPerJob(),
        (id, limit) -> {
          // nodes count for a QOS alone
          if (id != TresId.NODE) {
            found.ofJob.add(new OfJob(id, limit));
          }
        });
  }

  private static void add(List<Long> spent, long id, boolean isSpent) {
    if (isSpent) {
      spent.add(id);
    }
  }

  private static boolean isOver(long limit, LongSupplier past, LimitPrecedence before) {
    return QosOrder.isSet(limit) && !before.has(Kind.GROUP_WALL) && past.getAsLong() >= limit;
  }
}
