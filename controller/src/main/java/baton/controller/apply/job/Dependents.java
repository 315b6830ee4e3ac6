package baton.controller.apply.job;

import baton.controller.apply.accrue.AgeAccrual;
import baton.controller.apply.change.ArrayRule;
import baton.controller.apply.change.Change;
import baton.controller.apply.change.DependencyRule;
import baton.controller.apply.change.Transitions;
import baton.controller.apply.notice.MailOfV1;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.StateIndex;
import baton.controller.model.flag.RequestFlag;
import baton.controller.model.job.LongDependency;
import baton.controller.rules.AccountingSettings;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.job.BackedUpRuns;
import baton.controller.rules.job.Dependencies;
import baton.controller.rules.job.Expansion;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.setting.SchedulerParameters;
import baton.controller.rules.setting.Settings;
import baton.protocol.type.Behaviour;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * Jobs that wait for others: when one starts, ends or is forgotten, those that depend on it learn
 * at once what that means, so that a failure is remembered when the other job no longer is.
 */
public final class Dependents {

  private static final String TASK = "checking the dependency of job";

  /** For more stirred jobs, reading a long dependency once costs less than searching it. */
  private static final int FEW = 8;

  /**
   * slurmctld judges a held job's dependency only when it purges old jobs, at most this much later.
   * Until then, the owner can still correct it.
   */
  private static final Duration PURGE_INTERVAL = Duration.ofMinutes(1);

  /** A longer dependency would be indexed and judged again, only for its job to end. */
  private static final int MOST_SPARED_CHARACTERS = 4096;

  private static final Set<JobReason> UNJUDGED_HOLDS =
      Set.of(
          JobReason.HELD_BY_USER,
          JobReason.HELD_BY_ADMIN,
          JobReason.MAX_REQUEUE,
          JobReason.RESERVATION_DELETED);

  private Dependents() {}

  /**
   * What a client's expression comes to, by this cluster's settings.
   *
   * @param self the job that is to depend; null for one that is being submitted
   */
  public static Dependencies.Parsed parse(
      Change change, Job self, Expansion.Place place, String text) {
    if (text == null) {
      return Dependencies.Parsed.NOTHING;
    }
    boolean mayExpand = SchedulerParameters.PERMIT_JOB_EXPANSION.in(change.config());
    Release release = EmulatedRelease.of(change.config());
    Dependencies.Rules rules =
        new Dependencies.Rules(
            mayExpand,
            Behaviour.ENDS_OF_JOBS_MUST_BE_KNOWN.in(release),
            Behaviour.DEPENDENCIES_MAY_MIX.in(release),
            Behaviour.DEPENDENCIES_MAY_TRAIL_OFF.in(release)
                || !change.follows(DependencyRule.TRAILING_TEXT_IS_REFUSED),
            Behaviour.JOBS_EXPAND_ONE.in(release),
            change.follows(DependencyRule.TASK_IDS_NAME_NO_ARRAYS),
            change.follows(DependencyRule.PLAIN_JOBS_HIDE_NO_CIRCLES),
            change.follows(DependencyRule.NUMBERS_MAY_BE_PADDED),
            change.follows(DependencyRule.EXPANSIONS_STAY_IN_THEIR_QOS),
            (int) depth(change));
    return Dependencies.parse(known(change), self, place, text, rules, change.now());
  }

  private static Dependencies.Known known(Change change) {
    return Dependencies.Known.of(change.state());
  }

  private static double depth(Change change) {
    return SchedulerParameters.MAX_DEPEND_DEPTH
        .in(change.config())
        .orElse(Settings.MAX_DEPEND_DEPTH.in(change.config()).doubleValue());
  }

  /** Brings up to date what depends on the jobs that this command changed. */
  public static void update(Change change) {
    for (List<Job> stirred = change.takeStirred();
        !stirred.isEmpty();
        stirred = change.takeStirred()) {
      update(change, stirred);
    }
  }

  /** A bug has kept a job from this before: perhaps it waits, or others wait for it. */
  public static void again(Change change, Job job) {
    update(change, job);
    update(change, List.of(job));
  }

  private static void update(Change change, List<Job> stirred) {
    if (change.follows(DependencyRule.DEPENDENCIES_ARE_NEVER_STALE)) {
      // nobody kept a job's own dependency up to date while it did not wait
      List<JobId> own =
          stirred.stream()
              .filter(job -> StateIndex.openDependency(job) != null && change.job(job.id()) != null)
              .map(Job::id)
              .toList();
      change.eachUntilDone(TASK, own, id -> id, id -> update(change, change.job(id)));
    }
    DependentSearch search = new DependentSearch(change);
    change.eachUntilDone("finding the dependents of job", stirred, Job::id, search::add);
    change.eachUntilDone(
        TASK, search.found(), id -> id, id -> update(change, change.job(id), stirred));
  }

