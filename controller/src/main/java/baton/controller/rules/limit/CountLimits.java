package baton.controller.rules.limit;

import baton.controller.model.Accounting;
import baton.controller.model.Association;
import baton.controller.model.Format;
import baton.controller.model.JobReason;
import baton.controller.model.Qos;
import baton.controller.rules.limit.LimitPrecedence.Kind;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;

/** One job against limits on how many may run, and for how long; whatever it asks for. */
final class CountLimits {
  /** All that this class answers. */
  static final Set<JobReason> REASONS =
      Set.of(
          JobReason.QOS_GRP_JOB,
          JobReason.QOS_MAX_JOB_PER_ACCT,
          JobReason.QOS_MAX_JOB_PER_USER,
          JobReason.ASSOC_GRP_JOB,
          JobReason.ASSOC_MAX_JOBS,
          JobReason.QOS_GRP_WALL,
          JobReason.QOS_MAX_WALL_PER_JOB,
          JobReason.ASSOC_GRP_WALL,
          JobReason.ASSOC_MAX_WALL_PER_JOB);

  private final LimitLedger books;
  private final Accounting accounting;
  private final LimitedJob limited;
  private final LimitPrecedence before;

  /** Null unless all limits that are met are wanted. */
  private LimitNotes notes;

  CountLimits(LimitLedger books, LimitedJob limited) {
    this.books = books;
    this.accounting = books.state().accounting();
    this.limited = limited;
    this.before = LimitPrecedence.of(limited.job());
  }

  /** Notes every limit that keeps it from starting. */
  void noteAll(LimitNotes all) {
    notes = all;
    jobs();
    walls();
  }

  /** True if the search ends at this limit, which is met. Otherwise it is noted. */
  private boolean endsAt(Qos one, Kind kind, JobReason reason, long limit) {
    return notes == null || note(notes.at(one), kind, reason, limit);
  }

  private boolean endsAt(Association one, Kind kind, JobReason reason, long limit) {
    return notes == null || note(notes.at(one), kind, reason, limit);
  }

  private boolean note(LimitNotes level, Kind kind, JobReason reason, long limit) {
    boolean isTime = kind == Kind.WALL || kind == Kind.GROUP_WALL;
    level.add(kind, reason, ExceededLimit.NO_TRES, limit, isTime ? limited.minutes() : 1);
    return false;
  }

  /** The limit on running jobs that is met; null for none. */
  JobReason jobs() {
    LimitUse use = books.use();
    return jobs(
        one -> use.of(one).jobs(),
        one -> use.of(one, limited.account()).jobs(),
        one -> use.of(one, limited.job().request().userId()).jobs(),
        one -> use.of(one).jobs());
  }

  /** The same outside a plan, without reading the running jobs. */
  JobReason jobs(CountedJobs running) {
    return jobs(
        running::of,
        one -> running.of(one, limited.account()),
        one -> running.of(one, limited.job().request().userId()),
        one -> limited.isOwn(one) ? running.of(one.id()) : running.below(one.id()));
  }

