package baton.controller.apply.job;

import baton.controller.apply.array.ArraySplit;
import baton.controller.apply.change.AccountingRule;
import baton.controller.apply.change.ArrayRule;
import baton.controller.apply.change.Change;
import baton.controller.apply.change.JobRule;
import baton.controller.model.Job;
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
  private static final String TASK = "updating the accrue time of job";

  /**
   * New records that one command may get for tasks that age. Each costs time in apply and repeats
   * the array's texts in snapshots, and the limits on a submission assume no more than this. The
   * periodic pass allows each array as many, or one large array would keep all others from ageing.
   */
  private static final int MOST_NEW_RECORDS = 1000;

  private AgeAccrual() {}

  /**
   * After each command: a job that would age from now on waits for its turn if there are enough.
   */
  public static void update(Change change) {
    if (!areLimited(change)) {
      return;
    }
    AccrueLimits limits = new AccrueLimits(change::state);
    Stream<Job> beginners =
        change.changedJobs().stream()
            .filter(id -> ages(change.job(id)) && !ages(change.jobBefore(id)))
            .map(change::job);
    if (change.follows(JobRule.ACCRUAL_FOLLOWS_LIMITS)) {
      // All of them are counted at first, so the youngest must be the first to give way.
      beginners = beginners.sorted(Comparator.comparing(JobArrays::place).reversed());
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
            && change.follows(JobRule.ACCRUAL_FOLLOWS_LIMITS);
    long count = JobArrays.jobCount(job);
    // A large array that has room for all its tasks ages as one record.
    boolean agesByTask =
        !isDeferred
            && JobArrays.isUnsplit(job)
            && (room < 0 || count <= spareRecords)
            && change.follows(ArrayRule.ARRAYS_ACCRUE_BY_TASK);
    if (room < 0 || isDeferred || agesByTask) {
      change.put(job.toBuilder().accrueTime(null));
      limits.add(job, -count);
    }
    // The room is what remains with all of the array's tasks counted.
    long tasks = Math.min(count + Math.min(0, room), spareRecords);
    if (agesByTask && tasks > 0) {
      splitOff(change, limits, change.job(job.id()), tasks);
    }
  }

  /** The accrue time that outlasts a new begin time or dependency, or else {@code otherwise}. */
  public static Instant keptOr(Change change, Job job, Instant otherwise) {
    boolean isKept =
        job.accrueTime() != null
            && !job.accrueTime().isAfter(change.now())
            && !AccountingSettings.enforcesLimits(change.config())
            && change.follows(JobRule.ACCRUAL_FOLLOWS_LIMITS);
    return isKept ? job.accrueTime() : otherwise;
  }

  /**
   * The accrue time after a new begin time. A job that may still start keeps its turn, because its
   * reason may not change, and it would then not age until the next PriorityCalcPeriod.
   */
  public static Instant afterNewBegin(Change change, Job job, Instant begin) {
    boolean goesOn =
        ages(job)
            && !job.accrueTime().isAfter(change.now())
            && !begin.isAfter(change.now())
            && change.follows(JobRule.ACCRUAL_FOLLOWS_LIMITS)
            && new AccrueLimits(change::state).room(job) >= 0;
    return goesOn ? change.now() : null;
  }

  /** A moved job waits for its turn again. It could otherwise gain age where no limit applies. */
  public static void resetIfMoved(Change change, Job before, Job.Builder next) {
    if (!ages(before) || !areLimited(change) || !change.follows(JobRule.ACCRUAL_FOLLOWS_LIMITS)) {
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
  private static boolean areLimited(Change change) {
    return change.follows(AccountingRule.SLURMDBD_IS_TOLD)
        && AccountingSettings.enforcesLimits(change.config())
        && !(PriorityPlugin.isMultifactor(change.config())
            && Multifactor.accruesAlways(change.config()));
  }

  /** Jobs that waited for their turn, the oldest first. */
  static void timePassed(Change change) {
    if (!areLimited(change)) {
      return;
    }
    AccrueLimits limits = new AccrueLimits(change::state);
    change.each(
        TASK, List.copyOf(change.jobs().values()), Job::id, job -> timePassed(change, limits, job));
  }

  private static void timePassed(Change change, AccrueLimits limits, Job job) {
    boolean waits =
        JobLifecycle.isPending(job)
            && job.accrueTime() == null
            && job.priority() != 0
            && job.eligibleTime() != null
            && !job.eligibleTime().isAfter(change.now());
    long room = waits ? limits.room(job) : 0;
    if (room >= JobArrays.jobCount(job)) {
      change.put(job.toBuilder().accrueTime(change.now()));
      limits.add(job, JobArrays.jobCount(job));
    } else if (room > 0) {
      boolean isBounded = change.follows(ArrayRule.ARRAYS_ACCRUE_BY_TASK);
      splitOff(change, limits, job, isBounded ? Math.min(room, MOST_NEW_RECORDS) : room);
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