  /** Brings up to date all that wait: who they wait for may have ended before it was known here. */
  public static void all(Change change) {
    Set<JobId> waiting = new TreeSet<>();
    change.dependents().values().forEach(ids -> waiting.addAll(ids.keys()));
    if (change.follows(ArrayRule.IMPORTED_TASKS_FOLLOW_THEIR_LIKES)) {
      for (JobId id : List.copyOf(waiting)) {
        if (JobArrays.isUnsplit(change.job(id))) {
          DependentSearch.part(change, id, change.job(id).arrayPendingTasks().indices(), waiting);
        }
      }
    }
    waiting.forEach(id -> update(change, change.job(id)));
  }

  /** Brings up to date those that wait until another has run for so long. */
  public static void timePassed(Change change) {
    change.each(
        TASK,
        change.state().index().subsets().delayed().keys(),
        id -> id,
        id -> update(change, change.job(id)));
  }

  /** True if a dependency is fulfilled at {@code now} by time alone, or a held job must end. */
  public static boolean isDue(ClusterState state, Instant now) {
    for (Job job : state.index().subsets().delayed().values()) {
      if (job.dependencyKillTime() != null ? isKillDue(job, now) : hasChanged(state, job, now)) {
        return true;
      }
    }
    return false;
  }

  private static boolean hasChanged(ClusterState state, Job job, Instant now) {
    String remaining = Dependencies.judge(Dependencies.Known.of(state), job, now).remaining();
    return !job.request().dependency().equals(remaining);
  }

  /** Of a long dependency only the conditions about the stirred jobs are judged. */
  private static void update(Change change, Job job, List<Job> stirred) {
    LongDependency left = LongDependency.of(StateIndex.openDependency(job)).orElse(null);
    if (left == null
        || stirred.size() > FEW
        || !change.follows(DependencyRule.LONG_DEPENDENCIES_ARE_JUDGED_IN_PART)) {
      update(change, job);
      return;
    }
    store(change, job, Dependencies.judge(known(change), job, left, stirred, change.now()));
  }

  /** Brings a job's own dependency up to date. */
  public static void update(Change change, Job job) {
    // A doomed job is judged once more, when its time is up or its hold ends.
    boolean awaitsKill =
        job.dependencyKillTime() != null && isSpared(change, job, job.request().dependency());
    if (job.request().dependency() != null && JobLifecycle.isPending(job) && !awaitsKill) {
      store(change, job, Dependencies.judge(known(change), job, change.now()));
    }
  }

  private static void store(Change change, Job job, Dependencies.Parsed now) {
    if (!job.request().dependency().equals(now.remaining()) || hasNewFate(change, job, now)) {
      JobRequest.Builder changed = now.into(job.request().toBuilder());
      Job.Builder next = job.toBuilder();
      settleBegin(change, job, now, next, changed);
      JobRequest request = changed.build();
      stands(change, request, now, next.request(request));
      change.put(next);
      tell(change, change.job(job.id()));
    }
  }

  /**
   * slurmctld has one field for the begin time and the eligible time. It erases a past value while
   * a dependency is open, but leaves the field alone once that has failed. Clients then show it, so
   * a job that becomes hopeless takes that field's value as its begin time.
   */
  public static void settleBegin(
      Change change,
      Job job,
      Dependencies.Parsed now,
      Job.Builder next,
      JobRequest.Builder request) {
    Instant begin = request.beginTime();
    if (!now.never()
        || job.priority() == 0
        || (begin != null && !begin.isBefore(change.now()))
        || !change.follows(DependencyRule.FAILED_DEPENDENCIES_SETTLE_THE_BEGIN)) {
      return;
    }
    if (Dependencies.standing(job) == Dependencies.Status.WAITING) {
      request.beginTime(null);
      // without enforced limits, the begin time has also been its accrue time
      if (job.accrueTime() == null && !AccountingSettings.enforcesLimits(change.config())) {
        next.accrueTime(begin);
      }
    } else if (job.eligibleTime() != null) {
      request.beginTime(job.eligibleTime());
    }
  }

  /** True if a held job's last minute begins or ends, though its dependency has not changed. */
  private static boolean hasNewFate(Change change, Job job, Dependencies.Parsed now) {
    return !Objects.equals(killTime(change, job, job.request(), now), job.dependencyKillTime());
  }

