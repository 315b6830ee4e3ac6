package baton.controller.apply.accrue;

import baton.controller.apply.array.ArraySplit;
import baton.controller.apply.change.AccountingRule;
import baton.controller.apply.change.ArrayRule;
import baton.controller.apply.change.Change;
import baton.controller.apply.change.PriorityRule;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobSubsets;
import baton.controller.rules.AccountingSettings;
import baton.controller.rules.PriorityPlugin;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.limit.AccrueLimits;
import baton.controller.rules.priority.Multifactor;
import java.time.Instant;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Which waiting jobs become more urgent with age, where limits let only some. */
public final class AgeAccrual {
  static final String TASK = "updating the accrue time of job";

  /**
   * New records that one command may get for tasks that age. Each costs time in apply and repeats
   * the array's texts in snapshots, and the limits on a submission assume no more than this. {@link
   * AccrueTurns} may make as many before the follow-up.
   */
  static final int MOST_NEW_RECORDS = 1000;

  private AgeAccrual() {}

  /**
   * After each command: a job that would age from now on waits for its turn if there are enough.
   */
  public static void update(Change change) {
    if (!areLimited(change.state())) {
      return;
    }
    AccrueLimits limits = new AccrueLimits(change::state);
    Stream<Job> beginners =
        change.changedJobs().stream()
            .filter(id -> ages(change.job(id)) && !ages(change.jobBefore(id)))
            .map(change::job);
    if (change.follows(PriorityRule.ACCRUAL_FOLLOWS_LIMITS)) {
      // All of them are counted at first, so the youngest must be the first to give way.
      beginners = beginners.sorted(Comparator.comparing(JobSubsets::place).reversed());
    }
    int mostRecords = change.jobs().size() + MOST_NEW_RECORDS;
    change.each(
        TASK,
        beginners.toList(),
        Job::id,
        job -> update(change, limits, job, mostRecords - change.jobs().size()));
  }

  private static void update(Change change, AccrueLimits limits, Job job, int spareRecords) {
    long room = limits.room(job);
    if (room == Long.MAX_VALUE) {
      return;
    }
    // A deferred job would take the place of one that can start.
    Instant begin = job.request().beginTime();
    boolean isDeferred =
        begin != null
            && begin.isAfter(change.now())
            && change.follows(PriorityRule.ACCRUAL_FOLLOWS_LIMITS);
    long count = JobArrays.jobCount(job);
    // A large array that has room for all its tasks ages as one record.
    boolean agesByTask =
        !isDeferred
            && JobArrays.isUnsplit(job)
            && (room < 0 || count <= spareRecords)
            && change.follows(ArrayRule.ARRAYS_ACCRUE_BY_TASK);
    long ageing = count;
    if (room < 0 || isDeferred || agesByTask) {
      ageing = 0;
      change.put(job.toBuilder().accrueTime(null));
      limits.add(job, -count);
    }
    // The room is what remains with all of the array's tasks counted.
    long tasks = Math.min(count + Math.min(0, room), spareRecords);
    if (agesByTask && tasks > 0) {
      splitOff(change, limits, change.job(job.id()), tasks);
      ageing = tasks;
    }
    if (change.follows(PriorityRule.ACCRUAL_FOLLOWS_LIMITS)) {
      // The jobs that follow are older. This one may have passed another limit than theirs.
      limits.ignore(job, ageing);
    }
  }

  /** A job that was deferred before it had a limit would take the place of one that can start. */
  public static void limitsChanged(Change change) {
    if (!change.follows(PriorityRule.ACCRUAL_FOLLOWS_LIMITS) || !areLimited(change.state())) {
      return;
    }
    AccrueLimits limits = new AccrueLimits(change::state);
    change.each(
        TASK,
        change.state().index().subsets().pending().values(),
        Job::id,
        job -> {
          if (ages(job)
              && job.accrueTime().isAfter(change.now())
              && limits.room(job) != Long.MAX_VALUE) {
            change.put(job.toBuilder().accrueTime(null));
          }
        });
  }

  /** When limits are no longer enforced, the jobs that waited age from their eligible times. */
  public static void reconfigured(Change change) {
    if (!areLimited(change.before())) {
      limitsChanged(change);
    }
    if (change.follows(PriorityRule.FREE_ACCRUE_ROOM_IS_REUSED)
        && AccountingSettings.enforcesLimits(change.before().config())
        && !AccountingSettings.enforcesLimits(change.config())) {
      change.each(
          TASK,
          change.state().index().subsets().unaged().values(),
          Job::id,
          job -> change.put(job.toBuilder().accrueTime(job.eligibleTime())));
    }
  }

