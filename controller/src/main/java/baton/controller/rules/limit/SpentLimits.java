package baton.controller.rules.limit;

import baton.controller.model.Accounting;
import baton.controller.model.Association;
import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.Job;
import baton.controller.model.PartitionName;
import baton.controller.model.Qos;
import baton.controller.model.accounting.AssociationId;
import baton.controller.model.accounting.QosId;
import baton.controller.model.accounting.TresAmounts;
import baton.controller.rules.AccountingSettings;
import baton.controller.rules.accounting.ReusedIds;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.job.LaunchLifecycle;
import baton.controller.rules.limit.LimitPrecedence.Kind;
import baton.controller.rules.tres.JobTres;
import baton.controller.rules.tres.OtherTres;
import baton.controller.rules.tres.TresId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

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
  private record OfJob(LimitOwner owner, long tres, long minutes) {
    /** After how many minutes a job with this amount has used it up. Less than a minute is none. */
    long lastsMinutes(long amount) {
      return Math.max(1, -Math.floorDiv(-minutes, amount));
    }
  }

  /** A resource of which nobody may go on to have any. */
  private record Spent(long tres, String cause) {}

  /** What limits mean for a group. */
  private static final class Terms {
    /** Why no job may go on, whatever it has; null if some may. */
    private String overCause;

    private final List<Spent> spent = new ArrayList<>();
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
    return applyTo(books.state(), job) && (areSpentByAll(job) || !ownEnd(job).isAfter(now));
  }

  /** For the output of a job whose limits {@link #areSpent}: which limit it has used up. */
  public String cause(Job job, Instant now) {
    return sharedCause(job).orElseGet(() -> ownCause(job, now));
  }

  private String ownCause(Job job, Instant now) {
    Amounts held = held(job);
    long minutes = Duration.between(unsuspendedStart(job), now).toMinutes();
    for (OfJob limit : terms(job).ofJob) {
      long amount = held.of(limit.tres());
      if (amount > 0 && limit.lastsMinutes(amount) <= minutes) {
        // slurmctld also reports one more than was used.
        long used = minutes * amount + 1;
        return limit.owner().jobMinutesSpent(name(limit.tres()), limit.minutes(), used);
      }
    }
    throw new IllegalArgumentException("job " + job.id() + " has used up no limit");
  }

  /**
   * A timeout would cost a preempted job its grace time and its requeue. A job whose nodes boot has
   * used nothing yet. If a new database has given its ids to others, the limits are theirs.
   */
  static boolean applyTo(ClusterState state, Job job) {
    return JobLifecycle.isRunning(job)
        && job.preemptTime() == null
        && !(state.facts().format().atLeast(Format.V5)
            && (LaunchLifecycle.awaitsNodes(state, job)
                || ReusedIds.countsForAnother(state.accounting(), job)));
  }

  /** True if what it had together with others is used up. */
  boolean areSpentByAll(Job job) {
    return sharedCause(job).isPresent();
  }

  private Optional<String> sharedCause(Job job) {
    Terms its = terms(job);
    if (its.overCause != null || its.spent.isEmpty()) {
      return Optional.ofNullable(its.overCause);
    }
    Amounts held = held(job);
    return its.spent.stream().filter(one -> held.of(one.tres()) > 0).map(Spent::cause).findFirst();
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
        minutes = Math.min(minutes, limit.lastsMinutes(amount));
      }
    }
    return minutes == MOST_MINUTES
        ? Instant.MAX
        : unsuspendedStart(job).plusSeconds(minutes * SECONDS_A_MINUTE);
  }

  /** When it would have started, had it run without a pause. */
  private Instant unsuspendedStart(Job job) {
    return books.state().facts().format().atLeast(Format.V5)
        ? LaunchLifecycle.unhinderedStart(books.state(), job)
        : LaunchLifecycle.unsuspendedStart(job);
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
      LimitOwner owner = LimitOwner.of(one);
      before.forEach(
          Kind.GROUP_MINUTES,
          one.groupTresMinutes(),
          (id, limit) -> addIfSpent(found, owner, id, limit, books.past().minutes(one, id)));
      if (hasOwnWall(one.groupWallMinutes(), before)) {
        endIfOver(found, owner, one.groupWallMinutes(), books.past().wallMinutes(one));
      }
      before.forEach(
          Kind.JOB_MINUTES,
          one.maxTresMinutesPerJob(),
          (id, limit) -> found.ofJob.add(new OfJob(owner, id, limit)));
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
    LimitOwner owner = LimitOwner.of(one);
    before.forEach(
        Kind.GROUP_MINUTES,
        one.groupTresMinutes(),
        (id, limit) -> addIfSpent(found, owner, id, limit, books.past().minutes(one, id)));
    if (hasOwnWall(one.groupWallMinutes(), before)) {
      endIfOver(found, owner, one.groupWallMinutes(), books.past().wallMinutes(one));
    }
    before.forEach(
        Kind.JOB_MINUTES,
        one.maxTresMinutesPerJob(),
        (id, limit) -> {
          // nodes count for a QOS alone
          if (id != TresId.NODE) {
            found.ofJob.add(new OfJob(owner, id, limit));
          }
        });
  }

  private void addIfSpent(Terms found, LimitOwner owner, long id, long limit, long used) {
    if (used >= limit) {
      found.spent.add(new Spent(id, owner.groupMinutesSpent(name(id), limit, used)));
    }
  }

  private static boolean hasOwnWall(long limit, LimitPrecedence before) {
    return QosOrder.isSet(limit) && !before.has(Kind.GROUP_WALL);
  }

  private static void endIfOver(Terms found, LimitOwner owner, long limit, long used) {
    if (used >= limit && found.overCause == null) {
      found.overCause = owner.groupWallSpent(limit, used);
    }
  }

  private String name(long tres) {
    return accounting.tres().stream()
        .filter(kind -> kind.id() == tres)
        .map(OtherTres::name)
        .findFirst()
        .orElse(Long.toString(tres));
  }
}