  /** When a doomed job that its hold still spares will be cancelled; null for any other job. */
  private static Instant killTime(
      Change change, Job job, JobRequest request, Dependencies.Parsed now) {
    return isDoomed(change, job, request, now) && isSpared(change, job, now.remaining())
        ? Objects.requireNonNullElse(job.dependencyKillTime(), change.now().plus(PURGE_INTERVAL))
        : null;
  }

  private static boolean isSpared(Change change, Job job, String dependency) {
    return change.follows(DependencyRule.HOLDS_DELAY_DEPENDENCY_KILLS)
        && dependency != null
        && dependency.length() <= MOST_SPARED_CHARACTERS
        && job.priority() == 0
        && UNJUDGED_HOLDS.contains(job.reason())
        && !isKillDue(job, change.now());
  }

  private static boolean isKillDue(Job job, Instant now) {
    return job.dependencyKillTime() != null && !job.dependencyKillTime().isAfter(now);
  }

  /** A job that a restore holds may be running, and must not be cancelled. */
  private static boolean isDoomed(
      Change change, Job job, JobRequest request, Dependencies.Parsed now) {
    return now.never() && isKilled(change, request) && !BackedUpRuns.isInDoubt(change.facts(), job);
  }

  /**
   * Records how a job stands with its dependencies, and what follows from it.
   *
   * @param next the job, to be changed; its request is left alone
   */
  public static void stands(
      Change change, JobRequest request, Dependencies.Parsed now, Job.Builder next) {
    Job job = next.build();
    boolean waited =
        job.reason() == JobReason.DEPENDENCY
            || job.reason() == JobReason.DEPENDENCY_NEVER_SATISFIED;
    next.dependencySatisfied(now.remaining() == null);
    Instant killTime = killTime(change, job, request, now);
    next.dependencyKillTime(killTime);
    if (killTime == null && isDoomed(change, job, request, now)) {
      // with these times, even while nodes clean up after an earlier run
      Transitions.bring(change, next, JobState.CANCELLED)
          .reason(JobReason.DEPENDENCY_NEVER_SATISFIED)
          .stateDescription(null)
          .startTime(change.now())
          .endTime(change.now());
    } else if (now.remaining() != null && job.priority() != 0) {
      // A job that is held stays so.
      next.reason(now.never() ? JobReason.DEPENDENCY_NEVER_SATISFIED : JobReason.DEPENDENCY)
          .stateDescription(null)
          .eligibleTime(null)
          .accrueTime(AgeAccrual.keptOr(change, job, null));
    } else if (now.remaining() == null && waited) {
      next.reason(JobReason.NONE).stateDescription(null);
      eligible(change, request, next);
    } else if (now.remaining() == null && isFreedUnderOtherReason(change, job)) {
      eligible(change, request, next);
    }
  }

  /** A new job that its partition bars shows that reason instead of its dependency. */
  private static boolean isFreedUnderOtherReason(Change change, Job job) {
    return change.follows(DependencyRule.FREED_JOBS_ARE_ELIGIBLE)
        && JobLifecycle.isPending(job)
        && !job.dependencySatisfied()
        && job.eligibleTime() == null
        && job.priority() != 0;
  }

  /** Mail for a job that has just become hopeless, or was killed for it. */
  public static void tell(Change change, Job job) {
    if (job.reason() == JobReason.DEPENDENCY_NEVER_SATISFIED) {
      MailOfV1.hopeless(change, job);
    }
    if (JobLifecycle.isFinished(job)) {
      MailOfV1.ended(change, job);
    }
  }

  /** The job may be considered from now on, or from its begin time if that is later. */
  private static void eligible(Change change, JobRequest request, Job.Builder next) {
    boolean later = request.beginTime() != null && request.beginTime().isAfter(change.now());
    if (!later
        && !Priorities.mayAge(change, request)
        && change.follows(DependencyRule.FREED_JOBS_AWAIT_RESERVATIONS)) {
      return; // the first plan after the reservation's start makes it eligible
    }
    Instant from = later ? request.beginTime() : change.now();
    next.eligibleTime(from).accrueTime(AgeAccrual.keptOr(change, next.build(), from));
  }

  private static boolean isKilled(Change change, JobRequest request) {
    return Dependencies.killsOnFailure(change.config(), request)
        || (!RequestFlag.KEEP_INVALID_DEPENDENCY.isIn(request.bitFlags())
            && SchedulerParameters.KILL_INVALID_DEPEND.in(change.config())
            && !change.follows(DependencyRule.ONLY_DEPENDENCY_PARAMETERS_KILL));
  }
}