  /** The accrue time that outlasts a new begin time or dependency, or else {@code otherwise}. */
  public static Instant keptOr(Change change, Job job, Instant otherwise) {
    boolean isKept =
        job.accrueTime() != null
            && !job.accrueTime().isAfter(change.now())
            && !AccountingSettings.enforcesLimits(change.config())
            && change.follows(PriorityRule.ACCRUAL_FOLLOWS_LIMITS);
    return isKept ? job.accrueTime() : otherwise;
  }

  /** The accrue time after a new begin time. A job that may still start keeps its turn. */
  public static Instant afterNewBegin(Change change, Job job, Instant begin) {
    boolean goesOn =
        ages(job)
            && !job.accrueTime().isAfter(change.now())
            && !begin.isAfter(change.now())
            && change.follows(PriorityRule.ACCRUAL_FOLLOWS_LIMITS)
            && new AccrueLimits(change::state).room(job) >= 0;
    return goesOn ? change.now() : null;
  }

  /** A moved job waits for its turn again. It could otherwise gain age where no limit applies. */
  public static void resetIfMoved(Change change, Job before, Job.Builder next) {
    if (!ages(before)
        || !areLimited(change.state())
        || !change.follows(PriorityRule.ACCRUAL_FOLLOWS_LIMITS)) {
      return;
    }
    Job job = next.build();
    boolean isMoved =
        !job.associationId().equals(before.associationId())
            || !job.qosId().equals(before.qosId())
            || !job.request().partitions().equals(before.request().partitions());
    if (isMoved && new AccrueLimits(change::state).room(job) != Long.MAX_VALUE) {
      next.accrueTime(null);
    }
  }

  private static boolean ages(Job job) {
    return job != null && JobLifecycle.isPending(job) && job.accrueTime() != null;
  }

  /** Under PriorityFlags=ACCRUE_ALWAYS these limits do not count. */
  static boolean areLimited(ClusterState state) {
    ClusterConfig config = state.config();
    return AccountingRule.SLURMDBD_IS_TOLD.holdsIn(state)
        && AccountingSettings.enforcesLimits(config)
        && !(PriorityPlugin.isMultifactor(config) && Multifactor.accruesAlways(config));
  }

  /** Before {@link AccrueTurns}, jobs got their turn every PriorityCalcPeriod, by id. */
  public static void periodPassed(Change change) {
    if (change.follows(PriorityRule.FREE_ACCRUE_ROOM_IS_REUSED) || !areLimited(change.state())) {
      return;
    }
    AccrueLimits limits = new AccrueLimits(change::state);
    change.each(
        TASK,
        List.copyOf(change.jobs().values()),
        Job::id,
        job -> {
          if (lacksAge(job, change.now())) {
            giveRoom(change, limits, job, Integer.MAX_VALUE);
          }
        });
  }

  static boolean lacksAge(Job job, Instant now) {
    return JobSubsets.isUnaged(job) && !job.eligibleTime().isAfter(now);
  }

  /** Lets a job age if it has room, or else as many tasks as have room and a spare record. */
  static void giveRoom(Change change, AccrueLimits limits, Job job, int spareRecords) {
    long room = limits.room(job);
    if (room >= JobArrays.jobCount(job)) {
      change.put(job.toBuilder().accrueTime(change.now()));
      limits.add(job, JobArrays.jobCount(job));
    } else if (room > 0 && spareRecords > 0) {
      splitOff(change, limits, job, Math.min(room, spareRecords));
    }
  }

  /** As many tasks of an array as there is room for get a record of their own. */
  private static void splitOff(Change change, AccrueLimits limits, Job job, long count) {
    ArraySplit split = new ArraySplit(change, job);
    BitSet tasks = job.arrayPendingTasks().toBitSet();
    int task = tasks.nextSetBit(0);
    for (long i = 0; i < count; i++) {
      change.put(split.take(task).toBuilder().accrueTime(change.now()));
      task = tasks.nextSetBit(task + 1);
    }
    split.finish();
    limits.add(job, count);
  }
}