  private JobReason jobs(
      ToLongFunction<Qos> ofAll,
      ToLongFunction<Qos> ofAccount,
      ToLongFunction<Qos> ofUser,
      ToLongFunction<Association> ofAssociation) {
    for (Qos one : limited.qos()) {
      if (isFull(Kind.GROUP_JOBS, one.groupJobs(), () -> ofAll.applyAsLong(one))
          && endsAt(one, Kind.GROUP_JOBS, JobReason.QOS_GRP_JOB, one.groupJobs())) {
        return JobReason.QOS_GRP_JOB;
      }
      if (isFull(Kind.ACCOUNT_JOBS, one.maxJobsPerAccount(), () -> ofAccount.applyAsLong(one))
          && endsAt(
              one, Kind.ACCOUNT_JOBS, JobReason.QOS_MAX_JOB_PER_ACCT, one.maxJobsPerAccount())) {
        return JobReason.QOS_MAX_JOB_PER_ACCT;
      }
      if (isFull(Kind.USER_JOBS, one.maxJobsPerUser(), () -> ofUser.applyAsLong(one))
          && endsAt(one, Kind.USER_JOBS, JobReason.QOS_MAX_JOB_PER_USER, one.maxJobsPerUser())) {
        return JobReason.QOS_MAX_JOB_PER_USER;
      }
    }
    boolean ofQos = before.has(Kind.USER_JOBS) || before.has(Kind.ACCOUNT_JOBS);
    for (Association one = limited.association(); one != null; one = accounting.above(one)) {
      boolean isLimited = QosOrder.isSet(one.groupJobs()) || QosOrder.isSet(one.maxJobs());
      long jobs = isLimited ? ofAssociation.applyAsLong(one) : 0;
      if (!before.has(Kind.GROUP_JOBS)
          && reaches(jobs, one.groupJobs())
          && endsAt(one, Kind.GROUP_JOBS, JobReason.ASSOC_GRP_JOB, one.groupJobs())) {
        return JobReason.ASSOC_GRP_JOB;
      }
      if (limited.isOwn(one)
          && !ofQos
          && reaches(jobs, one.maxJobs())
          && endsAt(one, Kind.USER_JOBS, JobReason.ASSOC_MAX_JOBS, one.maxJobs())) {
        return JobReason.ASSOC_MAX_JOBS;
      }
    }
    return null;
  }

  private static boolean reaches(long jobs, long limit) {
    return QosOrder.isSet(limit) && jobs >= limit;
  }

  /** True if the limit counts here, and is met. */
  private boolean isFull(Kind kind, long limit, LongSupplier count) {
    if (!QosOrder.isSet(limit) || before.has(kind)) {
      return false;
    }
    before.add(kind);
    return count.getAsLong() >= limit;
  }

  /** The limit on how long it may run, or all together may; null for none. */
  JobReason walls() {
    return walls(false);
  }

  /** The same for a submission: what was used decays or is reset, and so refuses no job. */
  JobReason wallsRefused() {
    return walls(books.state().facts().format().atLeast(Format.V5));
  }

  private JobReason walls(boolean alone) {
    for (Qos one : limited.qos()) {
      boolean tooLong = isFull(Kind.WALL, one.maxWallMinutesPerJob(), () -> limited.minutes() - 1);
      // at a submission slurmctld names MaxWall first
      if (!(alone && tooLong)
          && isOver(one.groupWallMinutes(), () -> books.past().wallMinutes(one), alone)
          && endsAt(one, Kind.GROUP_WALL, JobReason.QOS_GRP_WALL, one.groupWallMinutes())) {
        return JobReason.QOS_GRP_WALL;
      }
      if (QosOrder.isSet(one.groupWallMinutes())) {
        before.add(Kind.GROUP_WALL);
      }
      if (tooLong
          && endsAt(one, Kind.WALL, JobReason.QOS_MAX_WALL_PER_JOB, one.maxWallMinutesPerJob())) {
        return JobReason.QOS_MAX_WALL_PER_JOB;
      }
    }
    for (Association one = limited.association(); one != null; one = accounting.above(one)) {
      Association level = one;
      if (isOver(one.groupWallMinutes(), () -> books.past().wallMinutes(level), alone)
          && endsAt(one, Kind.GROUP_WALL, JobReason.ASSOC_GRP_WALL, one.groupWallMinutes())) {
        return JobReason.ASSOC_GRP_WALL;
      }
      if (limited.isOwn(one)
          && isFull(Kind.WALL, one.maxWallMinutesPerJob(), () -> limited.minutes() - 1)
          && endsAt(one, Kind.WALL, JobReason.ASSOC_MAX_WALL_PER_JOB, one.maxWallMinutesPerJob())) {
        return JobReason.ASSOC_MAX_WALL_PER_JOB;
      }
    }
    return null;
  }

  private boolean isOver(long limit, LongSupplier past, boolean alone) {
    if (!QosOrder.isSet(limit) || before.has(Kind.GROUP_WALL)) {
      return false;
    }
    return alone
        ? limited.minutes() > limit
        : past.getAsLong() + (books.isSafe() ? limited.minutes() : 0)
            >= limit + (books.isSafe() ? 1 : 0);
  }
}
